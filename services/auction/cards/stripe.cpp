#include "services/auction/cards/stripe.h"

#include <algorithm>
#include <optional>

#include "common/base/crypto.h"
#include "common/http/url.h"
#include "services/auction/cards/restore/bill_metadata.h"
#include "services/auction/cards/stripe_amounts.h"
#include "services/auction/cards/stripe_objects.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// The allowance for clock differences. A refund that was made at Stripe up to this long before
// Gavel's own counts as made after it.
constexpr std::int64_t clock_skew_us = 60'000'000;
// How long the card of a payment waits for an API key that may read it.
constexpr std::int64_t keeping_seconds = 86'400;

std::string page_in(const json& session) {
    const std::string url = text_member(session, "url");
    const bool is_web = url.starts_with("https://") || url.starts_with("http://");
    return is_web && url.size() <= limits::max_checkout_url_bytes ? url : "";
}

// Turns off Managed Payments, which some Stripe accounts use by default. With it, Stripe would act
// as the seller, add tax, and refuse the list of payment methods.
std::string session_form(const Checkout& checkout, const SessionMarks& marks) {
    const StartCheckout& start = checkout.start;
    const bool is_order = checkout.purpose == Checkout::Purpose::order;
    const std::int64_t expiry = checkout.time_us / stripe_second_us +
                                (is_order ? limits::order_page_seconds : limits::checkout_seconds);
    const std::string page = form_text({{"managed_payments[enabled]", "false"},
                                        {"allowed_payment_method_types[0]", "card"},
                                        {"expires_at", std::to_string(expiry)}});
    const std::string end =
        marks_form(marks) + '&' +
        form_text({{"success_url", start.return_url}, {"cancel_url", start.return_url}});
    // Stripe creates the customer only when the card is saved, so an abandoned page leaves none.
    if (checkout.purpose == Checkout::Purpose::saving) {
        return "mode=setup&customer_creation=always&" + page + '&' + end;
    }
    const std::string reference = reference_of(checkout);
    // A card can be charged again only if the payment has attached it to a customer.
    const std::string keeping =
        checkout.keep_card
            ? form_text({{"customer_creation", "always"},
                         {"payment_intent_data[setup_future_usage]", "off_session"}}) +
                  '&'
            : "";
    return "mode=payment&" + keeping + page + '&' +
           form_text(
               {{"line_items[0][quantity]", "1"},
                {"line_items[0][price_data][currency]", currency_code_of(checkout)},
                {"line_items[0][price_data][unit_amount]", std::to_string(amount_of(checkout))},
                {"line_items[0][price_data][product_data][name]", checkout.title},
                {"client_reference_id", reference},
                {"payment_intent_data[description]", checkout.title + ' ' + reference}}) +
           '&' + end;
}

// Returns the name of the value in which a paid session differs from its checkout, or "" if they
// match.
const char* difference_of(const json& session, const Checkout& checkout, bool is_live) {
    if (word_in(session, "mode") != "payment") return "mode";
    if (member_of(session, "livemode") != json(is_live)) return "livemode";
    if (currency_in(session) != checkout.currency) return "currency";
    return member_of(session, "amount_total") != json(amount_of(checkout)) ? "amount" : "";
}

// Stripe prevents a chargeback either by blocking it, or by a resolution that pays the cardholder.
// Returns true in the second case.
bool has_paid_cardholder(const json& dispute) {
    const json& card = member_of(member_of(dispute, "payment_method_details"), "card");
    double moved = 0;
    for (const json& transaction : member_of(dispute, "balance_transactions")) {
        const json& amount = member_of(transaction, "amount");
        if (amount.is_number()) moved += amount.get<double>();
    }
    return moved < 0 || word_in(card, "case_type") == "resolution";
}

