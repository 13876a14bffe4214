#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/billing/context.h"

// Takes orders of items, and voids them.
namespace gavel::auction {

Outcome decide(Sale& sale, const PlaceOrder& wanted, const BillingContext& context);
Outcome decide(Sale& sale, const VoidOrder& voided, const BillingContext& context);

// Nothing if the order can be placed. `caller` is as in BillingContext.
std::optional<OutcomeCode> refusal_of_order(const Sale& sale, const PlaceOrder& wanted,
                                            const std::string& caller, const AccountTable& accounts,
                                            const CardTable& cards, std::int64_t unix_us);

}  // namespace gavel::auction
