#include "services/gateway/accounts/accounts_api.h"

#include <cstddef>
#include <map>
#include <optional>
#include <set>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/admission.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

bool has_staff_role(const json& account) {
    return is_staff(parse_role(text_member(account, "role")).value_or(Role::manager));
}

void require_own_or_operator(const CallerAccount& caller, AccountNumber account) {
    if (caller.number == account || caller.is_operator()) return;
    throw HTTPError({403, "other_account"}, "you can do this only for your own account");
}

// Throws HTTPError 403 unless this credential may make the change in `object` to its own account.
void check_sign_in_change(const CallerAccount& caller, const json& object) {
    // Otherwise a lost token would give its finder the account for good.
    if (caller.has_token) {
        throw HTTPError(403, "a token cannot change how its account signs in");
    }
    const bool changes_sign_in = object.contains("email") || object.contains("passkeys");
    if (caller.is_for_bidding && changes_sign_in) {
        throw HTTPError(403, "this session is for bidding only: sign in again");
    }
    // Either would lead to a session that may consent for a card that is saved later.
    if (caller.details.value("from_code", false) && changes_sign_in) {
        throw HTTPError({403, "code_session"},
                        "a session that began with a code cannot change the address or the "
                        "passkeys: sign in with a mailed link");
    }
    // A passkey would let a session of the desk sign in as one that may consent.
    if (object.contains("passkeys") && !caller.details.value("may_consent", true)) {
        throw HTTPError({403, "desk_session"},
                        "this session cannot change passkeys while a card is saved: sign in "
                        "by mail, or use the device on which you saved the card");
    }
}

// What a session enters has its origin (contract/person.h).
std::string origin_query(const CallerAccount& caller) {
    return caller.origin == 0 ? "" : "?origin=" + std::to_string(caller.origin);
}

Response account_answer(const json& account) {
    return JSONResponse(200, {{"account", account}});
}

// `next` is null for the last page.
Response accounts_answer(const json& accounts, const json& next = nullptr) {
    Response response = JSONResponse(200, {{"accounts", accounts}, {"next", next}});
    if (!next.is_null()) response.headers.set(next_header, json_text(next));
    return response;
}

}  // namespace

AccountsAPI::AccountsAPI(RouteGate& gate, Parts parts)
    : PublicHandler(gate), parts_(std::move(parts)) {
    const std::string account = "/api/accounts/<account>";
    route("GET", "/api/accounts", &AccountsAPI::list_accounts);
    route("POST", "/api/accounts", &AccountsAPI::create_accounts, {with_secret()});
    route("PATCH", "/api/accounts", &AccountsAPI::change_contacts,
          {.repetition = run_again(), .has_deadline = true});
    route("GET", account, &AccountsAPI::read_one_account);
    route("PATCH", account, &AccountsAPI::change_account,
          {.repetition = showing(&AccountsAPI::read_one_account), .has_deadline = true});
    route("DELETE", account, &AccountsAPI::delete_account, {.has_deadline = true});
    route("PUT", account + "/address", &AccountsAPI::set_address, {.has_deadline = true});
    route("PUT", account + "/email", &AccountsAPI::give_email, {.has_deadline = true});
    route("POST", account + "/merge", &AccountsAPI::merge_account, {run_again()});
    route("DELETE", "/api/me/card", &AccountsAPI::remove_card);
    route("GET", "/api/audit", &AccountsAPI::read_audit_log);
}

// ---- Reading accounts --------------------------------------------------------------------------

Task<Response> AccountsAPI::list_accounts(JSONRequest request) {
    std::optional<Numbers> wanted;
    if (request.query("numbers")) {
        wanted = read_accounts_query(request, "numbers", "numbers must be accounts, as in 42,57");
    }
    const auto after = request.query_number("after", ~0ULL).value_or(0);
    const auto limit =
        request.query_number("limit", limits::max_account_page).value_or(limits::account_page);
    const bool is_as_guest = asks_as_guest(request);
    if (is_as_guest && !wanted) throw invalid_field("numbers", "as_guest needs numbers");

    const CallerAccount& caller = caller_account(request);
    if (is_as_guest) co_return co_await list_public_names(request, caller, *wanted);
    if (!caller.is_at_desk()) {
        if (wanted) co_return co_await list_known_names(request, caller, *wanted);
        throw HTTPError(403, "the list of all accounts is for operators and clerks only");
    }
    if (wanted) co_return accounts_answer(co_await find_accounts(request, *wanted));
    std::string query = "&limit=" + std::to_string(limit);
    if (const auto paddle = request.query("paddle")) query += "&paddle=" + percent_encode(*paddle);
    const json page = co_await read_page(request, after, query);
    const json named =
        co_await parts_.people.with_names(request, page.at("accounts"), Sight::contacts);
    co_return accounts_answer(named, page.at("next"));
}