// Nothing if the object lacks an id or an amount.
std::optional<CardFact> case_in(const json& object, CardFact::Kind kind) {
    const bool is_refund = kind == CardFact::Kind::refund;
    const std::string status = word_in(object, "status");
    CardFact fact{.kind = kind,
                  .key = is_refund ? word_in(member_of(object, "metadata"), "gavel_key") : "",
                  .id = word_in(object, "id"),
                  .payment = word_in(object, "payment_intent"),
                  .units = units_in(object, "amount"),
                  .text = word_in(object, is_refund ? "failure_reason" : "reason"),
                  .time_us = time_in(object, "created"),
                  .currency = currency_in(object),
                  .is_inquiry = !is_refund && status.starts_with("warning_"),
                  .marks = is_refund ? bill_in(object) : std::nullopt};
    if (status == "succeeded" || status == "lost") fact.status = CardCase::Status::done;
    for (const char* kept : {"failed", "canceled", "won", "warning_closed"}) {
        if (status == kept) fact.status = CardCase::Status::failed;
    }
    if (status == "prevented") {
        fact.text = status;
        fact.status =
            has_paid_cardholder(object) ? CardCase::Status::done : CardCase::Status::failed;
    }
    if (fact.id.empty() || fact.units == 0) return std::nullopt;
    return fact;
}

StripeCalls::Visit adding_cases(CardFact::Kind kind, std::vector<CardFact>& facts) {
    return [kind, &facts](const json& object) {
        if (auto fact = case_in(object, kind)) facts.push_back(std::move(*fact));
    };
}

}  // namespace

std::int64_t seconds_open(const Checkout& page) {
    return page.purpose == Checkout::Purpose::order ? limits::held_order_seconds
                                                    : limits::checkout_seconds;
}

Stripe::Report Stripe::take_report() {
    report_.calls = calls_.made();
    return std::move(report_);
}

// ---- Checkouts ---------------------------------------------------------------------------------

// The address is not in the log, so it can differ between two attempts. Stripe refuses an
// idempotency key that returns with other parameters, so each address has a key of its own.
json Stripe::create_session(const Checkout& checkout, const SessionMarks& marks,
                            const std::string& idempotency_key, const std::string& email) {
    const auto create = [&](const std::string& more, const std::string& key) {
        return calls_.send({"sessions.create", "POST", "/v1/checkout/sessions", false,
                            session_form(checkout, marks) + more, key});
    };
    if (!email.empty()) {
        json session = create('&' + form_text({{"customer_email", email}}),
                              idempotency_key + '-' + sha256_text(idempotency_key + email));
        if (calls_.last().cause != StripeCause::account) return session;
        // Stripe refuses some addresses that Gavel accepts, and its message quotes them, so it must
        // not be reported. If the refusal has another cause, the next call shows that too.
        calls_.forget_last();
    }
    return create("", idempotency_key);
}

// An API key that may not read charges must still find payments, so after a 403 the session is read
// again without its charge.
json Stripe::read_session(const std::string& id) {
    const std::string path = "/v1/checkout/sessions/" + id;
    json session = calls_.send(
        {"charges.retrieve", "GET", path + "?expand%5B0%5D=payment_intent.latest_charge", true});
    if (calls_.last().cause != StripeCause::permission) return session;
    return calls_.send({"sessions.retrieve", "GET", path, true});
}

// Sends no idempotency key, because Stripe would replay a stored 500 response for it.
json Stripe::expire_session(const std::string& id) {
    return calls_.send(
        {"sessions.expire", "POST", "/v1/checkout/sessions/" + id + "/expire", true});
}

void Stripe::open_session(const Checkout& checkout, const SessionMarks& marks,
                          const std::string& email) {
    CardFact fact{checkout.start.sale_id, CardFact::Kind::ended, marks.key};
    for (int attempt = 1; attempt <= creation_keys; ++attempt) {
        // A node of format 21 sends different parameters, so the idempotency keys must differ too.
        // Its keys lack "page".
        const json session =
            create_session(checkout, marks, marks.key + "-page-" + std::to_string(attempt), email);
        if (calls_.last().status == 500) continue;
        if (calls_.last().is_refusal()) {
            fact.text = calls_.last().code;
            break;
        }
        fact.kind = CardFact::Kind::opened;
        fact.id = word_in(session, "id");
        fact.text = page_in(session);
        report_.has_failed = fact.id.empty() || fact.text.empty();
        break;
    }
    if (!report_.has_failed) report_.facts.push_back(std::move(fact));
}

