#include "services/accounts/sign_in/provider.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/response.h"
#include "common/http/url.h"
#include "common/logging/logging.h"
#include "common/mail/mail.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr std::int64_t us_in_second = 1'000'000;
constexpr std::size_t logged_reason_bytes = 400;
constexpr std::string_view any_tenant = "{tenantid}";

// A value that only the owner of the secret can know.
std::string derived(std::string_view secret, std::string_view purpose) {
    return base64url(bytes_of(hmac_sha256(secret, purpose)));
}

// TLS replaces the check of the ID token's signature (OpenID Connect Core, section 3.1.3.7, item
// 6).
bool is_protected(const std::string& url) {
    try {
        return WebURL::parse(url).is_protected();
    } catch (const std::invalid_argument&) {
        return false;
    }
}

json claims_of(const std::string& id_token) {
    const auto begin = id_token.find('.') + 1;
    const auto payload = from_base64url(id_token.substr(begin, id_token.find('.', begin) - begin));
    return payload ? try_parse_json(*payload) : json();
}

// The reason can contain text from the provider or the browser, so it is cut and has one line.
void log_provider_failure(std::string reason) {
    reason.resize(std::min(reason.size(), logged_reason_bytes));
    std::replace_if(
        reason.begin(), reason.end(), [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
    service_logger("accounts_service")->warn("sign-in through the provider: {}", reason);
}

HTTPError unusable_provider(const std::string& reason) {
    log_provider_failure(reason);
    return {502, "the sign-in provider cannot be used, try again later"};
}

HTTPError invalid_attempt(const std::string& reason) {
    log_provider_failure(reason);
    return {{400, "provider_refused"}, "this sign-in is not valid, begin it again"};
}

// Items 3 to 5 of the same section.
bool is_for(const json& claims, const std::string& client_id) {
    const json audience = claims.value("aud", json());
    const json party = claims.value("azp", json());
    if (!party.is_null() && party != client_id) return false;
    if (!audience.is_array()) return audience == client_id;
    const bool is_listed =
        std::find(audience.begin(), audience.end(), json(client_id)) != audience.end();
    return is_listed && (audience.size() == 1 || party == client_id);
}

// `unlisted` is the result if the configuration has no such list.
bool supports(const json& document, const char* list_name, const char* value, bool unlisted) {
    const auto list = document.find(list_name);
    if (list == document.end() || !list->is_array()) return unlisted;
    return std::find(list->begin(), list->end(), json(value)) != list->end();
}

bool is_guid(std::string_view text) {
    constexpr std::size_t guid_bytes = 36;
    return text.size() == guid_bytes &&
           text.find_first_not_of("0123456789abcdefABCDEF-") == std::string_view::npos;
}

// Microsoft Entra ID has URLs for groups of tenants. Their configurations name another issuer,
// which has a placeholder or a tenant's GUID in the place of the group.
bool is_issuer_of(std::string_view named, std::string_view configured) {
    if (named == configured) return true;
    for (const std::string_view group : {"/common/", "/organizations/", "/consumers/"}) {
        const auto at = configured.find(group);
        if (at == std::string_view::npos) continue;
        const auto before = configured.substr(0, at + 1);
        const auto after = configured.substr(at + group.size() - 1);
        if (!named.starts_with(before)) return false;
        named.remove_prefix(before.size());
        if (!named.ends_with(after)) return false;
        named.remove_suffix(after.size());
        return named == any_tenant || is_guid(named);
    }
    return false;
}

// The `iss` that this ID token must have. Entra ID names the tenant in `tid`.
std::optional<std::string> expected_issuer(std::string issuer, const json& claims) {
    const auto at = issuer.find(any_tenant);
    if (at == std::string::npos) return issuer;
    const std::string tenant = text_member(claims, "tid");
    if (!is_guid(tenant)) return std::nullopt;
    return issuer.replace(at, any_tenant.size(), tenant);
}

// The first claim that is wrong for this attempt; null if there is none.
const char* wrong_claim(const json& claims, const std::string& issuer, const std::string& client_id,
                        const std::string& nonce, std::int64_t now_us) {
    if (expected_issuer(issuer, claims) != text_member(claims, "iss")) return "iss";
    if (!is_for(claims, client_id)) return "aud or azp";
    const json end = claims.value("exp", json());
    if (!end.is_number() || end <= now_us / us_in_second) return "exp";
    const std::string subject = text_member(claims, "sub");
    if (subject.empty() || subject.size() > limits::max_subject_bytes) return "sub";
    return text_member(claims, "nonce") == nonce ? nullptr : "nonce";
}

std::string name_in_claims(const json& claims) {
    std::string name = normalize_name(text_member(claims, "name"));
    if (name.empty()) {
        name = normalize_name(text_member(claims, "given_name") + ' ' +
                              text_member(claims, "family_name"));
    }
    return name.size() <= limits::max_name_bytes ? name : "";
}

// Some providers send the flag as text. Entra ID has its own, the optional claim `xms_edov`.
std::string verified_email(const json& claims) {
    const json flag = claims.value("email_verified", claims.value("xms_edov", json()));
    const std::string email = text_member(claims, "email");
    return (flag == true || flag == "true") && is_mail_address(email) ? email : "";
}

}  // namespace

struct Provider::Answer {
    WebResponse response;
    json body;  // an object; empty if the response has none

    bool is_success() const { return response.is_success() && !body.empty(); }
    std::string error() const { return text_member(body, "error"); }
    // RFC 6749, section 5.2.
    std::string reason() const {
        if (response.failure != WebResponse::Failure::none) return to_string(response.failure);
        return "status " + std::to_string(response.status) + ' ' +
               (body.empty() ? "without a JSON object"
                             : error() + ' ' + text_member(body, "error_description"));
    }
};

void ProviderSettings::check() const {
    if (!WebURL::parse(issuer).is_protected()) {
        throw std::invalid_argument("it must begin with https://");
    }
    if (client_id.empty() || client_secret.empty()) {
        throw std::invalid_argument("OIDC_CLIENT_ID and OIDC_CLIENT_SECRET must be set, too");
    }
}

Provider::Provider(ProviderSettings settings, const std::string& public_url, Call call)
    : settings_(std::move(settings)),
      redirect_uri_(public_url + "/api/sign_in/provider/callback"),
      call_(std::move(call)) {}

Provider::Answer Provider::ask(WebRequest request) const {
    request.headers.add("Accept", "application/json");
    request.time_limit_ms = limits::provider_time_limit_ms;
    request.allow_private = true;  // the operator has chosen the provider
    request.read_body = true;
    Answer answer{call_(request), json::object()};
    json body = try_parse_json(answer.response.body);
    if (body.is_object()) answer.body = std::move(body);
    return answer;
}

// Several threads may read it at once: with a lock, each would wait for the others' time limits.
Provider::Configuration Provider::configuration(std::int64_t now_us) {
    {
        const std::lock_guard lock(mutex_);
        if (configuration_ && configuration_->read_at_us > now_us - limits::provider_keep_us) {
            return *configuration_;
        }
    }
    Configuration read = read_configuration(now_us);
    const std::lock_guard lock(mutex_);
    configuration_ = read;
    return read;
}

Provider::Configuration Provider::read_configuration(std::int64_t now_us) const {
    std::string issuer = settings_.issuer;
    if (issuer.ends_with('/')) issuer.pop_back();
    WebRequest request;
    request.method = "GET";
    request.url = WebURL::parse(issuer + "/.well-known/openid-configuration");
    const Answer answer = ask(request);
    if (!answer.is_success()) throw unusable_provider("its configuration: " + answer.reason());
    const json& document = answer.body;
    const char* const methods = "token_endpoint_auth_methods_supported";
    Configuration found{.issuer = text_member(document, "issuer"),
                        .authorization = text_member(document, "authorization_endpoint"),
                        .token = text_member(document, "token_endpoint"),
                        .userinfo = text_member(document, "userinfo_endpoint"),
                        .scope = "openid",
                        .takes_basic = supports(document, methods, "client_secret_basic", true),
                        .takes_post = supports(document, methods, "client_secret_post", true),
                        .read_at_us = now_us};
    if (!is_issuer_of(found.issuer, settings_.issuer)) {
        throw unusable_provider("OIDC_ISSUER is " + settings_.issuer +
                                ", but its configuration is for \"" + found.issuer + '"');
    }
    if (!is_protected(found.authorization) || !is_protected(found.token)) {
        throw unusable_provider("its configuration has endpoints without https://");
    }
    if (!is_protected(found.userinfo)) found.userinfo.clear();
    // Some providers refuse a request with a scope that they do not know.
    for (const char* scope : {"profile", "email"}) {
        if (supports(document, "scopes_supported", scope, true))
            found.scope.append(" ").append(scope);
    }
    // Apple lists the mode `query`, but refuses it together with a scope. Its configuration differs
    // from others by the scope `name`.
    const char* const modes = "response_modes_supported";
    found.needs_form_post = supports(document, modes, "form_post", false) &&
                            (supports(document, "scopes_supported", "name", false) ||
                             !supports(document, modes, "query", true));
    return found;
}

std::string Provider::sign_in_url(std::string_view secret, std::int64_t now_us) {
    const Configuration known = configuration(now_us);
    const std::string& page = known.authorization;
    const std::string verifier = derived(secret, "verifier");
    return page + (page.find('?') == std::string::npos ? '?' : '&') +
           form_text({{"response_type", "code"},
                      {"scope", known.scope},
                      {"client_id", settings_.client_id},
                      {"redirect_uri", redirect_uri_},
                      {"state", derived(secret, "state")},
                      {"nonce", derived(secret, "nonce")},
                      {"code_challenge", base64url(bytes_of(sha256_of({verifier})))},
                      {"code_challenge_method", "S256"}}) +
           (known.needs_form_post ? "&response_mode=form_post" : "");
}

// Exchanges the code for tokens. The secret goes in a header or in the form (RFC 6749, section
// 2.3.1). A provider that knows both methods can demand one from each client, and its
// configuration does not say which. It refuses the other before it uses up the code.
json Provider::redeem(const Return& returned, const Configuration& known) {
    const auto send = [&](bool in_form) {
        WebRequest request;
        request.url = WebURL::parse(known.token);
        request.headers.add("Content-Type", "application/x-www-form-urlencoded");
        request.body = form_text({{"grant_type", "authorization_code"},
                                  {"code", returned.code},
                                  {"redirect_uri", redirect_uri_},
                                  {"code_verifier", derived(returned.secret, "verifier")}});
        if (in_form) {
            request.body += '&' + form_text({{"client_id", settings_.client_id},
                                             {"client_secret", settings_.client_secret}});
        } else {
            request.headers.add("Authorization",
                                "Basic " + base64(percent_encode(settings_.client_id) + ':' +
                                                  percent_encode(settings_.client_secret)));
        }
        return ask(std::move(request));
    };
    bool by_post = known.takes_post && (prefers_post_ || !known.takes_basic);
    Answer answer = send(by_post);
    const bool refuses_client = answer.response.status == 401 || answer.error() == "invalid_client";
    if (refuses_client && known.takes_basic && known.takes_post) {
        by_post = !by_post;
        answer = send(by_post);
    }
    if (answer.is_success()) {
        prefers_post_ = by_post;
        return std::move(answer.body);
    }
    const std::string reason = "its token endpoint: " + answer.reason();
    // The code is used or has expired, for example after a reload of the page.
    if (answer.error() == "invalid_grant") throw invalid_attempt(reason);
    throw unusable_provider(reason);
}

// OpenID Connect Core, section 5.3.
void Provider::ask_userinfo(const Configuration& known, const json& tokens,
                            const std::string& subject, ProviderIdentity& identity) const {
    const std::string token = text_member(tokens, "access_token");
    const bool fits_header =
        std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; });
    if (known.userinfo.empty() || token.empty() || !fits_header) return;
    WebRequest request;
    request.method = "GET";
    request.url = WebURL::parse(known.userinfo);
    request.headers.add("Authorization", "Bearer " + token);
    const Answer answer = ask(std::move(request));
    if (!answer.is_success())
        return log_provider_failure("its UserInfo endpoint: " + answer.reason());
    if (text_member(answer.body, "sub") != subject) {
        return log_provider_failure("its UserInfo endpoint describes another person");
    }
    if (identity.name.empty()) identity.name = name_in_claims(answer.body);
    if (identity.email.empty()) identity.email = verified_email(answer.body);
}

ProviderIdentity Provider::identify(const Return& returned, std::int64_t now_us) {
    if (returned.secret.empty()) throw invalid_attempt("the browser has no cookie of an attempt");
    if (returned.state != derived(returned.secret, "state")) {
        throw invalid_attempt("the state is that of another attempt");
    }
    if (!returned.error.empty()) throw invalid_attempt("its page has refused: " + returned.error);
    const Configuration known = configuration(now_us);
    const json tokens = redeem(returned, known);
    const json claims = claims_of(text_member(tokens, "id_token"));
    if (!claims.is_object()) throw invalid_attempt("its answer has no ID token");
    const char* const wrong = wrong_claim(claims, known.issuer, settings_.client_id,
                                          derived(returned.secret, "nonce"), now_us);
    if (wrong != nullptr) throw invalid_attempt(std::string("the ID token has a wrong ") + wrong);
    const std::string subject = text_member(claims, "sub");
    ProviderIdentity identity{text_member(claims, "iss") + ' ' + subject, name_in_claims(claims),
                              verified_email(claims)};
    if (known.scope != "openid" && (identity.name.empty() || identity.email.empty())) {
        ask_userinfo(known, tokens, subject, identity);
    }
    return identity;
}

}  // namespace gavel::accounts
