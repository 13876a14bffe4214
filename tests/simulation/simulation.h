#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <queue>
#include <string>
#include <vector>

#include "consensus/raft/raft_core.h"
#include "consensus/raft/raft_invariants.h"
#include "tests/simulation/profile.h"
#include "tests/simulation/sim_storage.h"
#include "tests/simulation/state_machine.h"

namespace gavel::simulation {

struct Statistics {
    std::uint64_t events = 0;
    std::uint64_t simulated_us = 0;
    std::uint64_t messages = 0;
    std::uint64_t lost = 0;
    std::uint64_t duplicated = 0;
    std::uint64_t corrupted = 0;
    std::uint64_t elections_won = 0;
    std::uint64_t writes = 0;
    std::uint64_t retries = 0;
    std::uint64_t reads = 0;
    std::uint64_t snapshots = 0;
    std::uint64_t installs = 0;
    std::uint64_t changes = 0;
    std::uint64_t joint_changes = 0;
    std::map<std::string, std::uint64_t> faults;

    void add(const Statistics& other);
};

// One seed: a cluster of production cores over simulated disks, network and time, with clients, an
// operator and faults. In the first phase faults happen, and no guarantee may be broken. Then all
// faults end, and the cluster must make progress. It must do so again while one node loses its
// messages in one direction, and in some seeds after a node has died while it became a voter. A
// seed always gives the same run.
class Simulation {
  public:
    Simulation(std::uint64_t seed, bool trace);
    ~Simulation();

    // The broken guarantee, or nothing.
    std::optional<std::string> run();
    const Statistics& statistics() const { return statistics_; }

  private:
    enum class EventKind : std::uint8_t {
        tick,
        message,
        disk_done,
        disk_retry,
        apply_done,
        restart,
        resume,
        client_begin,
        client_request,
        client_answer,
        client_timeout,
        fault,
        heal,  // a network fault ends
        disk_heals,
        new_leader_crashes,
        suspicion,  // the value is the suspected node
        turn,
        false_suspicion,
    };
    struct Event {
        std::uint64_t at_us;
        std::uint64_t order;
        EventKind kind;
        std::uint32_t target;  // a node, or a client
        std::uint64_t life;    // of the node: a crash cancels its events; 0: any
        std::uint64_t value;   // the index of a message or request

        bool operator>(const Event& other) const {
            return at_us != other.at_us ? at_us > other.at_us : order > other.order;
        }
    };
    struct Request {
        std::uint32_t client = 0;
        bool is_read = false;
        std::uint64_t serial = 0;
        std::uint64_t attempt = 0;
        raft::Index floor = 0;  // the highest index in any answer before the first attempt
        // The answer:
        bool done = false;
        raft::Index index = 0;
        raft::NodeId hint = raft::no_node;
    };
    struct Client {
        Request request;
        bool busy = false;
        raft::NodeId node = 1;
    };
    struct Node {
        raft::NodeId id = raft::no_node;
        std::unique_ptr<SimStorage> storage;
        std::unique_ptr<raft::RaftCore> core;  // null while it is down
        StateMachine machine;
        std::uint64_t life = 0;
        bool paused = false;
        bool leading = false;
        bool has_turn_event = false;
        std::vector<Event> deferred;
        double clock_rate = 1;
        std::uint64_t disk_slowness = 1;
        bool disk_full = false;
        bool crash_after_vote = false;
        bool disk_busy = false;
        std::optional<raft::PersistBatch> batch_in_write;
        std::optional<raft::SnapshotMeta> snapshotting;
        std::vector<raft::Entry> applying;
        std::map<raft::Index, std::pair<raft::Term, Request>> writes;
        std::map<std::uint64_t, Request> reads;         // by context
        std::multimap<raft::Index, Request> confirmed;  // reads by the index to be applied first
        std::uint64_t contexts = 0;
        std::optional<raft::MembershipChange> wanted_change;  // until the core accepts or refuses
        raft::RollCall roll_call;

        explicit Node(std::size_t clients) : machine(clients) {}
    };

    void schedule(std::uint64_t in_us, EventKind kind, std::uint32_t target, std::uint64_t life = 0,
                  std::uint64_t value = 0);
    void run_until(std::uint64_t end_us);
    void handle(const Event& event);
    void handle_node(const Event& event, Node& node);

    // nodes
    Node& add_node(raft::NodeId id, const raft::Membership& initial);
    void start(Node& node);
    void crash(Node& node, const char* why, bool restarts_soon = false);
    void check(Node& node);
    void pump(Node& node);
    void persist(Node& node);
    void disk_done(Node& node);
    void apply(Node& node, const std::vector<raft::Entry>& entries);
    void maybe_snapshot(Node& node);
    void answer_confirmed(Node& node);
    Node* leader();
    Node& any_node() { return *nodes_[random_.between(0, nodes_.size() - 1)]; }

    // network
    void send(Node& from, raft::Message message);
    void deliver(raft::Message message, std::uint64_t in_us);
    bool& cut(raft::NodeId from, raft::NodeId to) { return cut_[from * max_nodes + to]; }
    void heal_network();

    // clients
    void begin_request(std::uint32_t client);
    void send_request(std::uint32_t client);
    void handle_request(Node& node, Request request);
    void send_answer(const Request& request);
    void handle_answer(const Request& request);
    std::uint64_t store(Request request);

    // faults
    void inject_fault();
    void pause(Node& node);
    void close_connections(const Node& crashed);
    void suspect_falsely();
    void suspect(Node& node, raft::NodeId leader);
    void schedule_turn(Node& node);
    void heal_everything();
    bool recovered();
    void verify_end();
    void survive_one_way_fault();
    // Runs until `done` returns true. If that takes a minute, fails with "Progress: " and
    // `failure`.
    void await(const std::function<bool()>& done, const std::string& failure);
    // Runs until every client has finished a new command.
    void await_commands(const std::string& failure);

    // membership changes
    void change_membership();
    void request_change(Node& node, raft::MembershipChange change);
    void propose_wanted_change(Node& node);
    void change_until_settled(
        const std::function<std::optional<raft::MembershipChange>(const Node& leads)>& next);
    void survive_death_during_promotion();

    template <typename Text>
    void trace(const Text& text) {
        if (trace_) print(text());
    }
    void print(const std::string& line) const;

    static constexpr std::size_t max_nodes = 32;

    const bool trace_;
    raft::Random random_;
    const Profile profile_;
    // Two seeds of five have suspicions. These have random numbers of their own, so that the seeds
    // that once found a bug keep their runs.
    std::optional<raft::Random> suspicions_;
    Statistics statistics_;

    std::uint64_t now_us_ = 0;
    std::uint64_t order_ = 0;
    std::priority_queue<Event, std::vector<Event>, std::greater<>> events_;
    std::vector<raft::Message> messages_;  // on the network
    std::vector<std::uint64_t> free_messages_;
    std::vector<Request> requests_;
    std::vector<std::uint64_t> free_requests_;

    std::vector<std::unique_ptr<Node>> nodes_;  // by id, from 1
    std::unique_ptr<raft::RaftInvariants> invariants_;
    bool cut_[max_nodes * max_nodes] = {};
    double loss_percent_;
    bool healing_ = false;

    std::vector<Client> clients_;
    // The index at which each command took effect, by client and serial: one for all nodes.
    std::vector<std::vector<raft::Index>> effects_;
    std::vector<std::uint64_t> acknowledged_;  // the highest serial, by client
    std::vector<bool> progressed_;             // since all faults ended, by client
    raft::Index floor_ = 0;                    // the highest index in any answer
};

}  // namespace gavel::simulation
