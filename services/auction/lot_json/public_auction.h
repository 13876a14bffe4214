#pragma once

#include <cstdint>
#include <string>

#include "common/base/json_writer.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/public_clock.h"

// The public state of an auction, for readers and events. Contains no secrets: no maximum, no
// reserve, no sealed bid.
namespace gavel::auction {

// Members of the auction's JSON object, without braces.

// Its place in its sale, its LotDetails and its corrections; "" when it has none of them.
std::string public_details(const Auction& auction, const PublicClock& clock);
// For people, such as `award (paper_bid): ann for $60.0`.
std::string correction_summary(const Auction& auction, const Correction& one);
// Its payment, its collection and the newest offer of the lot; "" when there is none of them.
std::string public_settlement(const Auction& auction, const PublicClock& clock);
// Adds `paid_at` and `collected_at`, which public_settlement() leaves out if they are private.
void append_marks(JSONMembers& members, const Settlement& settlement, const PublicClock& clock);
// The same for people, such as `ann: paid, collected` or `bob: offered at $60.0`. REQUIRES: the
// auction has a settlement.
std::string settlement_summary(const Auction& auction);

// REQUIRES for all others: the auction has a rule state.

// The rules that the seller chose, with Unix times; never "".
std::string public_rules(const Auction& auction, const PublicClock& clock);
// The public part of the rule state, such as min_next_bid, when the list had that many bids and the
// auction was not over. Can be "".
std::string public_rule_state(const Auction& auction, std::uint32_t bid_count);
// REQUIRES: the auction is over.
std::string public_result(const Auction& auction);

}  // namespace gavel::auction
