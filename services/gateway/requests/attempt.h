#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "services/gateway/requests/admission.h"

namespace gavel::gateway {

// What RepetitionGuard knows about a request with an Idempotency-Key. It attaches this to the
// request that the route's action receives, where a client cannot forge it.
struct Attempt : Admission {
    // These three are the same in all attempts of a request, and differ for all other requests.
    std::string step_key;       // for the command that has the request's effect
    std::string seed;           // of its secrets; never leaves the gateway
    std::int64_t began_ms = 0;  // Unix time of the first attempt

    bool is_first = true;
    // An earlier attempt has succeeded, so this one must have no effect.
    bool is_done = false;
    std::int64_t remembered = 0;  // if is_done: see Repetition::remembered
};

// Null for a request without a key.
const Attempt* attempt_of(const JSONRequest& request);
bool is_done(const JSONRequest& request);

// `count` secret bytes, at most 32. All attempts of a request get the same bytes for the same
// `number`. They are random if the request has no key.
std::string secret_bytes_for(Host& host, const JSONRequest& request, std::size_t count,
                             std::size_t number = 0);

// following() for the command that has the request's effect. The log applies it once, even if the
// gateway is lost before it can note the success.
ServiceRequest keyed_step(const JSONRequest& request, std::string method, std::string target,
                          std::string body = {});

// Sets the Idempotency-Key of a request that follows from the client's.
void add_key(ServiceRequest& outgoing, const JSONRequest& request, std::string_view key);

}  // namespace gavel::gateway
