#include "services/auction/book/billing/gift_receipts/gift_receipts.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// Closing a sale calls this for thousands of buyers. Most of them have only lots, so their balance
// need not be computed.
bool has_open_balance(const Sale& sale, const Party& buyer) {
    if (buyer.payments.empty() && buyer.free_lines.empty()) return !buyer.bought.empty();
    return balance_of(sale, buyer) > 0;
}

InvoiceMessage issue_receipt(Sale& sale, Party& buyer, DueReceipt due, bool keeps_addressee,
                             const BillingContext& context) {
    GiftReceipt next{.number = context.billing.take_receipt_number(sale),
                     .time_us = context.unix_us,
                     .gifts = std::move(due.gifts),
                     .bidder = buyer.bidder,
                     .profile = keep_profile(sale.ledger, context.settings),
                     .sale_name = sale.details.name,
                     .time_zone = sale.details.time_zone};
    for (const std::size_t replaced : due.replaces) {
        buyer.receipts[replaced].replaced_by = next.number;
    }
    // The replacement keeps the addressee of the replaced receipt. Otherwise a small refund would
    // be enough to get a receipt for the same gift in a second name.
    if (keeps_addressee && !due.replaces.empty()) {
        next.bidder = buyer.receipts[due.replaces.back()].bidder;
        next.people_version = buyer.receipts[due.replaces.back()].people_version;
    } else {
        next.people_version = keep_name(sale, buyer, context);
    }
    buyer.changed_index = sale.ledger.changed_index = context.index;
    const GiftReceipt& issued = buyer.receipts.emplace_back(std::move(next));
    return message_about(buyer, issued.number, issued.gifts.gift());
}

}  // namespace

void begin_receipts(Sale& sale, const BillingContext& context) {
    if (sale.has_archived_ledger() || std::exchange(sale.ledger.issues_receipts, true)) return;
    for (auto& [id, buyer] : sale.ledger.parties) {
        buyer.was_open = has_open_balance(sale, buyer);
        // If an earlier payment covered the gift, older formats sent its receipt only with the
        // invoice. So no receipt was sent while lines remain to be invoiced.
        if (has_prepaid_gift(sale, buyer) &&
            !not_issued(position_of(sale, buyer), buyer).lines.empty()) {
            continue;
        }
        std::optional<GiftReceipt> sent = unnumbered_receipt(sale, buyer);
        if (!sent) continue;
        sent->people_version = keep_name(sale, buyer, context);
        sent->profile = keep_profile(sale.ledger, context.settings);
        buyer.receipts.push_back(std::move(*sent));
    }
}

void follow_changes(Sale& sale, const BillingContext& context) {
    Ledger& ledger = sale.ledger;
    std::vector<InvoiceMessage> paid;
    std::vector<InvoiceMessage> receipts;
    for (auto& [id, buyer] : ledger.parties) {
        if (std::max(buyer.changed_index, ledger.fees_index) != context.index) continue;
        const bool was_open = std::exchange(buyer.was_open, has_open_balance(sale, buyer));
        if (buyer.payments.empty()) continue;
        if (was_open && !buyer.was_open && sum_of(buyer.payments) > 0) {
            paid.push_back(message_about_payments(buyer));
        }
        if (auto due = due_receipt(sale, buyer, was_open ? 0 : context.unix_us,
                                   context.allocates_payments())) {
            receipts.push_back(issue_receipt(sale, buyer, std::move(*due), true, context));
        }
    }
    queue_messages(Notice::Kind::invoice_paid, sale, std::move(paid), context);
    queue_messages(Notice::Kind::gift_receipt, sale, std::move(receipts), context);
}

Outcome replace_receipts(Sale& sale, const std::string& buyer, const BillingContext& context) {
    const Party& known = sale.ledger.party(PartyId::of(buyer));
    if (known.receipts.size() >= limits::max_documents) return {.code = OutcomeCode::invoice_full};
    std::optional<DueReceipt> due = due_receipt(sale, known, 0, context.allocates_payments(), true);
    if (!due) return {.code = OutcomeCode::nothing_to_replace};
    Party& changed = sale.ledger.change(buyer, context.index);
    // A deleted account has no current name, so the new receipt keeps the old addressee.
    const Account* const account =
        context.accounts.find(context.accounts.holder_of(account_named(buyer)));
    const bool is_deleted = account != nullptr && account->state == AccountState::deleted;
    queue_messages(Notice::Kind::gift_receipt, sale,
                   {issue_receipt(sale, changed, std::move(*due), is_deleted, context)}, context);
    return {.code = OutcomeCode::accepted, .affected = 1};
}

}  // namespace gavel::auction
