#include "services/gateway/routes/route_gate.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "services/contract/api/request_check.h"
#include "services/contract/bidder_tokens.h"
#include "services/gateway/requests/admission.h"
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
void check_caller(const Callers& callers, AccessMode access, const Caller& sender,
                  const std::optional<CallerAccount>& caller) {
    const bool needs_no_credential =
        callers.guests == Guests::always || (callers.guests == Guests::in_open_mode &&
                                             (access == AccessMode::open || !sender.name.empty()));
    if (!caller) {
        if (needs_no_credential) return;
        if (!sender.name.empty()) throw HTTPError(403, "a bidder's token does not have this right");
        throw unauthorized(account_needed_message);
    }
    if (caller->state != AccountState::active && !callers.suspended_too) {
        throw HTTPError({403, "suspended"}, suspended_message);
    }
    if (!needs_no_credential && !callers.roles.has(caller->role)) {
        throw HTTPError(403, refusal_of_others(callers.roles));
    }
}

std::vector<api::Ignored> check_fields(const api::Operation& operation, const RouteOptions& options,
                                       const JSONRequest& request) {
    if (options.checks_own_body) return api::check_request(operation, request, api::Checked::query);
    limit_json_values(request);
    return api::check_request(operation, request, api::Checked::query_and_body);
}

}  // namespace

RouteGate::RouteGate(Host& host, const AccountLookup& lookup, WritePath& writes, AccessMode access,
                     const std::string& cluster_secret)
    : loop_(host.loop()),
      lookup_(lookup),
      access_(access),
      deadline_(loop_),
      repetitions_(host, writes, cluster_secret),
      tasks_(*service_logger("gateway")) {
    tasks_.answer_unreadable_json_with(unreadable_message);
}

Router::Action RouteGate::before_task(const PublicRoute& route, RequestTasks::Handler handler,
                                      RouteOptions options) {
    return serve(route, std::move(handler), nullptr, std::move(options));
}

Router::Action RouteGate::before_callback(const PublicRoute& route, Router::Action handler,
                                          RouteOptions options) {
    RequestTasks::Handler task = [handler](const JSONRequest& request) {
        return response_of([&](const Responder& respond) { handler(request, respond); });
    };
    return serve(route, std::move(task), std::move(handler), std::move(options));
}

Router::Action RouteGate::serve(const PublicRoute& route, RequestTasks::Handler task,
                                Router::Action callback, RouteOptions options) {
    const api::Operation& operation = api::operation_at(route.method, route.pattern);
    served_.push_back({route, operation, std::move(task), std::move(callback), std::move(options),
                       operation.takes_key && !route.passes_key_to_log()});
    return std::bind_front(&RouteGate::answer, this, std::cref(served_.back()));
}

void RouteGate::answer(const Served& served, const JSONRequest& request, const Responder& respond) {
    const Callers& callers = served.route.callers;
    if (access_ != AccessMode::open && callers.guests != Guests::always &&
        request.caller().is_anonymous()) {
        const bool takes_token = access_ == AccessMode::tokens && served.route.takes_bidder_token;
        throw takes_token ? token_refusal(request.caller()) : unauthorized(account_needed_message);
    }
    const bool is_guarded = served.needs_guard && RepetitionGuard::has_key(request);
    if (callers.is_checked_by_gateway || is_guarded || !served.callback) {
        return tasks_.answer(request, respond, [this, &served, is_guarded](const JSONRequest& own) {
            return check_and_run(&served, own, is_guarded);
        });
    }
    auto ignored = check_fields(served.operation, served.options, request);
    if (ignored.empty()) return served.callback(request, respond);
    api::with_warnings(std::move(ignored), respond,
                       [&](const Responder& warning) { served.callback(request, warning); });
}

Task<Response> RouteGate::check_and_run(const Served* served, JSONRequest request,
                                        bool is_guarded) {
    const Callers& callers = served->route.callers;
    const Repetition& repetition = served->options.repetition;
    if (callers.is_checked_by_gateway || is_guarded) {
        const auto admission = std::make_shared<Admission>();
        admission->began_us = loop_.now_us();
        admission->caller = co_await lookup_.find(request);
        // The guard responds to most repetitions itself. So the caller is checked also where the
        // auction service would do so, unless that service sees each repetition.
        if (callers.is_checked_by_gateway || !repetition.runs_action || !admission->caller) {
            check_caller(callers, access_, request.caller(), admission->caller);
        }
        request.set_context(admission);
    }
    auto ignored = check_fields(served->operation, served->options, request);
    Task<Response> work =
        is_guarded ? repetitions_.answer(request, std::bind_front(&RouteGate::run, this, served),
                                         repetition)
                   : run(served, request);
    co_return co_await with_warnings(std::move(ignored), std::move(work));
}

Task<Response> RouteGate::run(const Served* served, JSONRequest request) {
    Task<Response> work = served->task(request);
    if (!served->options.has_deadline) co_return co_await work;
    co_return co_await deadline_.limit(std::move(work), admission_of(request).began_us);
}

}  // namespace gavel::gateway
