#include "consensus/raft/raft_core.h"

// Linearizable reads without the log: ReadIndex, thesis 6.4.

namespace gavel::raft {

Proposed RaftCore::read(std::uint64_t context) {
    if (leader_ == no_node) return {ProposeError::not_leader, "no leader is known"};
    if (is_leader()) {
        const auto refusal = add_read({config_.id, context, incarnation_});
        if (refusal != ProposeError::none) return {refusal, "too many reads wait"};
        return {};
    }
    auto request = message_to(leader_, MessageType::read_index_request);
    request.context = context;
    request.incarnation = incarnation_;
    send(std::move(request));
    return {};
}

ProposeError RaftCore::add_read(const WaitingRead& read) {
    if (reads_.size() >= limits::max_waiting_reads) return ProposeError::overloaded;
    reads_.add(read);
    maybe_begin_round();
    return ProposeError::none;
}

bool RaftCore::committed_own_term() const {
    return is_leader() && log_.term_at(commit_) == hard_state_.term;
}

// Sends a heartbeat to every node; the answers of a majority confirm that this one still leads.
void RaftCore::maybe_begin_round() {
    if (!is_leader() || !reads_.wants_round()) return;
    if (!committed_own_term()) return;
    reads_.begin_round(commit_);
    for (auto& [id, progress] : peers_) progress.heartbeat_due = true;
    maybe_end_round();
}

bool RaftCore::has_confirmed(NodeId id, std::uint64_t round) const {
    const auto* progress = peer(id);
    return id == config_.id || (progress != nullptr && progress->confirmed_round() >= round);
}

void RaftCore::maybe_end_round() {
    if (!reads_.round_open()) return;
    if (!quorum_.is_reached([this](NodeId id) { return has_confirmed(id, reads_.round()); }))
        return;
    const auto index = reads_.index();
    for (const auto& read : reads_.end_round()) answer_read(read, index);
    maybe_begin_round();
}

void RaftCore::answer_read(const WaitingRead& read, Index index) {
    if (read.from == config_.id) {
        read_states_.push_back({read.context, true, index});
        return;
    }
    auto answer = message_to(read.from, MessageType::read_index_response);
    answer.context = read.context;
    answer.incarnation = read.incarnation;
    answer.commit = index;
    send(std::move(answer));
    send_deferred();  // the follower needs the entries up to `index` to answer the read
}

void RaftCore::handle_read_index_request(const Message& message) {
    const auto refusal = is_leader()
                             ? add_read({message.from, message.context, message.incarnation})
                             : ProposeError::not_leader;
    if (refusal == ProposeError::none) return;
    auto answer = message_to(message.from, MessageType::read_index_response);
    answer.context = message.context;
    answer.incarnation = message.incarnation;
    answer.reject = true;
    send(std::move(answer));
}

void RaftCore::handle_read_index_response(const Message& message) {
    if (message.incarnation != incarnation_) return;  // the request is from before a restart
    read_states_.push_back({message.context, !message.reject, message.commit});
}

void RaftCore::fail_reads() {
    for (const auto& read : reads_.clear()) {
        if (read.from == config_.id) read_states_.push_back({read.context, false, 0});
    }
}

}  // namespace gavel::raft
