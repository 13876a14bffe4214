#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/auction_book.h"

// The amounts that the limits of accounts leave for an auction. These functions only read the book.
namespace gavel::auction {

// The most that the bidder can pay for one unit of the lot; nothing if the account is not active.
// The action costs at most `wanted_units`.
std::optional<std::int64_t> affordable_units(const AuctionBook& book, const Auction& auction,
                                             const std::string& bidder, std::int64_t wanted_units,
                                             const Command& command);

// The house cannot sell the lot to its seller, or to an account that is not active.
std::optional<OutcomeCode> refusal_of_buyer(const AuctionBook& book, const Auction& auction,
                                            const std::string& bidder);

// For a price that the house enters, the limit is counted at public prices. `shown` is the public
// cost that this price replaces. `force` overrides the account's own limit, but not the ceiling
// that applies to every account (any_amount).
std::optional<Outcome> refusal_by_limit(const AuctionBook& book, const Auction& auction,
                                        const std::string& bidder, Money price, const Cost& shown,
                                        bool force);

}  // namespace gavel::auction
