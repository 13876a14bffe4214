#pragma once

#include <cstdint>
#include <string>

#include "services/auction/api/invoices/invoice_context.h"
#include "services/auction/api/sales/sale_object.h"
#include "services/contract/list_page.h"

namespace gavel::auction {

// An invoice's members about its card page, refunds and disputes. REQUIRES: context.is_known()
void add_card_notes(SaleObject& invoice, const Sale& sale, const Party& buyer,
                    const InvoiceContext& context);

// The negative balances of all sales, and the cases that are open or have changed since this Unix
// time. A ledger with such a balance is never in the archive.
std::string credits_json(const InvoiceContext& context, std::int64_t since_us, ListPage& page);

}  // namespace gavel::auction
