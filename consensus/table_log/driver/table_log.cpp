#include "consensus/table_log/driver/table_log.h"

#include <algorithm>
#include <utility>

#include "common/logging/logging.h"

namespace gavel::table_log {
namespace {

// An owner that gets no answers must notice it.
constexpr std::int64_t longest_sleep_us = 250'000;
constexpr std::int64_t room_check_us = 5'000;
constexpr std::int64_t read_timeout_ms = 2'000;
constexpr std::int64_t snapshot_retry_us = 10'000'000;
constexpr std::size_t max_pending_reads = 10'000;

auto log() {
    return service_logger("log");
}

}  // namespace

TableLog::TableLog(const Options& options, const Parts& parts)
    : options_(options),
      host_(parts.host),
      loop_(parts.host.loop()),
      database_(parts.database),
      reader_(parts.reader),
      core_(options.core, options.start),
      transactions_(host_.make_thread("log-database")),
      snapshots_(host_.make_thread("log-snapshots", {.background = true})),
      last_snapshot_(options.start.index) {}

TableLog::~TableLog() {
    loop_.cancel(wake_);
    database_.interrupt();
}

// ---- In ----------------------------------------------------------------------------------------

bool TableLog::is_owner() const {
    return !failed_ && core_.is_owner(loop_.now_us());
}

AppendError TableLog::append_error() const {
    if (!is_owner() || core_.is_leaving()) return AppendError::not_owner;
    return core_.is_overloaded() ? AppendError::overloaded : AppendError::none;
}

CommandLog::Appended TableLog::append(std::string record) {
    if (const auto why = append_error(); why != AppendError::none) return {why, 0, 0};
    const Position position = core_.append(std::move(record));
    pump_soon();
    return {AppendError::none, position.index, position.epoch};
}

void TableLog::confirm(std::function<void(bool confirmed)> done) {
    if (failed_ || reads_.size() >= max_pending_reads) return done(false);
    const auto context = ++last_context_;
    const auto deadline = loop_.call_after_ms(
        read_timeout_ms, lifetime_.guard([this, context] { finish_read(context, false); }));
    reads_[context] = {std::move(done), deadline};
    core_.confirm(context);
    pump_soon();
}

void TableLog::leave() {
    core_.leave();
    pump_soon();
}

// ---- The loop ----------------------------------------------------------------------------------

// Everything that arrives in one turn of the event loop is inserted together.
void TableLog::pump_soon() {
    if (std::exchange(pump_posted_, true)) return;
    loop_.post(lifetime_.guard([this] { pump(); }));
}

void TableLog::pump() {
    pump_posted_ = false;
    if (failed_) return;
    // The log may be far larger than the memory. An owner reads no entries.
    const bool must_wait = !is_owner() && !reader_.has_room();
    // The next transaction runs while entries are applied here.
    if (!must_wait) {
        if (auto transaction = core_.next(loop_.now_us())) run(std::move(*transaction));
    }
    report_change();  // before the first entry of an own epoch is applied
    apply();
    const std::int64_t now_us = loop_.now_us();
    std::int64_t wake_us = now_us + (must_wait ? room_check_us : longest_sleep_us);
    if (!must_wait && !is_running_) wake_us = std::clamp(core_.wake_us(), now_us, wake_us);
    loop_.cancel(wake_);
    wake_ = loop_.call_at(wake_us, lifetime_.guard([this] { pump(); }));
}

void TableLog::run(Transaction transaction) {
    is_running_ = true;
    const auto* const insert = std::get_if<Insert>(&transaction);
    auto done = lifetime_.guard(
        [this, begun_us = loop_.now_us(), first = insert == nullptr ? 0 : insert->after.index + 1,
         inserted = insert == nullptr ? 0 : insert->records.size()](auto result) {
            finished(std::move(*result), begun_us, first, inserted);
        });
    const bool is_queued =
        transactions_->submit([&loop = loop_, &database = database_, &self = core_.self(),
                               done = std::move(done), transaction = std::move(transaction)] {
            auto result = std::make_shared<Result>(database.run(transaction, self));
            loop.post([done, result]() mutable { done(result); });
        });
    if (!is_queued) fail("the queue of the database is full");
}

void TableLog::finished(Result result, std::int64_t begun_us, Index first, std::size_t inserted) {
    is_running_ = false;
    if (inserted > 0) {
        batches_.add(static_cast<double>(inserted));
        const std::int64_t duration_us = loop_.now_us() - begun_us;
        flushes_.add_us(duration_us);
        recent_writes_.note(first, inserted, duration_us);
    }
    try {
        core_.finished(std::move(result), loop_.now_us());
    } catch (const LogUnusable& error) {
        return fail(error.what());
    }
    pump();
}

void TableLog::apply() {
    const Position position = core_.last();
    auto entries = core_.take_entries();
    const auto confirmed = core_.take_confirmed();
    if (!entries.empty()) {
        std::vector<LogEntry> applied;
        applied.reserve(entries.size());
        for (auto& entry : entries) {
            applied.push_back({entry.index, entry.epoch, std::move(entry.record)});
        }
        reader_.apply(applied);
        maybe_snapshot(position);
    }
    for (const auto context : confirmed) finish_read(context, true);
}

void TableLog::finish_read(std::uint64_t context, bool confirmed) {
    auto read = reads_.extract(context);
    if (read.empty()) return;
    loop_.cancel(read.mapped().deadline);
    read.mapped().done(confirmed);
}

// ---- Snapshots ---------------------------------------------------------------------------------

void TableLog::maybe_snapshot(Position position) {
    const bool is_due = position.index >= last_snapshot_ + options_.snapshot_interval_entries &&
                        loop_.now_us() >= snapshot_again_us_;
    if (!is_due || !is_owner() || std::exchange(making_snapshot_, true)) return;
    reader_.make_snapshot(position.index,
                          lifetime_.guard([this, position](std::optional<Pieces> state) {
                              if (state) return store_snapshot(position, std::move(*state));
                              snapshot_ended(std::nullopt);
                          }));
}

// `stored`: nothing after a failure.
void TableLog::snapshot_ended(std::optional<Index> stored) {
    making_snapshot_ = false;
    if (stored) {
        last_snapshot_ = *stored;
    } else {
        snapshot_again_us_ = loop_.now_us() + snapshot_retry_us;
    }
}

void TableLog::store_snapshot(Position position, Pieces pieces) {
    auto done = lifetime_.guard([this, position](bool is_stored) {
        snapshot_ended(is_stored ? std::optional(position.index) : std::nullopt);
    });
    const bool is_queued = snapshots_->submit(
        [&loop = loop_, &database = database_, position, pieces = std::move(pieces), done] {
            bool is_stored = true;
            try {
                const std::string state = joined(pieces);
                database.store_snapshot(position, state);
                log()->info("snapshot at entry {} stored, {} bytes", position.index, state.size());
            } catch (const std::exception& error) {
                is_stored = false;
                log()->warn("no snapshot was stored: {}", error.what());
            }
            loop.post([done, is_stored]() mutable { done(is_stored); });
        });
    if (!is_queued) snapshot_ended(std::nullopt);
}

// ---- Out ---------------------------------------------------------------------------------------

void TableLog::report_change() {
    const Ownership now{is_owner(), core_.epoch(), core_.owner().process.url,
                        core_.members().size()};
    if (now == reported_) return;
    const Ownership before = std::exchange(reported_, now);
    if (now.is_owner != before.is_owner || now.epoch != before.epoch || now.owner != before.owner) {
        reader_.owner_changed();
        if (now.is_owner) {
            log()->info("this process owns the log, in epoch {}", now.epoch);
        } else if (now.owner.empty()) {
            log()->info("no process owns the log");
        } else {
            log()->info("{} owns the log, in epoch {}", now.owner, now.epoch);
        }
    }
    if (on_change_) on_change_();
}

void TableLog::fail(const std::string& why) {
    if (std::exchange(failed_, true)) return;
    log()->critical("{}", why);
    reader_.owner_changed();
    if (on_fatal_) on_fatal_(why);
}

void TableLog::append_to(MetricsPage& page) const {
    page.gauge("gavel_log_writable", "1 on the node that accepts new entries.", {},
               append_error() == AppendError::none ? 1 : 0);
    page.gauge("gavel_log_epoch", "The period of ownership of the log in the database.", {},
               static_cast<double>(core_.epoch()));
    page.gauge("gavel_log_applied_index", "The last entry that this process has applied.", {},
               static_cast<double>(core_.last().index));
    page.histogram("gavel_log_batch_entries", "Entries that were appended to the log together.", {},
                   batches_);
    page.histogram("gavel_log_flush_duration_seconds",
                   "How long an append to the log took on the disk, its fsync included.", {},
                   flushes_);
}

}  // namespace gavel::table_log
