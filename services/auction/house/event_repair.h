#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/log/command_log.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "common/runtime/worker.h"
#include "services/auction/house/event_store.h"
#include "services/auction/house/feed_backfill.h"

namespace gavel::auction {

// Replays the log to add the events up to entry `target` to the store. That is possible only if the
// log still has its first entry. Returns the index up to which the store has all events. Blocks;
// `stopping` ends it early.
std::uint64_t remake_events(const CommandLog& log, EventStore& store, std::uint64_t target,
                            const std::atomic<bool>& stopping);

// Finds damage in the file of an EventStore, and replaces the file while the node serves.
//
// It checks the whole file after each start and once a day, since SQLite has no checksums: a read
// would skip a row whose key is altered. A repair writes a second file, from the log, or from other
// nodes if the log is pruned. The damaged file stays in use until the second one is complete, and
// is then set aside. So a repair that finds no source loses nothing, and nodes with damage in
// different places repair each other.
//
// Loop thread only. Borrows all parts. The two threads must end before it is destroyed.
class EventRepair {
  public:
    struct Parts {
        Scheduler& loop;
        EventStore& store;
        Executor& store_thread;
        Executor& background;  // for the checks and the second file
        const std::atomic<bool>& stopping;
        FeedBackfill::NextNode next_node;
        std::function<const CommandLog&()> log;
        // The last applied entry; nothing while the log is being read after the start.
        std::function<std::optional<std::uint64_t>()> applied_index;
        std::function<void()> on_repaired;
    };

    // REQUIRES: no task has been submitted to the store's thread yet
    explicit EventRepair(Parts parts);
    ~EventRepair();
    EventRepair(const EventRepair&) = delete;
    EventRepair& operator=(const EventRepair&) = delete;

  private:
    void check_after(std::int64_t delay_ms);
    void found(const std::string& damage);
    Task<> repair();
    // Returns why the file stays damaged; "" if it was replaced.
    Task<std::string> try_to_repair();
    void give_up(const std::string& why);
    void remove_draft();

    const Parts parts_;
    const std::string draft_path_;
    bool is_damaged_ = false;
    // The second file. Only tasks on the two threads use it, one at a time.
    std::unique_ptr<EventStore> draft_;
    TimerId check_timer_;
    Lifetime lifetime_;
    Tasks tasks_;
};

}  // namespace gavel::auction
