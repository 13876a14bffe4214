#pragma once

#include <optional>

#include "services/auction/book/billing/context.h"

// Describes a buyer's bill for the provider. An intention stores its marks, so that each repetition
// of its call sends the same ones. An intention from before format 29 never gets any.
namespace gavel::auction {

LineMark mark_of_order(const Sale& sale, OrderId id);
// REQUIRES: the line is on the buyer's invoice, and is no discount
LineMark mark_of_line(const Sale& sale, const Party& buyer, const InvoiceLine& line);

// For an order that is paid at once.
std::optional<BillMarks> marks_of_purchase(const Sale& sale, OrderId id,
                                           const BillingContext& context);
// For a payment of the whole balance.
std::optional<BillMarks> marks_of_bill(const Sale& sale, const Party& buyer,
                                       const BillingContext& context);
// REQUIRES: the refund is accepted, and is not yet among the cases
std::optional<BillMarks> marks_of_refund(const Sale& sale, const RefundCard& refund,
                                         const Payment& source, const BillingContext& context);

}  // namespace gavel::auction
