#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "services/auction/api/invoices/invoice_context.h"

// How a path or a payment reference identifies a party: "42" is account 42, and "name:42" is the
// guest without an account who calls herself 42. Banks pass these characters on unchanged.
namespace gavel::auction {

// "42" for "name:42". Nothing unless the key consists of one or more such prefixes and a number, so
// that all other names remain their own keys.
std::optional<std::string> name_behind_prefix(std::string_view key);

// What a payer writes on a transfer: the sale's id and the buyer's key, as in "1798170388969-42". A
// name gets the prefix only if it could otherwise mean somebody else.
std::string payment_reference(const Sale& sale, const Party& buyer, const InvoiceContext& context);

}  // namespace gavel::auction
