#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/host.h"
#include "common/http/headers.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "common/web/web_client.h"
#include "services/notifier/webhook_store.h"

namespace gavel::notifier {

// A new secret: "whsec_" and 24 random bytes in base64.
std::string make_webhook_secret(Host& host);

// "whsec_" and base64 of 24 to 64 bytes.
bool is_webhook_secret(std::string_view text);

// The result of a call, for operators: "it answered with status 500".
std::string answer_text(const WebResponse& answer);

// The headers with which a server verifies the origin and the age of a message (Standard Webhooks):
// its id, the time of this attempt in Unix seconds, and for each secret of the webhook "v1," with
// the HMAC-SHA256 of id.timestamp.body in base64.
Headers signed_headers(const Webhook& webhook, const std::string& message_id, std::int64_t now_us,
                       std::string_view body);

// Sends queued notices to webhooks, several at a time to each of them
// (limits::max_calls_of_webhook) and to all together (limits::max_webhook_calls). Each call has a
// thread of its own. A notice that a server does not take delays no other notice; a server that
// takes none is paused.
//
// Loop thread only. Borrows its parts.
class WebhookDispatcher {
  public:
    // Runs on one of the threads.
    using Call = std::function<WebResponse(const WebRequest&)>;
    struct Parts {
        Host& host;
        WebhookDisk& disk;
        Call call;
        std::function<std::unique_ptr<Executor>()> make_thread;
        bool allow_private = false;
        // Several machines can have the same webhooks; one of them calls them.
        std::function<bool()> may_call = [] { return true; };
        // Called after each recorded attempt.
        std::function<void()> on_progress = [] {};
    };
    struct Counters {
        std::array<std::uint64_t, 3> attempts{};  // by DeliveryResult
        std::uint64_t given_up = 0;               // notices, after their last attempt
        std::uint64_t dropped = 0;                // notices for which the queue had no room
        std::size_t calls = 0;                    // at the moment
    };

    explicit WebhookDispatcher(Parts parts) : parts_(std::move(parts)) {}
    ~WebhookDispatcher() { parts_.host.loop().cancel(timer_); }
    WebhookDispatcher(const WebhookDispatcher&) = delete;
    WebhookDispatcher& operator=(const WebhookDispatcher&) = delete;

    // Looks for due notices: there are new ones, or the webhooks have changed.
    void wake();

    // Sends a test message now, whether or not the webhook is on. There is no response when all
    // threads are busy. The dispatcher must outlive the task.
    Task<std::optional<WebResponse>> test(Webhook webhook);

    const Counters& counters() const { return counters_; }
    void append_to(MetricsPage& page) const;

  private:
    struct Thread {
        std::unique_ptr<Executor> executor;
        bool busy = false;
    };
    struct Recorded {
        bool given_up = false;
        std::uint64_t dropped = 0;
    };

    void wake_after_ms(std::int64_t delay_ms);
    Task<> send_due();
    Task<> deliver(Delivery delivery);
    Task<> record(Delivery delivery, WebResponse answer);
    // There is no response when all threads are busy.
    Task<std::optional<WebResponse>> call(Delivery delivery, std::int64_t time_limit_ms);
    Thread* free_thread();

    Parts parts_;
    Counters counters_;
    // The notices that are being sent, or whose result is being recorded.
    WebhookStore::Calls calls_;
    bool looking_ = false;
    bool look_again_ = false;
    TimerId timer_;
    std::vector<std::unique_ptr<Thread>> threads_;  // joined before the rest is destroyed
    Tasks tasks_;
};

}  // namespace gavel::notifier
