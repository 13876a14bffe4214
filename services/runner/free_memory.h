#pragma once

#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel {

// Returns the allocator's free pages to the system every second, until the task is destroyed.
// tcmalloc would keep most of what a snapshot, an import or a crowd has needed for a moment. Does
// nothing with another allocator. Borrows the loop.
Task<> return_free_memory_regularly(Scheduler* loop);

}  // namespace gavel
