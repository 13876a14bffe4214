#include "services/gateway/backend/presence.h"

#include <algorithm>
#include <utility>

#include "common/http/client/json_response.h"

namespace gavel::gateway {

Task<> report_presence(Scheduler* loop, ServiceClient* auctions) {
    constexpr std::int64_t longest_pause_ms = 1'000;
    constexpr std::int64_t pause_after_failure_ms = 200;
    while (true) {
        ServiceRequest request{"POST", "/outage/gateway"};
        request.idempotent = true;
        request.timeout_ms = 2 * longest_pause_ms;
        const ServiceResult result = co_await auctions->call(std::move(request));
        std::int64_t next_ms = pause_after_failure_ms;
        if (result.ok() && result.response.status < 500) {
            next_ms =
                read_json_member(result, "next_ms", longest_pause_ms).value_or(longest_pause_ms);
        }
        co_await pause_ms(*loop, std::clamp<std::int64_t>(next_ms, 1, longest_pause_ms));
    }
}

}  // namespace gavel::gateway
