#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "services/gateway/health/status.h"

namespace gavel::gateway {

// The writes to webhooks whose repetition needs more than a remembered number (RepetitionGuard).
// The notifier does the work. Loop thread only; borrows the host and the list.
class WebhooksAPI {
  public:
    WebhooksAPI(Host& host, const std::vector<GatewayStatus::Service>& listed)
        : host_(host), listed_(listed) {}

    // With a key, the gateway chooses the id and the secret, so that all attempts have the same.
    void add(const JSONRequest& request, const Responder& respond);
    void replace_secret(const JSONRequest& request, const Responder& respond);
    // Responds with the webhook in the path as it is now.
    void show(const JSONRequest& request, const Responder& respond);

  private:
    // Throws HTTPError 404 if there is none.
    ServiceClient& notifier() const;
    // The request's body, with the secret of its attempts if the client has not chosen one.
    nlohmann::json with_secret(const JSONRequest& request) const;
    // `query` has further parameters, each with its "&".
    void send(const JSONRequest& request, const std::string& query, const Responder& respond);
    // `secret` is added to the response unless it is "".
    void answer_with(const JSONRequest& request, std::uint64_t id, int status,
                     const std::string& secret, const Responder& respond);

    Host& host_;
    const std::vector<GatewayStatus::Service>& listed_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
