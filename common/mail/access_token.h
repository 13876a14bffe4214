#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>

#include "common/mail/refresh_token.h"

namespace gavel {

// An account at an OAuth 2.0 server (RFC 6749) that issues the tokens for a mail server.
struct MailOAuth {
    std::string token_url;
    std::string client_id;
    std::string client_secret;
    std::string refresh_token;  // "": the client acts for itself (section 4.4)
    std::string scope;

    // Throws std::invalid_argument with the reason, which names the settings.
    void check() const;
};

// The current access token. It exists in memory only. One thread at a time.
class AccessToken {
  public:
    explicit AccessToken(MailOAuth account);

    // Null if the client acts for itself.
    const std::shared_ptr<RefreshToken>& refresh_token() const { return refresh_token_; }

    // Fetches a new token unless the last one is still valid. Blocks while it fetches. Returns the
    // reason for a failure, without secrets, or "" on success.
    std::string refresh(std::int64_t unix_seconds, const std::stop_token& cancelled);
    const std::string& text() const { return text_; }
    // For a token that the mail server has refused.
    void expire() { renew_at_seconds_ = 0; }

  private:
    const MailOAuth account_;
    const std::shared_ptr<RefreshToken> refresh_token_;
    std::string text_;
    std::int64_t renew_at_seconds_ = 0;  // Unix time
};

}  // namespace gavel
