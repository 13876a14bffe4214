#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "consensus/raft/membership.h"
#include "consensus/raft/message.h"
#include "consensus/raft/progress.h"
#include "consensus/raft/quorum.h"
#include "consensus/raft/raft_log.h"
#include "consensus/raft/raft_storage.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

// The settings of one core. The driver decides how long a tick is. With ticks of 100 ms the
// defaults mean a heartbeat each second, and an election after 1.5 to 3 s without one.
struct Config {
    NodeId id = no_node;

    std::uint32_t heartbeat_ticks = 10;
    // Each election timeout is a random value from this range (paper 5.2). For the minimum after a
    // message from a leader, a node votes for no other one (thesis 4.2.3). A leader steps down when
    // no majority has answered for the maximum (thesis 6.2).
    std::uint32_t election_ticks_min = 15;
    std::uint32_t election_ticks_max = 30;

    // Limits of one append. One entry is always sent, whatever its size.
    std::size_t max_append_bytes = 1024 * 1024;
    std::size_t max_append_entries = 4'096;
    // Limits of the appends to one follower that have no answer yet.
    std::size_t max_inflight_messages = 64;
    std::size_t max_inflight_bytes = 8 * 1024 * 1024;
    std::size_t snapshot_chunk_bytes = 256 * 1024;

    // The leader sends a new entry at first only to the followers that its majority needs (Lamport,
    // "The Part-Time Parliament", 1998, section 2.3). The other followers get it with
    // send_deferred(), several entries together. A new commit index is also deferred, unless an
    // entry is sent anyway.
    bool defers_sends = false;

    // Limits of the entries that are not committed yet; at a limit, proposals are refused.
    std::size_t max_uncommitted_entries = 65'536;
    std::size_t max_uncommitted_bytes = 64 * 1024 * 1024;
    // Limit of Ready::committed.
    std::size_t max_apply_bytes = 4 * 1024 * 1024;

    // Limit of the entries that stay in memory for a node while it receives a snapshot. Above it,
    // the node may need another snapshot.
    std::uint64_t max_catch_up_entries = 200'000;

    // A learner that lacks more entries is not promoted (thesis 4.2.1).
    std::uint64_t promote_lag_entries = 1'000;
};

// The core's only source of randomness (SplitMix64; Steele, Lea, Flood 2014). The caller passes the
// seed, so a run can be repeated exactly.
class Random {
  public:
    explicit Random(std::uint64_t seed) : state_(seed) {}

    std::uint64_t next() {
        state_ += 0x9e3779b97f4a7c15U;
        auto mixed = state_;
        mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9U;
        mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111ebU;
        return mixed ^ (mixed >> 31);
    }

    // A value from [low, high]. REQUIRES: low <= high.
    std::uint64_t between(std::uint64_t low, std::uint64_t high) {
        return low + next() % (high - low + 1);
    }

    // True with a probability of `percent` / 100.
    bool chance(double percent) {
        return static_cast<double>(next() >> 11) * 0x1.0p-53 * 100.0 < percent;
    }

  private:
    std::uint64_t state_;
};

// A read that waits until the leader has confirmed that it still leads.
struct WaitingRead {
    NodeId from = no_node;
    std::uint64_t context = 0;
    std::uint64_t incarnation = 0;
};

// The reads that a leader confirms (ReadIndex, thesis 6.4). One round of heartbeats confirms all
// reads that waited at its begin; later reads wait for the next round.
class ReadQueue {
  public:
    std::size_t size() const { return waiting_.size() + in_round_.size(); }
    bool round_open() const { return !in_round_.empty(); }
    bool wants_round() const { return in_round_.empty() && !waiting_.empty(); }

    void add(const WaitingRead& read) { waiting_.push_back(read); }

    // The reads of this round see at least the entries up to `commit`.
    void begin_round(Index commit) {
        in_round_ = std::exchange(waiting_, {});
        index_ = commit;
        ++round_;
    }
    std::uint64_t round() const { return round_; }
    // A number that no heartbeat has carried yet. Its answers also confirm the open round.
    std::uint64_t next_round() { return ++round_; }
    Index index() const { return index_; }
    // Returns the reads of the round, which a majority has confirmed.
    std::vector<WaitingRead> end_round() { return std::exchange(in_round_, {}); }

