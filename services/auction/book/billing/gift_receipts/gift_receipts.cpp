#include "services/auction/book/billing/gift_receipts/gift_receipts.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/due_receipts.h"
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

// The account whose name a new receipt shows. Null for a guest without an account, whose name is in
// the ledger.
const Account* giver_behind(const Party& buyer, const AccountTable& accounts) {
    const AccountNumber number = account_named(buyer.bidder);
    return number == 0 ? nullptr : accounts.find(accounts.holder_of(number));
}

bool separates_receipts(const BillingContext& context) {
    return context.rules_version >= Command::rules_with_separate_receipts;
}

InvoiceMessage issue_receipt(Sale& sale, Party& buyer, DueReceipt due,
                             const BillingContext& context) {
    GiftReceipt next{.number = context.billing.take_receipt_number(sale),
                     .time_us = context.unix_us,
                     .gifts = std::move(due.gifts),
                     .bidder = buyer.bidder,
                     .profile = keep_profile(sale.ledger, context.settings),
                     .sale_name = sale.details.name,
                     .time_zone = sale.details.time_zone,
                     .act = context.act()};
    for (const std::size_t replaced : due.replaces) {
        buyer.receipts[replaced].replaced_by = next.number;
    }
    if (due.named_as) {
        next.bidder = buyer.receipts[*due.named_as].bidder;
        next.people_version = buyer.receipts[*due.named_as].people_version;
    } else {
        // A merged account can remain a party of a past sale, but only its holder has a name.
        if (buyer.has_separate_receipts) next.bidder = context.accounts.holder_named(buyer.bidder);
        next.people_version = keep_name(sale, {next.bidder}, context);
    }
    buyer.changed_index = sale.ledger.changed_index = context.index;
    const GiftReceipt& issued = buyer.receipts.emplace_back(std::move(next));
    return message_about(buyer, issued.number, issued.gifts.gift());
}

// The act whose payment this entry of the log has taken back from the buyer; 0 if there is none.
std::uint64_t act_just_undone(const Party& buyer, const BillingContext& context) {
    const std::vector<Payment>& payments = buyer.payments;
    if (payments.empty() || payments.back().act != context.index) return 0;
    for (std::size_t i = 0; i < payments.size() && payments.back().undoes != 0; ++i) {
        if (buyer.id_of_entry(Side::buyer, i) == payments.back().undoes) return payments[i].act;
    }
    return 0;
}

// Issues the buyer's due receipts, and appends their messages. Those that would have no name wait
// for it, unless the account is deleted and will never have one.
void issue_due_receipts(Sale& sale, Party& buyer, std::int64_t donated_us,
                        std::vector<InvoiceMessage>& messages, const BillingContext& context) {
    if (!buyer.has_separate_receipts) {
        if (auto due = joint_receipt(sale, buyer, donated_us)) {
            messages.push_back(issue_receipt(sale, buyer, std::move(*due), context));
        }
        return;
    }
    std::vector<DueReceipt> all =
        due_receipts(sale, buyer, donated_us, act_just_undone(buyer, context));
    buyer.waiting_receipts.clear();
    const Account* const giver = giver_behind(buyer, context.accounts);
    for (DueReceipt& due : all) {
        if (due.named_as || giver == nullptr || giver->has_name()) {
            messages.push_back(issue_receipt(sale, buyer, std::move(due), context));
        } else if (giver->state != AccountState::deleted) {
            buyer.waiting_receipts.push_back(std::move(due.gifts));
        }
    }
}

// After a restore, another guest may already have a receipt with the next number.
bool must_hold_receipts(const Sale& sale, const Party& buyer, bool were_held,
                        const BillingContext& context) {
    const bool lacks_numbers =
        context.restore.awaits_numbers && (were_held || context.records_found_money());
    if (sale.details.is_rehearsal || !(context.restore.is_waiting || lacks_numbers)) return false;
    return !due_receipts(sale, buyer, 0).empty();
}

// If the account has no current name, the new receipts keep the old addressees.
std::vector<DueReceipt> due_replacements(const Sale& sale, const Party& buyer,
                                         const BillingContext& context) {
    const Account* const giver = giver_behind(buyer, context.accounts);
    if (separates_receipts(context)) {
        return replacements(buyer, giver == nullptr || giver->has_name());
    }
    std::optional<DueReceipt> due = joint_receipt(sale, buyer, 0, true);
    if (!due) return {};
    if (giver == nullptr || giver->state != AccountState::deleted) due->named_as.reset();
    return {std::move(*due)};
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
        if (separates_receipts(context)) buyer.has_separate_receipts = true;
        const bool was_open = std::exchange(buyer.was_open, has_open_balance(sale, buyer));
        const bool were_held = std::exchange(buyer.has_held_receipts, false);
        if (buyer.payments.empty()) continue;
        if (was_open && !buyer.was_open && sum_of(buyer.payments) > 0) {
            paid.push_back(message_about_payments(buyer));
        }
        buyer.has_held_receipts = must_hold_receipts(sale, buyer, were_held, context);
        if (buyer.has_held_receipts) continue;
        issue_due_receipts(sale, buyer, was_open || were_held ? 0 : context.unix_us, receipts,
                           context);
    }
    queue_messages(Notice::Kind::invoice_paid, sale, std::move(paid), context);
    queue_messages(Notice::Kind::gift_receipt, sale, std::move(receipts), context);
}

void end_wait_for_name(Sale& sale, AccountNumber account, const BillingContext& context) {
    for (const AccountNumber number : context.accounts.numbers_of(account)) {
        const Party& buyer = sale.ledger.party({number});
        if (buyer.waiting_receipts.empty()) continue;
        const Account* const giver = giver_behind(buyer, context.accounts);
        if (giver != nullptr && (giver->has_name() || giver->state == AccountState::deleted)) {
            sale.ledger.change(buyer.bidder, context.index);
        }
    }
}

void release_held_receipts(Sale& sale, const BillingContext& context) {
    for (const auto& [id, buyer] : sale.ledger.parties) {
        if (buyer.has_held_receipts) sale.ledger.change(buyer.bidder, context.index);
    }
}

Outcome replace_receipts(Sale& sale, const std::string& buyer, const BillingContext& context) {
    const Party& known = sale.ledger.party(PartyId::of(buyer));
    // The receipts in force may be outdated, and must not be issued again.
    if (known.has_held_receipts) return {.code = OutcomeCode::restore_waiting};
    if (known.receipts.size() >= limits::max_documents) return {.code = OutcomeCode::invoice_full};
    std::vector<InvoiceMessage> messages;
    // Receipts of an earlier format are corrected first, so that no wrong amount is issued again.
    if (separates_receipts(context) && !known.has_separate_receipts &&
        joint_receipt(sale, known, 0, true)) {
        Party& changed = sale.ledger.change(buyer, context.index);
        changed.has_separate_receipts = true;
        issue_due_receipts(sale, changed, 0, messages, context);
    }
    for (DueReceipt& due : due_replacements(sale, known, context)) {
        messages.push_back(
            issue_receipt(sale, sale.ledger.change(buyer, context.index), std::move(due), context));
    }
    if (messages.empty()) return {.code = OutcomeCode::nothing_to_replace};
    const auto count = static_cast<std::uint32_t>(messages.size());
    queue_messages(Notice::Kind::gift_receipt, sale, std::move(messages), context);
    return {.code = OutcomeCode::accepted, .affected = count};
}

}  // namespace gavel::auction
