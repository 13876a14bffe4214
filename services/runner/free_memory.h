#pragma once

#include "common/runtime/scheduler.h"

namespace gavel {

// From now on, returns the allocator's free pages to the system every second. tcmalloc would keep
// most of what a snapshot, an import or a crowd has needed for a moment. Does nothing with another
// allocator. Borrows the loop for as long as it runs.
void return_free_memory_regularly(Scheduler& loop);

}  // namespace gavel
