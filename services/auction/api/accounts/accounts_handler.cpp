#include <algorithm>
#include <nlohmann/json.hpp>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/client/service_client.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/auction/api/accounts/account_fields.h"
#include "services/auction/api/accounts/bound_accounts.h"
#include "services/auction/api/accounts/unsettled.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/authorization.h"
#include "services/auction/api/bids/secret_bids.h"
#include "services/auction/api/cards/saved_card_json.h"
#include "services/auction/api/guests/guest_json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/object_response.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/attachments/people.h"
#include "services/auction/lot_json/sale_input.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/list_page.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

constexpr std::int64_t us_in_second = 1'000'000;

// ---- Fields of requests -------------------------------------------------------------------------

Digest read_digest(const json& value, const char* name) {
    const auto digest = digest_from_hex(value.is_string() ? value.get<std::string>() : "");
    if (!digest) throw bad_request(std::string(name) + " must be a SHA-256 of 64 hex digits");
    return *digest;
}

Digest digest_member(const json& object, const char* name) {
    return read_digest(object.value(name, json()), name);
}

// A whole number from 1 to `most`.
std::int64_t read_count(const json& object, const char* name, std::int64_t most,
                        std::int64_t otherwise) {
    const auto field = Fields(object).find(name);
    if (!field) return otherwise;
    if (field->value.is_number_integer() && field->value >= 1 && field->value <= most) {
        return field->value.get<std::int64_t>();
    }
    throw field->refusal(field->name + " must be from 1 to " + std::to_string(most));
}

// Only a link that `is_printed`, a sign-in slip or a recovery code, may last as long as a token.
std::int64_t read_link_lifetime_us(const json& object, bool is_printed) {
    const std::int64_t seconds =
        read_count(object, "lifetime_s", limits::max_token_seconds, limits::max_link_seconds);
    if (!is_printed && seconds > limits::max_link_seconds) {
        throw invalid_field("expires_at",
                            "expires_at must be at most 30 days from now, unless the link is for "
                            "a bidder's account");
    }
    return seconds * us_in_second;
}

std::int64_t read_token_lifetime_us(const json& object) {
    return read_count(object, "lifetime_s", limits::max_token_seconds, limits::max_token_seconds) *
           us_in_second;
}

// Unlike Field::named(), this has the same error for a value that is not a text.
template <class Value>
Value read_named(const Field& field, std::optional<Value> (*parse)(std::string_view),
                 const char* error) {
    if (!field.value.is_string()) throw field.refusal(error);
    return field.named(parse, error);
}

Role read_role(const Field& field) {
    return read_named(field, &parse_role,
                      "role must be bidder, seller, clerk, auditor or operator");
}

// The sale for which a poster is made if its request names none: the newest one that is not closed.
// 0 if there is none, or if there are several and each caps the poster's guests anyway.
SaleId sale_of_poster(const SaleTable& sales, const AccountRights& rights) {
    std::set<SaleId> ahead;
    for (const auto& [id, sale] : sales.all()) {
        if (sale.state != SaleState::closed && !sale.details.is_rehearsal) ahead.insert(id);
    }
    return ahead.empty() || (ahead.size() > 1 && rights.follows_sale) ? 0 : *ahead.rbegin();
}

// Of new accounts. `is_poster`: they are created by a link with several uses.
AccountRights read_rights(const json& object, const AuctionHouse& house, bool is_poster = false) {
    const SaleTable& sales = house.live().book().sales();
    const auto role = Fields(object).find("role");
    AccountRights rights{role ? read_role(*role) : Role::bidder,
                         read_limit_units(object.value("limit", json()))};
    rights.sale_id = sale_of_create(object);
    if (rights.sale_id != 0 && sales.find(rights.sale_id) == nullptr) {
        throw invalid_field("sale_id", no_sale_message);
    }
    rights.follows_sale = !object.contains("limit");
    if (is_poster && rights.role == Role::bidder && rights.limit_units != 0 &&
        !object.contains("sale_id")) {
        rights.sale_id = sale_of_poster(sales, rights);
    }
    return rights;
}

// `paddle` for one account, or `paddles`.
std::vector<std::string> read_paddles(const json& object, std::size_t count) {
    const auto one = Fields(object).find("paddle");
    const auto list = Fields(object).find("paddles");
    if (!one && !list) return {};
    if (!list && count == 1) return {read_paddle(one->value)};
    const std::string error = "give paddle for one account, or paddles with one for each";
    if (one) throw one->refusal(error);
    std::vector<std::string> paddles;
    for (const json& value : list->list(count, count, error)) {
        paddles.push_back(read_paddle(value, entry_path("paddles", paddles.size())));
    }
    return paddles;
}

