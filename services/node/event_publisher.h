#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "common/host/host.h"
#include "common/runtime/task.h"
#include "consensus/table_log/driver/log_database.h"
#include "services/auction/house/event_feed.h"

namespace gavel {

// Copies the public events of the feed to the database of the log, where analysts read them. Only
// the owner of the log does it. It writes many events at once and nothing waits for them, so they
// cost little and come about a second late. Loop thread only. Borrows everything.
class EventPublisher {
  public:
    EventPublisher(Host& host, auction::EventFeed& feed, table_log::LogDatabase& database,
                   std::function<bool()> is_owner);

  private:
    struct Batch;

    Task<> run();
    // Copies the next events. True if more of them are waiting.
    Task<bool> publish();
    // Nothing if the feed is unavailable.
    Task<std::optional<Batch>> read_batch();

    Host& host_;
    auction::EventFeed& feed_;
    table_log::LogDatabase& database_;
    const std::function<bool()> is_owner_;
    std::uint32_t next_n_ = 0;        // see EventFeed::Page; after a failure the entry begins again
    std::uint64_t stored_index_ = 0;  // the database has the events up to it
    std::unique_ptr<Executor> thread_;
    Tasks tasks_;
};

}  // namespace gavel
