#pragma once

#include "services/auction/book/billing/context.h"

// Issues invoices, credit notes and statements.
namespace gavel::auction {

Outcome decide(Sale& sale, const IssueInvoices& issue, const BillingContext& context);
Outcome decide(const SkipInvoiceNumbers& skip, const BillingContext& context);

// Issues a document for everything that the party's earlier documents do not cover, and mails it if
// it is an invoice. Returns `accepted` also if nothing is due.
OutcomeCode issue_due(Sale& sale, const PartyId& id, const BillingContext& context, Side side);

}  // namespace gavel::auction
