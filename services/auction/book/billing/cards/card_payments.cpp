#include "services/auction/book/billing/cards/card_payments.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/billing/cards/refund_source.h"
#include "services/auction/book/billing/cards/saving.h"
#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/found/found_money.h"
#include "services/auction/book/billing/invoices/documents.h"
#include "services/auction/book/billing/invoices/payments.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/billing/marking.h"
#include "services/auction/book/billing/orders/held_orders.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

bool has_dated_cards(const BillingContext& context) {
    return context.rules_version >= Command::rules_with_dated_cards;
}

// Returns the time that the provider reports for a fact, limited so that it is neither before
// `cause_us` nor in the future.
std::int64_t time_of(const CardFact& fact, std::int64_t cause_us, const BillingContext& context) {
    if (fact.time_us == 0) return context.unix_us;
    return std::min(std::max(fact.time_us, cause_us), context.unix_us);
}

// 0 if the buyer does not have this payment.
std::int64_t time_of_payment(const Party& buyer, const std::string& id) {
    const Payment* const found = buyer.payment_of_provider(id);
    return found == nullptr ? 0 : found->time_us;
}

void give_up(CardCase& refund, const BillingContext& context) {
    refund.status = CardCase::Status::failed;
    refund.is_given_up = true;
    refund.changed_us = context.unix_us;
}

RecordPayment by_card(const Sale& sale, const std::string& payer, std::int64_t units,
                      const std::string& id) {
    return {.sale_id = sale.id,
            .party = payer,
            .units = units,
            .method = PaymentMethod::card,
            .provider_id = id};
}

// Records the payment unless its id is already known, since the desk may have entered it by hand.
// `order` and `source` are as in Payment.
void enter_once(Sale& sale, const RecordPayment& payment, const BillingContext& context,
                std::int64_t moved_us, OrderId order = 0, const std::string& source = "") {
    if (context.cards().payments.contains(payment.provider_id)) return;
    Payment& entered = enter_payment(sale, payment, context, moved_us);
    if (!context.allocates_payments()) return;
    if (order != 0) entered.order = order;
    entered.source = source;
}

void take_payment(Sale* sale, const Checkout& checkout, const CardFact& fact,
                  const BillingContext& context) {
    CardTable& cards = context.cards();
    const bool is_dated = has_dated_cards(context);
    const std::int64_t charged_us = time_of(fact, checkout.time_us, context);
    const bool fits_sale = sale != nullptr && sale->details.currency == checkout.currency;
    if (fact.kind == CardFact::Kind::mismatch || !fits_sale) {
        if (is_dated ? cards.has_seen(fact.payment) : cards.payments.contains(fact.payment)) {
            return;
        }
        CardCase one{.kind = CardCase::Kind::mismatch,
                     .party = checkout.start.party,
                     .payment = fact.payment,
                     .units = checkout.start.balance_units,
                     .id = fact.id,
                     .reason = fact.text,
                     .time_us = charged_us,
                     .changed_us = context.unix_us};
        if (is_dated && !fits_sale) one.currency = checkout.currency;
        // The sale may be gone, because a sale with an empty ledger can be discarded while a card
        // page is open. Such cases are stored under sale 0.
        cards.cases[is_dated && sale == nullptr ? 0 : fact.sale_id].push_back(std::move(one));
        return;
    }
    const std::string payer = payer_of(*sale, checkout.start.party, context.accounts);
    const RecordPayment payment = by_card(*sale, payer, fact.units, fact.payment);
    if (is_dated && outcome_if_repeated(payment, context) == OutcomeCode::provider_id_taken) {
        // The desk has already recorded this id with another amount or buyer. Open a case with a
        // new id, under which the desk can record the real payment.
        cards.cases[sale->id].push_back({.kind = CardCase::Kind::mismatch,
                                         .party = payer,
                                         .payment = fact.payment + ":actual",
                                         .units = fact.units,
                                         .id = fact.id,
                                         .reason = "entry",
                                         .time_us = charged_us,
                                         .changed_us = context.unix_us});
        sale->ledger.change(payer, context.index);
        return;
    }
    enter_once(*sale, payment, context, charged_us, checkout.order);
    ProviderPayment& taken = cards.payments[fact.payment];
    taken.is_from_checkout = true;
    taken.is_test = is_dated && !checkout.start.is_live;
    cards.note_payment(checkout.time_us, context.unix_us);
}

