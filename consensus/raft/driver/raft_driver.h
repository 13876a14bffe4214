#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/log/command_log.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"
#include "consensus/raft/driver/peer_links.h"
#include "consensus/raft/driver/slow_disk_log.h"
#include "consensus/raft/driver/snapshot_writer.h"
#include "consensus/raft/raft_core.h"
#include "consensus/raft/raft_invariants.h"
#include "consensus/raft/raft_storage.h"

namespace gavel::raft {

// Runs a RaftCore: the loop of docs/contributors/consensus.md. Ticks come from the loop's timers,
// the disk has its own thread, messages are sent while it writes, and committed entries are applied
// on the loop.
//
// Loop thread only. Borrows all Parts. `disk` must run its tasks one after the other; the driver
// alone uses `storage`.
class RaftDriver : public CommandLog {
  public:
    struct Options {
        Config core;
        std::int64_t tick_ms = 100;
        // The driver makes a snapshot after this many applied entries. `keep_entries` before it
        // stay in memory for slow followers (thesis 5.1.3).
        std::uint64_t snapshot_interval_entries = 200'000;
        std::uint64_t keep_entries = 20'000;
        std::uint64_t seed = 0;
        // Small batches are quick tasks (Executor::submit_quick()) while the disk is fast: passing
        // them to the disk's thread and back takes as long as their fsync. After a slow write, the
        // disk's thread writes all batches for one second.
        bool saves_on_loop = false;
        // No other service runs in the processes of the nodes, so no event stream depends on a
        // follower. The leader then sends deferred entries less often, and all nodes write on
        // the loop thread with a slower disk, too.
        bool is_dedicated = false;
    };
    struct Parts {
        Scheduler& scheduler;
        Executor& disk;
        Executor& background;  // compresses old entries and snapshots
        RaftStorage& storage;
        StateMachine& reader;
        Transport& transport;
    };

    RaftDriver(const Options& options, const Parts& parts, Restored restored);

    // Called when the disk failed or an invariant is broken: the process must end at once.
    void on_fatal(std::function<void(const std::string&)> callback) {
        on_fatal_ = std::move(callback);
    }
    // Called when the role, the term or the leader has changed.
    void on_change(std::function<void()> callback) { on_change_ = std::move(callback); }

    // Starts the ticks. If this node is the only voter, it leads and has applied its log when
    // start() returns, unless the disk is full, or limits::raft_replayed_at_once more entries
    // follow the snapshot. Throws what RaftStorage::read_entries() throws.
    void start();

    // Handles a message from another node.
    void step(Message message);
    // See RaftCore::suspect_leader().
    void suspect_leader(NodeId leader);
    // True while the oldest unfinished task of the disk has taken far too long.
    bool disk_hangs() const;

    // ---- CommandLog: its epoch is the term, its owner the leader --------------------------------
    bool is_owner() const override { return core_.role() == Role::leader; }
    AppendError append_error() const override;
    std::uint64_t epoch() const override { return core_.term(); }
    // A node that joins can restore a snapshot whose only member is another node.
    bool is_only_copy() const override {
        const auto& members = core_.membership().members();
        return members.size() == 1 && members.front().id == core_.id();
    }
    Appended append(std::string record) override;
    // A linearizable read (thesis 6.4).
    void confirm(std::function<void(bool confirmed)> done) override;
    bool may_lack_deferred() const override;
    void fetch_deferred(const Runnable& done) override;
    void read(std::uint64_t first, std::uint64_t last, const Visit& visit) const override;
    std::optional<Snapshot> read_snapshot() const override;
    void drop_entries(std::uint64_t through,
                      std::function<void(std::uint64_t first)> done) override;

    // ---- members --------------------------------------------------------------------------------
    Proposed change_membership(const MembershipChange& change, RollCall& roll_call);
    RollCall call_roll();
    Proposed transfer_leadership(NodeId target);
    // Transfers leadership to the follower with the most entries, if this node leads and a follower
    // answers. A leader calls it before it stops, or when it cannot write: so the cluster need not
    // wait for an election timeout.
    bool hand_over_leadership();

    const RaftCore& core() const { return core_; }
    void append_to(MetricsPage& page) const;

  private:
    struct PendingRead {
        std::function<void(bool confirmed)> done;
        TimerId deadline;
        std::optional<Index> index;  // must be applied first; nothing until the leader has answered
    };
    struct Leadership {
        Role role = Role::follower;
        Term term = 0;
        NodeId leader = no_node;
        bool operator==(const Leadership&) const = default;
    };

