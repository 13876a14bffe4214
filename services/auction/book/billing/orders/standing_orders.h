#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "services/auction/book/billing/context.h"

// How an order counts on its buyer's invoice, in its item's sums, and against the buyer's limit.
namespace gavel::auction {

// Why an item's stock or its limit for each buyer excludes these further orders. `is_once` is as in
// PlaceOrder. REQUIRES: no two of them have the same item
std::optional<OutcomeCode> refusal_of_units(const Sale& sale, const std::vector<Order>& orders,
                                            bool is_once);
// REQUIRES: there is at least one order, and all have the same buyer
bool fits_on_invoice(const Ledger& ledger, const std::vector<Order>& orders);
// The seats of those orders whose item is a ticket.
std::int64_t seats_of_orders(const Sale& sale, const std::vector<Order>& orders);
// The order's line on an invoice, without the line's id.
InvoiceLine line_of_order(const Sale& sale, const Order& order, OrderId id);

// Puts the order on its buyer's invoice, without checks.
void charge_order(Sale& sale, OrderId id, bool shows_name, const BillingContext& context);
// REQUIRES: the order exists, and is neither void nor held
void void_standing_order(Sale& sale, const VoidOrder& voided, const BillingContext& context);
// The orders of a discarded sale no longer count against limits.
void release_orders(const Sale& sale, AccountTable& accounts);

// Updates the order, the item and the buyer's committed sum when a discount on an order's line is
// added (sign 1) or removed (-1).
void count_reduction(Sale& sale, const Party& buyer, const InvoiceLine& discount, int sign,
                     const BillingContext& context);
// Why the discount cannot be removed, which would give the returned units back to the buyer.
// Nothing if it can.
std::optional<OutcomeCode> refusal_to_restore(const Sale& sale, const Party& buyer,
                                              const InvoiceLine& discount);

}  // namespace gavel::auction
