#include "services/runner/leader_wait.h"

#include <cstdint>

#include "common/logging/logging.h"
#include "services/contract/quiet_start.h"

namespace gavel {

LeaderWait::LeaderWait(Scheduler& loop, ServiceClient& auctions)
    : loop_(loop), auctions_(auctions) {
    service_logger("gavel")->info("waiting for a leader of the cluster");
    const auto warn = [this] {
        if (!is_quiet_) return;
        is_quiet_ = false;
        service_logger("gavel")->warn(
            "no node with a leader is ready after {} s; a majority of the nodes must run and reach "
            "each other",
            limits::quiet_start_ms / 1'000);
    };
    loop_.call_after_ms(limits::quiet_start_ms, lifetime_.guard(warn));
    loop_.post(lifetime_.guard([this] { ask(); }));
}

// A node is ready only while it knows a leader.
void LeaderWait::ask() {
    constexpr std::int64_t pause_ms = 200;
    auctions_.send({"GET", "/readyz"}, lifetime_.guard([this](const ServiceResult& result) {
        if (result.ok() && result.response.status == 200) {
            is_quiet_ = false;
            service_logger("gavel")->info("the cluster has a leader");
        } else {
            loop_.call_after_ms(pause_ms, lifetime_.guard([this] { ask(); }));
        }
    }));
}

}  // namespace gavel
