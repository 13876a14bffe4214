#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/response.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "consensus/raft/driver/peer_links.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

// Notices a crash of the leader long before the election timeout (docs/contributors/consensus.md).
//
// A follower always has a request `GET /raft/watch` waiting at its leader. The operating system
// closes that connection when the leader's process ends. The follower then probes the leader, and
// reports a suspicion if no new connection can be opened. A leader that is only busy raises none,
// because its operating system accepts connections. One that falls silent closes no connection, and
// is left to the timeouts.
//
// Loop thread only. Borrows the scheduler and the links.
class LeaderWatch {
  public:
    using Suspect = std::function<void(NodeId leader)>;

    // `caller`: RaftNode::caller_headers().
    LeaderWatch(Scheduler& scheduler, const PeerLinks& links, Headers caller, Suspect suspect);

    // At a follower: watches this leader from now on. With no_node, the watch ends.
    void watch(NodeId leader, Term term);

    // At the leader: keeps the request of a follower open for a while.
    void hold(Responder respond);
    // Answers all those requests.
    void release();

  private:
    using Step = void (LeaderWatch::*)();
    using Answered = void (LeaderWatch::*)(const ServiceResult&);
    struct Held {
        Responder respond;
        TimerId timeout;
    };

    void wait_at_leader();
    void wait_ended(const ServiceResult& result);
    void probe();
    void probe_ended(const ServiceResult& result);
    void get(const char* target, std::int64_t timeout_ms, Answered answered);
    void after_ms(std::int64_t ms, Step step);
    void answer_oldest();

    Scheduler& scheduler_;
    const PeerLinks& links_;
    const Headers caller_;
    const Suspect suspect_;

    NodeId leader_ = no_node;
    Term term_ = 0;
    std::string url_;                        // of client_
    std::unique_ptr<ServiceClient> client_;  // its own, so that each probe needs a new connection
    int probes_left_ = 0;
    TimerId next_step_;
    std::uint64_t last_request_ = 0;  // the results of earlier ones are ignored

    std::deque<Held> held_;
    Lifetime lifetime_;  // last: no callback runs while the other members are destroyed
};

}  // namespace gavel::raft
