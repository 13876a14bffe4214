#include "services/runner/leader_wait.h"

#include <cstdint>

#include "common/logging/logging.h"
#include "services/contract/quiet_start.h"

namespace gavel {

LeaderWait::LeaderWait(Scheduler& loop, ServiceClient& auctions)
    : loop_(loop), auctions_(auctions) {
    service_logger("gavel")->info("waiting for a leader of the cluster");
    tasks_.add(warn_if_late());
    tasks_.add(wait_for_leader());
}

Task<> LeaderWait::warn_if_late() {
    co_await pause_ms(loop_, limits::quiet_start_ms);
    if (!is_quiet_) co_return;
    is_quiet_ = false;
    service_logger("gavel")->warn(
        "no node with a leader is ready after {} s; a majority of the nodes must run and reach "
        "each other",
        limits::quiet_start_ms / 1'000);
}

// A node is ready only while it knows a leader.
Task<> LeaderWait::wait_for_leader() {
    constexpr std::int64_t ask_again_ms = 200;
    const ServiceRequest question{"GET", "/readyz"};
    co_await next_turn(loop_);
    for (;;) {
        const ServiceResult result = co_await auctions_.call(question);
        if (result.ok() && result.response.status == 200) break;
        co_await pause_ms(loop_, ask_again_ms);
    }
    is_quiet_ = false;
    service_logger("gavel")->info("the cluster has a leader");
}

}  // namespace gavel
