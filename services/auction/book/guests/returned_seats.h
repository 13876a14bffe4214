#pragma once

#include <cstdint>
#include <set>

#include "services/auction/book/sale/sale.h"

// Which seats of an order are returned. The discount that returns units lists their seats, so the
// seats stand again when the desk removes that discount.
namespace gavel::auction {

class AccountTable;

// The number of the order's last seat; 0 unless its item admits. An order above
// limits::max_seats_of_buyer has only that many seats.
std::uint32_t seat_count(const Sale& sale, OrderId id);

// A discount from before format 33 lists no seats, and has returned the last ones.
std::set<SeatId> returned_seats(const Sale& sale, const Party& buyer, OrderId id);

// True if `wanted` lists no seats, or as many standing seats of the order as its units have. The id
// is 0 for a line without an order.
bool can_return_seats(const Sale& sale, const Party& buyer, OrderId id, const ReducedLine& wanted);

// The seats for a discount that is about to be added: those that it lists, as far as they still
// stand, and then those that are least in use.
std::set<SeatId> seats_to_return(const Sale& sale, const AccountTable& accounts, const Party& buyer,
                                 const ReducedLine& wanted);

}  // namespace gavel::auction
