#pragma once

#include "services/auction/book/billing/context.h"

// A buyer's choice of delivery, the postage on her bill, and her parcels.
namespace gavel::auction {

Outcome decide(Sale& sale, const ChangeDelivery& change, const BillingContext& context);

}  // namespace gavel::auction
