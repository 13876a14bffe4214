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
#include "common/logging/logging.h"
#include "common/metrics/metrics_page.h"

namespace gavel {

// Statuses and durations of the requests to one route. Each route owns its metrics, so counting a
// request needs no lookup. Loop thread only.
class RouteMetrics {
  public:
    // `pattern` is the route's, never the path that a client sent: that would allow endless labels.
    RouteMetrics(std::string method, std::string pattern)
        : method_(std::move(method)), pattern_(std::move(pattern)) {}

    void note(int status, std::int64_t duration_us);

    const std::string& method() const { return method_; }
    const std::string& pattern() const { return pattern_; }
    // Each status and its number of responses.
    const std::vector<std::pair<int, std::uint64_t>>& by_status() const { return by_status_; }
    const DurationHistogram& durations() const { return durations_; }

    // Adds the counts of another object for the same route.
    void add(const RouteMetrics& other);

  private:
    std::uint64_t& count_of(int status);

    std::string method_;
    std::string pattern_;
    std::vector<std::pair<int, std::uint64_t>> by_status_;
    DurationHistogram durations_;
};

// Maps method and path to an action. A pattern's segment `<name>` matches any one segment, which
// may contain an encoded slash. A trailing slash of a path is ignored.
class Router {
  public:
    using Action = std::function<void(const JSONRequest&, const Responder&)>;

    void add(std::string_view method, std::string_view pattern, Action action);

    // Sets the request's path parameters and runs the first matching action. Returns false for an
    // unknown path; throws HTTPError 405 when the path has only other methods. GET's action also
    // answers HEAD. OPTIONS gets the methods of the path in `Allow`.
    bool dispatch(JSONRequest& request, const Responder& respond) const;

  private:
    struct Route {
        std::string method;
        std::vector<std::string> segments;
        Action action;
        std::shared_ptr<RouteMetrics> metrics;
    };

    std::vector<Route> routes_;
};

// True for the routes of add_health_routes(). Kubernetes and load balancers send health checks with
// their own addresses and host names, and without credentials.
constexpr bool is_health_check(std::string_view path) {
    return path == "/livez" || path == "/readyz";
}

// A request where it was received, before it is copied to a JSONRequest. Borrows everything.
struct RequestView {
    std::string_view method;
    std::string_view target;
    std::string_view body;
    std::string_view request_id;  // may go into log lines
    std::string_view client;      // its address; "" if unknown
    const Headers& headers;
    const Caller& caller;
};

// The base class of every service's HTTP interface. A subclass registers its routes in its
// constructor:
//
//     route("POST", "/auctions/<auction_id>/bid", &AuctionHandler::place_bid);
//
// The member function either returns its response, or takes a Responder and may respond later:
//
//     Response list_auctions(const JSONRequest&);
//     void place_bid(const JSONRequest&, const Responder&);
//
// The request is destroyed when the member function returns. Loop thread only.
class JSONRequestHandler {
  public:
    // `service` is the name in log lines and metrics.
    explicit JSONRequestHandler(std::string service);
    virtual ~JSONRequestHandler() = default;
    JSONRequestHandler(const JSONRequestHandler&) = delete;
    JSONRequestHandler& operator=(const JSONRequestHandler&) = delete;

    // Answers the request. An HTTPError becomes its status with `{"error": message}`; any other
    // exception is logged and becomes 500 without details.
    virtual void handle(JSONRequest request, Responder respond) const;
    // Answers the service's most frequent kind of request without a JSONRequest and without a
    // route. Returns false, and has done nothing, for all other requests: they need handle().
    virtual bool take_shortcut(const RequestView& request, const Responder& respond) const {
        return shortcut_ && shortcut_(request, respond);
    }

    const std::string& service() const { return service_; }

  protected:
    // Answers with the error that `action` throws.
    template <class Action>
    void answer_errors(const LoggedRequest& request, const Responder& respond,
                       Action action) const {
        const RequestLogScope scope(request);
        try {
            action();
        } catch (...) {
            respond(answer_to_error(request));
        }
    }

    template <class Handler>
    void route(std::string_view method, std::string_view pattern,
               void (Handler::*member)(const JSONRequest&, const Responder&)) {
        auto* self = static_cast<Handler*>(this);
        router_.add(method, pattern, [self, member](const auto& request, const auto& respond) {
            (self->*member)(request, respond);
        });
    }

    template <class Handler, std::derived_from<Response> Result>
    void route(std::string_view method, std::string_view pattern,
               Result (Handler::*member)(const JSONRequest&)) {
        auto* self = static_cast<Handler*>(this);
        router_.add(method, pattern, [self, member](const auto& request, const auto& respond) {
            respond((self->*member)(request));
        });
    }

    // `member` becomes take_shortcut().
    template <class Handler>
    void add_shortcut(bool (Handler::*member)(const RequestView&, const Responder&)) {
        auto* self = static_cast<Handler*>(this);
        shortcut_ = [self, member](const auto& request, const auto& respond) {
            return (self->*member)(request, respond);
        };
    }

    // Adds `GET /livez`, which always answers 200, and `GET /readyz`, which answers with
    // `readiness`.
    void add_health_routes(std::function<Response()> readiness = [] { return ready_unless(""); });
    // 200 when the reason is "", else 503 with the reason.
    static Response ready_unless(std::string_view reason);

    // Called for an unknown path. The default throws HTTPError 404.
    virtual void handle_unmatched(const JSONRequest& request, const Responder& respond) const;

  private:
    // REQUIRES: an exception is being handled
    Response answer_to_error(const LoggedRequest& request) const;

    std::string service_;
    const Logger* logger_;
    Router router_;
    std::function<bool(const RequestView&, const Responder&)> shortcut_;
};

}  // namespace gavel
