#pragma once

#include <cstdint>
#include <optional>

#include "services/auction/book/billing/context.h"

// Holds an order while its buyer is on the card page.
namespace gavel::auction {

// The held order that an earlier request with the same content has placed; 0: there is none.
OrderId held_like(const Sale& sale, const PlaceOrder& wanted, const AccountTable& accounts,
                  const CardTable& cards);
std::optional<OutcomeCode> refusal_to_hold(const Sale& sale, const Order& order,
                                           const AccountTable& accounts, const CardTable& cards,
                                           std::int64_t unix_us);
void hold_order(Sale& sale, OrderId id, const PlaceOrder& wanted, const BillingContext& context);
// Voids the order, and frees its units. Its page is ended, but a payment may be under way.
void release_order(Sale& sale, OrderId id, bool counts_as_lapse, const BillingContext& context);
// The caller records the payment. If the order cannot be fulfilled, the payment becomes a credit.
void end_hold(Sale& sale, const Checkout& checkout, bool is_paid, const BillingContext& context);

}  // namespace gavel::auction
