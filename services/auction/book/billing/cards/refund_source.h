#pragma once

#include "services/auction/book/billing/context.h"

namespace gavel::auction {

// The buyer's card payment out of which the refund is made; null if none is suitable.
const Payment* source_of_refund(const Sale& sale, const Party& buyer, const RefundCard& refund,
                                const BillingContext& context);

}  // namespace gavel::auction
