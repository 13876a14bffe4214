#include "services/runner/commands/gateway_client.h"

#include <utility>

#include "common/base/json.h"

namespace gavel {

GatewayClient::GatewayClient(const Settings& settings)
    : client_(settings, "gateway",
              settings.url_of(Service::gateway, settings.gateway_port, settings.gateway_url)) {}

bool GatewayClient::answers() const {
    return client_.send({"GET", "/livez"}, 1).failure != ServiceFailure::unreachable;
}

void GatewayClient::wait_until_ready() const {
    constexpr int ready_attempts = 300;
    static_cast<void>(client_.send({"GET", "/readyz"}, ready_attempts));
}

nlohmann::json GatewayClient::call(const std::string& method, const std::string& target,
                                   const std::string& body, const std::string& key) const {
    ServiceRequest request{.method = method, .target = target, .body = body};
    request.caller = {.is_house = true};
    request.headers.set("Prefer", "return=minimal");
    if (!key.empty()) request.headers.set("Idempotency-Key", key);
    return client_.call(std::move(request));
}

}  // namespace gavel
