#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/limits.h"
#include "common/runtime/scheduler.h"
#include "services/gateway/accounts/account_lookup.h"

namespace gavel::gateway {

// For work that calls several services in a row, each with a time limit of its own. From now on,
// the check of the caller and all these calls together get the time of one; then the answer is 504,
// and the work goes on. Borrows the loop.
inline AfterCheck with_deadline(Scheduler& loop, AfterCheck work) {
    return [&loop, began_us = loop.now_us(), work = std::move(work)](const auto& caller,
                                                                     const Responder& respond) {
        const std::int64_t left_ms =
            gavel::limits::behind_cluster_timeout_ms - (loop.now_us() - began_us) / 1'000;
        loop.call_after_ms(std::max<std::int64_t>(left_ms, 0), [respond] {
            respond(JSONResponse::error(504, "the change may or may not have been stored"));
        });
        work(caller, respond);
    };
}

}  // namespace gavel::gateway
