#include "services/gateway/requests/attempt.h"

#include <utility>

#include "common/base/crypto.h"
#include "common/http/client/forwarding.h"

namespace gavel::gateway {

const Attempt* attempt_of(const JSONRequest& request) {
    return dynamic_cast<const Attempt*>(request.context());
}

bool is_done(const JSONRequest& request) {
    const Attempt* const attempt = attempt_of(request);
    return attempt != nullptr && attempt->is_done;
}

std::string secret_bytes_for(Host& host, const JSONRequest& request, std::size_t count,
                             std::size_t number) {
    const Attempt* const attempt = attempt_of(request);
    if (attempt == nullptr) return host.random_bytes(count);
    const Digest digest = hmac_sha256(attempt->seed, std::to_string(number));
    return std::string(bytes_of(digest).substr(0, count));
}

ServiceRequest keyed_step(const JSONRequest& request, std::string method, std::string target,
                          std::string body) {
    ServiceRequest outgoing =
        following(request, std::move(method), std::move(target), std::move(body));
    if (const Attempt* const attempt = attempt_of(request)) {
        add_key(outgoing, request, attempt->step_key);
    }
    return outgoing;
}

void add_key(ServiceRequest& outgoing, const JSONRequest& request, std::string_view key) {
    outgoing.headers.set("Idempotency-Key", key);
    outgoing.headers.set(client_header, client_digest(request));
    outgoing.idempotent = true;
}

}  // namespace gavel::gateway