Task<Response> AccountsAPI::read_one_account(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const CallerAccount& caller = caller_account(request);
    if (caller.is_at_desk()) {
        const Numbers wanted{number};
        const json accounts = co_await find_accounts(request, wanted);
        if (accounts.empty()) throw HTTPError(404, "account not found");
        co_return account_answer(accounts[0]);
    }
    require_own_or_operator(caller, number);
    const AccountLookup lookup(parts_.auctions);
    const auto own = co_await lookup.find(request, /*with_bids=*/true);
    co_return account_answer(
        co_await parts_.people.with_name(request, own->to_json(), Sight::names));
}

Task<json> AccountsAPI::read_page(JSONRequest request, AccountNumber after, std::string query) {
    const std::string target =
        "/accounts?level=linearizable&after=" + std::to_string(after) + query;
    co_return object_for(request, co_await pass_on(parts_.auctions, auction_service_name,
                                                   following(request, "GET", target)));
}

Task<json> AccountsAPI::find_accounts(JSONRequest request, Numbers wanted) {
    const std::string query = "&numbers=" + account_numbers_text(wanted);
    const json page = co_await read_page(request, house_account, query);
    std::map<AccountNumber, json> found;
    for (const json& account : page.at("accounts")) found[account.at("number")] = account;
    json rows = json::array();
    for (const AccountNumber number : wanted) {
        if (found.contains(number)) rows.push_back(found[number]);
    }
    co_return co_await parts_.people.with_names(request, std::move(rows), Sight::contacts);
}

Task<Response> AccountsAPI::list_known_names(JSONRequest request, CallerAccount caller,
                                             Numbers wanted) {
    json accounts = json::array();
    Numbers own;
    for (const AccountNumber number : wanted) {
        if (number == caller.number) own = {number};
        if (caller.knows_others() || number == caller.number) {
            accounts.push_back({{"number", number}});
        }
    }
    const Sight sight = is_staff(caller.role) ? Sight::names : Sight::public_names;
    json rows = co_await parts_.people.with_names(request, std::move(accounts), sight);
    const json self = co_await parts_.people.find(request, own, Sight::names);
    for (json& row : rows) {
        row["name"] = self.at("names").value(json_text(row["number"]), row["name"]);
    }
    co_return accounts_answer(rows);
}

Task<Response> AccountsAPI::list_public_names(JSONRequest request, CallerAccount caller,
                                              Numbers wanted) {
    json accounts = json::array();
    if (caller.knows_others()) {
        for (const AccountNumber number : wanted) accounts.push_back({{"number", number}});
    }
    const json rows =
        co_await parts_.people.with_names(request, std::move(accounts), Sight::public_names);
    co_return JSONResponse(200, {{"accounts", rows}, {"next", nullptr}, {"as_guest", true}});
}

// ---- Changing accounts -------------------------------------------------------------------------

Task<Response> AccountsAPI::create_accounts(JSONRequest request) {
    const json& object = request.object();
    const Fields fields(object);
    const auto paddles = fields.find("paddles");
    std::size_t count = paddles ? paddles->value.size() : 1;
    if (const auto given = fields.find("count")) count = given->whole_number();
    std::vector<std::string> secrets(count);
    json body = members(object, {"limit", "sale_id", "paddle", "paddles"});
    body["count"] = count;
    body["role"] = object.value("role", json(to_string(Role::bidder)));
    body["lifetime_s"] = read_lifetime(request, parts_.host.wall_clock_us(),
                                       limits::max_link_seconds, limits::max_token_seconds);
    for (std::size_t i = 0; i < secrets.size(); ++i) {
        secrets[i] = secret_for(parts_.host, request, i);
        body["links"].push_back(sha256_text(secrets[i]));
    }
    const ServiceRequest creation = keyed_step(request, "POST", "/accounts", json_text(body));
    const json created = object_for(request, co_await parts_.writes.call(creation));
    std::vector<json> cards;
    for (std::size_t i = 0; i < secrets.size(); ++i) {
        cards.push_back(members(created.at("accounts").at(i), {"number", "paddle"}));
        cards.back()["link"] = link_with(secrets[i], parts_.public_url);
    }
    Response response = answer_with_qr_codes(parts_.host.loop(), "accounts", std::move(cards));
    response.status = 201;
    co_return response;
}

Task<Response> AccountsAPI::change_account(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const json& object = request.object();
    if (object.contains("email") || object.contains("messages") || object.contains("passkeys") ||
        object.contains("language")) {
        co_return co_await change_own_sign_in(request);
    }
    json rights = members(object, {"role", "state", "limit", "paddle"});
    const std::string name = object.contains("name") ? read_account_name(object) : "";
    if (rights.empty() && name.empty()) throw bad_request("name, role, state or limit is required");

    const CallerAccount& caller = caller_account(request);
    if (!caller.is_at_desk()) require_own_or_operator(caller, number);
    json account;
    if (rights.empty()) {
        const bool is_own = caller.number == number && !caller.is_operator();
        account = co_await parts_.people.read_account(request, number, is_own);
    } else {
        const ServiceRequest change =
            keyed_step(request, "PATCH", account_path(number), json_text(rights));
        account = object_for(request, co_await parts_.writes.call(change));
    }
    co_return co_await change_name(request, caller, std::move(account), name);
}

