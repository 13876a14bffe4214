#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "common/limits.h"
#include "common/runtime/scheduler.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// For work that calls several services in sequence, each call with its own time limit. The check of
// the caller and all these calls share one such limit, counted from now. When it expires, the
// client receives 504, but the work continues. Borrows the loop.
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
