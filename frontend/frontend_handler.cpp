#include "frontend/frontend_handler.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <string_view>

#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/server/page_request.h"
#include "common/http/server/proxied_requests.h"
#include "common/http/server/request_guard.h"
#include "common/http/tracing/trace.h"
#include "common/limits.h"
#include "frontend/gateway_requests.h"
#include "frontend/html.h"

namespace gavel::frontend {

const EmbeddedFiles& embedded_files();  // static/, bundled

namespace {

// Headers of one connection, which a proxy must not pass on (RFC 9110, section 7.6.1).
constexpr std::string_view of_one_connection[] = {"Connection",
                                                  "Keep-Alive",
                                                  "Proxy-Connection",
                                                  "Proxy-Authenticate",
                                                  "Proxy-Authorization",
                                                  "TE",
                                                  "Trailer",
                                                  "Transfer-Encoding",
                                                  "Upgrade",
                                                  "Content-Length"};
// Headers that the HTTP client writes itself or does not need. Origin and Sec-Fetch-Site were
// checked by this server; the gateway has another name than the one that they refer to. The caller
// of the request stands for its credentials, and its client for the headers of proxies.
constexpr std::string_view of_the_request[] = {"Host",
                                               "Expect",
                                               "X-Request-Id",
                                               "Origin",
                                               "Sec-Fetch-Site",
                                               "Cookie",
                                               "Authorization",
                                               cluster_token_header,
                                               "X-Forwarded-For",
                                               "Forwarded",
                                               "X-Real-IP",
                                               house_client_header,
                                               proxied_header};
constexpr std::string_view of_the_answer[] = {"Date", "Server"};

constexpr std::string_view gateway_folders[] = {"/api", "/docs"};

// Removes these headers, and those that belong to one connection.
void remove_from(Headers& headers, std::span<const std::string_view> names) {
    if (headers.find("Connection")) {  // it can list further headers of the connection
        const Headers all = headers;
        for (const auto& [name, value] : all) {
            if (all.has_token("Connection", name)) headers.remove(name);
        }
    }
    for (const std::string_view name : of_one_connection) headers.remove(name);
    for (const std::string_view name : names) headers.remove(name);
}

// The API, its description and its documentation.
bool is_answered_by_gateway(std::string_view path) {
    if (path == "/openapi.json") return true;
    return std::any_of(std::begin(gateway_folders), std::end(gateway_folders), [path](auto folder) {
        return path.starts_with(folder) &&
               (path.size() == folder.size() || path[folder.size()] == '/');
    });
}

constexpr const char* methods_of_files = "GET, HEAD";

Response method_not_allowed() {
    auto refusal = JSONResponse::error(405, "method not allowed");
    refusal.headers.set("Allow", methods_of_files);
    return refusal;
}

// The embedded files are compressed once, however many servers a simulation starts.
std::shared_ptr<const Dashboard> dashboard_in(const std::filesystem::path& directory) {
    if (!directory.empty()) return std::make_shared<const Dashboard>(StaticFiles(directory));
    static const auto embedded = std::make_shared<const Dashboard>(StaticFiles(embedded_files()));
    return embedded;
}

}  // namespace

FrontendHandler::FrontendHandler(ServiceClient& gateway,
                                 const std::filesystem::path& static_directory,
                                 std::string public_url, const Scheduler* clock,
                                 PublicPages::WallClock wall_clock)
    : JSONRequestHandler("frontend"),
      gateway_(gateway),
      clock_(clock),
      dashboard_(dashboard_in(static_directory)),
      pages_(std::make_unique<PublicPages>(gateway, *dashboard_, std::move(public_url),
                                           std::move(wall_clock))) {}

void FrontendHandler::handle_unmatched(const JSONRequest& request, const Responder& respond) const {
    const auto path = request.path();
    if (is_answered_by_gateway(path)) return pass_on(request, respond);
    auto [file, is_immutable] = dashboard_->find(path);
    if (file == nullptr) file = manual_->find(path);
    const bool is_page = pages_->has(path);
    if (file == nullptr && !is_health_check(path) && !is_page) {
        respond(as_page(JSONResponse::error(404, "not found")));
    } else if (request.method() == "OPTIONS") {
        respond(as_page(allowed_methods(methods_of_files)));
    } else if (!is_read(request.method())) {
        respond(as_page(method_not_allowed()));
    } else if (is_page) {
        request_tasks().answer(request, respond,
                               [this](const JSONRequest& own) { return pages_->show(own); });
    } else if (file != nullptr) {
        Response response = serve(request, *file, content_security_policy().c_str());
        if (is_immutable)
            response.headers.set("Cache-Control", "public, max-age=31536000, immutable");
        respond(std::move(response));
    } else if (path == "/livez") {
        respond(as_page(JSONResponse::rendered(200, R"({"status":"ok"})")));
    } else {
        check_gateway(respond);
    }
}

void FrontendHandler::pass_on(const JSONRequest& request, const Responder& respond) const {
    ServiceRequest outgoing;
    outgoing.method = request.method();
    outgoing.target = request.target();
    outgoing.body = request.body();
    outgoing.headers = request.headers();
    remove_from(outgoing.headers, of_the_request);
    const auto provider_secret = cookie_of(request.headers(), provider_cookie);
    if (!provider_secret.empty()) {
        outgoing.headers.set("Cookie",
                             std::string(provider_cookie) + '=' + std::string(provider_secret));
    }
    name_client(request, outgoing.headers);
    if (is_proxied(request)) outgoing.headers.set(proxied_header, "1");
    if (is_from_own_page(request)) outgoing.headers.set("Sec-Fetch-Site", "same-origin");
    outgoing.client = request.client();
    outgoing.caller = request.caller();
    outgoing.request_id = request.request_id();
    outgoing.timeout_ms = limits::gateway_timeout_ms;
    outgoing.idempotent =
        is_read(request.method()) || request.header("Idempotency-Key").has_value();
    outgoing.takes_stream = true;
    std::shared_ptr<Trace> trace;
    if (clock_ != nullptr && asks_for_trace(request)) {
        trace = std::make_shared<Trace>(*clock_, *this, request);
    }
    gateway_.send(std::move(outgoing), [respond, trace](ServiceResult result) {
        if (!result.ok()) return respond(answer_for_failure(result.failure));
        remove_from(result.response.headers, of_the_answer);
        // The gateway sends its measurements only if the caller is an operator.
        if (trace && result.response.headers.find(timing_header)) {
            trace->take_from(result.response.headers);
            trace->finish(result.response);
        }
        respond(std::move(result.response));
    });
}

void FrontendHandler::check_gateway(const Responder& respond) const {
    ServiceRequest question{"GET", "/readyz"};
    question.timeout_ms = limits::gateway_ready_timeout_ms;
    question.idempotent = true;
    gateway_.send(std::move(question), [respond](const ServiceResult& result) {
        const bool ready = result.ok() && result.response.status == 200;
        respond(as_page(ready_unless(ready ? "" : "the gateway is not ready")));
    });
}

}  // namespace gavel::frontend
