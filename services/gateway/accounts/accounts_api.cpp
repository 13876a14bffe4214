#include "services/gateway/accounts/accounts_api.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/mail_texts.h"
#include "services/contract/person.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/accounts/deadline.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/answer_links.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

constexpr const char* accounts_service_name = "accounts service";

std::string sign_in_path(AccountNumber account) {
    return "/sign_in/" + std::to_string(account);
}

std::string name_path(AccountNumber account) {
    return "/names/" + std::to_string(account);
}

json account_json(const CallerAccount& caller) {
    json account{{"number", caller.number},
                 {"role", to_string(caller.role)},
                 {"state", to_string(caller.state)},
                 {"limit", caller.limit},
                 {"committed", caller.committed}};
    account.update(caller.details);
    if (caller.is_for_bidding) account["for_bidding"] = true;
    return account;
}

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

// For a request that waits for the log, or for the mail server.
ServiceRequest patient(ServiceRequest request) {
    request.timeout_ms = limits::behind_cluster_timeout_ms;
    return request;
}

bool has_staff_role(const json& account) {
    return is_staff(parse_role(text_member(account, "role")).value_or(Role::manager));
}

// Wraps `respond`, so that its response repeats the Gavel-Warning of an earlier step.
Responder with_warning_of(const Response& earlier, const Responder& respond) {
    const auto found = earlier.headers.find("Gavel-Warning");
    if (!found) return respond;
    return Responder([respond, warning = std::string(*found)](Response response) {
        response.headers.set("Gavel-Warning", warning);
        respond(std::move(response));
    });
}

// Blanks are ignored, since people copy a code from a mail, or type it in groups.
std::string read_code(const json& object) {
    std::string code = text_member(object, "code");
    std::erase(code, ' ');
    if (code.size() != limits::code_digits ||
        code.find_first_not_of("0123456789") != std::string::npos) {
        throw invalid_field(
            "code", "code must be a text of " + std::to_string(limits::code_digits) + " digits");
    }
    return code;
}

void require_own_or_operator(const CallerAccount& caller, AccountNumber account) {
    if (caller.number == account || caller.is_operator()) return;
    throw HTTPError({403, "other_account"}, "you can do this only for your own account");
}

}  // namespace

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
ServiceClient& AccountsAPI::accounts_service() const {
    if (parts_.accounts == nullptr) throw HTTPError(404, "there is no accounts service");
    return *parts_.accounts;
}

// ---- Names -------------------------------------------------------------------------------------

void AccountsAPI::find_people(const JSONRequest& request,
                              const std::vector<AccountNumber>& accounts, Sight sight,
                              UseObject then) {
    const json nobody{{"names", json::object()}, {"emails", json::object()}};
    if (parts_.accounts == nullptr || accounts.empty()) return then(nobody);
    std::string target = "/names?numbers=" + account_numbers_text(accounts);
    if (sight == Sight::public_names) target += "&public=1";
    if (sight == Sight::contacts) target += "&emails=1";
    ServiceRequest outgoing = following(request, "GET", std::move(target));
    outgoing.timeout_ms = limits::names_timeout_ms;
    const auto finish = [nobody, then = std::move(then)](const ServiceResult& result) {
        json people = nobody;
        if (result.ok() && result.response.status == 200) {
            const json answer = try_parse_json(result.response.body);
            if (answer.is_object()) people.update(answer);
        }
        then(people);
    };
    parts_.accounts->send(std::move(outgoing), lifetime_.guard(finish));
}

void AccountsAPI::add_names(const JSONRequest& request, json accounts, Sight sight,
                            UseObject then) {
    std::vector<AccountNumber> numbers;
    for (const auto& account : accounts) numbers.push_back(account.at("number"));
    find_people(request, numbers, sight,
                [accounts, sight, then = std::move(then)](const json& people) mutable {
                    for (auto& account : accounts) {
                        const std::string number = json_text(account["number"]);
                        account["name"] = people.at("names").value(number, json());
                        if (sight != Sight::contacts) continue;
                        account["email"] = people.at("emails").value(number, json());
                        if (people.contains("from_desk") && people.at("from_desk").contains(number))
                            account["email_from_desk"] = true;
                    }
                    then(accounts);
                });
}

