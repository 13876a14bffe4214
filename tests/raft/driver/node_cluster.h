#pragma once

#include <functional>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "consensus/raft/driver/raft_handler.h"
#include "consensus/raft/driver/raft_node.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"

namespace gavel::raft::testing {

// A state machine that stores all commands.
class CommandList : public StateMachine {
  public:
    void apply(const std::vector<LogEntry>& entries) override;
    bool has_room() const override { return !is_full; }
    void restore(std::uint64_t index, const std::string& state) override;
    void make_snapshot(std::uint64_t index, SnapshotMade made) override;
    void owner_changed() override {}
    void withdrawn(std::uint64_t) override { ++withdrawals; }

    const std::vector<std::string>& commands() const { return commands_; }
    bool is_full = false;
    int restores = 0;
    int withdrawals = 0;

  private:
    std::vector<std::string> commands_;
    Index last_index_ = 0;
};

// Complete nodes on one thread, with real files, direct calls of HTTP handlers and a manual clock.
// Node N is at "http://node-N:9001".
class NodeCluster {
  public:
    struct Node {
        NodeSettings settings;
        std::unique_ptr<Host> host;
        std::unique_ptr<CommandList> machine;
        std::unique_ptr<RaftNode> node;
        std::unique_ptr<RaftHandler> handler;
        std::vector<std::string> fatal;
        std::string removed;

        bool leads() const {
            return node->driver() != nullptr && node->driver()->core().role() == Role::leader;
        }
    };

    // The random numbers are the same in each run, so that a rare split vote cannot fail a test.
    // Clusters with equal seeds have equal ids.
    explicit NodeCluster(std::size_t nodes, std::uint64_t seed = 1);

    // Settings that a test may change before start().
    NodeSettings& settings(NodeId id) { return settings_[id]; }
    Node& start(NodeId id);
    void stop(NodeId id) { nodes_.erase(id); }
    void start_all();
    // A node without peers, which others can join.
    Node& start_alone(NodeId id);
    // Starts an empty node that joins the cluster of `member`, and waits until it has joined.
    Node& join(NodeId id, NodeId member);
    Node& operator[](NodeId id) { return *nodes_.at(id); }
    bool runs(NodeId id) const { return nodes_.count(id) > 0; }
    void wipe(NodeId id);
    std::string folder(NodeId id) const;

    // Drops all requests and answers from one node to the other.
    void cut(NodeId from, NodeId to) { cuts_.insert({from, to}); }
    void isolate(NodeId id);
    // Drops all requests to this node. Its own requests and their answers pass.
    void block_port(NodeId id) { blocked_.insert(id); }
    void heal() {
        cuts_.clear();
        blocked_.clear();
    }

    // Advances the clock until the condition holds; fails the test after a minute.
    void run_until(const std::function<bool()>& condition);
    void run_ms(std::int64_t ms);
    // Waits for a leader that a majority follows.
    NodeId wait_for_leader();
    // Proposes a command at the leader.
    void propose(const std::string& command);
    void wait_for_commands(const std::vector<std::string>& commands);

    std::shared_ptr<const gavel::testing::RecordedAnswer> ask(
        NodeId id, std::string method, std::string target, std::string body = {},
        Headers headers = {{caller_header, "house"}});
    gavel::testing::ManualScheduler scheduler;

  private:
    void settle_without_peers(NodeId id);
    class Link;
    class NodeHost;

    gavel::testing::TemporaryDirectory directory_;
    std::map<NodeId, NodeSettings> settings_;
    std::map<NodeId, std::unique_ptr<Node>> nodes_;
    std::set<std::pair<NodeId, NodeId>> cuts_;
    std::set<NodeId> blocked_;
    std::mt19937_64 random_;
};

}  // namespace gavel::raft::testing
