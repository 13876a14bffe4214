#pragma once

#include <cstdint>
#include <string>

#include "services/auction/api/invoices/invoice_context.h"

// Gift receipts and givers as JSON objects. A receipt contains everything that its mail and its
// printed form show.
namespace gavel::auction {

class SaleObject;

// Adds `gift_receipts` and `waiting_gift`, if the buyer has any.
void add_gift_receipts(SaleObject& invoice, const Sale& sale, const Party& buyer,
                       const InvoiceContext& context);
// Appends the sum of the receipts in force, formatted as a single receipt.
// REQUIRES: the invoice is settled
void append_gift_summary(std::string& out, const Sale& sale, const Party& buyer,
                         const InvoiceContext& context);
// Appends the receipt with this number. Returns false, and appends nothing, if it belongs to none
// of this person's accounts.
bool append_gift_receipt(std::string& out, const Sale& sale, AccountNumber account,
                         std::uint64_t number, const InvoiceContext& context);

bool is_giver(const Sale& sale, const Party& buyer);
void append_giver(std::string& out, const Sale& sale, const Party& buyer,
                  const InvoiceContext& context);

}  // namespace gavel::auction