// ---- Answers ------------------------------------------------------------------------------------

const char* name_of(CredentialKind kind) {
    switch (kind) {
        case CredentialKind::link: return "link";
        case CredentialKind::cookie: return "cookie";
        case CredentialKind::token: break;
    }
    return "token";
}

std::string text_of(CredentialId id) {
    std::string bytes;
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(id >> shift & 0xff);
    return to_hex(bytes);
}

// Answers with `render` if the command has succeeded.
Render on_success(std::function<Response(const Outcome&)> render) {
    return [render = std::move(render)](const Outcome& outcome) -> Response {
        if (outcome.code == OutcomeCode::accounts_changed) {
            Response response = render(outcome);
            response.headers.set("Gavel-Index", std::to_string(outcome.index));
            return response;
        }
        if (outcome.code == OutcomeCode::not_found) {
            return JSONResponse::error(404, "there is no such account or credential");
        }
        if (outcome.code == OutcomeCode::has_bids) {
            return JSONResponse::error(
                409,
                "this merged account has bids under two of its numbers on the same open lot: "
                "suspend the account and void its bids first");
        }
        if (outcome.code == OutcomeCode::ignored) {
            return JSONResponse::error(409, "the account is deleted, or the credential exists");
        }
        return answer_for(outcome, nullptr, 200, true);
    };
}

std::vector<AccountNumber> numbers_from(AccountNumber first, std::size_t count) {
    std::vector<AccountNumber> numbers(count);
    std::iota(numbers.begin(), numbers.end(), first);
    return numbers;
}