// Handles an object that Stripe does not know. The API key may belong to another Stripe account,
// and the right key may be restored. So a checkout for real money is kept as unknown for a long
// time.
void Stripe::add_missing(const Checkout& checkout, CardFact fact, std::int64_t age_seconds) {
    const bool is_awaited = checkout.start.is_live && age_seconds <= limits::card_case_seconds &&
                            checkout.purpose != Checkout::Purpose::saving;
    if (is_awaited) fact.kind = CardFact::Kind::unknown;
    report_.facts.push_back(std::move(fact));
}

void Stripe::follow(const Checkout& checkout, const SessionMarks& marks, bool is_outdated,
                    std::int64_t age_seconds, const std::string& email) {
    CardFact fact{checkout.start.sale_id, CardFact::Kind::ended, marks.key, checkout.session};
    const bool is_order = checkout.purpose == Checkout::Purpose::order;
    const bool is_saving = checkout.purpose == Checkout::Purpose::saving;
    if (checkout.session.empty()) {
        const std::int64_t most_seconds =
            is_order ? limits::order_intention_seconds : limits::checkout_intention_seconds;
        if (!is_outdated && !only_reads_ && age_seconds <= most_seconds) {
            return open_session(checkout, marks, email);
        }
        return report_.facts.push_back(std::move(fact));
    }
    if (checkout.saves_card_of_payment()) {
        return keep_card(std::move(fact), !only_reads_ && age_seconds >= keeping_seconds);
    }
    const auto read = [&] {
        return is_saving ? read_saving(checkout.session, false) : read_session(checkout.session);
    };
    json session = read();
    const bool must_end = !only_reads_ && (is_outdated || age_seconds >= seconds_open(checkout));
    if (must_end && word_in(session, "status") == "open") {
        session = expire_session(checkout.session);
        if (calls_.last().status == 400) session = read();  // it was just paid
    }
    if (calls_.last().is_missing()) return add_missing(checkout, std::move(fact), age_seconds);
    report_.has_failed = word_in(session, "id") != checkout.session;
    if (report_.has_failed) return;
    if (word_in(session, "status") == "expired") return report_.facts.push_back(std::move(fact));

    if (is_saving && word_in(session, "status") == "complete") {
        return add_saved_card(session, std::move(fact));
    }
    fact.payment = payment_in(session);
    if (fact.payment.empty()) {
        report_.has_failed = must_end && word_in(session, "status") == "open";
        return;
    }
    fact.units = units_in(session, "amount_total");
    fact.time_us = charge_time_in(session);
    fact.text = difference_of(session, checkout, settings_.is_live());
    fact.kind = fact.text.empty() ? CardFact::Kind::paid : CardFact::Kind::mismatch;
    report_.facts.push_back(std::move(fact));
}

// ---- Refunds and disputes ----------------------------------------------------------------------

json Stripe::create_refund(const std::string& payment, std::int64_t amount, const std::string& key,
                           const std::optional<BillMarks>& marks) {
    const std::string form = form_text({{"payment_intent", payment},
                                        {"amount", std::to_string(amount)},
                                        {"metadata[gavel_key]", key}}) +
                             bill_form(marks);
    return calls_.send({"refunds.create", "POST", "/v1/refunds", true, form, key});
}

void Stripe::add_refund_fact(const CardCase& refund, CardCase::Status status, std::string reason) {
    report_.facts.push_back({.kind = CardFact::Kind::refund,
                             .key = refund.key,
                             .id = refund.id,
                             .payment = refund.payment,
                             .units = refund.units,
                             .status = status,
                             .text = std::move(reason)});
}

void Stripe::end_or_keep(const CardCase& refund, bool may_exist) {
    const StripeCall& call = calls_.last();
    report_.has_failed = !call.is_refusal() || may_exist;
    if (!call.is_refusal()) return;
    add_refund_fact(refund, may_exist ? CardCase::Status::open : CardCase::Status::failed,
                    call.code);
}

bool Stripe::look_for(const CardCase& refund, bool may_exist) {
    std::vector<CardFact> all;
    if (!calls_.list({"refunds.list", "GET", "/v1/refunds?payment_intent=" + refund.payment, true},
                     limits::max_stripe_pages, adding_cases(CardFact::Kind::refund, all))) {
        end_or_keep(refund, may_exist);
        return true;
    }
    bool has_substitute = false;
    for (CardFact& fact : all) {
        if (fact.key == refund.key) {
            report_.facts.push_back(std::move(fact));
            return true;
        }
        has_substitute |= fact.key.empty() && fact.status != CardCase::Status::failed &&
                          fact.time_us >= refund.time_us - clock_skew_us;
    }
    // Somebody did not wait for this refund and made one in Stripe's dashboard, so it is not sent.
    if (has_substitute) add_refund_fact(refund, CardCase::Status::failed, "refunded_at_stripe");
    return has_substitute;
}

