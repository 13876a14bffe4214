#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/batching.h"
#include "common/http/client/cluster_view.h"
#include "common/http/client/service_client.h"
#include "common/http/server/client_limits.h"
#include "common/http/server/middleware.h"
#include "common/runtime/task.h"
#include "consensus/two_phase_commit/driver/coordinator_service.h"
#include "consensus/two_phase_commit/driver/participant_handler.h"
#include "frontend/frontend_handler.h"
#include "services/accounts/accounts_service.h"
#include "services/auction/auction_service.h"
#include "services/backup/later_state.h"
#include "services/bidding/bidding_service.h"
#include "services/gateway/gateway_service.h"
#include "services/history/history_service.h"
#include "services/importers/release_0_1/transactions.h"
#include "services/importers/release_0_2/people_import.h"
#include "services/importers/release_0_2/stored_links.h"
#include "services/node/auction_node.h"
#include "services/runner/leader_wait.h"
#include "services/runner/ports/metrics_handler.h"
#include "services/settings/settings.h"

namespace gavel {

class HouseSettings;
class SetupAgent;
class SetupService;

// What the pages Setup and Status need of a real process.
struct ProcessSetup {
    Environment environment;        // from which the settings were read
    std::function<void()> restart;  // calls Process::shut_down_for_restart(), and starts again
    std::function<void(const std::string& secret)> announce = {};  // see OperatorLink
    std::function<std::vector<std::string>()> plain_peers = {};    // see ClusterTLS
    // Called after an error that would end the process. True: the owner ends the services itself.
    std::function<bool()> handle_failure = {};
};

// Runs the services that the settings name, on one event loop. Only this class knows all services.
// They reach each other through a ServiceClient, which is a function call within the process or
// HTTP.
class Process {
  public:
    // Opens the data and the ports. Throws an error that says what to do. Borrows the host. Calls
    // `on_end` on the loop with the exit status; the owner destroys the process after that turn.
    // Without `setup` it has neither the page Setup nor scheduled backups.
    Process(Host& host, const Settings& settings, std::function<void(int)> on_end,
            std::optional<ProcessSetup> setup = std::nullopt);
    ~Process();
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    // Calls `then` once a log in a database is open; at once with any other log. A Raft node does
    // not wait for its cluster, whose other nodes may be started after it.
    void when_open(Runnable then);
    // Answers pending requests, stores their audit rows, and ends. A second call ends at once.
    void shut_down();
    // The same, but a leader does not hand over. REQUIRES: !is_stopping()
    void shut_down_for_restart();
    bool is_stopping() const { return stopping_; }
    // The first error that ends the process, if there is one.
    const std::optional<std::string>& failure() const { return failure_; }
    // The paths of the databases of its services. Not all of them need to exist.
    const std::vector<std::string>& databases() const { return databases_; }
    // What the log among them has acknowledged; nothing if there is no such log.
    std::optional<LogProgress> log_progress() const;

  private:
    // A client for a service in another process.
    std::unique_ptr<ServiceClient> connect(const ServiceURL& url);
    ServiceClient& client_for(const JSONRequestHandler* local, const ServiceURL& url);
    ServiceClient& batching_client_for(const JSONRequestHandler* local, const ServiceURL& url);
    ServiceClient& auctions_client();
    std::vector<gateway::GatewayStatus::Service> listed_clients();
    bool is_unset(const char* setting) const;
    // Null without coordinators.
    ServiceClient* coordinator_client();
    // A client of the auction service that sends bids in batches, also to the nodes of a cluster.
    ServiceClient& bids_client();
    // For a service with several nodes.
    enum class Batches : std::uint8_t { no, yes };
    ServiceClient& cluster_client(const std::string& service, const std::vector<ServiceURL>& urls,
                                  ClusterView::Kind kind = ClusterView::Kind::with_leader,
                                  Batches batches = Batches::no);
    ServiceClient& bidding_client();
    // Null when the auction service does not run in this process.
    const JSONRequestHandler* auction_handler() const;
    // The auction service has several nodes, none of them in this process.
    bool auctions_are_a_cluster() const;
    // The auction service is a Raft group of several nodes, in this process or elsewhere.
    bool needs_election() const;
    gateway::ClusterStatus::Nodes auction_nodes();
    gateway::GatewayService::Watched watched_parts();
    std::vector<std::string> plain_peers() const;
    // `report` adds the metrics of the service to those of its port.
    using Report = std::function<void(MetricsPage&)>;
    void listen_to_services(const JSONRequestHandler& handler, std::uint16_t port, Report report);
    void listen_to_clients(const JSONRequestHandler& handler, std::uint16_t port, Report report);
    void listen(const JSONRequestHandler& handler, std::uint16_t port, Middleware::Parts parts,
                Report report);
    // The metrics of the whole process.
    void append_to(MetricsPage& page) const;
    std::size_t connection_count() const;
    Task<> stop();
    Task<> wait_for_database(Runnable then);
    using Condition = std::function<bool()>;
    // Ends once the condition holds, or after this many checks.
    Task<> wait_until(Condition condition, int checks);
    void end_at_once(const std::string& why);

