#pragma once

#include <cstdint>

#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel::gateway {

// For work that calls several services in sequence, each call with its own time limit. The check of
// the caller and all these calls share one such limit. When it expires, the client receives 504,
// but the work continues. Loop thread only; borrows the loop.
class Deadline {
  public:
    explicit Deadline(Scheduler& loop) : loop_(loop) {}

    // The response of `work`, or 504. The limit counts from `began_us`, a time of the loop.
    Task<Response> limit(Task<Response> work, std::int64_t began_us);

  private:
    static Task<> finish(Task<Response> work, Completion<Response> done);

    Scheduler& loop_;
    Tasks tasks_;
};

}  // namespace gavel::gateway
