#include "services/gateway/accounts/sign_in_api.h"

#include <cstddef>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/mail_texts.h"
#include "services/contract/person.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

Response redirection(const std::string& url) {
    Response response;
    response.status = 302;
    response.headers.set("Location", url);
    return response;
}

// The language for mails: that of the page, or else the browser's first one that mails have.
std::string language_of(const JSONRequest& request) {
    const bool has_body = !is_read(request.method());
    const std::string named = has_body ? text_member(request.object(), "language") : "";
    std::string language = mail_texts().language_for(named);
    if (!language.empty()) return language;
    return mail_texts().preferred_language(request.header("Accept-Language").value_or(""));
}

// The country whose way of writing amounts and dates the mails follow.
std::string reader_region(const JSONRequest& request) {
    return preferred_region(request.header("Accept-Language").value_or(""));
}

// Blanks are ignored, since people copy a code from a mail, or type it in groups.
std::string read_mailed_code(const json& object) {
    std::string code = text_member(object, "code");
    std::erase(code, ' ');
    if (code.size() != limits::code_digits ||
        code.find_first_not_of("0123456789") != std::string::npos) {
        throw invalid_field(
            "code", "code must be a text of " + std::to_string(limits::code_digits) + " digits");
    }
    return code;
}

}  // namespace

SignInAPI::SignInAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(std::move(parts)) {
    route("GET", "/api/me", &SignInAPI::describe_caller);
    route("POST", "/api/sign_in", &SignInAPI::sign_in);
    route("GET", "/api/sign_in/provider", &SignInAPI::begin_with_provider);
    route("GET", "/api/sign_in/provider/callback", &SignInAPI::return_from_provider);
    route("POST", "/api/sign_in/provider/callback", &SignInAPI::take_form_of_provider);
    route("GET", "/api/unsubscribe/<key>", &SignInAPI::offer_to_unsubscribe);
    route("POST", "/api/unsubscribe/<key>", &SignInAPI::unsubscribe);
}

Task<Response> SignInAPI::describe_caller(JSONRequest request) {
    json account;
    json secret_bids;
    try {
        const auto caller = co_await parts_.lookup.find(request, /*with_bids=*/true);
        if (caller) account = caller->to_json();
        if (caller) secret_bids = caller->secret_bids;
    } catch (const HTTPError& error) {
        if (error.status() != 401) throw;
        // A browser must forget a cookie that has expired, since all of its writes would get 401.
        request.set_response_header("Set-Cookie", delete_cookie(parts_.public_url));
    }
    if (const auto bidder = request.query("bidder")) {
        co_await parts_.lookup.require_token_of(*bidder, request);
        secret_bids = co_await parts_.lookup.find_maximums(request);
    }
    std::string target = "/sign_in";
    if (!account.is_null()) target += "?account=" + json_text(account.at("number"));
    json ways = co_await parts_.people.try_to_read(request, target);
    if (ways.is_null()) ways = json::object();
    if (!account.is_null()) {
        account["name"] = nullptr;
        account.update(ways.value("account", json::object()));
    }
    json body{{"access", to_string(parts_.access)}, {"sign_in", json::array({"link"})}};
    body.update(ways);
    body["account"] = account;
    if (!request.caller().name.empty()) body["bidder"] = request.caller().name;
    if (!secret_bids.is_null()) body["secret_bids"] = secret_bids;
    co_return JSONResponse(200, body);
}

