#include "services/gateway/accounts/credentials_api.h"

#include <cstddef>
#include <cstdint>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/formats/qr_code.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/admission.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/attempt.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// Accepts only an id in the form that the auction service creates: a prefix of the credential's
// SHA-256.
std::string credential_path(std::string_view id) {
    constexpr std::size_t id_bytes = 8;
    const auto bytes = from_hex(id);
    if (!bytes || bytes->size() != id_bytes) throw HTTPError(404, "there is no such credential");
    return "/credentials/" + std::string(id);
}

std::string id_of(const Digest& credential) {
    constexpr std::size_t id_digits = 16;
    return to_hex(bytes_of(credential)).substr(0, id_digits);
}

// Refuses API tokens, because a sign-in link would let a token be turned into a browser session.
AccountNumber browser_account(const CallerAccount& caller) {
    if (!caller.has_token && caller.number != house_account) return caller.number;
    throw HTTPError(403, "only a browser that is signed in can make this link");
}

// The public form of the auction service's `list`.
Response credentials_answer(const json& list, const char* name, json entries) {
    json body = members(list, {"next"});
    body[name] = std::move(entries);
    Response response = JSONResponse(200, body);
    response.headers.set(next_header, text_member(list, "next"));
    return response;
}

// In Unix seconds. A repetition reports that of the first attempt.
std::int64_t expiry_of(const JSONRequest& request, std::int64_t now_us, std::int64_t lifetime_s) {
    return is_done(request) ? attempt_of(request)->remembered : now_us / 1'000'000 + lifetime_s;
}

}  // namespace

CredentialsAPI::CredentialsAPI(RouteGate& gate, Parts parts)
    : PublicHandler(gate), parts_(std::move(parts)) {
    const RouteOptions returns_secret{with_secret("expires_at")};
    route("GET", "/api/links", &CredentialsAPI::list_links);
    route("POST", "/api/links", &CredentialsAPI::create_link, returns_secret);
    route("DELETE", "/api/links/<link_id>", &CredentialsAPI::delete_link);
    route("POST", "/api/sign_in/check", &CredentialsAPI::check_link);
    route("POST", "/api/me/device_link", &CredentialsAPI::create_device_link, returns_secret);
    route("POST", "/api/me/recovery_link", &CredentialsAPI::create_recovery_link, returns_secret);
    route("GET", "/api/tokens", &CredentialsAPI::list_tokens);
    route("POST", "/api/tokens", &CredentialsAPI::create_token, returns_secret);
    route("DELETE", "/api/tokens/<token_id>", &CredentialsAPI::delete_token);
    route("GET", "/api/sessions", &CredentialsAPI::list_sessions);
    route("DELETE", "/api/sessions/<session_id>", &CredentialsAPI::end_session);
    route("POST", "/api/sign_out", &CredentialsAPI::sign_out);
    route("POST", "/api/accounts/<account>/sign_out", &CredentialsAPI::sign_account_out);
}

Task<json> CredentialsAPI::read_credentials(JSONRequest request, std::string query) {
    constexpr std::size_t max_value_bytes = 100;  // a valid one is shorter
    std::string target = "/credentials?level=linearizable&" + query;
    for (const char* const name : {"limit", "after"}) {
        if (const auto value = request.query(name)) {
            target += '&' + form_text({{name, value->substr(0, max_value_bytes)}});
        }
    }
    co_return object_for(request, co_await pass_on(parts_.auctions, auction_service_name,
                                                   following(request, "GET", target)));
}

// ---- Links and tokens --------------------------------------------------------------------------

Task<Response> CredentialsAPI::create_link(const JSONRequest& request) {
    const json& object = request.object();
    const std::int64_t now_us = parts_.host.wall_clock_us();
    json credential = members(object, {"account", "role", "limit", "uses", "sale_id"});
    const bool creates_accounts = credential.value("account", json()).is_null();
    // A sign-in slip must last until its sale, which may be months away.
    const std::int64_t lifetime_s =
        read_lifetime(request, now_us, limits::link_seconds,
                      creates_accounts ? limits::max_link_seconds : limits::max_token_seconds);
    if (!creates_accounts && credential.size() > 1) {
        throw invalid_field(
            "account",
            "role, limit, sale_id and uses are not allowed in a link to an existing account: leave "
            "them out");
    }
    const bool keeps_others = Fields(object).is_set("keep_others");
    if (!creates_accounts && !keeps_others) credential["replaces_links"] = true;
    return send_link(request, std::move(credential), lifetime_s, "");
}

// `state` is passed to the page on the other device. It travels in the link's fragment, and is not
// stored on the server.
Task<Response> CredentialsAPI::create_device_link(JSONRequest request) {
    const json state = request.object().value("state", json(""));
    const std::string query = state.is_string() ? percent_encode(state.get<std::string>()) : "";
    if (!state.is_string() || query.size() > limits::max_device_state_bytes) {
        throw invalid_field("state", "state must be a text of at most " +
                                         std::to_string(limits::max_device_state_bytes) +
                                         " bytes in a URL");
    }
    const CallerAccount& caller = caller_account(request);
    const json credential{{"account", browser_account(caller)}};
    co_return co_await send_link(request, credential, limits::device_link_seconds,
                                 "?device=" + query);
}

Task<Response> CredentialsAPI::create_recovery_link(JSONRequest request) {
    const CallerAccount& caller = caller_account(request);
    const json credential{{"account", browser_account(caller)}, {"replaces_links", true}};
    co_return co_await send_link(request, credential, limits::max_token_seconds, "?recovery=1");
}

