// The operator of the Raft simulation, who adds, promotes and removes nodes.

#include <algorithm>
#include <string>
#include <utility>

#include "tests/simulation/simulation.h"

namespace gavel::simulation {

using raft::MembershipChange;
using raft::NodeId;
using Change = MembershipChange::Kind;

namespace {

std::string describe_voters(const raft::Membership& membership) {
    std::string text;
    const raft::Quorum quorum = membership.quorum();
    for (const auto& voters : quorum.groups()) {
        text += text.empty() ? "voters" : " and";
        for (const NodeId id : voters) text += " " + std::to_string(id);
    }
    return text;
}

}  // namespace

// Requests a random change, at any node that considers itself the leader.
void Simulation::change_membership() {
    std::vector<Node*> leaders;
    for (const auto& node : nodes_) {
        if (node->core != nullptr && !node->paused && node->core->role() == raft::Role::leader) {
            leaders.push_back(node.get());
        }
    }
    if (leaders.empty()) return;
    auto& node = *leaders[random_.between(0, leaders.size() - 1)];
    if (node.wanted_change) return;
    const auto& members = node.core->membership().members();
    const auto voters = node.core->membership().voters().size();

    MembershipChange change;
    const auto& member = members[random_.between(0, members.size() - 1)];
    if (!member.is_voter && random_.chance(80)) {
        change = {.kind = Change::promote, .promoted = {member.id}};
    } else if (random_.chance(voters > 4 ? 70 : 35) && (voters > 2 || !member.is_voter)) {
        // A node that is alone drops its log, and only the real driver then makes a snapshot.
        if (members.size() == 2) return;
        change = {Change::remove, member.id};
    } else {
        if (nodes_.size() + 3 >= max_nodes || members.size() > 7) return;
        return request_change(node, {Change::add_learner});
    }
    for (const auto& other : members) {
        const bool is_ready = !other.is_voter && node.core->has_caught_up(other.id);
        if (is_ready && other.id != member.id && random_.chance(70)) {
            change.promoted.push_back(other.id);
        }
    }
    request_change(node, std::move(change));
}

void Simulation::request_change(Node& node, MembershipChange change) {
    node.wanted_change = std::move(change);
    node.roll_call = {};
    propose_wanted_change(node);
    pump(node);
}

void Simulation::propose_wanted_change(Node& node) {
    if (!node.wanted_change) return;
    const bool adds = node.wanted_change->kind == Change::add_learner;
    if (adds) node.wanted_change->id = nodes_.size() + 1;
    const auto proposed = node.core->change_membership(*node.wanted_change, node.roll_call);
    if (proposed.refusal == raft::ProposeError::not_ready && !adds) return;
    node.wanted_change.reset();
    if (proposed.refusal != raft::ProposeError::none) return;
    const auto& membership = node.core->membership();
    ++statistics_.changes;
    if (membership.is_joint()) ++statistics_.joint_changes;
    trace([&] {
        return "node " + std::to_string(node.id) + " changes to " +
               std::to_string(membership.members().size()) + " members, " +
               describe_voters(membership) + ", with entry " + std::to_string(proposed.index);
    });
    if (adds) start(add_node(nodes_.size() + 1, {}));
    check(node);
}

// Requests the changes that `next` returns, until it returns none for a committed membership.
void Simulation::change_until_settled(
    const std::function<std::optional<MembershipChange>(const Node& leads)>& next) {
    const auto is_settled = [&] {
        Node* const leads = leader();
        if (leads == nullptr || leads->wanted_change) return false;
        const auto& core = *leads->core;
        if (!core.committed_own_term() ||
            core.membership_at(core.commit_index()) != core.membership()) {
            return false;
        }
        const auto change = next(*leads);
        if (change) request_change(*leads, *change);
        return !change;
    };
    await(is_settled, "a membership change does not end");
}

// Two learners are promoted, and one of them dies for good at a random moment. The cluster must go
// on, also if it had a single voter. A node that was dead before the request must get no vote.
void Simulation::survive_death_during_promotion() {
    heal_network();
    const NodeId first_new = nodes_.size() + 1;
    const bool shrinks = random_.chance(50);
    std::vector<NodeId> learners;
    change_until_settled([&](const Node& leads) -> std::optional<MembershipChange> {
        learners.clear();
        NodeId other = raft::no_node;
        for (const auto& member : leads.core->membership().members()) {
            if (member.id >= first_new) learners.push_back(member.id);
            if (member.id < first_new && member.id != leads.id) other = member.id;
        }
        if (learners.size() < 2 && nodes_.size() + 1 < max_nodes) return {{Change::add_learner}};
        if (shrinks && other != raft::no_node) return {{Change::remove, other}};
        return std::nullopt;
    });
    if (learners.size() < 2) return;
    const auto is_ready = [this](NodeId id) {
        return leader() != nullptr && leader()->core->has_caught_up(id);
    };
    // With a window of one entry, a single voter can stay ahead of its learners for good.
    for (int step = 0; !std::ranges::all_of(learners, is_ready); ++step) {
        if (step == 200) return;
        run_until(now_us_ + profile_.tick_us);
    }

    Node& victim = *nodes_[learners[random_.between(0, 1)] - 1];
    const bool dies_first = random_.chance(25);
    const auto kill = [&] {
        crash(victim, "death during its promotion");
        ++victim.life;  // cancels the restart
    };
    ++statistics_.faults["death during a promotion"];
    if (dies_first) kill();
    request_change(*leader(), {.kind = Change::promote, .promoted = learners});
    run_until(now_us_ + random_.between(0, 4 * (profile_.max_delay_us + profile_.disk_us)));
    kill();

    const std::string name = "node " + std::to_string(victim.id);
    await_commands("none after " + name + " has died during its promotion");
    change_until_settled([](const Node&) { return std::nullopt; });
    if (dies_first && leader()->core->membership().is_voter(victim.id)) {
        throw raft::InvariantBroken("a dead node gets no vote: " + name + " was promoted");
    }
}

}  // namespace gavel::simulation
