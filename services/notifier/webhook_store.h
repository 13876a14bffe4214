#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/web/web_client.h"
#include "services/contract/notice.h"
#include "services/contract/stored_view.h"
#include "services/notifier/failed_deliveries.h"

namespace gavel::notifier {

struct NoticeRow;

// A set of notice kinds: one bit for each.
using NoticeKinds = std::uint64_t;
static_assert(static_cast<std::size_t>(Notice::last_kind) < 8 * sizeof(NoticeKinds));

constexpr NoticeKinds bit_of(Notice::Kind kind) {
    return NoticeKinds{1} << static_cast<unsigned>(kind);
}

constexpr NoticeKinds all_kinds() {
    NoticeKinds kinds = 0;
    for (const auto kind : Notice::kinds) kinds |= bit_of(kind);
    return kinds;
}

// The id of the row that stands for mails (MailOutbox). Those of webhooks are above 0.
inline constexpr std::int64_t mail_transport = -1;
inline constexpr std::int64_t push_transport = -2;  // likewise for Web Push

// A URL that an operator has registered to receive notices.
struct Webhook {
    // A secret that was replaced. It still signs messages until then, so that the receiver can
    // change its own copy at any time before.
    struct OldSecret {
        std::string secret;
        std::int64_t until_us = 0;  // Unix time
    };

    std::int64_t id = 0;
    std::string url;
    std::string secret;  // "whsec_…"
    std::vector<OldSecret> old_secrets;
    NoticeKinds kinds = 0;
    std::int64_t created_us = 0;        // Unix time
    std::string off_reason;             // "": the webhook is on
    int failures = 0;                   // of its server, in a row
    std::int64_t failing_since_us = 0;  // Unix time of the first of them; 0: none
    std::int64_t paused_until_us = 0;   // Unix time
    // The log entry that registered the webhook; it gets the notices of later entries. -1: the log
    // does not have the webhook yet, because an earlier version kept it in the notifier's file
    // only. 0: the log has got such a webhook since then.
    std::int64_t since_index = -1;
    // All notices of entries up to this one are done, except those of the entries in `open`.
    std::int64_t done_index = 0;
    std::vector<std::int64_t> open;  // ascending; at most limits::max_open_entries
    std::uint64_t pending = 0;       // queued notices
    // Only on its way to or from the log. Nothing: release 0.3 or an earlier one wrote the setting.
    std::optional<Failures> failed;
    // Only on its way from the log: an operator has dropped the notices up to `done_index`.
    bool has_dropped = false;
};

// [["whsec_…", until_us], …], in the file and in the log.
nlohmann::json old_secrets_json(const Webhook& webhook);
std::vector<Webhook::OldSecret> read_old_secrets(const nlohmann::json& list);

// A queued notice for a webhook. Every attempt sends the same id and body.
struct Delivery {
    Webhook webhook;
    std::int64_t notice_id = 0;
    int attempts = 0;  // before this one
    std::string message_id;
    std::string body;
};

enum class DeliveryResult : std::uint8_t {
    delivered,
    failed,
    gone,  // 410: the webhook is turned off
};

DeliveryResult delivery_result(const WebResponse& answer);

// The delay before the next attempt to deliver a notice after this many failed ones, in
// microseconds: 5 s, 5 min, 30 min, 2 h, 5 h, 10 h, 14 h, 20 h, 24 h (Standard Webhooks). Nothing
// after the last of them: the delivery has failed. REQUIRES: attempts >= 1
std::optional<std::int64_t> retry_delay_us(int attempts);

// The pause of a server that has failed this often in a row, whichever notices it got: from 5 s,
// doubled each time, to an hour. 0 below limits::webhook_failures_before_pause.
std::int64_t pause_us(int failures);

// Lengthens a delay by up to a tenth, so that notices that failed together are not repeated
// together. Depends only on the arguments.
std::int64_t with_jitter(std::int64_t delay_us, std::string_view message_id, int attempts);

enum class DeliveryState : std::uint8_t { pending = 0, delivered = 1, failed = 2 };
// "pending", "delivered", "failed".
const char* to_string(DeliveryState state);

// The notices of each webhook and what became of them, in the notifier's file, with a copy of the
// webhooks, whose owner is the log (WebhookRegistry). The transaction that stores a notice also
// queues it, and it stays queued until the webhook has taken it, so every notice is delivered at
// least once. Used by the disk's thread only. Borrows the file. Fails as ViewFile does.
class WebhookStore {
  public:
    // Part of the schema of the notifier's file.
    static const char* schema;

    explicit WebhookStore(ViewFile& file);

