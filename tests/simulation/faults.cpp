#include <algorithm>
#include <numeric>
#include <string>
#include <utility>

#include "tests/simulation/simulation.h"

namespace gavel::simulation {

using raft::NodeId;

namespace {

constexpr const char* fault_names[] = {
    "crash",
    "crash of the leader",
    "crash of all",
    "pause",
    "pause of the leader",
    "split",
    "isolation",
    "one-way cut",
    "ring",
    "slow disk",
    "full disk",
    "failed fsync",
    "clock drift",
    "leadership transfer",
    "membership change",
    "crash after a vote",
    "heavy loss",
};

}  // namespace

void Simulation::pause(Node& node) {
    if (node.core == nullptr || node.paused) return;
    node.paused = true;
    trace([&] { return "node " + std::to_string(node.id) + " pauses"; });
    schedule(random_.between(1'000, 2 * profile_.fault_length_us), EventKind::resume,
             static_cast<std::uint32_t>(node.id), node.life);
}

// Most nodes notice the closed connection soon, some late, and some never.
void Simulation::close_connections(const Node& crashed) {
    if (!suspicions_) return;
    for (const auto& other : nodes_) {
        if (other->core == nullptr || suspicions_->chance(10)) continue;
        const auto within_us =
            suspicions_->chance(80) ? profile_.max_delay_us : profile_.fault_length_us;
        schedule(suspicions_->between(1, within_us + 1), EventKind::suspicion,
                 static_cast<std::uint32_t>(other->id), other->life, crashed.id);
    }
}

// Any share of the followers suspects its leader, whether or not that runs.
void Simulation::suspect_falsely() {
    if (healing_) return;
    const auto percent = static_cast<double>(suspicions_->between(10, 100));
    for (const auto& node : nodes_) {
        if (node->core == nullptr || !suspicions_->chance(percent)) continue;
        schedule(suspicions_->between(1, profile_.max_delay_us + 1), EventKind::suspicion,
                 static_cast<std::uint32_t>(node->id), node->life, node->core->leader());
    }
    schedule(suspicions_->between(1, 4 * profile_.fault_us), EventKind::false_suspicion, 0);
}

void Simulation::suspect(Node& node, NodeId leader) {
    if (leader == raft::no_node || leader == node.id || node.core->leader() != leader) return;
    const bool runs = nodes_[leader - 1]->core != nullptr;
    ++statistics_.faults[runs ? "false suspicion" : "closed connection"];
    trace([&] {
        return "node " + std::to_string(node.id) + " suspects node " + std::to_string(leader);
    });
    node.core->suspect_leader(leader);
    schedule_turn(node);
}

void Simulation::schedule_turn(Node& node) {
    if (!node.core->waits_for_turn() || std::exchange(node.has_turn_event, true)) return;
    schedule(suspicions_->between(1, profile_.tick_us), EventKind::turn,
             static_cast<std::uint32_t>(node.id), node.life);
}

void Simulation::inject_fault() {
    const auto& weights = profile_.weights;
    const auto sum = std::accumulate(weights.begin(), weights.end(), 0U);
    if (sum == 0) return;
    auto place = random_.between(1, sum);
    std::size_t chosen = 0;
    while (place > weights[chosen]) place -= weights[chosen++];
    const std::string name = fault_names[chosen];
    ++statistics_.faults[name];
    trace([&] { return "FAULT " + name; });

    auto& node = any_node();
    const auto id = static_cast<std::uint32_t>(node.id);
    const auto length_us = random_.between(1'000, 2 * profile_.fault_length_us);
    const auto all = nodes_.size();
    const auto cut_both = [this](NodeId a, NodeId b) { cut(a, b) = cut(b, a) = true; };
    switch (static_cast<Fault>(chosen)) {
        case Fault::crash: return crash(node, "crash");
        case Fault::crash_of_leader:
            if (auto* leads = leader()) crash(*leads, "crash");
            return;
        case Fault::crash_of_all:
            for (const auto& each : nodes_) crash(*each, "crash of all");
            return;
        case Fault::pause: return pause(node);
        case Fault::pause_of_leader:
            if (auto* leads = leader()) pause(*leads);
            return;
        case Fault::split: {
            std::vector<bool> side;
            for (std::size_t i = 0; i <= all; ++i) side.push_back(random_.chance(50));
            for (NodeId a = 1; a <= all; ++a) {
                for (NodeId b = 1; b <= all; ++b) {
                    if (side[a] != side[b]) cut(a, b) = true;
                }
            }
            break;
        }
        case Fault::isolation:
            for (NodeId other = 1; other <= all; ++other) {
                if (other != node.id) cut_both(node.id, other);
            }
            break;
        case Fault::one_way_cut: {
            const bool in = random_.chance(50);
            const bool whole = random_.chance(60);
            for (NodeId other = 1; other <= all; ++other) {
                if (!whole && random_.chance(60)) continue;
                (in ? cut(other, node.id) : cut(node.id, other)) = true;
            }
            break;
        }
        case Fault::ring:
            for (NodeId a = 1; a <= all; ++a) {
                for (NodeId b = 1; b <= all; ++b) {
                    const auto apart = (a + all - b) % all;
                    if (apart != 1 && apart != all - 1) cut(a, b) = true;
                }
            }
            break;
        case Fault::slow_disk:
            node.disk_slowness = random_.between(5, 50);
            return schedule(length_us, EventKind::disk_heals, id);
        case Fault::full_disk:
            node.disk_full = true;
            return schedule(length_us, EventKind::disk_heals, id);
        case Fault::failed_fsync: return node.storage->fail_next_sync();
        case Fault::clock_drift: {
            constexpr double rates[] = {0.25, 0.5, 0.9, 1.1, 2, 4};
            node.clock_rate = rates[random_.between(0, 5)];
            return;
        }
        case Fault::leadership_transfer:
            if (auto* leads = leader(); leads != nullptr && !leads->paused) {
                leads->core->transfer_leadership(node.id);
                check(*leads);
                pump(*leads);
            }
            return;
        case Fault::membership_change: return change_membership();
        case Fault::crash_after_vote: node.crash_after_vote = true; return;
        case Fault::heavy_loss: loss_percent_ = 30; break;
        case Fault::count_: return;
    }
    schedule(length_us, EventKind::heal, 0);
}

void Simulation::heal_everything() {
    trace([] { return std::string("ALL HEALS"); });
    healing_ = true;
    heal_network();
    for (const auto& node : nodes_) {
        node->clock_rate = 1;
        node->disk_slowness = 1;
        node->disk_full = false;
        node->crash_after_vote = false;
        if (node->paused) {
            handle({now_us_, ++order_, EventKind::resume, static_cast<std::uint32_t>(node->id),
                    node->life, 0});
        }
        if (node->core == nullptr) start(*node);
    }
}

// True when every client has finished a command, and every member follows the leader closely.
bool Simulation::recovered() {
    auto* leads = leader();
    if (leads == nullptr || !leads->core->committed_own_term()) return false;
    if (leads->core->membership().is_joint()) return false;
    for (const bool progressed : progressed_) {
        if (!progressed) return false;
    }
    // The leader has applied all entries that were in an answer.
    if (leads->machine.applied() < floor_) return false;
    const auto near = leads->core->commit_index();
    for (const auto& member : leads->core->membership().members()) {
        const auto& core = nodes_[member.id - 1]->core;
        if (core == nullptr || core->leader() != leads->id) return false;
        if (core->commit_index() + 200 < near || core->applied_index() + 200 < near) return false;
    }
    return true;
}

// Every client must finish a new command while the fault lasts. The other voters are a majority,
// and reach each other. REQUIRES: recovered()
void Simulation::survive_one_way_fault() {
    // A membership change or the end of an earlier fault may still be under way.
    run_until(now_us_ + 2 * profile_.fault_length_us);
    const Node* const leads = leader();
    if (leads == nullptr || leads->core->membership().voters().size() < 3) return;
    const NodeId victim = random_.chance(70) ? leads->id : any_node().id;
    const bool in = random_.chance(50);
    const bool whole = random_.chance(70);
    for (NodeId other = 1; other <= nodes_.size(); ++other) {
        if (whole || random_.chance(50)) (in ? cut(other, victim) : cut(victim, other)) = true;
    }
    ++statistics_.faults["lasting one-way cut"];
    const std::string fault =
        "node " + std::to_string(victim) + (in ? " cannot receive" : " cannot send");
    trace([&] { return "FAULT " + fault; });
    await_commands("none while " + fault);
}

void Simulation::await_commands(const std::string& failure) {
    // The command that a client is waiting for may have been committed already.
    const auto before = acknowledged_;
    const auto has_progressed = [&] {
        return std::equal(before.begin(), before.end(), acknowledged_.begin(),
                          [](auto earlier, auto now) { return now >= earlier + 2; });
    };
    await(has_progressed, failure);
}

// Checks that no acknowledged command is missing.
void Simulation::verify_end() {
    auto* leads = leader();
    for (std::size_t client = 0; client < clients_.size(); ++client) {
        if (leads->machine.last_serial(client) < acknowledged_[client]) {
            throw raft::InvariantBroken("Durability: command " +
                                        std::to_string(acknowledged_[client]) + " of client " +
                                        std::to_string(client) + " was acknowledged, and node " +
                                        std::to_string(leads->id) + " has only " +
                                        std::to_string(leads->machine.last_serial(client)) +
                                        " at entry " + std::to_string(leads->machine.applied()) +
                                        " of " + std::to_string(leads->core->commit_index()));
        }
    }
}

}  // namespace gavel::simulation
