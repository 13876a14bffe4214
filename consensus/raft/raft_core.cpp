#include "consensus/raft/raft_core.h"

#include <algorithm>
#include <cassert>

namespace gavel::raft {

RaftCore::RaftCore(const Config& config, Restored restored, std::uint64_t seed)
    : config_(config),
      random_(seed),
      incarnation_(random_.next()),
      hard_state_(restored.hard_state),
      durable_hard_state_(hard_state_),
      log_(restored.last_on_disk(), std::move(restored.entries)),
      snapshot_(std::make_shared<const SnapshotMeta>(restored.snapshot)),
      commit_(log_.base().index),
      handed_(commit_),
      applied_(commit_) {
    assert(config.id != no_node);
    assert(config.heartbeat_ticks > 0 && config.heartbeat_ticks < config.election_ticks_min);
    assert(config.election_ticks_min <= config.election_ticks_max);
    memberships_.emplace_back(log_.base().index, restored.membership_on_disk());
    for (auto index = log_.first_index(); index <= log_.last_index(); ++index) {
        const auto& entry = log_.at(index);
        if (entry.kind == EntryKind::membership) {
            memberships_.emplace_back(index, Membership::decode(entry.payload.view()));
        }
    }
    membership_changed();
    // The disk of the only voter is a majority.
    if (voters_ == std::vector{config.id}) commit_ = log_.last_index();
    reset_election_timer();
}

// ---- in ----------------------------------------------------------------------------------------

void RaftCore::tick() {
    ++ticks_;
    if (is_leader()) return tick_leader();
    if (++election_elapsed_ < election_timeout_) return;
    reset_election_timer();
    if (may_campaign()) return start_pre_vote();
    // This node may be a voter without knowing it yet. It must stop following a failed leader, or
    // it would refuse to vote for another one.
    leader_ = no_node;
}

void RaftCore::step(Message message) {
    if (message.to != config_.id || message.from == config_.id) return;
    using Type = MessageType;
    const bool asks_for_vote =
        message.type == Type::vote_request || message.type == Type::pre_vote_request;
    // While a leader sends heartbeats, only the leader itself can start an election (thesis 4.2.3).
    if (asks_for_vote && message.term > hard_state_.term && !message.transfer && in_lease()) return;

    if (message.term > hard_state_.term) {
        // The term of a pre-vote has not started yet (thesis 9.6).
        const bool is_pre_vote = message.type == Type::pre_vote_request ||
                                 (message.type == Type::pre_vote_response && !message.reject);
        if (!is_pre_vote) {
            const bool from_leader =
                message.type == Type::append_request || message.type == Type::snapshot_request;
            become_follower(message.term, from_leader ? message.from : no_node);
        }
    } else if (message.term < hard_state_.term) {
        return handle_lower_term(message);
    }
    dispatch(message);
}

// Figure 2, AppendEntries, 1 and RequestVote, 1: the refusal has the higher term, which makes the
// sender a follower.
void RaftCore::handle_lower_term(const Message& message) {
    using Type = MessageType;
    Message answer;
    switch (message.type) {
        case Type::pre_vote_request:
            answer = message_to(message.from, Type::pre_vote_response);
            break;
        case Type::vote_request: answer = message_to(message.from, Type::vote_response); break;
        case Type::append_request:
        case Type::snapshot_request:
            answer = message_to(message.from, Type::append_response);
            break;
        default: return;  // an answer to an earlier request
    }
    answer.reject = true;
    send_when_durable(std::move(answer), 0);
}

void RaftCore::dispatch(Message& message) {
    switch (message.type) {
        case MessageType::pre_vote_request:
        case MessageType::vote_request: return handle_vote_request(message);
        case MessageType::pre_vote_response:
        case MessageType::vote_response: return handle_vote_response(message);
        case MessageType::append_request: return handle_append_request(message);
        case MessageType::append_response: return handle_append_response(message);
        case MessageType::snapshot_request: return handle_snapshot_request(message);
        case MessageType::snapshot_response: return handle_snapshot_response(message);
        case MessageType::timeout_now: return handle_timeout_now(message);
        case MessageType::read_index_request: return handle_read_index_request(message);
        case MessageType::read_index_response: return handle_read_index_response(message);
        case MessageType::count_: return;
    }
}

// Figure 2, rules for all nodes: a node that sees a higher term becomes a follower.
void RaftCore::become_follower(Term term, NodeId leader) {
    assert(term >= hard_state_.term);
    if (term > hard_state_.term) hard_state_ = {term, no_node};
    if (role_ != Role::follower) reset_election_timer();
    role_ = Role::follower;
    leader_ = leader;
    fail_reads();
    peers_.clear();
    transfer_target_ = no_node;
}

void RaftCore::made_durable() {
    assert(batch_in_write_);
    log_.made_durable();
    durable_hard_state_ = batch_in_write_->hard_state;
    if (batch_in_write_->install) restore_ = batch_in_write_->install;
    batch_in_write_.reset();
    // Like every vote, a candidate's own vote counts once it is on disk.
    if (role_ == Role::candidate && durable_hard_state_ == hard_state_)
        count_vote(config_.id, true);
    if (is_leader()) {
        maybe_commit();
        maybe_finish_transfer();
    }
}

std::optional<Index> RaftCore::withdraw_batch() {
    assert(batch_in_write_);
    if (!is_leader() || !peers_.empty() || hard_state_ != durable_hard_state_) return std::nullopt;
    batch_in_write_.reset();
    become_follower(hard_state_.term, no_node);
    const auto first = log_.durable_index() + 1;
    log_.truncate_from(first);
    drop_memberships_from(first);
    campaign();
    return first;
}

void RaftCore::applied(Index index) {
    assert(index <= handed_);
    applied_ = std::max(applied_, index);
    // Applied entries stay in memory only for followers. The first follower gets a new snapshot.
    if (membership().members().size() == 1) drop_up_to(std::min(applied_, log_.durable_index()));
}

// ---- out ---------------------------------------------------------------------------------------

bool RaftCore::wants_persist() const {
    return hard_state_ != durable_hard_state_ || log_.has_unwritten() || !chunks_.empty() ||
           install_ != nullptr;
}

bool RaftCore::is_installing() const {
    return install_ != nullptr || (batch_in_write_ && batch_in_write_->install != nullptr);
}

// The driver applies one Ready at a time, in the order of the log.
bool RaftCore::may_restore() const {
    return restore_ != nullptr && !is_installing() && applied_ == handed_;
}

bool RaftCore::may_hand_out() const {
    return restore_ == nullptr && !is_installing() && applied_ == handed_ && commit_ > handed_;
}

bool RaftCore::has_ready() const {
    if (!out_.empty() || !read_states_.empty() || may_restore() || may_hand_out()) return true;
    if (!batch_in_write_ && (wants_persist() || !when_durable_.empty())) return true;
    for (const auto& [id, progress] : peers_) {
        if (wants_flush(id, progress)) return true;
    }
    return false;
}

Ready RaftCore::take_ready() {
    Ready ready;
    flush_all();
    if (!batch_in_write_) {
        // Answers of an earlier term are obsolete.
        std::erase_if(when_durable_,
                      [this](const Message& message) { return message.term < hard_state_.term; });
        if (wants_persist()) {
            ready.persist = next_batch();
        } else {
            for (auto& message : when_durable_) send(std::move(message));
            when_durable_.clear();
        }
    }
    ready.messages = std::exchange(out_, {});
    ready.reads = std::exchange(read_states_, {});

    if (may_restore()) {
        ready.restore = std::exchange(restore_, nullptr);
        handed_ = ready.restore->last.index;
    } else if (may_hand_out()) {
        ready.committed =
            log_.slice(handed_ + 1, commit_, limits::max_message_entries, config_.max_apply_bytes);
        handed_ = ready.committed.back().index;
    }
    return ready;
}

PersistBatch RaftCore::next_batch() {
    batch_in_write_ = BatchInWrite{hard_state_, install_};
    PersistBatch batch;
    if (!(batch_in_write_->hard_state == durable_hard_state_)) {
        batch.hard_state = batch_in_write_->hard_state;
    }
    batch.chunks = std::exchange(chunks_, {});
    batch.install = std::exchange(install_, nullptr);
    batch.entries = log_.take_unwritten();
    batch.then_send = std::exchange(when_durable_, {});
    return batch;
}

Message RaftCore::message_to(NodeId to, MessageType type) const {
    Message message;
    message.type = type;
    message.from = config_.id;
    message.to = to;
    message.term = hard_state_.term;
    return message;
}

// Sends a vote or an acknowledgement once the hard state, the received parts of a snapshot and the
// log up to `last_needed` are durable (figure 2: "updated on stable storage before responding").
void RaftCore::send_when_durable(Message message, Index last_needed) {
    const bool is_durable = hard_state_ == durable_hard_state_ && chunks_.empty() &&
                            !is_installing() && last_needed <= log_.durable_index();
    if (is_durable) return send(std::move(message));
    when_durable_.push_back(std::move(message));
}

const Progress* RaftCore::peer(NodeId id) const {
    for (const auto& [peer_id, progress] : peers_) {
        if (peer_id == id) return &progress;
    }
    return nullptr;
}

Progress* RaftCore::peer(NodeId id) {
    return const_cast<Progress*>(std::as_const(*this).peer(id));
}

std::vector<PeerStatus> RaftCore::peers() const {
    std::vector<PeerStatus> peers;
    for (const auto& [id, progress] : peers_) {
        peers.push_back({id, progress.state(), progress.match(), progress.next(),
                         progress.heard_within(config_.election_ticks_max, ticks_)});
    }
    return peers;
}

// Accepts when this node leads and is not handing leadership over.
Proposed RaftCore::check_may_propose() const {
    if (!is_leader()) return {ProposeError::not_leader, "this node is not the leader"};
    if (transfer_target_ != no_node) {
        return {ProposeError::transferring, "leadership is being handed over"};
    }
    return {};
}

}  // namespace gavel::raft
