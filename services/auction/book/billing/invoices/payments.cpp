#include "services/auction/book/billing/invoices/payments.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/invoices/documents.h"
#include "services/auction/book/billing/invoices/lines.h"
#include "services/auction/book/billing/invoices/payouts.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/billing/invoices/undoing.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/billing/orders/confirmations.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// True if the payment takes back money that went in the other direction. Such a payment may exceed
// the balance.
bool is_reversal(const RecordPayment& payment, const std::vector<Payment>& earlier) {
    return !earlier.empty() &&
           (earlier.back().units == -payment.units || payment.units <= -sum_of(earlier));
}

// The position of the entry that an undo with these values takes back. Money that a provider has
// reported has really moved, so it can only be refunded.
std::optional<std::size_t> entry_to_undo(const std::vector<Payment>& entries, std::int64_t units,
                                         PaymentMethod method) {
    for (std::size_t i = entries.size(); i-- > 0;) {
        const Payment& one = entries[i];
        if (one.stands() && one.provider_id.empty() && one.units == -units && one.method == method)
            return i;
    }
    return std::nullopt;
}

// Pairs the party's last entry with the one that it takes back, if there is one.
std::optional<UndoneEntry> pair_with_opposite(const Sale& sale, Party& party, Side side,
                                              const BillingContext& context) {
    const Payment& undo = party.entries(side).back();
    const auto position = entry_to_undo(party.entries(side), undo.units, undo.method);
    return position ? pair_undo(sale, party, side, *position, context) : std::nullopt;
}

void keep_provider_id(CardTable& cards, const RecordPayment& payment) {
    if (payment.provider_id.empty()) return;
    cards.payments[payment.provider_id] = {payment.sale_id, payment.party, payment.units};
    for (const SaleId sale : {payment.sale_id, SaleId{0}}) {
        const auto cases = cards.cases.find(sale);
        if (cases == cards.cases.end()) continue;
        std::erase_if(cases->second, [&payment](const CardCase& known) {
            return known.kind == CardCase::Kind::mismatch && known.payment == payment.provider_id;
        });
    }
}

std::optional<OutcomeCode> refusal_of_payment(const Sale& sale, const RecordPayment& payment,
                                              const CardTable& cards, bool allows_reversal) {
    if (!sale.details.currency.can_express({payment.units})) return OutcomeCode::too_fine;
    const Party& known = sale.ledger.party(PartyId::of(payment.party));
    const auto& earlier = payment.is_payout ? known.payouts : known.payments;
    if (payment.is_undo && !entry_to_undo(earlier, payment.units, payment.method)) {
        return OutcomeCode::no_payment_to_undo;
    }
    const Units paid = sum_of(earlier);
    const Units balance =
        (payment.is_payout ? proceeds_of(sale, known).total() : position_of(sale, known).total()) +
        payment.donation_units - paid;
    const bool has_moved = !payment.provider_id.empty();
    if (payment.units > 0 && !payment.is_payout && !has_moved && known.has_pending_charge()) {
        return OutcomeCode::charge_pending;
    }
    const bool may_exceed = payment.is_advance || payment.is_credit || has_moved ||
                            payment.is_undo || (allows_reversal && is_reversal(payment, earlier));
    if (payment.units > 0 && payment.units > balance && !may_exceed) {
        return OutcomeCode::above_balance;
    }
    const Units promised = has_moved ? 0 : cards.pending_refunds(sale.id, known);
    // A consignor whose fees exceed the prices pays the house.
    const Units returnable = payment.is_payout ? std::max(paid, -balance) : paid - promised;
    if (payment.units < 0 && -payment.units > returnable) return OutcomeCode::above_paid;
    const Discounts discounts =
        payment.reduces.names_line() && !has_moved
            ? discounts_for_payment(sale, with_pending_refunds(sale, known, cards), payment)
            : discounts_for_payment(sale, known, payment);
    if (discounts.code != OutcomeCode::accepted) return discounts.code;
    const std::size_t lines = known.free_lines.size() + discounts.lines.size();
    if (earlier.size() >= (has_moved ? limits::max_provider_payments : limits::max_payments) ||
        (payment.reduces_price && lines > limits::max_free_lines)) {
        return OutcomeCode::invoice_full;
    }
    return std::nullopt;
}

