#include "services/auction/book/billing/invoices/paid_bills.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/billing/invoices/documents.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// The charge of a saved card, and an order that is paid at once, have mails of their own.
bool has_confirmed_card_payment(const BillingContext& context) {
    const auto& all = context.messages.all();
    for (auto one = all.rbegin(); one != all.rend() && one->index == context.index; ++one) {
        if (one->kind == Notice::Kind::charge_succeeded || one->kind == Notice::Kind::order_paid) {
            return true;
        }
    }
    return false;
}

void add_new_payments(std::vector<InvoiceMessage>& messages, const Party& buyer,
                      const BillingContext& context) {
    if (account_named(buyer.bidder) == 0) return;
    for (std::size_t i = 0; i < buyer.payments.size(); ++i) {
        const Payment& one = buyer.payments[i];
        if (one.act != context.index || one.units <= 0 || !one.stands()) continue;
        if (one.provider_id.ends_with(reversal_suffix)) continue;
        messages.push_back({buyer.bidder, buyer.id_of_entry(Side::buyer, i), one.units});
    }
}

bool is_paid_in_full(const Party& buyer) {
    return !buyer.was_open && sum_of(buyer.payments) > 0;
}

// A credit note is left to the desk, and so is a bill that may still get its postage.
bool needs_final_invoice(const Sale& sale, const Party& buyer) {
    return sale.state == SaleState::closed && is_paid_in_full(buyer) &&
           !is_bill_incomplete(delivery_state(sale, buyer)) &&
           not_issued(position_of(sale, buyer), buyer).total() > 0;
}

}  // namespace

void follow_payments(Sale& sale, const BillingContext& context) {
    if (!context.has_rules_of_0_8() || context.records_found_money()) return;
    const bool confirms = !has_confirmed_card_payment(context);
    std::vector<InvoiceMessage> payments;
    std::vector<PartyId> due;
    for (const auto& [id, buyer] : sale.ledger.parties) {
        if (std::max(buyer.changed_index, sale.ledger.fees_index) != context.index) continue;
        if (confirms) add_new_payments(payments, buyer, context);
        if (may_issue_unasked(context) && needs_final_invoice(sale, buyer)) due.push_back(id);
    }
    queue_messages(Notice::Kind::payment_received, sale, std::move(payments), context);
    for (const PartyId& buyer : due) issue_due(sale, buyer, context, Side::buyer);
}

void note_close(Ledger& ledger, std::uint64_t index) {
    for (const auto& [id, buyer] : ledger.parties) {
        if (is_paid_in_full(buyer)) ledger.change(buyer.bidder, index);
    }
}

}  // namespace gavel::auction
