#include "services/accounts/sign_in/sign_in_handler.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/crypto.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "common/web/trusted_client.h"
#include "services/accounts/mails/recipient.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

namespace gavel::accounts {

using nlohmann::json;

Response proved(AccountNumber account, std::uint32_t revocations, const char* proof,
                std::uint64_t origin) {
    return JSONResponse(
        200,
        {{"account", account}, {"revocations", revocations}, {"proof", proof}, {"origin", origin}});
}

namespace {

// A browser makes the object, so an error names it as a whole.
PasskeyResponse read_passkey(const char* field, const std::string& id, const json& object) {
    try {
        return PasskeyResponse::read(id, object);
    } catch (const HTTPError& error) {
        throw invalid_field(field, error.what());
    }
}

}  // namespace

// Any machine accepts the challenges of the others.
SignInHandler::SignInHandler(Parts parts)
    : JSONRequestHandler("accounts_service"),
      parts_(std::move(parts)),
      passkeys_(parts_.public_url,
                parts_.secret.empty()
                    ? parts_.host.random_bytes(secret_bytes)
                    : to_hex(bytes_of(hmac_sha256(parts_.secret, "challenges")))) {
    if (parts_.provider) {
        provider_ = std::make_unique<Provider>(*parts_.provider, parts_.public_url,
                                               [stopped = stop_.get_token()](const auto& request) {
                                                   return call_trusted_server(request, stopped);
                                               });
    }
    request_tasks().answer_unreadable_json_with(unreadable_answer);
    route("POST", "/sign_in", internal(AnsweredBy::receiver), &SignInHandler::prove);
    route("POST", "/sign_in/mail", internal(AnsweredBy::receiver), &SignInHandler::mail_link);
    route("POST", "/sign_in/provider", internal(AnsweredBy::receiver),
          &SignInHandler::begin_with_provider);
    route("PATCH", "/sign_in/<account>", internal(AnsweredBy::receiver),
          &SignInHandler::change_account);
    route("PUT", "/sign_in/<account>/email", internal(AnsweredBy::receiver),
          &SignInHandler::give_address);
    route("POST", "/unsubscribe/<key>", internal(AnsweredBy::receiver),
          &SignInHandler::unsubscribe);
}

SignInHandler::~SignInHandler() {
    request_tasks().clear();
    stop_.request_stop();
}

json SignInHandler::ways() const {
    json answer{{"sign_in", json::array({"link"})}};
    if (passkeys_.is_possible()) {
        answer["sign_in"].push_back("passkey");
        answer["challenge"] = passkeys_.make_challenge(parts_.host.wall_clock_us());
    }
    if (parts_.mails.has_server()) answer["sign_in"].push_back("email");
    if (provider_) {
        answer["sign_in"].push_back("provider");
        answer["provider"] = WebURL::parse(parts_.provider->issuer).host;
    }
    return answer;
}

Task<Response> SignInHandler::prove(const JSONRequest& request) {
    const json& object = request.object();
    if (const auto passkey = object.find("passkey"); passkey != object.end()) {
        if (!passkey->is_object()) throw invalid_field("passkey", "passkey must be an object");
        return use_passkey(*passkey);
    }
    if (object.contains("challenge")) return use_code(object);
    if (object.contains("code")) return use_provider(object);
    return use_link(object);
}

json SignInHandler::with_address(const std::string& email, const std::string& language,
                                 const std::string& region) const {
    json person{{"email", email}, {"key", base64url(parts_.host.random_bytes(limits::salt_bytes))}};
    if (!language.empty()) person["language"] = language;
    if (!region.empty()) person["region"] = region;
    return person;
}

// From the desk. The gateway adds `by_operator=1` if the caller may correct an address.
Task<Response> SignInHandler::give_address(JSONRequest request) {
    const json& object = request.object();
    const AccountNumber number = account_of(request);
    const std::string email = read_email(object);
    if (const auto replaces = Fields(object).find("replaces");
        replaces && !replaces->value.is_string()) {
        throw replaces->refusal("replaces must be the present address, or null for none");
    }
    const std::string expected =
        object.contains("replaces") ? email_identity(text_member(object, "replaces")) : "";
    const Holder holder = co_await parts_.directory.read_recipient(number);
    const std::string known = email_of(holder.person, std::to_string(number));
    if (email_identity(known) == email_identity(email)) co_return no_content();
    if (!expected.empty() && expected != email_identity(known)) {
        throw HTTPError({409, "has_address"}, other_email_message);
    }
    if (!known.empty()) {
        if (request.query("by_operator") == "1" && !expected.empty()) {
            co_return co_await correct_address(number, known, email);
        }
        throw HTTPError({409, "has_address"},
                        "this account has an address: its holder can change it, and an operator "
                        "can correct one that the desk has entered by naming it in replaces");
    }
    json patch = with_address(email, "", "");
    patch["desk_emails"][email_identity(email)] = true;
    patch["origins"][email_identity(email)] = new_origin(text_member(patch, "key"));
    const json change{{"patch", patch}, {"if_record", holder.record}};
    co_await parts_.directory.change(number, change);
    co_return no_content();
}

// The former address is not informed, since it is a stranger's.
Task<Response> SignInHandler::correct_address(AccountNumber account, std::string wrong,
                                              std::string right) {
    const json correction{
        {"wrong", wrong}, {"right", right}, {"key", with_address(right, "", "").at("key")}};
    co_await parts_.directory.ask("PUT", "/people/" + std::to_string(account) + "/email",
                                  correction);
    co_return no_content();
}

Task<Response> SignInHandler::unsubscribe(JSONRequest request) {
    const std::string identity = unsubscribe_identity(request.path_parameter("key"));
    const Holder holder = co_await parts_.directory.find(identity);
    if (holder.account == house_account) throw HTTPError(404, "there is no such address any more");
    const json patch{{"quiet", true}};
    co_await parts_.directory.patch(holder.account, patch);
    co_return no_content();
}

Task<Response> SignInHandler::use_passkey(json object) {
    const auto response = read_passkey("passkey", text_member(object, "id"), object);
    const std::int64_t challenge_us =
        passkeys_.check(response, PasskeyChecks::sign_in, parts_.host.wall_clock_us());
    const Holder holder = co_await parts_.directory.find(passkey_identity(response.id));
    if (holder.account == house_account) throw wrong_passkey();
    const json& passkey = holder.person.at("passkeys").at(response.id);
    if (!is_signed_by(response, from_hex(text_member(passkey, "key")).value_or("")) ||
        passkey.at("challenge_us") >= challenge_us) {
        throw wrong_passkey();
    }
    json change{{"if_record", holder.record}};
    change["patch"]["passkeys"][response.id]["challenge_us"] = challenge_us;
    try {
        co_await parts_.directory.change(holder.account, change);
    } catch (const HTTPError& error) {
        if (contradicts_records(error)) throw wrong_passkey();
        throw;
    }
    co_return proved(holder.account, holder.revocations, "passkey",
                     origin_of(holder.person, passkey_identity(response.id), holder.account));
}

json SignInHandler::read_patch(const json& object) const {
    const json passkeys = object.value("passkeys", json::object());
    if (!passkeys.is_object() || passkeys.size() > limits::max_passkeys) {
        throw invalid_field("passkeys", "passkeys must be an object with an id for each passkey");
    }
    json patch = json::object();
    for (const auto& [id, passkey] : passkeys.items()) {
        json& stored = patch["passkeys"][id];
        if (passkey.is_null()) continue;
        const auto response = read_passkey("passkeys", id, passkey);
        const std::int64_t challenge_us =
            passkeys_.check(response, PasskeyChecks::creation, parts_.host.wall_clock_us());
        stored = {{"key", to_hex(response.public_key)},
                  {"created_us", challenge_us},
                  {"challenge_us", challenge_us}};
    }
    if (object.contains("email") && object["email"].is_null()) {
        patch.update({{"email", nullptr}, {"key", nullptr}, {"quiet", nullptr}});
    }
    if (const auto messages = Fields(object).find("messages")) {
        patch["quiet"] = messages->flag() ? json() : json(true);
    }
    if (object.contains("language")) {
        if (read_language(object).empty())
            throw invalid_field("language",
                                "language must be an installed language, like en or de");
        patch["language"] = read_language(object);
    }
    return patch;
}

Task<Response> SignInHandler::change_account(JSONRequest request) {
    json patch = read_patch(request.object());
    const bool deletes_email = patch.contains("email");
    const Holder before = co_await parts_.directory.read_for(request.caller(), account_of(request));
    // The first answer may be lost, and the passkey used since.
    const json present = before.person.value("passkeys", json::object());
    for (const auto& known : present.items()) {
        const auto again = json::json_pointer("/passkeys") / known.key();
        if (patch.contains(again) && !patch[again].is_null()) patch["passkeys"].erase(known.key());
    }
    if (const std::uint64_t origin = request.query_number("origin", UINT64_MAX).value_or(0)) {
        const json added = patch.value("passkeys", json::object());
        for (const auto& one : added.items())
            patch["origins"][passkey_identity(one.key())] = origin;
    }
    json change{{"patch", patch}};
    // Removing the address raises the count, so with a condition it could not be repeated.
    if (!deletes_email) change["if_revocations"] = before.revocations;
    co_await parts_.directory.change(before.account, change);
    if (deletes_email) tasks_.add(inform_former_address(before));
    co_return no_content();
}

}  // namespace gavel::accounts
