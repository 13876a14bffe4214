#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// The paths of the REST API begin with this.
inline constexpr std::string_view api_path = "/api/";

// All public routes, of both dialects.
std::vector<Route> public_routes();
// Those of the Go dialect, which also have a port of their own.
std::vector<Route> go_routes();

// Returns the function that finds the limit of a request. A frontend's port needs it, too, in a
// process without a gateway.
std::function<ClientLimit(const JSONRequest&)> limits_of_routes();

// The routes that take a form from a page of any site (RequestGuard::Options).
std::vector<std::string> cross_site_paths();

// True for a write under /api/auctions. If no row matches such a request, it is still treated as if
// it had Callers::needs_credential_first.
bool is_unknown_write_to_lots(const JSONRequest& request);

}  // namespace gavel::gateway
