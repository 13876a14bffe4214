#include "services/auction/attachments/submit_task.h"

#include <utility>

namespace gavel::auction {

Task<LogResult> submit_command(AuctionHouse& house, Action action,
                               std::optional<IdempotencyKey> key) {
    return task_from<LogResult>([&](const auto& done) {
        house.submit({.idempotency = std::move(key), .action = std::move(action)}, done);
    });
}

}  // namespace gavel::auction
