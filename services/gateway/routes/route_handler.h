#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "common/http/json_request_handler.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/contract/api/operation.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/deadline.h"
#include "services/gateway/routes/repetition_guard.h"
#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// Serves rows of the route table, and refuses callers that a row does not admit: 401 without a
// credential, 403 for a suspended account or another role. A check costs a request to the auction
// service. Rows that are open to anybody, and rows whose callers the auction service checks itself,
// need no such request. It also checks the names in each request against the OpenAPI document, and
// passes writes with an Idempotency-Key through the guard. Loop thread only; borrows the loop, the
// lookup, the guard and the APIs.
class RouteHandler final : public JSONRequestHandler {
  public:
    // `repetitions` can be null if all actions pass their keys to the log.
    RouteHandler(Scheduler& loop, std::vector<Route> routes, APIs apis, const AccountLookup& lookup,
                 AccessMode access, RepetitionGuard* repetitions = nullptr);
    ~RouteHandler() override { request_tasks().clear(); }

    // With accounts, throws HTTPError 401 for a request without a credential.
    void require_credential(const JSONRequest& request) const;

  private:
    // Runs the row's action behind the check of its callers.
    void answer(const Route& row, const api::Operation* operation, const JSONRequest& request,
                const Responder& respond) const;
    // Runs the action of a row that needs no check.
    void answer_unchecked(const RouteAction& action, const JSONRequest& request,
                          const Responder& respond) const;
    // Checks the caller and the names, and then runs the action, through the guard if `is_guarded`.
    Task<Response> check_and_run(const Route* row, const api::Operation* operation,
                                 JSONRequest request, bool is_guarded) const;
    // The same for an action that begins before the check.
    Task<Response> begin_and_check(const Route* row, const api::Operation* operation,
                                   JSONRequest request) const;
    // Runs an action of any form for a caller whom its row admits.
    Task<Response> run(const RouteAction* action, JSONRequest request,
                       std::optional<CallerAccount> caller) const;
    // Applies the action's deadline to its work, if it has one.
    Task<Response> in_time(const RouteAction& action, Task<Response> work,
                           std::int64_t began_us) const;

    Scheduler& loop_;
    const std::vector<Route> routes_;
    const APIs apis_;
    const AccountLookup& lookup_;
    const AccessMode access_;
    RepetitionGuard* const repetitions_;
    mutable Deadline deadline_;
};

}  // namespace gavel::gateway
