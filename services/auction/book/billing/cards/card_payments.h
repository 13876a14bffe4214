#pragma once

#include "services/auction/book/billing/context.h"

// Opens card pages for bills, begins refunds, and records what the provider reports.
namespace gavel::auction {

Outcome decide(Sale& sale, const StartCheckout& start, const BillingContext& context);
Outcome decide(Sale& sale, const RefundCard& refund, const BillingContext& context);
Outcome decide(Sale& sale, const GiveUpRefund& wish, const BillingContext& context);
// It refuses nothing: the money has moved already. `sale` is null if there is none.
Outcome decide(Sale* sale, const CardFact& fact, const BillingContext& context);

// The log goes on from a backup, which lacks the card pages that were opened after it.
void note_restore(const BillingContext& context);

}  // namespace gavel::auction
