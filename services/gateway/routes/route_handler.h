#pragma once

#include <vector>

#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/account_lookup.h"
#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// Serves rows of the route table, and refuses callers that a row does not admit: 401 without a
// credential, 403 for a suspended account or another role. A check costs a request to the auction
// service. Rows that are open to anybody, and rows whose callers the auction service checks itself,
// need no such request. Loop thread only; borrows the lookup and the APIs.
class RouteHandler final : public JSONRequestHandler {
  public:
    RouteHandler(std::vector<Route> routes, APIs apis, const AccountLookup& lookup,
                 AccessMode access);

    // With accounts, throws HTTPError 401 for a request without a credential.
    void require_credential(const JSONRequest& request) const;

  private:
    // Runs the row's action behind the check of its callers.
    void answer(const Route& row, const JSONRequest& request, const Responder& respond) const;

    const std::vector<Route> routes_;
    const APIs apis_;
    const AccountLookup& lookup_;
    const AccessMode access_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
