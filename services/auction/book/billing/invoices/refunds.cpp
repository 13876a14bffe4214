#include "services/auction/book/billing/invoices/refunds.h"

#include <algorithm>
#include <string>
#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/invoices/lines.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// Before format 35, a discount does not record its refund. But the refund of an order's line
// records that order, and always has a discount.
bool may_reopen_debt(const Party& buyer, const Payment& entry) {
    if (entry.units > 0 || !entry.stands()) return false;
    const bool has_discount =
        entry.act == 0 ? entry.order != 0
                       : std::ranges::count(buyer.free_lines, entry.act, &InvoiceLine::act) != 0;
    if (has_discount) return false;
    if (entry.provider_id.empty()) return true;
    const Payment* const reversal =
        buyer.payment_of_provider(entry.provider_id + std::string(reversal_suffix));
    return reversal == nullptr || reversal->units != -entry.units;
}

// What the refunds for which `counts` is true have reopened. A refund counts for at most the lowest
// balance since it was made. So a payment of the bill's other part does not count as paying it,
// whichever line that payment has paid.
Units reopened_by(const Sale& sale, const Party& buyer, const auto& counts) {
    if (std::ranges::none_of(buyer.payments, counts)) return 0;
    const Allocation allocation = allocation_of(sale, buyer);
    Units balance = position_of(sale, buyer).total();
    Units reopened = 0;
    for (const Payment& entry : buyer.payments) {
        if (!entry.stands()) continue;
        balance -= entry.units;
        if (counts(entry)) reopened -= entry.units;
        Units then = balance;
        for (const Allocation::Line& line : allocation.lines) {
            if (line.added_us > entry.time_us) then -= line.cost;
        }
        reopened = std::min(reopened, std::max<Units>(then, 0));
    }
    return reopened;
}

}  // namespace

Units reopened_by_refunds(const Sale& sale, const Party& buyer) {
    return reopened_by(sale, buyer,
                       [&buyer](const Payment& entry) { return may_reopen_debt(buyer, entry); });
}

Units undecided_refunds(const Sale& sale, const Party& buyer, const CardTable& cards) {
    return reopened_by(sale, buyer, [&](const Payment& entry) {
        return !entry.provider_id.empty() && !entry.is_decided && may_reopen_debt(buyer, entry) &&
               !cards.is_dispute(sale.id, entry.provider_id);
    });
}

bool is_covered_by_credit(const Sale& sale, const Party& buyer, const CardTable& cards,
                          Units units) {
    return units + cards.pending_refunds(sale.id, buyer) <= -balance_of(sale, buyer);
}

void mark_refunds_decided(Party& buyer) {
    for (Payment& entry : buyer.payments) {
        if (entry.units < 0 && !entry.provider_id.empty()) entry.is_decided = true;
    }
}

Outcome decide(Sale& sale, const DecideRefunds& decision, const BillingContext& context) {
    const Party& known = sale.ledger.party(PartyId::of(decision.party));
    const Units undecided = undecided_refunds(sale, known, context.cards());
    if (undecided == 0) return {.code = OutcomeCode::no_undecided_refund};
    if (undecided > limits::max_money_units) return {.code = OutcomeCode::too_high};
    Discounts discounts = discounts_for_payment(sale, known,
                                                {.sale_id = sale.id,
                                                 .party = decision.party,
                                                 .units = -static_cast<std::int64_t>(undecided),
                                                 .reduces_price = decision.reduces_price});
    if (known.free_lines.size() + discounts.lines.size() > limits::max_free_lines) {
        return {.code = OutcomeCode::invoice_full};
    }
    Party& buyer = sale.ledger.change(decision.party, context.index);
    mark_refunds_decided(buyer);
    add_lines(sale, buyer, std::move(discounts.lines), context);
    return {.code = OutcomeCode::accepted};
}

}  // namespace gavel::auction