void invoice_charge(Sale& sale, const Checkout& charge, const BillingContext& context) {
    if (context.rules_version < Command::rules_with_invoiced_charges || charge.is_found ||
        !may_issue_unasked(context)) {
        return;
    }
    const PartyId payer = PartyId::of(payer_of(sale, charge.start.party, context.accounts));
    // A win or a merge during the charge may have changed the parcel.
    if (context.rules_version >= Command::rules_with_awaited_postage &&
        delivery_state(sale, sale.ledger.party(payer)) == DeliveryState::needs_postage) {
        return;
    }
    issue_due(sale, payer, context, Side::buyer);
}

void end_checkout(Sale* named, const CardFact& fact, const BillingContext& context) {
    CardTable& cards = context.cards();
    const Checkout checkout = std::move(cards.checkouts.extract(fact.key).mapped());
    // A payment whose buyer is lost enters no ledger yet.
    Sale* const sale = checkout.start.party.empty() ? nullptr : named;
    const bool is_paid = fact.kind == CardFact::Kind::paid && sale != nullptr &&
                         sale->details.currency == checkout.currency;
    const bool is_found = context.records_found_money() && fact.kind == CardFact::Kind::paid &&
                          (is_paid || sale == nullptr) && !cards.has_seen(fact.payment);
    BillingContext of_payment = context;
    if (checkout.purpose == Checkout::Purpose::saving) {
        return end_saving(sale, checkout, fact, context);
    }
    if (checkout.purpose == Checkout::Purpose::order && sale != nullptr) {
        // The search may have found the same page, and has then brought back its order.
        const bool is_back = checkout.marks && cards.found_with(fact.payment) != nullptr;
        end_hold(*sale, checkout, is_paid && !is_back, context);
    } else if (checkout.purpose == Checkout::Purpose::charge && sale != nullptr) {
        of_payment.caller = end_charge(*sale, checkout, fact, is_paid, context);
    }
    if (fact.kind != CardFact::Kind::ended) take_payment(sale, checkout, fact, of_payment);
    if (is_paid && checkout.purpose == Checkout::Purpose::charge) {
        invoice_charge(*sale, checkout, context);
    }
    if (checkout.keep_card) begin_keeping(checkout, fact, context);
    if (!is_found) return;
    note_found_payment(named, checkout, fact, time_of(fact, checkout.time_us, context), context);
}

void follow_case(Sale* sale, const CardFact& fact, const BillingContext& context) {
    CardTable& cards = context.cards();
    if (cards.card_payment(fact.payment) == nullptr) return keep_for_assignment(fact, context);
    const std::size_t position = cards.case_named_by(fact);
    std::vector<CardCase>& cases = cards.cases[fact.sale_id];
    const bool is_new = position == cases.size();
    if (is_new) {
        const bool is_refund = fact.kind == CardFact::Kind::refund;
        cases.push_back({.kind = is_refund ? CardCase::Kind::refund : CardCase::Kind::dispute,
                         .party = cards.payments.at(fact.payment).party,
                         .payment = fact.payment,
                         .time_us = time_of(fact, 0, context)});
    }
    CardCase& known = cases[position];
    // The provider reports when a refund was created, but not when a pending refund succeeded. So
    // the provider's time is used only for the first report.
    const bool is_first_report = known.id.empty() && known.kind == CardCase::Kind::refund;
    const bool has_new_status = is_new || known.status != fact.status;
    const bool was_done = std::exchange(known.status, fact.status) == CardCase::Status::done;
    if (!was_done) {
        known.units = fact.units;
        const bool is_foreign = sale != nullptr && fact.currency != sale->details.currency;
        known.currency = is_foreign ? fact.currency : std::nullopt;
    }
    known.is_inquiry = fact.is_inquiry;
    known.is_given_up = false;
    known.id = fact.id;
    // The courier repeats a call that the provider has refused, and must send the same marks.
    const bool is_sent_again = known.is_pending_refund() && known.id.empty() &&
                               context.rules_version >= Command::rules_with_kept_refund_marks;
    if (!is_sent_again) known.marks.reset();
    known.reason = fact.text;
    known.changed_us = cards.last_change_us = context.unix_us;
    if (sale == nullptr) return;
    if (is_first_report && !fact.id.empty() && context.records_found_money()) {
        note_found_refund(*sale, known, fact, context);
    }

    const std::string payer = payer_of(*sale, known.party, context.accounts);
    const Party& buyer = sale->ledger.change(payer, context.index);
    if (known.kind == CardCase::Kind::dispute && has_new_status) {
        announce_dispute(*sale, buyer, known, context);
    }
    // A loss in another currency is not recorded here. The desk enters it, at its own exchange
    // rate.
    const auto entered = cards.payments.find(fact.id);
    if (known.currency && (!was_done || entered == cards.payments.end())) return;
    if (!was_done && fact.status != CardCase::Status::done) return;
    const std::string id = was_done ? fact.id + std::string(reversal_suffix) : fact.id;
    if (was_done) {
        const std::int64_t units = known.currency ? -entered->second.units : known.units;
        enter_once(*sale, by_card(*sale, payer, units, id), context, context.unix_us);
    } else {
        RecordPayment refund = by_card(*sale, payer, -known.units, id);
        refund.reduces_price = known.reduces_price;
        refund.reduces = known.reduces;
        refund.is_undecided = !known.is_decided && !known.reduces_price;
        BillingContext of_clerk = context;
        of_clerk.caller = known.by;
        const std::int64_t cause_us =
            std::max(known.time_us, time_of_payment(buyer, known.payment));
        enter_once(*sale, refund, of_clerk,
                   is_first_report ? time_of(fact, cause_us, context) : context.unix_us, 0,
                   known.payment);
    }
    cards.payments[id].is_test = cards.is_test(known.payment);
}

}  // namespace

