#include "common/mail/access_token.h"

#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/url.h"
#include "common/limits.h"
#include "common/mail/refusal.h"
#include "common/web/web_client.h"

namespace gavel {
namespace {

WebRequest token_request(const MailOAuth& account, const std::string& refresh_token) {
    WebRequest request;
    request.url = WebURL::parse(account.token_url);
    request.headers = {{"Content-Type", "application/x-www-form-urlencoded"},
                       {"Accept", "application/json"}};
    request.body =
        refresh_token.empty() ? "grant_type=client_credentials" : "grant_type=refresh_token";
    const auto add = [&request](const char* name, const std::string& value) {
        if (!value.empty()) request.body += '&' + form_text({{name, value}});
    };
    add("client_id", account.client_id);
    add("client_secret", account.client_secret);
    add("refresh_token", refresh_token);
    add("scope", account.scope);
    request.time_limit_ms = limits::mail_token_time_limit_ms;
    request.allow_private = true;  // the operator has chosen the server
    request.read_body = true;
    return request;
}

// Returns a string or a number as text, because servers send `expires_in` in either form.
std::string token_field(const nlohmann::json& body, const char* name) {
    const auto found = body.find(name);
    if (found == body.end()) return "";
    if (found->is_number()) return found->dump();
    return found->is_string() ? found->get<std::string>() : "";
}

}  // namespace

void MailOAuth::check() const {
    if (token_url.empty() || !WebURL::parse(token_url).is_protected()) {
        throw std::invalid_argument("it must be set, and begin with https://");
    }
    if (client_id.empty() || (client_secret.empty() && refresh_token.empty())) {
        throw std::invalid_argument(
            "it needs MAIL_OAUTH_CLIENT_ID, and MAIL_OAUTH_CLIENT_SECRET or "
            "MAIL_OAUTH_REFRESH_TOKEN");
    }
}

AccessToken::AccessToken(MailOAuth account)
    : account_(std::move(account)),
      refresh_token_(account_.refresh_token.empty()
                         ? nullptr
                         : std::make_shared<RefreshToken>(account_.refresh_token)) {}

std::string AccessToken::refresh(std::int64_t unix_seconds, const std::stop_token& cancelled) {
    constexpr std::int32_t usual_lifetime_seconds = 3'600;
    constexpr std::int64_t margin_seconds = 60;
    if (unix_seconds < renew_at_seconds_) return "";
    const std::string failure = "MAIL_OAUTH_URL gives no token: ";
    const std::string used = refresh_token_ ? refresh_token_->newest().text : "";
    const WebResponse response = call_web(token_request(account_, used), cancelled);
    if (response.failure != WebResponse::Failure::none) {
        return failure + to_string(response.failure);
    }
    const nlohmann::json body = try_parse_json(response.body);
    text_ = token_field(body, "access_token");
    if (!response.is_success() || text_.empty()) {
        return failure +
               shown_reason("status " + std::to_string(response.status) + ' ' +
                                token_field(body, "error") + ' ' +
                                token_field(body, "error_description"),
                            {account_.client_secret, used, percent_encode(account_.client_secret),
                             percent_encode(used)});
    }
    const std::string next = token_field(body, "refresh_token");
    if (!next.empty() && refresh_token_) refresh_token_->replace(next);
    renew_at_seconds_ = unix_seconds - margin_seconds +
                        parse_number<std::int32_t>(token_field(body, "expires_in"))
                            .value_or(usual_lifetime_seconds);
    return "";
}

}  // namespace gavel
