#pragma once

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/gateway/accounts/audit_queue.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The API of the Go platform's gateway: two routes that take commands as JSON. Refusals have status
// 200, too, and fields that are empty, 0 or false are omitted. Loop thread only; borrows
// everything.
class GoDialectHandler : public PublicHandler {
  public:
    GoDialectHandler(RouteGate& gate, Scheduler& scheduler, AuctionsView& view, WritePath& writes,
                     ServiceClient& history, AuditQueue& audit);

  private:
    void execute(const JSONRequest& request, const Responder& respond);
    Task<Response> get_history(const JSONRequest& request);

    // These throw HTTPError for invalid commands.
    void create(const JSONRequest& request, const Responder& respond);
    void place_bid(const JSONRequest& request, const Responder& respond);
    void close(const JSONRequest& request, const Responder& respond);
    void list(const Responder& respond);
    // Passes the translated answer to a write on. The audit log gets its original status, since
    // refusals have 200 here.
    WritePath::Callback translated(const JSONRequest& request, Audit::When when,
                                   const Responder& respond);

    Scheduler& scheduler_;
    AuctionsView& view_;
    WritePath& writes_;
    ServiceClient& history_;
    AuditQueue& audit_;
};

}  // namespace gavel::gateway
