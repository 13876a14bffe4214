#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "common/http/client/cluster_view.h"
#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

namespace gavel {

// In responses of a cluster's nodes: "self" from the leader, else the leader's URL.
inline constexpr const char* leader_header = "Gavel-Leader";

// Set on a 503 or 504 that every node would send, so that the request is not sent to another one.
inline constexpr const char* final_header = "Gavel-Final";

// Sends requests to a service that runs as a cluster: several nodes, one of which is the leader.
// Any node accepts any request, and answers writes with 503 while there is no leader.
//
// - A write goes to the leader, as far as it is known from earlier responses. It is tried for
//   limits::cluster_timeout_ms, or for its own time limit if that is longer. If this process cannot
//   reach the leader, writes go to a follower, which forwards them.
// - A read goes to the same node as the last one, so that a client never sees an older state than
//   before, and to another node when that one fails. It is tried for its own time limit.
// - A failed try is repeated at the next node after a pause. If it may have taken effect (504 or no
//   response), this requires that the request is `idempotent`, and a write gets repeat_header.
//   After 503, or when the node was not reached, it had no effect. All other responses, and any
//   with final_header, go to the caller. But an error that says "no effect" after an earlier try
//   that may have had one becomes ServiceFailure::timed_out.
// - Each try has limits::cluster_try_timeout_ms, or limits::cluster_write_timeout_ms for a write. A
//   request that cannot be repeated has all the remaining time.
// - A long poll (a read with "wait_ms" in its query) goes to the leader, which has new events
//   first. It is tried once at each node, each time with its own time limit: its caller repeats it
//   anyway.
// - While the answer to a try is overdue, the ClusterView asks all nodes. If it finds a replacement
//   for the node, an `idempotent` request is repeated there at once.
//
// When the time is over, a request that may have taken effect gets ServiceFailure::timed_out, any
// other one a response 503 with Retry-After. Loop thread only.
class ClusterServiceClient : public ServiceClient {
  public:
    struct Node {
        std::string url;  // as in leader_header, with or without a slash at the end
        std::unique_ptr<ServiceClient> client;
    };

    // `service` is its name in error texts. `seed` determines the first node and the pauses.
    // Without a `view`, no try is abandoned before its time limit. REQUIRES: at least one node.
    ClusterServiceClient(std::string service, std::vector<Node> nodes, Scheduler& scheduler,
                         std::uint64_t seed, std::shared_ptr<ClusterView> view = nullptr);
    ~ClusterServiceClient() override;
    ClusterServiceClient(const ClusterServiceClient&) = delete;
    ClusterServiceClient& operator=(const ClusterServiceClient&) = delete;

    void send(ServiceRequest request, Callback callback) override;

  private:
    enum class Kind : std::uint8_t { write, read, long_poll };
    struct Call;
    using CallPointer = std::shared_ptr<Call>;
    struct Call {
        ServiceRequest request;
        Callback callback;
        Kind kind = Kind::write;
        std::int64_t deadline_us = 0;
        std::int64_t pause_ms = 0;        // before the next try
        std::size_t node = 0;             // of the last try
        std::vector<bool> failed;         // by node, in this round
        bool may_have_happened = false;   // by an earlier try
        std::optional<Response> refusal;  // the leader's 503, which has the best error text
        TimerId timer;
        std::int64_t wait_ms = 0;              // of a long poll
        std::uint32_t tries = 0;               // the results of all but the last one are ignored
        std::optional<std::int64_t> tried_us;  // while a try is open: when it began
        std::list<CallPointer>::iterator place;
    };

    void try_once(const CallPointer& call);
    void answered(const CallPointer& call, ServiceResult result);
    // Continues after a failed try at `call->node`.
    void try_next(const CallPointer& call, const ServiceResult& result);
    void give_up(const CallPointer& call);
    void finish(const CallPointer& call, ServiceResult result);
    // REQUIRES: a try is open.
    static std::int64_t overdue_us(const Call& call);
    void check_tries_at(std::int64_t due_us);
    void check_tries();
    void move_try(const CallPointer& call, std::size_t node);

    // The node for the next request of this kind.
    std::size_t& preferred(Kind kind) {
        const bool asks_leader =
            kind == Kind::write || (kind == Kind::long_poll && leader_.is_known);
        return asks_leader ? leader_.node : reading_node_;
    }
    std::size_t choose_node(Call& call);
    // The next node that is not in `failed`, if possible one that is not silent.
    std::size_t node_after(std::size_t node, const std::vector<bool>& failed) const;
    void learn(const Call& call, const Response& response);
    // Prefers another node after that of this call has failed.
    void avoid_node(const Call& call);
    std::int64_t next_pause_us(Call& call);

    const std::string service_;
    std::vector<Node> nodes_;
    Scheduler& scheduler_;
    std::mt19937_64 random_;
    const std::shared_ptr<ClusterView> view_;
    ClusterView::Leader& leader_;  // of the view
    std::size_t reading_node_ = 0;
    std::list<CallPointer> calls_;  // in progress
    TimerId next_check_;            // of the open tries
    Lifetime lifetime_;
};

}  // namespace gavel