void Stripe::follow(const CardCase& refund, const Currency& currency, Earlier earlier,
                    std::int64_t age_seconds) {
    const bool may_exist = earlier == Earlier::unknown;
    const bool is_repeated = refund.id.empty() && earlier != Earlier::none;
    if (is_repeated && look_for(refund, may_exist)) return;
    const json object =
        refund.id.empty()
            ? create_refund(refund.payment, StripeAmounts(currency).amount_of(refund.units),
                            refund.key, refund.marks)
            : calls_.send({"refunds.retrieve", "GET", "/v1/refunds/" + refund.id, true});
    if (auto fact = case_in(object, CardFact::Kind::refund)) {
        fact->key = refund.key;
        return report_.facts.push_back(std::move(*fact));
    }
    // Stripe replays a 500 for the same idempotency key, and the first call may have created the
    // refund. The list above did not show one, so after enough time the refund counts as failed.
    if (is_repeated && calls_.last().status == 500 &&
        age_seconds >= limits::unknown_refund_seconds) {
        return add_refund_fact(refund, CardCase::Status::failed, calls_.last().code);
    }
    end_or_keep(refund, !refund.id.empty());
}

void Stripe::list_cases(std::int64_t since_seconds) {
    const std::string since = since_query(since_seconds);
    const bool has_refunds =
        calls_.list({"refunds.list", "GET", "/v1/refunds" + since, false}, limits::max_stripe_pages,
                    adding_cases(CardFact::Kind::refund, report_.facts));
    const bool has_disputes =
        calls_.list({"disputes.list", "GET", "/v1/disputes" + since, false},
                    limits::max_stripe_pages, adding_cases(CardFact::Kind::dispute, report_.facts));
    report_.has_failed = !has_refunds || !has_disputes;
}

// ---- The account -------------------------------------------------------------------------------

void Stripe::list_changes(std::int64_t since_seconds) {
    std::string target = "/v1/events" + since_query(since_seconds);
    int count = 0;
    for (const char* type :
         {"checkout.session.completed", "checkout.session.expired", "charge.refunded",
          "charge.refund.updated", "refund.created", "refund.updated", "refund.failed",
          "charge.dispute.created", "charge.dispute.updated", "charge.dispute.closed"}) {
        target += "&types%5B" + std::to_string(count++) + "%5D=" + type;
    }
    const auto add = [this](const json& event) {
        const json& object = member_of(member_of(event, "data"), "object");
        report_.changes.push_back({word_in(event, "id"), seconds_in(event, "created"),
                                   word_in(object, "id"), word_in(object, "payment_intent")});
    };
    report_.has_failed = !calls_.list({"events.list", "GET", target, false},
                                      since_seconds < 0 ? 1 : limits::max_stripe_pages, add);
}

void Stripe::test(std::int64_t unix_us, bool with_saved_cards) {
    // Every Stripe account can charge US dollars. The marks below match no house, so the search
    // after a restore never claims this session.
    const Checkout checkout{{0, "", 10 * Money::units_per_whole, settings_.public_url + '/'},
                            {"USD"},
                            "Test of Gavel",
                            unix_us};
    const std::string id =
        word_in(create_session(checkout, {"test", "test", "0", "0", "0"}, "", ""), "id");
    if (calls_.last().status == 0 || calls_.last().cause == StripeCause::key) return;
    if (!id.empty()) {
        expire_session(id);
        read_session(id);
    }
    // The payment does not exist, but Stripe checks the permission first, so the error shows
    // whether the API key may create refunds.
    create_refund("pi_gavel_test_of_permissions", 1, "", std::nullopt);
    calls_.send({"disputes.list", "GET", "/v1/disputes?limit=1", false});
    calls_.send({"events.list", "GET", "/v1/events?limit=1", false});
    if (with_saved_cards) test_saved_cards();
}

}  // namespace gavel::auction
