#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "consensus/raft/raft_core.h"

namespace gavel::raft::testing {

// Some cores with reliable disks and a network that delivers messages on request, for step-by-step
// tests.
class Cluster {
  public:
    struct Node {
        std::unique_ptr<RaftCore> core;
        Restored disk;
        std::vector<Entry> applied;
        std::vector<ReadState> reads;
        bool disk_stalls = false;  // writes wait for finish_write()
        std::optional<PersistBatch> batch_in_write;
        std::string snapshot_data;
        std::string staged;
    };

    explicit Cluster(std::size_t nodes, Config config = {});

    RaftCore& operator[](NodeId id) { return *nodes_.at(id).core; }
    Node& node(NodeId id) { return nodes_.at(id); }
    std::deque<Message>& network() { return network_; }

    // Does the work of the core's Ready; messages go to the network.
    void pump(NodeId id);
    void finish_write(NodeId id);
    // Delivers all messages, except those for which `lost` is true.
    void settle();
    std::function<bool(const Message&)> lost;

    void elect(NodeId id);
    void tick(NodeId id, int times = 1);
    void restart(NodeId id);
    void add_empty(NodeId id);
    Proposed propose(NodeId id, const std::string& command);
    // Proposes the change. If it needs a roll call, delivers the messages of that first.
    Proposed change(NodeId id, const MembershipChange& wanted);
    // Makes a snapshot of the applied state of node `id`.
    void compact(NodeId id, std::uint64_t keep_entries = 0);
    std::vector<std::string> commands_applied(NodeId id) const;

  private:
    Config config_;
    std::map<NodeId, Node> nodes_;
    std::deque<Message> network_;
    std::uint64_t seed_ = 1;
};

}  // namespace gavel::raft::testing