    // process_services.cpp
    // The metrics of a service and of its databases. Adds these to databases().
    template <class Part>
    Report report_of(Part& service, std::vector<std::string> databases = {});
    void make_services();
    void make_auction_service();
    void make_auction_node();
    void find_older_transactions();
    void make_bidding_service();
    void make_history_service();
    void make_accounts_service();
    void make_notifier_service();
    // For a JSONRequestHandler that has start() and append_to(MetricsPage&). The metrics include
    // the sizes of `databases`.
    template <class Handler>
    void start_listed(Service service, std::shared_ptr<Handler> handler,
                      std::vector<std::string> databases = {});
    void make_gateway();
    void make_frontend();
    void make_coordinator();
    // Logs who may do what.
    void log_access() const;
    // With bidder tokens, only other services may call this route of a service's own port.
    void close_with_tokens(JSONRequestHandler& service, const char* method,
                           const char* pattern) const;
    // Adds the routes of a participant of two-phase commit.
    const JSONRequestHandler& with_two_phase_routes(const JSONRequestHandler& service);
    // The path of the database of a view.
    std::string view_path(const std::string& name) const;

    // process_setup.cpp
    void follow_house_settings();
    Task<> refuse_older_auction_service(ServiceClient* auctions);
    void apply_settings(SetupPart changed, const Settings& now);
    // Both are null without a mail server.
    static std::pair<Mailer::Send, std::shared_ptr<RefreshToken>> connect_mail(
        const Settings& settings);
    gateway::SetupLinks make_setup_service();
    gateway::ClusterStatus::Nodes other_setup_agents();

    Host& host_;
    Scheduler& loop_;
    const Settings settings_;
    const std::function<void(int)> on_end_;
    const std::optional<ProcessSetup> setup_parts_;
    std::optional<std::string> failure_;
    std::vector<std::string> databases_;
    const std::int64_t started_us_;
    const RequestGuard guard_;
    const RequestGuard service_guard_;
    std::map<std::string, std::shared_ptr<ClusterView>> cluster_views_;  // by the nodes' addresses
    // Each service is created after the services that it calls, and destroyed before them.
    std::vector<std::unique_ptr<ServiceClient>> clients_;
    // At most one of these two is set.
    std::unique_ptr<AuctionNode> auction_node_;
    std::unique_ptr<auction::AuctionService> auctions_in_memory_;
    std::unique_ptr<release_0_1::Transactions> older_transactions_;  // of auction_node_
    std::unique_ptr<history::HistoryService> history_;
    std::unique_ptr<release_0_2::PeopleImport> people_import_;  // accounts_ calls through it
    std::unique_ptr<accounts::AccountsService> accounts_;
    std::unique_ptr<release_0_2::StoredLinks> stored_links_;         // of accounts_
    std::map<Service, std::shared_ptr<JSONRequestHandler>> listed_;  // see ServiceRow::is_listed
    std::vector<Report> reports_without_port_;
    std::unique_ptr<bidding::BiddingService> bidding_;
    std::unique_ptr<LeaderWait> leader_wait_;        // null without setup_parts_ or an election
    std::unique_ptr<HouseSettings> house_settings_;  // null without setup_parts_
    std::unique_ptr<SetupAgent> setup_agent_;        // likewise
    std::unique_ptr<SetupService> setup_;
    std::unique_ptr<gateway::GatewayService> gateway_;
    std::unique_ptr<frontend::FrontendHandler> frontend_;
    std::unique_ptr<two_phase::CoordinatorService> coordinator_;
    std::vector<std::unique_ptr<two_phase::ParticipantHandler>> participants_;
    std::vector<std::unique_ptr<BatchHandler>> batch_handlers_;
    std::vector<std::unique_ptr<MetricsHandler>> metrics_handlers_;
    std::unique_ptr<RateLimiter> limiter_;  // null: no limit
    UnreadResponses unread_answers_{loop_};
    std::vector<std::unique_ptr<Middleware>> middlewares_;
    std::vector<std::unique_ptr<Listener>> servers_;
    bool stopping_ = false;
    bool is_restarting_ = false;
    Tasks tasks_;
};

}  // namespace gavel
