#include "services/gateway/routes/public_route.h"

#include <memory>
#include <stdexcept>

#include "common/http/routing/router.h"

namespace gavel::gateway {

const PublicRoute& public_route(std::string_view method, std::string_view pattern) {
    for (const PublicRoute& route : public_routes()) {
        if (route.pattern == pattern && route.method == method) return route;
    }
    throw std::logic_error(std::string(method) + ' ' + std::string(pattern) +
                           " is not described in services/contract/api");
}

std::function<ClientLimit(const JSONRequest&)> limits_of_routes() {
    const auto rows = std::make_shared<Router>("gateway");
    for (const PublicRoute& row : public_routes())
        rows->add(row.method, row.pattern, row.policy, nullptr);
    return [rows](const JSONRequest& request) {
        const std::string_view path = request.path();
        if (const auto* const row = rows->find(request.method(), path)) return row->policy.limit;
        // Requests to unknown API paths are rate-limited too, as are the pages that list lots. The
        // remaining paths are not: metrics, the page of one lot, and the dashboard's files.
        const bool is_of_api = path.starts_with(api_path) || path.starts_with("/auction.");
        const bool lists_lots = path.starts_with("/sales/") || path == "/sitemap.xml";
        return is_of_api || lists_lots ? ClientLimit::rate : ClientLimit::none;
    };
}

std::vector<std::string> cross_site_paths() {
    std::vector<std::string> paths;
    for (const PublicRoute& route : public_routes()) {
        if (route.takes_foreign_forms) paths.emplace_back(route.pattern);
    }
    return paths;
}

}  // namespace gavel::gateway
