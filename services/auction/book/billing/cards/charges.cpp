#include "services/auction/book/billing/cards/charges.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/cards/saving.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/billing/marking.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

using ChargeStatus = CardCharge::Status;

bool has_undecided_charge(const Sale& sale, const AccountTable& accounts, AccountNumber holder) {
    for (const AccountNumber number : accounts.numbers_of(holder)) {
        for (const CardCharge& charge : sale.ledger.party({number}).charges) {
            if (charge.is_undecided()) return true;
        }
    }
    return false;
}

// Removes earlier skipped charges, so that repeated requests do not fill the ledger.
CardCharge& add_charge(Party& buyer, CardCharge charge) {
    std::erase_if(buyer.charges,
                  [](const CardCharge& one) { return one.status == ChargeStatus::skipped; });
    return buyer.charges.emplace_back(std::move(charge));
}

std::optional<OutcomeCode> refusal_to_charge(const Sale& sale, const ChargeCards& wanted,
                                             const BillingContext& context) {
    const CardTable& cards = context.cards();
    if (refuses_card(sale, wanted.is_live, context.rules_version)) return OutcomeCode::rehearsal;
    if (cards.awaits_desk_payments || cards.awaits_provider_payments()) {
        return OutcomeCode::restore_unconfirmed;
    }
    if (cards.checkouts.size() + wanted.charges.size() > limits::max_pending_charges) {
        return OutcomeCode::too_many_checkouts;
    }
    const bool is_by_clerk = is_clerk(context.accounts, context.caller);
    for (const ChargeCards::Wanted& one : wanted.charges) {
        if (one.account == house_account || context.accounts.find(one.account) == nullptr) {
            return OutcomeCode::no_such_guest;
        }
        if (!is_by_clerk) continue;
        if (context.caller == name_of_account(one.account)) return OutcomeCode::own_invoice;
        if (has_lines_of_desk(sale.ledger.party({one.account}))) return OutcomeCode::needs_operator;
    }
    return std::nullopt;
}

// Skips the charges of a request that have no payment at the provider yet. A charge that has one
// may already be confirmed, so it must wait for its own result.
void stop_batch(Sale& sale, std::uint64_t batch, const BillingContext& context) {
    auto& checkouts = context.cards().checkouts;
    for (auto entry = checkouts.begin(); entry != checkouts.end();) {
        const Checkout& other = entry->second;
        if (other.index != batch || !other.session.empty() || !other.is_offered()) {
            ++entry;
            continue;
        }
        for (CardCharge& charge : sale.ledger.change(other.start.party, context.index).charges) {
            if (charge.status != ChargeStatus::pending) continue;
            charge.status = ChargeStatus::skipped;
            charge.reason = charge_reason::card_refused;
        }
        entry = checkouts.erase(entry);
    }
}

}  // namespace

Units charged_units(const Party& buyer) {
    Units sum = 0;
    for (const CardCharge& charge : buyer.charges) {
        const Payment* const payment =
            charge.payment.empty() ? nullptr : buyer.payment_of_provider(charge.payment);
        if (payment != nullptr && !payment->stands()) continue;  // an undone test payment
        if (charge.status == ChargeStatus::succeeded || charge.is_undecided()) sum += charge.units;
    }
    return sum;
}

std::string obstacle_to_charge(const Sale& sale, const AccountTable& accounts,
                               const CardTable& cards, const ChargeCards::Wanted& wanted,
                               bool is_live, std::uint8_t rules_version) {
    const Party& buyer = sale.ledger.party({wanted.account});
    const SavedCard* const card = accounts.cards().find(wanted.account);
    if (has_undecided_charge(sale, accounts, wanted.account)) return charge_reason::charge_pending;
    if (delivery_state(sale, buyer) == DeliveryState::needs_postage) {
        return charge_reason::postage_pending;
    }
    const std::int64_t seen = wanted.balance_units != 0 ? wanted.balance_units : wanted.units;
    if (balance_of(sale, buyer) != seen || wanted.units > seen)
        return charge_reason::amount_changed;
    if (card == nullptr || card->is_live != is_live) return charge_reason::no_card;
    // Cards have these final states only from format 28 on.
    if (card->state >= CardState::deleted) return charge_reason::card_unusable;
    const std::int64_t agreed = agreed_units(sale, accounts, wanted.account);
    if (agreed == 0) return charge_reason::no_consent;
    if (cards.has_mismatch(sale.id, accounts.person(buyer.bidder, rules_version))) {
        return charge_reason::card_mismatch;
    }
    // After a lost chargeback the debt is open again, but it must not be charged, because the
    // cardholder has just refused to pay it.
    if (cards.has_chargeback(sale.id, buyer)) return charge_reason::disputed;
    if (rules_version >= Command::rules_of_0_8 &&
        wanted.units > seen - undecided_refunds(sale, buyer, cards)) {
        return charge_reason::refund_undecided;
    }
    const auto is_tried = [](const CardCharge& one) { return one.status != ChargeStatus::skipped; };
    if (std::cmp_greater_equal(std::count_if(buyer.charges.begin(), buyer.charges.end(), is_tried),
                               limits::max_charges_of_guest)) {
        return charge_reason::too_many_charges;
    }
    return charged_units(buyer) + wanted.units > agreed ? charge_reason::above_consent : "";
}

bool has_lines_of_desk(const Party& buyer) {
    Units donated = 0;
    for (const InvoiceLine& line : buyer.free_lines) {
        if (line.kind == LineKind::charge || line.kind == LineKind::shipping) return true;
        if (line.kind == LineKind::donation) donated += line.units;
    }
    return donated > buyer.own_donations;
}