Task<Response> AccountsAPI::change_name(JSONRequest request, CallerAccount caller, json account,
                                        std::string name) {
    const bool keeps_name = account.value("has_open_business", false);
    account.erase("has_open_business");
    if (name.empty()) {
        co_return account_answer(co_await parts_.people.with_name(request, account, Sight::names));
    }
    const AccountNumber number = account.at("number");
    if (has_staff_role(account)) require_own_or_operator(caller, number);
    if (account.at("state") == to_string(AccountState::deleted)) {
        throw HTTPError(409, "the account is deleted");
    }
    json named =
        object_for(request, co_await parts_.people.set_name(request, number, name, keeps_name));
    named.update(account);
    co_return account_answer(named);
}

Task<Response> AccountsAPI::change_own_sign_in(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const json& object = request.object();
    if (object.size() > 1 + object.count("language")) {
        throw bad_request("email, messages and passkeys each need a request of their own");
    }

    const CallerAccount& caller = caller_account(request);
    if (caller.number != number) {
        throw HTTPError({403, "other_account"}, "you can do this only for your own account");
    }
    check_sign_in_change(caller, object);
    if (object.contains("email")) {
        if (!object["email"].is_null()) {
            co_return co_await parts_.sign_in.mail_link(request, caller);
        }
        const json account = co_await parts_.people.read_account(request, number, true);
        if (account.value("has_open_business", false)) {
            throw HTTPError(
                {409, "account_bound"},
                "you cannot remove your e-mail address while you are selling a lot, may still "
                "win one, owe money or have a credit. You can replace it with another address");
        }
    }
    co_return co_await send_body(request, sign_in_path(number) + origin_query(caller));
}

Task<Response> AccountsAPI::merge_account(JSONRequest request) {
    const std::string path = account_path(account_of(request)) + "/merge";
    const ServiceRequest merge =
        patient(keyed_step(request, "POST", path, json_text(request.object())));
    const json holder = object_for(request, co_await parts_.writes.call(merge));
    co_return account_answer(co_await parts_.people.with_name(request, holder, Sight::contacts));
}

Task<Response> AccountsAPI::set_address(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const CallerAccount& caller = caller_account(request);
    if (!caller.is_at_desk()) require_own_or_operator(caller, number);
    const json account = co_await parts_.people.read_account(request, number, false);
    if (has_staff_role(account)) require_own_or_operator(caller, number);
    co_return co_await send_body(request, name_path(number) + "/address" + origin_query(caller));
}

// An address signs in, so this gives no more than the link that the desk can make for a guest.
Task<Response> AccountsAPI::give_email(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const CallerAccount& caller = caller_account(request);
    const json account = co_await parts_.people.read_account(request, number, false);
    if (text_member(account, "role") != to_string(Role::bidder)) {
        throw HTTPError(403, "only a bidder can be given an address");
    }
    const char* const query = caller.is_operator() ? "?by_operator=1" : "";
    co_return co_await send_body(request, sign_in_path(number) + "/email" + query);
}

Task<Response> AccountsAPI::send_body(const JSONRequest& request, std::string path) const {
    request.object();  // refuses any other body
    return parts_.people.ask(
        patient(following(request, request.method(), std::move(path), request.body())));
}

Task<Response> AccountsAPI::delete_account(JSONRequest request) {
    const AccountNumber number = account_of(request);
    const json body = try_parse_json(request.body());
    const bool is_forced = body.is_object() && Fields(body).is_set("force");
    const CallerAccount& caller = caller_account(request);
    require_own_or_operator(caller, number);
    // An account that has deleted itself cannot repeat the request. So the accounts service, which
    // must erase the name, is checked first.
    object_for(request, co_await parts_.people.ask(following(request, "GET", "/readyz")));

    const json deletion{{"state", to_string(AccountState::deleted)}};
    const std::string target = account_path(number) + (is_forced ? "?force=1" : "");
    Response marked =
        co_await parts_.writes.call(following(request, "PATCH", target, json_text(deletion)));
    if (marked.status == 401) {
        // The write is repeated if its answer is lost, and the first attempt may have ended the
        // cookie.
        const json account =
            co_await parts_.people.read_account(from_house(request), number, false);
        if (account.at("state") != deletion["state"]) co_return marked;
    } else {
        object_for(request, marked);
    }

    co_return co_await parts_.people.ask(following(request, "DELETE", name_path(number)));
}

Task<Response> AccountsAPI::remove_card(const JSONRequest& request) {
    return task_from<Response>([&](const auto& done) {
        parts_.writes.send_body(request, path_after_api(request), 0, done);
    });
}

// ---- The audit log -----------------------------------------------------------------------------

Task<Response> AccountsAPI::read_audit_log(JSONRequest request) {
    const std::string target = "/audit" + request.target().substr(request.path().size());
    co_return with_next_page(co_await parts_.people.ask(following(request, "GET", target)));
}

}  // namespace gavel::gateway
