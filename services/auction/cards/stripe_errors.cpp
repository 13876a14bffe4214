#include "services/auction/cards/stripe_errors.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "services/auction/cards/stripe_calls.h"

namespace gavel::auction {
namespace {

bool is_listed_code(std::string_view code, std::initializer_list<std::string_view> codes) {
    return std::find(codes.begin(), codes.end(), code) != codes.end();
}

bool is_caused_by_object(const StripeCall& call, const nlohmann::json& error) {
    // Stripe has no code for a session that is no longer open.
    if (call.name == "sessions.expire" && word_in(error, "code").empty()) return true;
    return word_in(error, "type") == "idempotency_error" ||
           is_listed_code(word_in(error, "param"),
                          {"customer", "payment_method", "payment_intent"}) ||
           is_listed_code(call.code,
                          {"charge_already_refunded", "charge_disputed", "charge_not_refundable",
                           "refund_disputed_payment", "payment_intent_unexpected_state",
                           "payment_method_unexpected_state"});
}

}  // namespace

// A paused account's error may have no code at all. So a refusal counts as the house's unless it
// shows another cause: that alerts the staff, and blames no guest.
StripeCause cause_of(const StripeCall& call, const nlohmann::json& error) {
    if (call.status == 429) return StripeCause::rate_limit;
    if (call.status < 400 || call.status > 404) return StripeCause::outage;
    if (call.status == 401) return StripeCause::key;
    if (call.status == 403) return StripeCause::permission;
    if (is_card_error(error)) return StripeCause::card;
    if (call.code.starts_with("amount_too_") || word_in(error, "param") == "amount") {
        return StripeCause::amount;
    }
    if (!call.is_about_object) return StripeCause::account;
    if (call.code == "resource_missing") return StripeCause::missing;
    return is_caused_by_object(call, error) ? StripeCause::object : StripeCause::account;
}

bool is_card_error(const nlohmann::json& error) {
    return word_in(error, "type") == "card_error";
}

bool is_final_decline(std::string_view code) {
    return is_listed_code(code, {"stolen_card", "lost_card", "pickup_card", "restricted_card",
                                 "expired_card", "incorrect_number", "invalid_number",
                                 "invalid_account", "new_account_information_available",
                                 "fraudulent", "merchant_blacklist", "revocation_of_authorization",
                                 "revocation_of_all_authorizations", "stop_payment_order"});
}

bool is_code_of_house(std::string_view code) {
    return code.starts_with("status_") ||
           is_listed_code(code, {"resource_missing", "testmode_charges_only", "account_invalid",
                                 "livemode_mismatch"});
}

}  // namespace gavel::auction
