#pragma once

#include <optional>

#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

// Why the item's stock or its limit for each buyer excludes this further order. `is_once` is as in
// PlaceOrder.
std::optional<OutcomeCode> refusal_of_units(const Ledger& ledger, const Item& item,
                                            const Order& order, bool is_once);

// The order's line on an invoice, without the line's id.
InvoiceLine line_of_order(const Item& item, const Order& order, OrderId id);

}  // namespace gavel::auction
