#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/house/relay_api.h"

namespace gavel::gateway {

// The writes to webhooks whose repetition needs more than a remembered number (RepetitionGuard).
// The notifier does the work. Loop thread only; borrows the host and the relay.
class WebhooksAPI {
  public:
    WebhooksAPI(Host& host, const RelayAPI& relay) : host_(host), relay_(relay) {}

    // With a key, the gateway chooses the id and the secret, so that all attempts have the same.
    Task<Response> add(JSONRequest request);
    Task<Response> replace_secret(const JSONRequest& request);
    // Responds with the webhook in the path as it is now.
    Task<Response> show(const JSONRequest& request);

  private:
    // The request's body, with the secret of its attempts if the client has not chosen one.
    nlohmann::json with_secret(const JSONRequest& request) const;
    // `query` has further parameters, each with its "&".
    Task<Response> send(const JSONRequest& request, const std::string& query);
    // `secret` is added to the response unless it is "".
    Task<Response> describe(JSONRequest request, std::uint64_t id, int status, std::string secret);

    Host& host_;
    const RelayAPI& relay_;
};

}  // namespace gavel::gateway
