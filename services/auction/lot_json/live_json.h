#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/base/json_writer.h"
#include "services/auction/book/command.h"
#include "services/contract/event.h"

// The requests and the public state of live lots. The functions `read_...` throw HTTPError 400.
namespace gavel::auction {

// The body of `POST /auctions/ID/live`. The caller sets the auction.
ActLive read_live_act(const nlohmann::json& object);
// The same from a line of a proof.
ActLive read_live_line(const nlohmann::json& line);

// Adds `min_next_bid` and `live` for the lot after `bid_count` bids. Earlier states are not kept,
// so for an earlier count this shows the present state with an outdated sequence. Any act that is
// based on it is then refused as stale.
void append_live_state(JSONMembers& members, const Auction& auction, std::uint32_t bid_count);
// Adds `live` of a lot that is over.
void append_live_result(JSONMembers& members, const Auction& auction);

// The last act, as its event has it.
Event::Act public_act(const Auction& auction, LiveAct act, bool is_undone);
// The history's text for it, such as "ask 110.0" or "undo sell".
std::string live_summary(const Event::Act& act);

}  // namespace gavel::auction
