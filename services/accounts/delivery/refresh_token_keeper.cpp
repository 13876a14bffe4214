#include "services/accounts/delivery/refresh_token_keeper.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/json_request.h"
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
    token_->on_replaced([&loop = host.loop(), task = lifetime_.guard([this] { synchronize(); })] {
        loop.post(task);
    });
}

void RefreshTokenKeeper::synchronize() {
    runs_again_ = std::exchange(is_busy_, true);
    if (runs_again_) return;
    const Responder done(
        lifetime_.guard([this](const Response& answer) { finish(answer.status == 204); }));
    const auto compare = [this, done](const nlohmann::json& answer) {
        const RefreshToken::Version stored = stored_in(answer.at("settings"));
        token_->adopt(stored);
        is_ready_ = true;
        const RefreshToken::Version newest = token_->newest();
        if (newest.number == stored.number) return done(no_content());
        store(newest, done);
    };
    directory_.ask("GET", "/settings?level=linearizable", nullptr, done, lifetime_.guard(compare));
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

// If another machine overwrites the setting with an older token, the next synchronize() repairs it.
void RefreshTokenKeeper::store(const RefreshToken::Version& newest, const Responder& done) {
    const std::int64_t now_us = host_.loop().now_us();
    if (paid_until_us_ - now_us >= token_writes_at_once * token_write_interval_us) {
        return done(no_content());
    }
    paid_until_us_ = std::max(paid_until_us_, now_us) + token_write_interval_us;
    const nlohmann::json stored{{"token", newest.text}, {"number", newest.number}};
    directory_.ask("PUT", "/settings/" + setting_name_,
                   {{"value", sealer_.encrypt(json_text(stored))}}, done,
                   [done](const nlohmann::json&) { done(no_content()); });
}

void RefreshTokenKeeper::finish(bool has_succeeded) {
    is_busy_ = false;
    if (runs_again_) return synchronize();
    host_.loop().cancel(timer_);
    timer_ = host_.loop().call_after_ms(has_succeeded ? token_read_interval_ms : token_retry_ms,
                                        [this] { synchronize(); });
}

}  // namespace gavel::accounts
