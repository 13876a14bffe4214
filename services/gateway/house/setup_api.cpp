#include "services/gateway/house/setup_api.h"

#include <nlohmann/json.hpp>

#include "common/http/client/forwarding.h"
#include "common/http/server/proxied_requests.h"
#include "common/limits.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {

SetupAPI::SetupAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(std::move(parts)) {
    route("GET", "/api/setup", &SetupAPI::read);
    route("PATCH", "/api/setup", &SetupAPI::relay_privileged);
    route("POST", "/api/setup/test", &SetupAPI::relay_privileged);
    route("POST", "/api/setup/backup", &SetupAPI::relay);
    route("GET", "/api/setup/backup", &SetupAPI::relay_privileged);
    route("POST", "/api/setup/dismiss", &SetupAPI::relay);
    route("POST", "/api/setup/phone", &SetupAPI::note_phone);
}

bool SetupAPI::is_from_this_machine(const JSONRequest& request) const {
    return parts_.links.is_own_address && parts_.links.is_own_address(request.client());
}

bool SetupAPI::is_protected(const JSONRequest& request) const {
    return (parts_.public_url.starts_with("https://") && is_proxied(request)) ||
           is_from_this_machine(request);
}

Task<Response> SetupAPI::read(JSONRequest request) {
    using nlohmann::json;
    const bool is_setup_session = co_await parts_.sessions.has(request);
    const json arrived = phone_arrived_s_ == 0 ? json() : json(phone_arrived_s_);
    json setup = object_for(request, co_await relay(request));
    setup["refusal"] = !is_setup_session        ? json("setup_link_needed")
                       : !is_protected(request) ? json("plain_http")
                                                : json();
    setup["address"]["phone_arrived_at"] = arrived;
    co_return JSONResponse(200, setup);
}

Task<Response> SetupAPI::relay(JSONRequest request) {
    if (parts_.links.service == nullptr) {
        throw HTTPError(404, "the page Setup is not available on this server");
    }
    ServiceRequest outgoing =
        following(request, request.method(), path_after_api(request), request.body());
    outgoing.timeout_ms = limits::gateway_timeout_ms;
    outgoing.takes_stream = true;
    ServiceResult result = co_await parts_.links.service->call(std::move(outgoing));
    if (!result.ok()) co_return response_for(result.failure, "setup");
    co_return std::move(result.response);
}

Task<Response> SetupAPI::relay_privileged(JSONRequest request) {
    const bool is_setup_session = co_await parts_.sessions.has(request);
    if (!is_setup_session) {
        throw HTTPError(
            {403, "setup_link_needed"},
            "this needs a browser that has signed in with a setup link; run `gavel link "
            "--setup` on the server, and open the link that it prints");
    }
    if (!is_protected(request)) {
        throw HTTPError({403, "plain_http"},
                        "others in the network could read this request; use a browser "
                        "on the server itself, or HTTPS");
    }
    co_return co_await relay(request);
}

Task<Response> SetupAPI::note_phone(const JSONRequest& request) {
    if (!is_from_this_machine(request)) phone_arrived_s_ = parts_.host.wall_clock_us() / 1'000'000;
    return ready<Response>(no_content());
}

}  // namespace gavel::gateway
