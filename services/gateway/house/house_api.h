#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/activity.h"
#include "services/gateway/health/health_watch.h"
#include "services/gateway/health/observer_lookup.h"
#include "services/gateway/health/status.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes that describe the installation: the profile of the house, QR codes of its pages, the
// state of its servers, and the documentation of the API. Loop thread only; borrows all parts.
class HouseAPI : public PublicHandler {
  public:
    struct Parts {
        Scheduler& loop;
        ServiceClient& auctions;
        AuctionsView& view;
        const WritePath& writes;
        HealthWatch& health;
        GatewayStatus& status;
        const Activity& activity;
        std::function<Response()> readiness;
        std::string public_url;  // of the dashboard, without a slash at its end
    };

    HouseAPI(RouteGate& gate, Parts parts);

  private:
    Task<Response> read_profile(JSONRequest request);
    Task<Response> read_codes(const JSONRequest& request);

    Task<Response> read_cluster(JSONRequest request);
    Task<Response> read_health(JSONRequest request);
    Task<Response> read_status(const JSONRequest& request);
    Task<Response> read_activity(const JSONRequest& request);
    Task<Response> read_liveness(const JSONRequest& request);
    Task<Response> read_readiness(const JSONRequest& request);

    Task<Response> read_documentation(const JSONRequest& request);

    // The profile of the house, cached as of AuctionsView::settings_index(), so that a crowd of
    // visitors puts no load on the auction service.
    struct House {
        std::string log_id;
        std::uint64_t settings_index = 0;
        std::string json;
    };

    const Parts parts_;
    ObserverLookup observers_{parts_.loop, parts_.auctions};
    House house_;
};

}  // namespace gavel::gateway
