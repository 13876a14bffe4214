#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/base/mutant.h"
#include "services/auction/book/billing/billing.h"
#include "services/auction/book/billing/changes.h"
#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// True if a donation that the guest adds herself would take her donations above her limit. The sum
// includes those that the desk has entered, but the desk's own entries are never refused.
bool is_over_own_limit(const Sale& sale, const Party& donor, const AddInvoiceLine& add,
                       const Billing::Context& context) {
    if (!context.has_complete_documents() || context.caller != add.party) return false;
    const Account* const account = context.accounts.find(account_named(add.party));
    if (account == nullptr || account->rights.role == Role::manager) return false;
    Units sum = add.amount.units;
    for (const InvoiceLine& line : donor.free_lines) {
        if (line.kind == LineKind::donation) sum += line.units - reduction_of(donor, line);
    }
    return sum > limit_in(&sale, context.accounts, account_named(add.party));
}

// True if the payment takes back money that went in the other direction. Such a payment may exceed
// the balance.
bool is_reversal(const RecordPayment& payment, const std::vector<Payment>& earlier) {
    return !earlier.empty() &&
           (earlier.back().units == -payment.units || payment.units <= -sum_of(earlier));
}

}  // namespace

Billing::Debt Billing::debt_of(const Sale& sale, const PartyId& buyer, const Context& context) {
    const Party& party = sale.ledger.party(buyer);
    const bool is_partly_paid = context.has_complete_documents() && !sale.ledger.issues_receipts &&
                                sum_of(party.payments) > 0 && balance_of(sale, party) > 0;
    return {buyer, is_partly_paid ? party.payments.size() : 0};
}

void Billing::note_if_cleared(const Sale& sale, const Debt& debt, const Context& context) {
    const Party& party = sale.ledger.party(debt.buyer);
    if (debt.payments != 0 && debt.payments == party.payments.size())
        note_if_paid(sale, party, context);
}

Outcome Billing::decide(Sale& sale, const AddInvoiceLine& add, const Context& context) {
    if (!add.is_in_full && !sale.details.currency.can_express(add.amount))
        return {.code = OutcomeCode::too_fine};
    const Party& known = sale.ledger.party(PartyId::of(add.party));
    const std::uint64_t count =
        context.has_complete_documents() ? known.lines(add.side).size() : known.last_free_line;
    if (count >= limits::max_free_lines) return {.code = OutcomeCode::invoice_full};
    if (is_over_own_limit(sale, known, add, context))
        return {.code = OutcomeCode::donation_over_limit};
    std::vector<InvoiceLine> lines{{add.kind, 0, add.amount.units, add.tax, add.text}};
    if (add.kind == LineKind::discount) {
        Discounts discounts = discounts_for_line(sale, known, add);
        if (discounts.code != OutcomeCode::accepted) return {.code = discounts.code};
        lines = std::move(discounts.lines);
    }
    if (count + lines.size() > limits::max_free_lines) return {.code = OutcomeCode::invoice_full};
    Party& party = sale.ledger.change(add.party, context.index);
    if (add.side == Side::buyer) {
        if (context.has_saved_cards() && add.kind == LineKind::donation &&
            context.caller == add.party) {
            party.own_donations += add.amount.units;
        }
        add_lines(sale, party, std::move(lines), context);
    } else {
        party.fee_lines.emplace_back(std::move(lines.front())).id = ++party.last_free_line;
    }
    return {.code = OutcomeCode::accepted};
}

void Billing::add_lines(Sale& sale, Party& buyer, std::vector<InvoiceLine> lines,
                        const Context& context) {
    bool has_discount = false;
    for (InvoiceLine& line : lines) {
        line.id = ++buyer.last_free_line;
        has_discount = has_discount || line.kind == LineKind::discount;
        count_reduction(sale, buyer, line, 1, context);
        buyer.free_lines.push_back(std::move(line));
    }
    if (has_discount && sale.ledger.issues_receipts) shrink_discounts(sale, buyer);
}

