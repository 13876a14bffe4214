#pragma once

#include <optional>

#include "services/auction/book/billing/context.h"

// How an order counts on its buyer's invoice, in its item's sums, and against the buyer's limit.
namespace gavel::auction {

// Why the item's stock or its limit for each buyer excludes this further order. `is_once` is as in
// PlaceOrder.
std::optional<OutcomeCode> refusal_of_units(const Ledger& ledger, const Item& item,
                                            const Order& order, bool is_once);
// The order's line on an invoice, without the line's id.
InvoiceLine line_of_order(const Item& item, const Order& order, OrderId id);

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
