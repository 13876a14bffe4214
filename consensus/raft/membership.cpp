#include "consensus/raft/membership.h"

#include <algorithm>
#include <utility>

#include "common/base/bytes.h"
#include "consensus/raft/raft_core.h"

namespace gavel::raft {
namespace {

// The flag of each voter in the bytes of a joint membership.
enum class JointPart : std::uint8_t { stays, joins, leaves };

std::string list_of_ids(const std::vector<NodeId>& ids) {
    std::string list;
    for (const NodeId id : ids) list += (list.empty() ? "" : ", ") + std::to_string(id);
    return list;
}

}  // namespace

Membership Membership::of_voters(const std::vector<NodeId>& ids) {
    std::vector<Member> members;
    for (const auto id : ids) members.push_back({id, true, ""});
    return of(std::move(members));
}

Membership Membership::of(std::vector<Member> members) {
    Membership made;
    std::sort(members.begin(), members.end(),
              [](const Member& a, const Member& b) { return a.id < b.id; });
    made.members_ = std::move(members);
    if (!made.members_.empty()) made.highest_id_ = made.members_.back().id;
    return made;
}

const Member* Membership::find(NodeId id) const {
    const auto found = std::find_if(members_.begin(), members_.end(),
                                    [id](const Member& member) { return member.id == id; });
    return found == members_.end() ? nullptr : &*found;
}

bool Membership::is_voter(NodeId id) const {
    const auto* member = find(id);
    return member != nullptr && member->is_voter;
}

std::vector<NodeId> Membership::voters() const {
    std::vector<NodeId> ids;
    for (const auto& member : members_) {
        if (member.is_voter) ids.push_back(member.id);
    }
    return ids;
}

bool Membership::is_joining(NodeId id) const {
    return std::ranges::contains(joining_, id);
}

bool Membership::is_leaving(NodeId id) const {
    return std::ranges::contains(leaving_, id);
}

Quorum Membership::quorum() const {
    if (!is_joint()) return Quorum(voters());
    auto old_voters = voters();
    auto new_voters = old_voters;
    std::erase_if(old_voters, [this](NodeId id) { return is_joining(id); });
    std::erase_if(new_voters, [this](NodeId id) { return is_leaving(id); });
    return {std::move(old_voters), std::move(new_voters)};
}

Membership::Changed Membership::after(const MembershipChange& change) const {
    using Kind = MembershipChange::Kind;
    if (is_joint()) return std::unexpected("another change is not complete yet");
    if (change.address.size() > limits::max_address_bytes) {
        return std::unexpected("the address is too long");
    }
    if (change.kind == Kind::add_learner) return with_learner(change.id, change.address);
    if (change.kind == Kind::promote) return with_voters(change.promoted, no_node);
    if (find(change.id) == nullptr) return std::unexpected("the node is not a member");
    if (change.kind == Kind::remove) return with_voters(change.promoted, change.id);
    auto changed = *this;
    changed.member(change.id).address = change.address;
    return changed;
}

Membership::Changed Membership::with_learner(NodeId id, const std::string& address) const {
    if (id == no_node) id = highest_id_ + 1;
    if (find(id) != nullptr) return std::unexpected("the node is a member already");
    if (id <= highest_id_) return std::unexpected("the id was used before");
    if (members_.size() >= limits::max_members) {
        return std::unexpected("the cluster has too many members");
    }
    auto changed = *this;
    changed.members_.push_back({id, false, address});
    changed.highest_id_ = id;
    return changed;
}

Membership::Changed Membership::with_voters(const std::vector<NodeId>& promoted,
                                            NodeId removed) const {
    if (voters() == std::vector{removed}) {
        return std::unexpected("the last voter cannot be removed");
    }
    auto changed = *this;
    if (is_voter(removed)) {
        changed.leaving_ = {removed};
    } else {
        std::erase_if(changed.members_, [removed](const Member& one) { return one.id == removed; });
    }
    for (const NodeId id : promoted) {
        if (changed.find(id) == nullptr) return std::unexpected("the node is not a member");
        if (std::exchange(changed.member(id).is_voter, true)) {
            return std::unexpected("the node votes already");
        }
        changed.joining_.push_back(id);
    }
    std::ranges::sort(changed.joining_);
    const bool needs_joint = changed.joining_.size() + changed.leaving_.size() > 1;
    return needs_joint ? changed : changed.after_joint();
}

Membership Membership::after_joint() const {
    auto next = *this;
    std::erase_if(next.members_, [this](const Member& one) { return is_leaving(one.id); });
    next.joining_.clear();
    next.leaving_.clear();
    return next;
}

// REQUIRES: the node is a member
Member& Membership::member(NodeId id) {
    return *std::ranges::find(members_, id, &Member::id);
}

// The members, and in a joint membership then a JointPart for each voter.
std::string Membership::encode() const {
    ByteWriter out;
    out.u64(highest_id_);
    out.u32(static_cast<std::uint32_t>(members_.size()));
    for (const auto& member : members_) {
        out.u64(member.id);
        out.u8(member.is_voter);
        out.text(member.address);
    }
    if (!is_joint()) return out.take();
    for (const NodeId id : voters()) {
        using enum JointPart;
        out.u8(std::to_underlying(is_joining(id) ? joins : is_leaving(id) ? leaves : stays));
    }
    return out.take();
}

Membership Membership::decode(std::string_view bytes) {
    ByteReader in(bytes);
    Membership decoded;
    decoded.highest_id_ = in.u64();
    const auto count = in.count(13);
    if (count > limits::max_members) throw MalformedBytes("there are too many members");
    for (std::size_t i = 0; i < count; ++i) {
        Member member;
        member.id = in.u64();
        member.is_voter = in.flag();
        member.address = in.text();
        if (member.address.size() > limits::max_address_bytes) {
            throw MalformedBytes("an address is too long");
        }
        const auto before = decoded.members_.empty() ? no_node : decoded.members_.back().id;
        if (member.id <= before) throw MalformedBytes("members are not in order of their ids");
        if (member.id > decoded.highest_id_) throw MalformedBytes("a member's id is too high");
        decoded.members_.push_back(std::move(member));
    }
    if (in.at_end()) return decoded;
    const auto voters = decoded.voters();
    for (const NodeId id : voters) {
        switch (static_cast<JointPart>(in.u8())) {
            case JointPart::stays: break;
            case JointPart::joins: decoded.joining_.push_back(id); break;
            case JointPart::leaves: decoded.leaving_.push_back(id); break;
            default: throw MalformedBytes("a voter's part in a change is unknown");
        }
    }
    in.expect_end();
    if (!decoded.is_joint()) throw MalformedBytes("a joint membership changes no voter");
    if (decoded.joining_ == voters || decoded.leaving_ == voters) {
        throw MalformedBytes("a joint membership lacks its old or its new voters");
    }
    return decoded;
}

// ---- changes by the leader (thesis 4.1 to 4.3) -------------------------------------------------

Proposed RaftCore::change_membership(const MembershipChange& change, RollCall& roll_call) {
    auto answer = check_may_propose();
    if (answer.refusal != ProposeError::none) return answer;
    // Otherwise two leaders of different terms could use majorities without a common node.
    if (!committed_own_term()) {
        return {ProposeError::not_ready, "the leader has not committed an entry of its term yet"};
    }
    if (change_is_pending()) {
        return {ProposeError::change_pending, "another change is not committed yet"};
    }
    auto changed = membership().after(change);
    if (!changed) return {ProposeError::invalid, changed.error()};
    // A voter that is far behind could stop the cluster from committing (thesis 4.2.1).
    if (!std::ranges::all_of(change.promoted, [this](NodeId id) { return has_caught_up(id); })) {
        return {ProposeError::unsafe, "the node has not caught up yet"};
    }
    if (changed->voters() != voters_) {
        answer = check_roll_call(change, *changed, roll_call);
        if (answer.refusal != ProposeError::none) return answer;
    }
    append_membership(std::move(*changed));
    answer.index = log_.last_index();
    answer.term = hard_state_.term;
    return answer;
}

// A new membership is valid at once, and only its own quorum can commit another one. So if that
// quorum is dead, the cluster stops for good.
Proposed RaftCore::check_roll_call(const MembershipChange& change, const Membership& changed,
                                   RollCall& roll_call) {
    const auto is_present = [&](NodeId id) { return has_answered(id, roll_call); };
    const bool has_quorum = changed.quorum().is_reached(is_present);
    if (is_open(roll_call)) {
        if (has_quorum && std::ranges::all_of(change.promoted, is_present)) return {};
    } else if (has_quorum || roll_call.term != hard_state_.term) {
        roll_call = call_roll();
    } else {
        auto missing = changed.voters();
        std::erase_if(missing, is_present);
        roll_call = {};
        return {ProposeError::unsafe,
                "no majority would be left, because these nodes do not answer: " +
                    list_of_ids(missing) + "; start them, or remove them first"};
    }
    return {ProposeError::not_ready, "the leader waits for the answers of the other nodes"};
}

RollCall RaftCore::call_roll() {
    for (auto& [id, progress] : peers_) progress.heartbeat_due = true;
    return {hard_state_.term, reads_.next_round(), ticks_ + config_.election_ticks_min};
}

bool RaftCore::is_open(const RollCall& roll_call) const {
    return is_leader() && roll_call.term == hard_state_.term && ticks_ <= roll_call.last_tick;
}

bool RaftCore::has_answered(NodeId id, const RollCall& roll_call) const {
    return roll_call.term == hard_state_.term && has_confirmed(id, roll_call.round);
}

// The second step of joint consensus, which any leader takes: from now on no node can be elected
// without the joint entry, so the old voters can no longer decide alone (paper 6).
// REQUIRES: committed_own_term()
void RaftCore::leave_joint_if_committed() {
    if (!membership().is_joint() || change_is_pending()) return;
    append_membership(membership().after_joint());
}

void RaftCore::append_membership(Membership membership) {
    append_own(EntryKind::membership, Payload(membership.encode()));
    add_membership(log_.last_index(), std::move(membership));
}

bool RaftCore::answers(NodeId id) const {
    if (id == config_.id) return true;
    const auto* progress = peer(id);
    return progress != nullptr && progress->heard_within(config_.election_ticks_min, ticks_);
}

bool RaftCore::has_caught_up(NodeId id) const {
    const auto* progress = peer(id);
    return progress != nullptr && answers(id) && progress->state() == Progress::State::replicate &&
           progress->match() + config_.promote_lag_entries >= log_.last_index();
}

// The new membership is valid at once, committed or not (thesis 4.1).
void RaftCore::add_membership(Index index, Membership membership) {
    memberships_.emplace_back(index, std::move(membership));
    membership_changed();
}

void RaftCore::drop_memberships_from(Index index) {
    bool dropped = false;
    while (memberships_.size() > 1 && memberships_.back().first >= index) {
        memberships_.pop_back();
        dropped = true;
    }
    if (dropped) membership_changed();
}

void RaftCore::membership_changed() {
    voters_ = membership().voters();
    quorum_ = membership().quorum();
    if (!is_leader()) return;
    std::erase_if(peers_,
                  [this](const auto& peer) { return membership().find(peer.first) == nullptr; });
    for (const auto& member : membership().members()) {
        if (member.id == config_.id || peer(member.id) != nullptr) continue;
        peers_.emplace_back(member.id,
                            Progress(log_.last_index() + 1, ticks_, config_.max_inflight_messages,
                                     config_.max_inflight_bytes));
    }
    if (transfer_target_ != no_node && !membership().is_voter(transfer_target_)) {
        transfer_target_ = no_node;
    }
}

// A removed leader leads until its removal is committed, without counting itself (thesis 4.2.2).
void RaftCore::step_down_if_removed() {
    if (change_is_pending() || membership().is_voter(config_.id)) return;
    flush_all();  // sends the commit index
    become_follower(hard_state_.term, no_node);
}

const Membership& RaftCore::membership_at(Index index) const {
    auto at = memberships_.size() - 1;
    while (at > 0 && memberships_[at].first > index) --at;
    return memberships_[at].second;
}

}  // namespace gavel::raft
