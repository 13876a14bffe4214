#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/log/command_log.h"
#include "common/log/log_clock.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/task.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/command.h"
#include "services/auction/house/archived_ledgers.h"
#include "services/auction/house/clock_watch.h"
#include "services/auction/house/cover_entries.h"
#include "services/auction/house/event_feed.h"
#include "services/auction/house/event_repair.h"
#include "services/auction/house/event_store.h"
#include "services/auction/house/expiry_watch.h"
#include "services/auction/house/feed_backfill.h"
#include "services/auction/house/live_book.h"
#include "services/auction/house/outage_watch.h"
#include "services/auction/house/repository_state.h"

namespace gavel::auction {

// Owns the auctions of one node: the book that applies the log, the feed of its events, and the
// callers that wait for an outcome. Every command that is appended to the log passes through
// submit(), on a single machine and on a cluster.
//
// The owner of the log appends a command. The log makes it durable; then every node applies it, and
// the owner passes the outcome to the caller. The owner also appends the commands that open and end
// auctions at their times, that abort transactions at their deadlines, and that give time back
// after an outage.
//
// Guarantees:
// - Commands take effect one at a time, in the order of the log, and equally on every node. Their
//   times are log time, which never goes back.
// - A caller gets an outcome only when the command is durable: no acknowledged write is lost.
// - `done` is called exactly once, unless the house is destroyed before. A command waits at most
//   limits::command_timeout_ms for the log.
// - After SubmitError::lost the command may still take effect. After every other refusal it never
//   does.
// - A command whose idempotency key or session serial is known gets the first outcome, and does
//   nothing.
// - The feed has every event once, in order, with the same numbers on every node, also after a
//   restart or a restored snapshot.
//
// Loop thread only. Owns everything but the host and the log.
class AuctionHouse : public StateMachine {
  public:
    struct Options {
        std::string log_id;
        // The file for the events of all entries; "": events stay in memory.
        std::string events_path = {};
        // Returns another node that has events which this one lacks.
        FeedBackfill::NextNode next_node = [] { return nullptr; };
        // Called when the process must end.
        std::function<void(const std::string& why)> on_fatal = {};
        // For the simulator: called with each command and its record before the append. The owner
        // applies the command and the other nodes the record, so the two must be equal.
        std::function<void(const Command&, std::string_view record)> check_record = {};
        // While it returns true, an owner takes no command and ends no auction, because other
        // nodes may still correct clock(), or turn out to be too old. Call owner_changed() when
        // that is over.
        std::function<bool()> waits_for_time = [] { return false; };
        // See OutageWatch.
        bool has_own_gateway = false;
        std::int64_t earlier_served_us = 0;
    };

    // Begins with the newest snapshot of the log, if there is one. The entries after it arrive
    // through apply(). Throws MalformedBytes when the snapshot is damaged.
    AuctionHouse(Host& host, Options options, const std::optional<CommandLog::Snapshot>& snapshot);
    ~AuctionHouse() override;
    AuctionHouse(const AuctionHouse&) = delete;
    AuctionHouse& operator=(const AuctionHouse&) = delete;

    // Sets the log, once, before its first entry arrives. Borrowed: with an events_path it must
    // outlive the house, whose threads read it.
    void follow(CommandLog& log) { log_ = &log; }

    // Appends the command. An immediate refusal calls `done` before submit() returns.
    void submit(Command command, Done done);

    // Reads auctions that have left the book. Runs `read` on another thread, and passes its
    // auctions to `then` on the loop, followed by all that left so recently that they may not be on
    // disk. Nothing if the archive cannot be read now.
    void read_archive(std::function<std::vector<LeftAuction>(Archive&)> read,
                      std::function<void(std::optional<std::vector<LeftAuction>>)> then);
    // Reads an auction that has left the book into live(), see LiveBook::keep_archived().
    enum class ArchiveRead : std::uint8_t { kept, absent, unavailable };
    void read_archived(AuctionId id, std::function<void(ArchiveRead)> then);
    ArchivedLedgers& ledgers() { return ledgers_; }

    // Searches AuctionBook::batches_to_search() for the command's key. Calls either `done` with the
    // first outcome or an error, or `is_new` with a command that names the search.
    void search_key(Command command, Done done, std::function<void(Command)> is_new);

    Host& host() { return host_; }
    Scheduler& scheduler() { return host_.loop(); }
    const LiveBook& live() const { return live_; }
    EventFeed& feed() { return *feed_; }
    const std::string& log_id() const { return options_.log_id; }
    const RecentWrites& recent_writes() const { return log_->recent_writes(); }
    // Log time. Nodes of a cluster report their wall clocks to it.
    LogClock& clock() { return clock_; }
    OutageWatch& outages() { return *outages_; }
    // A gateway can reach this process. Returns the time after which it should report again.
    // REQUIRES: is_caught_up_owner()
    std::int64_t note_gateway_ms();
    // The refusal of a bid or purchase while it is undecided whether its lot has ended; else
    // `none`.
    SubmitError hold_on(const Command& command) const;

