#pragma once

#include <vector>

#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"
#include "services/contract/api/operation.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/repetition_guard.h"
#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// Serves rows of the route table, and refuses callers that a row does not admit: 401 without a
// credential, 403 for a suspended account or another role. A check costs a request to the auction
// service. Rows that are open to anybody, and rows whose callers the auction service checks itself,
// need no such request. It also checks the names in each request against the OpenAPI document, and
// passes writes with an Idempotency-Key through the guard. Loop thread only; borrows the lookup,
// the guard and the APIs.
class RouteHandler final : public JSONRequestHandler {
  public:
    // `repetitions` can be null if all actions pass their keys to the log.
    RouteHandler(std::vector<Route> routes, APIs apis, const AccountLookup& lookup,
                 AccessMode access, RepetitionGuard* repetitions = nullptr);

    // With accounts, throws HTTPError 401 for a request without a credential.
    void require_credential(const JSONRequest& request) const;

  private:
    // Runs the row's action behind the check of its callers.
    void answer(const Route& row, const api::Operation* operation, const JSONRequest& request,
                const Responder& respond) const;
    // Like answer(), for a write that needs the guard.
    void answer_once(const Route& row, const api::Operation* operation, const JSONRequest& request,
                     const Responder& respond) const;

    const std::vector<Route> routes_;
    const APIs apis_;
    const AccountLookup& lookup_;
    const AccessMode access_;
    RepetitionGuard* const repetitions_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
