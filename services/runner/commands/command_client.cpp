#include "services/runner/commands/command_client.h"

#include <chrono>
#include <stdexcept>
#include <thread>
#include <utility>

#include "common/base/json.h"
#include "common/host/linux_host.h"

namespace gavel {
namespace {

constexpr std::chrono::milliseconds pause_between_attempts(200);
constexpr int call_attempts = 25;

const char* text_of_failure(ServiceFailure failure) {
    switch (failure) {
        case ServiceFailure::lost: return "the connection was lost";
        case ServiceFailure::timed_out: return "no response in time";
        case ServiceFailure::too_large: return "the request or its response is too large";
        case ServiceFailure::none:
        case ServiceFailure::unreachable:
        case ServiceFailure::overloaded: break;
    }
    return "cannot connect";
}

}  // namespace

CommandClient::CommandClient(const Settings& settings, std::string name, ServiceURL url,
                             std::int64_t attempt_timeout_ms)
    : name_(std::move(name)),
      url_(std::move(url)),
      attempt_timeout_ms_(attempt_timeout_ms),
      secret_(settings.secrets.cluster),
      tls_(std::make_unique<ClusterTLS>(ClusterTLS::Options{settings.tls_mode, secret_})) {}

ServiceResult CommandClient::send_once(const ServiceRequest& request) const {
    LinuxHost host(*tls_);
    const auto client = host.connect(url_);
    ServiceResult result;
    client->send(request, [&](ServiceResult answered) {
        result = std::move(answered);
        result.response.stream = nullptr;  // it must not outlive the loop
        host.event_loop().stop();
    });
    host.event_loop().run();
    return result;
}

ServiceResult CommandClient::send(ServiceRequest request, int attempts) const {
    request.timeout_ms = attempt_timeout_ms_;
    for (;;) {
        ServiceResult result = send_once(request);
        const int status = result.ok() ? result.response.status : 0;
        if ((status != 429 && status != 503) || --attempts == 0) return result;
        std::this_thread::sleep_for(pause_between_attempts);
    }
}

nlohmann::json CommandClient::call(ServiceRequest request) const {
    request.headers.set(cluster_token_header, secret_);
    const ServiceResult result = send(std::move(request), call_attempts);
    const std::string process = name_ + " at " + url_.authority();
    if (!result.ok()) {
        throw std::runtime_error("no " + process + ": " + text_of_failure(result.failure));
    }
    const Response& response = result.response;
    if (response.status == 401) {
        throw std::runtime_error("the server at " + url_.authority() +
                                 " uses a different secret: run this command with the server's "
                                 "DATA_DIR or CLUSTER_TOKEN");
    }
    if (response.status / 100 != 2) {
        const auto refusal = try_parse_json(response.body);
        throw std::runtime_error(
            "the " + process + " refused with status " + std::to_string(response.status) + ": " +
            (refusal.is_object() ? refusal.value("error", "") : response.body));
    }
    return parse_json(response.body);
}

}  // namespace gavel