void AccountsAPI::set_name(const JSONRequest& request, AccountNumber account,
                           const std::string& name, bool keeps_name,
                           std::function<void(Response)> then) {
    json named{{"name", name}};
    if (keeps_name) named["keeps_name"] = true;
    pass_on(accounts_service(), accounts_service_name,
            patient(following(request, "PUT", name_path(account), json_text(named))),
            lifetime_.guard(std::move(then)));
}

void AccountsAPI::read_account(const JSONRequest& request, AccountNumber account,
                               bool with_business, const Responder& respond, UseAnswer then) {
    const std::string target =
        account_path(account) + "?level=linearizable" + (with_business ? "&business=1" : "");
    pass_on(parts_.auctions, auction_service_name, following(request, "GET", target),
            with_object(respond, lifetime_.guard(std::move(then))));
}

// ---- Signing in --------------------------------------------------------------------------------

void AccountsAPI::describe(const JSONRequest& request, const json& account,
                           const Responder& respond) {
    const auto answer = [this, account, respond](const ServiceResult& result) {
        json ways = result.ok() && result.response.status == 200
                        ? try_parse_json(result.response.body)
                        : json();
        json body{{"access", parts_.access == AccessMode::open ? "open" : "accounts"},
                  {"sign_in", json::array({"link"})},
                  {"account", account}};
        if (!account.is_null()) body["account"]["name"] = nullptr;
        if (ways.is_object()) {
            if (!account.is_null()) body["account"].update(ways.value("account", json::object()));
            ways.erase("account");
            body.update(ways);
        }
        respond(JSONResponse(200, body));
    };
    if (parts_.accounts == nullptr) return answer({});
    std::string target = "/sign_in";
    if (!account.is_null()) target += "?account=" + json_text(account["number"]);
    ServiceRequest outgoing = following(request, "GET", std::move(target));
    outgoing.timeout_ms = limits::names_timeout_ms;
    parts_.accounts->send(std::move(outgoing), lifetime_.guard(answer));
}

void AccountsAPI::describe_caller(const JSONRequest& request, const Responder& respond) {
    // A browser must forget a cookie that has expired, since all of its writes would get 401.
    const Responder answer(lifetime_.guard([this, request, respond](Response response) {
        if (response.status != 401) return respond(std::move(response));
        describe(
            request, nullptr,
            Responder([respond, cookie = delete_cookie(parts_.public_url)](Response described) {
                described.headers.set("Set-Cookie", cookie);
                respond(std::move(described));
            }));
    }));
    parts_.lookup.find(request, answer,
                       lifetime_.guard([this, request](const auto& caller, const Responder& named) {
                           describe(request, caller ? account_json(*caller) : json(), named);
                       }));
}

void AccountsAPI::sign_in(const JSONRequest& request, const Responder& respond) {
    const json& object = request.object();
    if (object.contains("email")) return mail_link(request, std::nullopt, respond);
    // The browser may still have an old cookie, which is perhaps invalid.
    JSONRequest by_nobody = request;
    by_nobody.set_caller({});
    // Read before the link is used up.
    Guest guest{new_secret(parts_.host)};
    if (!text_member(object, "name").empty()) guest.name = read_account_name(object);
    guest.keeps_name = object.value("keep_name", json()) == true;
    if (const auto passkey = object.find("passkey"); passkey != object.end()) {
        return prove(by_nobody, {{"passkey", *passkey}}, guest, respond);
    }
    const std::string link = text_member(object, "link");
    if (link.empty() && (object.contains("challenge") || object.contains("code"))) {
        const std::string challenge = text_member(object, "challenge");
        if (challenge.empty() || challenge.size() > limits::max_name_bytes) {
            throw invalid_field("challenge",
                                "challenge must be the text that with_code has returned");
        }
        const std::string code = read_code(object);
        guest.cookie = cookie_secret(parts_.host, challenge + code, read_write_key(request));
        const json proof{
            {"challenge", challenge}, {"digits", code}, {"cookie", sha256_text(guest.cookie)}};
        return prove(by_nobody, proof, guest, respond);
    }
    if (link.empty()) throw invalid_field("link", "link, passkey or email is required");
    const std::string secret(secret_in(link));
    guest.cookie = cookie_secret(parts_.host, secret, read_write_key(request));
    guest.has_setup_link =
        parts_.setup_sessions != nullptr && parts_.setup_sessions->begin_with(link);
    if (!secret.starts_with(mailed_link_prefix)) return redeem(by_nobody, secret, guest, respond);
    prove(
        by_nobody,
        {{"sealed", secret}, {"link", sha256_text(secret)}, {"cookie", sha256_text(guest.cookie)}},
        guest, respond);
}

