#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "consensus/raft/driver/bootstrap.h"
#include "consensus/raft/driver/node_status.h"
#include "consensus/raft/driver/raft_node.h"

namespace gavel::raft {

// The HTTP routes of a Raft node. Nodes send each other bundles of binary messages, with headers
// that identify their cluster and disk. Operators get JSON.
//
//     POST   /raft/request_vote, /raft/append_entries, /raft/install_snapshot, /raft/timeout_now
//     POST   /raft/hello                 two nodes exchange their identities
//     POST   /raft/removed               notifies a node that it was removed
//     GET    /raft/watch                 waits at the leader (LeaderWatch)
//     GET    /raft/status                role, term, indexes, peers; with the secret, last entries
//     GET    /raft/members
//     POST   /raft/members               a node asks to join (JoinRequest)
//     DELETE /raft/members/<id>
//     POST   /raft/transfer_leadership   {"target": 3}; {}: the follower with the most entries
//
// All but the status need the cluster's secret. The leader makes all changes; other nodes forward
// the request to it. Loop thread only. Borrows the node.
class RaftHandler : public JSONRequestHandler {
  public:
    RaftHandler(Scheduler& scheduler, RaftNode& node, CommandName name_of_command = {});

  private:
    void take_messages(const JSONRequest& request, const Responder& respond);
    void watch(const JSONRequest& request, const Responder& respond);
    void hello(const JSONRequest& request, const Responder& respond);
    // Logs and returns it, if the node that was greeted is too old; else "".
    std::string refusal_of_version(const ServiceResult& greeted, const std::string& name) const;
    Response status(const JSONRequest& request);
    Response members(const JSONRequest& request);
    Response removed(const JSONRequest& request);
    void add_member(const JSONRequest& request, const Responder& respond);
    void remove_member(const JSONRequest& request, const Responder& respond);
    void transfer_leadership(const JSONRequest& request, const Responder& respond);

    // Calls `then` at the leader, and forwards the request at other nodes. `then` may throw
    // HTTPError.
    void as_leader(const JSONRequest& request, const Responder& respond,
                   std::function<void()> then);
    // False when no leader is known.
    bool forward_to_leader(const JSONRequest& request, const Responder& respond) const;
    // The steps of POST /raft/members, in this order.
    void call_back(const JoinRequest& request, const Responder& respond);
    // `caller`: the answer of the joining node to call_back().
    void refuse_copy(const JoinRequest& request, const nlohmann::json& caller,
                     const Responder& respond);
    void set_own_address(const JoinRequest& request, const Responder& respond);
    void add_or_move(const JoinRequest& request, const Responder& respond);
    void confirm_member(const JoinRequest& request, const Responder& respond) const;
    // The steps of DELETE /raft/members/<id>.
    void remove_when_another_leads(const JSONRequest& request, const Responder& respond);
    void remove_now(NodeId id, const Responder& respond);
    void notify_removed(const std::string& url);
    // The steps of POST /raft/transfer_leadership.
    void transfer_to(NodeId target, const Responder& respond);
    void confirm_new_leader(const Responder& respond);
    // Calls `then` when the change is complete; otherwise responds with the reason. `change` is
    // called for each attempt to propose it. It may return nothing to wait, or throw HTTPError.
    using NextChange = std::function<std::optional<MembershipChange>()>;
    void change_members(NextChange change, const Responder& respond, std::function<void()> then);
    // Calls `done` every few milliseconds until it returns true or throws HTTPError. Responds with
    // 504 after a timeout.
    void wait_for(std::function<bool()> done, const Responder& respond);
    void check_again(const std::shared_ptr<std::function<bool()>>& done, std::int64_t deadline_us,
                     const Responder& respond);
    Response members_response(int status) const;

    Scheduler& scheduler_;
    RaftNode& node_;
    const CommandName name_of_command_;
    Lifetime lifetime_;
};

}  // namespace gavel::raft