Task<Response> SignInAPI::sign_in(const JSONRequest& request) {
    const json& object = request.object();
    if (object.contains("email")) return mail_link(request, std::nullopt);
    // The browser may still have an old cookie, which is perhaps invalid.
    const JSONRequest by_nobody = from_nobody(request);
    // Read before the link is used up.
    Guest guest{new_secret(parts_.host)};
    if (!text_member(object, "name").empty()) guest.name = read_account_name(object);
    guest.keeps_name = Fields(object).is_set("keep_name");
    if (const auto passkey = object.find("passkey"); passkey != object.end()) {
        return prove(by_nobody, {{"passkey", *passkey}}, guest);
    }
    const std::string link = text_member(object, "link");
    if (link.empty() && (object.contains("challenge") || object.contains("code"))) {
        const std::string challenge = text_member(object, "challenge");
        if (challenge.empty()) {
            throw invalid_field("challenge",
                                "challenge must be the text that with_code has returned");
        }
        const std::string code = read_mailed_code(object);
        guest.cookie = cookie_secret(parts_.host, challenge + code, read_write_key(request));
        const json proof{
            {"challenge", challenge}, {"digits", code}, {"cookie", sha256_text(guest.cookie)}};
        return prove(by_nobody, proof, guest);
    }
    if (link.empty()) throw invalid_field("link", "link, passkey or email is required");
    const std::string secret(secret_in(link));
    guest.cookie = cookie_secret(parts_.host, secret, read_write_key(request));
    guest.has_setup_link = parts_.setup_sessions.begin_with(link);
    if (!secret.starts_with(mailed_link_prefix)) return redeem(by_nobody, secret, guest);
    return prove(
        by_nobody,
        {{"sealed", secret}, {"link", sha256_text(secret)}, {"cookie", sha256_text(guest.cookie)}},
        guest);
}

Task<Response> SignInAPI::mail_link(JSONRequest request, std::optional<CallerAccount> caller) {
    json link{{"email", text_member(request.object(), "email")},
              {"auction_id", text_member(request.object(), "auction_id")},
              {"client", request.client()},
              {"language", language_of(request)},
              {"region", reader_region(request)}};
    if (caller) link.update({{"account", caller->number}, {"origin", caller->origin}});
    link.update(members(request.object(), {"page", "with_code"}));
    const bool with_code = Fields(link).is_set("with_code");
    const ServiceRequest mail =
        patient(following(request, "POST", "/sign_in/mail", json_text(link)));
    json sent = object_for(request, co_await parts_.people.ask(mail));
    if (with_code) sent["link_only"] = !sent.contains("challenge");
    co_return JSONResponse(202, sent);
}

Task<Response> SignInAPI::prove(JSONRequest request, json proof, Guest guest) {
    const ServiceRequest check = patient(following(request, "POST", "/sign_in", json_text(proof)));
    const json identity = object_for(request, co_await parts_.people.ask(check));
    // The log knows links and cookies only. So the house makes a link for the person, and uses it.
    const std::string secret = new_secret(parts_.host);
    json link{{"sha256", sha256_text(secret)},
              {"kind", "link"},
              {"lifetime_s", limits::admission_seconds},
              {"proof", text_member(identity, "proof")}};
    link.update(members(identity, {"account", "revocations", "origin"}));
    Response made = co_await parts_.writes.call(
        following(from_house(request), "POST", "/credentials", json_text(link)));
    if (made.status >= 300) co_return made;
    co_return co_await redeem(request, secret, guest);
}

Task<Response> SignInAPI::redeem(JSONRequest request, std::string link_secret, Guest guest) {
    const json hashes{{"link", sha256_text(link_secret)}, {"cookie", sha256_text(guest.cookie)}};
    const ServiceRequest exchange = following(request, "POST", "/links/redeem", json_text(hashes));
    const json redeemed = object_for(request, co_await parts_.writes.call(exchange));
    parts_.operator_link.note_used(link_secret);
    const json account{{"number", redeemed.at("account")}, {"role", redeemed.at("role")}};
    if (guest.has_setup_link) co_await parts_.setup_sessions.add(guest.cookie);
    co_return co_await welcome(request, account, guest);
}

