#include "services/node/event_publisher.h"

#include <exception>
#include <optional>
#include <string>
#include <utility>

#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

constexpr std::int64_t between_batches_ms = 1'000;

}  // namespace

// An EventFeed::Page that owns its events.
struct EventPublisher::Batch {
    std::uint64_t index = 0;
    std::uint32_t next_n = 0;
    std::string events = {};
};

EventPublisher::EventPublisher(Host& host, auction::EventFeed& feed,
                               table_log::LogDatabase& database, std::function<bool()> is_owner)
    : host_(host),
      feed_(feed),
      database_(database),
      is_owner_(std::move(is_owner)),
      thread_(host.make_thread("log-events", {.background = true})) {
    tasks_.add(run());
}

Task<> EventPublisher::run() {
    for (std::int64_t delay_ms = 0;;) {
        co_await pause_ms(host_.loop(), delay_ms);
        const bool is_behind = co_await publish();
        delay_ms = is_behind ? 0 : between_batches_ms;
    }
}

Task<std::optional<EventPublisher::Batch>> EventPublisher::read_batch() {
    return task_from<std::optional<Batch>>([this](const auto& done) {
        auto take = [done, after = stored_index_,
                     from_n = next_n_](const auction::EventFeed::Page& page) {
            if (page.unavailable) return done(std::nullopt);
            const auction::EventFeed::Page part = page.part(after, from_n);
            Batch batch{part.index, part.next_n};
            part.append_events(batch.events);
            done(std::move(batch));
        };
        feed_.read(stored_index_, limits::max_feed_page_entries, limits::max_feed_wait_ms,
                   std::move(take));
    });
}

// Another owner may have stored events meanwhile, or a failover of the database may have lost the
// last ones. The database returns the index from which to continue.
Task<bool> EventPublisher::publish() {
    if (!is_owner_()) {
        next_n_ = 0;
        co_return false;
    }
    std::optional<Batch> batch = co_await read_batch();
    if (!batch) co_return false;
    auto store = [&database = database_, after = stored_index_, through = batch->index,
                  events = std::move(batch->events)] {
        return database.store_events(after, through, events);
    };
    next_n_ = 0;
    try {
        stored_index_ = co_await run_on(*thread_, host_.loop(), std::move(store));
    } catch (const std::exception& error) {
        service_logger("log")->warn("events are not in the database yet: {}", error.what());
        co_return false;
    }
    if (stored_index_ == batch->index) next_n_ = batch->next_n;
    co_return next_n_ != 0 || stored_index_ + limits::max_feed_page_entries < feed_.index();
}

}  // namespace gavel
