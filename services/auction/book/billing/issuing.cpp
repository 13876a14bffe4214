#include "services/auction/book/billing/issuing.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// 0 if the buyer has no invoice in force.
std::uint64_t first_invoice_number(const Party& buyer) {
    const std::size_t first = first_in_force(buyer.documents);
    return first == buyer.documents.size() ? 0 : buyer.documents[first].number;
}

void queue_about_entry(Notice::Kind kind, const Sale& sale, const Party& buyer, Units amount,
                       std::string provider_id, const BillingContext& context,
                       const std::optional<UndoneEntry>& undone = {}) {
    if (context.rules_version < Command::rules_with_refund_messages) return;
    if (sale.details.is_rehearsal) return;
    context.messages
        .add(kind, sale.id, {message_about(buyer, first_invoice_number(buyer), amount)},
             context.index, context.log_us, std::move(provider_id))
        .undone = undone;
}

}  // namespace

std::uint32_t keep_profile(Ledger& ledger, const SettingsTable& settings) {
    const auto stored = settings.all().find(profile_setting);
    const std::string profile = stored == settings.all().end() ? "" : stored->second.value;
    if (ledger.profiles.empty() || ledger.profiles.back() != profile) {
        ledger.profiles.push_back(profile);
    }
    return static_cast<std::uint32_t>(ledger.profiles.size() - 1);
}

// The documents of a rehearsal always show the current name, so that a rehearsal never prevents a
// name from being erased.
std::uint64_t keep_name(const Sale& sale, const Party& party, const BillingContext& context) {
    if (sale.details.is_rehearsal && context.has_complete_documents()) return INT64_MAX;
    return context.accounts.note_invoice(account_named(party.bidder));
}

InvoiceMessage message_about(const Party& buyer, std::uint64_t number, Units amount) {
    return {buyer.bidder, number,
            static_cast<std::int64_t>(std::clamp<Units>(amount, -INT64_MAX, INT64_MAX))};
}

InvoiceMessage message_about_payments(const Party& buyer) {
    return message_about(buyer, first_invoice_number(buyer), sum_of(buyer.payments));
}

void queue_messages(Notice::Kind kind, const Sale& sale, std::vector<InvoiceMessage> messages,
                    const BillingContext& context) {
    if (messages.empty() || sale.details.is_rehearsal) return;
    if (context.records_found_money() && Notice::is_about_card(kind)) return;
    context.messages.add(kind, sale.id, std::move(messages), context.index, context.log_us);
}

void announce_if_refund(const Sale& sale, const Party& buyer, Units units, std::string provider_id,
                        const BillingContext& context, const std::optional<UndoneEntry>& undone) {
    const CardTable& cards = context.cards();
    const bool is_refund = units < 0;
    if (!is_refund) {
        if (!provider_id.ends_with(reversal_suffix)) return;
        provider_id.resize(provider_id.size() - reversal_suffix.size());
        const auto reversed = cards.payments.find(provider_id);
        if (reversed == cards.payments.end() || reversed->second.units >= 0) return;
    }
    if (cards.is_dispute(sale.id, provider_id)) return;
    const auto kind = is_refund ? Notice::Kind::refund_recorded : Notice::Kind::refund_reversed;
    queue_about_entry(kind, sale, buyer, is_refund ? -units : units, std::move(provider_id),
                      context, undone);
}

void announce_undo(const Sale& sale, const Party& party, Units units, const UndoneEntry& undone,
                   const BillingContext& context) {
    queue_about_entry(Notice::Kind::payment_undone, sale, party, units, "", context, undone);
}

void announce_dispute(const Sale& sale, const Party& buyer, const CardCase& dispute,
                      const BillingContext& context) {
    Notice::Kind kind = Notice::Kind::dispute_opened;
    if (dispute.status == CardCase::Status::done) kind = Notice::Kind::dispute_lost;
    if (dispute.status == CardCase::Status::failed) kind = Notice::Kind::dispute_won;
    // A message's amount is in the sale's currency, so the whole payment stands for any other.
    const std::int64_t units =
        dispute.currency ? context.cards().payments.at(dispute.payment).units : dispute.units;
    queue_about_entry(kind, sale, buyer, units, dispute.id, context);
}

void note_if_paid(const Sale& sale, const Party& buyer, const BillingContext& context) {
    if (sale.ledger.issues_receipts || balance_of(sale, buyer) > 0) return;
    const InvoiceMessage paid = message_about_payments(buyer);
    queue_messages(Notice::Kind::invoice_paid, sale, {paid}, context);
    const Units gift = context.has_complete_documents() ? gift_of_format_21(sale, buyer) : 0;
    if (gift == 0) return;
    queue_messages(Notice::Kind::gift_receipt, sale, {message_about(buyer, paid.number, gift)},
                   context);
}

Debt debt_of(const Sale& sale, const PartyId& buyer, const BillingContext& context) {
    const Party& party = sale.ledger.party(buyer);
    const bool is_partly_paid = context.has_complete_documents() && !sale.ledger.issues_receipts &&
                                sum_of(party.payments) > 0 && balance_of(sale, party) > 0;
    return {buyer, is_partly_paid ? party.payments.size() : 0};
}

void note_if_cleared(const Sale& sale, const Debt& debt, const BillingContext& context) {
    const Party& party = sale.ledger.party(debt.buyer);
    if (debt.payments != 0 && debt.payments == party.payments.size())
        note_if_paid(sale, party, context);
}

}  // namespace gavel::auction