void AccountsAPI::mail_link(const JSONRequest& request, std::optional<AccountNumber> account,
                            const Responder& respond) {
    json link{{"email", text_member(request.object(), "email")},
              {"auction_id", text_member(request.object(), "auction_id")},
              {"client", request.client()},
              {"language", language_of(request)},
              {"region", reader_region(request)}};
    if (account) link["account"] = *account;
    link.update(members(request.object(), {"page", "with_code"}));
    const json with_code = link.value("with_code", json(false));
    if (!with_code.is_boolean())
        throw invalid_field("with_code", "with_code must be true or false");
    const auto finish = [with_code](json sent, const Responder& answer) {
        if (with_code == true) sent["link_only"] = !sent.contains("challenge");
        answer(JSONResponse(202, sent));
    };
    pass_on(accounts_service(), accounts_service_name,
            patient(following(request, "POST", "/sign_in/mail", json_text(link))),
            with_object(respond, finish));
}

void AccountsAPI::prove(const JSONRequest& request, const json& proof, const Guest& guest,
                        const Responder& respond) {
    // The log knows links and cookies only. So the house makes a link for the person, and uses it.
    const auto admit = [this, request, guest](const json& identity, const Responder& answer) {
        const std::string secret = new_secret(parts_.host);
        json link{{"sha256", sha256_text(secret)},
                  {"kind", "link"},
                  {"lifetime_s", limits::admission_seconds},
                  {"proof", text_member(identity, "proof")}};
        Guest known = guest;
        if (const json& account = identity.at("account"); !account.is_null()) {
            link["account"] = account;
            link.update(members(identity, {"revocations"}));
        } else {
            link.update({{"role", to_string(Role::bidder)}, {"limit", 0}, {"uses", 1}});
            known.identity = json_text(identity);
        }
        JSONRequest by_house = request;
        by_house.set_caller({.is_house = true});
        const auto use_link = [this, request, secret, known, answer](Response made) {
            if (made.status >= 300) return answer(std::move(made));
            redeem(request, secret, known, answer);
        };
        parts_.writes.send(following(by_house, "POST", "/credentials", json_text(link)),
                           lifetime_.guard(use_link));
    };
    pass_on(accounts_service(), accounts_service_name,
            patient(following(request, "POST", "/sign_in", json_text(proof))),
            with_object(respond, lifetime_.guard(admit)));
}

void AccountsAPI::redeem(const JSONRequest& request, const std::string& link_secret,
                         const Guest& guest, const Responder& respond) {
    const auto finish = [this, request, guest, link_secret](const json& redeemed,
                                                            const Responder& answer) {
        parts_.operator_link.note_used(link_secret);
        const json account{{"number", redeemed.at("account")}, {"role", redeemed.at("role")}};
        if (!guest.has_setup_link) return welcome(request, account, guest, answer);
        parts_.setup_sessions->add(guest.cookie,
                                   [=, this] { welcome(request, account, guest, answer); });
    };
    const json redemption{{"link", sha256_text(link_secret)},
                          {"cookie", sha256_text(guest.cookie)}};
    parts_.writes.send(following(request, "POST", "/links/redeem", json_text(redemption)),
                       with_object(respond, lifetime_.guard(finish)));
}

