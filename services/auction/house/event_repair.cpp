#include "services/auction/house/event_repair.h"

#include <cstddef>
#include <exception>
#include <utility>

#include "common/logging/logging.h"
#include "services/auction/house/live_book.h"

namespace gavel::auction {
namespace {

constexpr std::size_t remade_bytes_at_once = 2 * 1024 * 1024;
constexpr std::int64_t first_check_ms = 1'000;
constexpr std::int64_t check_interval_ms = 24LL * 3'600 * 1'000;
constexpr std::int64_t log_is_read_check_ms = 100;
constexpr std::int64_t repair_again_ms = 10LL * 60 * 1'000;
constexpr const char* restore_advice =
    "run gavel backup, which adds the newest bids to your backup, and restore it";

// Thrown to abort a replay that is no longer needed.
struct RemakeStopped {};

}  // namespace

std::uint64_t remake_events(const CommandLog& log, EventStore& store, std::uint64_t target,
                            const std::atomic<bool>& stopping) {
    const std::uint64_t reached = store.reached_index();
    if (reached >= target) return reached;
    LiveBook live;
    auto made = std::make_shared<EventBatch>();
    try {
        log.read(1, target, [&](const LogEntry& entry) {
            if (stopping) throw RemakeStopped();
            if (!is_command(entry.record)) {
                live.skip();
                return;
            }
            live.apply(decode(entry.record.view()), entry.index > reached ? made.get() : nullptr);
            if (made->size_bytes() < remade_bytes_at_once) return;
            store.append({made}, entry.index);
            made = std::make_shared<EventBatch>();
        });
        store.append({made}, target);
        // From now on, `gavel backup --prune` may delete these entries.
        store.sync();
    } catch (const RemakeStopped&) {  // the next start continues
    } catch (const std::exception& error) {
        service_logger("auction_service")
            ->info("events are fetched from other nodes, the log does not have them: {}",
                   error.what());
    }
    return store.reached_index();
}

EventRepair::EventRepair(Parts parts)
    : parts_(std::move(parts)), draft_path_(parts_.store.path() + ".repair") {
    parts_.store.on_damage(
        [&loop = parts_.loop, report = lifetime_.guard([this](const std::string& damage) {
            found(damage);
        })](const std::string& damage) {
            loop.post([report, damage]() mutable { report(damage); });
        });
    check_after(parts_.store.reached_index() > 0 ? first_check_ms : check_interval_ms);
}

EventRepair::~EventRepair() {
    parts_.loop.cancel(check_timer_);
}

void EventRepair::check_after(std::int64_t delay_ms) {
    check_timer_ = parts_.loop.call_after_ms(delay_ms, [this] {
        check_after(check_interval_ms);
        if (is_damaged_) return;
        static_cast<void>(parts_.background.submit([this] {
            try {
                parts_.store.check(parts_.stopping);
            } catch (const std::exception& error) {  // the store reports damage by itself
                service_logger("auction_service")->warn("the check failed: {}", error.what());
            }
        }));
    });
}

void EventRepair::found(const std::string& damage) {
    if (std::exchange(is_damaged_, true)) return;
    service_logger("auction_service")
        ->error("{}; the file is built again from the log or from other nodes", damage);
    tasks_.add(repair());
}

Task<> EventRepair::repair() {
    while (true) {
        const std::string obstacle = co_await try_to_repair();
        if (obstacle.empty()) break;
        give_up(obstacle);
        co_await pause_ms(parts_.loop, repair_again_ms);
    }
    is_damaged_ = false;
    parts_.on_repaired();
}

Task<std::string> EventRepair::try_to_repair() {
    while (!parts_.applied_index()) co_await pause_ms(parts_.loop, log_is_read_check_ms);
    const std::uint64_t target = *parts_.applied_index();
    const auto remake = [this, &log = parts_.log(), target] {
        remove_draft();
        draft_ = std::make_unique<EventStore>(draft_path_, parts_.store.log_id());
        return remake_events(log, *draft_, target, parts_.stopping);
    };
    const auto swap_files = [this] { return parts_.store.replace_by(std::move(draft_)); };
    try {
        const std::uint64_t reached = co_await run_on(parts_.background, parts_.loop, remake);
        if (reached < target) {
            if (parts_.log().is_only_copy()) co_return "the log cannot supply all of its entries";
            service_logger("auction_service")
                ->warn("{} is fetched from other nodes; if none has its events, {}",
                       parts_.store.path(), restore_advice);
            FeedBackfill backfill(parts_.loop, *draft_, parts_.background,
                                  {parts_.store.log_id(), reached, target}, parts_.next_node);
            co_await backfill.run();
        }
        const std::string aside = co_await run_on(parts_.store_thread, parts_.loop, swap_files);
        service_logger("auction_service")
            ->info("{} is repaired; the damaged file is kept as {}", parts_.store.path(), aside);
    } catch (const ThreadBusy&) {
        co_return "too many tasks wait for the disk";
    } catch (const std::exception& error) {
        co_return std::string("its repair failed: ") + error.what();
    }
    co_return "";
}

void EventRepair::give_up(const std::string& why) {
    service_logger("auction_service")
        ->error("{} is damaged and stays in use, because {}; keep the file, {}",
                parts_.store.path(), why, restore_advice);
    static_cast<void>(parts_.background.submit([this] {
        try {
            remove_draft();
        } catch (const StorageError&) {  // the next attempt removes it
        }
    }));
}

void EventRepair::remove_draft() {
    draft_.reset();
    remove_database(draft_path_);
}

}  // namespace gavel::auction
