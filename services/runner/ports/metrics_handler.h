#pragma once

#include <functional>
#include <string>

#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "services/gateway/health/observer_lookup.h"

namespace gavel {

// Adds `GET /metrics` to the handler of a port. It is for services, operators and auditors, because
// the counters reveal hidden bids. Loop thread only; borrows its first three arguments.
class MetricsHandler : public JSONRequestHandler {
  public:
    // `text` returns the metrics of the port.
    MetricsHandler(const JSONRequestHandler& inner, Scheduler& loop, ServiceClient& auctions,
                   std::function<std::string()> text);

    void handle(JSONRequest&& request, Responder respond) const override;

  private:
    Task<Response> read(JSONRequest request);

    const JSONRequestHandler& inner_;
    gateway::ObserverLookup observers_;
    const std::function<std::string()> text_;
};

}  // namespace gavel