void AccountsAPI::welcome(const JSONRequest& request, const json& account, const Guest& guest,
                          const Responder& respond) {
    const Role role = parse_role(account.at("role").get<std::string>()).value_or(Role::bidder);
    const AccountNumber number = account.at("number");
    const auto answer = [this, respond, role, cookie = guest.cookie](const json& accounts) {
        Response response = JSONResponse(201, {{"account", accounts[0]}});
        response.headers.set("Set-Cookie", set_cookie(cookie, role, parts_.public_url));
        response.headers.set(account_header, json_text(accounts[0]["number"]));
        respond(std::move(response));
    };
    const auto answer_with_name = [this, request, account, answer](const Response&) {
        add_names(request, json::array({account}), Sight::names, answer);
    };
    const auto store_name = [this, request, number, name = guest.name, keeps = guest.keeps_name,
                             answer_with_name](const Response&) {
        if (name.empty() || parts_.accounts == nullptr) return answer_with_name({});
        // If this fails, the account has no name yet, and the dashboard asks for it again.
        JSONRequest by_house = request;
        by_house.set_caller({.is_house = true});
        read_account(
            by_house, number, true, Responder(answer_with_name),
            [this, request, number, name, keeps](const json& known, const Responder& next) {
                set_name(request, number, name, keeps || known.value("has_open_business", false),
                         next);
            });
    };
    if (guest.identity.empty()) return store_name({});
    pass_on(accounts_service(), accounts_service_name,
            following(request, "PUT", sign_in_path(number), guest.identity),
            lifetime_.guard(store_name));
}

void AccountsAPI::begin_with_provider(const JSONRequest& request, const Responder& respond) {
    const std::string secret = new_secret(parts_.host);
    const auto redirect = [cookie = set_provider_cookie(secret, parts_.public_url)](
                              const json& provider, const Responder& answer) {
        Response response = redirection(provider.at("url"));
        response.headers.set("Set-Cookie", cookie);
        answer(std::move(response));
    };
    pass_on(accounts_service(), accounts_service_name,
            following(request, "POST", "/sign_in/provider", json_text(json{{"secret", secret}})),
            with_object(respond, redirect));
}

void AccountsAPI::return_from_provider(const JSONRequest& request, const Responder& respond) {
    const std::string dashboard = parts_.public_url + "/#/";
    const auto code = request.query("code");
    const std::string error = request.query("error").value_or("");
    const bool is_cancelled = !code && (error.empty() || error == "access_denied");
    if (is_cancelled) return respond(redirection(dashboard + "in"));
    const bool wants_page = request.headers().has_token("Accept", "text/html");
    const Responder answer(
        [dashboard, respond, wants_page, is_refused = !code](Response signed_in) {
            if (signed_in.status != 201) {
                if (!wants_page) return respond(std::move(signed_in));
                const char* const reason = signed_in.status >= 500 ? "unavailable"
                                           : is_refused            ? "refused"
                                                                   : "expired";
                return respond(redirection(dashboard + "in?failed=" + reason));
            }
            Response response = redirection(dashboard + "account");
            response.headers.set("Set-Cookie",
                                 std::string(signed_in.headers.find("Set-Cookie").value_or("")));
            name_account(signed_in.headers, response.headers);
            respond(std::move(response));
        });
    JSONRequest by_nobody = request;
    by_nobody.set_caller({});
    prove(by_nobody,
          {{"code", code.value_or("")},
           {"error", code ? "" : error + ' ' + request.query("error_description").value_or("")},
           {"state", request.query("state").value_or("")},
           {"language", language_of(request)},
           {"region", reader_region(request)},
           {"secret", cookie_of(request.headers(), provider_cookie)}},
          {new_secret(parts_.host)}, answer);
}

void AccountsAPI::take_form_of_provider(const JSONRequest& request, const Responder& respond) {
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
    respond(std::move(response));
}

void AccountsAPI::offer_to_unsubscribe(const JSONRequest& request, const Responder& respond) {
    respond(redirection(parts_.public_url + "/#/unsubscribe/" +
                        percent_encode(request.path_parameter("key"))));
}

void AccountsAPI::unsubscribe(const JSONRequest& request, const Responder& respond) {
    pass_on(
        accounts_service(), accounts_service_name,
        following(request, "POST", "/unsubscribe/" + percent_encode(request.path_parameter("key"))),
        respond);
}

// ---- Accounts ----------------------------------------------------------------------------------

