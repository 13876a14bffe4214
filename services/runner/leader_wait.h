#pragma once

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/task.h"

namespace gavel {

// Tells the reader of the log that a process of a cluster waits for its first leader, and when the
// wait has ended. It warns once if there is no leader after limits::quiet_start_ms.
// Loop thread only; borrows its arguments.
class LeaderWait {
  public:
    LeaderWait(Scheduler& loop, ServiceClient& auctions);

    // True until there is a leader or the wait has lasted too long. Until then, it is normal that
    // the process refuses the polls of other services.
    bool is_quiet() const { return is_quiet_; }

  private:
    Task<> warn_if_late();
    Task<> wait_for_leader();

    Scheduler& loop_;
    ServiceClient& auctions_;
    bool is_quiet_ = true;
    Tasks tasks_;
};

}  // namespace gavel
