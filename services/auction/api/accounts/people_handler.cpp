#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "common/http/piece_stream.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/settings/house_profile.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/api/tickets/companion_erasure.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

namespace gavel::auction {
namespace {

// The people behind accounts (attachments/people.h), for other services. The owner of the log
// answers. An answer about one of them is {account, person, record, revocations, generation, role}.
//
//     GET /people?numbers=1,2      {people: {1: {name, email, quiet}}}; with `public=1` only those
//                                  who have bid or sold
//     GET /people/N                401 if the request has a credential that has ended
//     POST /people/find            {identity}; {account: null} if it is nobody's
//     POST /people                 {identity, patch}: finds the identity's account, or creates one
//     PATCH /people/N              {patch, if_record?, if_revocations?}
//     DELETE /people/N             204 once this node has erased the record of a deleted account
//     POST /people/N/links         {link, cookie, revocations, lifetime_us}: uses a mailed link
//     GET /people/records          all records, for backups
//     GET /people/state            {awaits_older}, during an upgrade from release 0.2
//     POST /people/older           {people: {1: {…}}} from its file; without people: that was all
class PeopleHandler : public SubjectHandler {
  public:
    explicit PeopleHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/people", internal(AnsweredBy::confirmed_leader), &PeopleHandler::list);
        route("POST", "/people", internal(AnsweredBy::confirmed_leader), &PeopleHandler::sign_up);
        route("GET", "/people/state", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::read_state);
        route("GET", "/people/records", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::send_records);
        route("POST", "/people/find", internal(AnsweredBy::confirmed_leader), &PeopleHandler::find);
        route("POST", "/people/older", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::add_older);
        route("GET", "/people/<account>", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::read);
        route("PATCH", "/people/<account>", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::change);
        route("DELETE", "/people/<account>", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::await_erasure);
        route("PUT", "/people/<account>/email", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::correct_email);
        route("POST", "/people/<account>/links", internal(AnsweredBy::confirmed_leader),
              &PeopleHandler::use_link);
        router().decorate_all(std::bind_front(&PeopleHandler::admit, this));
    }

  private:
    using json = nlohmann::json;

    void admit(const JSONRequest& request, const Responder& respond,
               const Router::Route& next) const {
        require_from_service(request);
        // A single node stops leading when its disk is full. It must still serve reads, so that its
        // people can be backed up.
        const bool reads_only_copy =
            is_read(request.method()) && house_.is_current() && !house_.has_replicas();
        const auto missing = reads_only_copy ? SubmitError::none : house_.not_caught_up();
        if (missing != SubmitError::none) return respond(answer_for(missing));
        next.answer(request, respond);
    }

    AccountNumber account_in(const JSONRequest& request) const {
        const auto number = parse_id(request.path_parameter("account"));
        if (!number || *number == house_account || book().accounts().find(*number) == nullptr) {
            throw HTTPError(404, "account not found");
        }
        return *number;
    }

    Response describe(AccountNumber number) const {
        const Account& account = *book().accounts().find(number);
        const auto& generations = book().generations();
        return JSONResponse(
            200, {{"account", number},
                  {"person", people_.joined(number)},
                  {"record", to_hex(bytes_of(account.record))},
                  {"is_lost", account.state != AccountState::deleted && account.has_record() &&
                                  attachments_.record_of(number).empty()},
                  {"merged", book().accounts().merged_of(number)},
                  {"revocations", account.revocations},
                  {"generation", generations.empty() ? "" : generations.rbegin()->second},
                  {"role", to_string(account.rights.role)}});
    }

    // ---- Reading --------------------------------------------------------------------------------

    Response read_state(const JSONRequest&) {
        return JSONResponse(200, {{"awaits_older", book().accounts().awaits_people()}});
    }

    Task<Response> read(JSONRequest request) {
        AccountNumber number = account_in(request);
        if (request.query("holder") == "1") number = book().accounts().holder_of(number);
        if (attachments_.lacks_record_of(number)) co_await people_.require_complete();
        const auto& credential = request.caller().credential;
        if (credential && book().accounts().find(*credential, house_.clock().now_us()) == nullptr) {
            throw unauthorized(signed_out_message, {401, "unknown_credential"});
        }
        co_return describe(number);
    }

