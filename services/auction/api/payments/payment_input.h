#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/base/currency.h"
#include "services/auction/book/actions/ledger_actions.h"
#include "services/contract/fields.h"

// Reads the optional members of a buyer's payment. Each function needs the payment's amount, and
// throws HTTPError.
namespace gavel::auction {

// Reads the fields that describe money which has already arrived, such as a bank transfer:
// `credit`, `provider_id` and `currency`.
void read_provider_fields(const Fields& fields, const Currency& currency, RecordPayment& payment);

// Reads `collected`, which a refund can have too.
void read_hand_over(const Fields& fields, RecordPayment& payment);

// Reads `received_on`, a day in `zone`.
void read_received_day(const Fields& fields, const std::string& zone, std::int64_t unix_us,
                       RecordPayment& payment);

// Converts a buyer's number or name to her name in the ledger.
using FindBuyer = std::function<std::string(const std::string&)>;
// Reads `donation` and `other_invoices`.
void read_joint_parts(const Fields& fields, const FindBuyer& find_buyer, RecordPayment& payment);

}  // namespace gavel::auction
