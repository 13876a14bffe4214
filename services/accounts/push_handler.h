#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "common/web/web_push.h"
#include "services/accounts/directory.h"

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
        std::string public_url = {};
        bool allow_private = false;  // endpoints, as for webhooks
    };
    explicit PushHandler(Parts parts);
    ~PushHandler() override { stop_.request_stop(); }

    static bool has_browsers(const Holder& holder);

    using MessageIn = std::function<PushMessage(const std::string& language)>;
    // Sends the message to each browser of the holder, and forgets those that are gone. Answers as
    // `POST /mails` does.
    void send(const Holder& holder, const MessageIn& message_in, const Responder& respond);

  private:
    struct Call {
        std::string id;  // of the subscription
        WebRequest request;
        WebResponse response = {};
    };
    struct Thread {
        std::unique_ptr<Executor> executor;
        bool is_busy = false;
    };

    Response describe(const JSONRequest& request);
    void subscribe(const JSONRequest& request, const Responder& respond);
    void unsubscribe(const JSONRequest& request, const Responder& respond);
    // Throws HTTPError 400.
    PushSubscription read_subscription(const nlohmann::json& stored) const;
    // Creates the outbox for pushes in the log, unless it is there.
    void open_outbox(const Responder& respond, const std::function<void()>& then);
    // Null if all are busy.
    Thread* free_thread();
    void finish(AccountNumber account, const std::vector<Call>& calls, const Responder& respond);

    const Parts parts_;
    const PushKey key_;
    std::stop_source stop_;
    std::vector<std::unique_ptr<Thread>> threads_;  // at most limits::max_push_calls
    Lifetime lifetime_;
};

}  // namespace gavel::accounts
