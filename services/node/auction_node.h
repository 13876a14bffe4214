#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/log/log_node.h"
#include "common/runtime/task.h"
#include "consensus/raft/driver/raft_node.h"
#include "consensus/table_log/driver/log_database.h"
#include "services/auction/api/auction_handler.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/house/auction_house.h"
#include "services/backup/backup_handler.h"
#include "services/contract/account.h"
#include "services/gateway/health/status.h"
#include "services/node/cluster_agreement.h"
#include "services/node/event_publisher.h"
#include "services/node/ledger_publisher.h"
#include "services/node/node_gate.h"
#include "services/node/older_releases.h"
#include "services/node/second_house_guard.h"

namespace gavel {

// One node of the auction service: the log, the AuctionHouse that applies it, and their HTTP side.
// The log is on the disks of a Raft group, of which a single machine is the only node, or in a
// database. The leader is the node that owns the log.
//
// Its router has the auction service's routes, `/raft/...`, `/backup/...`, and `/two_phase/...` for
// coordinators that have the cluster's secret. Any node takes any request; NodeGate gives it to the
// node that the route's policy names.
//
// Loop thread only.
class AuctionNode : public JSONRequestHandler {
  public:
    struct Options {
        raft::NodeSettings node;
        // The log is in this database instead of a Raft group. Of `node` it uses log_path (for the
        // files beside the log), token, snapshot_interval_entries, and its address.
        std::shared_ptr<table_log::LogDatabase> database = {};
        std::function<void(const std::string&)> on_fatal;
        // Called when the node was removed from its cluster: the process should end.
        std::function<void(const std::string&)> on_removed = {};
        AccessMode access = AccessMode::open;
        std::string images_path = {};
        std::string people_path = {};
        std::uint64_t max_image_bytes = 0;
        // See AuctionHouse::Options.
        std::function<void(const auction::Command&, std::string_view)> check_record = {};
        bool has_own_gateway = false;
        std::int64_t earlier_served_us = 0;
        auction::StripeSettings stripe = {};
        // Called once house() and all routes exist.
        std::function<void()> on_open = {};
        bool ignores_other_clusters = false;  // see SecondHouseGuard
        std::function<void()> on_setup = {};  // see Attachments; also for a new leader
    };

    // Throws an error that says what to do when the data cannot be used.
    AuctionNode(Host& host, const Options& options);
    ~AuctionNode() override;

    void start() { node_->start(); }

    // Adds a route of another service of this process. The service on the machine that the policy
    // names answers it.
    void serve(const Router::Route& other);
    // With their URLs. The clients are valid until the end of this turn of the loop.
    std::vector<std::pair<std::string, ServiceClient*>> other_machines() const;

    // Starts to transfer leadership to another node. False if there is nothing to wait for.
    bool hand_over_leadership();
    bool has_handed_over() const;
    bool leads() const { return node_->leads(); }
    LogNode::Id id() const { return node_->id(); }
    bool knows_leader() const { return gate_ != nullptr && !gate_->leader().empty(); }
    // Nothing until the node has read its log.
    std::optional<SetupState> setup_state() const;
    // Take settings of the house that have changed since the start.
    void set_stripe(const auction::StripeSettings& stripe);
    void require_accounts();
    // From now on, the node refuses the auction service's routes with this reason.
    void close(std::string why) { closing_reason_ = std::move(why); }
    // Null until the node has opened its log.
    auction::AuctionHouse* house() const { return house_.get(); }
    // The group has no other node.
    bool is_alone() const { return node_->is_alone(); }
    // All nodes of the group. The clients are valid until the end of this turn of the loop.
    std::vector<gateway::ClusterStatus::Node> members();
    // Answers the waiting readers of the feed.
    void shut_down();

    // Call with each request from the network, before any check of its secret. Throws HTTPError
    // for a service whose release is too old.
    void check_call(const JSONRequest& request);
    void handle(JSONRequest&& request, Responder respond) const override;
    void append_to(MetricsPage& page) const;

  protected:
    void handle_without_route(const JSONRequest& request, const Responder& respond) const override;

  private:
    // `founders_version`: of the rules that all nodes knew when the log began; 0 if it is unknown.
    StateMachine& open(const LogNode::Opening& opening, std::uint8_t founders_version);
    void serve(const JSONRequestHandler& part);
    void pass_gate(const JSONRequest& request, const Responder& respond,
                   const Router::Route& next) const;
    // Answers a request without a route with 404 or 405.
    Router::Route refusal_by(AnsweredBy node) const;
    std::vector<auction::OtherCopies::Node> other_nodes() const;
    void remove_member(const JSONRequest& request, const Responder& respond,
                       const Router::Route& next);
    void leader_changed();
    ServiceClient* next_node();

    // "" when requests may pass to the gate.
    std::string closed_because() const;
    // "" when the node is ready.
    std::string not_ready_because() const;
    Response book(const JSONRequest& request);

    Host& host_;
    Options options_;
    std::string closing_reason_;  // "": close() was not called
    std::unique_ptr<LogNode> node_;
    std::unique_ptr<JSONRequestHandler> node_handler_;  // of /raft/...
    std::unique_ptr<BackupHandler> backup_handler_;
    InProcessServiceClient self_;
    OlderServices older_services_;
    LogNode::Id last_asked_ = 0;
    const Router::Route unknown_read_ = refusal_by(AnsweredBy::any_node);
    const Router::Route unknown_write_ = refusal_by(AnsweredBy::leader);

    // Null until the node knows its cluster and has read its log.
    std::unique_ptr<auction::AuctionHouse> house_;
    std::unique_ptr<auction::Attachments> attachments_;
    std::unique_ptr<auction::AuctionHandler> auction_handler_;
    std::unique_ptr<ClusterAgreement> agreement_;
    std::unique_ptr<NodeGate> gate_;
    std::unique_ptr<SecondHouseGuard> second_house_;     // null unless the node begins alone
    std::unique_ptr<EventPublisher> publisher_;          // null without a database
    std::unique_ptr<LedgerPublisher> ledger_publisher_;  // likewise
    Tasks tasks_;
};

}  // namespace gavel
