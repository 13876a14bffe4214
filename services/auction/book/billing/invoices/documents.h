#pragma once

#include "services/auction/book/billing/context.h"

// Issues invoices, credit notes and statements.
namespace gavel::auction {

Outcome decide(Sale& sale, const IssueInvoices& issue, const BillingContext& context);
Outcome decide(const SkipInvoiceNumbers& skip, const BillingContext& context);

// Issues a document for everything that the party's earlier documents do not cover, and mails it if
// it is an invoice. Returns `accepted` also if nothing is due.
OutcomeCode issue_due(Sale& sale, const PartyId& id, const BillingContext& context, Side side);

// False after a restore, when invoices are left to the desk: the guest may have hers already, and
// another guest may have a document with the next number.
bool may_issue_unasked(const BillingContext& context);

}  // namespace gavel::auction