AfterCheck AccountsAPI::list_accounts(const JSONRequest& request) {
    std::optional<std::vector<AccountNumber>> wanted;
    if (request.query("numbers")) {
        wanted = read_accounts_query(request, "numbers", "numbers must be accounts, as in 42,57");
    }
    const auto after = request.query_number("after", ~0ULL).value_or(0);
    const auto limit =
        request.query_number("limit", limits::max_account_page).value_or(limits::account_page);
    const bool is_as_guest = asks_as_guest(request);
    if (is_as_guest && !wanted) throw invalid_field("numbers", "as_guest needs numbers");
    return [=, this](const auto& caller, const Responder& answer) {
        if (is_as_guest) {
            answer_with_public_names(request, *caller, *wanted, answer);
        } else if (caller->is_at_desk() && wanted) {
            find_accounts(request, *wanted, json::object(), house_account, answer);
        } else if (caller->is_at_desk()) {
            std::string target = "/accounts?level=linearizable&after=" + std::to_string(after) +
                                 "&limit=" + std::to_string(limit);
            if (const auto paddle = request.query("paddle"))
                target += "&paddle=" + percent_encode(*paddle);
            const auto finish = [this, request](const json& page, const Responder& next) {
                answer_with_names(request, page, next);
            };
            pass_on(parts_.auctions, auction_service_name, following(request, "GET", target),
                    with_object(answer, lifetime_.guard(finish)));
        } else if (wanted) {
            answer_with_known_names(request, *caller, *wanted, answer);
        } else {
            throw HTTPError(403, "the list of all accounts is for operators and clerks only");
        }
    };
}

AfterCheck AccountsAPI::read_one_account(const JSONRequest& request) {
    const AccountNumber number = account_of(request);
    return [this, request, number](const auto& caller, const Responder& answer) {
        const auto send_first = [](const json& accounts, const Responder& next) {
            if (accounts.empty()) throw HTTPError(404, "account not found");
            next(JSONResponse(200, {{"account", accounts[0]}}));
        };
        if (caller->is_at_desk()) {
            const auto take = [send_first](const json& page, const Responder& next) {
                send_first(page.at("accounts"), next);
            };
            return find_accounts(request, {number}, json::object(), house_account,
                                 Responder(with_object(answer, take)));
        }
        require_own_or_operator(*caller, number);
        add_names(request, json::array({account_json(*caller)}), Sight::names,
                  [send_first, answer](const json& named) { send_first(named, answer); });
    };
}

void AccountsAPI::answer_with_known_names(const JSONRequest& request, const CallerAccount& caller,
                                          const std::vector<AccountNumber>& wanted,
                                          const Responder& respond) {
    json accounts = json::array();
    std::vector<AccountNumber> own;
    for (const AccountNumber number : wanted) {
        if (number == caller.number) own = {number};
        if (caller.knows_others() || number == caller.number) {
            accounts.push_back({{"number", number}});
        }
    }
    const auto add_own = [this, request, own, respond](const json& named) {
        find_people(
            request, own, Sight::names, [rows = named, respond](const json& people) mutable {
                for (json& row : rows) {
                    row["name"] = people.at("names").value(json_text(row["number"]), row["name"]);
                }
                respond(JSONResponse(200, {{"accounts", rows}, {"next", nullptr}}));
            });
    };
    add_names(request, accounts, is_staff(caller.role) ? Sight::names : Sight::public_names,
              add_own);
}

void AccountsAPI::answer_with_public_names(const JSONRequest& request, const CallerAccount& caller,
                                           const std::vector<AccountNumber>& wanted,
                                           const Responder& respond) {
    json accounts = json::array();
    if (caller.knows_others()) {
        for (const AccountNumber number : wanted) accounts.push_back({{"number", number}});
    }
    add_names(request, accounts, Sight::public_names, [respond](const json& named) {
        respond(JSONResponse(200, {{"accounts", named}, {"next", nullptr}, {"as_guest", true}}));
    });
}

void AccountsAPI::answer_with_names(const JSONRequest& request, const json& page,
                                    const Responder& respond) {
    add_names(request, page.at("accounts"), Sight::contacts,
              [respond, next = page.at("next")](const json& named) {
                  Response response = JSONResponse(200, {{"accounts", named}, {"next", next}});
                  if (!next.is_null()) response.headers.set(next_header, json_text(next));
                  respond(std::move(response));
              });
}

