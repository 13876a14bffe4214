#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/http/routing/request_tasks.h"
#include "common/runtime/task.h"
#include "consensus/raft/driver/raft_node.h"

namespace gavel::compatibility {

// The way in which release 0.1 adds a node to a cluster: the node starts with RAFT_JOIN=1, its own
// RAFT_NODE_ID and the others in RAFT_PEERS, and waits until an operator sends `POST /raft/members
// {id, url}` to a member. This class decorates that route, and translates the request into the
// one that a node with JOIN sends. Loop thread only; borrows the host and the node.
class NamedMembers {
  public:
    NamedMembers(Host& host, JSONRequestHandler& node, raft::NodeSettings settings);

    // Calls `start_node` once this node is a member of a cluster. If it started earlier, it would
    // found a new cluster with RAFT_PEERS, or be refused by those peers.
    void start_when_added(std::function<void()> start_node);

  private:
    std::unique_ptr<ServiceClient> connect(const std::string& url) const;
    Task<> wait_until_added(std::function<void()> start_node);
    Task<bool> may_start();
    void route_request(const JSONRequest& request, const Responder& respond,
                       const Router::Route& next);
    // Throws HTTPError unless a service has sent a valid request.
    raft::JoinRequest read_member(const JSONRequest& request) const;
    // Asks the new node for its disk id, then asks the cluster to add it.
    Task<Response> add_member(raft::JoinRequest wanted);

    Host& host_;
    const raft::NodeSettings settings_;
    InProcessServiceClient to_node_;
    std::vector<std::unique_ptr<ServiceClient>> peers_;
    std::unique_ptr<ServiceClient> new_node_;
    bool is_greeting_ = false;  // new_node_ is in use
    RequestTasks requests_;
    Tasks tasks_;
};

}  // namespace gavel::compatibility
