#pragma once

#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"

namespace gavel::gateway {

// `POST /api/auctions/bulk`: sends a create for each item of `auctions`, as if the client had sent
// it alone, and answers with all results. An item without a `lot_number` is placed in the catalogue
// by its order in the log, so it is sent only after all earlier items are answered. Throws
// HTTPError 400. The task borrows the loop and the write path.
Task<Response> create_auctions(Scheduler& loop, WritePath& writes, const JSONRequest& request);

}  // namespace gavel::gateway
