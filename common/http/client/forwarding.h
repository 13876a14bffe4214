#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"

namespace gavel {

// Set by a gateway on a write without an Idempotency-Key, so that the write can be repeated
// (services/auction/api/idempotency.h). Between services only: clients cannot set it.
inline constexpr const char* write_number_header = "Gavel-Write-Number";

// The client_digest() of the client that sent a request with an Idempotency-Key, or one whose
// response may be long. Between services only: clients cannot set it.
inline constexpr const char* client_header = "Gavel-Client";

// In a long page of a list, whose body is still being rendered: the `after` of the next page. The
// gateway makes a `Link` of it.
inline constexpr const char* next_header = "Gavel-Next";

// In the answer with one auction: the entry of the log that changed it last. The gateway makes an
// `ETag` of it.
inline constexpr const char* changed_header = "Gavel-Changed";

// Lists the parts of a request that had no effect.
inline constexpr const char* warning_header = "Gavel-Warning";

// In the first answer again, which a repeated request with the same Idempotency-Key gets.
inline constexpr const char* replayed_header = "Idempotent-Replayed";

// In the 409 with which the auction service tells a coordinator that a commit was refused: the
// status with which the client gets that response. Without it, the client should try again.
inline constexpr const char* refusal_header = "Gavel-Refusal";

// 24 bits of a hash of the client's address, as a decimal number. This distinguishes clients, but
// does not reveal an address in the log, since hundreds of IPv4 addresses have the same hash.
std::string client_digest(const JSONRequest& request);

// The value of the header that identifies a write, so that it takes effect once. Throws HTTPError
// 400 unless it has 1 to limits::max_idempotency_key_bytes printable characters. Borrows the
// request.
std::optional<std::string_view> read_write_key(const JSONRequest& request,
                                               const char* header = "Idempotency-Key");

// A request to a service that follows from a client's request. It has none of the client's headers.
ServiceRequest following(const JSONRequest& request, std::string method, std::string target,
                         std::string body = {});
// A request that this installation makes by itself.
ServiceRequest by_house(std::string method, std::string target, std::string body = {});

// A client's request for the service behind this one. Only headers with a meaning there are copied,
// and only after validation, so the request is never larger than the next service accepts. Throws
// HTTPError 400 for an invalid header. Sets `takes_stream`, since passed_back() accepts streams.
ServiceRequest forwarded(const JSONRequest& request, std::string target, std::string body);
// The same request for the service or node behind this one, with the headers that a gateway set.
ServiceRequest relayed(const JSONRequest& request);

// The response for the client: status, body and public headers of the service's response, or
// response_for() its failure.
Response passed_back(ServiceResult&& result, std::string_view service);

// Sends the request, then calls `respond` with the response for the client (passed_back()).
template <class Respond>
void pass_on(ServiceClient& client, const char* service, ServiceRequest request, Respond respond) {
    client.send(std::move(request),
                [service, respond = std::move(respond)](ServiceResult&& result) mutable {
                    respond(passed_back(std::move(result), service));
                });
}
// The same as a task.
Task<Response> pass_on(ServiceClient& client, const char* service, ServiceRequest request);

// The JSON of a successful response; an empty body is `{}`. Throws any other response as an
// HTTPError, so that the client receives it.
nlohmann::json object_of(Response response);

}  // namespace gavel
