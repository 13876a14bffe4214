#pragma once

#include <cstdint>
#include <vector>

#include "services/auction/book/auction_book.h"

// What a new schedule of a sale means for single lots, from format 36 on (docs/api/sales.md).
namespace gavel::auction {

// How far lots with an end of their own move when a sale gets these details. They move only if the
// whole sale does, which means that its beginning and its end move in the same direction.
std::int64_t move_of_own_ends_us(const Sale& sale, const SaleDetails& wanted);

// The lots that would end before anybody can bid on them, if the sale had these details and opened
// at their `opens_at_us`, or now if that is earlier. In catalogue order.
std::vector<const Auction*> lots_ending_too_early(const AuctionBook& book, const Sale& sale,
                                                  const SaleDetails& wanted);

// The details for that check when an operator opens the sale.
inline SaleDetails opened_now(const Sale& sale) {
    SaleDetails details = sale.details;
    details.opens_at_us = 0;
    return details;
}

// The end of an open lot whose place in the sale's schedule moves from `old_us` (0: the sale had no
// end) to `new_us`. More time for the sale never shortens the lot, and less time does not take back
// what a late bid has given. Returns 0 if the lot keeps its end. All times are log time.
std::int64_t rescheduled_end_us(const Auction& lot, std::int64_t old_us, std::int64_t new_us,
                                std::int64_t now_us);

}  // namespace gavel::auction
