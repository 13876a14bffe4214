#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "common/http/client/service_client.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "common/runtime/worker.h"
#include "services/auction/house/event_store.h"
#include "services/contract/feed_parts.h"

namespace gavel::auction {

// Fetches the events before a restored snapshot from other nodes, and the auctions that left the
// book before it, since a snapshot has neither. Asks one node after the other until the store has
// all of them. Loop thread only; uses the store only on its executor. Borrows scheduler, store and
// executor.
class FeedBackfill {
  public:
    // Returns the next node to ask, or null when none is known now.
    using NextNode = std::function<ServiceClient*()>;
    // The events after `reached`, up to `target`.
    struct Stretch {
        std::string log_id;
        std::uint64_t reached = 0;
        std::uint64_t target = 0;
    };

    FeedBackfill(Scheduler& scheduler, EventStore& store, Executor& executor, Stretch stretch,
                 NextNode next_node);

    // Ends when the store has reached the target.
    Task<> run();

  private:
    // Each returns false if it has failed.
    Task<bool> fetch_part(ServiceClient* node);
    Task<bool> store(std::shared_ptr<EventBatch> batch, std::uint64_t reached);

    Scheduler& scheduler_;
    EventStore& store_;
    Executor& executor_;
    Stretch stretch_;
    const NextNode next_node_;
    FeedParts parts_;
};

}  // namespace gavel::auction
