#include "services/runner/process.h"

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/http/client/batching.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/limits.h"
#include "services/contract/mail_texts.h"
#include "services/gateway/backend/bidding_detour.h"
#include "services/gateway/routes/public_route.h"
#include "services/runner/data_guard/start_check.h"
#include "services/runner/machine.h"
#include "services/settings/house/house_settings.h"
#include "services/setup/setup_agent.h"
#include "services/setup/setup_service.h"

namespace gavel {
namespace {

constexpr std::int64_t shutdown_check_ms = 20;
constexpr int handover_checks = 100;  // two seconds
constexpr int shutdown_checks = 150;  // three seconds, then the remaining connections are closed
// The gateways hold their rows for the audit log back, and may be stopped later than its service.
constexpr std::int64_t last_audit_rows_ms = limits::audit_delay_ms + 250;

void make_data_dir(Host& host, const std::string& path) {
    try {
        host.make_folder(path);
    } catch (const std::runtime_error& error) {
        throw std::runtime_error("cannot write to the data folder " + path + " (" + error.what() +
                                 "); give this user access to it, or set DATA_DIR to another one");
    }
}

RequestGuard::Options for_clients(RequestGuard::Options options) {
    options.cross_site_paths = gateway::cross_site_paths();
    return options;
}

RequestGuard::Options for_services(RequestGuard::Options options) {
    options.is_for_services = true;
    return options;
}

// Calls the auction service of this process. Once other nodes have joined it, requests are repeated
// after the loss of a leader.
class LocalAuctions : public ServiceClient {
  public:
    LocalAuctions(Host& host, const AuctionNode& node)
        : node_(node), direct_(host.loop(), node), repeating_(make_repeating(host, node)) {}

    void send(ServiceRequest request, Callback callback) override {
        if (node_.is_alone()) {
            direct_.send(std::move(request), std::move(callback));
        } else {
            repeating_.send(std::move(request), std::move(callback));
        }
    }

  private:
    static ClusterServiceClient make_repeating(Host& host, const JSONRequestHandler& node) {
        std::vector<ClusterServiceClient::Node> nodes;
        nodes.push_back({"self", std::make_unique<InProcessServiceClient>(host.loop(), node)});
        return {"auction service", std::move(nodes), host.loop(), host.random()};
    }

    const AuctionNode& node_;
    InProcessServiceClient direct_;
    ClusterServiceClient repeating_;
};

// A listed service of this machine. A route can ask for the service of the leader's machine, as the
// notifier's routes about webhooks do. Such a request goes through the node.
class LocalService : public ServiceClient {
  public:
    LocalService(Scheduler& loop, const JSONRequestHandler& service, const AuctionNode& node)
        : routes_(service.router()), service_(loop, service), node_(loop, node) {}

    void send(ServiceRequest request, Callback callback) override {
        const std::string_view target = request.target;
        const auto* const route = routes_.find(request.method, target.substr(0, target.find('?')));
        const bool is_local = route == nullptr || route->policy.node == AnsweredBy::receiver;
        (is_local ? service_ : node_).send(std::move(request), std::move(callback));
    }

