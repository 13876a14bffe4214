#pragma once

#include "common/http/client/service_client.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel::gateway {

// Reports to the owner of the log that this gateway runs, for as long as the task exists. While no
// gateway reports, most lots do not end (services/auction/house/outage_watch.h).
// Loop thread only; borrows its arguments.
Task<> report_presence(Scheduler* loop, ServiceClient* auctions);

}  // namespace gavel::gateway
