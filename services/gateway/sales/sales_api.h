#pragma once

#include <string>

#include "common/host/host.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes of sales that need the house's address, or the responses of several services. Loop
// thread only; borrows all parts.
class SalesAPI : public PublicHandler {
  public:
    struct Parts {
        Host& host;
        Relay& relay;
        ServiceClient& auctions;
        std::string public_url;  // of the dashboard, without a slash at its end
        bool is_url_set;         // false: `public_url` is the default
    };

    SalesAPI(RouteGate& gate, Parts parts);

  private:
    // A sale as a calendar file.
    Task<Response> read_calendar(JSONRequest request);
    // Refuses invitations whose links no guest could open.
    void change_guests(const JSONRequest& request, const Responder& respond);
    // Adds the failed mails.
    Task<Response> read_open_work(JSONRequest request);
    // The last restore, to which it adds the waiting mails and the house's address.
    Task<Response> read_restore(JSONRequest request);

    const Parts parts_;
};

}  // namespace gavel::gateway