  private:
    const Router& routes_;
    InProcessServiceClient service_;
    InProcessServiceClient node_;
};

}  // namespace

Process::Process(Host& host, const Settings& settings, std::function<void(int)> on_end,
                 std::optional<ProcessSetup> setup)
    : host_(host),
      loop_(host.loop()),
      settings_(settings),
      on_end_(std::move(on_end)),
      setup_parts_(std::move(setup)),
      started_us_(host.wall_clock_us()),
      guard_(for_clients(settings.guard)),
      service_guard_(for_services(settings.guard)) {
    mail_texts();  // refuses a faulty translation now, instead of with the first mail
    begin_request_ids(host.random());
    const Service service = settings_.service;
    const bool has_data = service != Service::bidding && service != Service::gateway &&
                          service != Service::frontend && service != Service::two_phase_coordinator;
    if (has_data) make_data_dir(host_, settings_.data_dir);
    const bool faces_clients =
        settings_.runs(Service::gateway) || settings_.runs(Service::frontend);
    if (settings_.rate_limits && faces_clients) {
        limiter_ = std::make_unique<RateLimiter>(*settings_.rate_limits);
    }
    try {
        make_services();
    } catch (...) {
        Responder::expect_drops();  // the services that have started are destroyed now
        throw;
    }
    const bool may_call_plain = auction_node_ && settings_.may_call_without_tls();
    gateway::warn_of_public_peers(
        settings_.public_peers(),
        may_call_plain ? auction_node_->members() : std::vector<gateway::ClusterStatus::Node>());
}

Process::~Process() {
    Responder::expect_drops();
}

const JSONRequestHandler* Process::auction_handler() const {
    if (auctions_in_memory_) return &auctions_in_memory_->handler();
    return auction_node_.get();
}

std::optional<LogProgress> Process::log_progress() const {
    if (!auction_node_ || auction_node_->house() == nullptr || !has_log_file(settings_)) {
        return std::nullopt;
    }
    const auction::AuctionHouse& house = *auction_node_->house();
    const auction::AuctionBook& book = house.live().book();
    return LogProgress{house.log_id(), book.last_index(), book.generations()};
}

std::unique_ptr<ServiceClient> Process::connect(const ServiceURL& url) {
    return std::make_unique<AuthenticatedServiceClient>(host_.connect(url),
                                                        settings_.secrets.cluster);
}

ServiceClient& Process::client_for(const JSONRequestHandler* local, const ServiceURL& url) {
    if (local != nullptr) {
        clients_.push_back(std::make_unique<InProcessServiceClient>(loop_, *local));
    } else {
        clients_.push_back(connect(url));
    }
    return *clients_.back();
}

ServiceClient* Process::coordinator_client() {
    if (settings_.coordinator_urls.empty()) return nullptr;
    return &cluster_client("coordinator", settings_.coordinator_urls,
                           ClusterView::Kind::equal_nodes);
}

std::vector<gateway::GatewayStatus::Service> Process::listed_clients() {
    std::vector<gateway::GatewayStatus::Service> services;
    for (const ServiceRow& row : service_table) {
        if (!row.is_listed) continue;
        const auto* const local =
            settings_.runs(row.service) ? listed_.at(row.service).get() : nullptr;
        ServiceClient& client = local != nullptr && auction_node_
                                    ? *clients_.emplace_back(std::make_unique<LocalService>(
                                          loop_, *local, *auction_node_))
                                    : client_for(local, settings_.listed.at(row.service).url);
        std::string name = row.name;
        std::ranges::replace(name, '_', ' ');
        services.push_back({.name = name,
                            .client = client,
                            .is_configured = local != nullptr || !is_unset(row.url_setting)});
    }
    return services;
}

bool Process::is_unset(const char* setting) const {
    return setup_parts_ && !setup_parts_->environment.find(setting);
}

// Sends requests in batches. REQUIRES: the service uses listen_to_services()
ServiceClient& Process::batching_client_for(const JSONRequestHandler* local,
                                            const ServiceURL& url) {
    if (local != nullptr) return client_for(local, url);
    clients_.push_back(std::make_unique<BatchingServiceClient>(loop_, connect(url)));
    return *clients_.back();
}

bool Process::auctions_are_a_cluster() const {
    return auction_handler() == nullptr && settings_.auction_urls.size() > 1;
}

bool Process::needs_election() const {
    if (!auction_node_) return auctions_are_a_cluster();
    return settings_.auction_database.empty() && !auction_node_->is_alone();
}

ServiceClient& Process::auctions_client() {
    if (auction_node_) {
        clients_.push_back(std::make_unique<LocalAuctions>(host_, *auction_node_));
        return *clients_.back();
    }
    if (!auctions_are_a_cluster()) {
        return batching_client_for(auction_handler(), settings_.auction_urls.front());
    }
    return cluster_client("auction service", settings_.auction_urls);
}

// Other writes do not share the batches to a cluster, since some wait for seconds, as for Stripe.
ServiceClient& Process::bids_client() {
    if (!auctions_are_a_cluster()) return auctions_client();
    return cluster_client("auction service", settings_.auction_urls, ClusterView::Kind::with_leader,
                          Batches::yes);
}

ServiceClient& Process::cluster_client(const std::string& service,
                                       const std::vector<ServiceURL>& urls, ClusterView::Kind kind,
                                       Batches batches) {
    std::vector<ClusterServiceClient::Node> nodes;
    std::string addresses;
    for (const auto& url : urls) {
        auto client = connect(url);
        if (batches == Batches::yes) {
            client = std::make_unique<BatchingServiceClient>(loop_, std::move(client));
        }
        nodes.push_back({url.text(), std::move(client)});
        addresses += url.authority() + ',';
    }
    std::shared_ptr<ClusterView>& view = cluster_views_[addresses];
    if (view == nullptr) {
        std::vector<std::unique_ptr<ServiceClient>> asked;
        asked.reserve(urls.size());
        for (const auto& url : urls) asked.push_back(connect(url));
        view = std::make_shared<ClusterView>(loop_, kind, std::move(asked));
    }
    clients_.push_back(std::make_unique<ClusterServiceClient>(service, std::move(nodes), loop_,
                                                              host_.random(), view));
    return *clients_.back();
}

ServiceClient& Process::bidding_client() {
    ServiceClient& bidding = batching_client_for(bidding_.get(), settings_.bidding_url);
    if (bidding_ != nullptr) return bidding;
    ServiceClient& auctions = bids_client();
    clients_.push_back(std::make_unique<gateway::BiddingDetour>(loop_, bidding, auctions));
    return *clients_.back();
}

gateway::ClusterStatus::Nodes Process::auction_nodes() {
    if (auction_node_) return [this] { return auction_node_->members(); };
    std::vector<gateway::ClusterStatus::Node> nodes;
    if (auctions_are_a_cluster()) {
        // Clients of their own, so that a status request does not wait behind bids.
        for (const auto& url : settings_.auction_urls) {
            nodes.push_back({url.authority(), &client_for(nullptr, url)});
        }
    }
    return [nodes] { return nodes; };
}

gateway::GatewayService::Watched Process::watched_parts() {
    std::vector<gateway::ClusterStatus::Node> coordinators;
    for (const auto& url : settings_.coordinator_urls) {
        coordinators.push_back({url.authority(), &client_for(nullptr, url)});
    }
    const bool knows_accounts = accounts_ || !is_unset(row_of(Service::accounts).url_setting);
    return {std::move(coordinators), !knows_accounts && settings_.access != AccessMode::accounts,
            [this] { return auction_node_ ? auction_node_->id() : 0; }};
}

std::vector<std::string> Process::plain_peers() const {
    if (!setup_parts_ || !setup_parts_->plain_peers) return {};
    return setup_parts_->plain_peers();
}

// Other services send their requests in batches.
void Process::listen_to_services(const JSONRequestHandler& handler, std::uint16_t port,
                                 Report report) {
    batch_handlers_.push_back(std::make_unique<BatchHandler>(
        loop_, handler,
        [this, number = middlewares_.size()](const auto& route, const LoggedRequest& request) {
            middlewares_[number]->finish_batched(route, request, loop_.now_us());
        }));
    std::function<void(const JSONRequest&)> observe;
    if (&handler == auction_node_.get()) {
        observe = [this](const JSONRequest& request) { auction_node_->check_call(request); };
    }
    listen(*batch_handlers_.back(), port,
           {.service = handler.service(),
            .unix_us = [this] { return host_.wall_clock_us(); },
            .guard = service_guard_,
            .secrets = settings_.secrets,
            .observe = std::move(observe),
            .is_starting = [this] { return leader_wait_ && leader_wait_->is_quiet(); }},
           std::move(report));
}

void Process::listen_to_clients(const JSONRequestHandler& handler, std::uint16_t port,
                                Report report) {
    listen(handler, port,
           {.service = handler.service(),
            .limiter = limiter_.get(),
            .unix_us = [this] { return host_.wall_clock_us(); },
            .guard = guard_,
            .secrets = settings_.secrets,
            .unread = &unread_answers_,
            .path_prefix = settings_.path_prefix,
            .serves_frontends = port == settings_.gateway_port,
            .api_path = std::string(gateway::api_path),
            .limit_of = gateway::limits_of_routes()},
           std::move(report));
}

void Process::listen(const JSONRequestHandler& handler, std::uint16_t port, Middleware::Parts parts,
                     Report report) {
    // Each port reports its own service, and only one of them the process, so that sums over all
    // ports are right.
    const bool reports_process =
        port == settings_.gateway_port || !settings_.runs(Service::gateway);
    const std::size_t number = servers_.size();
    const auto metrics = [this, report = std::move(report), reports_process, number] {
        MetricsPage page;
        if (reports_process) append_to(page);
        const Middleware& middleware = *middlewares_[number];
        middleware.metrics().append_to(page);
        page.gauge("gavel_http_connections", "Open connections of clients.",
                   {{"service", middleware.service()}},
                   static_cast<double>(servers_[number]->connection_count()));
        report(page);
        return page.text();
    };
    if (settings_.access == AccessMode::tokens) {
        parts.name_of_token = [this](std::string_view token) {
            return name_in_bidder_token(token, settings_.bidder_token_key,
                                        host_.wall_clock_us() / 1'000'000);
        };
    }
    middlewares_.push_back(std::make_unique<Middleware>(std::move(parts)));
    metrics_handlers_.push_back(
        std::make_unique<MetricsHandler>(handler, loop_, auctions_client(), metrics));
    const std::size_t max_connections =
        std::max(limits::max_connections,
                 settings_.max_subscribers + limits::connections_beside_subscribers);
    const std::string& address =
        &handler == frontend_.get() ? settings_.frontend_address() : settings_.bind_address;
    servers_.push_back(host_.listen({address, port, max_connections, middlewares_.back().get()},
                                    *metrics_handlers_.back()));
    service_logger(handler.service())->info("listening on {}:{}", address, port);
}

void Process::append_to(MetricsPage& page) const {
    page.gauge("gavel_info", "The version of this process.", {{"version", GAVEL_VERSION}}, 1);
    append_process_metrics(page, started_us_);
    page.gauge("gavel_plain_peers", "Other machines' ports that this process calls without TLS.",
               {}, static_cast<double>(plain_peers().size()));
    if (limiter_) limiter_->append_to(page);
    for (const Report& report : reports_without_port_) report(page);
    if (setup_ == nullptr) return;
    setup_->append_to(page);
    setup_agent_->append_to(page);
}

void Process::shut_down() {
    if (stopping_) return on_end_(0);
    stopping_ = true;
    tasks_.add(stop());
}

Task<> Process::stop() {
    service_logger("gavel")->info("stopping");
    if (setup_agent_) setup_agent_->shut_down();
    // While another node takes over leadership, this one still answers. So the cluster needs no
    // election time-out. For new settings all nodes restart, so none can take over.
    const bool hands_over =
        !is_restarting_ && auction_node_ && auction_node_->hand_over_leadership();
    const Condition has_handed_over = [this] { return auction_node_->has_handed_over(); };
    if (hands_over) co_await wait_until(has_handed_over, handover_checks);
    if (settings_.service == Service::accounts) co_await pause_ms(loop_, last_audit_rows_ms);
    for (const auto& server : servers_) server->shut_down();
    if (auctions_in_memory_) auctions_in_memory_->shut_down();
    if (auction_node_) auction_node_->shut_down();
    const Condition has_finished = [this] {
        const bool has_stored_audit = !gateway_ || gateway_->flush_audit_rows();
        return has_stored_audit && connection_count() == 0;
    };
    co_await wait_until(has_finished, shutdown_checks);
    on_end_(0);
}

void Process::shut_down_for_restart() {
    service_logger("gavel")->info("starting again with the new settings from the page Setup");
    is_restarting_ = true;
    shut_down();
}

void Process::when_open(Runnable then) {
    tasks_.add(wait_for_database(std::move(then)));
}

Task<> Process::wait_for_database(Runnable then) {
    constexpr std::int64_t open_check_ms = 20;
    const bool has_database = auction_node_ != nullptr && !settings_.auction_database.empty() &&
                              settings_.service != Service::raft_node;
    while (has_database && auction_node_->house() == nullptr) {
        co_await pause_ms(loop_, open_check_ms);
    }
    then();
}

Task<> Process::wait_until(Condition condition, int checks) {
    for (; !condition() && checks > 0; --checks) co_await pause_ms(loop_, shutdown_check_ms);
}

std::size_t Process::connection_count() const {
    std::size_t count = 0;
    for (const auto& server : servers_) count += server->connection_count();
    return count;
}

void Process::end_at_once(const std::string& why) {
    if (setup_parts_ && setup_parts_->handle_failure && setup_parts_->handle_failure()) return;
    service_logger("gavel")->critical("stopping after an error: {}", why);
    if (!failure_) failure_ = why;
    // The servers still send finished answers, but accept no new requests.
    for (const auto& server : servers_) server->shut_down();
    loop_.call_after_ms(shutdown_check_ms, [this] { on_end_(1); });
}

}  // namespace gavel
