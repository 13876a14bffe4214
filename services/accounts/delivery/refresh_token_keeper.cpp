#include "services/accounts/delivery/refresh_token_keeper.h"

#include <algorithm>
#include <exception>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "services/contract/input.h"

namespace gavel::accounts {
namespace {

constexpr std::int64_t token_read_interval_ms = 60'000;
constexpr std::int64_t token_retry_ms = 500;
// While the mail server refuses the login, each attempt replaces the token. Writes are
// rate-limited, so that these tokens do not fill the replicated log.
constexpr std::int64_t token_write_interval_us = 3'600'000'000;
constexpr std::int64_t token_writes_at_once = 10;

std::string setting_name_of(const RefreshToken& token) {
    constexpr std::size_t name_bytes = 8;
    const Digest digest = hmac_sha256(token.first(), "name of the refresh token's setting");
    return "mail-token-" + to_hex(bytes_of(digest).substr(0, name_bytes));
}

}  // namespace

RefreshTokenKeeper::RefreshTokenKeeper(Host& host, Directory& directory,
                                       std::shared_ptr<RefreshToken> token)
    : host_(host),
      directory_(directory),
      token_(std::move(token)),
      sealer_(host, {token_->first()}, "refresh token"),
      setting_name_(setting_name_of(*token_)) {
    // The token is replaced on the thread that sends mails.
    auto on_loop = lifetime_.guard([this] { synchronize(); });
    token_->on_replaced([&loop = host.loop(), on_loop] { loop.post(on_loop); });
}

void RefreshTokenKeeper::synchronize() {
    runs_again_ = is_busy_;
    if (is_busy_) return;
    tasks_.clear();  // ends the pause
    tasks_.add(run());
}

Task<> RefreshTokenKeeper::run() {
    while (true) {
        is_busy_ = true;
        std::int64_t delay_ms = token_read_interval_ms;
        try {
            co_await replace_older();
        } catch (const std::exception&) {
            delay_ms = token_retry_ms;
        }
        is_busy_ = false;
        if (!std::exchange(runs_again_, false)) co_await pause_ms(host_.loop(), delay_ms);
    }
}

// If another machine overwrites the setting with an older token, the next synchronize() repairs it.
Task<> RefreshTokenKeeper::replace_older() {
    const RefreshToken::Version stored = stored_in(co_await directory_.read_settings());
    token_->adopt(stored);
    is_ready_ = true;
    const RefreshToken::Version newest = token_->newest();
    if (newest.number == stored.number) co_return;
    const std::int64_t now_us = host_.loop().now_us();
    if (paid_until_us_ - now_us >= token_writes_at_once * token_write_interval_us) co_return;
    paid_until_us_ = std::max(paid_until_us_, now_us) + token_write_interval_us;
    const nlohmann::json version{{"token", newest.text}, {"number", newest.number}};
    const nlohmann::json setting{{"value", sealer_.encrypt(json_text(version))}};
    co_await directory_.ask("PUT", "/settings/" + setting_name_, setting);
}

RefreshToken::Version RefreshTokenKeeper::stored_in(const nlohmann::json& settings) const {
    for (const nlohmann::json& setting : settings) {
        if (text_member(setting, "name") != setting_name_) continue;
        const auto text = sealer_.decrypt(text_member(setting, "value"));
        if (!text) break;
        const nlohmann::json stored = parse_json(*text);
        return {stored.at("token"), stored.at("number")};
    }
    return {};
}

}  // namespace gavel::accounts