// A node of release 0.2 ignores `numbers`, and sends all accounts page by page.
void AccountsAPI::find_accounts(const JSONRequest& request,
                                const std::vector<AccountNumber>& accounts, const json& found,
                                AccountNumber after, const Responder& respond) {
    const auto take = [this, request, accounts, found](const json& page, const Responder& next) {
        json known = found;
        const std::set<AccountNumber> wanted(accounts.begin(), accounts.end());
        for (const json& account : page.at("accounts")) {
            const AccountNumber number = account.at("number");
            if (wanted.contains(number)) known[std::to_string(number)] = account;
        }
        if (const json& last = page.at("next"); !last.is_null()) {
            return find_accounts(request, accounts, known, last, next);
        }
        json rows = json::array();
        for (const AccountNumber number : accounts) {
            if (const auto row = known.find(std::to_string(number)); row != known.end()) {
                rows.push_back(*row);
            }
        }
        answer_with_names(request, {{"accounts", rows}, {"next", nullptr}}, next);
    };
    const std::string target = "/accounts?level=linearizable&after=" + std::to_string(after) +
                               "&numbers=" + account_numbers_text(accounts);
    pass_on(parts_.auctions, auction_service_name, following(request, "GET", target),
            with_object(respond, lifetime_.guard(take)));
}

void AccountsAPI::create_accounts(const JSONRequest& request, const Responder& respond) {
    const json& object = request.object();
    const auto paddles = object.find("paddles");
    const bool has_list = paddles != object.end() && paddles->is_array();
    const json count = object.value("count", json(has_list ? paddles->size() : 1U));
    if (!count.is_number_unsigned() || count < 1U || count > limits::max_new_accounts) {
        throw invalid_field("count", "count must be a number from 1 to " +
                                         std::to_string(limits::max_new_accounts));
    }
    std::vector<std::string> secrets(count.get<std::size_t>());
    json body = members(object, {"limit", "paddle", "paddles"});
    body["count"] = count;
    body["role"] = object.value("role", json(to_string(Role::bidder)));
    body["lifetime_s"] = read_lifetime(request, parts_.host.wall_clock_us(),
                                       limits::max_link_seconds, limits::max_link_seconds);
    for (std::size_t i = 0; i < secrets.size(); ++i) {
        secrets[i] = secret_for(parts_.host, request, i);
        body["links"].push_back(sha256_text(secrets[i]));
    }
    const auto finish = [this, secrets](const json& created, const Responder& answer) {
        const json& accounts = created.at("accounts");
        std::vector<json> cards;
        for (std::size_t i = 0; i < secrets.size(); ++i) {
            cards.push_back(members(accounts.at(i), {"number", "paddle"}));
            cards.back()["link"] = link_with(secrets[i], parts_.public_url);
        }
        Response response = answer_with_qr_codes(parts_.host.loop(), "accounts", std::move(cards));
        response.status = 201;
        answer(std::move(response));
    };
    parts_.writes.send(keyed_step(request, "POST", "/accounts", json_text(body)),
                       with_object(respond, lifetime_.guard(finish)));
}

AfterCheck AccountsAPI::change_account(const JSONRequest& request) {
    const AccountNumber number = account_of(request);
    const json& object = request.object();
    if (object.contains("email") || object.contains("messages") || object.contains("passkeys") ||
        object.contains("language")) {
        return change_own_sign_in(request, number);
    }
    json rights = members(object, {"role", "state", "limit", "paddle"});
    const std::string name = object.contains("name") ? read_account_name(object) : "";
    if (rights.empty() && name.empty()) throw bad_request("name, role, state or limit is required");
    if (text_member(rights, "state") == to_string(AccountState::deleted)) {
        throw invalid_field("state", "use DELETE, which also erases the name");
    }
    auto work = [this, request, number, rights = std::move(rights), name](const auto& caller,
                                                                          const Responder& answer) {
        if (!caller->is_at_desk()) require_own_or_operator(*caller, number);
        const auto then_name = [this, request, name, by = *caller](const json& account,
                                                                   const Responder& next) {
            // A node of an earlier release ignores it.
            if (request.object().contains("paddle") && !account.contains("paddle")) {
                throw HTTPError(503, "paddle cannot be stored until all nodes are upgraded");
            }
            change_name(request, by, account, name, next);
        };
        if (rights.empty()) {
            const bool is_own = caller->number == number && !caller->is_operator();
            return read_account(request, number, is_own, answer, then_name);
        }
        parts_.writes.send(keyed_step(request, "PATCH", account_path(number), json_text(rights)),
                           with_object(answer, lifetime_.guard(then_name)));
    };
    return with_deadline(parts_.host.loop(), std::move(work));
}

