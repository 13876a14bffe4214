#pragma once

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/house/relay_api.h"

namespace gavel::gateway {

// The routes of invoices and statements that need more than a relay. The auction service has the
// ledgers, and checks the callers. Loop thread only; borrows everything.
class InvoicesAPI {
  public:
    InvoicesAPI(const AuctionsView& view, WritePath& writes, RelayAPI& relay)
        : view_(view), writes_(writes), relay_(relay) {}

    // One invoice or statement, with its ETag.
    Task<Response> read(JSONRequest request);
    // Adds a QR code to each way to pay.
    Task<Response> read_payment_codes(JSONRequest request);
    // Honours If-Match.
    void write(const JSONRequest& request, const Responder& respond);
    // For payments, refunds and payouts. A person enters these for the bill on her screen, which
    // another desk may have settled since, so a page must send If-Match.
    void write_money(const JSONRequest& request, const Responder& respond);
    // The auction service has the secret, and checks the signature.
    void take_stripe_message(const JSONRequest& request, const Responder& respond);

  private:
    const AuctionsView& view_;
    WritePath& writes_;
    RelayAPI& relay_;
};

}  // namespace gavel::gateway
