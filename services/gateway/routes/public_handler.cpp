#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

void PublicHandler::add_task(const PublicRoute& route, RequestTasks::Handler handler,
                             RouteOptions options) {
    router().add(route.method, route.pattern, route.policy,
                 gate_.before_task(route, std::move(handler), std::move(options)));
}

void PublicHandler::add_callback(const PublicRoute& route, Router::Action handler,
                                 RouteOptions options) {
    router().add(route.method, route.pattern, route.policy,
                 gate_.before_callback(route, std::move(handler), std::move(options)));
}

}  // namespace gavel::gateway