    Task<Response> find(JSONRequest request) {
        const std::string identity = text_member(request.object(), "identity");
        co_await people_.require_complete();
        if (const auto owner = people_.owner_of(identity)) co_return describe(*owner);
        const json nobody{{"account", nullptr}};
        co_return JSONResponse(200, nobody);
    }

    bool has_public_name(AccountNumber number) const {
        const AccountTable& accounts = book().accounts();
        const Account& account = *accounts.find(number);
        if (accounts.find(accounts.holder_of(number))->is_consignor) return false;
        const auto& sales = book().sales().all();
        const auto approves = [&](const auto& sale) {
            return is_approved(sale.second, accounts, number);
        };
        return account.is_public ||
               (account.is_public_if_approved && std::any_of(sales.begin(), sales.end(), approves));
    }

    Task<Response> list(JSONRequest request) {
        const auto numbers =
            read_account_numbers(request.query("numbers").value_or(""), "numbers must be accounts");
        const auto is_missing = [this](AccountNumber number) {
            return attachments_.lacks_record_of(book().accounts().holder_of(number));
        };
        if (std::ranges::any_of(numbers, is_missing)) co_await people_.require_complete();
        co_return summaries(numbers, request.query("public") == "1");
    }

    Response summaries(const std::vector<AccountNumber>& numbers, bool only_public) const {
        auto found = json::object();
        const bool hides_all =
            only_public && profile_field(book().settings(), "bidder_names") == "hidden";
        for (const AccountNumber number : numbers) {
            const AccountNumber holder = book().accounts().holder_of(number);
            if (hides_all || attachments_.record_of(holder).empty()) continue;
            if (only_public && !has_public_name(number)) continue;
            const std::string key = std::to_string(number);
            const json person = people_.joined(holder);
            found[key] = summary_of_person(person);
            const std::string email = email_of(person, key);
            if (!email.empty()) found[key]["email"] = email;
            if (is_from_desk(person, email)) found[key]["email_from_desk"] = true;
        }
        return JSONResponse(200, {{"people", std::move(found)}});
    }

    Task<Response> send_records(JSONRequest) {
        co_await people_.require_complete();
        const auto lines = std::make_shared<std::string>();
        for (AccountNumber number = 1; number <= book().accounts().last(); ++number) {
            const std::string_view record = attachments_.record_of(number);
            if (!record.empty()) (*lines += record) += '\n';
        }
        const auto next = [lines, sent = std::size_t{0}](std::string& out) mutable {
            out = lines->substr(sent, limits::response_piece_bytes);
            sent += out.size();
            return sent < lines->size() ? Piece::more : Piece::last;
        };
        Response response = response_in_pieces(house_.scheduler(), "text/plain", next);
        response.headers.set("Gavel-Index", std::to_string(book().last_index()));
        if (const std::size_t lost = attachments_.lost_records()) {
            response.headers.set("Gavel-Lost", std::to_string(lost));
        }
        co_return response;
    }

    // ---- Writing --------------------------------------------------------------------------------

    static json object_in(const json& object, const char* name) {
        json member = object.value(name, json());
        if (!member.is_object()) throw bad_request(std::string(name) + " must be an object");
        return member;
    }

    Task<Response> submit(People::Change change) {
        const AccountNumber number = co_await people_.change(std::move(change));
        co_return describe(number);
    }

    Task<Response> sign_up(const JSONRequest& request) {
        People::Change change{house_account, object_in(request.object(), "patch"),
                              text_member(request.object(), "identity")};
        const auto identities = identities_of(change.patch);
        if (std::find(identities.begin(), identities.end(), change.identity) == identities.end()) {
            throw bad_request("identity must be one of the new person");
        }
        // Refuse a link that was already used. Otherwise it could bring back an address that has
        // been erased since.
        if (const json use = request.object().value("use", json()); use.is_object()) {
            const auto known = book().accounts().known_outcome(UseMailedLink{
                .link = digest_from_hex(text_member(use, "link")).value_or(Digest()),
                .cookie = digest_from_hex(text_member(use, "cookie")).value_or(Digest())});
            if (known && known->code == OutcomeCode::link_used) {
                throw HTTPError({410, "link_used"}, used_link_message);
            }
        }
        return submit(std::move(change));
    }