// Money that a provider reports has moved already, so it is always recorded.
std::optional<OutcomeCode> refusal_of_loss(const Sale& sale, const RecordPayment& payment,
                                           const BillingContext& context) {
    if (!context.has_rules_of_0_8() || !payment.provider_id.empty()) return std::nullopt;
    const CardTable& cards = context.cards();
    const Party& party = sale.ledger.party(PartyId::of(payment.party));
    if (payment.is_payout) {
        const bool exceeds =
            payment.is_undecided &&
            payment.units >
                payable_to(sale, party, doubtful_lots(sale, party, cards, payment.is_live));
        return exceeds ? std::optional(OutcomeCode::needs_advance) : std::nullopt;
    }
    if (payment.units > 0) return std::nullopt;
    const Units promised = cards.pending_refunds(sale.id, party);
    if (-payment.units > sum_of(party.payments) - promised - cards.disputed_units(sale.id, party)) {
        return OutcomeCode::payment_disputed;
    }
    if (payment.is_undecided && !is_covered_by_credit(sale, party, cards, -payment.units)) {
        return OutcomeCode::needs_reduce_price;
    }
    return std::nullopt;
}

RecordPayment part_for(const RecordPayment::OtherInvoice& other, const RecordPayment& whole) {
    return {.sale_id = whole.sale_id,
            .party = other.party,
            .units = other.units,
            .method = whole.method,
            .received_on = whole.received_on,
            .received_us = whole.received_us};
}

std::optional<OutcomeCode> refusal_of_part(const Sale& sale,
                                           const RecordPayment::OtherInvoice& other,
                                           const RecordPayment& whole, const CardTable& cards) {
    const Units balance = balance_of(sale, sale.ledger.party(PartyId::of(other.party)));
    if (other.balance_units != 0 && other.balance_units != balance) return OutcomeCode::changed;
    if (other.units > balance) return OutcomeCode::above_balance;
    return refusal_of_payment(sale, part_for(other, whole), cards, /*allows_reversal=*/false);
}

bool is_on_paid_invoices(const Ledger& ledger, const RecordPayment& payment, AuctionId lot) {
    const auto has_bought = [&](const std::string& name) {
        return ledger.party(PartyId::of(name)).bought.contains(lot);
    };
    return has_bought(payment.party) ||
           std::ranges::any_of(payment.others, has_bought, &RecordPayment::OtherInvoice::party);
}

// Removing a mark undoes the newest entry with its amount, which may be that of another mark. The
// lots of that mark are then paid by the entry that is left.
void move_marks(Sale& sale, const Party& buyer, std::int64_t from_us, std::int64_t to_us) {
    for (const AuctionId id : buyer.bought) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        if (lot.marked_us == from_us) lot.marked_us = to_us;
    }
}

// Adds the discounts of a refund, and notes in it what they take from the earlier ones.
void add_refund_discounts(Sale& sale, Party& buyer, Payment& refund, std::vector<InvoiceLine> lines,
                          const BillingContext& context) {
    for (InvoiceLine& line : lines) line.act = context.act();
    std::map<Percent, std::int64_t> displaced = discounts_beside(buyer, context.index);
    add_lines(sale, buyer, std::move(lines), context);
    if (!context.has_acts()) return;
    for (const auto& [percent, left] : discounts_beside(buyer, context.index))
        displaced[percent] -= left;
    std::erase_if(displaced, [](const auto& rate) { return rate.second == 0; });
    refund.displaced_discounts = std::move(displaced);
}

