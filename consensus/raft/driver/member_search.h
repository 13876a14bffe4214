#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/peer_links.h"
#include "consensus/raft/membership.h"

namespace gavel::raft {

// Greets the other members, and finds those that have moved.
//
// The members' addresses are in the log. Only a leader can change the log, but electing a leader
// needs working addresses. So a node looks for a silent member in three other places: the URL in
// the setting JOIN, the URL in that member's own greeting, and the URL where other members have
// found it. The node uses such a URL once a response from there carries the member's disk id, and
// only while the address in the log stays silent. A wrong setting therefore breaks no working link.
//
// Loop thread only. Borrows the links and the identity.
class MemberSearch {
  public:
    struct Options {
        std::string join_url;
        std::string advertised_url;
        // If advertised_url is empty, the other members try this port on the host that the greeting
        // came from; 0: none.
        std::uint16_t port = 0;
        std::string run_id;  // see is_other_process()
        Headers caller;
    };
    // Receives the results of the greetings that were sent to the addresses in the log.
    using Greeted = std::function<void(const std::vector<ServiceResult>&)>;

    MemberSearch(PeerLinks& links, const NodeIdentity& self, Options options);

    // Links the other members.
    void set_members(const Membership& membership);
    // Starts a round of greetings, unless one is under way.
    void greet(const Greeted& greeted);
    // True if some member may have moved away from its address in the log.
    [[nodiscard]] bool needs_round() const { return !missing_.empty() || has_new_hint_; }

    // Reads the greeting of a member, which came from the host `peer`.
    void note_greeting(NodeId from, const nlohmann::json& greeting, const std::string& peer);
    // Adds the URLs that this node has found to its response to a greeting.
    void add_found(nlohmann::json& response) const;

  private:
    void search();
    void searched(const std::string& url, const ServiceResult& result);
    void send(const std::string& url, ServiceClient::Callback then);
    // Notes the hints in a response, and returns the member that sent it, or no_node.
    NodeId read_response(const ServiceResult& result);
    void link();

    struct Other {
        MemberAddress logged;
        std::string own_hint = {};     // from its greeting
        std::string passed_hint = {};  // from another member
        std::string found_url = {};
        bool answers_there = false;
    };

    PeerLinks& links_;
    const NodeIdentity& self_;
    const Options options_;
    std::map<NodeId, Other> others_;
    std::set<NodeId> missing_;  // did not answer at their addresses in the log
    bool has_new_hint_ = false;
    std::size_t unanswered_ = 0;
    Lifetime lifetime_;
};

}  // namespace gavel::raft
