#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/log/recent_writes.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

namespace gavel {

// One record of a log. Indexes start at 1 and have no gaps. An epoch is one period of ownership
// (Raft's term); epochs never decrease along the log.
struct LogEntry {
    std::uint64_t index = 0;
    std::uint64_t epoch = 0;
    Payload record;  // empty in an entry of the log itself, such as the first one of an epoch
};

// A state machine that a log replicates (Schneider 1990): the same entries in the same order lead
// to the same state on every node. The log calls all functions on the loop thread.
class StateMachine {
  public:
    virtual ~StateMachine() = default;

    // Durable entries in their order. Each entry comes once in the life of a process.
    virtual void apply(const std::vector<LogEntry>& entries) = 0;
    // False while what follows from applied entries must be stored first. Then the log waits a
    // little before it passes further entries.
    virtual bool has_room() const { return true; }
    // Replaces the state by a snapshot that was made at `index`.
    virtual void restore(std::uint64_t index, const std::string& state) = 0;
    // Makes a snapshot of the state at `index`, the last applied entry, while further entries are
    // applied. Passes it to `made` later, or nothing after a failure. One at a time. The log need
    // not store a piece again that is the same Payload as in the snapshot before.
    using SnapshotMade = std::function<void(std::optional<Pieces> state)>;
    virtual void make_snapshot(std::uint64_t index, SnapshotMade made) = 0;
    // The log has another owner or none, or this process became the owner.
    virtual void owner_changed() = 0;
    // The disk was full. The appended entries from `first` on will never be applied.
    virtual void withdrawn(std::uint64_t first) = 0;
};

// The reason why a log did not append a record.
enum class AppendError : std::uint8_t {
    none,
    not_owner,   // another process owns the log, or none
    overloaded,  // too many entries are not durable yet
    full,        // the disk is full
};

// A totally ordered, durable log of records. One process at a time owns it and may append.
//
// Guarantee: an appended entry is applied with the index and epoch that append() returned, or
// never. Loop thread only, except read() and read_snapshot().
class CommandLog {
  public:
    struct Appended {
        AppendError error = AppendError::none;
        std::uint64_t index = 0;
        std::uint64_t epoch = 0;
    };

    virtual ~CommandLog() = default;

    virtual bool is_owner() const = 0;
    // The error that append() would return now.
    virtual AppendError append_error() const = 0;
    virtual std::uint64_t epoch() const = 0;
    // True when no other process has a copy of the log.
    virtual bool is_only_copy() const = 0;
    // The record is durable once it is applied. Records that arrive while the disk is busy are
    // written together (group commit, DeWitt et al. 1984).
    virtual Appended append(std::string record) = 0;

    // For linearizable reads: calls `done` with true when this node has applied every entry that
    // any node had acknowledged before this call, or with false after a time-out.
    virtual void confirm(std::function<void(bool confirmed)> done) = 0;
    // True while the owner may withhold acknowledged entries from this node for more than a few
    // milliseconds, to send them in one batch.
    virtual bool may_lack_deferred() const { return false; }
    // Calls `done` when this node has applied those entries, or soon if the owner does not respond.
    virtual void fetch_deferred(const Runnable& done) { done(); }

    // Passes the entries from `first` to `last` to `visit` in order. All of them must be applied.
    // Any thread; blocks on the disk. Throws when entries are damaged or no longer stored.
    using Visit = std::function<void(const LogEntry& entry)>;
    virtual void read(std::uint64_t first, std::uint64_t last, const Visit& visit) const = 0;
    struct Snapshot {
        std::uint64_t index = 0;
        std::string state;
    };
    // The newest stored snapshot. Any thread; blocks on the disk.
    virtual std::optional<Snapshot> read_snapshot() const = 0;

    // Deletes some of the oldest entries up to `through` that a stored snapshot replaces. Calls
    // `done` with the first entry that is left; with 0 if this log keeps all, or after a failure.
    virtual void drop_entries(std::uint64_t /*through*/,
                              std::function<void(std::uint64_t first)> done) {
        done(0);
    }

    const RecentWrites& recent_writes() const { return recent_writes_; }

  protected:
    RecentWrites recent_writes_;
};

// A log that stores nothing, for tests and for auctions that may be lost with the process. It has
// one owner and one epoch. Loop thread only; borrows scheduler and state machine.
class MemoryLog : public CommandLog {
  public:
    MemoryLog(Scheduler& loop, StateMachine& machine) : loop_(loop), machine_(machine) {}

    bool is_owner() const override { return true; }
    AppendError append_error() const override { return AppendError::none; }
    std::uint64_t epoch() const override { return 0; }
    bool is_only_copy() const override { return true; }

    Appended append(std::string record) override {
        if (appended_.empty()) {
            loop_.post(lifetime_.guard([this] { machine_.apply(std::exchange(appended_, {})); }));
        }
        appended_.push_back({++last_index_, epoch(), Payload(std::move(record))});
        return {AppendError::none, last_index_, epoch()};
    }

    void confirm(std::function<void(bool confirmed)> done) override {
        loop_.post([done = std::move(done)] { done(true); });
    }

    void read(std::uint64_t, std::uint64_t, const Visit&) const override {
        throw std::logic_error("a log in memory stores no entries");
    }
    std::optional<Snapshot> read_snapshot() const override { return std::nullopt; }

  private:
    Scheduler& loop_;
    StateMachine& machine_;
    std::uint64_t last_index_ = 0;
    std::vector<LogEntry> appended_;  // not applied yet
    Lifetime lifetime_;
};

}  // namespace gavel
