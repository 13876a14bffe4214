#include <chrono>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"
#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/cards/stripe.h"
#include "services/auction/cards/stripe_amounts.h"
#include "services/auction/cards/stripe_objects.h"

// The part of Stripe that saves, checks, charges and deletes cards.
//
// A charge has two steps. Creating a PaymentIntent moves no money, and Gavel confirms it only after
// its id is in the log. A PaymentIntent succeeds at most once, and Stripe detaches its card if the
// card is declined. So a confirmation needs no idempotency key, and if its response is lost, the
// result is looked up by the id.
namespace gavel::auction {
namespace {

using nlohmann::json;

constexpr const char* payments_path = "/v1/payment_intents";
constexpr const char* needs_cardholder = "authentication_required";

std::string month_text(std::int64_t year, unsigned month) {
    return std::to_string(year) + (month < 10 ? "-0" : "-") + std::to_string(month);
}

// Like "2030-07"; "" if the card has no date.
std::string expiry_of(const json& card) {
    const json& year = member_of(card, "exp_year");
    const json& month = member_of(card, "exp_month");
    if (!year.is_number_unsigned() || !month.is_number_unsigned()) return "";
    return month_text(year.get<std::int64_t>(), month.get<unsigned>());
}

void fail_by_card(CardFact& fact, std::string code) {
    fact.status = CardCase::Status::failed;
    fact.text = std::move(code);
}

void decline(CardFact& fact, const std::string& code, const std::string& decline_code) {
    fail_by_card(fact, code.empty() || is_code_of_house(code) ? "card_declined" : code);
    fact.decline_code = decline_code;
    if (is_final_decline(code) || is_final_decline(decline_code)) {
        fact.card_state = CardState::blocked;
    }
}

// Enters the result of a charge that Stripe has refused in this call.
void end_by_refusal(CardFact& fact, const StripeCall& call) {
    if (call.cause == StripeCause::card) return decline(fact, call.code, call.decline_code);
    fact.text = call.refuses_house()                ? charge_reason::card_refused
                : call.is_missing()                 ? charge_reason::card_unknown
                : call.cause == StripeCause::amount ? charge_reason::card_amount
                                                    : call.code;
}

const json& intent_in(const json& session) {
    const json& payment = member_of(session, "payment_intent");
    return payment.is_object() ? payment : member_of(session, "setup_intent");
}

const json& method_in(const json& session) {
    return member_of(intent_in(session), "payment_method");
}

// The card was removed from its customer, and can never be charged again.
bool is_detached(const json& method) {
    return method.contains("customer") && method.at("customer").is_null();
}

}  // namespace

std::string card_month(std::int64_t unix_us) {
    namespace chrono = std::chrono;
    constexpr chrono::hours westmost_zone{-12};
    const auto time =
        chrono::sys_seconds(chrono::seconds(unix_us / stripe_second_us)) + westmost_zone;
    const chrono::year_month_day day(chrono::floor<chrono::days>(time));
    return month_text(static_cast<int>(day.year()), static_cast<unsigned>(day.month()));
}

CardState state_by_date(const std::string& expiry, const std::string& month) {
    return !expiry.empty() && expiry < month ? CardState::expired : CardState::usable;
}

// ---- Saving and deleting -----------------------------------------------------------------------

json Stripe::read_saving(const std::string& id, bool is_from_payment) {
    const std::string intent = is_from_payment ? "payment_intent" : "setup_intent";
    return calls_.send(
        {is_from_payment ? "paymentMethods.retrieve" : "setupIntents.retrieve", "GET",
         "/v1/checkout/sessions/" + id + "?expand%5B0%5D=" + intent + ".payment_method", true});
}

// `fact` would end the paid session without a card. An outage is always waited out.
void Stripe::keep_card(CardFact fact, bool ends_if_refused) {
    const json session = read_saving(fact.id, true);
    if (word_in(session, "id") == fact.id) return add_saved_card(session, std::move(fact));
    report_.has_failed = !ends_if_refused || !calls_.last().is_refusal();
    if (!report_.has_failed) report_.facts.push_back(std::move(fact));
}

void Stripe::add_saved_card(const json& session, CardFact fact) {
    const std::string status = word_in(intent_in(session), "status");
    const json& method = method_in(session);
    const json& card = member_of(method, "card");
    const json saved{{"customer", word_in(session, "customer")},
                     {"method", word_in(method, "id")},
                     {"brand", word_in(card, "brand")},
                     {"last4", word_in(card, "last4")},
                     {"expires", expiry_of(card)}};
    report_.has_failed = status == "processing";
    if (report_.has_failed) return;
    fact.kind = CardFact::Kind::saved;
    if (status != "succeeded" || word_in(session, "customer").empty() ||
        word_in(method, "id").empty() || is_detached(method)) {
        fact.status = CardCase::Status::failed;
    } else {
        report_.card = json_text(saved);
    }
    report_.facts.push_back(std::move(fact));
}

// Nobody can delete a session, so a key that cannot find it belongs to another Stripe account.
void Stripe::check_card(AccountNumber account, const SavedCard& card, const std::string& month) {
    const json session = read_saving(card.session, card.is_from_payment);
    const bool is_unknown = calls_.last().is_missing();
    report_.has_failed = !is_unknown && word_in(session, "id") != card.session;
    if (report_.has_failed) return;
    const json& method = method_in(session);
    const CardState state = is_unknown ? CardState::unknown
                            : is_detached(method)
                                ? CardState::deleted
                                : state_by_date(expiry_of(member_of(method, "card")), month);
    report_.facts.push_back({.kind = CardFact::Kind::checked,
                             .key = card.key,
                             .party = name_of_account(account),
                             .card_state = state});
}

// The account's record may have been erased by now, so the customer's id is read from the session
// in which the card was saved.
void Stripe::delete_card(const std::string& key, const RetiredCard& card) {
    const json session =
        calls_.send({"sessions.retrieve", "GET", "/v1/checkout/sessions/" + card.session, true});
    if (const std::string customer = word_in(session, "customer"); !customer.empty()) {
        calls_.send({"customers.del", "DELETE", "/v1/customers/" + customer, true});
    }
    report_.has_failed = calls_.last().status != 200 && !calls_.last().is_missing();
    if (!report_.has_failed) report_.facts.push_back({.kind = CardFact::Kind::deleted, .key = key});
}

// ---- Charging ----------------------------------------------------------------------------------

void Stripe::create_payment(const Checkout& checkout, const SessionMarks& marks,
                            const ChargeState& state) {
    CardFact fact{checkout.start.sale_id, CardFact::Kind::ended, marks.key};
    fact.text = state.obstacle;
    // Fail if Stripe cannot express the amount exactly, because rounding up would charge more than
    // the guest has agreed to.
    if (fact.text.empty() &&
        !StripeAmounts(checkout.currency).can_express(checkout.start.balance_units)) {
        fail_by_card(fact, charge_reason::card_amount);
    }
    if (!fact.text.empty()) return report_.facts.push_back(std::move(fact));
    const std::string form =
        form_text({{"amount", std::to_string(amount_of(checkout))},
                   {"currency", currency_code_of(checkout)},
                   {"customer", state.customer},
                   {"payment_method", state.method},
                   {"allowed_payment_method_types[0]", "card"},
                   {"description", checkout.title + ' ' + reference_of(checkout)}}) +
        '&' + marks_form(marks);
    for (int attempt = 1; attempt <= creation_keys; ++attempt) {
        fact.id = word_in(calls_.send({"paymentIntents.create", "POST", payments_path, true, form,
                                       marks.key + "-payment-" + std::to_string(attempt)}),
                          "id");
        if (calls_.last().status != 500) break;
    }
    if (!fact.id.empty()) {
        fact.kind = CardFact::Kind::opened;
    } else if (calls_.last().status == 500) {
        fact.text = charge_reason::card_refused;  // it is not the guest's fault
    } else if (!calls_.last().is_refusal() || !explain_refusal(fact, state.card)) {
        report_.has_failed = true;
        return;
    }
    report_.facts.push_back(std::move(fact));
}

// The error does not show whether one card was deleted in Stripe's dashboard, or the key has lost
// all cards. The session in which the card was saved does.
bool Stripe::explain_refusal(CardFact& fact, const std::optional<SavedCard>& card) {
    const StripeCall refusal = calls_.last();
    end_by_refusal(fact, refusal);
    const bool may_be_gone = refusal.is_missing() || refusal.cause == StripeCause::object ||
                             refusal.cause == StripeCause::account;
    if (!may_be_gone || !card) return true;
    const json session = read_saving(card->session, card->is_from_payment);
    if (calls_.last().is_missing()) {
        fact.card_state = CardState::unknown;
    } else if (session.is_null()) {
        return calls_.last().is_refusal();
    } else if (refusal.is_missing() || is_detached(method_in(session))) {
        fact.card_state = CardState::deleted;
    }
    if (fact.card_state) fact.text = charge_reason::card_unknown;
    return true;
}

json Stripe::read_payment(const std::string& id) {
    return calls_.send({"paymentIntents.retrieve", "GET",
                        payments_path + ('/' + id) + "?expand%5B0%5D=latest_charge", true});
}

json Stripe::cancel_payment(const std::string& id) {
    return calls_.send(
        {"paymentIntents.cancel", "POST", payments_path + ('/' + id) + "/cancel", true});
}

void Stripe::charge(const Checkout& checkout, const SessionMarks& marks, const ChargeState& state) {
    const std::string& id = checkout.session;
    if (id.empty()) return create_payment(checkout, marks, state);
    CardFact fact{checkout.start.sale_id, CardFact::Kind::ended, marks.key, id};
    fact.text = state.obstacle;
    const bool may_be_confirmed = state.earlier == Earlier::unknown || only_reads_;
    json payment = may_be_confirmed ? read_payment(id) : json{{"status", "requires_confirmation"}};
    const std::string status = word_in(payment, "status");
    if (only_reads_ && (status == "requires_confirmation" || status == "requires_action")) return;
    if (status == "requires_confirmation") {
        payment =
            !state.obstacle.empty()
                ? cancel_payment(id)
                : calls_.send({"paymentIntents.confirm", "POST",
                               payments_path + ('/' + id) + "/confirm", true, "off_session=true"});
        const StripeCall call = calls_.last();
        if (call.cause == StripeCause::card) {
            end_by_refusal(fact, call);
            return report_.facts.push_back(std::move(fact));
        }
        // Another node may have confirmed or cancelled the payment first, so read it. If it is
        // still unconfirmed, the charge ends once it is cancelled. A key that may not confirm
        // cannot cancel either, so the charge then waits for a better one.
        if (call.is_refusal() && call.cause != StripeCause::key &&
            call.cause != StripeCause::permission) {
            payment = read_payment(id);
        }
        if (call.is_refusal() && word_in(payment, "status") == "requires_confirmation") {
            if (state.obstacle.empty()) end_by_refusal(fact, call);
            payment = cancel_payment(id);
        }
    }
    // The card requires authentication, but the guest is not present. The charge fails, and the
    // guest pays on a card page instead.
    if (word_in(payment, "status") == "requires_action") {
        fail_by_card(fact, needs_cardholder);
        payment = cancel_payment(id);
    }
    if (calls_.last().is_missing()) {
        fact.text = calls_.last().code;
        return add_missing(checkout, std::move(fact), state.age_seconds);
    }
    add_result(checkout, payment, std::move(fact));
}

void Stripe::add_result(const Checkout& checkout, const json& payment, CardFact fact) {
    const std::string status = word_in(payment, "id") == fact.id ? word_in(payment, "status") : "";
    if (status == "succeeded") {
        fact.payment = fact.id;
        fact.units = units_in(payment, "amount_received");
        fact.status = CardCase::Status::open;
        fact.time_us = time_in(member_of(payment, "latest_charge"), "created");
        fact.text = member_of(payment, "livemode") != json(settings_.is_live()) ? "livemode"
                    : currency_in(payment) != checkout.currency                 ? "currency"
                    : fact.units != checkout.start.balance_units                ? "amount"
                                                                                : "";
        fact.kind = fact.text.empty() ? CardFact::Kind::paid : CardFact::Kind::mismatch;
    } else if (status == "requires_payment_method") {
        const json& error = member_of(payment, "last_payment_error");
        if (is_card_error(error)) {
            decline(fact, code_of_error(error), word_in(error, "decline_code"));
        } else {
            fact.text = charge_reason::card_refused;
        }
    } else if (status != "canceled") {
        report_.has_failed = status != "processing";
        return;
    } else if (fact.text.empty()) {
        fact.text = status;
    }
    report_.facts.push_back(std::move(fact));
}

// These objects do not exist, but Stripe checks the permission first, so each error shows whether
// the API key may make the call.
void Stripe::test_saved_cards() {
    const std::string unknown = "_gavel_test_of_permissions";
    cancel_payment("pi" + unknown);
    calls_.send({"customers.del", "DELETE", "/v1/customers/cus" + unknown, true});
    calls_.send({"setupIntents.retrieve", "GET", "/v1/setup_intents/seti" + unknown, true});
    calls_.send({"paymentMethods.retrieve", "GET", "/v1/payment_methods/pm" + unknown, true});
}

}  // namespace gavel::auction
