#include "services/auction/book/billing/cards/refund_source.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/purchases.h"

namespace gavel::auction {
namespace {

// How well a payment suits a refund, from worst to best.
enum class SourceRank : std::uint8_t {
    excluded,
    needed_by_order,  // that order could no longer be refunded in one piece
    for_bill,
    freed_by_order,  // its order was voided or reduced
    paid_for_line,
};

// `line` is null if the refund names none. `rest` would stay refundable after the refund.
SourceRank rank_as_source(const Ledger& ledger, std::size_t payment, Units rest,
                          const Allocation& allocation, const Allocation::Line* line) {
    const Allocation::Use& use = allocation.uses[payment];
    const bool spares_order = rest >= use.for_order;
    if (line != nullptr) {
        const auto is_for_line = [&](const Allocation::Use& one) {
            return one.for_order != 0 && one.order == purchase_of(ledger, line->order);
        };
        const bool has_paid = std::ranges::count(line->paid_by, payment) != 0;
        if (is_for_line(use) || (has_paid && spares_order)) return SourceRank::paid_for_line;
        // The line's own payment may be disputed. Another order's money must not replace it.
        if (!spares_order && std::ranges::any_of(allocation.uses, is_for_line)) {
            return SourceRank::excluded;
        }
    }
    if (use.order == 0) return SourceRank::for_bill;
    return spares_order ? SourceRank::freed_by_order : SourceRank::needed_by_order;
}

}  // namespace

// Among payments of equal rank, an order's payment that the refund would use up comes first, and
// then the newest one.
const Payment* source_of_refund(const Sale& sale, const Party& buyer, const RefundCard& refund,
                                const BillingContext& context) {
    const bool ranks = refund.payment.empty() && context.allocates_payments();
    const Allocation allocation = ranks ? allocation_of(sale, buyer) : Allocation();
    const ReducedLine& named = refund.reduces;
    const Allocation::Line* const line =
        named.names_line() ? allocation.find(named.of != ReducedLine::Of::free_line, named.id)
                           : nullptr;
    const Payment* source = nullptr;
    std::pair best(SourceRank::excluded, true);
    for (std::size_t i = buyer.payments.size(); i-- > 0;) {
        const Payment& payment = buyer.payments[i];
        if (!refund.payment.empty() && refund.payment != payment.provider_id) continue;
        const Units rest = context.cards().refundable_units(payment.provider_id) - refund.units;
        if (rest < 0) continue;
        if (!ranks) return &payment;
        const std::pair rank(rank_as_source(sale.ledger, i, rest, allocation, line),
                             rest == 0 && allocation.uses[i].order != 0);
        if (rank <= best) continue;
        best = rank;
        source = &payment;
    }
    return source;
}

}  // namespace gavel::auction
