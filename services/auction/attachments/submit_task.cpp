#include "services/auction/attachments/submit_task.h"

#include <utility>

namespace gavel::auction {

Task<LogResult> submit_command(AuctionHouse& house, Action action) {
    return task_from<LogResult>(
        [&](const auto& done) { house.submit({.action = std::move(action)}, done); });
}

}  // namespace gavel::auction
