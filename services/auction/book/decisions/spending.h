#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/auction_book.h"

// The amounts that the limits of accounts leave for an auction. These functions only read the book.
namespace gavel::auction {

// The most that the bidder can pay for the auction; nothing if the account is not active. The
// action costs at most `wanted_units`.
std::optional<std::int64_t> affordable_units(const AuctionBook& book, const Auction& auction,
                                             const std::string& bidder, std::int64_t wanted_units,
                                             const Command& command);

// The same if maximums and sealed bids are left out. `shown` is the auction's public cost.
// A result above `wanted_units` may be cut to that amount.
// REQUIRES: the account exists
std::int64_t publicly_affordable_units(const AuctionBook& book, const Auction& auction,
                                       AccountNumber number, const Cost& shown,
                                       std::int64_t wanted_units, std::uint8_t rules_version);

}  // namespace gavel::auction
