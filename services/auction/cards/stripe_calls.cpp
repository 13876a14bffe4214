#include "services/auction/cards/stripe_calls.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "common/base/json.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

bool is_word(std::string_view text) {
    return text.size() <= limits::max_provider_id_bytes &&
           std::all_of(text.begin(), text.end(), [](unsigned char c) {
               return std::isalnum(c) != 0 || c == '_' || c == '-';
           });
}

// Removes API keys from an error message, since Stripe quotes a wrong key in whole or in part. The
// result is one line of ASCII.
std::string without_keys(std::string message) {
    message.resize(std::min(message.size(), limits::max_stripe_message_bytes));
    for (const char* start : {"sk_test_", "sk_live_", "rk_test_", "rk_live_"}) {
        for (auto at = message.find(start); at != std::string::npos; at = message.find(start, at)) {
            message.replace(at, message.find_first_of(" '\"", at) - at, "[key]");
        }
    }
    std::replace_if(
        message.begin(), message.end(), [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
    return message;
}

std::string message_in(const nlohmann::json& error, const std::string& key) {
    std::string message = text_member(error, "message");
    const std::string_view mark = "[key]";
    for (auto at = key.empty() ? std::string::npos : message.find(key); at != std::string::npos;
         at = message.find(key, at + mark.size())) {
        message.replace(at, key.size(), mark);
    }
    return without_keys(std::move(message));
}

bool may_have_arrived(const WebResponse& response) {
    using Failure = WebResponse::Failure;
    for (const Failure early : {Failure::not_found, Failure::unreachable, Failure::proxy}) {
        if (response.failure == early) return false;
    }
    return !is_failed_handshake(response.failure) && response.status != 429;
}

}  // namespace

const nlohmann::json& member_of(const nlohmann::json& object, const char* name) {
    static const nlohmann::json absent;
    return object.is_object() && object.contains(name) ? object.at(name) : absent;
}

std::string word_in(const nlohmann::json& object, const char* name) {
    const std::string word = text_member(object, name);
    return is_word(word) ? word : "";
}

std::string short_text_in(const nlohmann::json& object, const char* name) {
    const std::string text = text_member(object, name);
    return text.size() <= limits::max_stripe_text_bytes ? text : "";
}

std::string code_of_error(const nlohmann::json& error) {
    const std::string decline = word_in(error, "decline_code");
    return decline == "authentication_required" ? decline : word_in(error, "code");
}

nlohmann::json StripeCalls::send(const Request& request) {
    WebRequest web{.method = request.method,
                   .url = settings_.url,
                   .body = request.form,
                   .time_limit_ms = limits::stripe_time_limit_ms,
                   .read_body = true,
                   .max_trusted_bytes = limits::max_stripe_response_bytes};
    if (web.url.target.ends_with('/')) web.url.target.pop_back();
    web.url.target += request.target;
    web.headers.set("Authorization", "Bearer " + settings_.secret_key);
    web.headers.set("Stripe-Version", api_version);
    web.headers.set("Content-Type", "application/x-www-form-urlencoded");
    if (!request.idempotency_key.empty()) {
        web.headers.set("Idempotency-Key", request.idempotency_key);
    }
    const WebResponse response = cancelled_.stop_requested()
                                     ? WebResponse{WebResponse::Failure::cancelled}
                                     : settings_.call(web, cancelled_);

    StripeCall& call =
        made_.emplace_back(StripeCall{.name = request.name,
                                      .is_about_object = request.is_about_object,
                                      .may_have_arrived = may_have_arrived(response)});
    const std::string_view request_id = response.headers.find("Request-Id").value_or("");
    if (is_word(request_id)) call.request_id = request_id;
    nlohmann::json body = try_parse_json(response.body);
    const nlohmann::json& error = member_of(body, "error");
    // Any other response comes from a proxy, or from the sign-in page of a wireless network.
    const bool is_from_stripe = response.status == 200 ? body.is_object() : error.is_object();
    if (response.failure != WebResponse::Failure::none || !is_from_stripe) {
        call.cause = StripeCause::outage;
        call.code = "no_answer";
        call.message = response.failure != WebResponse::Failure::none
                           ? gavel::to_string(response.failure)
                           : "a response with status " + std::to_string(response.status) +
                                 " is not one of Stripe's API";
        return {};
    }
    call.status = response.status;
    if (call.status == 200) return body;
    call.code = code_of_error(error);
    if (call.code.empty()) call.code = "status_" + std::to_string(call.status);
    call.cause = cause_of(call, error);
    call.decline_code = word_in(error, "decline_code");
    call.message = message_in(error, settings_.secret_key);
    return {};
}

bool StripeCalls::list(const Request& request, std::size_t most_pages, const Visit& visit) {
    Request next = request;
    next.target += "&limit=100";
    for (std::size_t pages = 0; pages < most_pages; ++pages) {
        const nlohmann::json page = send(next);
        const nlohmann::json& objects = member_of(page, "data");
        if (!objects.is_array()) return false;
        for (const nlohmann::json& object : objects) visit(object);
        if (objects.empty() || member_of(page, "has_more") != nlohmann::json(true)) break;
        next.target = request.target + "&limit=100&starting_after=" + word_in(objects.back(), "id");
    }
    return true;
}

}  // namespace gavel::auction
