#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "services/contract/limits.h"
#include "services/notifier/mail_outbox.h"

namespace gavel::notifier {

// Passes the due mails of the outbox to the accounts service, which knows the addresses and the
// mail server. A mail that is deferred delays no other; while the server or that service fails, all
// wait. It reads and records many mails at a time, because a transaction and the waking of a thread
// cost more than a mail. Loop thread only. Borrows its parts.
class MailCourier {
  public:
    struct Parts {
        Host& host;
        MailDisk& disk;
        ServiceClient* accounts = nullptr;  // null: mails wait
        std::function<bool()> may_send;     // true on the one machine that sends
        std::function<void()> on_progress;  // after attempts were recorded
        const char* path = "/mails";        // of the accounts service
        // Limits on concurrent calls. max_calls applies only while responses come quickly.
        std::size_t usual_calls = limits::usual_mail_calls;
        std::size_t max_calls = limits::max_mail_calls;
    };

    explicit MailCourier(Parts parts) : parts_(std::move(parts)) {}
    ~MailCourier();
    MailCourier(const MailCourier&) = delete;
    MailCourier& operator=(const MailCourier&) = delete;

    // Looks for due mails.
    void wake();
    // The same, also during a pause.
    void resume();
    // Why the last attempt has failed for all mails; "" if it has not.
    const std::string& trouble() const { return trouble_; }
    // Counting needs the disk and is asynchronous, so each metrics page shows the counts from the
    // previous call.
    void append_to(MetricsPage& page);

  private:
    void wake_at(std::int64_t due_us);
    // Sends at most `count` mails, and sets the time of the next look.
    Task<> send_due(std::size_t count);
    const PendingMail& as_begun(const PendingMail& mail) const;
    Task<> send(PendingMail mail);
    void note(const PendingMail& mail, const ServiceResult& result);
    Task<> record_attempts();

    const Parts parts_;
    std::set<std::string> busy_;  // recipients whose mail is being sent or recorded
    std::size_t allowed_calls_ = parts_.usual_calls;
    std::size_t open_calls_ = 0;
    std::vector<AttemptedMail> attempted_;  // and not recorded yet
    // Mails that a slow server may still accept, by their first notice.
    std::map<std::int64_t, PendingMail> under_way_;
    bool is_looking_ = false;
    bool looks_again_ = false;
    std::int64_t paused_until_us_ = 0;  // time of the loop
    std::string trouble_;
    MailOutbox::Counts counts_;
    TimerId timer_;
    TimerId record_timer_;
    Tasks tasks_;
};

}  // namespace gavel::notifier
