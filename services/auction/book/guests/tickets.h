#pragma once

#include <cstdint>
#include <string>

#include "services/auction/book/sale/sale.h"

// Items that admit their buyers to the event.
namespace gavel::auction {

class AccountTable;

// Adds the buyer to the guest list unless it is full, and ends her mark "coming". A buyer without
// an account cannot be on the list.
void admit_buyer(Sale& sale, const AccountTable& accounts, const std::string& buyer);

// Does so for each standing order of an item that has become a ticket.
void admit_buyers_of(Sale& sale, const AccountTable& accounts, ItemId ticket);

// True if nothing is owed for this order, whatever else the buyer owes. So a free order is paid,
// and so is one whose units were all returned. False if the order is not on this buyer's invoice.
bool is_order_paid(const Sale& sale, const Party& buyer, OrderId id);

// The tickets on the bills of a person's accounts that are neither voided nor refunded.
std::int64_t tickets_of(const Sale& sale, const AccountTable& accounts, AccountNumber holder);

}  // namespace gavel::auction
