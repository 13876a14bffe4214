#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/log/log_node.h"
#include "common/runtime/lifetime.h"
#include "consensus/raft/driver/bootstrap.h"
#include "consensus/raft/driver/leader_watch.h"
#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/peer_links.h"
#include "consensus/raft/driver/raft_driver.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

// Whether nodes can read a joint membership, which releases before 0.9 cannot.
enum class JointSupport : std::uint8_t { unknown, no, yes };

// The settings of one node (docs/operators/cluster.md). Without `peers` and `join_url` the node
// starts a cluster of its own, which others can join.
struct NodeSettings {     // NOLINT(clang-analyzer-optin.performance.Padding): ordered by topic
    NodeId id = no_node;  // no_node: from the data folder or the cluster
    std::map<NodeId, std::string> peers;  // the URLs of the nodes that start the cluster
    std::string join_url;                 // of a node of the cluster to join
    std::string advertised_url;  // the URL of this node; "": the address of its requests and `port`
    std::uint16_t port = 0;
    bool listens_on_ipv4_only = false;
    std::string log_path;  // of the database
    std::int64_t heartbeat_ms = 1'000;
    std::int64_t election_min_ms = 1'500;
    std::int64_t election_max_ms = 3'000;
    bool fast_failover = true;  // see LeaderWatch
    std::string token;          // the cluster's secret
    bool log_data = false;      // logs calls with entries, too
    std::uint64_t snapshot_interval_entries = 200'000;
    // Of the commands that the reader of the log knows; see founders_version().
    std::uint8_t version = 0;
    // A node with a lower version is refused, with the text that `older_refusal` gives for its
    // name.
    std::uint8_t oldest_version = 0;
    std::function<std::string(const std::string& node)> older_refusal = {};
    // Asked at the leader, about this learner and the other members. Without the function, all of
    // them can read a joint membership.
    std::function<JointSupport(NodeId learner)> joint_support = {};
    bool is_dedicated = false;  // see RaftDriver::Options
};

// The sender takes the receiver for a member of its cluster, which is not this one. The request may
// lack the secret.
bool is_for_member_of_another_cluster(const JSONRequest& request, const std::string& cluster_id);

class MemberSearch;

// One node of a cluster: its identity, its disk, the driver and the links to the others. The node
// opens its log once it knows its cluster; before that it has no driver.
//
// Loop thread only. Borrows the host.
class RaftNode : public LogNode {
  public:
    // Throws std::runtime_error with instructions when the data folder cannot be used.
    RaftNode(Host& host, const NodeSettings& settings, MakeReader make_reader);
    ~RaftNode() override;

    // ---- LogNode: the owner is the leader -------------------------------------------------------
    void start() override;
    CommandLog* log() override { return driver_.get(); }
    std::string waits_for() const override;
    // no_node until a cluster has added this node.
    NodeId id() const override { return identity_.node_id; }
    NodeId owner() const override { return driver_ ? driver_->core().leader() : no_node; }
    std::vector<LogMember> members() const override;
    ServiceClient* client(NodeId node) const override;
    std::string url(NodeId node) const override { return links_.url(node); }
    std::uint64_t applied_index() const override { return driver_->core().applied_index(); }
    std::uint64_t stored_index() const override { return driver_->core().log().durable_index(); }
    bool hand_over() override { return driver_ && driver_->hand_over_leadership(); }
    void append_to(MetricsPage& page) const override {
        if (driver_) driver_->append_to(page);
    }

    // Null until on_open.
    RaftDriver* driver() { return driver_.get(); }
    PeerLinks& links() { return links_; }
    // REQUIRES: the node has a driver.
    LeaderWatch& leader_watch() { return *leader_watch_; }
    const NodeIdentity& identity() const { return identity_; }
    // See is_other_process().
    const std::string& run_id() const { return run_id_; }
    // The lowest NodeSettings::version among the nodes that started the cluster, at that time. 0 if
    // one of them named none, or if this node joined later. Valid from the call of make_reader.
    std::uint8_t founders_version() const { return founders_version_; }

