#pragma once

#include "common/http/routing/router.h"
#include "common/runtime/scheduler.h"

namespace gavel::release_0_1 {

// Makes the routes of a Raft node refuse the messages of release 0.1, and say what to do. Borrows
// the loop.
void refuse_raft_messages(Router& node, Scheduler& loop);

}  // namespace gavel::release_0_1
