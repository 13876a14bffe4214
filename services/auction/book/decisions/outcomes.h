#pragma once

#include <cstdint>

#include "services/auction/book/auction.h"
#include "services/auction/book/command.h"

// Outcomes with the state of their auction, for the files of AuctionBook.
namespace gavel::auction {

inline Outcome not_found(AuctionId id) {
    return {.code = OutcomeCode::not_found, .auction_id = id};
}

inline Outcome outcome_for(const Auction& auction, OutcomeCode code, AuctionStatus status) {
    return {.code = code,
            .auction_id = auction.id,
            .status = status,
            .bid_count = static_cast<std::uint32_t>(auction.bids.size())};
}

inline Outcome outcome_for(const Auction& auction, OutcomeCode code) {
    return outcome_for(auction, code, auction.status);
}

inline Outcome outcome_for(const Auction& auction, const BidOutcome& bid) {
    Outcome outcome = outcome_for(auction, bid.code, bid.status);
    outcome.left_units = bid.left_units;
    outcome.nearest = bid.nearest;
    return outcome;
}

}  // namespace gavel::auction
