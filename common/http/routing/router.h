#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/http/routing/route_policy.h"
#include "common/logging/logging.h"

namespace gavel {

// True for the routes of add_health_routes(). Kubernetes and load balancers send health checks with
// their own addresses and host names, and without credentials.
constexpr bool is_health_check(std::string_view path) {
    return path == "/livez" || path == "/readyz";
}

// The routes of a service. A pattern's segment `<name>` matches any one segment, which may contain
// an encoded slash. A trailing slash of a path is ignored, and GET's route also answers HEAD. Of
// several matching routes the first one answers. Loop thread only.
class Router {
  public:
    using Action = std::function<void(const JSONRequest&, const Responder&)>;

    // Keeps its address as long as its router exists.
    struct Route {
        std::string method;
        std::string pattern;
        RoutePolicy policy;
        Action action;
        const Logger* logger;

        // Runs the action, and sends response_to_exception() if that throws.
        void answer(const JSONRequest& request, const Responder& respond) const;
    };

    // Runs in place of a route. It responds, or calls next.answer(), now or later.
    using Decorator = std::function<void(const JSONRequest&, const Responder&, const Route& next)>;

    // `service` is the name in log lines.
    explicit Router(const std::string& service);
    ~Router();
    Router(const Router&) = delete;
    Router& operator=(const Router&) = delete;

    // Throws std::logic_error if the router has this route already.
    void add(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
             Action action);
    // Adds a route of another router, with its policy.
    void include(const Route& route, const Decorator& decorator = nullptr);
    // Adds all routes of a part of the service.
    void include(const Router& part, const Decorator& decorator = nullptr);
    // Throws std::logic_error if there is no such route.
    // REQUIRES: no request to the route is in progress
    void decorate(std::string_view method, std::string_view pattern, const Decorator& decorator);
    void decorate_all(const Decorator& decorator);

    // In the order in which they were added.
    std::vector<const Route*> routes() const;
    // Throws std::logic_error if there is no such route.
    const Route& at(std::string_view method, std::string_view pattern) const;
    // Null if no route matches.
    const Route* find(std::string_view method, std::string_view path) const;
    // Like find(). Also sets the request's path parameters, and the metrics that will count it.
    const Route* select(JSONRequest& request) const;
    // The routes that match the path with any method.
    std::vector<const Route*> routes_of(std::string_view path) const;
    // For a request that matches no route. Returns false if the path is unknown. Otherwise answers
    // OPTIONS with the path's methods in `Allow`, and throws HTTPError 405 for any other method.
    bool answer_other_method(const JSONRequest& request, const Responder& respond) const;

  private:
    struct Table;

    const Logger* const logger_;
    const std::unique_ptr<Table> table_;
};

}  // namespace gavel