    // Returns all reads.
    std::vector<WaitingRead> clear() {
        auto all = std::exchange(in_round_, {});
        all.insert(all.end(), waiting_.begin(), waiting_.end());
        waiting_.clear();
        round_ = 0;
        return all;
    }

  private:
    std::vector<WaitingRead> waiting_;
    std::vector<WaitingRead> in_round_;
    std::uint64_t round_ = 0;
    Index index_ = 0;
};

// A round of heartbeats by which a leader finds out which nodes are running now. Its record of
// earlier answers cannot tell, because a node may have died since the last heartbeat.
struct RollCall {
    Term term = 0;  // 0: the roll has not been called yet
    std::uint64_t round = 0;
    std::uint64_t last_tick = 0;  // after it, the answers are out of date
};

// A guarantee of Raft is broken: by a bug, by a node that sends wrong data, or by a disk with an
// older copy of its data. The process must end; what() says what the operator can do.
class InvariantBroken : public std::logic_error {
  public:
    using std::logic_error::logic_error;
};

// Why the core refused a proposal.
enum class ProposeError : std::uint8_t {
    none,
    not_leader,      // see RaftCore::leader()
    transferring,    // another node is about to lead; try again soon
    overloaded,      // too many entries wait to be committed; try again later
    too_large,       // the entry is above its limit
    not_ready,       // the leader waits for its first commit, or for a roll call; try again soon
    change_pending,  // another membership change is not committed yet
    invalid,         // not possible with the current membership: see `why`
    unsafe,          // writes would stop, for a time or forever: see `why`
};

struct Proposed {
    ProposeError refusal = ProposeError::none;
    std::string why = {};  // of a refusal
    // The position of the new entry. The entry is committed when an entry of this term is applied
    // at this index, and lost when one of another term is.
    Index index = 0;
    Term term = 0;
};

struct PeerStatus {
    NodeId id = no_node;
    Progress::State state = Progress::State::probe;
    Index match = 0;
    Index next = 0;
    bool recently_heard = false;
};

// The Raft algorithm for one node (docs/contributors/consensus.md). The core does no I/O and has no
// clock and no threads. Ticks, messages, proposals and completions go in; a Ready comes out. The
// same inputs and seed give the same outputs.
//
// Used by one thread at a time. After any call, has_ready() says whether take_ready() has work.
class RaftCore {
  public:
    RaftCore(const Config& config, Restored restored, std::uint64_t seed);

    // ---- in --------------------------------------------------------------------------------
    // One tick has passed. Only ticks cause heartbeats and elections.
    void tick();
    // Handles a message from another node. An invalid message changes nothing.
    void step(Message message);

    // Appends a command to the log, if this node leads (paper 5.3).
    Proposed propose(std::string command);
    // Appends a membership change (thesis 4.1): one at a time, and only after an entry of the
    // leader's own term is committed (Ongaro's correction of 2015). If the entry is a joint
    // membership, the core appends the second entry by itself.
    //
    // The voters change only after the promoted nodes and a quorum of the new membership have
    // answered a roll call. So start each change with an empty `roll_call`, and repeat the call
    // with the same one while the refusal is not_ready.
    Proposed change_membership(const MembershipChange& change, RollCall& roll_call);
    // At the leader: sends a heartbeat to every node; see has_answered().
    RollCall call_roll();
    // Makes another node the leader (thesis 3.10), once that has the whole log. Proposals are
    // refused until then, or until the transfer is given up.
    Proposed transfer_leadership(NodeId target);
    // Requests an index to read at (thesis 6.4). The answer is in Ready::reads, with the same
    // `context`; it may be lost.
    Proposed read(std::uint64_t context);