    void replay_page();
    void replay_in_turns();
    void begin();
    void tick();
    void pass_turn_later();
    void check_invariants();
    void pump();
    void pump_soon();
    void handle(Ready ready);
    void send(Message message);
    void send_chunk(Message message);
    void save(const std::shared_ptr<PersistBatch>& batch);
    bool may_save_on_loop(const PersistBatch& batch) const;
    void save_finished(const std::shared_ptr<PersistBatch>& batch, RaftStorage::Result result,
                       std::int64_t begin_us);
    void note_save_on_loop(std::int64_t duration_us);
    void withdraw_or_retry(const std::shared_ptr<PersistBatch>& batch);
    void restore(const SharedSnapshotMeta& meta);
    void apply(std::vector<Entry> entries);
    void applied(Index index);
    void pack_entries();
    void store_packed(const std::optional<PackedEntries>& packed, std::int64_t begin_us);
    void maybe_snapshot();
    void make_snapshot(const LogPosition& last);
    void store_snapshot(SnapshotMeta meta, Pieces data);
    void store_next_rows();
    void snapshot_stored(const SnapshotMeta& meta, RaftStorage::Result result);
    void find_unused_rows(bool is_kept);
    void drop_rows(const std::shared_ptr<std::vector<std::uint64_t>>& unused);
    void confirm_within(std::int64_t timeout_ms, std::function<void(bool confirmed)> done);
    void answer_reads(const std::vector<ReadState>& states);
    void finish_read(std::uint64_t context, bool confirmed);
    void repeat_reads();
    void send_deferred_later();
    void report_change();
    void fail(const std::string& why);
    // Runs `work` as a task of the disk, then `then` with its result on the loop. `what` names the
    // task in the warning that it was slow.
    enum class Pace : std::uint8_t { ordinary, quick };
    template <class Work, class Then>
    void on_disk(const char* what, Work work, Then then, Pace pace = Pace::ordinary);
    void disk_task_ended(const char* what, std::int64_t duration_us, Pace pace);
    // Runs `work` on the background thread, then `then` on the loop.
    template <class Work, class Then>
    void in_background(Work work, Then then);

    const Options options_;
    Scheduler& scheduler_;
    Executor& disk_;
    Executor& background_;
    RaftStorage& storage_;
    StateMachine& reader_;
    Transport& transport_;
    RaftCore core_;
    RaftInvariants invariants_;  // used in debug and sanitizer builds

    std::function<void(const std::string&)> on_fatal_;
    std::function<void()> on_change_;
    Leadership reported_;
    Term last_elected_ = 0;  // the last term whose leader this node has known
    std::uint64_t elections_ = 0;
    LogPosition replayed_;  // the last entry that was passed from the disk to the reader
    Index passed_ = 0;      // the last entry that the reader has, once the driver has started
    bool started_ = false;
    bool starting_ = false;
    bool failed_ = false;
    bool pumping_ = false;
    bool pump_posted_ = false;
    bool deferred_is_scheduled_ = false;
    TimerId next_turn_;
    std::int64_t next_deferred_us_ = 0;  // until then, deferred entries are sent only if urgent
    Index last_sent_to_all_ = 0;
    std::int64_t may_lag_until_us_ = 0;  // see may_lack_deferred()

    bool disk_full_ = false;
    bool has_reported_hang_ = false;
    SlowDiskLog slow_tasks_;
    std::size_t disk_tasks_ = 0;       // that have not ended
    std::int64_t disk_task_us_ = 0;    // when the oldest of them began
    std::int64_t recent_save_us_ = 0;  // moving average of the writes on the loop
    std::int64_t save_on_loop_again_us_ = 0;
    int saves_since_merge_ = 0;
    SizeHistogram batches_;  // entries in a write
    DurationHistogram flushes_;

    bool is_packing_ = false;
    Index next_pack_ = 0;  // entries are compressed when this one is applied
    bool making_snapshot_ = false;
    const std::shared_ptr<SnapshotWriter> writer_ =
        std::make_shared<SnapshotWriter>();       // threads use it
    Index last_snapshot_ = 0;                     // made, requested or installed
    std::map<std::uint64_t, PendingRead> reads_;  // by context
    std::uint64_t last_context_ = 0;
    Lifetime lifetime_;  // last: no callback runs while the other members are destroyed
};

}  // namespace gavel::raft
