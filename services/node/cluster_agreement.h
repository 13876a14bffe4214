#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/log/log_node.h"
#include "common/runtime/task.h"
#include "services/node/common_rules.h"

namespace gavel {

namespace auction {
class AuctionHandler;
class AuctionHouse;
}  // namespace auction

// Any node can become the leader, so the nodes must agree on three things that a leader decides
// before a command is in the log: the time, the format of new commands, and ACCESS. The leader
// sends its values to each node in `POST /clock`, once a second, and reads theirs in the response.
// These messages also say when the house has last served, from which a new leader measures an
// outage.
//
// Loop thread only. Borrows its parts.
class ClusterAgreement : public JSONRequestHandler {
  public:
    struct Parts {
        LogNode& node;
        auction::AuctionHouse& house;
        auction::AuctionHandler& auctions;
        // The format that all nodes knew when the log began; 0 if it is unknown.
        std::uint8_t founders_version;
        bool begins_alone;
        bool is_elected;  // if so, a new leader has other running voters, unless it is the only one
        // Called when waits_for_others() may have become false.
        std::function<void()> on_settled;
        // Called when the process must end, because the others run a release that is too old.
        std::function<void(const std::string&)> on_fatal;
    };
    explicit ClusterAgreement(const Parts& parts);
    ~ClusterAgreement() override;

    // Starts a round of messages if this node leads, and else ends the rounds. Call it after each
    // change of the leader.
    void exchange();
    // True if this node has not heard from a leader since it started, and so has only its wall
    // clock. If that clock is ahead, auctions would end early. So a leader in this state first asks
    // the other nodes for the time. It also waits for their answers if the log may still be read by
    // nodes that are too old for its commands.
    bool waits_for_time() const;
    // This node has just begun to lead, and the others may know the time or allow a newer format.
    bool waits_for_others() const;
    // At the leader: whether `node` and all other members know a format. Nothing until `node` has
    // named its own, because the upgrade of earlier members proves nothing about a new one.
    std::optional<bool> shares_format(LogNode::Id node, std::uint8_t format) const;

  private:
    // The messages of one exchange(). Each answer takes effect when it arrives.
    struct Round {
        bool is_guess;  // the time that they carry
        // It starts at 1 and is decremented after all requests are sent, so that the round also
        // ends if there are no other nodes.
        std::size_t unanswered = 1;
    };

    Task<> ask(LogNode::Id node, std::shared_ptr<Round> round);
    void count_answer(Round& round);
    Response clock(const JSONRequest& request);
    void read_clock(LogNode::Id node, std::int64_t sent_us, const ServiceResult& result);
    void report_clock(LogNode::Id node, std::int64_t offset_us, std::int64_t error_us);
    bool may_have_older_log() const;
    Task<> check_release(LogNode::Id node);
    void refuse_older(LogNode::Id node);
    void compare_rules();
    bool requires_accounts() const;
    void compare_access(const nlohmann::json& other_node);
    void require_accounts_for_open_lots();

    Host& host_;
    LogNode& node_;
    auction::AuctionHouse& house_;
    auction::AuctionHandler& auctions_;
    const std::function<void()> on_settled_;
    const std::function<void(const std::string&)> on_fatal_;
    CommonRules rules_;
    TimerId clock_timer_;
    int spare_rounds_;  // extra rounds that a first leader runs while no other node has answered
    std::set<LogNode::Id> differing_clocks_;  // that were reported
    bool has_asked_others_ = false;           // as the leader; each node has answered or failed to
    bool has_marked_lots_ = false;            // as the leader; see RequireAccounts
    std::set<LogNode::Id> older_nodes_;       // that were reported
    // may_have_older_log() when this node began to lead; nothing while it does not lead.
    std::optional<bool> began_with_older_log_;
    Tasks tasks_;
};

}  // namespace gavel