    // The last batch is durable.
    void made_durable();
    // The disk has no room for the last batch, and nothing of it was written. A leader without
    // other nodes drops the entries of the batch and starts a new term; returns the index of the
    // first dropped entry. Otherwise returns nothing: the same batch must be written later, because
    // other nodes may have its entries, or depend on a vote in it.
    std::optional<Index> withdraw_batch();
    // The state machine has applied all entries up to `index`.
    void applied(Index index);
    // The driver has stored a snapshot of its state machine. The last `keep_entries` entries before
    // it stay in memory for slow followers (thesis 5.1.3).
    void compact(const SnapshotMeta& meta, std::uint64_t keep_entries);
    // The driver cannot read a chunk any more; the core starts again with the newest snapshot.
    void snapshot_unavailable(NodeId to);
    // Sends all deferred entries and commit indexes (Config::defers_sends).
    void send_deferred();
    // Starts an election, as after the election timeout.
    void campaign();
    // There is evidence that `leader` has crashed, such as a refused connection. A follower of it
    // forgets it, so it grants pre-votes at once, and it campaigns when its turn has come. The
    // evidence may be false: a pre-vote needs a majority that has lost the leader.
    void suspect_leader(NodeId leader);
    // One turn has passed: a little more time than a round of pre-votes takes. Needed only while
    // waits_for_turn().
    void pass_turn();

    // ---- out -------------------------------------------------------------------------------
    bool has_ready() const;
    Ready take_ready();

    NodeId id() const { return config_.id; }
    Role role() const { return role_; }
    Term term() const { return hard_state_.term; }
    NodeId vote() const { return hard_state_.vote; }
    NodeId leader() const { return leader_; }
    Index commit_index() const { return commit_; }
    Index applied_index() const { return applied_; }
    const RaftLog& log() const { return log_; }
    const Membership& membership() const { return memberships_.back().second; }
    // The membership that a snapshot of the state at `index` must contain. REQUIRES: index is not
    // below the log's base.
    const Membership& membership_at(Index index) const;
    const SnapshotMeta& snapshot() const { return *snapshot_; }
    // The oldest snapshot that is being sent, or else the newest. Older ones may be deleted.
    Index oldest_snapshot_in_use() const;
    bool has_deferred() const;
    // True once this leader has committed an entry of its own term. Before that it does not know
    // which entries are committed (thesis 6.4, step 1).
    bool committed_own_term() const;
    // At the leader: the node answers and lacks few entries (thesis 4.2.1).
    bool has_caught_up(NodeId id) const;
    // This node leads, and began the roll call at most the shortest election timeout ago.
    bool is_open(const RollCall& roll_call) const;
    // The node has answered a message that was sent after the roll call began.
    bool has_answered(NodeId id, const RollCall& roll_call) const;
    // The other nodes, at a leader; empty elsewhere.
    std::vector<PeerStatus> peers() const;
    bool has_peers() const { return !peers_.empty(); }
    // This node suspects its leader, and will campaign before its election timeout.
    bool waits_for_turn() const { return suspicion_.has_value(); }

  private:
    using Peers = std::vector<std::pair<NodeId, Progress>>;

    // raft_core.cpp
    void handle_lower_term(const Message& message);
    void become_follower(Term term, NodeId leader);
    void dispatch(Message& message);
    Message message_to(NodeId to, MessageType type) const;
    void send(Message message) { out_.push_back(std::move(message)); }
    void send_when_durable(Message message, Index last_needed);
    bool is_installing() const;
    bool may_restore() const;
    bool may_hand_out() const;
    Progress* peer(NodeId id);
    const Progress* peer(NodeId id) const;
    bool is_leader() const { return role_ == Role::leader; }
    bool wants_persist() const;
    PersistBatch next_batch();
    Proposed check_may_propose() const;

    // election.cpp
    void reset_election_timer();
    bool may_campaign() const;
    bool in_lease() const;
    void follow(NodeId leader);
    void postpone_turn(std::uint32_t turns);
    void start_pre_vote();
    void start_election(bool transfer);
    void ask_for_votes(MessageType type, Term term, bool transfer);
    void handle_vote_request(const Message& message);
    void handle_vote_response(const Message& message);
    void count_vote(NodeId voter, bool granted);
    void become_leader();
    void tick_leader();
    bool quorum_heard_within(std::uint64_t ticks) const;
    void maybe_finish_transfer();
    void handle_timeout_now(const Message& message);

