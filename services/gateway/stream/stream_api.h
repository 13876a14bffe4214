#pragma once

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/public_handler.h"
#include "services/gateway/stream/event_hub.h"

namespace gavel::gateway {

// `GET /api/updates/stream`: reads what a client wants, and subscribes it to the hub if there is
// room. `GET /api/updates` polls the same events. Loop thread only; borrows everything.
class StreamAPI : public PublicHandler {
  public:
    StreamAPI(RouteGate& gate, const AuctionsView& view, EventHub& hub, const AccountLookup& lookup,
              AccessMode access);

  private:
    void subscribe(const JSONRequest& request, const Responder& respond);
    void poll(const JSONRequest& request, const Responder& respond);

    const AuctionsView& view_;
    EventHub& hub_;
    const AccountLookup& lookup_;
    const AccessMode access_;
    StreamQuota stream_quota_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
