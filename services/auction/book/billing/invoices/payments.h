#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>

#include "services/auction/book/billing/context.h"

// Buyers' payments and refunds, and payouts to consignors.
namespace gavel::auction {

Outcome decide(Sale& sale, const RecordPayment& payment, const BillingContext& context);
// Returns the number of changed lots. REQUIRES: all are sold lots of the sale
std::uint32_t mark_lots(Sale& sale, const std::set<AuctionId>& ids, const MarkSettlement& mark,
                        const BillingContext& context);

struct RefusedInvoice {
    std::size_t position = 0;  // in RecordPayment::others
    OutcomeCode code = OutcomeCode::accepted;
};
// The first of the payment's other invoices that cannot take its part, and the reason.
std::optional<RefusedInvoice> refused_invoice(const Sale& sale, const RecordPayment& payment,
                                              const CardTable& cards);

// Nothing if the payment's provider_id is new.
std::optional<OutcomeCode> outcome_if_repeated(const RecordPayment& payment,
                                               const BillingContext& context);
// Records a buyer's payment, without checks. `moved_us` is the Unix time at which the money moved,
// now or earlier. Returns the new entry.
Payment& enter_payment(Sale& sale, const RecordPayment& payment, const BillingContext& context,
                       std::int64_t moved_us);

}  // namespace gavel::auction
