#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/http/caller.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/http/routing/request_tasks.h"
#include "common/http/routing/router.h"
#include "common/logging/logging.h"
#include "common/metrics/metrics_page.h"

namespace gavel {

// The base class of every service's HTTP interface. A subclass registers its routes in its
// constructor, each with its policy:
//
//     route("POST", "/auctions/<auction_id>/bid", internal(AnsweredBy::leader),
//           &BidsHandler::place_bid);
//
// The member function returns its response, or a task if it has to wait. One that needs no task,
// such as a bid, can take a Responder instead, and respond later:
//
//     Response list_auctions(const JSONRequest&);
//     Task<Response> merge_accounts(JSONRequest);
//     void place_bid(const JSONRequest&, const Responder&);
//
// A borrowed request is destroyed when the member function returns. Loop thread only.
class JSONRequestHandler {
  public:
    // `service` is the name in log lines and metrics.
    explicit JSONRequestHandler(std::string service);
    virtual ~JSONRequestHandler() = default;
    JSONRequestHandler(const JSONRequestHandler&) = delete;
    JSONRequestHandler& operator=(const JSONRequestHandler&) = delete;

    // Answers the request, also if its route throws (Router::Route::answer()).
    virtual void handle(JSONRequest&& request, Responder respond) const;

    const std::string& service() const { return service_; }
    const Logger& request_logger() const { return *without_route_.logger; }
    // A service that has several handlers includes their routes in one router. Requests then reach
    // these routes directly, not through the handle() of a part.
    Router& router() { return router_; }
    const Router& router() const { return router_; }

  protected:
    template <class Handler>
    void route(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
               void (Handler::*member)(const JSONRequest&, const Responder&)) {
        auto* self = static_cast<Handler*>(this);
        router_.add(method, pattern, policy,
                    [self, member](const auto& request, const auto& respond) {
                        (self->*member)(request, respond);
                    });
    }

    template <class Handler, std::derived_from<Response> Result>
    void route(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
               Result (Handler::*member)(const JSONRequest&)) {
        auto* self = static_cast<Handler*>(this);
        router_.add(method, pattern, policy,
                    [self, member](const auto& request, const auto& respond) {
                        respond((self->*member)(request));
                    });
    }

    // `Request` is JSONRequest for a coroutine, and else a reference to it.
    template <class Handler, class Request>
    void route(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
               Task<Response> (Handler::*member)(Request)) {
        auto* self = static_cast<Handler*>(this);
        route_task(method, pattern, policy,
                   [self, member](const JSONRequest& request) { return (self->*member)(request); });
    }
    void route_task(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
                    RequestTasks::Handler handler);

    // The tasks of the routes. They outlast the members of a subclass, so a subclass that owns
    // parts on which they wait clears them in its destructor.
    RequestTasks& request_tasks() const { return request_tasks_; }

    // Adds `GET /livez`, which always answers 200, and `GET /readyz`, which answers with
    // `readiness`.
    void add_health_routes(std::function<Response()> readiness = [] { return ready_unless(""); });
    // 200 when the reason is "", else 503 with the reason.
    static Response ready_unless(std::string_view reason);

    // Called for a request without a route. The default answers OPTIONS, refuses another method of
    // a known path with 405, and else calls handle_unmatched().
    virtual void handle_without_route(const JSONRequest& request, const Responder& respond) const;
    // Called for an unknown path. The default throws HTTPError 404.
    virtual void handle_unmatched(const JSONRequest& request, const Responder& respond) const;
    // A route that no router has, for requests that match none.
    Router::Route fallback(AnsweredBy node, Router::Action action) const;

  private:
    std::string service_;
    Router router_;
    const Router::Route without_route_;
    mutable RequestTasks request_tasks_;
};

}  // namespace gavel
