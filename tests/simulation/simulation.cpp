#include "tests/simulation/simulation.h"

#include <algorithm>
#include <cstdio>
#include <stdexcept>

#include "consensus/raft/message.h"
#include "tests/simulation/describe.h"
#include "tests/simulation/planted_mutant.h"

namespace gavel::simulation {

using raft::Index;
using raft::Message;
using raft::NodeId;

namespace {

constexpr std::uint64_t second_us = 1'000'000;
// A normal run needs a few percent of this.
constexpr std::uint64_t max_events = 2'000'000;

[[noreturn]] void fail(const std::string& what) {
    throw raft::InvariantBroken(what);
}

}  // namespace

void Statistics::add(const Statistics& other) {
    events += other.events;
    simulated_us += other.simulated_us;
    messages += other.messages;
    lost += other.lost;
    duplicated += other.duplicated;
    corrupted += other.corrupted;
    elections_won += other.elections_won;
    writes += other.writes;
    retries += other.retries;
    reads += other.reads;
    snapshots += other.snapshots;
    installs += other.installs;
    changes += other.changes;
    joint_changes += other.joint_changes;
    for (const auto& [kind, count] : other.faults) faults[kind] += count;
}

Simulation::Simulation(std::uint64_t seed, bool trace)
    : trace_(trace),
      random_(seed * 0x9e3779b97f4a7c15U + 1),
      profile_(random_, seed % 4 == 3),
      loss_percent_(profile_.loss_percent),
      clients_(profile_.clients),
      effects_(profile_.clients),
      acknowledged_(profile_.clients),
      progressed_(profile_.clients) {
    invariants_ =
        std::make_unique<raft::RaftInvariants>([this](NodeId node, const raft::LogPosition& entry) {
            return nodes_[node - 1]->storage->on_disk(entry);
        });
    std::vector<raft::Member> members;
    for (NodeId id = 1; id <= profile_.nodes; ++id) {
        members.push_back({id, id + profile_.learners <= profile_.nodes, ""});
    }
    const auto initial = raft::Membership::of(members);
    for (const auto& member : members) start(add_node(member.id, initial));
    for (std::uint32_t client = 0; client < clients_.size(); ++client) {
        schedule(random_.between(0, profile_.think_us), EventKind::client_begin, client);
    }
    schedule(profile_.fault_us, EventKind::fault, 0);
    if (seed % 5 < 3) return;
    suspicions_.emplace(seed);
    schedule(profile_.fault_us, EventKind::false_suspicion, 0);
}

Simulation::~Simulation() = default;

std::optional<std::string> Simulation::run() {
    try {
        run_until(profile_.duration_us);
        heal_everything();
        await([this] { return recovered(); }, "the cluster makes none after the end of all faults");
        verify_end();
        survive_one_way_fault();
        if (profile_.learners > 0) survive_death_during_promotion();
    } catch (const std::exception& error) {
        statistics_.simulated_us = now_us_;
        trace([&] { return "FAILED: " + std::string(error.what()); });
        return "at " + std::to_string(now_us_ / 1'000) + " ms: " + error.what();
    }
    statistics_.simulated_us = now_us_;
    return std::nullopt;
}

void Simulation::print(const std::string& line) const {
    std::printf("%10.3f ms  %s\n", static_cast<double>(now_us_) / 1'000, line.c_str());
}

// ---- time --------------------------------------------------------------------------------------

void Simulation::schedule(std::uint64_t in_us, EventKind kind, std::uint32_t target,
                          std::uint64_t life, std::uint64_t value) {
    events_.push({now_us_ + in_us, ++order_, kind, target, life, value});
}

void Simulation::run_until(std::uint64_t end_us) {
    while (!events_.empty() && events_.top().at_us <= end_us) {
        const auto event = events_.top();
        events_.pop();
        now_us_ = event.at_us;
        if (++statistics_.events > max_events)
            fail("Progress: the number of messages does not stop growing");
        handle(event);
    }
    now_us_ = end_us;
}

void Simulation::await(const std::function<bool()>& done, const std::string& failure) {
    const auto deadline_us = now_us_ + 60 * second_us;
    while (!done()) {
        if (now_us_ >= deadline_us) fail("Progress: " + failure);
        run_until(now_us_ + second_us / 4);
    }
}

void Simulation::handle(const Event& event) {
    switch (event.kind) {
        case EventKind::client_begin: return begin_request(event.target);
        case EventKind::client_answer: {
            const auto request = requests_[event.value];
            free_requests_.push_back(event.value);
            return handle_answer(request);
        }
        case EventKind::client_timeout: {
            auto& client = clients_[event.target];
            if (!client.busy || client.request.attempt != event.value) return;
            client.node = any_node().id;
            ++statistics_.retries;
            return send_request(event.target);
        }
        case EventKind::fault:
            if (healing_) return;
            inject_fault();
            return schedule(random_.between(1, 2 * profile_.fault_us), EventKind::fault, 0);
        case EventKind::false_suspicion: return suspect_falsely();
        case EventKind::heal: return heal_network();
        case EventKind::restart: {
            auto& node = *nodes_[event.target - 1];
            if (node.core == nullptr && event.life == node.life) start(node);
            return;
        }
        case EventKind::resume: {
            auto& node = *nodes_[event.target - 1];
            if (!node.paused || event.life != node.life) return;
            node.paused = false;
            trace([&] { return "node " + std::to_string(node.id) + " continues"; });
            // The events during the pause are handled in random order.
            auto deferred = std::exchange(node.deferred, {});
            while (!deferred.empty()) {
                const auto at = random_.between(0, deferred.size() - 1);
                auto next = deferred[at];
                deferred.erase(deferred.begin() + static_cast<std::ptrdiff_t>(at));
                next.at_us = now_us_;
                next.order = ++order_;
                events_.push(next);
            }
            return;
        }
        case EventKind::disk_heals: {
            auto& node = *nodes_[event.target - 1];
            node.disk_slowness = 1;
            node.disk_full = false;
            return;
        }
        case EventKind::new_leader_crashes: {
            auto& node = *nodes_[event.target - 1];
            if (event.life == node.life) crash(node, "crash of a new leader", true);
            return;
        }
        default: break;
    }
    auto& node = *nodes_[event.target - 1];
    const bool of_this_life = event.life == 0 || event.life == node.life;
    if (node.core != nullptr && node.paused && of_this_life) {
        if (event.kind != EventKind::tick || node.deferred.empty() ||
            node.deferred.front().kind != EventKind::tick) {
            if (event.kind == EventKind::tick) {
                node.deferred.insert(node.deferred.begin(), event);
            } else {
                node.deferred.push_back(event);
            }
        }
        return;
    }
    handle_node(event, node);
}

void Simulation::handle_node(const Event& event, Node& node) {
    const bool alive = node.core != nullptr && (event.life == 0 || event.life == node.life);
    switch (event.kind) {
        case EventKind::message: {
            auto message = std::move(messages_[event.value]);
            free_messages_.push_back(event.value);
            if (!alive) return;
            trace([&] { return "  got   " + describe(message); });
            node.core->step(std::move(message));
            break;
        }
        case EventKind::client_request: {
            const auto request = requests_[event.value];
            free_requests_.push_back(event.value);
            if (!alive) return;
            handle_request(node, request);
            break;
        }
        case EventKind::tick: {
            if (!alive) return;
            node.core->tick();
            node.core->send_deferred();
            const auto tick_us = static_cast<double>(profile_.tick_us) / node.clock_rate;
            schedule(static_cast<std::uint64_t>(tick_us), EventKind::tick, event.target, node.life);
            break;
        }
        case EventKind::suspicion:
            if (!alive) return;
            suspect(node, event.value);
            break;
        case EventKind::turn:
            if (!alive) return;
            node.has_turn_event = false;
            node.core->pass_turn();
            schedule_turn(node);
            break;
        case EventKind::disk_retry:
            if (!alive) return;
            persist(node);
            break;
        case EventKind::disk_done:
            if (!alive) return;
            disk_done(node);
            break;
        case EventKind::apply_done: {
            if (!alive) return;
            const auto entries = std::exchange(node.applying, {});
            apply(node, entries);
            break;
        }
        default: return;
    }
    if (node.core == nullptr) return;
    check(node);
    propose_wanted_change(node);
    pump(node);
}

// ---- nodes -----------------------------------------------------------------------------------

Simulation::Node& Simulation::add_node(NodeId id, const raft::Membership& initial) {
    auto node = std::make_unique<Node>(profile_.clients);
    node->id = id;
    node->storage = std::make_unique<SimStorage>(initial);
    nodes_.push_back(std::move(node));
    return *nodes_.back();
}

void Simulation::start(Node& node) {
    auto config = profile_.config;
    config.id = node.id;
    ++node.life;
    node.core = std::make_unique<raft::RaftCore>(config, node.storage->load(), random_.next());
    node.machine = StateMachine(profile_.clients);
    if (node.core->snapshot().last.index > 0) {
        node.machine.restore(node.storage->snapshot_data());
    }
    node.leading = node.has_turn_event = false;
    trace([&] {
        return "node " + std::to_string(node.id) + " starts: term " +
               std::to_string(node.core->term()) + " vote " + std::to_string(node.core->vote()) +
               " log " + describe(node.core->log().base()) + ".." +
               describe(node.core->log().last());
    });
    invariants_->restarted(*node.core);
    schedule(random_.between(1, profile_.tick_us), EventKind::tick,
             static_cast<std::uint32_t>(node.id), node.life);
}

void Simulation::crash(Node& node, const char* why, bool restarts_soon) {
    if (node.core == nullptr) return;
    trace([&] { return "node " + std::to_string(node.id) + " ends: " + why; });
    node.core.reset();
    close_connections(node);
    ++node.life;
    node.paused = false;
    // The events for it are lost; handle() frees the places of those that are still scheduled.
    for (const auto& event : node.deferred) {
        if (event.kind == EventKind::message) free_messages_.push_back(event.value);
        if (event.kind == EventKind::client_request) free_requests_.push_back(event.value);
    }
    node.deferred.clear();
    node.storage->crash(random_);
    node.disk_busy = false;
    node.batch_in_write.reset();
    node.snapshotting.reset();
    node.applying.clear();
    node.writes.clear();
    node.reads.clear();
    node.confirmed.clear();
    node.wanted_change.reset();
    const auto in_us = healing_ || restarts_soon ? random_.between(500, 5'000)
                                                 : random_.between(1'000, profile_.fault_length_us);
    schedule(in_us, EventKind::restart, static_cast<std::uint32_t>(node.id), node.life);
}

void Simulation::check(Node& node) {
    const bool leads = node.core->role() == raft::Role::leader;
    if (leads && !node.leading) {
        ++statistics_.elections_won;
        trace([&] {
            return "node " + std::to_string(node.id) + " leads in term " +
                   std::to_string(node.core->term());
        });
        if (profile_.new_leaders_crash && !healing_) {
            schedule(random_.between(1, 2 * profile_.max_delay_us), EventKind::new_leader_crashes,
                     static_cast<std::uint32_t>(node.id), node.life);
        }
    }
    node.leading = leads;
    invariants_->check(*node.core);
}

// The driver's loop (docs/contributors/consensus.md).
void Simulation::pump(Node& node) {
    while (node.core != nullptr && node.core->has_ready()) {
        auto ready = node.core->take_ready();
        for (auto& message : ready.messages) send(node, std::move(message));
        for (const auto& read : ready.reads) {
            const auto found = node.reads.find(read.context);
            if (found == node.reads.end()) continue;
            if (read.confirmed) node.confirmed.emplace(read.index, found->second);
            node.reads.erase(found);
        }
        if (ready.restore) {
            ++statistics_.installs;
            trace([&] {
                return "node " + std::to_string(node.id) + " installs the snapshot of " +
                       describe(ready.restore->last);
            });
            node.machine.restore(node.storage->snapshot_data());
            node.core->applied(ready.restore->last.index);
            invariants_->applied(node.id, node.machine.applied(), node.machine.hash());
            node.writes.clear();
        }
        if (ready.persist) {
            node.batch_in_write = std::move(ready.persist);
            if (!node.disk_busy) persist(node);
        }
        if (!ready.committed.empty()) {
            if (profile_.apply_us == 0) {
                apply(node, ready.committed);
            } else {
                node.applying = std::move(ready.committed);
                schedule(random_.between(1, profile_.apply_us), EventKind::apply_done,
                         static_cast<std::uint32_t>(node.id), node.life);
            }
        }
        answer_confirmed(node);
        if (node.core != nullptr) check(node);
    }
    if (node.core != nullptr) maybe_snapshot(node);
}

void Simulation::persist(Node& node) {
    const auto id = static_cast<std::uint32_t>(node.id);
    if (node.disk_full) {
        return schedule(20'000, EventKind::disk_retry, id, node.life);
    }
    node.disk_busy = true;
    node.storage->write(*node.batch_in_write);
    schedule(random_.between(profile_.disk_us / 2, profile_.disk_us * 2) * node.disk_slowness,
             EventKind::disk_done, id, node.life);
}

void Simulation::disk_done(Node& node) {
    if (node.storage->sync() == raft::RaftStorage::Result::failed) {
        trace([&] { return "node " + std::to_string(node.id) + ": an fsync fails"; });
        if (!mutated("retry_failed_fsync")) return crash(node, "an fsync failed");
        node.storage->sync();
    }
    node.disk_busy = false;
    if (node.snapshotting) {
        const auto meta = *std::exchange(node.snapshotting, std::nullopt);
        node.core->compact(meta, profile_.keep_entries);
        node.storage->drop_snapshots_before(node.core->oldest_snapshot_in_use());
        ++statistics_.snapshots;
        if (node.batch_in_write) persist(node);
        return;
    }
    auto batch = std::exchange(node.batch_in_write, std::nullopt);
    node.core->made_durable();
    for (auto& message : batch->then_send) send(node, std::move(message));
    if (node.crash_after_vote && batch->hard_state) {
        node.crash_after_vote = false;
        // The next batch may have reached the disk or not.
        pump(node);
        if (node.core != nullptr) crash(node, "crash after a vote", true);
    }
}

void Simulation::apply(Node& node, const std::vector<raft::Entry>& entries) {
    for (const auto& entry : entries) {
        const auto outcome = node.machine.apply(entry);
        invariants_->applied(node.id, entry.index, node.machine.hash());
        if (outcome.took_effect) {
            const auto command = Command::decode(entry.payload.view());
            auto& effects = effects_[command.client];
            if (effects.size() <= command.serial) effects.resize(command.serial + 1);
            auto& effect = effects[command.serial];
            if (effect == 0) effect = entry.index;
            if (effect != entry.index) {
                fail("Exactly once: command " + std::to_string(command.serial) + " of client " +
                     std::to_string(command.client) + " took effect at " + std::to_string(effect) +
                     " and at " + std::to_string(entry.index));
            }
        }
        const auto waiting = node.writes.find(entry.index);
        if (waiting == node.writes.end()) continue;
        auto& [term, request] = waiting->second;
        request.done = term == entry.term;
        request.index = outcome.index;
        send_answer(request);
        node.writes.erase(waiting);
    }
    node.core->applied(entries.back().index);
    answer_confirmed(node);
}

void Simulation::maybe_snapshot(Node& node) {
    if (node.disk_busy || node.batch_in_write || node.disk_full || !node.applying.empty()) return;
    const auto index = node.machine.applied();
    const auto& core = *node.core;
    if (index < core.snapshot().last.index + profile_.snapshot_entries) return;
    if (index > core.log().durable_index() || index != core.applied_index()) return;
    auto data = node.machine.snapshot(profile_.snapshot_padding_bytes);
    raft::SnapshotMeta meta;
    meta.last = {index, *core.log().term_at(index)};
    meta.membership = core.membership_at(index);
    meta.size_bytes = data.size();
    meta.crc = raft::crc32(data);
    node.snapshotting = meta;
    node.storage->write_snapshot(meta, std::move(data));
    node.disk_busy = true;
    schedule(random_.between(profile_.disk_us, profile_.disk_us * 4) * node.disk_slowness,
             EventKind::disk_done, static_cast<std::uint32_t>(node.id), node.life);
}

void Simulation::answer_confirmed(Node& node) {
    while (!node.confirmed.empty() && node.confirmed.begin()->first <= node.machine.applied()) {
        auto request = node.confirmed.begin()->second;
        node.confirmed.erase(node.confirmed.begin());
        request.done = true;
        request.index = node.machine.applied();
        send_answer(request);
    }
}

Simulation::Node* Simulation::leader() {
    Node* found = nullptr;
    for (const auto& node : nodes_) {
        if (node->core == nullptr || node->core->role() != raft::Role::leader) continue;
        if (found == nullptr || found->core->term() < node->core->term()) found = node.get();
    }
    return found;
}

// ---- network -----------------------------------------------------------------------------------

void Simulation::send(Node& from, Message message) {
    if (message.type == raft::MessageType::snapshot_request) {
        message.data = from.storage->read_snapshot(message.snapshot->last.index, message.offset,
                                                   message.chunk_bytes);
        if (message.data.size() != message.chunk_bytes) {
            if (from.core != nullptr) from.core->snapshot_unavailable(message.to);
            return;
        }
    }
    ++statistics_.messages;
    if (message.to > nodes_.size()) return;
    trace([&] { return "send    " + describe(message); });
    if (cut(from.id, message.to) || random_.chance(loss_percent_)) {
        ++statistics_.lost;
        trace([&] { return "  lost  " + describe(message); });
        return;
    }
    if (profile_.corrupt_percent > 0) {
        auto bytes = raft::encode_message(message);
        const bool corrupt = !healing_ && random_.chance(profile_.corrupt_percent);
        if (corrupt) {
            char& hit = bytes[random_.between(0, bytes.size() - 1)];
            hit = static_cast<char>(static_cast<unsigned char>(hit) ^ random_.between(1, 255));
            ++statistics_.corrupted;
        }
        try {
            message = raft::decode_message(bytes);
            if (corrupt) fail("a corrupted message was accepted");
        } catch (const MalformedBytes&) {
            if (!corrupt) throw;
            return;
        }
    }
    if (!healing_ && random_.chance(profile_.duplicate_percent)) {
        ++statistics_.duplicated;
        deliver(message, random_.between(profile_.min_delay_us, profile_.max_late_us));
    }
    deliver(std::move(message), random_.between(profile_.min_delay_us, profile_.max_delay_us));
}

void Simulation::deliver(Message message, std::uint64_t in_us) {
    const auto to = static_cast<std::uint32_t>(message.to);
    if (free_messages_.empty()) {
        free_messages_.push_back(messages_.size());
        messages_.emplace_back();
    }
    const auto place = free_messages_.back();
    free_messages_.pop_back();
    messages_[place] = std::move(message);
    schedule(in_us, EventKind::message, to, 0, place);
}

void Simulation::heal_network() {
    std::fill(std::begin(cut_), std::end(cut_), false);
    loss_percent_ = healing_ ? 0 : profile_.loss_percent;
    trace([] { return std::string("the network heals"); });
}

// ---- clients -----------------------------------------------------------------------------------

std::uint64_t Simulation::store(Request request) {
    if (free_requests_.empty()) {
        free_requests_.push_back(requests_.size());
        requests_.emplace_back();
    }
    const auto place = free_requests_.back();
    free_requests_.pop_back();
    requests_[place] = request;
    return place;
}

void Simulation::begin_request(std::uint32_t number) {
    auto& client = clients_[number];
    client.busy = true;
    auto& request = client.request;
    request.client = number;
    request.is_read = random_.chance(profile_.read_percent);
    if (request.is_read) {
        client.node = any_node().id;
    } else {
        ++request.serial;
    }
    request.floor = floor_;
    send_request(number);
}

void Simulation::send_request(std::uint32_t number) {
    auto& client = clients_[number];
    ++client.request.attempt;
    auto request = client.request;
    request.done = false;
    request.index = 0;
    schedule(random_.between(profile_.min_delay_us, profile_.max_delay_us),
             EventKind::client_request, static_cast<std::uint32_t>(client.node), 0, store(request));
    schedule(random_.between(second_us / 4, second_us / 2), EventKind::client_timeout, number, 0,
             request.attempt);
}

void Simulation::handle_request(Node& node, Request request) {
    auto& core = *node.core;
    request.hint = core.leader();
    if (request.is_read) {
        const auto context = ++node.contexts;
        node.reads[context] = request;
        if (core.read(context).refusal != raft::ProposeError::none) {
            node.reads.erase(context);
            send_answer(request);
        }
        return;
    }
    const auto proposed =
        core.propose(Command{request.client, request.serial}.encode(profile_.padding_bytes));
    if (proposed.refusal != raft::ProposeError::none) return send_answer(request);
    trace([&] {
        return "client " + std::to_string(request.client) + " command " +
               std::to_string(request.serial) + " at node " + std::to_string(node.id) +
               " becomes entry " + std::to_string(proposed.index);
    });
    node.writes[proposed.index] = {proposed.term, request};
}

void Simulation::send_answer(const Request& request) {
    if (random_.chance(loss_percent_)) return;
    schedule(random_.between(profile_.min_delay_us, profile_.max_delay_us),
             EventKind::client_answer, request.client, 0, store(request));
}

void Simulation::handle_answer(const Request& request) {
    auto& client = clients_[request.client];
    if (request.done && request.is_read) {
        // A read includes all entries that were in an answer before it started.
        ++statistics_.reads;
        if (request.index < request.floor) {
            fail("Linearizability: a read of client " + std::to_string(request.client) +
                 " returned entry " + std::to_string(request.index) +
                 " after an answer with entry " + std::to_string(request.floor));
        }
    }
    if (request.done && !request.is_read) {
        const auto& effects = effects_[request.client];
        if (request.serial >= effects.size() || effects[request.serial] == 0) {
            fail("Durability: a command was acknowledged and never took effect");
        }
        if (request.index < effects[request.serial]) {
            fail("Linearizability: a command has an index before the one of its effect");
        }
        if (effects[request.serial] <= request.floor) {
            fail("Linearizability: a command took effect before its client sent it");
        }
        acknowledged_[request.client] = std::max(acknowledged_[request.client], request.serial);
        progressed_[request.client] = healing_;
    }
    if (request.done) floor_ = std::max(floor_, request.index);
    if (!client.busy || request.attempt != client.request.attempt) return;
    if (!request.done) {
        if (request.hint != raft::no_node && request.hint <= nodes_.size()) {
            client.node = request.hint;
        } else {
            client.node = any_node().id;
        }
        return schedule(random_.between(5'000, 50'000), EventKind::client_timeout, request.client,
                        0, request.attempt);
    }
    client.busy = false;
    if (!request.is_read) ++statistics_.writes;
    schedule(random_.between(1, 2 * profile_.think_us), EventKind::client_begin, request.client);
}

}  // namespace gavel::simulation
