#pragma once

#include <vector>

#include "services/auction/book/billing/context.h"

// The free lines of invoices and statements, and the terms of a party.
namespace gavel::auction {

Outcome decide(Sale& sale, const AddInvoiceLine& add, const BillingContext& context);
Outcome decide(Sale& sale, const RemoveInvoiceLine& removal, const BillingContext& context);
Outcome decide(Sale& sale, const SetPartyTerms& terms, const BillingContext& context);

// Adds lines to a buyer's invoice, without checks.
void add_lines(Sale& sale, Party& buyer, std::vector<InvoiceLine> lines,
               const BillingContext& context);

}  // namespace gavel::auction