// Adding the donation is the last step that can be refused, and the first that changes anything.
// REQUIRES: refusal_of_payment() has accepted the payment.
Outcome record_for_buyers(Sale& sale, const RecordPayment& payment, const BillingContext& context) {
    const CardCase* const charged = context.cards().unassigned(payment.provider_id);
    if (charged != nullptr && charged->currency == sale.details.currency &&
        charged->units != payment.units) {
        return {.code = OutcomeCode::provider_id_taken};
    }
    if (const auto refused = refused_invoice(sale, payment, context.cards())) {
        return {.code = refused->code};
    }
    for (const AuctionId lot : payment.collected) {
        if (!is_on_paid_invoices(sale.ledger, payment, lot))
            return {.code = OutcomeCode::not_on_bill};
    }
    if (payment.donation_units != 0) {
        const AddInvoiceLine donation{
            sale.id, payment.party, LineKind::donation, {payment.donation_units}};
        Outcome added = decide(sale, donation, context);
        if (added.code != OutcomeCode::accepted) return added;
        // If only the donation has opened the invoice, the payment still counts as settling it.
        Party& donor = sale.ledger.change(payment.party, context.index);
        donor.was_open = balance_of(sale, donor) > 0;
        donor.free_lines.back().act = context.act();
    }
    enter_payment(sale, payment, context, charged != nullptr ? charged->time_us : context.unix_us);
    for (const RecordPayment::OtherInvoice& other : payment.others) {
        enter_payment(sale, part_for(other, payment), context, context.unix_us);
    }
    for (const AuctionId id : payment.collected) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        if (lot.collected_us != 0) continue;
        lot.collected_us = context.unix_us;
        lot.collected_act = context.act();
    }
    return {.code = OutcomeCode::accepted};
}

}  // namespace

// Each invoice may occur only once, so that no part can invalidate the checks of another.
std::optional<RefusedInvoice> refused_invoice(const Sale& sale, const RecordPayment& payment,
                                              const CardTable& cards) {
    std::set<PartyId> seen{PartyId::of(payment.party)};
    for (std::size_t i = 0; i < payment.others.size(); ++i) {
        const RecordPayment::OtherInvoice& other = payment.others[i];
        if (!seen.insert(PartyId::of(other.party)).second) return {{i, OutcomeCode::same_invoice}};
        if (const auto code = refusal_of_part(sale, other, payment, cards)) return {{i, *code}};
    }
    return std::nullopt;
}

std::optional<OutcomeCode> outcome_if_repeated(const RecordPayment& payment,
                                               const BillingContext& context) {
    const auto found = context.cards().payments.find(payment.provider_id);
    if (found == context.cards().payments.end()) return std::nullopt;
    const ProviderPayment& first = found->second;
    const bool is_same = first.sale_id == payment.sale_id && first.units == payment.units &&
                         PartyId::of(context.accounts.holder_named(first.party)) ==
                             PartyId::of(context.accounts.holder_named(payment.party));
    return is_same ? OutcomeCode::accepted : OutcomeCode::provider_id_taken;
}

Outcome decide(Sale& sale, const RecordPayment& payment, const BillingContext& context) {
    if (const auto code = outcome_if_repeated(payment, context)) return {.code = *code};
    if (const auto code =
            refusal_of_payment(sale, payment, context.cards(), context.has_complete_documents())) {
        return {.code = *code};
    }
    if (const auto code = refusal_of_loss(sale, payment, context)) return {.code = *code};
    if (!payment.is_payout) return record_for_buyers(sale, payment, context);
    Party& party = sale.ledger.change(payment.party, context.index);
    party.payouts.push_back(
        {payment.units, payment.method, context.unix_us, context.caller, payment.is_advance});
    party.payouts.back().act = context.act();
    if (payment.is_undo) pair_with_opposite(sale, party, Side::consignor, context);
    if (context.has_complete_documents() && !payment.is_advance && sum_of(party.payouts) != 0 &&
        proceeds_of(sale, party).tax != 0) {
        issue_due(sale, PartyId::of(payment.party), context, Side::consignor);
    }
    return {.code = OutcomeCode::accepted};
}

