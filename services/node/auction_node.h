#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/log/log_node.h"
#include "common/runtime/lifetime.h"
#include "consensus/raft/driver/raft_node.h"
#include "consensus/table_log/driver/log_database.h"
#include "consensus/two_phase_commit/driver/participant_handler.h"
#include "services/auction/api/auction_handler.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/house/auction_house.h"
#include "services/backup/backup_handler.h"
#include "services/contract/account.h"
#include "services/gateway/status.h"
#include "services/node/common_rules.h"
#include "services/node/event_publisher.h"
#include "services/node/ledger_publisher.h"

namespace gavel {

// One node of the auction service: the log, the AuctionHouse that applies it, and their HTTP side.
// The log is on the disks of a Raft group, of which a single machine is the only node, or in a
// database. The leader is the node that owns the log.
//
// Every node serves the auction service's routes, `/raft/...`, `/backup/...`, and `/two_phase/...`
// for coordinators that have the cluster's secret. The leader executes writes and answers questions
// about accounts; other nodes forward them to it. Every node answers other reads from its own
// state, with `?level=linearizable` only after it has applied all acknowledged writes. Refusals for
// a missing right or record also wait for that. With several nodes each answer names the leader in
// `Gavel-Leader`: "self" or its URL.
//
// Loop thread only.
class AuctionNode : public JSONRequestHandler {
  public:
    struct Options {
        raft::NodeSettings node;
        // The log is in this database instead of a Raft group. Of `node` it uses log_path (for the
        // files beside the log), port, advertised_url, token and snapshot_interval_entries.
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
        auction::NameCheck name_check = {};
    };

    // Throws an error that says what to do when the data cannot be used.
    AuctionNode(Host& host, const Options& options);
    ~AuctionNode() override;

    void start() { node_->start(); }

    // The notifier of the leader answers these requests, at any node.
    static bool is_for_notifier(std::string_view path) {
        return path.starts_with("/webhooks") || path.starts_with("/outbox");
    }
    void set_notifier(const JSONRequestHandler& notifier) { notifier_ = &notifier; }
    // Other machines read the audit log of this one through its node.
    void set_accounts(const JSONRequestHandler& accounts) { accounts_ = &accounts; }
    // With their URLs. The clients are valid until the end of this turn of the loop.
    std::vector<std::pair<std::string, ServiceClient*>> other_machines() const;

    // Starts to transfer leadership to another node. False if there is nothing to wait for.
    bool hand_over_leadership();
    bool leads() const;
    // Null until the node has opened its log.
    auction::AuctionHouse* house() const { return house_.get(); }
    // The group has no other node.
    bool is_alone() const;
    // All nodes of the group. The clients are valid until the end of this turn of the loop.
    std::vector<gateway::ClusterStatus::Node> members();
    // Answers the waiting readers of the feed.
    void shut_down();

    void handle(JSONRequest request, Responder respond) const override;
    bool take_shortcut(const RequestView& request, const Responder& respond) const override;
    void append_to(MetricsPage& page) const;

  protected:
    void handle_unmatched(const JSONRequest& request, const Responder& respond) const override;

  private:
    // `founders_version`: of the rules that all nodes knew when the log began; 0 if it is unknown.
    StateMachine& open(const LogNode::Opening& opening, std::uint8_t founders_version);
    // This node can decide bids now, and there is no other.
    bool decides_alone() const;
    std::vector<auction::OtherCopies::Node> other_nodes() const;
    void remove_member(const JSONRequest& request, const Responder& respond) const;
    void require_accounts_for_open_lots();
    void leader_changed();
    ServiceClient* next_node();

    // "" when the node is ready.
    std::string not_ready_because() const;
    Response book(const JSONRequest& request);

    // While this node leads: sends log time to the other nodes, and reads their wall clocks and the
    // rules that they know. Nodes also compare their ACCESS.
    void exchange_clocks();
    void read_clock(LogNode::Id node, std::int64_t sent_us, const ServiceResult& result);
    void compare_rules();
    // This node has heard no leader since its start, so only its wall clock tells it the time. If
    // that is ahead, auctions would end early. As the leader it asks the others first.
    bool waits_for_time() const;
    // This node has just begun to lead, and the others may tell it the time or allow newer rules.
    bool waits_for_others() const;
    void answer_waiting_requests();
    Response clock(const JSONRequest& request);
    bool requires_accounts() const;
    void compare_access(const nlohmann::json& other_node);

    // "self", the leader's URL, or "" if there is no known leader.
    std::string leader() const;
    // Adds Gavel-Leader to the answer.
    Responder with_leader_header(const Responder& respond) const;
    void refuse_without_leader(const Responder& respond) const;
    void answer_at_leader(const JSONRequest& request, const Responder& respond) const;
    void answer_as_leader(const JSONRequest& request, const Responder& respond) const;
    // Calls `then` when this node has applied all acknowledged writes, or else responds with 503.
    void when_confirmed(const Responder& respond, std::function<void()> then) const;
    void read(const JSONRequest& request, const Responder& respond) const;
    void answer_here(const JSONRequest& request, const Responder& respond) const;

    Host& host_;
    const Options options_;
    std::unique_ptr<LogNode> node_;
    std::unique_ptr<JSONRequestHandler> node_handler_;  // of /raft/...
    std::unique_ptr<BackupHandler> backup_handler_;
    mutable InProcessServiceClient self_;
    LogNode::Id last_asked_ = 0;

    // Null until the node knows its cluster and has read its log.
    std::unique_ptr<auction::AuctionHouse> house_;
    std::unique_ptr<auction::Attachments> attachments_;
    std::unique_ptr<auction::AuctionHandler> auction_handler_;
    std::unique_ptr<two_phase::ParticipantHandler> participant_handler_;
    std::unique_ptr<EventPublisher> publisher_;          // null without a database
    std::unique_ptr<LedgerPublisher> ledger_publisher_;  // likewise
    const JSONRequestHandler* notifier_ = nullptr;       // null: it runs in another process
    const JSONRequestHandler* accounts_ = nullptr;       // likewise
    bool has_marked_lots_ = false;                       // as the leader; see RequireAccounts
    TimerId clock_timer_;
    CommonRules rules_{auction::Command::current_rules_version};
    bool has_asked_others_ = false;  // as the leader; each node has answered or failed to
    mutable std::vector<std::pair<JSONRequest, Responder>> waiting_for_others_;
    Lifetime lifetime_;
};

}  // namespace gavel
