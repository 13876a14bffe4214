#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "services/auction/book/billing/context.h"

// Holds the orders of a purchase while their buyer is on the card page. They are held, released and
// paid together.
namespace gavel::auction {

// The first order of the held purchase that has the same content; 0: there is none.
OrderId held_like(const Sale& sale, const PlaceOrder& wanted, const AccountTable& accounts,
                  const CardTable& cards);
std::optional<OutcomeCode> refusal_to_hold(const Sale& sale, const std::vector<Order>& orders,
                                           const AccountTable& accounts, const CardTable& cards,
                                           std::int64_t unix_us);
void hold_purchase(Sale& sale, OrderId first, const PlaceOrder& wanted,
                   const BillingContext& context);
// Voids all orders of this order's purchase, and frees their units. Their page is ended, but a
// payment may be under way.
void release_order(Sale& sale, OrderId id, bool counts_as_lapse, const BillingContext& context);
// The caller records the payment. If any order cannot be fulfilled, the whole payment becomes a
// credit.
void end_hold(Sale& sale, const Checkout& checkout, bool is_paid, const BillingContext& context);

}  // namespace gavel::auction
