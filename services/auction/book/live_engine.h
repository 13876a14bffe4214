#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/outcome.h"
#include "services/auction/rules/live/hammer.h"

// Connects the rules of live lots (rules/live) with an Auction, as rules_engine.h does for the
// others. Unless they say otherwise, these functions require a live lot.
namespace gavel::auction {

inline Hammer hammer_of(const Auction& auction, Hammer::Edition edition = Hammer::Edition::strict) {
    return {auction.rule_state->rules, auction.starting_bid, edition};
}

inline LiveMove move_of(const Offer& offer) {
    return {.bidder = offer.bidder, .amount = offer.amount.units, .is_maximum = offer.is_maximum};
}

// Why the rules refuse the move in the lot's present state; nothing if they allow it. An undo can
// make a refused move valid again.
std::optional<OutcomeCode> live_refusal(const Auction& auction, const LiveMove& move,
                                        Hammer::Edition edition = Hammer::Edition::strict);

// Adds a result of the Hammer to the list of bids.
void append_live_bids(Auction& auction, const std::vector<LiveBid>& shown, std::int64_t log_us);

// Refuses to close a live lot that is on the block, or whose winner has not been named. Accepts any
// auction, live or not.
std::optional<OutcomeCode> refusal_to_close(const Auction& auction);

}  // namespace gavel::auction