    // ---- between nodes ---------------------------------------------------------------------
    // The id of the node that sent a request with these headers. Throws HTTPError when that node
    // may send no messages to this one.
    NodeId admit(const Headers& headers) const;
    // Handles the messages of an admitted node: all, or none if it throws MalformedBytes.
    void receive(const std::string& bundle, NodeId from);
    // The answer to POST /raft/hello: 200 with the identity of this node, or the refusal.
    // `peer` is the caller's host. Throws std::runtime_error for an invalid greeting.
    Response greet(const nlohmann::json& greeting, const std::string& peer);
    // The refusal of the node that has answered POST /raft/hello in this way, if its version is too
    // low; else "".
    std::string refusal_of_version(const nlohmann::json& answer, const std::string& name) const;
    // This node was removed from the cluster.
    void end_removed(const std::string& why);
    // At the leader: the change that removes this member. A waiting learner takes the place of a
    // voter in the same change. Nothing while such a learner is not ready for that.
    std::optional<MembershipChange> removal_of(NodeId member) const;
    // The member with this disk, or null.
    const Member* member_with_disk(const std::string& disk_id) const;
    // The headers of this node's requests to other nodes, by which they admit it.
    Headers caller_headers() const;

    // The time of the last election that this node has seen, Unix time in ms; 0: none.
    std::int64_t last_election_ms() const { return last_election_ms_; }

  private:
    void begin(const Place& place);
    void begin_later(const Place& place);
    void begin_alone();
    void join(const std::vector<std::string>& asked_urls, const std::string& own_url);
    void join_as_replacement();
    void announce_address();
    void open();
    void greet_members(bool is_start);
    void end_if_refused(const std::vector<ServiceResult>& results);
    bool lacks_contact() const;
    bool may_be_new_leader(NodeId node) const;
    void note_election();
    void watch_leader();
    void follow_membership();
    JointSupport joint_support(NodeId learner) const;
    enum class Promotion : std::uint8_t { single, joint };
    std::vector<NodeId> learners_ready_for(Promotion promotion) const;
    void promote_learners();
    void hand_over_if_uncalled();
    // True once the removal is committed.
    bool was_removed(NodeId id) const;
    // The reason why another node cannot be part of this cluster; nothing if it can.
    std::optional<HTTPError> refusal_of(const NodeIdentity& other) const;
    void fail(const std::string& why);

    const NodeSettings settings_;
    Host& host_;
    Scheduler& scheduler_;
    MakeReader make_reader_;

    SqliteRaftStorage storage_;
    NodeIdentity identity_;
    const std::string run_id_;
    mutable PeerLinks links_;  // client() opens a missing one
    std::unique_ptr<Bootstrap> bootstrap_;
    std::unique_ptr<Joining> joining_;
    std::unique_ptr<MemberSearch> search_;
    bool must_announce_ = false;  // see announce_address()
    Membership initial_;
    std::uint8_t founders_version_ = 0;
    std::unique_ptr<Executor> disk_;
    std::unique_ptr<Executor> background_;
    std::unique_ptr<RaftDriver> driver_;
    std::unique_ptr<LeaderWatch> leader_watch_;
    Membership linked_;                // the membership that links_ has
    std::vector<NodeId> next_voters_;  // the learners that promote_learners() has chosen
    RollCall roll_call_;               // for their promotion
    std::int64_t last_election_ms_ = 0;
    Term last_term_ = 0;  // and the leader, of the last election
    NodeId last_leader_ = no_node;
    std::int64_t greeted_us_ = 0;
    std::int64_t hands_over_again_us_ = 0;
    Lifetime lifetime_;  // last: no callback runs while the other members are destroyed
};

}  // namespace gavel::raft
