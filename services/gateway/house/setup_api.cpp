#include "services/gateway/house/setup_api.h"

#include <nlohmann/json.hpp>

#include "common/http/client/forwarding.h"
#include "common/http/server/proxied_requests.h"
#include "common/limits.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {

bool SetupAPI::is_from_this_machine(const JSONRequest& request) const {
    return parts_.links.is_own_address && parts_.links.is_own_address(request.client());
}

bool SetupAPI::is_protected(const JSONRequest& request) const {
    return (parts_.public_url.starts_with("https://") && is_proxied(request)) ||
           is_from_this_machine(request);
}

void SetupAPI::read(const JSONRequest& request, const Responder& respond) {
    parts_.sessions.find(request, respond, [this, request, respond](bool is_setup_session) {
        using nlohmann::json;
        const json refusal = !is_setup_session        ? json("setup_link_needed")
                             : !is_protected(request) ? json("plain_http")
                                                      : json();
        const json arrived = phone_arrived_s_ == 0 ? json() : json(phone_arrived_s_);
        const auto complete = [refusal, arrived](json setup, const Responder& answer) {
            setup["refusal"] = refusal;
            setup["address"]["phone_arrived_at"] = arrived;
            answer(JSONResponse(200, setup));
        };
        relay(request, Responder(with_object(respond, complete)));
    });
}

void SetupAPI::relay(const JSONRequest& request, const Responder& respond) {
    if (parts_.links.service == nullptr) {
        return respond(JSONResponse::error(404, "the page Setup is not available on this server"));
    }
    ServiceRequest outgoing =
        following(request, request.method(), path_after_api(request), request.body());
    outgoing.timeout_ms = limits::gateway_timeout_ms;
    outgoing.takes_stream = true;
    parts_.links.service->send(std::move(outgoing), [respond](ServiceResult result) {
        respond(result.ok() ? std::move(result.response) : response_for(result.failure, "setup"));
    });
}

void SetupAPI::relay_privileged(const JSONRequest& request, const Responder& respond) {
    parts_.sessions.find(request, respond, [this, request, respond](bool is_setup_session) {
        if (!is_setup_session) {
            return respond(JSONResponse::error(
                {403, "setup_link_needed"},
                "this needs a browser that has signed in with a setup link; run `gavel link "
                "--setup` on the server, and open the link that it prints"));
        }
        if (is_protected(request)) return relay(request, respond);
        respond(JSONResponse::error({403, "plain_http"},
                                    "others in the network could read this request; use a browser "
                                    "on the server itself, or HTTPS"));
    });
}

Response SetupAPI::note_phone(const JSONRequest& request) {
    if (!is_from_this_machine(request)) phone_arrived_s_ = parts_.host.wall_clock_us() / 1'000'000;
    return no_content();
}

}  // namespace gavel::gateway
