#pragma once

#include "services/auction/book/billing/context.h"

// A buyer's choice of delivery, the postage on her bill, and her parcels.
namespace gavel::auction {

Outcome decide(Sale& sale, const ChangeDelivery& change, const BillingContext& context);

// Marks the person's bills with an unsent parcel as changed. A request of a desk that has not seen
// her new address then fails its condition.
void note_new_address(Sale& sale, AccountNumber holder, const BillingContext& context);

}  // namespace gavel::auction
