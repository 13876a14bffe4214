#pragma once

#include <deque>
#include <string>

#include "common/host/host.h"
#include "common/http/routing/request_tasks.h"
#include "common/http/routing/router.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/contract/api/operation.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/deadline.h"
#include "services/gateway/routes/public_route.h"
#include "services/gateway/routes/repetition_guard.h"

namespace gavel::gateway {

struct RouteOptions {
    Repetition repetition = {};
    // For a change that calls several services in sequence; see Deadline.
    bool has_deadline = false;
    // The handler itself limits the values of the body, and checks them against the description.
    bool checks_own_body = false;
};

// Stands before the handler of each public route, and takes these steps in order:
//
//  1. It refuses callers that the route does not admit: 401 without a credential, 403 for a
//     suspended account or another role. The check costs a request to the auction service, unless
//     the route is open to anybody, or that service checks the caller itself.
//  2. It checks the request against the description of the API.
//  3. It starts the handler, through the RepetitionGuard if the write needs that.
//
// Loop thread only; borrows the host, the lookup and the write path.
class RouteGate {
  public:
    RouteGate(Host& host, const AccountLookup& lookup, WritePath& writes, AccessMode access,
              const std::string& cluster_secret);

    // These return the action for a router, which borrows the gate. A handler with a Responder
    // costs no task on a route whose callers the gateway does not check.
    Router::Action before_task(const PublicRoute& route, RequestTasks::Handler handler,
                               RouteOptions options);
    Router::Action before_callback(const PublicRoute& route, Router::Action handler,
                                   RouteOptions options);

    const RepetitionGuard& repetitions() const { return repetitions_; }

  private:
    struct Served {
        const PublicRoute& route;
        const api::Operation& operation;
        RequestTasks::Handler task;
        Router::Action callback;  // empty unless `task` is made of it
        RouteOptions options;
        bool needs_guard;  // if a request has a key
    };

    Router::Action serve(const PublicRoute& route, RequestTasks::Handler task,
                         Router::Action callback, RouteOptions options);
    void answer(const Served& served, const JSONRequest& request, const Responder& respond);
    Task<Response> check_and_run(const Served* served, JSONRequest request, bool is_guarded);
    Task<Response> run(const Served* served, JSONRequest request);

    Scheduler& loop_;
    const AccountLookup& lookup_;
    const AccessMode access_;
    std::deque<Served> served_;
    Deadline deadline_;
    RepetitionGuard repetitions_;
    RequestTasks tasks_;
};

}  // namespace gavel::gateway
