#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/host/host.h"
#include "common/mail/refresh_token.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/task.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel::accounts {

// Keeps the newest refresh token of the mail server's grant in a setting of the log, so that it
// survives a restart and reaches the other machines.
//
// The setting's name and its encryption key are derived from the first token, which exists only in
// the environment. So the log and its backups reveal nothing, and a new grant never picks up a
// token of the old one.
//
// Loop thread only; borrows the host and the directory.
class RefreshTokenKeeper {
  public:
    RefreshTokenKeeper(Host& host, Directory& directory, std::shared_ptr<RefreshToken> token);
    RefreshTokenKeeper(const RefreshTokenKeeper&) = delete;
    RefreshTokenKeeper& operator=(const RefreshTokenKeeper&) = delete;

    // Compares this process's token with the one in the log, and replaces the older with the newer.
    // Runs now, after each replacement, and once a minute.
    void synchronize();
    // True once the log was read.
    bool is_ready() const { return is_ready_; }

  private:
    // Repeats replace_older() without end.
    Task<> run();
    Task<> replace_older();
    RefreshToken::Version stored_in(const nlohmann::json& settings) const;

    Host& host_;
    Directory& directory_;
    const std::shared_ptr<RefreshToken> token_;
    const Sealer sealer_;
    const std::string setting_name_;
    bool is_ready_ = false;
    bool is_busy_ = false;
    bool runs_again_ = false;         // the token was replaced while it was busy
    std::int64_t paid_until_us_ = 0;  // rate limit, in loop time: each write adds an hour
    Lifetime lifetime_;  // for the token's callback, which the mail thread posts to the loop
    Tasks tasks_;
};

}  // namespace gavel::accounts
