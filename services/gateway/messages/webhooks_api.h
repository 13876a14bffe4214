#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes under /api/webhooks. The notifier does the work, and the gateway makes each write take
// effect once (RepetitionGuard). Loop thread only; borrows everything.
class WebhooksAPI : public PublicHandler {
  public:
    WebhooksAPI(RouteGate& gate, Host& host, Relay& relay);

  private:
    Task<Response> ask_notifier(const JSONRequest& request);
    Task<Response> list_deliveries(const JSONRequest& request);
    // With a key, the gateway chooses the id and the secret, so that all attempts have the same.
    Task<Response> add(JSONRequest request);
    Task<Response> replace_secret(const JSONRequest& request);
    // Responds with the webhook in the path as it is now.
    Task<Response> show(const JSONRequest& request);

    // The request's body, with the secret of its attempts if the client has not chosen one.
    nlohmann::json body_with_secret(const JSONRequest& request) const;
    // `query` has further parameters, each with its "&".
    Task<Response> send(const JSONRequest& request, const std::string& query);
    // `secret` is added to the response unless it is "".
    Task<Response> describe(JSONRequest request, std::uint64_t id, int status, std::string secret);

    Host& host_;
    Relay& relay_;
};

}  // namespace gavel::gateway
