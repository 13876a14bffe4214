#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/peer_links.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

// In the greeting of a node that checks the versions of the others, as nodes do from release 0.8
// on.
inline constexpr const char* checks_versions_header = "Gavel-Checks-Versions";

ServiceRequest hello_request(const NodeIdentity& self, const Headers& caller);
// The reason of a permanent refusal (401, 409, 410); nothing for any other result.
std::optional<std::string> refusal_in(const ServiceResult& result);

// True if two greetings, or answers to greetings, come from different processes with the same disk
// id, so that one of them runs on a copy of the other's data folder. They differ in "run_id", which
// is random for each start.
bool is_other_process(const nlohmann::json& one, const nlohmann::json& other);
// The start of the refusal of such a copy.
inline constexpr const char* copy_refusal = "its data folder is a copy";

// The place of a node in a cluster.
struct Place {
    NodeId node_id = no_node;
    std::string cluster_id;
    Membership initial;  // the initial members; empty for a node that joins later
    // The lowest NodeSettings::version of the initial members; 0 if it is unknown.
    std::uint8_t founders_version = 0;
};
using Placed = std::function<void(const Place&)>;
using Refused = std::function<void(const std::string& why)>;

// Forms the cluster of RAFT_PEERS at the first start.
//
// A cluster begins when all nodes of RAFT_PEERS have exchanged the ids of their disks. These are
// part of the initial membership, from which the cluster's id is computed. So a node that lost its
// disk cannot return under its old id: the others know the id of the lost disk.
//
// One node can have all answers before the others, and a node can stop right after its answer. So a
// node keeps asking those that have answered, too, and takes the cluster from any that has begun
// it.
//
// Loop thread only. Borrows the scheduler and the links.
class Bootstrap {
  public:
    // See RaftNode::refusal_of_version().
    using CheckVersion = std::function<std::string(const nlohmann::json&, const std::string&)>;

    Bootstrap(Scheduler& scheduler, PeerLinks& links, Headers headers, NodeIdentity self,
              std::map<NodeId, std::string> peers, std::uint8_t version,
              CheckVersion check_version);

    // Asks the other nodes until the cluster is known. Then calls `placed` or `refused`, once.
    void start(Placed placed, Refused refused);

    // The reason why another node cannot be part of this cluster; "" if it can.
    std::string contradiction(const NodeIdentity& other) const;
    // The ids of the nodes that have not answered yet.
    std::string waits_for() const;

  private:
    void ask_peers();
    void answered(NodeId peer, const ServiceResult& result);
    void take(NodeId peer, const nlohmann::json& answer);
    void finish_if_complete();
    void refuse(const std::string& why);

    Scheduler& scheduler_;
    PeerLinks& links_;
    const Headers headers_;
    const NodeIdentity self_;
    const std::map<NodeId, std::string> peers_;
    const CheckVersion check_version_;
    Placed placed_;
    Refused refused_;
    std::map<NodeId, std::string> disks_;  // the disk of each node that has answered
    std::uint8_t lowest_version_;          // of these nodes
    bool finished_ = false;
    Lifetime lifetime_;
};

// The initial members in the answer to POST /raft/hello.
nlohmann::json members_to_json(const Membership& membership);
Membership members_from_json(const nlohmann::json& json);

// The body of POST /raft/members: a node asks to join an existing cluster.
struct JoinRequest {
    std::string disk_id;
    std::string cluster_id;  // of its stored data; "" without data
    // The URL of the node; "" means `port` of the address that the request comes from.
    std::string url;
    std::uint16_t port = 0;
    // The URL of the asked node. A machine that was alone learns its own address from it.
    std::string asked_url;

    nlohmann::json to_json() const;
    // Throws std::runtime_error for invalid JSON.
    static JoinRequest from_json(const nlohmann::json& json);
};

// The start of the refusal of a former member's JoinRequest. Nodes of other releases compare it.
inline constexpr const char* removed_refusal = "it was removed from this cluster";

// Asks a member to add this node to its cluster, and repeats that while the member does not answer
// or knows no leader. The cluster identifies the node by its disk, so it is added once.
//
// Loop thread only. Borrows the scheduler.
class Joining {
  public:
    struct Contact {
        std::string url;
        std::unique_ptr<ServiceClient> client;
    };

    // Asks the contacts in turn. `headers` identify this node. REQUIRES: there is a contact
    Joining(Scheduler& scheduler, std::vector<Contact> contacts, JoinRequest request,
            Headers headers);

    // Calls `placed` or `refused` once. A node that is a member already may get neither, if the
    // asked node does not answer.
    void start(Placed placed, Refused refused);
    bool is_asking() const { return is_asking_; }
    const std::string& asked_url() const { return request_.asked_url; }

  private:
    void ask();
    void answered(const ServiceResult& result);
    void ask_again(const std::string& why);

    Scheduler& scheduler_;
    const std::vector<Contact> contacts_;
    std::size_t attempts_ = 0;
    JoinRequest request_;
    const Headers headers_;
    Placed placed_;
    Refused refused_;
    std::int64_t deadline_us_ = 0;
    bool is_asking_ = true;
    Lifetime lifetime_;
};

}  // namespace gavel::raft