    Task<Response> change(const JSONRequest& request) {
        const json& object = request.object();
        People::Change wanted{account_in(request), object_in(object, "patch")};
        wanted.if_record = digest_from_hex(text_member(object, "if_record"));
        if (const json count = object.value("if_revocations", json()); count.is_number_unsigned()) {
            wanted.if_revocations = count.get<std::uint32_t>();
        }
        return submit(std::move(wanted));
    }

    // An interrupted merge is completed first, because it has left the wrong address, or a passkey
    // of its reader, in the record of the merged account.
    Task<Response> correct_email(JSONRequest request) {
        const json& object = request.object();
        const AccountNumber number = account_in(request);
        const EmailCorrection correction{std::to_string(number), text_member(object, "wrong"),
                                         text_member(object, "right"), text_member(object, "key")};
        const People::Change merge{
            .account = book().accounts().holder_of(number), .patch = {}, .is_merge = true};
        const AccountNumber holder = co_await people_.change(merge);
        const People::Change corrected{.account = holder, .patch = {}, .correction = correction};
        co_return co_await submit(corrected);
    }

    Task<Response> add_older(JSONRequest request) {
        std::vector<People::Change> changes;
        const json older = object_in(request.object(), "people");
        for (const auto& [number, person] : older.items()) {
            const AccountNumber account = parse_id(number).value_or(house_account);
            if (account == house_account || !person.is_object()) {
                throw bad_request("people must have an object for each account");
            }
            changes.push_back({.account = account, .patch = person, .is_older = true});
        }
        if (changes.empty()) changes.push_back({.patch = {}, .ends_upgrade = true});
        // All changes are queued at once, so that they share entries of the log.
        std::vector<Task<AccountNumber>> queued;
        queued.reserve(changes.size());
        for (People::Change& one : changes) queued.push_back(people_.change(std::move(one)));
        for (const Task<AccountNumber>& one : queued) co_await one;
        co_return no_content();
    }

    Task<Response> await_erasure(JSONRequest request) {
        const AccountNumber number = account_in(request);
        const Account& account = *book().accounts().find(number);
        if (account.state != AccountState::deleted)
            throw HTTPError(409, "the account is not deleted");
        if (account.has_record()) {
            const People::Change erasure{.account = number, .patch = {}, .is_erasure = true};
            co_await people_.change(erasure);
        }
        co_await erase_seats_of_companion(&house_, &people_, number);
        const bool is_erased = co_await attachments_.disk().when_erased();
        if (is_erased) co_return no_content();
        co_return JSONResponse::unavailable(
            "the account is deleted, but its name is not erased yet");
    }

    void use_link(const JSONRequest& request, const Responder& respond) {
        const json& object = request.object();
        const auto link = digest_from_hex(text_member(object, "link"));
        const auto cookie = digest_from_hex(text_member(object, "cookie"));
        if (!link || !cookie) throw bad_request("link and cookie must be SHA-256");
        const std::int64_t lifetime_us = std::clamp<std::int64_t>(
            object.value("lifetime_us", std::int64_t{0}), 1, limits::max_link_seconds * 1'000'000);
        const UseMailedLink use{account_in(request), object.value("revocations", std::uint32_t{0}),
                                *link, *cookie, lifetime_us};
        const auto render = [](const Outcome& outcome) {
            return outcome.code == OutcomeCode::accounts_changed
                       ? no_content()
                       : answer_for(outcome, nullptr, 204, true);
        };
        // If the outcome is already known, nothing is logged. Otherwise anybody with a used link
        // could fill the log.
        if (const auto known = book().accounts().known_outcome(use)) return respond(render(*known));
        submitter_.submit({.is_house = true}, nullptr, use, render, respond);
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> people_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<PeopleHandler>(parts);
}

}  // namespace gavel::auction
