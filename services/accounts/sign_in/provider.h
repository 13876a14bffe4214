#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "common/web/web_client.h"

namespace gavel::accounts {

// An OpenID Connect provider, and this server's account there.
struct ProviderSettings {
    std::string issuer;  // its URL
    std::string client_id;
    std::string client_secret;

    // Throws std::invalid_argument with the reason. Only an issuer on this machine can have
    // http://.
    void check() const;
};

// A person, as the provider describes them.
struct ProviderIdentity {
    std::string subject;  // the issuer and its identifier for the person
    std::string name;     // normalised; "": the provider has none that can be used
    std::string email;    // "": the provider has none that it has verified
};

// Signs people in through a provider: authorization code flow (OpenID Connect Core, section 3.1)
// with PKCE (RFC 7636).
//
// `secret` is random for each attempt, and only its browser has it. State, nonce and code verifier
// are derived from it, so nothing is stored. The functions that call the provider block, and throw
// HTTPError 502 if it does not answer. The log has the reason of each failure. Any thread.
class Provider {
  public:
    using Call = std::function<WebResponse(const WebRequest&)>;

    // `public_url` is the dashboard's.
    Provider(ProviderSettings settings, const std::string& public_url, Call call);

    // The URL of the provider's page to which the browser goes.
    std::string sign_in_url(std::string_view secret, std::int64_t now_us);

    // The answer of the provider's page, with which the browser returns.
    struct Return {
        std::string code;
        std::string state;
        std::string secret;
        std::string error = {};  // instead of a code: `error` and `error_description`, for the log
    };
    // Throws HTTPError 400 if the provider has refused, or if the state or the ID token is not for
    // this attempt. Name and address come from the ID token, else from the UserInfo endpoint, whose
    // failure does not stop the sign-in.
    ProviderIdentity identify(const Return& returned, std::int64_t now_us);

  private:
    // The provider's metadata (OpenID Connect Discovery, section 3).
    struct Configuration {
        std::string issuer;  // of ID tokens; may contain "{tenantid}"
        std::string authorization;
        std::string token;
        std::string userinfo;  // "": none
        std::string scope;     // to request
        bool takes_basic = true;
        bool takes_post = false;
        bool needs_form_post = false;  // its page returns the code by POST
        std::int64_t read_at_us = 0;
    };
    struct Answer;

    Configuration configuration(std::int64_t now_us);
    Configuration read_configuration(std::int64_t now_us) const;
    nlohmann::json redeem(const Return& returned, const Configuration& known);
    void ask_userinfo(const Configuration& known, const nlohmann::json& tokens,
                      const std::string& subject, ProviderIdentity& identity) const;
    Answer ask(WebRequest request) const;

    const ProviderSettings settings_;
    const std::string redirect_uri_;
    const Call call_;
    std::atomic<bool> prefers_post_ = false;  // the last code was redeemed by client_secret_post

    std::mutex mutex_;  // never held during a call
    std::optional<Configuration> configuration_;
};

}  // namespace gavel::accounts
