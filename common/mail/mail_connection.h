#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>

#include "common/mail/access_token.h"
#include "common/mail/mail.h"

namespace gavel {

// Sends mails through one connection, which it opens again when necessary. One thread at a time.
// REQUIRES: the process ignores SIGPIPE
class MailConnection {
  public:
    explicit MailConnection(MailServer server);
    ~MailConnection();
    MailConnection(const MailConnection&) = delete;
    MailConnection& operator=(const MailConnection&) = delete;

    // Blocks until the server answers, the time limit expires or the call is cancelled.
    // `unix_seconds` is the current time.
    MailOutcome send(const Mail& mail, std::int64_t unix_seconds, const std::stop_token& cancelled);

    // Why the last mail was not sent.
    enum class Cause : std::uint8_t {
        other,
        unknown_host,
        no_connection,  // refused, or not answered
        no_encryption,  // the server does not offer the kind of TLS that the settings name
        untrusted_certificate,
        login_refused,
        sender_refused,
        recipient_refused,
    };
    Cause last_cause() const { return last_cause_; }

    // Null unless the server's login uses one. Any thread.
    std::shared_ptr<RefreshToken> refresh_token() const;

  private:
    class Session;
    struct Dialogue;

    // `mechanisms` are those that the login may use, in libcurl's notation.
    Dialogue transfer(const Mail& mail, std::int64_t unix_seconds, const char* mechanisms,
                      const std::stop_token& cancelled);

    const MailServer server_;
    std::optional<AccessToken> token_;
    std::unique_ptr<Session> session_;  // null before the first mail
    std::int64_t used_at_seconds_ = 0;  // Unix time
    Cause last_cause_ = Cause::other;
};

}  // namespace gavel
