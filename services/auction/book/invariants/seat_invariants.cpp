#include <algorithm>
#include <cassert>
#include <iterator>
#include <map>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/guests/seating.h"
#include "services/auction/book/invariants/invariants.h"

namespace gavel::auction {

void check_seats(const AuctionBook& book, const Sale& sale) {
    const Ledger& ledger = sale.ledger;
    for ([[maybe_unused]] const auto& [id, marks] : ledger.seats) {
        assert(id.order != 0 && id.order <= ledger.orders.size() && id.number != 0);
        assert(!ledger.order(id.order).is_held && marks != SeatMarks());
        assert(marks.account == 0 || book.accounts().find(marks.account) != nullptr);
    }
    const Seating seating(sale, book.accounts());
    assert(book.head_count(sale) == seating.head_count());
    // The door expects exactly the people whom the standing orders admit.
    if (std::ssize(seating.all()) >= limits::max_seats_of_sale) return;
    std::map<OrderId, std::int64_t> standing;
    for (const Seat& seat : seating.all()) standing[seat.id.order] += seat.is_returned ? 0 : 1;
    for (OrderId id = 1; id <= ledger.orders.size(); ++id) {
        const Order& order = ledger.order(id);
        [[maybe_unused]] const bool admits = !order.is_void && !order.is_held &&
                                             !order.bidder.empty() &&
                                             sale.items.at(order.item).details.admits;
        [[maybe_unused]] const std::int64_t seats = standing[id];
        assert(seats ==
               (admits ? std::min(order.standing_seats(), limits::max_seats_of_buyer) : 0));
    }
}

}  // namespace gavel::auction
