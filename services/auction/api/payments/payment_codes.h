#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

// The ways to pay the open balance from a phone, as a list of {kind, text}. `profile` is the
// house's. There are none in a rehearsal.
//
//     link   the house's payment_link, with {amount}, {cents}, {currency} and {reference} filled in
//     epc    the text of a QR code for a transfer in euros (EPC069-12, version 002)
nlohmann::json payment_codes(const Sale& sale, const Party& buyer, const std::string& reference,
                             const nlohmann::json& profile);

// Throws HTTPError 400 for an unknown placeholder in a payment_link.
void check_placeholders(std::string link);

}  // namespace gavel::auction
