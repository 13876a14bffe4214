#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "common/web/web_push.h"
#include "services/accounts/records/directory.h"

namespace gavel::accounts {

// The browsers that get an account's notices by Web Push. Their subscriptions are in the person's
// record. The sender's key follows from the cluster's secret, so every machine has it. Loop thread
// only; borrows the host and the directory.
//
//     GET /push                 {public_key}
//     PUT /push/<account>       adds a browser's subscription
//     DELETE /push/<account>    removes all
class PushHandler : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        Directory& directory;
        std::string secret;
        std::string contact = {};    // see PushSender
        bool allow_private = false;  // endpoints, as for webhooks
    };
    explicit PushHandler(Parts parts);
    ~PushHandler() override { stop_.request_stop(); }

    void set_contact(std::string contact) { sender_.set_contact(std::move(contact)); }
    static bool has_browsers(const Holder& holder);

    using MessageIn = std::function<PushMessage(const std::string& language)>;
    // Sends the message to each browser of the holder, and forgets those that are gone. Answers as
    // `POST /mails` does. The response for a deferred message also has `retry_after_us`, and
    // `served`: the browsers that need no further attempt. The caller passes `served` to the next
    // attempt. `message_in` is called only before this function returns.
    Task<Response> send(const Holder& holder, const std::string& served,
                        const MessageIn& message_in);
    void append_to(MetricsPage& page) const;

  private:
    struct Call {
        std::string id;  // of the subscription
        WebRequest request;
        WebResponse response = {};
    };
    // One attempt of a message.
    struct Round {
        AccountNumber account = house_account;
        std::string served;
        std::vector<Call> calls = {};
        // The minimum wait for each browser not yet served.
        std::vector<std::int64_t> waits_us = {};
    };
    struct Thread {
        std::unique_ptr<Executor> executor;
        bool is_busy = false;
    };

    Response describe(const JSONRequest& request);
    Task<Response> subscribe(JSONRequest request);
    Task<Response> unsubscribe(JSONRequest request);
    // Throws HTTPError 400.
    PushSubscription read_subscription(const nlohmann::json& stored) const;
    // Null if all are busy.
    Thread* free_thread();
    Task<Response> make_calls(Thread* thread, Round attempt);
    // Counts the results of the calls, and returns the body of the response.
    nlohmann::json note_results(Round& attempt);

    const Parts parts_;
    const PushKey key_;
    PushSender sender_{key_, parts_.contact};
    // By subscription: the end of its Retry-After, in the time of the loop.
    std::map<std::string, std::int64_t> paused_until_us_;
    std::array<std::uint64_t, 4> attempts_{};  // sent, gone, refused, failed
    std::stop_source stop_;
    std::vector<std::unique_ptr<Thread>> threads_;  // at most limits::max_push_calls
};

}  // namespace gavel::accounts
