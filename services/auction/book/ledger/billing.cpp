#include "services/auction/book/ledger/billing.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "common/base/mutant.h"
#include "services/auction/book/ledger/positions.h"

namespace gavel::auction {
namespace {

// The label that the lot has now. A lot stays in the ledger when it loses its buyer.
std::map<AuctionId, LotLabel> labels_of(const Charges& charges, const Ledger& ledger) {
    std::map<AuctionId, LotLabel> labels;
    for (const InvoiceLine& line : charges.lines) {
        if (line.kind > LineKind::premium) continue;
        labels.try_emplace(line.id, ledger.lots.at(line.id).label);
    }
    return labels;
}

InvoiceMessage message_about(const Party& buyer, std::uint64_t number, Units amount) {
    return {buyer.bidder, number,
            static_cast<std::int64_t>(std::clamp<Units>(amount, -INT64_MAX, INT64_MAX))};
}

void queue_messages(Notice::Kind kind, const Sale& sale, std::vector<InvoiceMessage> messages,
                    const Billing::Context& context) {
    if (messages.empty() || sale.details.is_rehearsal) return;
    context.messages.add(kind, sale.id, std::move(messages), context.index, context.log_us);
}

void note_if_paid(const Sale& sale, const Party& buyer, const Billing::Context& context) {
    if (balance_of(sale, buyer) != 0) return;
    const std::uint64_t number = buyer.documents.empty() ? 0 : buyer.documents.front().number;
    queue_messages(Notice::Kind::invoice_paid, sale,
                   {message_about(buyer, number, sum_of(buyer.payments))}, context);
}

}  // namespace

Outcome Billing::decide(Sale& sale, const AddInvoiceLine& add, const Context& context) {
    if (!sale.details.currency.can_express(add.amount)) return {.code = OutcomeCode::too_fine};
    const Party& known = sale.ledger.party(PartyId::of(add.party));
    if (known.last_free_line >= limits::max_free_lines) return {.code = OutcomeCode::invoice_full};
    const bool is_discount = add.kind == LineKind::discount;
    const InvoiceLine line{add.kind, known.last_free_line + 1,
                           is_discount ? -add.amount.units : add.amount.units, add.tax};
    if (is_discount) {
        Party after = known;
        after.free_lines.push_back(line);
        if (position_of(sale, after).total() < 0) return {.code = OutcomeCode::above_total};
    }
    Party& buyer = sale.ledger.change(add.party, context.index);
    buyer.free_lines.push_back(line);
    buyer.last_free_line = line.id;
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::decide(Sale& sale, const RemoveInvoiceLine& removal, const Context& context) {
    const auto is_line = [&removal](const InvoiceLine& line) { return line.id == removal.line; };
    const auto& lines = sale.ledger.party(PartyId::of(removal.party)).free_lines;
    if (std::none_of(lines.begin(), lines.end(), is_line))
        return {.code = OutcomeCode::no_such_line};
    std::erase_if(sale.ledger.change(removal.party, context.index).free_lines, is_line);
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::decide(Sale& sale, const SetPartyTerms& terms, const Context& context) {
    Party& party = sale.ledger.change(terms.party, context.index);
    party.is_exempt = terms.is_exempt.value_or(party.is_exempt);
    if (terms.commission) party.commission = *terms.commission;
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::apply(const SkipInvoiceNumbers& skip) {
    skipped_through_ = skip.last;
    return {.code = OutcomeCode::accepted};
}

// A number is taken in the step that stores its document, so there are no gaps.
Outcome Billing::decide(Sale& sale, const IssueInvoices& issue, const Context& context) {
    Ledger& ledger = sale.ledger;
    auto [first, end] = ledger.parties.equal_range(PartyId::of(issue.party));
    if (issue.party.empty())
        std::tie(first, end) = std::pair(ledger.parties.begin(), ledger.parties.end());
    std::uint64_t& last_number =
        sale.details.is_rehearsal ? ledger.last_rehearsal_number : last_invoice_number_;
    const auto stored = context.settings.all().find(profile_setting);
    const std::string profile = stored == context.settings.all().end() ? "" : stored->second.value;
    Outcome outcome{.code = OutcomeCode::accepted};
    std::vector<InvoiceMessage> messages;
    for (auto entry = first; entry != end; ++entry) {
        Party& buyer = entry->second;
        Charges charges = not_issued(position_of(sale, buyer), buyer);
        if (mutated("empty_invoices_take_numbers") && charges.lines.empty()) ++last_number;
        if (charges.lines.empty()) continue;
        if (buyer.documents.size() >= limits::max_documents) {
            if (!issue.party.empty()) outcome.code = OutcomeCode::invoice_full;
            continue;
        }
        if (ledger.profiles.empty() || ledger.profiles.back() != profile) {
            ledger.profiles.push_back(profile);
        }
        last_number = sale.details.is_rehearsal ? last_number + 1 : next_number();
        messages.push_back(message_about(buyer, last_number, charges.total()));
        auto labels = labels_of(charges, ledger);
        buyer.documents.push_back({last_number, context.unix_us, std::move(charges),
                                   std::move(labels),
                                   context.accounts.note_invoice(entry->first.account),
                                   static_cast<std::uint32_t>(ledger.profiles.size() - 1)});
        buyer.changed_index = ledger.changed_index = context.index;
    }
    outcome.affected = static_cast<std::uint32_t>(messages.size());
    queue_messages(Notice::Kind::invoice_issued, sale, std::move(messages), context);
    return outcome;
}

Outcome Billing::decide(Sale& sale, const RecordPayment& payment, const Context& context) {
    if (!sale.details.currency.can_express({payment.units})) return {.code = OutcomeCode::too_fine};
    const Party& known = sale.ledger.party(PartyId::of(payment.party));
    const auto& earlier = payment.is_payout ? known.payouts : known.payments;
    const Units paid = sum_of(earlier);
    const Units balance =
        (payment.is_payout ? proceeds_of(sale, known).total() : position_of(sale, known).total()) -
        paid;
    if (payment.units > 0 && payment.units > balance) return {.code = OutcomeCode::above_balance};
    // A consignor whose fees exceed the prices pays the house.
    const Units returnable = payment.is_payout ? std::max(paid, -balance) : paid;
    if (payment.units < 0 && -payment.units > returnable) return {.code = OutcomeCode::above_paid};
    if (earlier.size() >= limits::max_payments) return {.code = OutcomeCode::invoice_full};

    Party& party = sale.ledger.change(payment.party, context.index);
    const Payment made{payment.units, payment.method, context.unix_us, context.caller};
    if (payment.is_payout) {
        party.payouts.push_back(made);
        return {.code = OutcomeCode::accepted};
    }
    if (mutated("payments_replace_earlier")) party.payments.clear();
    party.payments.push_back(made);
    if (payment.units > 0) {
        note_if_paid(sale, party, context);
        return {.code = OutcomeCode::accepted};
    }
    // After a refund the balance alone says which lots are paid.
    for (const AuctionId id : party.bought) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        lot.marked_units = lot.marked_us = 0;
    }
    return {.code = OutcomeCode::accepted};
}

// Each buyer gets one payment for all of these lots.
std::uint32_t Billing::mark_lots(Sale& sale, const std::set<AuctionId>& ids,
                                 const MarkSettlement& mark, const Context& context) {
    const std::int64_t now_us = context.unix_us;
    std::map<PartyId, std::vector<AuctionId>> by_buyer;
    for (const AuctionId id : ids) by_buyer[sale.ledger.lots.at(id).buyer].push_back(id);
    std::set<AuctionId> changed;
    for (const auto& [buyer_id, lots] : by_buyer) {
        const Party& known = sale.ledger.party(buyer_id);
        const auto shares = shares_of(sale, known);
        const auto is_open = [](const auto& share) { return share.second.owed != 0; };
        const bool pays_all = std::all_of(shares.begin(), shares.end(), [&](const auto& share) {
            return !is_open(share) || ids.contains(share.first);
        });
        const std::size_t changed_before = changed.size();
        Units sum = 0;
        for (const AuctionId id : lots) {
            LedgerLot& lot = sale.ledger.lots.at(id);
            const LedgerLot before = lot;
            const LotShare& share = shares.at(id);
            if (mark.paid == true && share.owed != 0) {
                // The free lines wait for the last lot.
                const Units due = pays_all ? share.owed : std::min(share.owed, share.cost);
                sum += due;
                lot.marked_units += static_cast<std::int64_t>(due);
                lot.marked_us = now_us;
            } else if (mark.paid == false) {
                sum -= std::exchange(lot.marked_units, 0);
                lot.marked_us = 0;
            }
            if (mark.collected && *mark.collected != (lot.collected_us != 0)) {
                lot.collected_us = *mark.collected ? now_us : 0;
            }
            if (lot != before) changed.insert(id);
        }
        if (changed.size() == changed_before) continue;
        Party& buyer = sale.ledger.change(known.bidder, context.index);
        const bool is_payment = sum > 0;
        while (sum != 0) {  // more than once only beyond 64 bits
            const auto part =
                static_cast<std::int64_t>(std::clamp<Units>(sum, -INT64_MAX, INT64_MAX));
            buyer.payments.push_back({part, PaymentMethod::other, now_us, context.caller});
            sum -= part;
        }
        if (is_payment) note_if_paid(sale, buyer, context);
    }
    return static_cast<std::uint32_t>(changed.size());
}

}  // namespace gavel::auction