void AccountsAPI::merge_account(const JSONRequest& request, const Responder& respond) {
    const auto finish = [this, request](const json& holder, const Responder& answer) {
        add_names(request, json::array({holder}), Sight::contacts, [answer](const json& named) {
            answer(JSONResponse(200, {{"account", named[0]}}));
        });
    };
    const std::string path = account_path(account_of(request)) + "/merge";
    parts_.writes.send(patient(keyed_step(request, "POST", path, json_text(request.object()))),
                       with_object(respond, lifetime_.guard(finish)));
}

AfterCheck AccountsAPI::change_own_sign_in(const JSONRequest& request, AccountNumber account) {
    if (request.object().size() > 1 + request.object().count("language")) {
        throw bad_request("email, messages and passkeys each need a request of their own");
    }
    auto work = [this, request, account](const auto& caller, const Responder& answer) {
        if (caller->number != account) {
            throw HTTPError({403, "other_account"}, "you can do this only for your own account");
        }
        // Otherwise a lost token would give its finder the account for good.
        if (caller->has_token) {
            throw HTTPError(403, "a token cannot change how its account signs in");
        }
        const json& object = request.object();
        const bool changes_sign_in = object.contains("email") || object.contains("passkeys");
        if (caller->is_for_bidding && changes_sign_in) {
            throw HTTPError(403, "this session is for bidding only: sign in again");
        }
        // Either would lead to a session that may consent for a card that is saved later.
        if (caller->details.value("from_code", false) && changes_sign_in) {
            throw HTTPError({403, "code_session"},
                            "a session that began with a code cannot change the address or the "
                            "passkeys: sign in with a mailed link");
        }
        // A passkey would let a session of the desk sign in as one that may consent.
        if (object.contains("passkeys") && !caller->details.value("may_consent", true)) {
            throw HTTPError({403, "desk_session"},
                            "this session cannot change passkeys while a card is saved: sign in "
                            "by mail, or use the device on which you saved the card");
        }
        if (object.contains("email") && !object["email"].is_null()) {
            return mail_link(request, account, answer);
        }
        const auto change = [this, request, account](const json& known, const Responder& next) {
            if (known.value("has_open_business", false)) {
                throw HTTPError(
                    {409, "account_bound"},
                    "you cannot remove your e-mail address while you are selling a lot, may still "
                    "win one, owe money or have a credit. You can replace it with another address");
            }
            pass_on(accounts_service(), accounts_service_name,
                    patient(following(request, "PATCH", sign_in_path(account),
                                      json_text(request.object()))),
                    next);
        };
        if (!object.contains("email")) return change(json::object(), answer);
        read_account(request, account, true, answer, change);
    };
    return with_deadline(parts_.host.loop(), std::move(work));
}

void AccountsAPI::change_name(const JSONRequest& request, const CallerAccount& caller, json account,
                              const std::string& name, const Responder& respond) {
    const bool keeps_name = account.value("has_open_business", false);
    account.erase("has_open_business");
    if (name.empty()) {
        add_names(request, json::array({account}), Sight::names, [respond](const json& accounts) {
            respond(JSONResponse(200, {{"account", accounts[0]}}));
        });
        return;
    }
    if (has_staff_role(account)) require_own_or_operator(caller, account.at("number"));
    if (account.at("state") == to_string(AccountState::deleted)) {
        throw HTTPError(409, "the account is deleted");
    }
    const auto finish = [account](json named, const Responder& answer) {
        named.update(account);
        answer(JSONResponse(200, {{"account", named}}));
    };
    set_name(request, account.at("number"), name, keeps_name, with_object(respond, finish));
}

