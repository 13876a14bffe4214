#include "services/auction/api/settings/house_setup_handler.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/json_request_handler.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/attachments/people.h"
#include "services/auction/attachments/submit_task.h"
#include "services/auction/book/decisions/restores.h"
#include "services/contract/house_setup.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

constexpr std::size_t max_setup_sessions = 50;    // beyond this, the oldest loses its setup rights
constexpr std::size_t max_setup_bytes = 200'000;  // a longer body: 400
constexpr int setup_attempts = 20;                // while people change at the same time; then 503

// The routes by which other services read and change the settings of the house:
//
//     GET /house_setup                   a SetupState
//     PUT /house_setup                   takes the state that was read, with changes; 412 if its
//                                        revision is no longer the newest
//     PUT /house_setup/sessions/HASH     notes that this cookie came from a setup link
//     GET /house_setup/sessions/HASH     {is_setup_session}
//     GET /house_setup/progress          {index, closed_sales}, by which backups are scheduled
//     GET /house_setup/operators         {operators, addressed, restore_waiting}, for the mails
//                                        about problems; `addressed` has {email, language}
//
// A write gets 409 until all nodes know the format.
class HouseSetupHandler : public SubjectHandler {
  public:
    explicit HouseSetupHandler(const Parts& parts) : SubjectHandler(parts) {
        const RoutePolicy write = idempotent(internal(AnsweredBy::leader));
        route("GET", "/house_setup", internal(AnsweredBy::node_with_leader),
              &HouseSetupHandler::read);
        route("PUT", "/house_setup", write, &HouseSetupHandler::change);
        route("GET", "/house_setup/sessions/<sha256>", internal(AnsweredBy::confirmed_leader),
              &HouseSetupHandler::read_session);
        route("PUT", "/house_setup/sessions/<sha256>", write, &HouseSetupHandler::add_session);
        route("GET", "/house_setup/progress", internal(AnsweredBy::node_with_leader),
              &HouseSetupHandler::read_progress);
        route("GET", "/house_setup/operators", internal(AnsweredBy::any_node),
              &HouseSetupHandler::read_operators);
        router().decorate_all(
            [](const JSONRequest& request, const Responder& respond, const Router::Route& next) {
                require_from_service(request);
                next.answer(request, respond);
            });
    }

  private:
    // Edits a command that would change nothing, and returns the records that it then refers to.
    // Throws HTTPError.
    using Edit = std::function<std::vector<Attachment>(ChangeSetup&)>;

    SetupState state() const {
        if (auto known = attachments_.setup_state()) return std::move(*known);
        throw HTTPError(503, "the log is being read, try again", {{"Retry-After", "1"}});
    }

    static Digest session_in(const JSONRequest& request) {
        if (const auto sha256 = digest_from_hex(request.path_parameter("sha256"))) return *sha256;
        throw bad_request("a session must be a SHA-256 of 64 hex digits");
    }

    Response read(const JSONRequest&) { return JSONResponse(200, state().to_json()); }

    Response read_session(const JSONRequest& request) {
        const auto& sessions = book().accounts().setup_sessions();
        const bool is_listed = std::ranges::count(sessions, session_in(request)) > 0;
        return JSONResponse(200, {{"is_setup_session", is_listed}});
    }

    Response read_progress(const JSONRequest&) {
        const auto closed = std::ranges::count_if(book().sales().all(), [](const auto& entry) {
            return entry.second.state == SaleState::closed;
        });
        const bool is_durable = attachments_.setup_state().value_or(SetupState()).is_durable;
        // A node that still applies its log may not have reached the entry that begins a wait.
        return JSONResponse(200, {{"index", book().last_index()},
                                  {"closed_sales", closed},
                                  {"is_busy", is_busy()},
                                  {"needs_backups", is_durable && needs_backups(book())},
                                  {"people_version", book().accounts().people_version()},
                                  {"log_id", house_.is_current() ? house_.log_id() : ""},
                                  {"generations", book().generations()},
                                  {"restore_waiting", waits_for_operator(book())}});
    }

