#pragma once

#include <memory>
#include <vector>

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/routes/repetition_guard.h"
#include "services/gateway/routes/route.h"

namespace gavel::gateway {

// `POST /api/writes/withdraw`: settles a write whose response was lost, without carrying it out.
//
// To look the write's idempotency key up would not be enough, because the write may still be on its
// way. So the auction service logs a note under that key. Whichever of the two comes second in the
// log is refused as a reuse of the key.
//
// Loop thread only; borrows the write path and the guard.
class WritesAPI {
  public:
    // `routes` are those whose writes can be withdrawn.
    WritesAPI(const std::vector<Route>& routes, WritePath& writes, const RepetitionGuard& guard);
    ~WritesAPI();
    WritesAPI(const WritesAPI&) = delete;
    WritesAPI& operator=(const WritesAPI&) = delete;

    Task<Response> withdraw(JSONRequest request);

  private:
    struct Table;

    const std::unique_ptr<const Table> table_;
    WritePath& writes_;
    const RepetitionGuard& guard_;
};

}  // namespace gavel::gateway
