#include "common/http/client/forwarding.h"

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "common/limits.h"

namespace gavel {
namespace {

constexpr std::string_view passed_back_headers[] = {
    "Gavel-Index",     "Gavel-Receipt", account_header, "Content-Type",  error_header,
    unlimited_header,  next_header,     "Location",     replayed_header, "Retry-After",
    "Gavel-Truncated", changed_header,  "Gavel-Lost",   warning_header,  "Gavel-Salt",
    param_header,      refusal_header,
};

}  // namespace

std::string client_digest(const JSONRequest& request) {
    return std::to_string(fnv1a(request.client()) >> 40);
}

std::optional<std::string_view> read_write_key(const JSONRequest& request, const char* header) {
    const auto key = request.header(header);
    if (!key) return std::nullopt;
    bool is_printable = true;  // without an early exit, the compiler compares many bytes at once
    for (const char c : *key) is_printable &= c >= ' ' && c < 127;
    if (key->empty() || key->size() > limits::max_idempotency_key_bytes || !is_printable) {
        throw bad_request(std::string(header) + " must be 1 to " +
                          std::to_string(limits::max_idempotency_key_bytes) +
                          " printable characters");
    }
    return key;
}

ServiceRequest following(const JSONRequest& request, std::string method, std::string target,
                         std::string body) {
    const bool is_idempotent = is_read(method);
    return {.method = std::move(method),
            .target = std::move(target),
            .body = std::move(body),
            .request_id = request.request_id(),
            .client = request.client(),
            .caller = request.caller(),
            .idempotent = is_idempotent,
            .trace = request.trace(),
            .long_body = request.long_body()};
}

ServiceRequest by_house(std::string method, std::string target, std::string body) {
    JSONRequest request;
    request.set_request_id(make_request_id());
    request.set_caller({.is_house = true});
    return following(request, std::move(method), std::move(target), std::move(body));
}

namespace {

// `client`: the client_header, if a service before this one has set it.
ServiceRequest forwarded_for(std::optional<std::string_view> client, const JSONRequest& request,
                             std::string target, std::string body) {
    ServiceRequest outgoing =
        following(request, request.method(), std::move(target), std::move(body));
    outgoing.takes_stream = true;
    if (request.prefers_minimal()) outgoing.headers.add("Prefer", "return=minimal");
    if (prefers(request.headers(), "handling", "strict")) {
        outgoing.headers.add("Prefer", "handling=strict");
    }
    if (client) outgoing.headers.add(client_header, *client);
    if (request.method() == "GET") return outgoing;
    if (const auto key = read_write_key(request)) {
        outgoing.headers.add("Idempotency-Key", *key);
        if (!client) outgoing.headers.add(client_header, client_digest(request));
        outgoing.idempotent = true;
    }
    if (const auto index = read_unchanged_since(request)) {
        outgoing.headers.add(unchanged_since_header, std::to_string(*index));
    }
    return outgoing;
}

}  // namespace

ServiceRequest forwarded(const JSONRequest& request, std::string target, std::string body) {
    return forwarded_for(std::nullopt, request, std::move(target), std::move(body));
}

ServiceRequest relayed(const JSONRequest& request) {
    ServiceRequest outgoing =
        forwarded_for(request.header(client_header), request, request.target(), request.body());
    if (const auto number = request.header(write_number_header)) {
        outgoing.headers.set(write_number_header, *number);
        outgoing.idempotent = true;
    }
    if (request.header(repeat_header)) outgoing.headers.set(repeat_header, "1");
    return outgoing;
}

Response passed_back(ServiceResult&& result, std::string_view service) {
    if (!result.ok()) return response_for(result.failure, std::string(service));
    result.response.headers.keep_only(passed_back_headers);
    return std::move(result.response);
}

Task<Response> pass_on(ServiceClient& client, const char* service, ServiceRequest request) {
    return task_from<Response>(
        [&](const auto& done) { pass_on(client, service, std::move(request), done); });
}

nlohmann::json object_of(Response response) {
    if (response.status >= 300) throw HTTPError(std::move(response));
    return response.body.empty() ? nlohmann::json::object() : parse_json(response.body);
}

}  // namespace gavel
