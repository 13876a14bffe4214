#pragma once

#include <cstdint>

namespace gavel::auction {

struct Auction;

// How many of the first `bid_count` entries in the list of bids do not count as bids: those that
// were voided, retracted or undone, the automatic answers to them, and the entries that record such
// an act. Only public values decide, so that the number does not show whether a bidder has raised a
// maximum. Reads the list once for each such act, and keeps the result in the auction.
std::uint32_t uncounted_bids(const Auction& auction, std::uint32_t bid_count);

}  // namespace gavel::auction