Payment& enter_payment(Sale& sale, const RecordPayment& payment, const BillingContext& context,
                       std::int64_t moved_us) {
    Party& party = sale.ledger.change(payment.party, context.index);
    const bool was_open = balance_of(sale, party) > 0;
    Discounts discounts = discounts_for_payment(sale, party, payment);
    // Payments are ordered by time, so one that is reported late is inserted before the later ones.
    const auto later =
        std::find_if(party.payments.begin(), party.payments.end(),
                     [moved_us](const Payment& one) { return one.time_us > moved_us; });
    Payment& entered = *party.payments.insert(
        moved_us < context.unix_us ? later : party.payments.end(),
        {payment.units, payment.method, moved_us, context.caller, false, payment.provider_id});
    entered.received_on = payment.received_on;
    entered.received_us = std::min(payment.received_us, context.unix_us);
    entered.act = context.act();
    const auto undone =
        payment.is_undo ? pair_with_opposite(sale, party, Side::buyer, context) : std::nullopt;
    keep_provider_id(context.cards(), payment);
    announce_if_refund(sale, party, payment.units, payment.provider_id, context, undone);
    const auto position = static_cast<std::size_t>(&entered - party.payments.data());
    confirm_if_ticket_refund(sale, party, position, payment, context);
    if (payment.units > 0) {
        if (was_open) note_if_paid(sale, party, context);
        return entered;
    }
    entered.is_decided =
        context.has_rules_of_0_8() && !payment.provider_id.empty() && !payment.is_undecided;
    const InvoiceLine* const refunded = find_reduced(party.free_lines, payment.reduces);
    if (refunded != nullptr && context.allocates_payments()) entered.order = refunded->order;
    add_refund_discounts(sale, party, entered, std::move(discounts.lines), context);
    // After a refund, only the balance determines which lots are paid, so the marks are cleared.
    for (const AuctionId id : party.bought) {
        LedgerLot& lot = sale.ledger.lots.at(id);
        lot.marked_units = lot.marked_us = 0;
    }
    return entered;
}

// Marking lots as paid records one payment for each buyer, which covers all of that buyer's lots in
// `ids`.
std::uint32_t mark_lots(Sale& sale, const std::set<AuctionId>& ids, const MarkSettlement& mark,
                        const BillingContext& context) {
    const std::int64_t now_us = context.unix_us;
    std::map<PartyId, std::vector<AuctionId>> by_buyer;
    for (const AuctionId id : ids) by_buyer[sale.ledger.lots.at(id).buyer].push_back(id);
    std::set<AuctionId> changed;
    for (const auto& [buyer_id, lots] : by_buyer) {
        const Party& known = sale.ledger.party(buyer_id);
        const auto shares = lot_shares(sale, known);
        const auto is_open = [](const auto& share) { return share.second.owed != 0; };
        const bool pays_all = std::all_of(shares.begin(), shares.end(), [&](const auto& share) {
            return !is_open(share) || ids.contains(share.first);
        });
        const std::size_t changed_before = changed.size();
        Units sum = 0;
        std::int64_t unmarked_us = 0;
        for (const AuctionId id : lots) {
            LedgerLot& lot = sale.ledger.lots.at(id);
            const LedgerLot before = lot;
            const LotShare& share = shares.at(id);
            if (mark.paid == true && share.owed != 0) {
                // Lines without a lot, such as donations and shipping, count as paid only when the
                // buyer's last unpaid lot is paid.
                const Units due = pays_all ? share.owed : share.open;
                sum += due;
                lot.marked_units += static_cast<std::int64_t>(due);
                lot.marked_us = now_us;
            } else if (mark.paid == false) {
                sum -= std::exchange(lot.marked_units, 0);
                unmarked_us = std::max(unmarked_us, std::exchange(lot.marked_us, 0));
            }
            if (mark.collected && *mark.collected != (lot.collected_us != 0)) {
                lot.collected_us = *mark.collected ? now_us : 0;
                lot.collected_act = *mark.collected && mark.paid == true ? context.act() : 0;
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
            buyer.payments.back().act = context.act();
            const bool undoes =
                part < 0 && context.rules_version >= Command::rules_with_undone_payments;
            const auto undone =
                undoes ? pair_with_opposite(sale, buyer, Side::buyer, context) : std::nullopt;
            if (undone) move_marks(sale, buyer, undone->time_us, unmarked_us);
            announce_if_refund(sale, buyer, part, "", context, undone);
            sum -= part;
        }
        if (is_payment) note_if_paid(sale, buyer, context);
    }
    return static_cast<std::uint32_t>(changed.size());
}

}  // namespace gavel::auction