void note_restore(const BillingContext& context) {
    CardTable& cards = context.cards();
    if (!has_dated_cards(context)) return;
    // Give up the pending refunds that the provider has not confirmed. In the log entries that the
    // restore lost, the desk may have given them up and returned the money in another way.
    for (auto& [sale, cases] : cards.cases) {
        for (CardCase& known : cases) {
            if (!known.is_pending_refund() || !known.id.empty()) continue;
            give_up(known, context);
            known.reason = "restored";
        }
    }
    // Stop the charges that the backup contains. In the lost entries, the desk may have taken cash
    // in their place.
    for (auto& [key, checkout] : cards.checkouts) {
        if (checkout.purpose == Checkout::Purpose::charge) checkout.is_stopped = true;
    }
    if (context.has_saved_cards()) cards.awaits_desk_payments = true;
    const RestorePoint point{context.index, context.unix_us, context.accounts.last()};
    if (context.has_bill_marks()) cards.restores.push_back(point);
    if (cards.unsearched) return;
    cards.unsearched = point;
    std::erase_if(cards.found, [&cards](const FoundMoney& one) {
        const auto is_back = [](const FoundLine& line) {
            return line.state == FoundLine::State::restored;
        };
        return one.is_refund() ||
               (cards.payments.contains(one.id) && std::ranges::all_of(one.lines, is_back));
    });
}

Outcome decide(Sale& sale, const StartCheckout& start, const BillingContext& context) {
    CardTable& cards = context.cards();
    const Party& buyer = sale.ledger.party(PartyId::of(start.party));
    const Units balance = balance_of(sale, buyer);
    if (refuses_card(sale, start.is_live, context.rules_version) ||
        balance != start.balance_units || balance == 0) {
        return {.code = OutcomeCode::changed};
    }
    if (buyer.has_pending_charge()) return {.code = OutcomeCode::charge_pending};
    if (delivery_state(sale, buyer) == DeliveryState::needs_postage) {
        return {.code = OutcomeCode::postage_pending};
    }
    if (cards.checkout_for(start) != nullptr) return {.code = OutcomeCode::accepted};
    std::size_t own = 0;
    std::size_t all = 0;
    for (const auto& [key, checkout] : cards.checkouts) {
        if (checkout.purpose != Checkout::Purpose::bill) continue;
        ++all;
        if (context.person(start.party).is(checkout.start.party)) ++own;
    }
    if (own >= limits::max_checkouts_of_buyer || all >= limits::max_checkouts) {
        return {.code = OutcomeCode::too_many_checkouts};
    }
    if (context.has_saved_cards() && context.caller == start.party) {
        constexpr auto kind = CardAttempt::Kind::bill;
        const AccountNumber account = account_named(start.party);
        const auto refusal = cards.refusal_of_page(kind, account, context.unix_us);
        if (refusal) return {.code = *refusal};
        cards.note_attempt(kind, account, context.unix_us);
    }
    cards.checkouts[context.intention_key()] = {
        .start = start,
        .currency = sale.details.currency,
        .title = sale.details.name,
        .time_us = context.unix_us,
        .index = has_dated_cards(context) ? context.index : 0,
        .marks = marks_of_bill(sale, buyer, context)};
    return {.code = OutcomeCode::accepted};
}