    // replication.cpp
    void append_own(EntryKind kind, Payload payload);
    void handle_append_request(Message& message);
    void check_acknowledged(const Message& message) const;
    void append_entries(std::vector<Entry>& entries);
    void handle_append_response(const Message& message);
    void maybe_commit();
    void commit_to(Index index);
    void flush_all();
    bool needs_snapshot(const Progress& progress) const;
    Index match_of(NodeId id) const;
    bool is_needed(NodeId id, const Progress& progress) const;
    bool lacks_entries(const Progress& progress) const;
    bool append_is_due(NodeId id, const Progress& progress) const;
    bool lacks_commit(const Progress& progress, Index commit) const;
    bool commit_is_due(const Progress& progress) const;
    bool wants_flush(NodeId id, const Progress& progress) const;
    void flush(NodeId to, Progress& progress);
    void send_append(NodeId to, Progress& progress, std::vector<Entry> entries);

    // snapshots.cpp
    void flush_snapshot(NodeId to, Progress& progress);
    void handle_snapshot_request(Message& message);
    void handle_snapshot_response(const Message& message);
    void install(const SnapshotMeta& meta);
    void drop_up_to(Index index);

    // reads.cpp
    ProposeError add_read(const WaitingRead& read);
    void maybe_begin_round();
    bool has_confirmed(NodeId id, std::uint64_t round) const;
    void maybe_end_round();
    void answer_read(const WaitingRead& read, Index index);
    void handle_read_index_request(const Message& message);
    void handle_read_index_response(const Message& message);
    void fail_reads();

    // membership.cpp
    Proposed check_roll_call(const MembershipChange& change, const Membership& changed,
                             RollCall& roll_call);
    void leave_joint_if_committed();
    void append_membership(Membership membership);
    void add_membership(Index index, Membership membership);
    void drop_memberships_from(Index index);
    void membership_changed();
    bool answers(NodeId id) const;
    bool change_is_pending() const { return memberships_.back().first > commit_; }
    void step_down_if_removed();

    Config config_;
    Random random_;
    std::uint64_t incarnation_;  // random; identifies answers to reads from before a restart

    // Persistent state (figure 2).
    HardState hard_state_;
    HardState durable_hard_state_;  // the last one on disk
    RaftLog log_;
    SharedSnapshotMeta snapshot_;
    // The membership at the log's base and all later ones, with their indexes. The last one is
    // valid, committed or not (thesis 4.1).
    std::vector<std::pair<Index, Membership>> memberships_;
    std::vector<NodeId> voters_;  // of the last membership
    Quorum quorum_;               // likewise

    // Volatile state.
    Role role_ = Role::follower;
    NodeId leader_ = no_node;
    Index commit_ = 0;
    Index handed_ = 0;  // the last entry in a Ready::committed
    Index applied_ = 0;
    std::uint64_t ticks_ = 0;
    std::uint32_t election_elapsed_ = 0;
    std::uint32_t election_timeout_ = 0;
    VoteTally tally_;
    struct Suspicion {
        std::uint32_t turns_left = 0;  // until the next pre-vote
        std::uint32_t attempts = 0;
    };
    std::optional<Suspicion> suspicion_;
    SnapshotReceiver receiver_;

    // Volatile state on leaders.
    Peers peers_;
    std::uint32_t heartbeat_elapsed_ = 0;
    std::size_t uncommitted_bytes_ = 0;
    // With Config::defers_sends: the entries that all followers may get, and the commit index that
    // is sent without entries.
    Index released_entry_ = 0;
    Index released_commit_ = 0;
    ReadQueue reads_;
    NodeId transfer_target_ = no_node;
    std::uint32_t transfer_elapsed_ = 0;

    // For the next Ready.
    std::vector<Message> out_;
    std::vector<Message> when_durable_;
    std::vector<SnapshotChunk> chunks_;
    SharedSnapshotMeta install_;
    std::vector<ReadState> read_states_;

    // The batch that the driver is writing.
    struct BatchInWrite {
        HardState hard_state;
        SharedSnapshotMeta install;
    };
    std::optional<BatchInWrite> batch_in_write_;
    SharedSnapshotMeta restore_;  // installed on disk, not yet in a Ready
};

}  // namespace gavel::raft
