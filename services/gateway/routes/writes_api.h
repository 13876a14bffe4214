#pragma once

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// `POST /api/writes/withdraw`: settles a write whose response was lost, without carrying it out.
//
// To look the write's idempotency key up would not be enough, because the write may still be on its
// way. So the auction service logs a note under that key. Whichever of the two comes second in the
// log is refused as a reuse of the key.
//
// Loop thread only; borrows everything.
class WritesAPI : public PublicHandler {
  public:
    // `gateway` has the routes whose writes can be withdrawn.
    WritesAPI(RouteGate& gate, const Router& gateway, WritePath& writes);

  private:
    Task<Response> withdraw(JSONRequest request);

    const Router& gateway_;
    WritePath& writes_;
    const RepetitionGuard& guard_;
};

}  // namespace gavel::gateway
