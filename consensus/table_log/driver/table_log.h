#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/log/command_log.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "consensus/table_log/driver/log_database.h"
#include "consensus/table_log/table_log_core.h"

namespace gavel::table_log {

// A log in a database: runs a TableLogCore. The transactions run on a thread of their own, one at a
// time; entries are applied on the loop while the next transaction is under way.
//
// Loop thread only, except read() and read_snapshot(). Borrows all Parts.
class TableLog : public CommandLog {
  public:
    struct Options {
        TableLogCore::Options core;
        Position start;
        std::uint64_t snapshot_interval_entries = 200'000;
    };
    struct Parts {
        Host& host;
        LogDatabase& database;
        StateMachine& reader;
    };

    TableLog(const Options& options, const Parts& parts);
    ~TableLog() override;
    TableLog(const TableLog&) = delete;
    TableLog& operator=(const TableLog&) = delete;

    // Called when the process must end.
    void on_fatal(std::function<void(const std::string&)> callback) {
        on_fatal_ = std::move(callback);
    }
    // Called when the owner or the members have changed.
    void on_change(std::function<void()> callback) { on_change_ = std::move(callback); }

    void start() { pump(); }
    // Gives the log up for good, after the accepted entries.
    void leave();
    // See TableLogCore::forget().
    void forget(std::uint64_t member_id) { core_.forget(member_id); }

    // ---- CommandLog ----------------------------------------------------------------------------
    bool is_owner() const override;
    AppendError append_error() const override;
    std::uint64_t epoch() const override { return core_.epoch(); }
    bool is_only_copy() const override {
        const auto& members = core_.members();
        return members.size() == 1 && members.front().process.url == core_.self().url;
    }
    Appended append(std::string record) override;
    void confirm(std::function<void(bool confirmed)> done) override;
    void read(std::uint64_t first, std::uint64_t last, const Visit& visit) const override {
        database_.read(first, last, visit);
    }
    std::optional<Snapshot> read_snapshot() const override { return database_.read_snapshot(); }

    const TableLogCore& core() const { return core_; }
    void append_to(MetricsPage& page) const;

  private:
    struct PendingRead {
        std::function<void(bool confirmed)> done;
        TimerId deadline;
    };
    // What the users of the log know about its ownership.
    struct Ownership {
        bool is_owner = false;
        Epoch epoch = 0;
        std::string owner;  // its URL
        std::size_t members = 0;
        friend bool operator==(const Ownership&, const Ownership&) = default;
    };

    void pump_soon();
    void pump();
    void run(Transaction transaction);
    void finished(Result result, std::int64_t begun_us, Index first, std::size_t inserted);
    void apply();
    void maybe_snapshot(Position position);
    void snapshot_ended(std::optional<Index> stored);
    void store_snapshot(Position position, Pieces pieces);
    void finish_read(std::uint64_t context, bool confirmed);
    void report_change();
    void fail(const std::string& why);

    const Options options_;
    Host& host_;
    Scheduler& loop_;
    LogDatabase& database_;
    StateMachine& reader_;
    TableLogCore core_;
    std::unique_ptr<Executor> transactions_;
    std::unique_ptr<Executor> snapshots_;

    std::function<void(const std::string&)> on_fatal_;
    std::function<void()> on_change_;
    Ownership reported_;
    bool pump_posted_ = false;
    bool failed_ = false;
    bool is_running_ = false;  // a transaction is under way
    TimerId wake_;

    bool making_snapshot_ = false;
    Index last_snapshot_ = 0;  // stored by this process, or the one that it began with
    std::int64_t snapshot_again_us_ = 0;
    std::map<std::uint64_t, PendingRead> reads_;  // by context
    std::uint64_t last_context_ = 0;
    SizeHistogram batches_;
    DurationHistogram flushes_;
    Lifetime lifetime_;  // last: no callback runs while the other members are destroyed
};

}  // namespace gavel::table_log
