#include "services/notifier/webhook_dispatcher.h"

#include <algorithm>
#include <exception>
#include <optional>
#include <utility>

#include "common/base/clock.h"
#include "common/base/crypto.h"
#include "common/base/json_writer.h"
#include "common/logging/logging.h"
#include "services/contract/limits.h"
#include "services/contract/store_tasks.h"
#include "services/notifier/write_until_stored.h"

namespace gavel::notifier {
namespace {

constexpr std::string_view prefix = "whsec_";
constexpr std::size_t new_key_bytes = 24;

// The delay after the disk's queue was full, or while another machine calls the webhooks.
constexpr std::int64_t look_again_ms = 1'000;

std::optional<std::string> key_of(std::string_view secret) {
    if (!secret.starts_with(prefix)) return std::nullopt;
    const auto text = secret.substr(prefix.size());
    if (text.empty() || text.size() > 4 * limits::max_webhook_key_bytes) return std::nullopt;
    return from_base64(text);
}

WebRequest request_for(const Delivery& delivery, std::int64_t now_us, bool allow_private) {
    WebRequest request;
    request.url = WebURL::parse(delivery.webhook.url);
    request.headers = signed_headers(delivery.webhook, delivery.message_id, now_us, delivery.body);
    request.headers.add("Content-Type", "application/json");
    request.headers.add("User-Agent", "Gavel");
    request.body = delivery.body;
    request.allow_private = allow_private;
    return request;
}

std::string test_body(std::int64_t now_us) {
    return written_object([&](JSONObject& message) {
        message.text("type", "webhook.test");
        message.text("timestamp", utc_text(now_us / 1'000'000, "%Y-%m-%dT%H:%M:%SZ"));
        message.object("data");
    });
}

// Without the URL: its path is often a secret.
void log_failure(const Delivery& delivery, DeliveryResult result, const std::string& answer) {
    service_logger("notifier_service")
        ->warn("delivery of notice {} to webhook {} failed, attempt {}: {}{}", delivery.notice_id,
               delivery.webhook.id, delivery.attempts + 1, answer,
               result == DeliveryResult::gone ? "; the webhook is now off" : "");
}

}  // namespace

std::string make_webhook_secret(Host& host) {
    return std::string(prefix) + base64(host.random_bytes(new_key_bytes));
}

bool is_webhook_secret(std::string_view text) {
    const auto key = key_of(text);
    return key && key->size() >= limits::min_webhook_key_bytes &&
           key->size() <= limits::max_webhook_key_bytes;
}

std::string answer_text(const WebResponse& answer) {
    if (answer.failure == WebResponse::Failure::private_address) {
        return std::string(to_string(answer.failure)) + "; WEBHOOK_ALLOW_PRIVATE=1 allows it";
    }
    if (answer.failure != WebResponse::Failure::none) return to_string(answer.failure);
    return "it answered with status " + std::to_string(answer.status);
}

Headers signed_headers(const Webhook& webhook, const std::string& message_id, std::int64_t now_us,
                       std::string_view body) {
    const std::string timestamp = std::to_string(now_us / 1'000'000);
    std::string content = message_id + "." + timestamp + ".";
    content += body;
    const auto signature = [&content](const std::string& secret) {
        return "v1," + base64(bytes_of(hmac_sha256(key_of(secret).value(), content)));
    };
    std::string signatures = signature(webhook.secret);
    for (const auto& old : webhook.old_secrets) {
        if (old.until_us > now_us) signatures += " " + signature(old.secret);
    }
    return {{"webhook-id", message_id},
            {"webhook-timestamp", timestamp},
            {"webhook-signature", signatures}};
}

void WebhookDispatcher::wake_after_ms(std::int64_t delay_ms) {
    parts_.host.loop().cancel(timer_);
    timer_ = parts_.host.loop().call_after_ms(delay_ms, [this] { wake(); });
}

void WebhookDispatcher::wake() {
    if (!parts_.may_call()) return wake_after_ms(look_again_ms);
    if (looking_) {
        look_again_ = true;
        return;
    }
    parts_.host.loop().cancel(timer_);
    tasks_.add(send_due());
}

Task<> WebhookDispatcher::send_due() {
    const auto lookup =
        run_on(parts_.disk, [now_us = parts_.host.wall_clock_us(), calls = calls_](
                                WebhookStore& store) { return store.due(now_us, calls); });
    looking_ = true;
    const auto found = co_await lookup;
    looking_ = false;
    if (!found.was_queued) co_return wake_after_ms(look_again_ms);
    const WebhookStore::Due& due = found.value;
    // Without a free thread the rest waits for the end of a call, which wakes the dispatcher.
    for (const Delivery& delivery : due.deliveries) {
        if (free_thread() == nullptr) break;
        tasks_.add(deliver(delivery));
    }
    if (std::exchange(look_again_, false)) co_return wake();
    if (!due.next_us) co_return;
    const std::int64_t wait_us = *due.next_us - parts_.host.wall_clock_us();
    wake_after_ms(std::max<std::int64_t>(0, wait_us) / 1000 + 1);
}

WebhookDispatcher::Thread* WebhookDispatcher::free_thread() {
    for (const auto& thread : threads_) {
        if (!thread->busy) return thread.get();
    }
    if (threads_.size() == limits::max_webhook_calls) return nullptr;
    threads_.push_back(std::make_unique<Thread>());
    threads_.back()->executor = parts_.make_thread();
    return threads_.back().get();
}

Task<std::optional<WebResponse>> WebhookDispatcher::call(Delivery delivery,
                                                         std::int64_t time_limit_ms) {
    Thread* const thread = free_thread();
    if (thread == nullptr) co_return std::nullopt;
    WebRequest request = request_for(delivery, parts_.host.wall_clock_us(), parts_.allow_private);
    request.time_limit_ms = time_limit_ms;
    const auto called =
        run_on(*thread->executor, parts_.host.loop(),
               [send = parts_.call, request = std::move(request)] { return send(request); });
    thread->busy = true;
    ++counters_.calls;
    std::optional<WebResponse> answer;
    std::exception_ptr failure;
    try {
        answer = co_await called;
    } catch (const ThreadBusy&) {
        // As without a free thread.
    } catch (...) {
        failure = std::current_exception();
    }
    thread->busy = false;
    --counters_.calls;
    if (failure) std::rethrow_exception(failure);
    co_return answer;
}

Task<std::optional<WebResponse>> WebhookDispatcher::test(Webhook webhook) {
    const std::int64_t now_us = parts_.host.wall_clock_us();
    Delivery delivery;
    delivery.webhook = std::move(webhook);
    delivery.message_id = "msg_test_" + std::to_string(now_us);
    delivery.body = test_body(now_us);
    auto answer = co_await call(std::move(delivery), limits::webhook_test_time_limit_ms);
    if (answer) wake();  // for a notice that found no free thread
    co_return answer;
}

Task<> WebhookDispatcher::deliver(Delivery delivery) {
    const std::int64_t webhook_id = delivery.webhook.id;
    calls_[webhook_id].insert(delivery.notice_id);
    const auto answer = co_await call(delivery, limits::webhook_time_limit_ms);
    if (answer) co_await record(delivery, *answer);
    calls_[webhook_id].erase(delivery.notice_id);
    if (calls_[webhook_id].empty()) calls_.erase(webhook_id);
    if (!answer) co_return;
    parts_.on_progress();
    wake();
}

Task<> WebhookDispatcher::record(Delivery delivery, WebResponse answer) {
    const DeliveryResult result = delivery_result(answer);
    ++counters_.attempts[static_cast<std::size_t>(result)];
    const std::string text = answer_text(answer);
    if (result != DeliveryResult::delivered) log_failure(delivery, result, text);
    const auto stored = write_until_stored<Recorded>(
        &parts_.host.loop(), &parts_.disk,
        [delivery = std::move(delivery), result, text,
         now_us = parts_.host.wall_clock_us()](WebhookStore& store) {
            const bool given_up = store.record(delivery, result, now_us, text);
            return Recorded{given_up, store.dropped()};
        });
    const Recorded recorded = co_await stored;
    counters_.given_up += recorded.given_up ? 1 : 0;
    counters_.dropped = std::max(counters_.dropped, recorded.dropped);
}

void WebhookDispatcher::append_to(MetricsPage& page) const {
    constexpr const char* results[] = {"delivered", "failed", "gone"};
    for (std::size_t i = 0; i < counters_.attempts.size(); ++i) {
        page.counter("gavel_webhook_attempts_total", "Calls of webhooks, by their result.",
                     {{"result", results[i]}}, counters_.attempts[i]);
    }
    page.counter("gavel_webhook_notices_given_up_total", "Notices given up after the last attempt.",
                 {}, counters_.given_up);
    page.counter("gavel_webhook_notices_dropped_total",
                 "Notices dropped because too many were pending.", {}, counters_.dropped);
    page.gauge("gavel_webhook_calls", "Calls of webhooks at the moment.", {},
               static_cast<double>(counters_.calls));
}

}  // namespace gavel::notifier
