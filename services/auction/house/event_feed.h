#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"
#include "services/auction/house/event_store.h"

namespace gavel::auction {

// All events of the log, in order, and the auctions that have left the book. The newest are in
// memory, older ones in the store. A reader that has all events waits for the next one.
//
// Loop thread only. Borrows the store, which must outlive the executor; only the executor uses it.
// The destructor stores the events that are not stored yet. Without a store all events stay in
// memory.
class EventFeed {
  public:
    struct Page {
        std::uint64_t index = 0;  // the page has all events up to this entry
        // JSON objects with commas between, in pieces. Valid during the callback.
        std::vector<std::string_view> pieces = {};
        bool unavailable = false;  // the store cannot be read, or too many readers wait
        // Not 0: the page also has the events of the next entry that precede this number.
        std::uint32_t next_n = 0;

        void append_events(std::string& out) const;
        // This page from event `from_n` of the entry that follows `after`. It ends within an entry
        // that is much larger than limits::feed_page_bytes (services/contract/feed_parts.h).
        Page part(std::uint64_t after, std::uint32_t from_n) const;
    };
    using Callback = std::function<void(const Page&)>;

    // `store` and `executor` may be null. `index`: the last applied entry; the store must have all
    // events up to it. `on_fatal` is called when the events can neither be stored nor kept: a new
    // process repairs a damaged store, and another node can take over.
    EventFeed(Scheduler& scheduler, EventStore* store, Executor* executor, std::uint64_t index,
              std::function<void(const std::string& why)> on_fatal = {});
    ~EventFeed();
    EventFeed(const EventFeed&) = delete;
    EventFeed& operator=(const EventFeed&) = delete;

    // The batch for the events of the next entry. Readers see them after publish().
    EventBatch& next_batch();
    // The batches have all events up to `index`: stores them and wakes the waiting readers.
    // With Wake::with_next_entry they wait a few milliseconds for the next call.
    enum class Wake : std::uint8_t { now, with_next_entry };
    void publish(std::uint64_t index, Wake wake = Wake::now);

    // Passes the events after entry `after` to `callback`: at once if there are any, else with the
    // next event, else an empty page after `wait_ms`. With many readers, one that may wait gets the
    // events of several milliseconds together. Page::index is never below `after`, even if
    // the reader has read more events on another node than this one has.
    void read(std::uint64_t after, std::size_t max_events, std::int64_t wait_ms, Callback callback);

    // The auctions that have left the book so recently that they may not be stored yet, in this
    // order.
    std::vector<LeftAuction> unstored_archive() const;
    // Likewise those that have returned to the book.
    std::vector<AuctionId> unstored_recalls() const;

    // The book was replaced by a snapshot at `index`, and the store lacks events before it. Until
    // resume() every page is `unavailable` and nothing is stored; events may be added.
    void restart(std::uint64_t index);
    // The store has all events up to the index of restart().
    void resume();
    bool suspended() const { return suspended_; }
    // False while limits::max_unstored_bytes are not stored yet.
    bool has_room() const;

    // Sends a page to every reader that waits after an earlier entry than this one; by default to
    // all readers.
    void release_waiters(std::uint64_t index = ~0ULL);

    std::uint64_t index() const { return index_; }

  private:
    struct Waiter {
        std::uint64_t after = 0;
        std::size_t max_events = 0;
        Callback callback;
        TimerId timeout;
    };

    // A page from the store that is read in parts.
    struct LargePage {
        std::uint64_t after = 0;
        std::shared_ptr<const EventStore::Stretch> stretch;
    };

    void keep_large_page(LargePage page);
    // Sends the new events to the waiting readers, now or, if there are many readers, soon.
    void wake_readers();
    // REQUIRES: max_events > 0
    Page page_from_window(std::uint64_t after, std::size_t max_events) const;
    void read_from_store(std::uint64_t after, std::size_t max_events, Callback callback);
    void store_next();
    void on_stored(std::uint64_t index, const std::string& error);
    void store_soon();
    void close_batch();
    EventBatches unstored() const;
    void trim_window();

    Scheduler& scheduler_;
    EventStore* store_;
    Executor* executor_;
    std::function<void(const std::string& why)> on_fatal_;  // null after its call
    std::uint64_t index_;
    // The events after window_start_, oldest first. The executor reads them too.
    std::deque<std::shared_ptr<EventBatch>> window_;
    std::shared_ptr<EventBatch> next_batch_ = std::make_shared<EventBatch>();
    std::uint64_t window_start_;
    std::size_t window_events_ = 0;
    std::size_t window_bytes_ = 0;

    std::uint64_t stored_index_;  // the store has all events up to it
    std::size_t unstored_bytes_ = 0;
    bool storing_ = false;
    bool is_failing_ = false;
    bool suspended_ = false;
    TimerId store_timer_;
    std::uint64_t restarts_ = 0;  // a task from before the last one does not count

    std::deque<LargePage> large_pages_;  // the one that was read last is at the end
    TimerId large_pages_timer_;

    std::list<Waiter> waiters_;
    std::int64_t next_wake_us_ = 0;  // until then, readers wait although there are events
    TimerId wake_timer_;
    TimerId next_entry_timer_;
    Lifetime lifetime_;
};

}  // namespace gavel::auction