AfterCheck AccountsAPI::set_address(const JSONRequest& request) {
    auto work = [this, request, number = account_of(request)](const auto& caller,
                                                              const Responder& answer) {
        if (!caller->is_at_desk()) require_own_or_operator(*caller, number);
        read_account(
            request, number, false, answer,
            [this, request, number, by = *caller](const json& account, const Responder& next) {
                if (has_staff_role(account)) require_own_or_operator(by, number);
                pass_on(accounts_service(), accounts_service_name,
                        patient(following(request, "PUT", name_path(number) + "/address",
                                          json_text(request.object()))),
                        next);
            });
    };
    return with_deadline(parts_.host.loop(), std::move(work));
}

// An address signs in, so this gives no more than the link that the desk can make for a guest.
AfterCheck AccountsAPI::give_email(const JSONRequest& request) {
    auto work = [this, request, number = account_of(request)](const auto& caller,
                                                              const Responder& answer) {
        const std::string target =
            sign_in_path(number) + "/email" + (caller->is_operator() ? "?by_operator=1" : "");
        read_account(
            request, number, false, answer,
            [this, request, target](const json& account, const Responder& next) {
                if (text_member(account, "role") != to_string(Role::bidder)) {
                    throw HTTPError(403, "only a bidder can be given an address");
                }
                pass_on(accounts_service(), accounts_service_name,
                        patient(following(request, "PUT", target, json_text(request.object()))),
                        next);
            });
    };
    return with_deadline(parts_.host.loop(), std::move(work));
}

// An account that has deleted itself cannot repeat the request. So the accounts service, which must
// erase the name, is checked first.
AfterCheck AccountsAPI::delete_account(const JSONRequest& request) {
    const AccountNumber number = account_of(request);
    const auto erase_name = [this, request, number](const json&, const Responder& answer) {
        pass_on(accounts_service(), accounts_service_name,
                following(request, "DELETE", name_path(number)), answer);
    };
    // The write is repeated if its answer is lost, and the first attempt may have ended the cookie.
    const auto go_on = [this, request, number, erase_name](const Responder& answer,
                                                           Response marked) {
        if (marked.status != 401) {
            const Responder warning = with_warning_of(marked, answer);
            return with_object(warning, erase_name)(std::move(marked));
        }
        JSONRequest by_house = request;
        by_house.set_caller({.is_house = true});
        read_account(by_house, number, false, answer,
                     [erase_name, marked](const json& account, const Responder& next) {
                         if (account.at("state") != to_string(AccountState::deleted))
                             return next(marked);
                         erase_name(account, next);
                     });
    };
    const auto mark_deleted = [this, request, number, go_on](const json&, const Responder& answer) {
        const json deletion{{"state", to_string(AccountState::deleted)}};
        parts_.writes.send(following(request, "PATCH", account_path(number), json_text(deletion)),
                           lifetime_.guard([go_on, answer](Response marked) {
                               go_on(answer, std::move(marked));
                           }));
    };
    auto work = [this, request, number, mark_deleted](const auto& caller, const Responder& answer) {
        require_own_or_operator(*caller, number);
        pass_on(accounts_service(), accounts_service_name, following(request, "GET", "/readyz"),
                with_object(answer, lifetime_.guard(mark_deleted)));
    };
    return with_deadline(parts_.host.loop(), std::move(work));
}

// ---- The audit log -----------------------------------------------------------------------------

void AccountsAPI::read_audit_log(const JSONRequest& request, const Responder& respond) {
    const auto mark = request.target().find('?');
    const std::string query = mark == std::string::npos ? "" : request.target().substr(mark);
    pass_on(accounts_service(), accounts_service_name, following(request, "GET", "/audit" + query),
            noting_next_page(respond));
}

AfterCheck AccountsAPI::change_push(const JSONRequest& request) {
    return [this, request](const auto& caller, const Responder& answer) {
        if (caller->number == house_account)
            throw HTTPError(403,
                            "push notifications need a personal account; the house's account "
                            "cannot receive them");
        pass_on(accounts_service(), accounts_service_name,
                patient(following(request, request.method(),
                                  "/push/" + std::to_string(caller->number), request.body())),
                answer);
    };
}

void AccountsAPI::ask_about_mails(const JSONRequest& request, const Responder& respond) {
    ServiceRequest outgoing =
        following(request, request.method(), path_after_api(request), request.body());
    outgoing.timeout_ms = limits::mail_call_timeout_ms;
    pass_on(accounts_service(), accounts_service_name, std::move(outgoing), respond);
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

}  // namespace gavel::gateway
