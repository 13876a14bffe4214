#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/mail/mail.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"

namespace gavel {

// Passes mails to the server one after the other, on a thread of its own, and leaves a failing
// server alone for a while: for a second at first, and up to limits::longest_mail_pause_ms. It
// repeats nothing: the caller keeps a mail until it has the outcome. Loop thread only; borrows the
// host.
class Mailer {
  public:
    // Runs on the thread. See MailConnection::send().
    using Send = std::function<MailOutcome(const Mail&, std::int64_t unix_seconds,
                                           const std::stop_token& cancelled)>;

    // `send` is null without a mail server.
    Mailer(Host& host, Send send);
    ~Mailer();
    Mailer(const Mailer&) = delete;
    Mailer& operator=(const Mailer&) = delete;

    // A mail that somebody awaits goes before the others, and outlasts a pause. Any other mail
    // fails at once during a pause, and after limits::slow_mail_ms without an outcome, since its
    // caller cannot wait as long as a server may take; see MailOutcome::is_under_way.
    Task<MailOutcome> send(Mail mail);
    // Ends the wait of an awaited mail with `refused`, unless the server is getting it already.
    void withdraw(const std::string& id);
    // Takes another server, or none. Without one, mails are treated as during a pause.
    void set_server(Send send);
    bool has_server() const { return send_ != nullptr; }
    // Ends the pause, so that the next mail tests the server.
    void resume();

    // Why the server has failed last; "" if it has accepted or refused a mail since.
    const std::string& trouble() const { return trouble_; }
    // The time until the end of the pause; 0 without one.
    std::int64_t pause_left_us() const;
    std::size_t awaited() const { return awaited_.size(); }
    void append_to(MetricsPage& page) const;

  private:
    using Done = std::function<void(const MailOutcome&)>;
    struct Waiting {
        Mail mail;
        Done done;                     // null once the caller has stopped waiting
        std::int64_t deadline_us = 0;  // of that wait; time of the loop

        bool can_time_out() const { return done && mail.awaited_until_us == 0; }
    };

    void add(Mail mail, Done done);
    void send_next();
    Task<> attempt(Mail mail);
    Task<> send_next_after_pause();
    void release_callers_at(std::int64_t deadline_us);
    void release_callers();
    void report(const std::string& reason);
    void finish(const MailOutcome& outcome);

    Host& host_;
    Send send_;
    std::deque<Waiting> awaited_;
    std::deque<Waiting> others_;
    std::optional<Waiting> sending_;  // the mail that the thread has
    TimerId slow_timer_;
    TimerId release_timer_;
    bool will_release_ = false;                // that timer calls release_callers()
    std::map<std::string, MailOutcome> late_;  // by Mail::id: outcomes that no caller has got yet
    std::string trouble_;
    std::int64_t pause_ms_ = 0;  // the length of the last one
    std::int64_t paused_until_us_ = 0;
    std::array<std::uint64_t, 3> attempts_{};  // sent, refused, and all others
    std::stop_source stop_;
    std::unique_ptr<Executor> thread_;  // joined before the members above are destroyed
    Tasks tasks_;
};

}  // namespace gavel
