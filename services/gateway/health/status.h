#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/health/verdict.h"
#include "services/gateway/stream/event_hub.h"

namespace gavel::gateway {

// Sends GET requests to several services at once and collects the answers. Callers share them: a
// read that comes while the requests are under way, or within limits::probe_keep_ms after the last
// answer, sends none. Any number of dashboards therefore costs each service one round a second.
// Loop thread only; borrows the scheduler and the clients.
class SharedProbe {
  public:
    struct Target {
        ServiceClient* client = nullptr;  // null: there is no connection, so it has no answer
        const char* path = "/readyz";
        bool is_by_house = false;
    };
    struct Answer {
        bool was_asked = false;
        int status = 0;  // 0: there was no response
        std::string body;
        std::int64_t latency_us = 0;  // until the answer, or until the request failed
        std::string leader = {};      // the response's leader_header

        bool ok() const { return status == 200; }
        // Null unless the service has answered with status 200 and a JSON object.
        nlohmann::json object() const;
    };
    using Callback = std::function<void(const std::vector<Answer>&)>;

    // `targets` is called at the beginning of each round.
    SharedProbe(Scheduler& scheduler, std::int64_t timeout_ms,
                std::function<std::vector<Target>()> targets)
        : scheduler_(scheduler), timeout_ms_(timeout_ms), targets_(std::move(targets)) {}

    // Calls back with one answer for each target, within the timeout, perhaps before it returns.
    void read(Callback callback);
    // The same as a task.
    Task<std::vector<Answer>> read();

  private:
    Task<> run_round();
    Task<Answer> ask(Target target, std::int64_t began_us);

    Scheduler& scheduler_;
    const std::int64_t timeout_ms_;
    const std::function<std::vector<Target>()> targets_;
    std::vector<Answer> answers_;
    std::int64_t fresh_until_us_ = 0;
    std::vector<Callback> waiting_;  // empty between rounds
    Tasks tasks_;
};

// How this process encrypts its calls to other machines.
struct PeerEncryption {
    bool is_required = false;
    // The peers to which a connection without TLS is open. Empty: there are none.
    std::function<std::vector<std::string>()> plain_peers = {};
};

// The state of each node of the auction service, for GET /api/cluster.
// Loop thread only; borrows the scheduler and the clients.
class ClusterStatus {
  public:
    struct Node {
        std::string address;              // "host:port"
        ServiceClient* client = nullptr;  // null: there is no connection to this node
    };
    // The current nodes. The auction service is a cluster if there are at least two.
    using Nodes = std::function<std::vector<Node>()>;

    struct Leader {
        std::uint64_t id = 0;
        std::uint64_t term = 0;
        std::int64_t elected_s = 0;  // Unix time; 0: unknown
    };

    // `auctions` is asked if there is no cluster. `public_peers`: the hosts in the settings that
    // may be on the Internet.
    ClusterStatus(Scheduler& scheduler, ServiceClient& auctions, Nodes nodes,
                  std::vector<std::string> public_peers = {}, PeerEncryption encryption = {});

    // Asks all nodes. The functions below use the answers, so they may be called only between
    // the end of this task and the next probe().
    Task<> probe();
    // Sets `nodes`, `has_database` and `lost_machines`.
    void add_facts(HealthFacts& facts);
    // Nothing without a cluster, or if no leader answers.
    std::optional<Leader> leader() const;
    // True if the nodes know their present leader by this URL, which this gateway may not use.
    bool is_url_of_leader(const std::string& url) const;

    // Returns {"nodes": […], "leader_id": …, "term": …}; {"nodes": []} without a cluster.
    //
    // - A node that does not answer within limits::cluster_status_timeout_ms has
    //   "reachable": false, and null for all values that only this node knows.
    // - "term" is the highest term that a node reports; "leader_id" is the leader of that term, or
    //   null during an election.
    // - "lag" is the number of entries of the leader's log that a node has not confirmed. The
    //   leader reports it, for unreachable nodes, too. It is null while there is no leader, and
    //   for a node that this leader has never reached.
    //
    // Only operators see "entries" and positions in the log, which would reveal hidden
    // bids. For others "url" is "". Operators also get "public_peers" if there are any: the
    // hosts of nodes and services that may be on the Internet, and may be called without TLS.
    // "plain_peers" are those that are called without TLS now. If only some nodes have the key for
    // card payments, operators get the others as "without_stripe_key".
    nlohmann::json describe(bool for_operator) const;

  private:
    nlohmann::json render(const std::vector<SharedProbe::Answer>& answers, bool for_operator) const;

    const Nodes list_nodes_;
    const std::vector<std::string> public_peers_;
    const PeerEncryption encryption_;
    std::vector<Node> nodes_;  // of the last round
    std::vector<SharedProbe::Answer> answers_;
    std::map<std::string, std::string>
        names_;  // by address; a node keeps its id while all are lost
    SharedProbe probe_;
};

// Logs a warning if there are such hosts, or if one of the nodes may be on the Internet.
void warn_of_public_peers(const std::vector<std::string>& hosts,
                          const std::vector<ClusterStatus::Node>& nodes);

// Answers GET /api/status: the server's clock, the metrics of the event stream, the position in the
// log, and whether each service behind the gateway is ready.
// Loop thread only; borrows everything.
class GatewayStatus {
  public:
    struct Service {
        std::string name;
        ServiceClient& client;
        // False if no setting names the service. It is left out until it has answered once at its
        // default address.
        bool is_configured = true;
    };
    struct Parts {
        Host& host;
        const AuctionsView& view;
        const EventHub& hub;
        std::vector<Service> services;  // the auction service is the first
        bool has_bidder_tokens = false;
    };

    explicit GatewayStatus(Parts parts);

    void read(const Responder& respond);
    Task<std::vector<HealthFacts::Service>> probe();

  private:
    std::vector<SharedProbe::Target> targets();
    void note_found_services(const std::vector<SharedProbe::Answer>& answers);
    std::string render(const std::vector<SharedProbe::Answer>& answers) const;

    Parts parts_;
    std::int64_t next_search_us_ = 0;  // for the services that are not configured
    const std::int64_t started_us_;
    SharedProbe probe_;
};

// Null if the list has no such service.
ServiceClient* client_named(const std::vector<GatewayStatus::Service>& services, const char* name);

}  // namespace gavel::gateway
