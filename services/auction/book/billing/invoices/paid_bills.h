#pragma once

#include <cstdint>

#include "services/auction/book/billing/context.h"

// The papers that follow from a buyer's payments, from format 36 on. They follow from the new state
// of a bill, whichever command has caused it.
namespace gavel::auction {

// After follow_changes(): confirms each new payment, and issues the paid bills of a closed sale.
void follow_payments(Sale& sale, const BillingContext& context);

// Marks the paid bills as changed by the entry that closes the sale, for follow_payments().
void note_close(Ledger& ledger, std::uint64_t index);

}  // namespace gavel::auction
