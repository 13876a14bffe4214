#include "services/accounts/delivery/push_handler.h"

#include <algorithm>
#include <exception>
#include <optional>
#include <stdexcept>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/accounts/mails/recipient.h"
#include "services/accounts/records/accounts_store.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/notice.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr const char* too_many_pushes = "too many push messages are under way";

// Returns a value that changes when all sessions of the account are ended, for example after a
// phone was lost. A subscription stores this value, so it ends together with the sessions.
std::string sessions_of(const Holder& holder) {
    return holder.generation + ' ' + std::to_string(holder.revocations);
}

json browsers_of(const Holder& holder) {
    const json all = holder.person.value("push", json::object());
    json browsers = json::object();
    for (const auto& [id, stored] : all.items()) {
        if (text_member(stored, "sessions") == sessions_of(holder)) browsers[id] = stored;
    }
    return browsers;
}

// Returns a patch that adds the browser, and removes outdated subscriptions and, at the limit, the
// oldest ones. Returns null if the browser is already stored.
json patch_adding(const Holder& holder, json browser, std::int64_t now_us) {
    const std::string id = sha256_text(text_member(browser, "endpoint")).substr(0, 16);
    json kept = browsers_of(holder);
    browser["sessions"] = sessions_of(holder);
    if (kept.contains(id)) {
        browser["created_us"] = kept[id]["created_us"];
        if (browser == kept[id]) return nullptr;
    }
    browser["created_us"] = now_us;
    kept.erase(id);
    while (kept.size() >= limits::max_push_subscriptions) {
        kept.erase(std::min_element(kept.begin(), kept.end(), [](const json& a, const json& b) {
            return a.at("created_us") < b.at("created_us");
        }));
    }
    const json all = holder.person.value("push", json::object());
    json patch = json::object();
    for (const auto& other : all.items()) {
        if (!kept.contains(other.key())) patch[other.key()] = nullptr;
    }
    patch[id] = std::move(browser);
    return patch;
}

std::string key_bytes(const json& stored, const char* name) {
    std::string text = text_member(stored, name);
    while (text.ends_with('=')) text.pop_back();
    return from_base64url(text).value_or("");
}

enum class PushResult : std::uint8_t { sent, gone, refused, failed };

PushResult push_result(const WebResponse& response) {
    const int status = response.status;
    if (response.is_success()) return PushResult::sent;
    if (status == 404 || status == 410) return PushResult::gone;  // RFC 8030, section 7.3
    if (response.failure == WebResponse::Failure::private_address) return PushResult::refused;
    // Microsoft's service throttles with 406.
    const bool may_work_later = response.failure != WebResponse::Failure::none || status == 406 ||
                                status == 408 || status == 429 || status >= 500;
    return may_work_later ? PushResult::failed : PushResult::refused;
}

// Logs only the endpoint's host, because its path is a secret.
void log_push_failure(AccountNumber account, const WebURL& endpoint, const WebResponse& response) {
    const int status = response.status;
    service_logger("accounts_service")
        ->warn("the push service {} {} a message to account {}: {}{}", endpoint.host,
               push_result(response) == PushResult::refused ? "refuses" : "has not taken", account,
               status == 0 ? to_string(response.failure) : "status " + std::to_string(status),
               status == 401 || status == 403 ? "; check PUSH_CONTACT and the clock" : "");
}

}  // namespace

PushHandler::PushHandler(Parts parts)
    : JSONRequestHandler("accounts_service"), parts_(std::move(parts)), key_(parts_.secret) {
    request_tasks().answer_unreadable_json_with(unreadable_answer);
    route("GET", "/push", internal(AnsweredBy::receiver), &PushHandler::describe);
    route("PUT", "/push/<account>", internal(AnsweredBy::receiver), &PushHandler::subscribe);
    route("DELETE", "/push/<account>", internal(AnsweredBy::receiver), &PushHandler::unsubscribe);
}

bool PushHandler::has_browsers(const Holder& holder) {
    return !browsers_of(holder).empty();
}

// ---- Subscriptions -----------------------------------------------------------------------------

Response PushHandler::describe(const JSONRequest&) {
    return JSONResponse(200, {{"public_key", base64url(key_.public_key())}});
}

// The endpoint's IP addresses are not checked here, because call_web() checks them on every call.
PushSubscription PushHandler::read_subscription(const json& stored) const {
    const std::string endpoint = text_member(stored, "endpoint");
    if (endpoint.size() > limits::max_webhook_url_bytes)
        throw invalid_field("endpoint", "endpoint is too long");
    PushSubscription subscription{{}, key_bytes(stored, "p256dh"), key_bytes(stored, "auth")};
    try {
        subscription.endpoint = WebURL::parse(endpoint);
    } catch (const std::invalid_argument& error) {
        throw invalid_field("endpoint", std::string("endpoint cannot be used: ") + error.what());
    }
    if (!subscription.endpoint.https && !parts_.allow_private) {
        throw invalid_field("endpoint", "endpoint must begin with https://");
    }
    if (subscription.auth.size() != PushSubscription::auth_bytes ||
        !key_.shared_with(subscription.public_key)) {
        throw invalid_field("keys", "keys must have p256dh and auth, as a browser gives them");
    }
    return subscription;
}

