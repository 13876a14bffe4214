#include "services/auction/book/guests/returned_seats.h"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "services/auction/book/guests/seating.h"
#include "services/auction/book/sums/reductions.h"
#include "services/contract/limits.h"

namespace gavel::auction {

std::uint32_t seat_count(const Sale& sale, OrderId id) {
    const Order& order = sale.ledger.order(id);
    const auto item = sale.items.find(order.item);
    if (item == sale.items.end() || !item->second.details.admits) return 0;
    return static_cast<std::uint32_t>(std::min(order.all_seats(), limits::max_seats_of_buyer));
}

std::set<SeatId> returned_seats(const Sale& sale, const Party& buyer, OrderId id) {
    const std::uint32_t last = seat_count(sale, id);
    const std::int64_t count = last - sale.ledger.order(id).standing_seats();
    std::set<SeatId> returned;
    if (count <= 0) return returned;
    for (const InvoiceLine& line : buyer.free_lines) {
        for (const SeatId seat : line.reduces.seats) {
            // An item that becomes a ticket for the second time may have fewer seats than before.
            const bool exists = seat.order == id && seat.number <= last;
            if (exists && std::ssize(returned) < count) returned.insert(seat);
        }
    }
    for (std::uint32_t number = last; std::ssize(returned) < count; --number) {
        returned.insert({id, number});
    }
    return returned;
}

bool can_return_seats(const Sale& sale, const Party& buyer, OrderId id, const ReducedLine& wanted) {
    if (wanted.seats.empty()) return true;
    if (id == 0) return false;
    std::set<SeatId> gone = returned_seats(sale, buyer, id);
    // The lines may include those of pending refunds, which the order does not count yet.
    for (const InvoiceLine& line : buyer.free_lines) {
        gone.insert(line.reduces.seats.begin(), line.reduces.seats.end());
    }
    const auto stands = [&](SeatId seat) {
        return seat.order == id && seat.number <= seat_count(sale, id) && !gone.contains(seat);
    };
    return std::ssize(wanted.seats) == wanted.quantity * sale.ledger.order(id).seats_per_unit() &&
           std::ranges::all_of(wanted.seats, stands);
}

std::set<SeatId> seats_to_return(const Sale& sale, const AccountTable& accounts, const Party& buyer,
                                 const ReducedLine& wanted) {
    const InvoiceLine* const line = find_reduced(buyer.free_lines, wanted);
    if (wanted.quantity == 0 || line == nullptr || line->order == 0) return {};
    const Seating seating(sale, accounts, SeatScope{.seats = {{line->order, 1}}});
    SeatList standing;
    for (const Seat& seat : seating.all()) {
        if (seat.id.order == line->order && !seat.is_returned) standing.push_back(&seat);
    }
    std::ranges::sort(standing, {}, [&wanted](const Seat* seat) {
        return std::tuple(!wanted.seats.contains(seat->id), seat->has_arrived, seat->is_own,
                          seat->account != 0, seat->is_named, ~seat->id.number);
    });
    const std::int64_t count = wanted.quantity * sale.ledger.order(line->order).seats_per_unit();
    std::set<SeatId> chosen;
    for (const Seat* const seat : standing) {
        if (std::ssize(chosen) < count) chosen.insert(seat->id);
    }
    return chosen;
}

}  // namespace gavel::auction
