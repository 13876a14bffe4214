#pragma once

#include <cstdint>

#include "services/auction/book/auction_book.h"

// Whether the desk would sell or offer a lot, or a copy of it, below the consignor's reserve.
namespace gavel::auction {

enum class ReserveWarning : std::uint8_t { none, below, may_be_below };

// Only for an operator is the price compared with the reserve. A clerk may not read the reserve,
// and could find it by trying prices. So she gets `may_be_below` for every price that the lot's
// public price and `reserve_met` do not show to be high enough.
ReserveWarning reserve_warning(const Auction& lot, Money price, bool is_for_clerk);

// True if the command's caller would be warned, and must therefore insist on the price.
bool needs_force_for_reserve(const AuctionBook& book, const Auction& lot, Money price,
                             const Command& command);

}  // namespace gavel::auction
