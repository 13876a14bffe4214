#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/json_request_handler.h"
#include "common/http/response.h"
#include "common/http/routing/route_metrics.h"
#include "common/http/server/client_limits.h"
#include "common/http/server/request_guard.h"
#include "common/logging/logging.h"
#include "common/metrics/metrics_page.h"

namespace gavel {

// Statuses and durations of all requests to one port, by route. Requests that match no route are
// counted together. Loop thread only.
class RequestMetrics {
  public:
    explicit RequestMetrics(std::string service) : service_(std::move(service)) {}

    // `route`: null when no route matched.
    void note(const std::shared_ptr<RouteMetrics>& route, int status, std::int64_t duration_us);

    void append_to(MetricsPage& page) const;

  private:
    std::string service_;
    std::vector<std::shared_ptr<RouteMetrics>> routes_;  // those with a request
    std::shared_ptr<RouteMetrics> none_ = std::make_shared<RouteMetrics>("none", "none");
};

// HTTP middleware: runs before and after the handler of a port, for each request that arrives over
// the network. It determines the caller, refuses forbidden requests (RequestGuard), applies the
// rate limit, counts and logs requests, converts errors to problem details (RFC 9457) if the client
// asks for them, lets the browsers of event streams try again, and lets pages of CORS_ORIGINS read
// the answers. Loop thread only; borrows its parts.
class Middleware {
  public:
    struct Secrets {
        std::string cluster;     // CLUSTER_TOKEN, or the content of cluster.token
        std::string admin = {};  // ADMIN_TOKEN of earlier versions: its caller is the house
        // OTHER_CLUSTER_TOKEN: accepted, but never sent, while the secret is being replaced.
        std::string other_cluster = {};
    };
    struct Parts {
        std::string service;             // its name in metrics and log lines
        RateLimiter* limiter = nullptr;  // null: no limit
        std::function<std::int64_t()> unix_us;
        const RequestGuard& guard;
        const Secrets& secrets;
        UnreadResponses* unread = nullptr;  // null: no limit
        std::string path_prefix = {};       // of PUBLIC_URL: "/gavel"; proxies may remove it
        bool serves_frontends = false;  // they pass on requests from outside, and name the caller
        // URLs in responses that begin with this path get the prefix.
        std::string api_path = "/";
        // The limit in the policy of the request's route. Empty: no route has one.
        std::function<ClientLimit(const JSONRequest&)> limit_of = {};
        // Returns the name that a bearer token without token_prefix proves, or throws HTTPError.
        // Empty: such tokens are ignored.
        std::function<std::string(std::string_view token)> name_of_token = {};
        // Sees each request once its caller is known, also one that is refused afterwards.
        // May refuse it by throwing HTTPError.
        std::function<void(const JSONRequest&)> observe = {};
        // While it returns true, status 503 for another service is not logged as a failure.
        std::function<bool()> is_starting = {};
    };
    // The state of one request between begin() and finish().
    struct Exchange {
        JSONRequest::RouteNote route = std::make_shared<std::shared_ptr<RouteMetrics>>();
        std::int64_t began_us = 0;
        // Set before begin(): a plain request from another machine, with CLUSTER_TLS=require.
        bool lacks_tls = false;
        // For the log.
        std::string method;
        std::string path;
        std::string client;
        bool wants_problem = false;
        bool wants_stream = false;
        bool is_from_service = false;
        std::optional<Digest> credential;  // of the caller
        std::string cors_origin;           // see RequestGuard
        ClientLimit limit = ClientLimit::none;
        std::optional<RateLimiter::Result> rate;
    };

    explicit Middleware(Parts parts)
        : parts_(std::move(parts)),
          logger_(service_logger(parts_.service)),
          metrics_(parts_.service) {}

    // Called before the handler. If this returns a response, the handler is not called.
    std::optional<Response> begin(JSONRequest& request, Exchange& exchange, std::int64_t now_us);
    // Called before the response is sent.
    void finish(const Exchange& exchange, const std::string& request_id, Response& response,
                std::int64_t now_us);

    // Counts a request that has arrived within a batch, and logs it if it has failed.
    void finish_batched(const std::shared_ptr<RouteMetrics>& route, const LoggedRequest& request,
                        std::int64_t now_us);

    // Other processes of the installation call this port.
    bool serves_processes() const {
        return parts_.serves_frontends || parts_.guard.is_for_services();
    }
    UnreadResponses* unread() const { return parts_.unread; }
    const RequestMetrics& metrics() const { return metrics_; }
    const std::string& service() const { return parts_.service; }

  private:
    void identify_caller(JSONRequest& request, Exchange& exchange) const;
    void prove_name(JSONRequest& request, Exchange& exchange) const;
    std::optional<Response> check(JSONRequest& request, Exchange& exchange);
    void add_tls_headers(Headers& headers) const;
    void note_proxy(const JSONRequest& request);
    bool takes_failure_line(int status, std::string_view path, bool is_from_service,
                            std::int64_t now_us);
    void log(const Exchange& exchange, const std::string& request_id, int status,
             std::int64_t now_us);
    // The response for a browser that gets no event stream now.
    Response stream_later(const Response& refusal);

    Parts parts_;
    const Logger* const logger_;
    TokenBucket failure_lines_;
    RequestMetrics metrics_;
    bool has_warned_ = false;  // of a proxy
    std::int64_t streams_refused_ = 0;
};

}  // namespace gavel