Task<Response> PushHandler::subscribe(JSONRequest request) {
    const json& object = request.object();
    const json given = object.value("keys", json());
    const json keys = given.is_object() ? given : json::object();
    const json stored{{"endpoint", text_member(object, "endpoint")},
                      {"p256dh", text_member(keys, "p256dh").substr(0, limits::max_name_bytes)},
                      {"auth", text_member(keys, "auth").substr(0, limits::max_name_bytes)},
                      {"language", read_language(object)}};
    read_subscription(stored);
    const AccountNumber account = account_of(request);
    try {
        // Every subscription checks the outbox, because restoring a backup can remove it.
        co_await parts_.directory.create_setting(push_outbox_setting, "{}");
    } catch (const HTTPError& error) {
        if (error.status() != 409) throw;  // 409: a concurrent subscription has created it first
    }
    const Holder holder = co_await parts_.directory.read_for(request.caller(), account);
    const json patch = patch_adding(holder, stored, parts_.host.wall_clock_us());
    if (!patch.is_null()) {
        const json change{{"patch", {{"push", patch}}}, {"if_revocations", holder.revocations}};
        co_await parts_.directory.change(holder.account, change);
    }
    co_return no_content();
}

Task<Response> PushHandler::unsubscribe(JSONRequest request) {
    const json patch{{"push", nullptr}};
    co_await parts_.directory.patch(account_of(request), patch);
    co_return no_content();
}

// ---- Messages ----------------------------------------------------------------------------------

PushHandler::Thread* PushHandler::free_thread() {
    for (const auto& thread : threads_) {
        if (!thread->is_busy) return thread.get();
    }
    if (threads_.size() == limits::max_push_calls) return nullptr;
    threads_.push_back(std::make_unique<Thread>(Thread{parts_.host.make_thread("push")}));
    return threads_.back().get();
}

Task<Response> PushHandler::send(const Holder& holder, const std::string& served,
                                 const MessageIn& message_in) {
    Thread* const thread = free_thread();
    if (thread == nullptr) throw HTTPError(503, too_many_pushes);
    const json browsers = browsers_of(holder);
    const std::int64_t now_us = parts_.host.loop().now_us();
    Round attempt{holder.account, served};
    for (const auto& [id, stored] : browsers.items()) {
        if (served.find(id) != std::string::npos) continue;
        if (const auto pause = paused_until_us_.find(id); pause != paused_until_us_.end()) {
            if (pause->second > now_us) {
                attempt.waits_us.push_back(pause->second - now_us);
                continue;
            }
            paused_until_us_.erase(pause);
        }
        std::optional<WebRequest> request;
        try {
            request = push_request(
                read_subscription(stored), message_in(text_member(stored, "language")), sender_,
                parts_.host.wall_clock_us() / 1'000'000, parts_.host.random_bytes(secret_bytes));
        } catch (const HTTPError&) {
            continue;  // the settings no longer allow this endpoint
        }
        if (!request) continue;
        request->time_limit_ms = limits::push_time_limit_ms;
        request->allow_private = parts_.allow_private;
        attempt.calls.push_back({id, std::move(*request)});
    }
    return make_calls(thread, std::move(attempt));
}

Task<Response> PushHandler::make_calls(Thread* thread, Round attempt) {
    const auto made =
        run_on(*thread->executor, parts_.host.loop(),
               [calls = std::move(attempt.calls), stopped = stop_.get_token()]() mutable {
                   for (Call& call : calls) call.response = call_web(call.request, stopped);
                   return std::move(calls);
               });
    thread->is_busy = true;
    try {
        attempt.calls = co_await made;
    } catch (const ThreadBusy&) {
        thread->is_busy = false;
        throw HTTPError(503, too_many_pushes);
    } catch (...) {
        thread->is_busy = false;
        throw;
    }
    thread->is_busy = false;
    json gone = json::object();
    for (const Call& call : attempt.calls) {
        if (push_result(call.response) == PushResult::gone) gone[call.id] = nullptr;
    }
    const json outcome = note_results(attempt);
    if (!gone.empty()) {
        const json patch{{"push", gone}};
        try {
            co_await parts_.directory.patch(attempt.account, patch);
        } catch (const std::exception&) {
            // The next message finds again that these browsers are gone.
        }
    }
    co_return JSONResponse(200, outcome);
}

json PushHandler::note_results(Round& attempt) {
    json outcome{{"result", "skipped"}, {"reason", "no browser can be reached"}};
    for (const Call& call : attempt.calls) {
        const PushResult result = push_result(call.response);
        ++attempts_[static_cast<std::size_t>(result)];
        if (result == PushResult::sent) {
            outcome = {{"result", "sent"}};
        } else if (result != PushResult::gone) {
            log_push_failure(attempt.account, call.request.url, call.response);
        }
        if (result != PushResult::failed) {
            attempt.served += call.id + ' ';
            continue;
        }
        const std::int64_t wait_us = call.response.retry_after_seconds * 1'000'000;
        attempt.waits_us.push_back(wait_us);
        if (paused_until_us_.size() >= limits::max_remembered_deliveries) paused_until_us_.clear();
        if (wait_us > 0) paused_until_us_[call.id] = parts_.host.loop().now_us() + wait_us;
    }
    if (const auto& waits = attempt.waits_us; !waits.empty()) {
        outcome = {{"result", "deferred"},
                   {"reason", "the push service has failed"},
                   {"served", attempt.served},
                   {"retry_after_us", *std::min_element(waits.begin(), waits.end())}};
    }
    return outcome;
}

void PushHandler::append_to(MetricsPage& page) const {
    constexpr const char* results[] = {"sent", "gone", "refused", "failed"};
    for (std::size_t i = 0; i < attempts_.size(); ++i) {
        page.counter("gavel_push_attempts_total", "Push messages to one browser, by their result.",
                     {{"result", results[i]}}, attempts_[i]);
    }
}

}  // namespace gavel::accounts
