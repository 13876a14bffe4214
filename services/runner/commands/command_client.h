#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/tls/cluster_tls.h"
#include "common/http/url.h"
#include "services/settings/settings.h"

namespace gavel {

// Calls a running process for a command of the executable, with the secret and the TLS mode of the
// settings. All functions block. Used by one thread at a time.
class CommandClient {
  public:
    // `name` is the called process in messages: "gateway".
    CommandClient(const Settings& settings, std::string name, ServiceURL url,
                  std::int64_t attempt_timeout_ms = 10'000);

    // Sends the request without the secret, up to `attempts` times while it has no effect (429,
    // 503).
    [[nodiscard]] ServiceResult send(ServiceRequest request, int attempts) const;
    // Sends it with the secret, repeats it for some seconds like send(), and returns the JSON of a
    // successful response. Throws std::runtime_error with a message for the user.
    [[nodiscard]] nlohmann::json call(ServiceRequest request) const;

  private:
    [[nodiscard]] ServiceResult send_once(const ServiceRequest& request) const;

    std::string name_;
    ServiceURL url_;
    std::int64_t attempt_timeout_ms_;
    std::string secret_;
    std::unique_ptr<ClusterTLS> tls_;
};

}  // namespace gavel
