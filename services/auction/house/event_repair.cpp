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
    parts_.loop.cancel(repair_timer_);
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
    begin();
}

void EventRepair::begin() {
    const std::optional<std::uint64_t> applied = parts_.applied_index();
    if (!applied) {
        repair_timer_ = parts_.loop.call_after_ms(log_is_read_check_ms, [this] { begin(); });
        return;
    }
    const auto reached = std::make_shared<std::uint64_t>(0);
    const auto remake = [this, &log = parts_.log(), reached, target = *applied] {
        remove_draft();
        draft_ = std::make_unique<EventStore>(draft_path_, parts_.store.log_id());
        *reached = remake_events(log, *draft_, target, parts_.stopping);
    };
    run(parts_.background, remake,
        [this, reached, target = *applied] { fetch_rest(*reached, target); });
}

void EventRepair::fetch_rest(std::uint64_t reached, std::uint64_t target) {
    if (reached >= target) return replace();
    if (parts_.log().is_only_copy()) return give_up("the log cannot supply all of its entries");
    service_logger("auction_service")
        ->warn("{} is fetched from other nodes; if none has its events, {}", parts_.store.path(),
               restore_advice);
    backfill_ = std::make_unique<FeedBackfill>(
        parts_.loop, *draft_, parts_.background,
        FeedBackfill::Stretch{parts_.store.log_id(), reached, target}, parts_.next_node,
        [this] { replace(); });
}

void EventRepair::replace() {
    const auto aside = std::make_shared<std::string>();
    const auto swap_files = [this, aside] { *aside = parts_.store.replace_by(std::move(draft_)); };
    run(parts_.store_thread, swap_files, [this, aside] {
        backfill_.reset();
        is_damaged_ = false;
        service_logger("auction_service")
            ->info("{} is repaired; the damaged file is kept as {}", parts_.store.path(), *aside);
        parts_.on_repaired();
    });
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
    repair_timer_ = parts_.loop.call_after_ms(repair_again_ms, [this] { begin(); });
}

void EventRepair::run(Executor& thread, std::function<void()> work, std::function<void()> then) {
    auto finish =
        lifetime_.guard([this, then = std::move(then)](const std::optional<std::string>& failure) {
            if (failure) return give_up("its repair failed: " + *failure);
            then();
        });
    const bool is_queued = thread.submit([&loop = parts_.loop, work = std::move(work), finish] {
        std::optional<std::string> failure;
        try {
            work();
        } catch (const std::exception& error) {
            failure = error.what();
        }
        loop.post([finish, failure]() mutable { finish(failure); });
    });
    if (!is_queued) give_up("too many tasks wait for the disk");
}

void EventRepair::remove_draft() {
    draft_.reset();
    remove_database(draft_path_);
}

}  // namespace gavel::auction
