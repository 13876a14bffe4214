#pragma once

#include <vector>

#include "services/gateway/routes/route.h"

namespace gavel::gateway {

class AccountsAPI;
class CredentialsAPI;
class AuctionsAPI;
class GoDialectHandler;
class HouseAPI;
class ImagesAPI;
class InvoicesAPI;
class RelayAPI;
class SettlementAPI;
class StreamAPI;

// The objects that answer the routes of the REST API.
struct APIs {
    AuctionsAPI& auctions;
    StreamAPI& stream;
    SettlementAPI& settlement;
    InvoicesAPI& invoices;
    RelayAPI& relay;
    HouseAPI& house;
    AccountsAPI& accounts;
    CredentialsAPI& credentials;
    ImagesAPI& images;
};

// All public routes, each with who may call it. The rows borrow the objects.
std::vector<Route> rest_routes(const APIs& api);
std::vector<Route> go_routes(GoDialectHandler& go);

// With accounts, the gateway answers such a request with 401 if it has no credential. It does so
// before it looks at the route and the body, so that a bidder without an account gets this error
// first.
bool needs_credential_first(const JSONRequest& request);

}  // namespace gavel::gateway
