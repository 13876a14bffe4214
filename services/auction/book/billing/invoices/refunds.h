#pragma once

#include "services/auction/book/billing/context.h"

// Whether a buyer owes again what was refunded to her. The caller of a refund decides that. A
// refund that a provider reports has no caller, so it is *undecided* until DecideRefunds.
namespace gavel::auction {

// The part of the buyer's balance that is open because money went back to her. An undo does not
// count, and neither does a refund that has lowered a price, or that was undone or reversed.
Units reopened_by_refunds(const Sale& sale, const Party& buyer);
// The part of that sum which is undecided. While there is any, nothing asks the buyer to pay. A
// lost dispute does not count, because the house has not chosen to return that money.
Units undecided_refunds(const Sale& sale, const Party& buyer, const CardTable& cards);

// True if the buyer's credit covers a refund of `units`, in addition to her pending refunds.
bool is_covered_by_credit(const Sale& sale, const Party& buyer, const CardTable& cards,
                          Units units);

void mark_refunds_decided(Party& buyer);
Outcome decide(Sale& sale, const DecideRefunds& decision, const BillingContext& context);

}  // namespace gavel::auction
