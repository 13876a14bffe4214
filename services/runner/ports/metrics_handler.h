#pragma once

#include <functional>
#include <set>
#include <string>

#include "common/base/crypto.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"

namespace gavel {

// Adds `GET /metrics` to the handler of a port. It is for services, operators and auditors, because
// the counters reveal hidden bids. While the auction service cannot be reached, the last answer
// about a credential is valid: then the metrics are needed most. Loop thread only; borrows the
// handler and the client.
class MetricsHandler : public JSONRequestHandler {
  public:
    // `text` returns the metrics of the port.
    MetricsHandler(const JSONRequestHandler& inner, ServiceClient& auctions,
                   std::function<std::string()> text);

    void handle(JSONRequest&& request, Responder respond) const override;

  private:
    Task<Response> read(JSONRequest request);
    // `answer` is that of `GET /caller`. Throws HTTPError unless the caller may read the metrics.
    void check_caller(const Digest& credential, const ServiceResult& answer);

    const JSONRequestHandler& inner_;
    ServiceClient& auctions_;
    const std::function<std::string()> text_;
    std::set<Digest> readers_;  // credentials that could read the metrics at their last request
};

}  // namespace gavel
