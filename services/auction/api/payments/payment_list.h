#pragma once

#include <string>

#include "common/http/json_request.h"
#include "services/auction/api/invoices/invoice_context.h"
#include "services/auction/api/sales/sale_object.h"

// The payments, refunds and payouts of a sale, for its treasurer.
namespace gavel::auction {

// The report's members that divide its `methods`: `card_channels` between Stripe and the desk's
// terminal, and `clerks` between the accounts that have entered the payments.
void add_payment_sums(SaleObject& report, const Sale& sale, const InvoiceContext& context);

// The page of all payments, refunds and payouts that the request asks for, in the order of their
// times. Throws HTTPError 400. REQUIRES: context.is_known()
Response list_of_payments(const JSONRequest& request, const Sale& sale,
                          const InvoiceContext& context);

// Likewise, but only the buyers' payments and refunds with the method `card`.
Response list_of_card_payments(const JSONRequest& request, const Sale& sale,
                               const InvoiceContext& context);

}  // namespace gavel::auction