Outcome Billing::decide(Sale& sale, const RemoveInvoiceLine& removal, const Context& context) {
    const auto is_line = [&removal](const InvoiceLine& line) { return line.id == removal.line; };
    const auto& lines = sale.ledger.party(PartyId::of(removal.party)).lines(removal.side);
    const auto found = std::find_if(lines.begin(), lines.end(), is_line);
    if (found == lines.end()) return {.code = OutcomeCode::no_such_line};
    if (const OrderId order = found->order) {
        return decide(sale, VoidOrder{sale.id, removal.party, sale.ledger.order(order).item, order},
                      context);
    }
    const Party& known = sale.ledger.party(PartyId::of(removal.party));
    if (const auto refusal = refusal_to_restore(sale, known, *found)) return {.code = *refusal};
    Party& party = sale.ledger.change(removal.party, context.index);
    count_reduction(sale, party, *found, -1, context);
    // The buyer may have added this donation herself, so reduce her own sum. Otherwise the desk
    // could add a donation in its place that would pass as hers.
    if (found->kind == LineKind::donation) {
        party.own_donations -= std::min(party.own_donations, found->units);
    }
    std::erase_if(removal.side == Side::buyer ? party.free_lines : party.fee_lines, is_line);
    if (context.has_complete_documents()) shrink_discounts(sale, party);
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::decide(Sale& sale, const SetPartyTerms& terms, const Context& context) {
    Party& party = sale.ledger.change(terms.party, context.index);
    party.is_exempt = terms.is_exempt.value_or(party.is_exempt);
    if (terms.commission) {
        party.commission = *terms.commission;
        sale.ledger.change_buyers_of(party, context.index);
    }
    party.exemption = party.is_exempt ? terms.exemption.value_or(party.exemption) : "";
    if (context.has_complete_documents()) shrink_discounts(sale, party);
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::apply(const SkipInvoiceNumbers& skip) {
    skipped_through_ = skip.last;
    return {.code = OutcomeCode::accepted};
}

Outcome Billing::decide(Sale& sale, const RecordPayment& payment, const Context& context) {
    if (const auto code = repeated(payment, context)) return {.code = *code};
    if (!sale.details.currency.can_express({payment.units})) return {.code = OutcomeCode::too_fine};
    const Party& known = sale.ledger.party(PartyId::of(payment.party));
    const auto& earlier = payment.is_payout ? known.payouts : known.payments;
    const Units paid = sum_of(earlier);
    const Units balance =
        (payment.is_payout ? proceeds_of(sale, known).total() : position_of(sale, known).total()) -
        paid;
    const bool has_moved = !payment.provider_id.empty();
    if (payment.units > 0 && !payment.is_payout && !has_moved && known.has_pending_charge() &&
        !mutated("cash_ignores_charges")) {
        return {.code = OutcomeCode::charge_pending};
    }
    const bool may_exceed = payment.is_advance || payment.is_credit || has_moved ||
                            (context.has_complete_documents() && is_reversal(payment, earlier));
    if (payment.units > 0 && payment.units > balance && !may_exceed) {
        return {.code = OutcomeCode::above_balance};
    }
    const Units promised = has_moved ? 0 : cards_.pending_refunds(sale.id, known);
    // A consignor whose fees exceed the prices pays the house.
    const Units returnable = payment.is_payout ? std::max(paid, -balance) : paid - promised;
    if (payment.units < 0 && -payment.units > returnable) return {.code = OutcomeCode::above_paid};
    const Discounts discounts =
        payment.reduces.names_line() && !has_moved
            ? discounts_for_payment(sale, with_pending_refunds(sale, known, cards_), payment)
            : discounts_for_payment(sale, known, payment);
    if (discounts.code != OutcomeCode::accepted) return {.code = discounts.code};
    const std::size_t lines = known.free_lines.size() + discounts.lines.size();
    if (earlier.size() >= (has_moved ? limits::max_provider_payments : limits::max_payments) ||
        (payment.reduces_price && lines > limits::max_free_lines)) {
        return {.code = OutcomeCode::invoice_full};
    }
    if (!payment.is_payout) {
        const CardCase* const charged = cards_.unassigned(payment.provider_id);
        if (charged != nullptr && charged->currency == sale.details.currency &&
            charged->units != payment.units) {
            return {.code = OutcomeCode::provider_id_taken};
        }
        enter(sale, payment, context, charged != nullptr ? charged->time_us : context.unix_us);
        return {.code = OutcomeCode::accepted};
    }
    Party& party = sale.ledger.change(payment.party, context.index);
    party.payouts.push_back(
        {payment.units, payment.method, context.unix_us, context.caller, payment.is_advance});
    if (context.has_complete_documents() && !payment.is_advance && sum_of(party.payouts) != 0 &&
        proceeds_of(sale, party).tax != 0) {
        issue_due(sale, PartyId::of(payment.party), context, Side::consignor);
    }
    return {.code = OutcomeCode::accepted};
}

void Billing::enter(Sale& sale, const RecordPayment& payment, const Context& context,
                    std::int64_t moved_us) {
    Party& party = sale.ledger.change(payment.party, context.index);
    const bool was_open = balance_of(sale, party) > 0;
    Discounts discounts = discounts_for_payment(sale, party, payment);
    if (mutated("payments_replace_earlier")) party.payments.clear();
    // Payments are ordered by time, so one that is reported late is inserted before the later ones.
    const auto later =
        std::find_if(party.payments.begin(), party.payments.end(),
                     [moved_us](const Payment& one) { return one.time_us > moved_us; });
    party.payments.insert(
        moved_us < context.unix_us ? later : party.payments.end(),
        {payment.units, payment.method, moved_us, context.caller, false, payment.provider_id});
    keep_provider_id(payment);
    if (payment.units > 0) {
        if (was_open) note_if_paid(sale, party, context);
        return;
    }
    add_lines(sale, party, std::move(discounts.lines), context);
    // After a refund, only the balance determines which lots are paid, so the marks are cleared.
    for (const AuctionId id : party.bought) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        lot.marked_units = lot.marked_us = 0;
    }
}

// Marking lots as paid records one payment for each buyer, which covers all of that buyer's lots in
// `ids`.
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
                // Lines without a lot, such as donations and shipping, count as paid only when the
                // buyer's last unpaid lot is paid.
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
        while (sum != 0) {  // repeats only if the sum exceeds 64 bits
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
