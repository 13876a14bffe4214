#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

namespace gavel {

// What one process knows about the nodes of a cluster: which of them leads, and which are silent.
// All its ClusterServiceClients for that cluster share the view. Nodes are numbered as in those
// clients.
//
// A node that has lost its power or its network closes no connection, so a caller would wait for it
// until the time limit. Therefore the view asks all nodes for their state while an answer is
// overdue. Loop thread only.
class ClusterView {
  public:
    enum class Kind : std::uint8_t {
        with_leader,  // the auction service; its nodes are asked for `GET /raft/status`
        equal_nodes,  // the coordinators; any node that answers `GET /livez` can do the work
    };
    struct Leader {
        std::size_t node = 0;  // a guess unless is_known
        bool is_known = false;
    };

    // `nodes` are clients of its own, so that its questions do not wait behind other requests. A
    // view without them only remembers the leader.
    ClusterView(Scheduler& scheduler, Kind kind, std::vector<std::unique_ptr<ServiceClient>> nodes);

    Leader& leader() { return leader_; }

    // Asks each node that has no open question. Does nothing shortly after the previous round.
    void ask();
    // A request to this node has failed without a response.
    void note_failure(std::size_t node);
    // True if the node has recently failed to answer.
    bool is_silent(std::size_t node) const;
    // Another node has named this one as the leader. It becomes leader(), unless it has not
    // answered since its last failure: the fault may be between it and this process only. The view
    // then asks it again.
    void follow(std::size_t named);
    // The node at which an overdue call to `node` should be repeated. Nothing while that node may
    // still be working on it, or no other one could.
    std::optional<std::size_t> replacement_for(std::size_t node, bool is_read);

  private:
    struct Report {
        std::int64_t at_us = 0;
        bool has_answered = false;
        bool leads = false;
        bool knows_leader = false;
        std::uint64_t term = 0;
    };
    struct Node {
        std::unique_ptr<ServiceClient> client;
        std::optional<std::int64_t> asked_us;  // of the open question
        std::optional<Report> report;
    };

    void ask(std::size_t node);
    void take_answer(std::size_t node, const ServiceResult& result);
    // Null if the last report is too old.
    const Report* recent_report(std::size_t node) const;
    // The node that leads in the highest term that any node has reported.
    std::optional<std::size_t> reported_leader() const;
    // A node that answers, and forwards calls to a leader.
    std::optional<std::size_t> forwarding_node() const;

    Scheduler& scheduler_;
    const Kind kind_;
    std::vector<Node> nodes_;
    Leader leader_;
    // The follower to which calls were last moved. They leave it as soon as a leader answers.
    std::optional<std::size_t> detour_;
    std::int64_t next_round_us_ = 0;
    Lifetime lifetime_;
};

}  // namespace gavel
