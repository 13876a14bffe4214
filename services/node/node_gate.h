#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/http/routing/router.h"
#include "common/log/log_node.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/task.h"
#include "services/node/cluster_agreement.h"

namespace gavel {

// Set on a forwarded request that did not come from a service. The leader must not mistake it for
// one, although the forwarding node adds the cluster's secret.
inline constexpr const char* from_client_header = "Gavel-From-Client";

// Enforces the AnsweredBy of a route: answers a request at this node, forwards it to the leader, or
// holds it until a majority has confirmed this node's state. With several nodes, responses name the
// leader in `Gavel-Leader`.
//
// Loop thread only. Borrows its parts and the routes.
class NodeGate {
  public:
    NodeGate(LogNode& node, auction::AuctionHouse& house, const ClusterAgreement& agreement)
        : node_(node), house_(house), agreement_(agreement) {}

    // Throws HTTPError for a malformed request.
    void pass(const JSONRequest& request, const Responder& respond, const Router::Route& route);
    // Calls pass() again for the requests that are waiting for ClusterAgreement.
    void release_waiting();
    // Call it when the leader may have changed. Idempotent requests that wait for a former leader
    // then get 504 early, so that their senders repeat them at the new one.
    void leader_changed();
    // "self", the leader's URL, or "" if there is no known leader.
    std::string leader() const;

  private:
    struct Waiting {
        JSONRequest request;
        Responder respond;
        const Router::Route* route;
    };

    struct Forwarded {
        LogNode::Id leader;
        Responder respond;
    };

    // Wraps `respond`, so that the request is in `forwarded_` until the leader's response arrives.
    Responder watch_forwarded(const Responder& respond);
    Task<> give_up_on_former_leaders();
    void read(const JSONRequest& request, const Responder& respond, const Router::Route& route);
    void answer_at_leader(const JSONRequest& request, const Responder& respond,
                          const Router::Route& route);
    void answer_as_leader(const JSONRequest& request, const Responder& respond,
                          const Router::Route& route);
    void answer_here(const JSONRequest& request, const Responder& respond,
                     const Router::Route& route) const;
    Task<> answer_as_confirmed_leader(JSONRequest request, Responder respond,
                                      const Router::Route* route);
    // Sends the refusal if this node is still the leader of that epoch.
    Task<> confirm_refusal(Response refusal, Responder respond, std::uint64_t epoch);
    Task<> read_after_deferred(JSONRequest request, Responder respond, const Router::Route* route);
    Task<> read_confirmed(JSONRequest request, Responder respond, const Router::Route* route);
    // True when this node has applied all acknowledged writes. Else it has responded with 503.
    Task<bool> confirm(Responder respond) const;
    Responder with_leader_header(const Responder& respond) const;
    void refuse_without_leader(const Responder& respond) const;

    LogNode& node_;
    auction::AuctionHouse& house_;
    const ClusterAgreement& agreement_;
    std::vector<Waiting> waiting_for_others_;
    // By a serial number. The queues of the nodes' clients limit its size.
    std::map<std::uint64_t, Forwarded> forwarded_;
    std::uint64_t last_forwarded_ = 0;
    Lifetime lifetime_;  // for the responders that bids pass
    Tasks tasks_;
};

}  // namespace gavel