    // This process owns the log and has applied an entry of its own epoch, so the book has every
    // command that any owner has acknowledged (Raft thesis, section 6.4, step 1).
    bool is_caught_up_owner() const;
    // The refusal for a request that must see every acknowledged command, for example to know
    // which credentials are valid; `none` if this process is_caught_up_owner().
    SubmitError not_caught_up() const;
    // The refusal that the log would give a command now; `none` if it has room.
    SubmitError append_refusal() const;
    // The book has every command that was acknowledged before this process started. If it was
    // written by a release before the previous one, the log's owner has also appended a command in
    // a newer format, so that no request meets the older rules.
    bool is_current() const;
    // The first entry that this process has applied in the present epoch. For an owner that has
    // caught up, this is where its ownership began.
    struct EpochStart {
        std::uint64_t index = 0;
        std::int64_t applied_us = 0;  // the scheduler's time
    };
    const EpochStart& epoch_start() const { return epoch_start_; }
    // Other nodes have the log, too.
    bool has_replicas() const { return !log_->is_only_copy(); }
    // The version of the rules for new commands: the highest one that all nodes of the cluster
    // know. During an upgrade, nodes of two versions can therefore apply the same log.
    std::uint8_t rules_version() const;
    // Sets the newest rules that all nodes know; 0 while one of them has not answered.
    void set_common_rules(std::uint8_t version) { common_rules_ = version; }

    WantedListing& wanted_listing() { return wanted_listing_; }
    // The house may have been restored elsewhere, so it ends no lot, sends no message and calls no
    // payment provider: for a moment after its start, and while it is superseded.
    bool holds_results() const { return host_.loop().now_us() < results_held_until_us(); }
    // Call it when that may have ended without an entry in the log.
    void watch_time();

    // `changed` is called when the book has changed, or has become current, before any caller gets
    // an outcome.
    void on_change(std::function<void()> changed) { on_change_ = std::move(changed); }

    // The reason for /readyz why reads cannot be served now; "" when they can.
    std::string not_ready_because() const;

    // ---- StateMachine ----
    void apply(const std::vector<LogEntry>& entries) override;
    bool has_room() const override { return feed_->has_room(); }
    void restore(std::uint64_t index, const std::string& state) override;
    void make_snapshot(std::uint64_t index, SnapshotMade made) override;
    void owner_changed() override;
    void withdrawn(std::uint64_t first) override;

  private:
    struct Submission {
        Command command;
        Done done;
        Outcome outcome = {};  // once it is applied
    };
    // Appended, and not yet applied.
    struct Pending {
        std::uint64_t index = 0;
        std::uint64_t epoch = 0;
        std::int64_t deadline_us = 0;
        std::unique_ptr<Submission> submission;
    };

    static SubmitError refusal_of(AppendError refusal);
    void search_and_submit(Command command, const Done& done);
    void recall_and_submit(SaleId sale, Command command, const Done& done);
    void watch_deadlines();
    template <class Condition>
    void refuse_pending_while(SubmitError refusal, Condition condition);

    void apply_entry(const LogEntry& entry);
    void apply_command(const LogEntry& entry, std::unique_ptr<Submission> own);
    void log_new_heads();
    void confirm_current();
    bool has_older_format() const;
    std::int64_t results_held_until_us() const;
    void keep_served(const ServedTimes& times);
    // See OutageWatch::note_service(). False if no command may be appended now.
    bool note_service(OutageWatch::Gateway gateway = OutageWatch::Gateway::unknown);
    // True while appended entries have waited for a second in which none was applied.
    bool is_stalled() const;
    void tick();
    bool append_cover(Command command);
    bool is_held(AuctionId id, std::int64_t due_us) const;

    void take_state(const std::string& state);
    void fetch_missing_events(std::uint64_t target);
    void watch_for_damage();
    Task<> complete_events(std::uint64_t target);
    // True when the store has all events up to the index, and false if that takes too long.
    Task<bool> wait_for_stored_events(std::uint64_t index);
    Task<> finish_snapshot(std::uint64_t index, SnapshotMade made);

    Host& host_;
    const Options options_;
    CommandLog* log_ = nullptr;
    std::atomic<bool> stopping_ = false;  // read by the threads, so it outlives them

    // The state that follows from the log.
    LiveBook live_;
    std::uint64_t applied_epoch_ = 0;  // of the last applied entry
    EpochStart epoch_start_;
    bool is_current_ = false;
    std::uint8_t common_rules_ = Command::current_rules_version;
    bool is_confirming_ = false;
    std::function<void()> on_change_;

    // Events of the log, in memory and on disk.
    std::unique_ptr<EventStore> store_;
    std::unique_ptr<EventRepair> repair_;  // outlives the threads, which run its tasks
    std::unique_ptr<Executor> events_thread_;
    std::unique_ptr<EventFeed> feed_;
    std::unique_ptr<Executor> archive_thread_;
    ArchivedLedgers ledgers_{*this};
    std::uint64_t restored_index_ = 0;  // of the last restored snapshot
    std::size_t logged_days_ = 0;       // whose heads are in the process's log
    std::unique_ptr<Executor> repair_thread_;

    // Duties of the log's owner.
    bool owns_log_ = false;
    std::uint64_t owned_epoch_ = 0;
    LogClock clock_;
    TimerId clock_timer_;
    WantedListing wanted_listing_;
    std::uint64_t appended_index_ = 0;  // of this owner's last entry, if that can still be applied
    std::int64_t progress_us_ = 0;      // when the wait for the next of its entries began
    std::optional<OutageWatch> outages_;     // set by the constructor
    std::optional<ClockWatch> clock_watch_;  // likewise
    std::unique_ptr<ExpiryWatch> expiry_;  // set while this process owns the log and has caught up
    std::optional<CoverEntries> cover_;    // likewise

    // Callers, in the order of their commands: appended, and applied in the present batch.
    std::deque<Pending> pending_;
    TimerId deadline_timer_;
    std::vector<std::unique_ptr<Submission>> applied_;

    // These are last, so that they end before the threads do.
    Lifetime lifetime_;
    Tasks backfill_;  // at most one
    Tasks snapshots_;
};

}  // namespace gavel::auction
