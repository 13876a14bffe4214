#pragma once

#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The lists of what has happened: events, notices and transactions. Loop thread only; borrows all
// parts.
class HistoryAPI : public PublicHandler {
  public:
    struct Parts {
        Relay& relay;
        ServiceClient& auctions;
        ServiceClient& history;
        const WritePath& writes;
        const AccountLookup& lookup;
    };

    HistoryAPI(RouteGate& gate, Parts parts);

  private:
    Task<Response> read_history(const JSONRequest& request);
    Task<Response> read_notifications(JSONRequest request);
    Task<Response> read_transactions(JSONRequest request);

    const Parts parts_;
};

}  // namespace gavel::gateway
