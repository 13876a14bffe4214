#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/routing/route_policy.h"
#include "services/contract/account.h"
#include "services/gateway/requests/service_names.h"

// What the description of the API declares about each route of the gateway. The build derives it
// from the members `x-route` in services/contract/api (scripts/api_routes.py).

namespace gavel {
class JSONRequest;
}  // namespace gavel

namespace gavel::gateway {

class Roles {
  public:
    constexpr Roles(std::initializer_list<Role> listed) {
        for (const Role role : listed) bits_ |= bit_of(role);
    }
    static constexpr Roles all() {
        Roles every = {};
        every.bits_ = ~0U;
        return every;
    }

    constexpr bool has(Role role) const { return (bits_ & bit_of(role)) != 0; }

  private:
    static constexpr unsigned bit_of(Role role) { return 1U << static_cast<unsigned>(role); }

    unsigned bits_ = 0;
};

// When a route needs no credential. Accounts of every role may then call it, too. The holder of a
// bidder token can call the routes that are for guests in open mode.
enum class Guests : std::uint8_t { never, in_open_mode, always };

// Who may call a route. The house counts as an operator. The handler or the service behind it can
// refuse more, for example a request about another seller's lot.
struct Callers {
    Roles roles;
    Guests guests;
    bool suspended_too;
    // False if anybody may call the route, or if the auction service checks the caller itself, in
    // log order (auction/rules/access.h). That saves a request to it.
    bool is_checked_by_gateway;
};

struct PublicRoute {
    std::string_view method;
    std::string_view pattern;  // as Router::add() takes it
    Callers callers;
    RoutePolicy policy;
    // The service that does the work, or "gateway".
    const char* service;
    // A page of any site may send a form to the route (RequestGuard::Options).
    bool takes_foreign_forms;
    // The operation has the header `If-Match`, and the query parameter `as_guest`.
    bool takes_condition;
    bool takes_as_guest;
    // The operation's `security` lists bidder tokens.
    bool takes_bidder_token;

    // A write to the auction service is one command, which keeps the client's Idempotency-Key. A
    // RepetitionGuard makes all other writes take effect once.
    bool passes_key_to_log() const { return std::string_view(service) == auction_service_name; }
};

// Any gateway accepts any request. The routes of the services determine which node answers.
constexpr RoutePolicy policy_of(Audit::When when, std::string_view values, bool has_secret_in_path,
                                ClientLimit limit) {
    Audit audit(when, values);
    audit.has_secret_in_path = has_secret_in_path;
    return {audit, AnsweredBy::receiver, limit};
}

// The paths of the REST API begin with this.
inline constexpr std::string_view api_path = "/api/";

// The routes of both dialects. GET /metrics is not among them, since each port answers it.
std::span<const PublicRoute> public_routes();
// Throws std::logic_error if the description lacks the route.
const PublicRoute& public_route(std::string_view method, std::string_view pattern);

// Returns the function that finds the limit of a request. A frontend's port needs it, too, in a
// process without a gateway.
std::function<ClientLimit(const JSONRequest&)> limits_of_routes();

// The paths of the routes that take foreign forms.
std::vector<std::string> cross_site_paths();

}  // namespace gavel::gateway
