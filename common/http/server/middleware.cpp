#include "common/http/server/middleware.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/text.h"
#include "common/http/caller.h"
#include "common/limits.h"

namespace gavel {

void RequestMetrics::note(const std::shared_ptr<RouteMetrics>& route, int status,
                          std::int64_t duration_us) {
    const auto& metrics = route != nullptr ? route : none_;
    if (metrics->by_status().empty()) routes_.push_back(metrics);
    metrics->note(status, duration_us);
}

void RequestMetrics::append_to(MetricsPage& page) const {
    // After a handler was replaced, its routes are listed twice.
    std::map<std::pair<std::string, std::string>, RouteMetrics> merged;
    for (const auto& route : routes_) {
        const auto& method = route->method();
        const auto& pattern = route->pattern();
        merged.try_emplace({pattern, method}, method, pattern).first->second.add(*route);
    }
    for (const auto& [name, route] : merged) {
        MetricsPage::Labels labels{
            {"service", service_}, {"method", route.method()}, {"route", route.pattern()}};
        page.histogram(
            "gavel_http_request_duration_seconds",
            "Time from the last byte of a request to its response, or to the head of a stream.",
            labels, route.durations());
        for (const auto& [status, count] : route.by_status()) {
            auto with_status = labels;
            with_status.emplace_back("status", std::to_string(status));
            page.counter("gavel_http_requests_total", "Responses, by route and status.",
                         with_status, count);
        }
    }
}

namespace {

// The same request may succeed later.
bool is_temporary(int status) {
    return status == 429 || status >= 500;
}

Response redirect_to(const std::string& path) {
    Response response;
    response.status = 308;
    response.headers.set("Location", path);
    return response;
}

// Completes the URLs of this server in headers: clients see its API behind the prefix.
void add_prefix(Headers& headers, const std::string& prefix, const std::string& api_path) {
    for (const auto& [name, start] : {std::pair("Location", ""), std::pair("Link", "<")}) {
        const auto value = headers.find(name);
        const std::string begin(start);
        if (!value || !value->starts_with(begin + api_path)) continue;
        headers.set(name, begin + prefix + std::string(value->substr(begin.size())));
    }
}

// A client whose base URL ends with a slash asks for "//api/…". REQUIRES: no proxy is in front,
// because its rules for "/api/…" may not have matched this spelling.
void merge_leading_slashes(JSONRequest& request) {
    const std::string& target = request.target();
    request.set_target(target.substr(std::min(target.find_first_not_of('/'), target.size()) - 1));
}

Response preflight_response() {
    Response response = no_content();
    response.headers.set("Access-Control-Allow-Methods", "*");
    response.headers.set("Access-Control-Allow-Headers", "*, Authorization");
    response.headers.set("Access-Control-Max-Age", "600");
    return response;
}

}  // namespace

std::optional<Response> Middleware::begin(JSONRequest& request, Exchange& exchange,
                                          std::int64_t now_us) {
    // First of all, so that each check sees the path that the router will see.
    if (request.target().starts_with("//") && !parts_.guard.is_from_outside(request)) {
        merge_leading_slashes(request);
    }
    exchange.began_us = now_us;
    exchange.route->reset();
    request.note_route_in(exchange.route);
    exchange.wants_problem = wants_problem(request.headers());
    exchange.wants_stream =
        request.method() == "GET" && accepts(request.headers(), "text/event-stream");
    exchange.rate.reset();
    exchange.cors_origin = parts_.guard.cors_origin(request);
    identify_caller(request, exchange);
    std::optional<Response> response;
    try {
        if (parts_.name_of_token) prove_name(request, exchange);
        if (parts_.observe) parts_.observe(request);
        response = check(request, exchange);
    } catch (const HTTPError& error) {
        response = JSONResponse::error(error);
    }
    // A connection uses the same exchange for all requests, so these copies allocate no memory.
    exchange.method = request.method();
    exchange.path = request.path();
    exchange.client = request.client();
    return response;
}

void Middleware::identify_caller(JSONRequest& request, Exchange& exchange) const {
    const Headers& headers = request.headers();
    const Secrets& secrets = parts_.secrets;
    const RequestGuard& guard = parts_.guard;
    const bool has_secret =
        (!exchange.lacks_tls || request.path() == "/metrics") &&
        (has_cluster_token(headers, secrets.cluster) ||
         (!secrets.other_cluster.empty() && has_cluster_token(headers, secrets.other_cluster)));
    // A leaked secret must not open the house from the Internet. From outside it counts only where
    // the sender may be a frontend, and never for the house's rights.
    const bool is_outside = has_secret && guard.is_from_outside(request);
    exchange.is_from_service =
        has_secret &&
        (!is_outside || (parts_.serves_frontends && !guard.is_for_public_name(request)));
    request.set_from_service(exchange.is_from_service);
    const bool is_admin =
        !secrets.admin.empty() && same_secret(bearer_token(headers).value_or(""), secrets.admin);
    Caller caller =
        is_admin ? Caller{.is_house = true} : caller_of(headers, exchange.is_from_service);
    // At a public name with HTTPS the cookie has a prefix. One without it may come from another
    // host of the domain, or from a forged response over plain HTTP.
    if (caller.credential && guard.is_behind_tls() && guard.is_for_public_name(request)) {
        const auto plain = cookie_of(headers, sign_in_cookie);
        if (!plain.empty() && caller.credential == sha256_of({plain})) caller = {};
    }
    if (is_outside && !is_admin) caller.is_house = false;
    exchange.credential = caller.credential;
    request.set_caller(std::move(caller));
}

// Like an account's token, this one takes precedence over a cookie.
void Middleware::prove_name(JSONRequest& request, Exchange& exchange) const {
    if (exchange.is_from_service || request.caller().is_house) return;
    const auto token = bearer_token(request.headers());
    if (!token || token->starts_with(token_prefix)) return;
    exchange.credential.reset();
    request.set_caller({.name = parts_.name_of_token(*token)});
}

std::optional<Response> Middleware::check(JSONRequest& request, Exchange& exchange) {
    const std::string& prefix = parts_.path_prefix;
    if (!prefix.empty() && request.path() == prefix) return redirect_to(prefix + "/");
    if (!prefix.empty() && request.path().starts_with(prefix + "/")) {
        request.set_target(request.target().substr(prefix.size()));
    }
    if (exchange.lacks_tls) parts_.guard.check_plain(request);
    parts_.guard.check(request);
    note_proxy(request);
    // Browsers ask before they send a write, or a header like Authorization, to another site.
    const bool is_preflight =
        request.method() == "OPTIONS" && request.header("Access-Control-Request-Method");
    if (is_preflight && !exchange.cors_origin.empty()) return preflight_response();
    exchange.limit = parts_.limit_of ? parts_.limit_of(request) : ClientLimit::none;
    if (parts_.limiter != nullptr && exchange.limit == ClientLimit::rate) {
        exchange.rate = parts_.limiter->take(request.client(), request.caller(), exchange.began_us);
        if (exchange.rate) RateLimiter::check(*exchange.rate);
    }
    return std::nullopt;
}

void Middleware::add_tls_headers(Headers& headers) const {
    // For a year, and for all ports of the host: so not for localhost.
    if (parts_.guard.public_host() != "localhost") {
        headers.set("Strict-Transport-Security", "max-age=31536000");
    }
    headers.set("X-Content-Type-Options", "nosniff");
    // Public responses that caches may keep say so themselves.
    if (!headers.find("Cache-Control")) headers.add("Cache-Control", "no-store");
}

// All clients of such a proxy share one rate limit, and have its address.
void Middleware::note_proxy(const JSONRequest& request) {
    if (has_warned_ || !parts_.guard.lacks_client(request)) return;
    has_warned_ = true;
    logger_->warn("the proxy {} sends no X-Forwarded-For, so all of its visitors are one client",
                  request.peer());
}

// Failures have a higher level than other requests, except health checks and early polls: they fail
// during each start. In an outage all requests fail, so the lines of that level are limited.
bool Middleware::takes_failure_line(int status, std::string_view path, bool is_from_service,
                                    std::int64_t now_us) {
    constexpr RateLimit limit{limits::logged_failures_per_second, limits::logged_failures_at_once};
    const bool is_early =
        status == 503 && is_from_service && parts_.is_starting && parts_.is_starting();
    return status >= 500 && !is_early && !is_health_check(path) &&
           failure_lines_.take(limit, now_us).allowed;
}

void Middleware::finish_batched(const std::shared_ptr<RouteMetrics>& route,
                                const LoggedRequest& request, std::int64_t now_us) {
    metrics_.note(route, request.status, request.duration_us);
    if (takes_failure_line(request.status, request.path, true, now_us)) {
        log_request(*logger_, LogLevel::warn, request);
    }
}

void Middleware::log(const Exchange& exchange, const std::string& request_id, int status,
                     std::int64_t now_us) {
    const bool has_failed =
        takes_failure_line(status, exchange.path, exchange.is_from_service, now_us);
    const auto level = has_failed ? LogLevel::warn : LogLevel::debug;
    if (!logger_->should_log(level)) return;
    const LoggedRequest request{.request_id = request_id,
                                .method = exchange.method,
                                .path = exchange.path,
                                .client = exchange.client,
                                .status = status,
                                .duration_us = now_us - exchange.began_us};
    log_request(*logger_, level, request);
}

// The browser waits for the time in Retry-After, and for up to as long again, so that thousands do
// not return at once.
Response Middleware::stream_later(const Response& refusal) {
    const auto header = refusal.headers.find("Retry-After").value_or("");
    const std::int64_t wait_ms = 1'000 * parse_number<std::int64_t>(header).value_or(1);
    return StreamingResponse::later(wait_ms + ++streams_refused_ * 7919 % wait_ms);
}

void Middleware::finish(const Exchange& exchange, const std::string& request_id, Response& response,
                        std::int64_t now_us) {
    metrics_.note(*exchange.route, response.status, now_us - exchange.began_us);
    log(exchange, request_id, response.status, now_us);
    if (exchange.wants_stream && is_temporary(response.status)) {
        response = stream_later(response);
    } else if (exchange.wants_problem) {
        make_problem(response, request_id, parts_.unix_us());
    }
    if (exchange.rate) parts_.limiter->describe(*exchange.rate, response);
    if (parts_.limiter != nullptr && exchange.credential) {
        parts_.limiter->learn(*exchange.credential, response.headers, now_us);
    }
    if (!exchange.is_from_service) {
        response.headers.remove(account_header);
        response.headers.remove(unlimited_header);
    }
    if (!parts_.path_prefix.empty()) {
        add_prefix(response.headers, parts_.path_prefix, parts_.api_path);
    }
    if (parts_.guard.is_behind_tls()) add_tls_headers(response.headers);
    if (parts_.guard.has_cors_origins()) response.headers.add("Vary", "Origin");
    if (exchange.cors_origin.empty()) return;
    // Without Access-Control-Allow-Credentials, browsers send no cookies.
    response.headers.set("Access-Control-Allow-Origin", exchange.cors_origin);
    response.headers.set("Access-Control-Expose-Headers", "*");
}

}  // namespace gavel
