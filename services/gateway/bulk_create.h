#pragma once

#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "services/gateway/write_path.h"

namespace gavel::gateway {

// `POST /api/auctions/bulk`: sends a create for each item of `auctions`, as if the client had sent
// it alone, and answers with all results. An item without a `lot_number` gets its place in the
// catalogue from the order of the log, so it waits for those before it. Throws HTTPError 400.
// `lifetime` is that of the write path.
void create_auctions(WritePath& writes, const Lifetime& lifetime, const JSONRequest& request,
                     const Responder& respond);

}  // namespace gavel::gateway
