#pragma once

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes of invoices and statements that need more than a relay. The auction service has the
// ledgers, and checks the callers. Loop thread only; borrows everything.
class InvoicesAPI : public PublicHandler {
  public:
    InvoicesAPI(RouteGate& gate, const AuctionsView& view, WritePath& writes, Relay& relay);

  private:
    // One invoice or statement, with its ETag.
    Task<Response> read(JSONRequest request);
    // Adds a QR code to each way to pay.
    Task<Response> read_payment_codes(JSONRequest request);
    // For payments, refunds and payouts. A person enters these for the bill on her screen, which
    // another desk may have settled since, so a page must send If-Match.
    void write_money(const JSONRequest& request, const Responder& respond);
    // The auction service has the secret, and checks the signature.
    void take_stripe_message(const JSONRequest& request, const Responder& respond);

    const AuctionsView& view_;
    WritePath& writes_;
    Relay& relay_;
};

}  // namespace gavel::gateway
