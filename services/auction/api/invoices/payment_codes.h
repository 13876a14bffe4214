#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/book/sale.h"

namespace gavel::auction {

// The ways to pay the open balance from a phone, as a list of {kind, text}. `profile` is the
// house's. There are none in a rehearsal.
//
//     link   the house's payment_link, with {amount}, {cents}, {currency} and {reference} filled in
//     epc    the text of a QR code for a transfer in euros (EPC069-12, version 002)
nlohmann::json payment_codes(const Sale& sale, const Party& buyer, const nlohmann::json& profile);

}  // namespace gavel::auction
