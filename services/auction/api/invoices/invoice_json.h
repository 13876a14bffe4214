#pragma once

#include <cstdint>
#include <string>

#include "services/auction/api/invoices/invoice_context.h"
#include "services/auction/book/sale/sale.h"
#include "services/contract/list_page.h"

// Invoices, statements and the report as JSON objects. Each function appends one, after a comma if
// another object comes before it.
namespace gavel::auction {

// Lists can leave out lines, payments and documents.
enum class Detail : std::uint8_t { sums, all };

void append_invoice(std::string& out, const Sale& sale, const Party& buyer,
                    const InvoiceContext& context, Detail detail = Detail::all);
void append_statement(std::string& out, const Sale& sale, const Party& consignor,
                      const InvoiceContext& context, Detail detail = Detail::all);
// With Detail::all it has the sold lots. The page selects among these and the open balances.
void append_report(std::string& out, const Sale& sale, const InvoiceContext& context,
                   ListPage& page, Detail detail = Detail::sums);

}  // namespace gavel::auction
