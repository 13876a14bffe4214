#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/runtime/task.h"
#include "services/contract/generations.h"

namespace gavel {

class ServiceClient;

// What the schedule of backups needs to know about the house.
struct HouseProgress {
    std::uint64_t index = 0;  // of the log's last entry
    std::uint64_t closed_sales = 0;
    // A lot opens or ends within an hour, or a live lot is on the block.
    bool is_busy = false;
    bool needs_backups = false;        // see auction::needs_backups()
    std::uint64_t people_version = 0;  // rises when personal data is changed or erased
    // "" while the node still applies its log. The members below are then unknown.
    std::string log_id = {};
    Generations generations = {};
    bool is_restore_waiting = false;
};

// Nothing if the auction service does not answer.
Task<std::optional<HouseProgress>> ask_for_progress(ServiceClient& auctions);

}  // namespace gavel