// The routes for accounts and credentials, which only other services may call. Requests and answers
// have the SHA-256 of a credential, never the secret. Only the owner of the log answers, since
// other nodes may not know yet that a credential was revoked.
class AccountsHandler : public SubjectHandler {
  public:
    explicit AccountsHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/caller", internal(AnsweredBy::leader), &AccountsHandler::get_caller);
        route("GET", "/caller/last_known", internal(AnsweredBy::any_node),
              &AccountsHandler::get_last_known_caller);
        route("GET", "/maximums", internal(AnsweredBy::any_node), &AccountsHandler::list_maximums);
        route("GET", "/accounts", internal(AnsweredBy::leader), &AccountsHandler::list_accounts);
        route("POST", "/accounts", internal(AnsweredBy::leader), &AccountsHandler::create_accounts);
        route("GET", "/accounts/<account>", internal(AnsweredBy::leader),
              &AccountsHandler::get_account);
        route("GET", "/accounts/<account>/unsettled", internal(AnsweredBy::leader),
              &AccountsHandler::get_unsettled);
        route("PATCH", "/accounts/<account>", internal(AnsweredBy::leader),
              &AccountsHandler::set_account);
        route("POST", "/accounts/<account>/merge", internal(AnsweredBy::leader),
              &AccountsHandler::merge_account);
        route("DELETE", "/accounts/<account>/credentials", internal(AnsweredBy::leader),
              &AccountsHandler::revoke_all);
        route("GET", "/merges", internal(AnsweredBy::any_node), &AccountsHandler::list_merges);
        route("GET", "/credentials", internal(AnsweredBy::leader),
              &AccountsHandler::list_credentials);
        route("POST", "/credentials", internal(AnsweredBy::leader),
              &AccountsHandler::add_credential);
        route("DELETE", "/credentials/<id>", internal(AnsweredBy::leader),
              &AccountsHandler::revoke_credential);
        route("POST", "/links/check", internal(AnsweredBy::leader), &AccountsHandler::check_link);
        route("POST", "/links/redeem", internal(AnsweredBy::leader), &AccountsHandler::redeem_link);
    }

  private:
    // Throws HTTPError 401 unless a service asks, and 503 if this node does not own the log.
    void check(const JSONRequest& request) const {
        require_from_service(request);
        if (house_.not_caught_up() == SubmitError::none) return;
        throw HTTPError(503, "this node's list of accounts may be out of date, try again",
                        {{"Retry-After", "1"}});
    }

    CallingAccount checked_caller(const JSONRequest& request) const {
        check(request);
        return caller_of(request);
    }

    // Throws HTTPError 404 for another number than that of an account.
    AccountNumber number_in_path(const JSONRequest& request) const {
        const auto number = parse_account(request.path_parameter("account"));
        if (!number || *number == house_account || accounts().find(*number) == nullptr) {
            throw HTTPError(404, "there is no such account");
        }
        return *number;
    }

    // ---- Reading --------------------------------------------------------------------------------

    // Adds the members of the account's JSON object, except its number.
    void add_members(JSONMembers& members, AccountNumber number, Role role,
                     const Commitments& sums) const {
        const Account& account = *accounts().find(number);
        members.text("role", to_string(role));
        members.text("state", to_string(account.state));
        append_limit(members, account.rights.units_outside_sales());
        if (account.rights.sale_id != 0) {
            members.text("limit_sale_id", std::to_string(account.rights.sale_id));
        }
        if (account.was_staff) members.flag("former_staff", true);
        members.text_or_null("paddle", accounts().paddle_of(number));
        if (accounts().is_merged(number)) {
            members.begin("merged_into") += std::to_string(accounts().holder_of(number));
        } else if (const auto merged = accounts().merged_of(number); !merged.empty()) {
            members.begin("merged") += json_text(json(merged));
        }
        if (std::ranges::all_of(sums.sums(), is_released, &Commitments::Sum::scope)) return;
        JSONList list = members.list("commitments");
        for (const auto& [scope, units] : sums.sums()) {
            if (is_released(scope)) continue;
            JSONObject sum = list.object();
            if (is_sale(scope)) sum.text("sale_id", std::to_string(scope));
            if (!is_sale(scope)) sum.text("currency", currency_of_scope(scope));
            sum.money("committed", {units});
        }
    }

    // Maximums and sealed bids count only in the sums of get_caller().
    void add_account(JSONMembers& out, AccountNumber number, const Commitments& public_sums) const {
        out.begin("number") += std::to_string(number);
        add_members(out, number, accounts().find(number)->rights.role, public_sums);
    }

    // The members of one account's object, without its braces.
    std::string account_members(AccountNumber number) const {
        std::string text;
        JSONMembers members(text);
        add_account(members, number, book().public_commitments({number}).front());
        return text;
    }

    Response account_response(AccountNumber number) const {
        return object_response(200, [&](JSONObject& out) { out.members(account_members(number)); });
    }

    // Adds the list `accounts`. REQUIRES: they exist, and ascend
    void add_accounts(JSONMembers& out, const std::vector<AccountNumber>& numbers) const {
        const auto sums = book().public_commitments(numbers);
        JSONList list = out.list("accounts");
        for (std::size_t i = 0; i < numbers.size(); ++i) {
            JSONObject account = list.object();
            add_account(account, numbers[i], sums[i]);
        }
    }

    void append_caller(std::string& body, const CallingAccount& caller, bool with_bids) const {
        JSONObject out(body);
        out.text("access", to_string(submitter_.mode()));
        if (!caller.role) return out.null("account");
        const Account& account = *accounts().find(caller.number);
        out.begin("account") += std::to_string(caller.number);
        const std::vector<SecretBids> secrets =
            with_bids ? secret_bids_of(book(), caller.number) : std::vector<SecretBids>();
        const Commitments sums =
            with_bids ? commitments_for(caller, secrets, book()) : Commitments();
        add_members(out, caller.number, *caller.role, sums);
        add_secret_bids(out, secrets);
        append_own_entries(body, book(), caller.number);
        add_own_card(out, book(), caller, people_);
        if (caller.is_from_code) out.flag("from_code", true);
        if (caller.origin != 0) out.begin("origin") += std::to_string(caller.origin);
        if (caller.has_token) out.flag("has_token", true);
        if (account.is_consignor) out.flag("is_consignor", true);
        if (caller.role != account.rights.role) out.flag("for_bidding", true);
    }

    Response get_caller(const JSONRequest& request) {
        const CallingAccount caller = checked_caller(request);
        std::string body;
        append_caller(body, caller, request.query("bids") != "0");
        Response answer = JSONResponse::rendered(200, std::move(body));
        for (const auto& [name, value] : account_headers(caller)) answer.headers.set(name, value);
        return answer;
    }

    // From this node's accounts, which may be out of date. It opens only the state of the servers.
    Response get_last_known_caller(const JSONRequest& request) {
        require_from_service(request);
        const CallingAccount caller = caller_of(request);
        return object_response(200, [&](JSONObject& out) {
            if (caller.role) out.text("role", to_string(*caller.role));
            out.text("state", to_string(caller.state));
        });
    }

    // Of the free name in `?bidder=`.
    Response list_maximums(const JSONRequest& request) {
        require_from_service(request);
        const std::string name = normalize_input(request.query("bidder").value_or(""));
        if (name.empty() || name.size() > limits::max_bidder_bytes || name.starts_with('#')) {
            throw invalid_field("bidder", "bidder must be a name without an account");
        }
        return object_response(200, [&](JSONObject& out) {
            add_secret_bids(out, maximums_of_name(book(), name, submitter_.mode()));
        });
    }

    Response list_accounts(const JSONRequest& request) {
        const CallingAccount caller = checked_caller(request);
        require(submitter_.mode(), Right::desk, caller, Relation::other);
        const AccountNumber last = accounts().last();
        const auto page = [&](const std::vector<AccountNumber>& numbers, const std::string& next) {
            return object_response(200, [&](JSONObject& out) {
                add_accounts(out, numbers);
                out.begin("next") += next;
            });
        };
        if (const auto paddle = request.query("paddle")) {
            const AccountNumber found =
                accounts().holder_of(accounts().with_paddle(normalize_name(*paddle)));
            return page(numbers_from(found, found == house_account ? 0 : 1), "null");
        }
        if (const auto text = request.query("numbers")) {
            const auto named = read_account_numbers(*text, "numbers must be accounts");
            const std::set<AccountNumber> wanted(named.begin(), named.end());
            return page({wanted.upper_bound(house_account), wanted.upper_bound(last)}, "null");
        }
        const auto after = request.query_number("after", last).value_or(0);
        const auto limit = request.query_number("limit", limits::max_account_page)
                               .value_or(limits::max_account_page);
        const auto numbers =
            numbers_from(after + 1, std::min(std::max<std::uint64_t>(limit, 1), last - after));
        const bool is_end = after + numbers.size() == last;
        return page(numbers, is_end ? "null" : std::to_string(numbers.back()));
    }

    // With `?business=1` the answer has `has_open_business`.
    Task<Response> get_account(JSONRequest request) {
        const CallingAccount caller = checked_caller(request);
        const AccountNumber number = number_in_path(request);
        const bool is_own = number == caller.number;
        require(submitter_.mode(),
                caller.role == Role::clerk && !is_own ? Right::desk : Right::credentials, caller,
                is_own ? Relation::self : Relation::other);
        const std::string account = account_members(number);
        std::optional<bool> has_business;
        if (request.query("business") == "1")
            has_business = co_await has_open_business(house_, number);
        co_return object_response(200, [&](JSONObject& out) {
            out.members(account);
            if (has_business) out.flag("has_open_business", *has_business);
        });
    }

    Task<Response> get_unsettled(const JSONRequest& request) {
        const CallingAccount caller = checked_caller(request);
        const AccountNumber number = number_in_path(request);
        require(submitter_.mode(), Right::credentials, caller,
                number == caller.number ? Relation::self : Relation::other);
        return unsettled_response(&house_, number);
    }

    // Those of house_account are the links that create accounts, and those to accounts of the
    // staff. Clerks get the links that they could have made. `?kind=` selects one kind.
    Response list_credentials(const JSONRequest& request) {
        const CallingAccount caller = checked_caller(request);
        const auto number = read_account_query(request, accounts().last()).value_or(caller.number);
        const bool by_clerk = caller.role == Role::clerk && number == house_account;
        require(submitter_.mode(), by_clerk ? Right::desk : Right::credentials, caller,
                number == caller.number ? Relation::self : Relation::other);
        ListPage page(request);
        const auto kind = request.query("kind");
        std::vector<const Credential*> all;
        const Account& account = *accounts().find(number);
        for (const CredentialId id : account.credentials) {
            const Credential& credential = *accounts().find_credential(id);
            if (by_clerk && credential.rights.role != Role::bidder) continue;
            if (!kind || *kind == name_of(credential.kind)) all.push_back(&credential);
        }
        if (number == house_account && !by_clerk) {
            accounts().each_credential([&](const Credential& credential) {
                const bool is_link_to_account =
                    credential.kind == CredentialKind::link && credential.account != house_account;
                const Account* const holder =
                    is_link_to_account ? accounts().find(credential.account) : nullptr;
                if (holder != nullptr && is_staff(holder->rights.role)) {
                    all.push_back(&credential);
                }
            });
        }
        const auto key_of = [](const Credential* one) {
            return list_key(one->created_us, id_of(one->sha256));
        };
        return page.answer(written_object([&](JSONObject& out) {
            JSONList list = out.list("credentials");
            for (const Credential* const credential : page.select(std::move(all), key_of)) {
                append(list.next(), *credential, *accounts().find(credential->account));
            }
        }));
    }

    void append(std::string& list, const Credential& credential, const Account& holder) const {
        const PublicClock& clock = book().public_clock();
        JSONObject members(list);
        members.text("id", text_of(id_of(credential.sha256)));
        members.text("kind", name_of(credential.kind));
        members.time("created_at", clock.at(credential.created_us));
        members.time("expires_at", clock.at(credential.expires_us));
        members.number("uses", credential.uses);
        if (credential.kind != CredentialKind::link) return;
        const bool creates_accounts = credential.account == house_account;
        const AccountRights& rights = creates_accounts ? credential.rights : holder.rights;
        members.text("role", to_string(rights.role));
        append_limit(members, rights.limit_units);
        if (rights.follows_sale) members.flag("limit_by_sale", true);
        if (rights.sale_id != 0) members.text("sale_id", std::to_string(rights.sale_id));
        members.begin("maker") +=
            credential.maker == house_account ? "null" : std::to_string(credential.maker);
        if (!creates_accounts) members.begin("account") += std::to_string(credential.account);
    }

    // ---- Accounts -------------------------------------------------------------------------------

    void create_accounts(const JSONRequest& request, const Responder& respond) {
        check(request);
        const json& object = request.object();
        CreateAccounts create;
        create.rights = read_rights(object, house_);
        if (const auto links = Fields(object).find("links")) {
            if (!links->value.is_array()) throw bad_request("links must be a list");
            for (const auto& link : links->value)
                create.links.push_back(read_digest(link, "a link"));
        }
        create.count = static_cast<std::uint32_t>(
            read_count(object, "count", limits::max_new_accounts,
                       std::max<std::int64_t>(1, static_cast<std::int64_t>(create.links.size()))));
        if (!create.links.empty() && create.links.size() != create.count) {
            throw bad_request("links must have one link for each account");
        }
        create.paddles = read_paddles(object, create.count);
        create.lifetime_us = read_link_lifetime_us(object, create.rights.role == Role::bidder);
        const auto render = [this, count = create.count](const Outcome& outcome) {
            return object_response(201, [&](JSONObject& out) {
                add_accounts(out, numbers_from(outcome.account, count));
            });
        };
        const bool has_list = Fields(object).find("paddles").has_value();
        const auto answer = [has_list, created = on_success(render)](const Outcome& outcome) {
            Response response = created(outcome);
            if (has_list && outcome.code == OutcomeCode::paddle_taken) {
                response.headers.set(param_header, "paddles");
            }
            return response;
        };
        submitter_.submit(request, std::move(create), answer, respond);
    }

    Task<Response> set_account(JSONRequest request) {
        const CallingAccount caller = checked_caller(request);
        const json& object = request.object();
        SetAccount change{number_in_path(request)};
        if (const auto role = Fields(object).find("role")) change.role = read_role(*role);
        if (const auto state = Fields(object).find("state")) {
            change.state = read_named(*state, &parse_account_state,
                                      "state must be active, suspended or deleted");
        }
        if (object.contains("limit")) change.limit_units = read_limit_units(object["limit"]);
        if (object.contains("paddle")) change.paddle = read_paddle(object["paddle"]);
        const bool deletes = change.state == AccountState::deleted;
        if (deletes && accounts().find(change.account)->state == AccountState::deleted) {
            // The caller repeats the deletion because the name was not erased.
            require(submitter_.mode(), Right::credentials, caller, Relation::other);
            co_return account_response(change.account);
        }
        if (caller.number == change.account) check_own_change(change, caller);
        const Render render = render_account();
        if (!deletes) co_return co_await submitter_.submit(request, change, render);
        if (caller.number == change.account && !is_active_operator(change.account)) {
            bool is_bound = has_recent_stake(book(), change.account);
            if (!is_bound) is_bound = co_await has_open_business(house_, change.account);
            if (is_bound) {
                throw HTTPError({409, "account_bound"},
                                "an account cannot be deleted while it sells a lot, may win one, "
                                "owes money, has a credit or holds an unpaid order, or within 30 "
                                "days after it has won; ask an operator");
            }
        }
        if (request.query("force") != "1" && !accounts().is_merged(change.account)) {
            require(submitter_.mode(), Right::credentials, caller,
                    caller.number == change.account ? Relation::self : Relation::other);
            co_await require_settled(&house_, change.account);
        }
        co_return co_await submitter_.submit(request, change, render);
    }

    Render render_account() const {
        return on_success(
            [this](const Outcome& outcome) { return account_response(outcome.account); });
    }

    // For the streams of gateways: pairs of a merged account and its holder.
    Response list_merges(const JSONRequest& request) {
        require_from_service(request);
        json pairs = json::array();
        for (const auto& [merged, holder] : accounts().merged_into()) {
            pairs.push_back({merged, holder});
        }
        return JSONResponse(200, {{"merges", std::move(pairs)}});
    }

    Task<Response> merge_account(JSONRequest request) {
        const CallingAccount caller = checked_caller(request);
        require(submitter_.mode(), Right::desk, caller, Relation::other);
        const AccountNumber number = number_in_path(request);
        const auto into = account_in_json(request.object().value("into", json()));
        if (!into || *into == number) {
            throw invalid_field("into", "into must be the number of another account");
        }
        const MergeAccounts both{number, *into};
        Response merged = co_await submitter_.submit(request, both, render_account());
        if (merged.status != 200) co_return merged;
        const People::Change move_person{.account = both.into, .patch = {}, .is_merge = true};
        co_await people_.change(move_person);
        co_return merged;
    }

    // Throws HTTPError 409 if the house would have no operator.
    void check_own_change(const SetAccount& change, const CallingAccount& caller) const {
        const bool deletes = change.state == AccountState::deleted;
        if (deletes && caller.role != accounts().find(change.account)->rights.role) {
            throw HTTPError(403, "this session is for bidding only: sign in again");
        }
        if (!is_active_operator(change.account)) return;
        const bool remains = change.role.value_or(Role::manager) == Role::manager &&
                             change.state.value_or(AccountState::active) == AccountState::active;
        if (remains) return;
        for (AccountNumber other = 1; other <= accounts().last(); ++other) {
            if (other != change.account && is_active_operator(other)) return;
        }
        throw HTTPError({409, "last_operator"},
                        "you are the only operator: make another account an operator first");
    }

    bool is_active_operator(AccountNumber number) const {
        return accounts().find(number)->is_active_operator();
    }

    // ---- Credentials ----------------------------------------------------------------------------

    // A link that follows from this proof of a person's identity (accounts::proved()) gives only a
    // bidder's rights.
    bool is_weak(const std::string& proof, AccountNumber number) const {
        const Account* const account = accounts().find(number);
        if (proof.empty() || proof == "passkey" || number == house_account || account == nullptr) {
            return false;
        }
        if (proof == "message") return true;
        return is_staff(account->rights.role) &&
               profile_field(book().settings(), "staff_sign_in") == "passkey";
    }

    // AddCredential::if_revocations for a link that follows a proof for this account. If that is a
    // merged one, the link goes to its holder, which has a count of its own.
    std::optional<std::uint32_t> revocations_at_proof(const json& object,
                                                      AccountNumber number) const {
        const auto count = Fields(object).find("revocations");
        const Account* const account = accounts().find(number);
        if (!count || account == nullptr) return std::nullopt;
        if (count->value != account->revocations) {
            throw HTTPError({410, "link_used"}, used_link_message);
        }
        return accounts().find(accounts().holder_of(number))->revocations;
    }

    // Unlike CallingAccount::is_proved, this does not depend on the account's present card.
    bool is_proved(const CallingAccount& caller) const {
        return accounts().find_credential(caller.credential)->is_proved;
    }

    void add_credential(const JSONRequest& request, const Responder& respond) {
        const CallingAccount caller = checked_caller(request);
        const json& object = request.object();
        AddCredential add;
        add.sha256 = digest_member(object, "sha256");
        const std::string kind = text_member(object, "kind");
        if (kind != "link" && kind != "token") throw bad_request("kind must be link or token");
        const bool is_link = kind == "link";
        add.kind = is_link ? CredentialKind::link : CredentialKind::token;
        if (const auto account = Fields(object).find("account")) {
            add.account = accounts().holder_of(account->account());
            add.if_revocations = revocations_at_proof(object, account->account());
        }
        if (add.account == house_account) {
            if (!is_link) throw bad_request("a token needs an account");
            add.uses =
                static_cast<std::uint32_t>(read_count(object, "uses", limits::max_link_uses, 1));
            add.rights = read_rights(object, house_, add.uses > 1);
        }
        const bool is_recovery = caller.role == Role::manager && add.account == caller.number &&
                                 add.account != house_account;
        const Account* const account = accounts().find(add.account);
        const bool is_slip = account != nullptr && account->rights.role == Role::bidder &&
                             add.account != caller.number;
        add.lifetime_us = is_link ? read_link_lifetime_us(object, is_recovery || is_slip)
                                  : read_token_lifetime_us(object);
        add.replaces_links = is_link && add.account != house_account &&
                             object.value("replaces_links", json()) == true;
        add.is_for_bidding =
            caller.is_for_bidding || is_weak(text_member(object, "proof"), add.account);
        // The house makes a link after a proof, and a session passes its own on to further devices.
        add.is_from_code = caller.is_from_code || text_member(object, "proof") == "code";
        add.is_proved =
            !add.is_from_code &&
            (caller.number == house_account ? !text_member(object, "proof").empty()
                                            : is_proved(caller) && add.account == caller.number);
        add.origin = caller.number == house_account ? object.value("origin", std::uint64_t{0})
                                                    : caller.origin;
        const auto render = [id = id_of(add.sha256)](const Outcome&) {
            return JSONResponse(201, {{"id", text_of(id)}});
        };
        submitter_.submit(request, add, on_success(render), respond);
    }

    void revoke_credential(const JSONRequest& request, const Responder& respond) {
        check(request);
        const auto id = request.path_parameter("id");
        const auto number = parse_number<CredentialId, 16>(id);
        const Credential* const credential = number ? accounts().find_credential(*number) : nullptr;
        // The first request may have revoked it.
        if (credential == nullptr && request.header(repeat_header)) {
            Response done = no_content();
            done.may_be_outdated = true;  // a newer leader may have the credential
            return respond(std::move(done));
        }
        if (credential == nullptr || text_of(*number) != id) {
            throw HTTPError(404, "there is no such credential");
        }
        submitter_.submit(request, RevokeCredentials{credential->account, *number},
                          on_success([](const Outcome&) { return no_content(); }), respond);
    }

    void revoke_all(const JSONRequest& request, const Responder& respond) {
        check(request);
        submitter_.submit(request, RevokeCredentials{number_in_path(request)},
                          on_success([](const Outcome&) { return no_content(); }), respond);
    }

    Response check_link(const JSONRequest& request) {
        check(request);
        const Credential* const link =
            accounts().find(digest_member(request.object(), "link"), house_.clock().now_us());
        if (link == nullptr || link->kind != CredentialKind::link) {
            return JSONResponse::error({410, "link_used"}, used_link_message);
        }
        if (request.object().value("with_name", json()) != true) return no_content();
        Role role = link->account == house_account ? link->rights.role
                                                   : accounts().find(link->account)->rights.role;
        if (link->is_limited(role)) role = Role::bidder;
        return JSONResponse(200, {{"name", people_.of(link->account).value("name", json())},
                                  {"role", to_string(role)}});
    }

    void redeem_link(const JSONRequest& request, const Responder& respond) {
        check(request);
        const json& object = request.object();
        const RedeemLink redeem{digest_member(object, "link"), digest_member(object, "cookie")};
        const auto render = [this, id = id_of(redeem.cookie)](const Outcome& outcome) {
            const Credential* const cookie = accounts().find_credential(id);
            const Role own = accounts().find(outcome.account)->rights.role;
            const Role role = cookie != nullptr && cookie->is_limited(own) ? Role::bidder : own;
            return JSONResponse(201, {{"account", outcome.account}, {"role", to_string(role)}});
        };
        const Render answer = on_success(render);
        // Anybody can send such requests, so those without effect must not fill the log.
        if (auto known = accounts().known_outcome(redeem, house_.clock().now_us())) {
            known->index = book().last_index();
            return respond(answer(*known));
        }
        submitter_.submit(request, redeem, answer, respond);
    }

    const AccountTable& accounts() const { return book().accounts(); }
};

}  // namespace

std::unique_ptr<SubjectHandler> accounts_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<AccountsHandler>(parts);
}

}  // namespace gavel::auction
