#include "services/importers/release_0_1/raft_messages.h"

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/text.h"
#include "common/logging/logging.h"

namespace gavel::release_0_1 {

void refuse_raft_messages(Router& node, Scheduler& loop) {
    const auto quiet_until_us = std::make_shared<std::int64_t>(0);
    const auto check = [&loop, quiet_until_us](const JSONRequest& request, const Responder& respond,
                                               const Router::Route& next) {
        constexpr std::int64_t log_interval_us = 10'000'000;
        // A body is a list of messages, each with its length (4 bytes) and then its version.
        const bool is_old = request.body().size() > 4 && request.body()[4] == 1;
        if (!is_old) return next.answer(request, respond);
        const auto sender = parse_number<std::uint64_t>(request.header("Gavel-Node").value_or(""));
        const std::string why =
            "node " + std::to_string(sender.value_or(0)) +
            " runs release 0.1, which cannot be in a cluster with this version; "
            "stop all nodes of release 0.1, then start this version on their data";
        if (loop.now_us() >= *quiet_until_us) {
            *quiet_until_us = loop.now_us() + log_interval_us;
            service_logger("raft")->error("{}", why);
        }
        respond(JSONResponse::error(409, why));
    };
    for (const char* pattern :
         {"/raft/request_vote", "/raft/append_entries", "/raft/install_snapshot"}) {
        node.decorate("POST", pattern, check);
    }
}

}  // namespace gavel::release_0_1
