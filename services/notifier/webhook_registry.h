#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/contract/feed_follower.h"
#include "services/notifier/webhook_store.h"

namespace gavel::notifier {

// Reads {"url": …, "kinds"?: […], "secret"?: …}: sets these three members; without `secret` it
// stays empty. Throws HTTPError 400. Refuses a private IP address in the URL; the addresses of a
// name are checked at each call.
Webhook read_webhook(const nlohmann::json& object, bool allow_private);

using WebhookChange = std::function<void(Webhook&)>;

// Reads {"url"?: …, "kinds"?: […], "status"?: "on" or "off"}. Throws HTTPError 400.
WebhookChange read_webhook_change(const nlohmann::json& object, bool allow_private);

// Reads the "secret" of an object; "" without it. Throws HTTPError 400.
std::string read_webhook_secret(const nlohmann::json& object);

// Reads the value of a query parameter, as in "outbid,won". Throws HTTPError 400.
NoticeKinds read_kinds(std::string_view list);

// The webhook for clients; with its secret only in the answer to its registration.
nlohmann::ordered_json webhook_json(const Webhook& webhook, bool with_secret);

// Webhooks are settings in the auction service's log, so that every machine has them and knows
// which notices are delivered. The registry updates the copy in the notifier's file from the log,
// and writes changes to the log.
//
// It receives the pages of the feed before the view does, and passes on a page only after the copy
// has the settings that were valid when the page was sent.
//
// A task that fails throws HTTPError with the answer for the client.
//
// Loop thread only. Borrows its parts, and must outlive its tasks.
class WebhookRegistry : public FeedView {
  public:
    struct Parts {
        Scheduler& scheduler;
        ServiceClient& auctions;
        WebhookDisk& disk;
        FeedView& view;
    };
    explicit WebhookRegistry(const Parts& parts) : parts_(parts) {}
    ~WebhookRegistry() override { parts_.scheduler.cancel(timer_); }
    WebhookRegistry(const WebhookRegistry&) = delete;
    WebhookRegistry& operator=(const WebhookRegistry&) = delete;

    // Ends when the copy has every webhook that was registered before the call.
    Task<> refresh();
    // The same, but a failure gives false.
    Task<bool> try_refresh();
    // These change the log, then refresh the copy.
    Task<> add(Webhook webhook);
    Task<> remove(std::int64_t id);
    // Changes the copy, then the log. A refusal other than 404 does not undo the change: it is
    // written to the log later.
    Task<> change(std::int64_t id, WebhookChange change);
    // Writes the store's changes to the log, once a second at most.
    void publish_changes_soon();
    // Writes timed_numbers_setting to the log, unless it is there (NoticeNumbers).
    Task<> begin_timed_numbers();
    // The log has a webhook, or the transport of mails or push messages.
    bool has_receivers() const { return has_receivers_; }
    // The house waits after a restore or holds its results, or the registry does not know that yet.
    bool holds_messages() const { return holds_messages_; }

    // ---- FeedView ----
    std::string log_id() const override { return parts_.view.log_id(); }
    std::uint64_t index() const override { return parts_.view.index(); }
    Generations stored_generations() const override { return parts_.view.stored_generations(); }
    void apply(FeedPage page, std::function<void(bool)> done) override;
    void restart(const std::string& log_id) override;

  private:
    enum class When : std::uint8_t { is_new, exists };
    using Refusal = std::optional<Response>;  // nothing after success

    // The body of the auction service's response.
    Task<std::string> send(ServiceRequest request);
    Task<> set(std::int64_t id, std::string value, When when);
    // False if the settings are from before a change that the copy has.
    Task<bool> replace_copy(std::string settings);
    Task<> await_release();
    Task<> refresh_and_apply(FeedPage page, std::function<void(bool)> done);

    // A publication writes the store's changes to the log. Only one runs at a time, so that the
    // last value wins.
    Task<> publish_changes();
    // Ends with a publication that begins now or later.
    Task<Refusal> next_publication();
    Task<Refusal> publish(WebhookStore::Changed changed);

    Parts parts_;
    std::uint64_t settings_index_ = 0;  // of the copy
    std::uint64_t written_index_ = 0;   // of the last setting that this registry wrote
    std::size_t count_ = 0;             // of webhooks in the copy
    TimerId timer_;
    bool is_publishing_ = false;
    bool has_published_ = false;
    bool has_receivers_ = false;
    bool holds_messages_ = true;
    bool is_awaiting_release_ = false;
    bool has_timed_numbers_ = false;
    std::vector<Completion<Refusal>> to_publish_;  // wait for the end of the next publication
    Tasks tasks_;
};

}  // namespace gavel::notifier
