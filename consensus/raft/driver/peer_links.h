#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/response.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "consensus/raft/membership.h"
#include "consensus/raft/message.h"

namespace gavel::raft {

// Sends messages to other nodes. Messages may be lost, duplicated or delayed; the core tolerates
// that. Loop thread only.
class Transport {
  public:
    virtual ~Transport() = default;

    // Queues a message for `message.to`.
    virtual void send(Message message) = 0;
    // Sends the queued messages; those to one node can share a request.
    virtual void flush() = 0;
};

// Adds a message to a bundle: several messages in one HTTP body, each after its length. Returns
// false and adds nothing when the bundle would exceed `max_bytes`. The first message is always
// added.
bool add_message(std::string& bundle, const Message& message, std::size_t max_bytes);
// Throws MalformedBytes when any message is invalid.
std::vector<Message> read_bundle(std::string_view bytes);

// Logs the calls between nodes. Scripts may search for these lines, so their form must not change:
//
//     Node 2 sends RPC RequestVote to Node 4
//     Node 4 runs RPC RequestVote called by Node 2
//
// Elections, transfers and the first chunk of a snapshot are always logged; appends with entries
// only if `with_data` is set. Of the appends without entries one is logged in each heartbeat
// interval: thousands of them a second can carry a commit index. Loop thread only.
class RPCLog {
  public:
    RPCLog(std::int64_t heartbeat_ms, bool with_data)
        : min_interval_us_(heartbeat_ms * 500), with_data_(with_data) {}

    void set_self(NodeId self) { self_ = self; }

    void sent(const Message& message, std::int64_t now_us);
    void received(const Message& message, std::int64_t now_us);

  private:
    bool is_logged(const Message& message, NodeId peer, bool outgoing, std::int64_t now_us);

    NodeId self_ = no_node;
    std::int64_t min_interval_us_;
    bool with_data_;
    std::map<std::pair<NodeId, bool>, std::int64_t> last_heartbeat_us_;  // by peer and direction
};

// The HTTP connections of one node to the others.
//
// The messages to a node that are sent in one turn of the loop share a body. If a request of that
// node is waiting here, they are its answer; otherwise they are a POST. So an acknowledgement is
// the answer to its append, and needs no request of its own.
//
// Raft therefore works while only one of two nodes can call the other, and would not notice that
// fault. So a node that is called also *probes* its caller, with an empty bundle. While its calls
// fail, its answers have the header `Gavel-Cannot-Call`. The other node then always keeps a request
// waiting there, so that messages can reach it.
//
// Loop thread only. Owns the clients, and borrows the scheduler.
class PeerLinks : public Transport {
  public:
    using MakeClient = std::function<std::unique_ptr<ServiceClient>(const std::string& url)>;
    using Receive = std::function<void(const std::string& bundle, NodeId from)>;
    struct Options {
        std::int64_t heartbeat_ms = 1'000;
        bool log_data = false;
    };

    PeerLinks(Scheduler& scheduler, const Options& options, MakeClient make_client);

    // Called with the messages in an answer.
    void on_receive(Receive receive) { receive_ = std::move(receive); }

    // Called when a peer answers that this node was removed from the cluster (410).
    void on_removed(std::function<void(const std::string& why)> removed) {
        removed_ = std::move(removed);
    }

    // `headers` are sent with every request.
    void set_caller(NodeId self, Headers headers) {
        rpc_log_.set_self(self);
        caller_ = std::move(headers);
    }

    // Replaces the peers and their URLs.
    void set_peers(const std::map<NodeId, std::string>& urls);
    // Adds a peer, or changes its URL. It removes no link, so a callback of a link may call it.
    void set_peer(NodeId peer, const std::string& where);
    // The client of a peer, for other requests to it; null for an unknown peer.
    ServiceClient* client(NodeId peer) const;
    // A client for a node that is no peer yet. Throws std::invalid_argument for an invalid URL.
    std::unique_ptr<ServiceClient> make_client(const std::string& at) const {
        return make_client_(at);
    }
    // The same for one request. These links own the client, and delete it after the timeout.
    ServiceClient& client_for_one_request(const std::string& at);
    // The URL of a peer; "" for an unknown one.
    std::string url(NodeId peer) const;

    // Keeps the request of a node open for a short time, to answer it with the next messages.
    // `is_probe`: the request has no messages. It is kept only if this node cannot call that one.
    void hold(NodeId peer, Responder respond, bool is_probe = false);

    // True if the peer has reported for so long that it cannot call this node, and no call of it
    // has arrived meanwhile.
    bool cannot_be_called_by(NodeId peer, std::int64_t for_ms) const;

    void send(Message message) override;
    void flush() override;

    RPCLog& rpc_log() { return rpc_log_; }

  private:
    struct Held {
        Responder respond;
        TimerId timeout;
    };
    struct Link {
        std::string url;                        // "" for a caller that is no peer
        std::unique_ptr<ServiceClient> client;  // null for a caller that is no peer
        std::deque<Message> queue;
        std::deque<Held> held;
        std::size_t in_flight = 0;
        bool calls_fail = false;
        std::int64_t next_probe_us = 0;
        std::int64_t calls_again_until_us = 0;  // a further request of the peer is expected
        // Since when the peer's answers say that it cannot call this node.
        std::optional<std::int64_t> uncalled_since_us;
    };

    // Deletes a client once all its requests are answered.
    void retire(std::unique_ptr<ServiceClient> client);
    void flush(NodeId peer, Link& link);
    // Sends the next bundle, or a probe if `has_messages` is false.
    void post(NodeId peer, Link& link, bool has_messages);
    void answered(NodeId peer, const ServiceResult& result);
    void answer_oldest(Link& link, std::string bundle);
    std::string next_bundle(Link& link) const;

    Scheduler& scheduler_;
    const Options options_;
    const MakeClient make_client_;
    Receive receive_;
    std::function<void(const std::string&)> removed_;
    Headers caller_;
    RPCLog rpc_log_;
    std::map<NodeId, Link> links_;
    std::deque<std::unique_ptr<ServiceClient>> retired_;
    Lifetime lifetime_;  // last: no callback runs while the other members are destroyed
};

// A POST request to another node. `caller`: RaftNode::caller_headers().
ServiceRequest request_to_node(std::string target, std::string body, Headers caller,
                               std::int64_t timeout_ms);

// The text of an answer {"error": …}; "" for another answer.
std::string error_in(const Response& response);

}  // namespace gavel::raft