Outcome decide(Sale& sale, const RefundCard& refund, const BillingContext& context) {
    CardTable& cards = context.cards();
    if (!sale.details.currency.can_express({refund.units})) return {.code = OutcomeCode::too_fine};
    const Party& buyer = sale.ledger.party(PartyId::of(refund.party));
    const Payment* const source = source_of_refund(sale, buyer, refund, context);
    if (source == nullptr) return {.code = OutcomeCode::above_refundable};
    if (refund.units > sum_of(buyer.payments) - cards.pending_refunds(sale.id, buyer)) {
        return {.code = OutcomeCode::above_paid};
    }
    if (refund.reduces.names_line()) {
        const OutcomeCode code =
            discounts_for_refund(sale, with_pending_refunds(sale, buyer, cards), refund.units,
                                 refund.reduces)
                .code;
        if (code != OutcomeCode::accepted) return {.code = code};
    }
    if (refund.is_undecided && !is_covered_by_credit(sale, buyer, cards, refund.units)) {
        return {.code = OutcomeCode::needs_reduce_price};
    }
    std::size_t earlier = 0;
    for (const CardCase& known : cards.cases_of(sale.id)) {
        if (known.party == refund.party) ++earlier;
    }
    if (earlier >= limits::max_payments) return {.code = OutcomeCode::invoice_full};
    cards.cases[sale.id].push_back(
        {.party = refund.party,
         .payment = source->provider_id,
         .units = refund.units,
         .key = context.intention_key(),
         .by = context.caller,
         .reduces_price = refund.reduces_price,
         .reduces = refund.reduces,
         .time_us = context.unix_us,
         .changed_us = context.unix_us,
         .marks = marks_of_refund(sale, refund, *source, context),
         .is_decided = context.has_rules_of_0_8() && !refund.is_undecided});
    sale.ledger.change(refund.party, context.index);
    return {.code = OutcomeCode::accepted};
}

Outcome decide(Sale& sale, const GiveUpRefund& wish, const BillingContext& context) {
    CardTable& cards = context.cards();
    const auto cases = cards.cases.find(sale.id);
    if (cases == cards.cases.end()) return {.code = OutcomeCode::changed};
    for (CardCase& known : cases->second) {
        if (known.name() != wish.refund) continue;
        if (payer_of(sale, known.party, context.accounts) != wish.party) continue;
        if (known.is_given_up) return {.code = OutcomeCode::accepted};
        if (!known.is_pending_refund()) break;
        give_up(known, context);
        cards.last_change_us = context.unix_us;
        // Drop the discount, because the cash refund that replaces this one will grant it. If the
        // card refund arrives after all, it is undecided.
        known.is_decided = false;
        known.reduces_price = false;
        known.reduces = {};
        sale.ledger.change(wish.party, context.index);
        return {.code = OutcomeCode::accepted};
    }
    return {.code = OutcomeCode::changed};
}

Outcome decide(Sale* sale, const CardFact& fact, const BillingContext& context) {
    CardTable& cards = context.cards();
    if (!cards.is_changed_by(fact, has_dated_cards(context), context.accounts.cards())) {
        return {.code = OutcomeCode::ignored};
    }
    if (cards.may_have_lost(fact)) cards.found_index = context.index;
    switch (fact.kind) {
        case CardFact::Kind::opened:
            cards.checkouts.at(fact.key).session = fact.id;
            cards.checkouts.at(fact.key).url = fact.text;
            break;
        case CardFact::Kind::unknown: {
            Checkout& checkout = cards.checkouts.at(fact.key);
            checkout.is_unknown = true;
            if (checkout.order != 0 && !checkout.is_stopped && sale != nullptr) {
                release_order(*sale, checkout.order, false, context);
            }
            break;
        }
        case CardFact::Kind::found:
            cards.checkouts[fact.key] = {
                .start = {fact.sale_id, fact.party, fact.units, "", fact.is_live},
                .currency = fact.currency.value_or(Currency()),
                .title = fact.text,
                .time_us = time_of(fact, 0, context),
                .session = fact.id,
                .is_found = true,
                .purpose = fact.is_charge ? Checkout::Purpose::charge : Checkout::Purpose::bill,
                .marks = fact.marks};
            break;
        case CardFact::Kind::searched: cards.unsearched.reset(); break;
        case CardFact::Kind::deleted: context.accounts.cards().retired.erase(fact.key); break;
        case CardFact::Kind::live_mode: context.accounts.cards().retire_test_cards(); break;
        case CardFact::Kind::checked: note_card_state(fact.party, fact.key, fact, context); break;
        case CardFact::Kind::saved:
        case CardFact::Kind::ended:
        case CardFact::Kind::paid:
        case CardFact::Kind::mismatch: end_checkout(sale, fact, context); break;
        case CardFact::Kind::refund:
        case CardFact::Kind::dispute: follow_case(sale, fact, context); break;
    }
    if (sale != nullptr) follow_missing_lines(*sale, context);
    // With the sale's id, the book moves the lines that have returned to a merged account.
    return {.code = OutcomeCode::accepted,
            .sale_id = context.records_found_money() ? fact.sale_id : 0};
}

}  // namespace gavel::auction
