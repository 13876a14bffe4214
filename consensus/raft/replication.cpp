#include <algorithm>
#include <cassert>
#include <tuple>

#include "consensus/raft/raft_core.h"

// Replication and commit: paper 5.3 and 5.4.2; pipelining and the leader's disk, thesis 10.2.1.

namespace gavel::raft {

Proposed RaftCore::propose(std::string command) {
    auto answer = check_may_propose();
    if (answer.refusal != ProposeError::none) return answer;
    if (command.size() > limits::max_entry_bytes) {
        return {ProposeError::too_large, "a command is above the limit"};
    }
    // If nothing waits, any command is accepted: a large one would otherwise be refused forever.
    const auto waiting = log_.last_index() - commit_;
    const bool too_many = waiting >= config_.max_uncommitted_entries;
    const bool too_much = uncommitted_bytes_ + command.size() > config_.max_uncommitted_bytes;
    if (waiting > 0 && (too_many || too_much)) {
        return {ProposeError::overloaded, "too much waits to be committed"};
    }
    append_own(EntryKind::command, Payload(std::move(command)));
    answer.index = log_.last_index();
    answer.term = hard_state_.term;
    return answer;
}

// A leader only ever appends to its log (Leader Append-Only, figure 3).
void RaftCore::append_own(EntryKind kind, Payload payload) {
    Entry entry{log_.last_index() + 1, hard_state_.term, kind, std::move(payload)};
    uncommitted_bytes_ += entry.cost_bytes();
    log_.append(std::move(entry));
}

// ---- at a follower -----------------------------------------------------------------------------

void RaftCore::handle_append_request(Message& message) {
    // A term has one leader (Election Safety, figure 3): the message is invalid.
    if (is_leader() || (leader_ != no_node && leader_ != message.from)) return;
    follow(message.from);
    check_acknowledged(message);

    auto answer = message_to(message.from, MessageType::append_response);
    answer.round = message.round;
    answer.attempt = message.attempt;
    const auto last_new = message.log.index + message.entries.size();
    if (message.log.index < commit_ && last_new < commit_) {
        // An old message: all its entries are committed here.
        answer.log.index = commit_;
    } else if (message.log.index >= log_.base().index && !log_.matches(message.log)) {
        answer.reject = true;
        answer.log.index = message.log.index;
        answer.hint = log_.may_agree_up_to(message.log);
        return send_when_durable(std::move(answer), 0);
    } else {
        append_entries(message.entries);
        answer.log.index = last_new;
        commit_to(std::min(message.commit, last_new));
    }
    const auto last_needed = answer.log.index;
    send_when_durable(std::move(answer), last_needed);
}

// An acknowledged entry may be committed because this node has it. If the entry is lost here, a
// majority with this node could elect a leader without it.
void RaftCore::check_acknowledged(const Message& message) const {
    if (message.acknowledged <= log_.last_index()) return;
    throw InvariantBroken("this node has acknowledged entry " +
                          std::to_string(message.acknowledged) + ", but its log ends at entry " +
                          std::to_string(log_.last_index()) +
                          ": its data folder is an older copy; remove the node from the cluster, "
                          "move the folder away and keep it, "
                          "and let the node join again");
}

// Figure 2, AppendEntries, 3 and 4. Only a conflict truncates the log: the message may be old, and
// later entries may be acknowledged already.
void RaftCore::append_entries(std::vector<Entry>& entries) {
    for (auto& entry : entries) {
        if (entry.index <= log_.base().index) continue;
        if (log_.matches(entry.position())) continue;
        if (entry.index <= log_.last_index()) {
            if (entry.index <= commit_) {
                throw InvariantBroken("a leader wants to replace the committed entry " +
                                      std::to_string(entry.index));
            }
            log_.truncate_from(entry.index);
            drop_memberships_from(entry.index);
        }
        if (entry.kind == EntryKind::membership) {
            add_membership(entry.index, Membership::decode(entry.payload.view()));
        }
        log_.append(std::move(entry));
    }
}

// ---- at the leader -----------------------------------------------------------------------------

void RaftCore::handle_append_response(const Message& message) {
    auto* progress = peer(message.from);
    if (!is_leader() || progress == nullptr) return;
    progress->heard(ticks_);
    progress->confirmed(message.round);
    if (message.reject) {
        // Steps back over a whole term at a time (paper 5.3, end).
        progress->rejected(message.log.index, log_.may_agree_up_to(message.hint).index,
                           message.attempt);
    } else if (message.log.index <= log_.last_index()) {
        if (progress->accepted(message.log.index)) maybe_commit();
    }
    if (is_leader()) maybe_end_round();
    if (is_leader()) maybe_finish_transfer();
}

// The last entry that a member has on its disk. The leader counts its own entries only then,
// although it sends them to the followers earlier (thesis 10.2.1).
Index RaftCore::match_of(NodeId id) const {
    if (id != config_.id) return peer(id)->match();
    return log_.durable_index();
}

// Figure 2, last rule for leaders: commits an entry that a majority has and that is of the leader's
// own term. All earlier entries are committed with it (paper 5.4.2, figure 8).
void RaftCore::maybe_commit() {
    const auto on_disk = [this](NodeId id) { return match_of(id); };
    const auto index = quorum_.reached_index(on_disk);
    if (index <= commit_) return;
    if (log_.term_at(index) != hard_state_.term) return;
    commit_to(index);
    maybe_begin_round();
    leave_joint_if_committed();
    step_down_if_removed();
}

void RaftCore::commit_to(Index index) {
    if (index <= commit_) return;
    if (index > log_.last_index()) {
        throw InvariantBroken("entry " + std::to_string(index) + " is committed but not here");
    }
    if (is_leader()) {
        for (auto i = commit_ + 1; i <= index; ++i) uncommitted_bytes_ -= log_.at(i).cost_bytes();
    }
    commit_ = index;
}

void RaftCore::flush_all() {
    for (auto& [id, progress] : peers_) flush(id, progress);
}

// True when the log no longer has the node's next entry. A node that does not answer gets
// heartbeats, and no snapshot.
bool RaftCore::needs_snapshot(const Progress& progress) const {
    // If the log starts after the end of the snapshot, the driver is making a newer one.
    return progress.state() != Progress::State::snapshot && progress.next() < log_.first_index() &&
           snapshot_->last.index >= log_.base().index &&
           progress.heard_within(config_.election_ticks_max, ticks_);
}

// True when the leader has no majority without this follower: the followers with more entries are
// too few.
bool RaftCore::is_needed(NodeId id, const Progress& progress) const {
    if (id == transfer_target_) return true;
    if (!membership().is_voter(id)) return false;
    const auto rank = [](NodeId of, const Progress& its) {
        return std::tuple(its.match(), its.next(), ~of);
    };
    return !quorum_.is_reached([&](NodeId other) {
        return other == config_.id || rank(other, *peer(other)) > rank(id, progress);
    });
}

bool RaftCore::lacks_entries(const Progress& progress) const {
    return progress.may_append() && progress.next() <= log_.last_index() &&
           progress.next() >= log_.first_index();
}

// See Config::defers_sends.
bool RaftCore::append_is_due(NodeId id, const Progress& progress) const {
    if (!lacks_entries(progress)) return false;
    return !config_.defers_sends || progress.next() <= released_entry_ ||
           progress.state() != Progress::State::replicate || is_needed(id, progress);
}

// True when the node has entries up to `commit`, but no message on its way says that they are
// committed.
bool RaftCore::lacks_commit(const Progress& progress, Index commit) const {
    return progress.state() == Progress::State::replicate && progress.inflights().empty() &&
           progress.next() >= log_.first_index() &&
           progress.sent_commit < std::min(commit, progress.match());
}

bool RaftCore::commit_is_due(const Progress& progress) const {
    return lacks_commit(progress, config_.defers_sends ? released_commit_ : commit_);
}

bool RaftCore::has_deferred() const {
    return is_leader() && std::any_of(peers_.begin(), peers_.end(), [this](const auto& peer) {
               return lacks_entries(peer.second) || lacks_commit(peer.second, commit_);
           });
}

void RaftCore::send_deferred() {
    released_entry_ = log_.last_index();
    released_commit_ = commit_;
}

bool RaftCore::wants_flush(NodeId id, const Progress& progress) const {
    return progress.heartbeat_due || progress.may_send_chunk() || needs_snapshot(progress) ||
           append_is_due(id, progress) || commit_is_due(progress);
}

// Sends everything that is due to one node, as far as its window allows.
void RaftCore::flush(NodeId to, Progress& progress) {
    if (needs_snapshot(progress)) progress.begin_snapshot(snapshot_);
    while (append_is_due(to, progress)) {
        send_append(to, progress,
                    log_.slice(progress.next(), log_.last_index(), config_.max_append_entries,
                               config_.max_append_bytes));
    }
    if (progress.state() == Progress::State::snapshot) flush_snapshot(to, progress);
    if (progress.heartbeat_due || commit_is_due(progress)) send_append(to, progress, {});
}

void RaftCore::send_append(NodeId to, Progress& progress, std::vector<Entry> entries) {
    auto request = message_to(to, MessageType::append_request);
    // Without a known common entry, a heartbeat names entry 0, which all logs have.
    const auto before = progress.next() - 1;
    const auto term =
        progress.state() == Progress::State::snapshot ? std::nullopt : log_.term_at(before);
    if (term) request.log = {before, *term};
    request.acknowledged = progress.match();
    request.commit = commit_;
    request.round = reads_.round();
    request.attempt = progress.attempt();
    progress.heartbeat_due = false;
    progress.sent_commit = std::min(commit_, request.log.index + entries.size());
    if (!entries.empty()) {
        std::size_t bytes = 0;
        for (const auto& entry : entries) bytes += entry.cost_bytes();
        progress.appended(entries.back().index, bytes);
        request.entries = std::move(entries);
    }
    send(std::move(request));
}

}  // namespace gavel::raft
