#include <algorithm>
#include <cassert>

#include "consensus/raft/raft_core.h"

// Elections: paper 5.2 and 5.4.1; PreVote, thesis 9.6; CheckQuorum, thesis 6.2; leadership
// transfer, thesis 3.10.

namespace gavel::raft {
namespace {

// After so many pre-votes for one suspicion, only the election timeout starts another.
constexpr std::uint32_t max_early_campaigns = 5;
// How long a node lets an election proceed before it takes its turn. Votes are written to disk, so
// they take longer than pre-votes.
constexpr std::uint32_t turns_for_pre_votes = 2;
constexpr std::uint32_t turns_for_votes = 10;

}  // namespace

// Random timeouts make split votes rare (paper 5.2).
void RaftCore::reset_election_timer() {
    election_elapsed_ = 0;
    election_timeout_ = static_cast<std::uint32_t>(
        random_.between(config_.election_ticks_min, config_.election_ticks_max));
}

// A voter whose removal is not committed may also campaign: possibly only it can commit the removal
// (thesis 4.2.2).
bool RaftCore::may_campaign() const {
    if (membership().is_voter(config_.id)) return true;
    return change_is_pending() && memberships_.size() > 1 &&
           memberships_[memberships_.size() - 2].second.is_voter(config_.id);
}

bool RaftCore::in_lease() const {
    return is_leader() || (leader_ != no_node && election_elapsed_ < config_.election_ticks_min);
}

void RaftCore::campaign() {
    if (!is_leader() && may_campaign()) start_pre_vote();
}

// Handles a message from the leader of the current term.
void RaftCore::follow(NodeId leader) {
    if (role_ != Role::follower) become_follower(hard_state_.term, leader);
    leader_ = leader;
    suspicion_.reset();
    reset_election_timer();
}

// All followers notice a crash at the same moment. They campaign in the order of their ids, because
// simultaneous candidates would split the vote.
void RaftCore::suspect_leader(NodeId leader) {
    if (role_ != Role::follower || leader_ == no_node || leader_ != leader) return;
    leader_ = no_node;
    if (!may_campaign()) return;
    const auto ahead = std::count_if(voters_.begin(), voters_.end(), [&](NodeId voter) {
        return voter != leader && voter < config_.id;
    });
    suspicion_ = Suspicion{static_cast<std::uint32_t>(ahead) + 1, 0};
}

// A node tries again after all others have had their turns: they may have noticed the crash later,
// and a node with a shorter log cannot win.
void RaftCore::pass_turn() {
    if (!suspicion_ || --suspicion_->turns_left > 0) return;
    const auto attempts = ++suspicion_->attempts;
    suspicion_->turns_left = attempts * static_cast<std::uint32_t>(voters_.size());
    if (attempts == max_early_campaigns || !may_campaign()) suspicion_.reset();
    campaign();
}

void RaftCore::postpone_turn(std::uint32_t turns) {
    if (suspicion_) suspicion_->turns_left += turns;
}

// PreVote: the term increases only after a majority would vote for this node. A node that returns
// from a network partition therefore does not depose a working leader (thesis 9.6).
void RaftCore::start_pre_vote() {
    become_follower(hard_state_.term, no_node);
    role_ = Role::pre_candidate;
    tally_.clear();
    ask_for_votes(MessageType::pre_vote_request, hard_state_.term + 1, false);
    count_vote(config_.id, true);
}

// Figure 2, rules for candidates.
void RaftCore::start_election(bool transfer) {
    become_follower(hard_state_.term, no_node);
    role_ = Role::candidate;
    hard_state_ = {hard_state_.term + 1, config_.id};
    tally_.clear();  // made_durable() counts the own vote
    reset_election_timer();
    postpone_turn(turns_for_votes);
    ask_for_votes(MessageType::vote_request, hard_state_.term, transfer);
}

void RaftCore::ask_for_votes(MessageType type, Term term, bool transfer) {
    for (const auto voter : voters_) {
        if (voter == config_.id) continue;
        auto request = message_to(voter, type);
        request.term = term;
        request.log = log_.last();
        request.transfer = transfer;
        if (type == MessageType::pre_vote_request) {
            send(std::move(request));
        } else {
            send_when_durable(std::move(request), 0);
        }
    }
}

// Figure 2, RequestVote, 2. A pre-vote follows the same rules and changes nothing.
void RaftCore::handle_vote_request(const Message& message) {
    const bool is_pre_vote = message.type == MessageType::pre_vote_request;
    const bool is_free = hard_state_.vote == message.from ||
                         (hard_state_.vote == no_node && leader_ == no_node) ||
                         (is_pre_vote && message.term > hard_state_.term);
    const bool grant = is_free && message.log.at_least_as_up_to_date_as(log_.last());

    auto answer = message_to(
        message.from, is_pre_vote ? MessageType::pre_vote_response : MessageType::vote_response);
    answer.reject = !grant;
    if (grant) postpone_turn(is_pre_vote ? turns_for_pre_votes : turns_for_votes);
    if (grant && is_pre_vote) answer.term = message.term;
    if (grant && !is_pre_vote) {
        hard_state_.vote = message.from;
        reset_election_timer();
    }
    if (is_pre_vote) {
        send(std::move(answer));
    } else {
        send_when_durable(std::move(answer), 0);
    }
}

void RaftCore::handle_vote_response(const Message& message) {
    const bool is_pre_vote = message.type == MessageType::pre_vote_response;
    if (role_ != (is_pre_vote ? Role::pre_candidate : Role::candidate)) return;
    if (is_pre_vote && !message.reject && message.term != hard_state_.term + 1) return;
    count_vote(message.from, !message.reject);
}

void RaftCore::count_vote(NodeId voter, bool granted) {
    tally_.record(voter, granted);
    switch (tally_.result(quorum_)) {
        case VoteResult::pending: return;
        case VoteResult::won:
            if (role_ == Role::pre_candidate) return start_election(false);
            return become_leader();
        case VoteResult::lost: return become_follower(hard_state_.term, no_node);
    }
}

// Figure 2, rules for leaders. Once the no-op is committed, so are the entries of earlier terms
// (paper 5.4.2 and 8).
void RaftCore::become_leader() {
    assert(role_ == Role::candidate);
    role_ = Role::leader;
    leader_ = config_.id;
    suspicion_.reset();
    heartbeat_elapsed_ = 0;
    transfer_target_ = no_node;
    uncommitted_bytes_ = 0;
    for (auto index = commit_ + 1; index <= log_.last_index(); ++index) {
        uncommitted_bytes_ += log_.at(index).cost_bytes();
    }
    membership_changed();
    append_own(EntryKind::no_op, {});
}

void RaftCore::tick_leader() {
    if (!quorum_heard_within(config_.election_ticks_max)) {
        return become_follower(hard_state_.term, no_node);
    }
    if (transfer_target_ != no_node && ++transfer_elapsed_ >= config_.election_ticks_min) {
        transfer_target_ = no_node;  // the target is too slow (thesis 3.10)
    }
    if (++heartbeat_elapsed_ < config_.heartbeat_ticks) return;
    heartbeat_elapsed_ = 0;
    for (auto& [id, progress] : peers_) {
        progress.heartbeat_due = true;
        progress.ask_again();
    }
}

bool RaftCore::quorum_heard_within(std::uint64_t ticks) const {
    return quorum_.is_reached(
        [&](NodeId id) { return id == config_.id || peer(id)->heard_within(ticks, ticks_); });
}

Proposed RaftCore::transfer_leadership(NodeId target) {
    auto answer = check_may_propose();
    if (answer.refusal != ProposeError::none) return answer;
    if (target == config_.id) return {ProposeError::invalid, "this node leads already"};
    if (!membership().is_voter(target)) {
        return {ProposeError::invalid, "the target is not a voting member"};
    }
    if (!answers(target)) return {ProposeError::unsafe, "the target does not answer"};
    if (!has_caught_up(target)) {
        return {ProposeError::unsafe, "the target is far behind; ask again when it has caught up"};
    }
    transfer_target_ = target;
    transfer_elapsed_ = 0;
    maybe_finish_transfer();
    return answer;
}

// Once the target has the whole log, it starts an election without waiting for its timeout.
void RaftCore::maybe_finish_transfer() {
    if (transfer_target_ == no_node) return;
    const auto* progress = peer(transfer_target_);
    if (progress == nullptr || progress->match() != log_.last_index()) return;
    send(message_to(transfer_target_, MessageType::timeout_now));
}

void RaftCore::handle_timeout_now(const Message& message) {
    if (is_leader() || message.from != leader_ || !may_campaign()) return;
    start_election(true);
}

}  // namespace gavel::raft