    bool is_busy() const {
        constexpr std::int64_t soon_us = 3'600'000'000;
        const auto due_us = book().next_due_us();
        if (due_us && book().public_clock().at(*due_us) < house_.host().wall_clock_us() + soon_us) {
            return true;
        }
        return std::ranges::any_of(book().sales().all(),
                                   [](const auto& entry) { return entry.second.on_block != 0; });
    }

    Response read_operators(const JSONRequest&) {
        std::vector<AccountNumber> operators;
        nlohmann::json addressed = nlohmann::json::array();
        for (AccountNumber number = 1; number <= book().accounts().last(); ++number) {
            if (!book().accounts().find(number)->is_active_operator()) continue;
            operators.push_back(number);
            const nlohmann::json person = people_.of(number);
            const std::string email = text_member(person, "email");
            if (email.empty()) continue;
            addressed.push_back({{"email", email}, {"language", text_member(person, "language")}});
        }
        return JSONResponse(200, {{"operators", operators},
                                  {"addressed", addressed},
                                  {"restore_waiting", book().last_restore().is_waiting}});
    }

    Task<Response> change(const JSONRequest& request) {
        if (request.body().size() > max_setup_bytes) throw bad_request("the settings are too long");
        SetupState wanted;
        try {
            wanted = SetupState::from_json(request.object());
        } catch (const nlohmann::json::exception&) {
            throw bad_request("the body must have the members that GET /house_setup returns");
        }
        const auto is_encoded = [](char c) { return c >= ' ' && c <= 'z'; };
        if (!std::ranges::all_of(wanted.sealed, is_encoded)) {
            throw bad_request("sealed must be words in base64url");
        }
        // A sender that has not received the secrets must not remove them, so "" keeps them.
        const auto edit = [this, wanted](ChangeSetup& command) -> std::vector<Attachment> {
            if (wanted.setup.revision != command.setup.revision) {
                throw HTTPError(412, "the settings have changed since");
            }
            command.setup = wanted.setup;
            ++command.setup.revision;
            if (wanted.sealed.empty() || wanted.sealed == state().sealed) return {};
            auto record = Attachment::of(record_of_secrets(command.version + 1, wanted.sealed));
            command.secrets = record.sha256;
            return {std::move(record)};
        };
        return store(edit);
    }

    Task<Response> add_session(const JSONRequest& request) {
        const auto edit = [this, added = session_in(request)](ChangeSetup& command) {
            std::vector<Digest>& sessions = command.sessions;
            std::erase(sessions, added);
            sessions.push_back(added);
            std::erase_if(sessions, [this](const Digest& cookie) {
                return book().accounts().find(cookie, book().time_us()) == nullptr;
            });
            if (sessions.size() > max_setup_sessions) sessions.erase(sessions.begin());
            return std::vector<Attachment>();
        };
        return store(edit);
    }

    Task<Response> store(Edit edit) {
        for (int attempt = 0;; ++attempt) {
            require_caught_up(house_);
            if (attempt == setup_attempts)
                co_return JSONResponse::unavailable("people keep changing");
            ChangeSetup command = present_setup();
            std::vector<Attachment> records = edit(command);
            if (command == present_setup()) co_return no_content();
            const bool is_stored = co_await attachments_.add(std::move(records));
            if (!is_stored) {
                co_return JSONResponse::unavailable(
                    "the settings could not be stored on enough disks");
            }
            const LogResult logged = co_await submit_command(house_, std::move(command));
            if (!logged.outcome) co_return answer_for(logged.error);
            if (logged.outcome->code != OutcomeCode::changed) co_return no_content();
            co_await next_turn(house_.scheduler());
        }
    }

    ChangeSetup present_setup() const {
        const AccountTable& accounts = book().accounts();
        return {accounts.people_version(), accounts.setup(), accounts.find(house_account)->record,
                accounts.setup_sessions()};
    }
};

}  // namespace

bool needs_backups(const AuctionBook& book) {
    return book.accounts().last() > 0 || !book.sales().all().empty();
}

std::unique_ptr<SubjectHandler> house_setup_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<HouseSetupHandler>(parts);
}

}  // namespace gavel::auction
