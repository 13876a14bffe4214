#pragma once

#include <optional>

#include "common/runtime/task.h"
#include "services/auction/house/auction_house.h"

namespace gavel::auction {

// The arguments of a `Done`, as the result of a task.
struct LogResult {
    LogResult(SubmitError refusal, const Outcome* known) : error(refusal) {
        if (known != nullptr) outcome = *known;
    }

    SubmitError error;
    std::optional<Outcome> outcome;
};

// AuctionHouse::submit() as a task, for a command that the house makes by itself. It checks no
// rights, so the commands of clients pass through Submitter instead.
Task<LogResult> submit_command(AuctionHouse& house, Action action,
                               std::optional<IdempotencyKey> key = {});

}  // namespace gavel::auction
