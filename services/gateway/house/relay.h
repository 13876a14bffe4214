#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/status.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// Forwards a request to its path without /api at the service that does the work. It serves each
// operation for which no other handler has a route, and the other handlers use it for their steps.
// Loop thread only; borrows everything.
class Relay : public PublicHandler {
  public:
    // To what the client's If-Match applies, unless the path names an auction.
    enum class Condition : std::uint8_t { none, of_sale };

    // `listed` has the services of settings/service_table.h that need no wiring of their own.
    Relay(RouteGate& gate, ServiceClient& auctions,
          const std::vector<GatewayStatus::Service>& listed, const AuctionsView& view,
          WritePath& writes)
        : PublicHandler(gate), auctions_(auctions), listed_(listed), view_(view), writes_(writes) {}

    // Adds a route for each operation that `served` lacks. Throws std::logic_error if the gateway
    // itself would have to do the work of such an operation.
    void forward_all_but(const Router& served);

    // Both read from the auction service. The response includes all acknowledged writes, and no
    // cache may keep it.
    void read(const JSONRequest& request, const Responder& respond);
    Task<Response> fetch(const JSONRequest& request);
    // Writes to the auction service.
    void write(const JSONRequest& request, Condition condition, const Responder& respond);

    // Reads from a service that follows the feed, once it has caught up with everything that
    // clients of this gateway have seen. `path` replaces that of the request.
    Task<Response> read_from_follower(ServiceClient* service, const char* name, std::string path,
                                      JSONRequest request);

    Task<Response> ask_listed(const char* name, JSONRequest request);
    // Throws HTTPError 404 if there is no such service.
    ServiceClient& listed(const char* name) const;
    // Null if there is none.
    ServiceClient* find_listed(const char* name) const { return client_named(listed_, name); }

  private:
    void forward_to_auctions(const PublicRoute& route, const JSONRequest& request,
                             const Responder& respond);

    ServiceClient& auctions_;
    const std::vector<GatewayStatus::Service>& listed_;
    const AuctionsView& view_;
    WritePath& writes_;
};

}  // namespace gavel::gateway
