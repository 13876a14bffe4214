#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "common/storage/exclusive_database.h"
#include "common/web/web_client.h"
#include "services/contract/feed_follower.h"
#include "services/contract/stored_view.h"
#include "services/notifier/mail_courier.h"
#include "services/notifier/notice_store.h"
#include "services/notifier/queued_messages.h"
#include "services/notifier/webhook_dispatcher.h"
#include "services/notifier/webhook_registry.h"

namespace gavel::notifier {

struct NotifierOptions {
    std::string path;  // of the file; "" or ":memory:" keeps everything in memory
    // Called on the loop after a failed sync: the content of the disk is unknown, the process must
    // end.
    std::function<void(const std::string&)> on_fatal;
    bool allow_private_webhooks = false;
    // Replaces call_web() for calls of webhooks. Called on threads of its own.
    std::function<WebResponse(const WebRequest&)> call = {};
    // Several machines can have the same webhooks; one of them calls them.
    std::function<bool()> may_call_webhooks = [] { return true; };
    ServiceClient* accounts = nullptr;  // sends mails; borrowed
};

// The notifier service makes notices for participants from the feed, and sends them to webhooks
// and by mail. The routes of webhooks and of the outbox are for operators: they need the cluster's
// secret, and the gateway has checked the caller. Loop thread only. The host and the client must
// outlive it.
class NotifierService : public JSONRequestHandler {
  public:
    // Opens the file. Throws a StorageError that says what to do when that fails.
    NotifierService(Host& host, ServiceClient& auctions, const NotifierOptions& options);
    ~NotifierService() override;

    // Starts to follow the auction service's feed and to send the notices that are queued.
    void start();
    void append_to(MetricsPage& page);

  private:
    Task<Response> get_notifications(const JSONRequest& request);
    Task<Response> add_webhook(JSONRequest request);
    Task<Response> list_webhooks(JSONRequest request);
    Task<Response> remove_webhook(JSONRequest request);
    Task<Response> change_webhook(JSONRequest request);
    Task<Response> replace_secret(JSONRequest request);
    Task<Response> test_webhook(JSONRequest request);
    Task<Response> list_deliveries(const JSONRequest& request);
    Task<Response> send_again(const JSONRequest& request);
    Task<Response> send_again_since(const JSONRequest& request);
    Task<Response> describe_outbox(const JSONRequest& request);
    Task<Response> list_unsent_mails(const JSONRequest& request);
    Task<Response> change_outbox(JSONRequest request);
    Task<Response> send_mails_again(JSONRequest request);

    // ViewReads::answer() as a task. A failure is an error response, not an exception.
    Task<Response> answer_from_disk(const JSONRequest& request, std::function<Response()> work);
    Task<Response> show_webhook(const JSONRequest& request, std::int64_t id, int status,
                                bool with_secret);
    // `queue` returns how many notices it has queued.
    Task<Response> queue_again(JSONRequest request,
                               std::function<std::uint64_t(WebhookStore&)> queue);

    enum class TakeOver : std::uint8_t { none, under_way, done };
    bool has_taken_over();
    Task<> take_over();
    bool may_call_webhooks();
    bool may_send_mails();
    void wake_senders();
    void check_numbering(const FeedPage& page);
    Task<> change_numbering();
    void count_pending();

    Host& host_;
    const NotifierOptions options_;
    TakeOver take_over_ = TakeOver::none;
    bool is_changing_numbering_ = false;
    std::uint64_t pending_ = 0;         // notices for webhooks, at the last count
    std::int64_t last_webhook_id_ = 0;  // two webhooks can be added in the same millisecond
    std::stop_source stopping_;
    WriteErrorReporter trouble_;
    NoticeStore store_;
    std::unique_ptr<Executor> disk_;  // after the store, so that its thread ends first
    WebhookDisk webhook_disk_;
    MailDisk mail_disk_;
    MailDisk push_disk_;
    StoredView view_;
    QueuedMessages messages_;
    WebhookRegistry registry_;
    FeedFollower follower_;
    WebhookDispatcher dispatcher_;
    MailCourier courier_;
    MailCourier push_courier_;
    const ViewReads reads_;
    Tasks tasks_;
};

}  // namespace gavel::notifier
