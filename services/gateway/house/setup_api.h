#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/accounts/setup_sessions.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// What the process contributes to the page Setup. The simulator has none of it.
struct SetupLinks {
    ServiceClient* service = nullptr;  // answers the routes under /setup
    std::string cluster_secret = {};
    // True for an address of this machine.
    std::function<bool(const std::string& client)> is_own_address = {};
    std::function<void(const std::string& secret)> announce = {};  // see OperatorLink
    std::string other_secret = {};                                 // see SetupSessions
};

// The routes under /api/setup (docs/organisers/setup.md). It decides who may use them; the process
// has the settings, and does the work. Loop thread only; borrows all parts.
class SetupAPI : public PublicHandler {
  public:
    struct Parts {
        Host& host;
        const SetupLinks& links;
        const SetupSessions& sessions;
        std::string public_url;
    };

    SetupAPI(RouteGate& gate, Parts parts);

  private:
    // For every operator.
    Task<Response> read(JSONRequest request);
    Task<Response> relay(JSONRequest request);
    // For a setup session, on a connection that nobody else can read.
    Task<Response> relay_privileged(JSONRequest request);
    // A phone reports that it reaches this server.
    Task<Response> note_phone(const JSONRequest& request);

    bool is_from_this_machine(const JSONRequest& request) const;
    bool is_protected(const JSONRequest& request) const;

    const Parts parts_;
    std::int64_t phone_arrived_s_ = 0;  // Unix time of the last note_phone() from a phone; 0: none
};

}  // namespace gavel::gateway