const CardCharge* last_charge(const Party& buyer) {
    const auto found =
        std::find_if(buyer.charges.rbegin(), buyer.charges.rend(),
                     [](const CardCharge& one) { return one.status != ChargeStatus::skipped; });
    return found == buyer.charges.rend() ? nullptr : &*found;
}

Outcome decide(Sale* sale, const ChargeCards& wanted, const BillingContext& context) {
    const auto refusal =
        sale == nullptr ? OutcomeCode::no_such_sale : refusal_to_charge(*sale, wanted, context);
    if (refusal) return {.code = *refusal, .sale_id = wanted.sale_id};
    std::vector<InvoiceMessage> asked_to_pay;
    for (const ChargeCards::Wanted& one : wanted.charges) {
        const std::string party = name_of_account(one.account);
        const SavedCard* const card = context.accounts.cards().find(one.account);
        CardCharge charge{.status = ChargeStatus::skipped,
                          .units = one.units,
                          .index = context.index,
                          .time_us = context.unix_us,
                          .by = context.caller,
                          .card = card == nullptr ? "" : card->key,
                          .reason = obstacle_to_charge(*sale, context.accounts, context.cards(),
                                                       one, wanted.is_live, context.rules_version)};
        if (charge.reason == charge_reason::above_consent) {
            charge.status = ChargeStatus::failed;
            asked_to_pay.push_back({party, 0, one.units});
        } else if (charge.reason.empty()) {
            charge.status = ChargeStatus::pending;
            context.cards().checkouts[context.intention_key() + '-' + std::to_string(one.account)] =
                {.start = {sale->id, party, one.units, "", wanted.is_live},
                 .currency = sale->details.currency,
                 .title = sale->details.name,
                 .time_us = context.unix_us,
                 .index = context.index,
                 .purpose = Checkout::Purpose::charge,
                 .card = charge.card,
                 .marks = marks_of_bill(*sale, sale->ledger.party({one.account}), context)};
        }
        if (charge.status != ChargeStatus::skipped && context.has_card_states()) {
            const CardConsent& consent = sale->card_consents.at(one.account);
            charge.consent_units = consent.units;
            charge.consent_us = consent.time_us;
        }
        add_charge(sale->ledger.change(party, context.index), std::move(charge));
    }
    queue_messages(Notice::Kind::charge_failed, *sale, std::move(asked_to_pay), context);
    return {.code = OutcomeCode::accepted, .sale_id = sale->id};
}

Outcome decide(Sale* sale, const GiveUpCharges& wish, const BillingContext& context) {
    Outcome outcome{.code = OutcomeCode::no_pending_charge, .sale_id = wish.sale_id};
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = wish.sale_id};
    for (auto& [key, checkout] : context.cards().checkouts) {
        const std::string& party = checkout.start.party;
        if (checkout.purpose != Checkout::Purpose::charge || checkout.start.sale_id != sale->id ||
            (wish.account != 0 && account_named(party) != wish.account) ||
            !sale->ledger.party(PartyId::of(party)).has_pending_charge()) {
            continue;
        }
        for (CardCharge& charge : sale->ledger.change(party, context.index).charges) {
            if (charge.status == ChargeStatus::pending) charge.status = ChargeStatus::given_up;
        }
        checkout.is_stopped = true;
        outcome.code = OutcomeCode::accepted;
        ++outcome.affected;
    }
    return outcome;
}

// The restore cannot be confirmed until the search at the provider has ended. The search may find
// payments without a buyer, and the operator must see those first.
Outcome decide(const ConfirmRestore&, const BillingContext& context) {
    if (context.cards().awaits_provider_payments())
        return {.code = OutcomeCode::restore_unconfirmed};
    context.cards().awaits_desk_payments = false;
    return {.code = OutcomeCode::accepted};
}

std::string end_charge(Sale& sale, const Checkout& checkout, const CardFact& fact, bool is_paid,
                       const BillingContext& context) {
    const auto is_its = [&](const CardCharge& one) {
        return one.index == checkout.index && one.is_undecided();
    };
    if (checkout.is_found && !is_paid) return "";
    // A card that has just become unknown shows that the key has changed. One that was unknown
    // before says nothing about the other cards of the batch.
    const bool has_other_key =
        note_card_state(checkout.start.party, checkout.card, fact, context) &&
        fact.card_state == CardState::unknown;
    if (has_other_key || (fact.text == charge_reason::card_refused && context.has_card_states())) {
        stop_batch(sale, checkout.index, context);
    }
    Party& buyer = sale.ledger.change(checkout.start.party, context.index);
    const auto known = std::find_if(buyer.charges.begin(), buyer.charges.end(), is_its);
    // If the charge was found by the search after a restore, the ledger has lost it, so it is added
    // again.
    CardCharge& charge = known != buyer.charges.end()
                             ? *known
                             : add_charge(buyer, {.units = checkout.start.balance_units,
                                                  .index = context.index,
                                                  .time_us = checkout.time_us});
    const std::vector<InvoiceMessage> message{{buyer.bidder, 0, charge.units}};
    if (is_paid) {
        charge.status = ChargeStatus::succeeded;
        charge.payment = fact.payment;
        queue_messages(Notice::Kind::charge_succeeded, sale, message, context);
    } else if (charge.status == ChargeStatus::pending && fact.status == CardCase::Status::failed) {
        charge.status = ChargeStatus::failed;
        charge.reason = fact.text;
        charge.decline_code = fact.decline_code;
        queue_messages(Notice::Kind::charge_failed, sale, message, context);
    } else {
        charge.reason = charge.status == ChargeStatus::given_up ? charge_reason::given_up
                        : fact.kind == CardFact::Kind::ended    ? fact.text
                                                                : charge_reason::card_mismatch;
        charge.status = ChargeStatus::skipped;
    }
    return charge.by;
}

}  // namespace gavel::auction
