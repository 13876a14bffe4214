#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/billing/context.h"

// Takes orders of items, and voids them.
namespace gavel::auction {

Outcome decide(Sale& sale, const PlaceOrder& wanted, const BillingContext& context);
Outcome decide(Sale& sale, const VoidOrder& voided, const BillingContext& context);

// The part of a BillingContext that decides whether a purchase is refused. Borrows all of it.
struct OrderContext {
    const std::string& caller;
    const AccountTable& accounts;
    const CardTable& cards;
    std::int64_t unix_us;
    std::uint8_t rules_version;
};

// Nothing if all of its orders can be placed.
std::optional<OutcomeCode> refusal_of_order(const Sale& sale, const PlaceOrder& wanted,
                                            const OrderContext& context);

}  // namespace gavel::auction
