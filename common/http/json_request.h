#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/caller.h"
#include "common/http/headers.h"
#include "common/http/preferences.h"
#include "common/http/response.h"

namespace gavel {

// Sets the start of this process's request ids: a random number, so that processes have different
// ones.
void begin_request_ids(std::uint64_t first);

// A new request id: 15 hex digits, unique within this process. Any thread.
std::string make_request_id();

// Whether it is short and printable, since it goes into log lines.
bool is_request_id(std::string_view id);
// The id, or a new one if it is not valid.
std::string valid_request_id(std::string_view id);

struct ParsedBody;
class RouteMetrics;
class Trace;

// The base of types in which a handler passes facts about a request to the code that it calls.
struct RequestContext {
    virtual ~RequestContext() = default;
};

// A request without its connection, so that tests can construct one. Used by one thread at a time.
class JSONRequest {
  public:
    JSONRequest() = default;
    JSONRequest(std::string method, std::string target, std::string body = {},
                Headers headers = {});
    // Not inline: many callbacks capture a request, and each source would compile these again.
    JSONRequest(const JSONRequest& other);
    JSONRequest(JSONRequest&& other) noexcept;
    JSONRequest& operator=(const JSONRequest& other);
    JSONRequest& operator=(JSONRequest&& other) noexcept;
    ~JSONRequest();

    const std::string& method() const { return method_; }
    // Path and query, still percent-encoded.
    const std::string& target() const { return target_; }
    void set_target(std::string target) { target_ = std::move(target); }
    // The path without the query, still percent-encoded.
    std::string_view path() const;
    const std::string& body() const { return body_; }
    const Headers& headers() const { return headers_; }
    Headers& headers() { return headers_; }
    std::optional<std::string_view> header(std::string_view name) const {
        return headers_.find(name);
    }

    // The decoded value of `<name>` in the route's pattern; "" when the pattern has no such name.
    std::string_view path_parameter(std::string_view name) const;
    void add_path_parameter(std::string_view name, std::string&& value);
    void clear_path_parameters();

    // The first value of a query parameter, percent-decoded; `+` is a space.
    std::optional<std::string> query(std::string_view name) const;
    // A query parameter that must be a decimal number in [0, max]; HTTPError 400 when it is not.
    std::optional<std::uint64_t> query_number(std::string_view name, std::uint64_t max) const;

    // The body as a JSON object, parsed at the first call; an empty body is `{}`. Throws HTTPError
    // 400 for other JSON values, invalid JSON and invalid UTF-8.
    const nlohmann::json& object() const;
    // The same for a route that accepts any body: the value is discarded if the body is not JSON.
    const nlohmann::json& value() const;
    // Services in one process share the parsed form of a long body, since each would delay the
    // bids for as long. Null if the body is short.
    std::shared_ptr<const ParsedBody> long_body() const;
    // Does nothing unless `parsed` has been read from the same text as this request's body.
    void reuse(const std::shared_ptr<const ParsedBody>& parsed);

    // Null unless a handler of this service has set it.
    const RequestContext* context() const { return context_.get(); }
    void set_context(std::shared_ptr<const RequestContext> context) {
        context_ = std::move(context);
    }

    // The same in every service that the request passes (header X-Request-Id).
    const std::string& request_id() const { return request_id_; }
    void set_request_id(std::string id) { request_id_ = std::move(id); }

    // Null unless an operator follows this request (tracing/trace.h).
    const std::shared_ptr<Trace>& trace() const { return trace_; }
    void set_trace(std::shared_ptr<Trace> trace) { trace_ = std::move(trace); }

    // The address at the other end of the connection; "" for a request from the same process.
    const std::string& peer() const { return peer_; }
    void set_peer(std::string address) { peer_ = std::move(address); }

    // The address of the client, which RequestGuard finds behind trusted proxies; else the peer's.
    const std::string& client() const { return client_.empty() ? peer_ : client_; }
    void set_client(std::string address) { client_ = std::move(address); }

    // Who sent the request, as far as a secret proves it.
    const Caller& caller() const { return caller_; }
    void set_caller(Caller caller) { caller_ = std::move(caller); }
    // The sender is a service of this installation: it has the cluster's secret, or runs in this
    // process.
    bool is_from_service() const { return is_from_service_; }
    void set_from_service(bool is_from_service) { is_from_service_ = is_from_service; }

    // The sender runs in this process, and accepts a Response::value, which needs no parsing.
    bool takes_value() const { return takes_value_; }
    void set_takes_value(bool takes_value) { takes_value_ = takes_value; }

    // The router stores the matching route here, so that the middleware can count the request. If
    // handlers are nested, the innermost route counts.
    using RouteNote = std::shared_ptr<std::shared_ptr<RouteMetrics>>;
    void note_route_in(RouteNote note) { route_note_ = std::move(note); }
    void note_route(const std::shared_ptr<RouteMetrics>& route) const {
        if (route_note_) *route_note_ = route;
    }

    // For a step of a task: sets a header in the response, whatever that will be. All copies of the
    // request share these headers. Does nothing unless RequestTasks answers the request.
    void set_response_header(std::string_view name, std::string_view value) const;
    // For RequestTasks: begins a new set of these headers.
    std::shared_ptr<const Headers> collect_response_headers();

    // The client asks for a short response, without the list of bids (RFC 7240, return=minimal).
    bool prefers_minimal() const { return prefers(headers_, "return", "minimal"); }

  private:
    std::string method_;
    std::string target_;
    std::string body_;
    Headers headers_;
    std::string request_id_;
    std::string peer_;
    std::string client_;
    Caller caller_;
    bool is_from_service_ = false;
    bool takes_value_ = false;
    RouteNote route_note_;
    // Names and values. Most routes have at most one parameter, which then needs no allocation.
    std::optional<std::pair<std::string, std::string>> first_parameter_;
    std::vector<std::pair<std::string, std::string>> further_parameters_;
    mutable std::shared_ptr<const ParsedBody> parsed_;
    std::shared_ptr<const RequestContext> context_;
    std::shared_ptr<Trace> trace_;
    std::shared_ptr<Headers> response_headers_;
};

// Throws HTTPError 400 if the body is JSON above limits::max_usual_json_values or max_json_members.
// object() accepts any number from a service, so the gateway calls this before it passes a body on.
void limit_json_values(const JSONRequest& request);

// Throws HTTPError 401 unless the request is_from_service().
void require_from_service(const JSONRequest& request);

// Between services: the write takes effect only if its auction has not changed since this index of
// the log. The gateway derives it from `If-Match`.
inline constexpr const char* unchanged_since_header = "Gavel-If-Unchanged-Since";

// Throws HTTPError 400 when the header's value is no index.
std::optional<std::uint64_t> read_unchanged_since(const JSONRequest& request);

// The error text of a 412 when the auction has changed.
inline constexpr const char* changed_message = "the auction has changed since: read it again";

}  // namespace gavel
