#include "services/node/second_house_guard.h"

#include <algorithm>
#include <utility>

#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/raft_node.h"
#include "services/auction/house/auction_house.h"

namespace gavel {
namespace {

// How long a house counts as new. If this machine belongs to a running cluster, the other members
// contact it within an election timeout.
constexpr std::int64_t new_house_us = 30'000'000;

}  // namespace

SecondHouseGuard::SecondHouseGuard(LogNode& node, auction::AuctionHouse& house, bool is_new)
    : node_(node),
      house_(house),
      new_until_us_(is_new ? house.scheduler().now_us() + new_house_us : 0) {}

void SecondHouseGuard::note(const JSONRequest& request) {
    if (!raft::is_for_member_of_another_cluster(request, house_.log_id())) return;
    if (!node_.is_alone() || !house_.is_current() || !refusal().empty()) return;
    const bool is_first = !std::exchange(was_called_, true);
    is_proven_ = request.is_from_service() && house_.scheduler().now_us() < new_until_us_;
    const auto* const logger = service_logger("auction_service");
    if (const std::string why = refusal(); !why.empty()) {
        logger->error("{}; the call came from {}", why, request.peer());
        house_.feed().release_waiters();  // so the gateway stops being ready
    } else if (is_first) {
        logger->warn(
            "a machine at {} takes this address for a member of another cluster; this house has "
            "data and goes on, but check DATA_DIR (docs/operators/cluster.md, \"The first "
            "machine\")",
            request.peer());
    }
}

std::string SecondHouseGuard::refusal() const {
    if (!was_called_ || (!is_proven_ && has_data())) return {};
    return "this machine has a new data folder, but a running cluster has a member at its address; "
           "correct DATA_DIR, or let it return with JOIN (docs/operators/cluster.md, \"The first "
           "machine\"), "
           "or start it with NEW_HOUSE=1 to begin another house";
}

// Ignores the operator's link and the settings of the outboxes, because the server writes them by
// itself when it starts.
bool SecondHouseGuard::has_data() const {
    const auction::AuctionBook& book = house_.live().book();
    const auto& settings = book.settings().all();
    return book.created_count() > 0 || !book.sales().all().empty() || book.accounts().last() > 0 ||
           std::any_of(settings.begin(), settings.end(), [](const auto& setting) {
               return setting.first == auction::profile_setting ||
                      setting.first.starts_with("webhook-");
           });
}

}  // namespace gavel