Task<Response> SignInAPI::welcome(JSONRequest request, json account, Guest guest) {
    const Role role = parse_role(account.at("role").get<std::string>()).value_or(Role::bidder);
    const AccountNumber number = account.at("number");
    // If this fails, the account has no name yet, and the dashboard asks for it again.
    if (!guest.name.empty() && parts_.people.has_service()) {
        co_await or_refusal(store_name(request, number, guest));
    }
    const json named = co_await parts_.people.with_name(request, account, Sight::names);
    Response response = JSONResponse(201, {{"account", named}});
    response.headers.set("Set-Cookie", set_cookie(guest.cookie, role, parts_.public_url));
    response.headers.set(account_header, std::to_string(number));
    co_return response;
}

Task<Response> SignInAPI::store_name(JSONRequest request, AccountNumber account, Guest guest) {
    const json known = co_await parts_.people.read_account(from_house(request), account, true);
    const bool keeps_name = guest.keeps_name || known.value("has_open_business", false);
    co_return co_await parts_.people.set_name(request, account, guest.name, keeps_name);
}

Task<Response> SignInAPI::begin_with_provider(JSONRequest request) {
    const std::string secret = new_secret(parts_.host);
    const ServiceRequest beginning =
        following(request, "POST", "/sign_in/provider", json_text(json{{"secret", secret}}));
    const json provider = object_for(request, co_await parts_.people.ask(beginning));
    Response response = redirection(provider.at("url"));
    response.headers.set("Set-Cookie", set_provider_cookie(secret, parts_.public_url));
    co_return response;
}

Task<Response> SignInAPI::return_from_provider(JSONRequest request) {
    const std::string dashboard = parts_.public_url + "/#/";
    const auto code = request.query("code");
    const std::string error = request.query("error").value_or("");
    const bool is_cancelled = !code && (error.empty() || error == "access_denied");
    if (is_cancelled) co_return redirection(dashboard + "in");
    const json proof{
        {"code", code.value_or("")},
        {"error", code ? "" : error + ' ' + request.query("error_description").value_or("")},
        {"state", request.query("state").value_or("")},
        {"language", language_of(request)},
        {"region", reader_region(request)},
        {"secret", cookie_of(request.headers(), provider_cookie)}};
    const Guest guest{new_secret(parts_.host)};
    Response signed_in = co_await or_refusal(prove(from_nobody(request), proof, guest));
    if (signed_in.status != 201) {
        if (!request.headers().has_token("Accept", "text/html")) co_return signed_in;
        const char* reason = code ? "expired" : "refused";
        if (signed_in.status >= 500) reason = "unavailable";
        co_return redirection(dashboard + "in?failed=" + reason);
    }
    Response response = redirection(dashboard + "account");
    response.headers.set("Set-Cookie", signed_in.headers.find("Set-Cookie").value_or(""));
    name_account(signed_in.headers, response.headers);
    co_return response;
}

Task<Response> SignInAPI::take_form_of_provider(const JSONRequest& request) {
    constexpr std::size_t longest_query_bytes = 4'000;
    constexpr std::size_t longest_form_bytes = 64'000;  // it can also contain tokens
    if (request.body().size() > longest_form_bytes) {
        throw bad_request("the provider's form is too long");
    }
    const JSONRequest form("GET", "/?" + std::string(request.body()));
    std::string query;
    for (const char* name : {"code", "state", "error", "error_description"}) {
        const auto value = form.query(name);
        if (value) query += (query.empty() ? '?' : '&') + form_text({{name, *value}});
    }
    if (query.size() > longest_query_bytes) throw bad_request("the provider's form is too long");
    Response response = redirection(parts_.public_url + "/api/sign_in/provider/callback" + query);
    response.status = 303;
    return ready(std::move(response));
}

Task<Response> SignInAPI::offer_to_unsubscribe(const JSONRequest& request) {
    return ready(redirection(parts_.public_url + "/#/unsubscribe/" +
                             percent_encode(request.path_parameter("key"))));
}

Task<Response> SignInAPI::unsubscribe(const JSONRequest& request) {
    const std::string path = "/unsubscribe/" + percent_encode(request.path_parameter("key"));
    return parts_.people.ask(following(request, "POST", path));
}

}  // namespace gavel::gateway