    // ---- The copy of the webhooks ----
    // Replaces the copy by the webhooks that the log has, and drops the notices that another node
    // has delivered.
    void replace_copy(const std::vector<Webhook>& webhooks);
    // Called within that write when the mail transport is new.
    std::function<void(const Webhook&)> on_mail_transport = [](const Webhook&) {};
    // The entry of timed_numbers_setting, which is read from the log together with the webhooks.
    std::optional<std::uint64_t> timed_numbers_index;
    // Counting takes time in proportion to the number of pending notices.
    enum class Pending : std::uint8_t { uncounted, counted };
    // Without the mail transport.
    std::vector<Webhook> list(Pending pending = Pending::counted);
    std::optional<Webhook> find(std::int64_t id, Pending pending = Pending::counted);
    // Applies an operator's change. False if there is no such webhook.
    bool change(std::int64_t id, const std::function<void(Webhook&)>& change);

    // A webhook that differs from the log's copy, or that the log does not have.
    struct Changed {
        Webhook webhook;
        std::uint64_t version = 0;
    };
    std::vector<Changed> changed();
    void mark_changed(std::int64_t id) { changed_[id] = ++last_version_; }
    // The log has this version.
    void published(std::int64_t id, std::uint64_t version);

    // The feed continues with another log, to which the progress of the webhooks of an earlier
    // version does not apply. REQUIRES: within ViewFile::write()
    void forget_progress();
    // The same for the entries that a restore has lost.
    void forget_progress_from(std::uint64_t index);

    // The kinds that the webhooks request of this entry of the log, except those that are off.
    NoticeKinds wanted(std::uint64_t index = max_position);

    // ---- Deliveries ----
    // Queues the notices with this id and later ones. REQUIRES: within ViewFile::write()
    void enqueue(std::int64_t first_new_notice);
    // Call after all transports have queued them: marks those that the log lists as failed.
    void mark_failed(std::int64_t first_new_notice) { failed_.mark_new(first_new_notice); }
    // Forgets the deliveries of these notices, except those of winners, and mails that are not
    // about bidding. REQUIRES: within ViewFile::write()
    void forget_through(std::int64_t notice);

    // The notices that are being sent, by webhook.
    using Calls = std::map<std::int64_t, std::set<std::int64_t>>;
    struct Due {
        std::vector<Delivery> deliveries;     // in the order in which they should start
        std::optional<std::int64_t> next_us;  // the earliest time of another delivery
    };
    // The due notices that are not in `calls`, limits::max_calls_of_webhook for each webhook with
    // those in `calls`. Only one notice goes to a server that has been paused.
    Due due(std::int64_t now_us, const Calls& calls);

    // Stores the result of an attempt; `answer` is a text for operators. True when it was the last
    // one of a notice that could not be delivered.
    bool record(const Delivery& delivery, DeliveryResult result, std::int64_t now_us,
                const std::string& answer = "");

    struct Query {
        std::int64_t webhook = 0;
        std::optional<DeliveryState> state = {};
        std::int64_t before = std::numeric_limits<std::int64_t>::max();  // only lower ids
        std::size_t limit = 0;
    };
    // {"deliveries": […], "next": …}, the newest first: `next` is the `before` of the next page,
    // null at the end.
    std::string deliveries(const Query& query);

    // Queues the notice with this id or timed number again. Returns 0 if there is no such delivery.
    std::uint64_t send_again(std::int64_t webhook, std::int64_t notice);
    // Queues the notices of events since that Unix time whose delivery has failed, or with `all`
    // each notice of the webhook's kinds. Returns how many.
    std::uint64_t send_again_since(std::int64_t webhook, std::int64_t since_us, bool all);

    // Notices that were dropped because too many were pending.
    std::uint64_t dropped() const { return dropped_; }

  private:
    std::string message_id(const NoticeRow& row) const;
    std::vector<Webhook> with_transports();
    void put(const Webhook& webhook);
    void set_progress(Webhook& webhook);
    void forget(const std::string& condition, std::int64_t first, std::int64_t second);
    std::optional<std::int64_t> next_due_us(const Webhook& webhook, std::int64_t now_us);
    void append_due(const Webhook& webhook, std::int64_t now_us, const std::set<std::int64_t>& sent,
                    std::vector<Delivery>& due);
    bool record_failure(const Delivery& delivery, std::int64_t now_us, const std::string& answer);
    void finish(const Delivery& delivery, DeliveryState state, std::int64_t now_us,
                const std::string& answer);
    void turn_off(std::int64_t webhook, const std::string& reason);
    std::uint64_t queue_again(std::int64_t webhook, const std::string& sql, std::int64_t parameter);

    ViewFile& file_;
    Statement enqueue_;
    FailedDeliveries failed_{file_};
    // By Webhook::since_index. Nothing: to be read again.
    std::optional<std::map<std::int64_t, NoticeKinds>> wanted_;
    std::map<std::int64_t, std::uint64_t> changed_;  // the versions that the log does not have
    std::uint64_t last_version_ = 0;
    std::uint64_t unchecked_ = 0;  // deliveries queued since their number was checked
    std::uint64_t dropped_ = 0;
    std::int64_t last_numbered_notice_ = 0;  // the last one that release 0.1 stored
};

using WebhookDisk = StoreThread<WebhookStore>;

}  // namespace gavel::notifier
