#include "consensus/raft/membership.h"

#include <algorithm>

#include "common/base/bytes.h"
#include "consensus/raft/raft_core.h"

namespace gavel::raft {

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

std::optional<Membership> Membership::after(const MembershipChange& change,
                                            std::string& why) const {
    using Kind = MembershipChange::Kind;
    auto changed = *this;
    const auto refuse = [&why](const char* reason) {
        why = reason;
        return std::nullopt;
    };
    if (change.kind == Kind::add_learner) {
        const NodeId id = change.id == no_node ? highest_id_ + 1 : change.id;
        if (find(id) != nullptr) return refuse("the node is a member already");
        if (id <= highest_id_) return refuse("the id was used before");
        if (members_.size() >= limits::max_members) {
            return refuse("the cluster has too many members");
        }
        if (change.address.size() > limits::max_address_bytes) {
            return refuse("the address is too long");
        }
        changed.members_.push_back({id, false, change.address});
        changed.highest_id_ = id;
        return changed;
    }
    const auto found =
        std::find_if(changed.members_.begin(), changed.members_.end(),
                     [&change](const Member& member) { return member.id == change.id; });
    if (found == changed.members_.end()) return refuse("the node is not a member");
    if (change.kind == Kind::set_address) {
        if (change.address.size() > limits::max_address_bytes) {
            return refuse("the address is too long");
        }
        found->address = change.address;
        return changed;
    }
    if (change.kind == Kind::promote) {
        if (found->is_voter) return refuse("the node votes already");
        found->is_voter = true;
        return changed;
    }
    if (found->is_voter && voters().size() == 1) return refuse("the last voter cannot be removed");
    changed.members_.erase(found);
    return changed;
}

std::string Membership::encode() const {
    ByteWriter out;
    out.u64(highest_id_);
    out.u32(static_cast<std::uint32_t>(members_.size()));
    for (const auto& member : members_) {
        out.u64(member.id);
        out.u8(member.is_voter);
        out.text(member.address);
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
    in.expect_end();
    return decoded;
}

// ---- changes by the leader (thesis 4.1, 4.2) ---------------------------------------------------

Proposed RaftCore::change_membership(const MembershipChange& change) {
    auto answer = check_may_propose();
    if (answer.refusal != ProposeError::none) return answer;
    // Otherwise two leaders of different terms could use majorities without a common node.
    if (!committed_own_term()) {
        return {ProposeError::not_ready, "the leader has not committed an entry of its term yet"};
    }
    if (change_is_pending()) {
        return {ProposeError::change_pending, "another change is not committed yet"};
    }
    std::string why;
    auto changed = membership().after(change, why);
    if (!changed) return {ProposeError::invalid, why};
    // A voter that is far behind could stop the cluster from committing (thesis 4.2.1).
    if (change.kind == MembershipChange::Kind::promote && !has_caught_up(change.id)) {
        return {ProposeError::unsafe, "the node has not caught up yet"};
    }
    if (changed->voters() != voters_) {
        why = why_no_majority_answers(*changed);
        if (!why.empty()) return {ProposeError::unsafe, why};
    }
    answer.index = log_.last_index() + 1;
    answer.term = hard_state_.term;
    append_own(EntryKind::membership, Payload(changed->encode()));
    add_membership(answer.index, std::move(*changed));
    return answer;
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

// "" when a majority of the changed membership answers.
std::string RaftCore::why_no_majority_answers(const Membership& changed) const {
    std::string missing;
    std::size_t answering = 0;
    const auto voters = changed.voters();
    for (const auto voter : voters) {
        if (answers(voter)) {
            ++answering;
        } else {
            missing += (missing.empty() ? "" : ", ") + std::to_string(voter);
        }
    }
    if (answering >= majority_of(voters.size())) return {};
    return "no majority would be left, because these nodes do not answer: " + missing +
           "; start them, or remove them first";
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
