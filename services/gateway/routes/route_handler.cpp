#include "services/gateway/routes/route_handler.h"

#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "services/contract/api/unknown_names.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

// Returns a message such as "this is for operators and clerks only".
std::string refusal_of_others(const Roles& roles) {
    if (roles.has(Role::bidder)) return "your role is not allowed to make this request";
    std::vector<const char*> names;
    for (const auto& [role, name] :
         {std::pair(Role::manager, "operators"), std::pair(Role::clerk, "clerks"),
          std::pair(Role::auditor, "auditors"), std::pair(Role::seller, "sellers")}) {
        if (roles.has(role)) names.push_back(name);
    }
    std::string text = "this is for ";
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i > 0) text += i + 1 == names.size() ? " and " : ", ";
        text += names[i];
    }
    return text + " only";
}

// Throws HTTPError 401 or 403 unless `callers` admits the caller.
void check_caller(const Callers& callers, AccessMode access,
                  const std::optional<CallerAccount>& caller) {
    const bool needs_no_credential =
        callers.guests == Guests::always ||
        (callers.guests == Guests::in_open_mode && access == AccessMode::open);
    if (!caller) {
        if (needs_no_credential) return;
        throw unauthorized(account_needed_message);
    }
    if (caller->state != AccountState::active && !callers.suspended_too) {
        throw HTTPError({403, "suspended"}, suspended_message);
    }
    if (!needs_no_credential && !callers.roles.has(caller->role)) {
        throw HTTPError(403, refusal_of_others(callers.roles));
    }
}

std::vector<api::Ignored> ignored_names(const Route& row, const api::Operation* operation,
                                        const JSONRequest& request) {
    if (operation == nullptr) return {};
    const bool is_usual = row.body_check == Route::BodyCheck::usual;
    return api::check_names(*operation, request,
                            is_usual ? api::Checked::query_and_body : api::Checked::query);
}

}  // namespace

RouteHandler::RouteHandler(Scheduler& loop, std::vector<Route> routes, APIs apis,
                           const AccountLookup& lookup, AccessMode access,
                           RepetitionGuard* repetitions)
    : JSONRequestHandler("gateway"),
      loop_(loop),
      routes_(std::move(routes)),
      apis_(std::move(apis)),
      lookup_(lookup),
      access_(access),
      repetitions_(repetitions),
      deadline_(loop) {
    request_tasks().answer_unreadable_json_with(unreadable_message);
    for (const Route& row : routes_) {
        // Only the pages that show the document are missing from it.
        const api::Operation* const operation = api::find_operation(row.method, row.pattern);
        router().add(row.method, row.pattern, row.policy,
                     std::bind_front(&RouteHandler::answer, this, std::cref(row), operation));
    }
}

void RouteHandler::answer(const Route& row, const api::Operation* operation,
                          const JSONRequest& request, const Responder& respond) const {
    if (row.callers.needs_credential_first) require_credential(request);
    if (row.body_check == Route::BodyCheck::usual) limit_json_values(request);
    const bool needs_guard = !row.action.passes_key && operation != nullptr && operation->takes_key;
    const bool is_guarded = needs_guard && RepetitionGuard::has_key(request);
    const bool needs_no_check =
        row.callers.guests == Guests::always || row.callers.is_checked_by_auction_service;
    if (needs_no_check && !is_guarded && !row.action.task_with_check) {
        auto ignored = ignored_names(row, operation, request);
        if (ignored.empty()) return answer_unchecked(row.action, request, respond);
        return api::with_warnings(std::move(ignored), respond, [&](const Responder& warning) {
            answer_unchecked(row.action, request, warning);
        });
    }
    request_tasks().answer(
        request, respond, [this, &row, operation, is_guarded](const JSONRequest& own) {
            const bool begins_first = row.action.task_with_check && !is_guarded;
            return begins_first ? begin_and_check(&row, operation, own)
                                : check_and_run(&row, operation, own, is_guarded);
        });
}

void RouteHandler::answer_unchecked(const RouteAction& action, const JSONRequest& request,
                                    const Responder& respond) const {
    if (action.answer) return action.answer(apis_, request, respond);
    request_tasks().answer(request, respond, [this, &action](const JSONRequest& own) {
        return action.task(apis_, own);
    });
}

Task<Response> RouteHandler::check_and_run(const Route* row, const api::Operation* operation,
                                           JSONRequest request, bool is_guarded) const {
    const auto caller = co_await lookup_.find(request);
    // The guard responds to most repetitions itself. So the caller is checked also where the
    // auction service would do so, unless that service sees each repetition.
    const bool is_checked_later =
        is_guarded && row->callers.is_checked_by_auction_service && row->repetition.runs_action;
    if (!caller || !is_checked_later) check_caller(row->callers, access_, caller);
    // A caller whom the row does not admit learns that before the names are checked.
    auto ignored = ignored_names(*row, operation, request);
    const auto run_action = [this, caller](const RouteAction& action, const JSONRequest& attempt) {
        return run(&action, attempt, caller);
    };
    Task<Response> work = is_guarded ? repetitions_->answer(*row, request, run_action)
                                     : run_action(row->action, request);
    co_return co_await with_warnings(std::move(ignored), std::move(work));
}

Task<Response> RouteHandler::begin_and_check(const Route* row, const api::Operation* operation,
                                             JSONRequest request) const {
    const std::int64_t began_us = loop_.now_us();
    std::optional<Completion<std::optional<CallerAccount>>> admit;
    Task<Response> work = row->action.task_with_check(
        apis_, request,
        task_from<std::optional<CallerAccount>>([&](const auto& done) { admit.emplace(done); }));
    if (work.has_ended()) {
        // A field may be missing because its name is misspelt.
        Response refusal =
            co_await with_warnings(ignored_names(*row, operation, request), std::move(work));
        if (refusal.status < 400) throw std::logic_error("the action has not awaited its check");
        co_return refusal;
    }
    const auto caller = co_await lookup_.find(request);
    check_caller(row->callers, access_, caller);
    auto ignored = ignored_names(*row, operation, request);
    (*admit)(caller);
    co_return co_await with_warnings(std::move(ignored),
                                     in_time(row->action, std::move(work), began_us));
}

Task<Response> RouteHandler::run(const RouteAction* action, JSONRequest request,
                                 std::optional<CallerAccount> caller) const {
    if (action->answer) {
        const auto start = [&](const Responder& respond) {
            action->answer(apis_, request, respond);
        };
        co_return co_await response_of(start);
    }
    if (action->task) co_return co_await action->task(apis_, request);
    const std::int64_t began_us = loop_.now_us();
    Task<Response> work = action->task_with_check(apis_, request, ready(std::move(caller)));
    co_return co_await in_time(*action, std::move(work), began_us);
}

Task<Response> RouteHandler::in_time(const RouteAction& action, Task<Response> work,
                                     std::int64_t began_us) const {
    if (action.has_deadline) return deadline_.limit(std::move(work), began_us);
    return work;
}

void RouteHandler::require_credential(const JSONRequest& request) const {
    if (access_ == AccessMode::accounts && !request.caller().has_credential()) {
        throw unauthorized(account_needed_message);
    }
}

}  // namespace gavel::gateway