Task<Response> CredentialsAPI::check_link(const JSONRequest& request) {
    const std::string link = text_member(request.object(), "link");
    const json hashed{{"link", sha256_text(secret_in(link))},
                      {"with_name", Fields(request.object()).is_set("with_name")}};
    ServiceRequest asked = by_house("POST", "/links/check", json_text(hashed));
    asked.idempotent = true;
    return pass_on(parts_.auctions, auction_service_name, std::move(asked));
}

Task<Response> CredentialsAPI::send_link(JSONRequest request, json credential,
                                         std::int64_t lifetime_s, std::string query) {
    const std::string secret = secret_for(parts_.host, request);
    const std::int64_t expires_at = expiry_of(request, parts_.host.wall_clock_us(), lifetime_s);
    credential.update(
        {{"sha256", sha256_text(secret)}, {"kind", "link"}, {"lifetime_s", lifetime_s}});
    const ServiceRequest creation =
        keyed_step(request, "POST", "/credentials", json_text(credential));
    const json made = object_for(request, co_await parts_.writes.call(creation));
    const std::string link = link_with(secret, parts_.public_url) + query;
    co_return JSONResponse(
        201,
        {{"id", made.at("id")}, {"link", link}, {"qr", qr_code(link)}, {"expires_at", expires_at}});
}

Task<Response> CredentialsAPI::list_links(JSONRequest request) {
    const json list =
        co_await read_credentials(request, "account=" + std::to_string(house_account));
    json links = json::array();
    for (const auto& credential : list.at("credentials")) {
        links.push_back(
            members(credential, {"id", "created_at", "expires_at", "uses", "role", "limit",
                                 "limit_by_sale", "sale_id", "maker", "account"}));
    }
    co_return credentials_answer(list, "links", std::move(links));
}

Task<Response> CredentialsAPI::delete_link(const JSONRequest& request) {
    return revoke(request, request.path_parameter("link_id"));
}

Task<Response> CredentialsAPI::list_tokens(JSONRequest request) {
    const json list = co_await read_credentials(request, "kind=token");
    json tokens = json::array();
    for (const auto& credential : list.at("credentials")) {
        if (credential.at("kind") != "token") continue;
        tokens.push_back(members(credential, {"id", "created_at", "expires_at"}));
    }
    co_return credentials_answer(list, "tokens", std::move(tokens));
}

Task<Response> CredentialsAPI::create_token(JSONRequest request) {
    const std::int64_t now_us = parts_.host.wall_clock_us();
    const std::int64_t lifetime_s =
        read_lifetime(request, now_us, limits::token_seconds, limits::max_token_seconds);
    const CallerAccount& caller = caller_account(request);
    const std::string token = std::string(token_prefix) + secret_for(parts_.host, request);
    const json credential{{"sha256", sha256_text(token)},
                          {"kind", "token"},
                          {"account", caller.number},
                          {"lifetime_s", lifetime_s}};
    const ServiceRequest creation =
        keyed_step(request, "POST", "/credentials", json_text(credential));
    const json made = object_for(request, co_await parts_.writes.call(creation));
    const std::string id = made.at("id");
    Response created = JSONResponse(
        201,
        {{"id", id}, {"token", token}, {"expires_at", expiry_of(request, now_us, lifetime_s)}});
    created.headers.set("Location", "/tokens/" + id);
    co_return created;
}

Task<Response> CredentialsAPI::delete_token(const JSONRequest& request) {
    return revoke(request, request.path_parameter("token_id"));
}

Task<Response> CredentialsAPI::revoke(const JSONRequest& request, std::string_view credential_id) {
    return parts_.writes.call(following(request, "DELETE", credential_path(credential_id)));
}

// ---- Sessions ----------------------------------------------------------------------------------

Task<Response> CredentialsAPI::list_sessions(JSONRequest request) {
    std::string query = "kind=cookie";
    if (const auto account = read_account_query(request)) {
        query += "&account=" + std::to_string(*account);
    }
    const json list = co_await read_credentials(request, query);
    const auto& own = request.caller().credential;
    const std::string current = own ? id_of(*own) : "";
    json sessions = json::array();
    for (const auto& credential : list.at("credentials")) {
        if (credential.at("kind") != "cookie") continue;
        sessions.push_back(members(credential, {"id", "created_at", "expires_at"}));
        sessions.back()["is_current"] = credential.at("id") == current;
    }
    co_return credentials_answer(list, "sessions", std::move(sessions));
}

Task<Response> CredentialsAPI::end_session(const JSONRequest& request) {
    return revoke(request, request.path_parameter("session_id"));
}

Task<Response> CredentialsAPI::sign_out(JSONRequest request) {
    const bool is_everywhere = Fields(request.object()).is_set("everywhere");
    request.set_response_header("Set-Cookie", delete_cookie(parts_.public_url));
    if (!request.caller().credential) co_return no_content();
    Response revoked = co_await or_refusal(revoke_own(request, is_everywhere));
    // An invalid credential needs no revocation.
    if (revoked.status >= 300 && revoked.status != 401 && revoked.status != 404) co_return revoked;
    Response response = no_content();
    name_account(revoked.headers, response.headers);
    co_return response;
}

Task<Response> CredentialsAPI::revoke_own(JSONRequest request, bool is_everywhere) {
    std::string path = credential_path(id_of(*request.caller().credential));
    if (is_everywhere) {
        const auto caller = co_await parts_.lookup.find(request);
        path = account_path(caller->number) + "/credentials";
    }
    co_return co_await parts_.writes.call(following(request, "DELETE", path));
}

Task<Response> CredentialsAPI::sign_account_out(const JSONRequest& request) {
    return parts_.writes.call(
        keyed_step(request, "DELETE", account_path(account_of(request)) + "/credentials"));
}

}  // namespace gavel::gateway
