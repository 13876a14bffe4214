#include "services/runner/process.h"

#include <algorithm>
#include <stdexcept>
#include <tuple>
#include <utility>
#include <vector>

#include "common/http/client/batching.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/backup/release_0_1/log.h"
#include "services/compatibility/bidder_tokens.h"
#include "services/compatibility/release_0_1/raft_messages.h"
#include "services/contract/mail_texts.h"
#include "services/gateway/route_table.h"
#include "services/runner/machine.h"
#include "services/settings/house/house_settings.h"
#include "services/settings/house/saved_setup.h"
#include "services/setup/setup_agent.h"
#include "services/setup/setup_service.h"

namespace gavel {
namespace {

constexpr std::int64_t shutdown_check_ms = 20;
constexpr int handover_checks = 100;  // two seconds
constexpr int shutdown_checks = 150;  // three seconds, then the remaining connections are closed

void make_data_dir(Host& host, const std::string& path) {
    try {
        host.make_folder(path);
    } catch (const std::runtime_error& error) {
        throw std::runtime_error("cannot write to the data folder " + path + " (" + error.what() +
                                 "); give this user access to it, or set DATA_DIR to another one");
    }
}

void report_nothing(MetricsPage&) {}

// The metrics of a service and of its databases.
template <class Part>
std::function<void(MetricsPage&)> report_of(Part& service,
                                            std::vector<std::string> databases = {}) {
    return [&service, databases = std::move(databases)](MetricsPage& page) {
        service.append_to(page);
        for (const auto& path : databases) append_database_metrics(page, path);
    };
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
    const bool has_data = settings_.runs(Service::auction) || settings_.runs(Service::history) ||
                          settings_.runs(Service::listed) || settings_.runs(Service::accounts) ||
                          settings_.runs(Service::backup) ||
                          settings_.service == Service::raft_node;
    if (has_data) make_data_dir(host_, settings_.data_dir);
    const bool faces_clients =
        settings_.runs(Service::gateway) || settings_.runs(Service::frontend);
    if (settings_.rate_limits && faces_clients) {
        limiter_ = std::make_unique<RateLimiter>(*settings_.rate_limits);
    }
    try {
        if (settings_.runs(Service::auction)) make_auction_service();
        if (settings_.runs(Service::history)) make_history_service();
        if (settings_.runs(Service::accounts)) make_accounts_service();
        for (const ListedService& listed : listed_services()) make_listed_service(listed);
        if (settings_.runs(Service::bidding)) make_bidding_service();
        if (settings_.service == Service::raft_node) make_auction_node();
        if (setup_parts_ && needs_election()) {
            leader_wait_ = std::make_unique<LeaderWait>(loop_, auctions_client());
        }
        if (setup_parts_) follow_house_settings();
        if (settings_.runs(Service::gateway)) make_gateway();
        if (settings_.runs(Service::frontend)) make_frontend();
        if (settings_.service == Service::two_phase_coordinator) make_coordinator();
    } catch (...) {
        Responder::expect_drops();  // the services that have started are destroyed now
        throw;
    }
    const bool may_call_plain = auction_node_ && settings_.tls_mode != TLSMode::require;
    gateway::warn_of_public_peers(
        settings_.public_peers(),
        may_call_plain ? auction_node_->members() : std::vector<gateway::ClusterStatus::Node>());
}

Process::~Process() {
    Responder::expect_drops();
}

void Process::make_auction_service() {
    if (!settings_.raft.log_path.empty()) {
        make_auction_node();
        return;
    }
    auctions_in_memory_ =
        std::make_unique<auction::AuctionService>(host_, settings_.access, settings_.stripe);
    auctions_in_memory_->set_name_check(
        compatibility::bidder_token_check(settings_.bidder_token_key, host_));
    auto& handler = auctions_in_memory_->handler();
    two_phase::guard_participant_routes(handler);
    listen_to_services(handler, settings_.auction_port, report_of(*auctions_in_memory_));
}

void Process::make_auction_node() {
    AuctionNode::Options options;
    options.node = settings_.raft;
    if (!settings_.auction_database.empty() && settings_.service != Service::raft_node) {
        options.database = settings_.connect_database(settings_.auction_database);
    } else {
        release_0_1::refuse_running(settings_.raft.log_path);
        release_0_1::upgrade_log(settings_.raft.log_path, settings_.raft.peers);
    }
    options.on_fatal = [this](const std::string& why) { end_at_once(why); };
    options.on_removed = [this](const std::string& why) {
        service_logger("gavel")->warn("{}", why);
        shut_down();
    };
    options.check_record = settings_.check_record;
    if (setup_parts_ && settings_.has_all_data()) {
        // The file has whole seconds.
        const std::int64_t until_s = SavedSetup::read(settings_.data_dir).outage_until_s;
        if (until_s != 0) options.earlier_outage_end_us = (until_s + 1) * 1'000'000;
    }
    options.stripe = settings_.stripe;
    options.access = settings_.access;
    options.ignores_other_clusters = settings_.is_new_house;
    options.images_path = settings_.data_dir + "/images.db";
    options.people_path = settings_.data_dir + "/people.db";
    options.max_image_bytes = settings_.max_image_bytes;
    options.name_check = compatibility::bidder_token_check(settings_.bidder_token_key, host_);
    options.on_setup = [this] {
        if (house_settings_) house_settings_->read_node();
    };
    options.on_open = [this] { find_older_transactions(); };
    auction_node_ = std::make_unique<AuctionNode>(host_, options);
    if (!options.database) {
        release_0_1::refuse_raft_messages(auction_node_->router(), loop_);
        named_members_ =
            std::make_unique<compatibility::NamedMembers>(host_, *auction_node_, settings_.raft);
    }
    listen_to_services(
        *auction_node_, settings_.raft.port,
        report_of(*auction_node_, {settings_.raft.log_path, settings_.raft.log_path + ".events",
                                   options.images_path, options.people_path}));
    if (!named_members_ || !settings_.waits_to_be_added) return auction_node_->start();
    named_members_->start_when_added([this] { auction_node_->start(); });
}

void Process::find_older_transactions() {
    older_transactions_ =
        std::make_unique<release_0_1::Transactions>(release_0_1::Transactions::Parts{
            .host = host_,
            .routes = auction_node_->router(),
            .house = *auction_node_->house(),
            .data_dir = settings_.data_dir,
            .cluster_log_path =
                settings_.service == Service::raft_node ? settings_.raft.log_path : "",
            .connect_coordinators = [this] { return coordinator_client(); }});
}

const JSONRequestHandler* Process::auction_handler() const {
    if (auctions_in_memory_) return &auctions_in_memory_->handler();
    return auction_node_.get();
}

const JSONRequestHandler& Process::with_two_phase_routes(const JSONRequestHandler& service) {
    participants_.push_back(std::make_unique<two_phase::ParticipantHandler>(service));
    return *participants_.back();
}

std::string Process::view_path(const std::string& name) const {
    return auctions_in_memory_ ? ":memory:" : settings_.data_dir + "/" + name;
}

void Process::make_history_service() {
    release_0_1::refuse_running(view_path("history.db"));
    auto& auctions = auctions_client();
    history_ = std::make_unique<history::HistoryService>(
        host_, auctions,
        history::HistoryOptions{view_path("history.db"),
                                [this](const std::string& why) { end_at_once(why); }});
    listen_to_services(with_two_phase_routes(*history_), settings_.history_port,
                       report_of(*history_, {view_path("history.db")}));
    history_->start();
}

void Process::make_listed_service(const ListedService& listed) {
    const Settings::Place& place = settings_.listed.at(listed.name);
    if (!place.runs_here) return;
    const std::string path = listed.database == nullptr ? "" : view_path(listed.database);
    const MadeService& made = listed_[listed.name] = listed.make(
        {host_, settings_, auctions_client(), client_for(accounts_.get(), settings_.accounts_url),
         path, std::bind_front(&Process::end_at_once, this), auction_node_.get(), accounts_.get()});
    for (const Router::Route* const route : made.handler->router().routes()) {
        const bool needs_node = route->policy.node != AnsweredBy::receiver;
        if (auction_node_ && needs_node) auction_node_->serve(*route);
    }
    const Report report = [&made, path](MetricsPage& page) {
        made.append_metrics(page);
        append_database_metrics(page, path);
    };
    if (listed.always_listens || settings_.service != Service::all) {
        listen_to_services(with_two_phase_routes(*made.handler), place.port, report);
    } else {
        reports_without_port_.push_back(report);
    }
    made.start();
}

void Process::make_accounts_service() {
    accounts::AccountsService::Options options{
        .path = view_path("accounts.db"),
        .on_fatal = [this](const std::string& why) { end_at_once(why); },
        .public_url = settings_.public_url,
        .send_mail = settings_.send_mail,
        .provider = settings_.provider,
        .secrets = {settings_.secrets.cluster, settings_.secrets.other_cluster},
        .allow_private_endpoints = settings_.webhook_allow_private,
        .push_contact = settings_.push_contact};
    if (!options.send_mail) {
        std::tie(options.send_mail, options.mail_refresh_token) = connect_mail(settings_);
    }
    if (setup_parts_) {
        options.await_settings = [this](const auto& then) { house_settings_->when_known(then); };
    }
    if (settings_.accounts_were_elsewhere && settings_.service == Service::all) {
        options.first_machine = &client_for(nullptr, settings_.accounts_url);
    }
    if (auction_node_) options.other_machines = [this] { return auction_node_->other_machines(); };
    accounts_ =
        std::make_unique<accounts::AccountsService>(host_, auctions_client(), std::move(options));
    if (auction_node_) auction_node_->serve(accounts_->route_for_machines());
    listen_to_services(*accounts_, settings_.accounts_port,
                       report_of(*accounts_, {view_path("accounts.db")}));
    accounts_->start();
}

void Process::make_bidding_service() {
    auto& auctions = auctions_client();
    bidding_ = std::make_unique<bidding::BiddingService>(loop_, auctions, settings_.access);
    listen_to_services(with_two_phase_routes(*bidding_), settings_.bidding_port,
                       report_of(*bidding_));
    bidding_->start();
}

void Process::make_gateway() {
    ServiceClient* const coordinator = coordinator_client();
    const gateway::PeerEncryption encryption{settings_.tls_mode == TLSMode::require,
                                             [this] { return plain_peers(); }};
    gateway_ = std::make_unique<gateway::GatewayService>(
        host_,
        gateway::GatewayService::Clients{
            auctions_client(), batching_client_for(bidding_.get(), settings_.bidding_url),
            client_for(history_.get(), settings_.history_url), listed_clients(), coordinator,
            &client_for(accounts_.get(), settings_.accounts_url), settings_.access,
            settings_.public_url, settings_.secrets_dir, settings_.start_lines(),
            settings_.public_peers(), make_setup_service(), encryption, watched_parts(),
            settings_.secrets.cluster, bidding_ != nullptr ? bidding_->bypass() : nullptr},
        auction_nodes(),
        [this] { return auction_node_ ? !auction_node_->is_alone() : auctions_are_a_cluster(); },
        settings_.max_subscribers);
    listen_to_clients(*gateway_, settings_.gateway_port, report_of(*gateway_));
    if (settings_.go_gateway_port) {
        listen_to_clients(gateway_->go_handler(), *settings_.go_gateway_port, report_nothing);
    }
    log_access();
    gateway_->start();
    if (setup_parts_) gateway_->watch_health();
}

void Process::make_frontend() {
    auto& gateway = client_for(gateway_.get(), settings_.gateway_url);
    frontend_ = std::make_unique<frontend::FrontendHandler>(
        gateway, settings_.static_dir, settings_.public_url, &loop_,
        [this] { return host_.wall_clock_us(); });
    listen_to_clients(*frontend_, settings_.frontend_port, report_nothing);
}

void Process::make_coordinator() {
    const auto& settings = settings_.coordinator;
    std::vector<two_phase::CoordinatorService::Participant> participants;
    for (const auto& [name, urls] : settings.participants) {
        participants.push_back({name, urls.size() == 1 ? batching_client_for(nullptr, urls.front())
                                                       : cluster_client(name, urls)});
    }
    coordinator_ = std::make_unique<two_phase::CoordinatorService>(
        loop_, two_phase::CoordinatorService::Options{settings.name, settings.vote_time_ms},
        participants);
    release_0_1::add_records_route(coordinator_->router(), settings_.data_dir);
    listen_to_services(*coordinator_, settings.port, report_of(*coordinator_));
    coordinator_->start();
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
    return &cluster_client("coordinator", settings_.coordinator_urls);
}

std::vector<gateway::GatewayStatus::Service> Process::listed_clients() {
    std::vector<gateway::GatewayStatus::Service> services;
    for (const ListedService& listed : listed_services()) {
        const Settings::Place& place = settings_.listed.at(listed.name);
        const auto* const local = place.runs_here ? listed_.at(listed.name).handler.get() : nullptr;
        ServiceClient& client = local != nullptr && auction_node_
                                    ? *clients_.emplace_back(std::make_unique<LocalService>(
                                          loop_, *local, *auction_node_))
                                    : client_for(local, place.url);
        services.push_back(
            {.name = listed.name + std::string(" service"),
             .client = client,
             .is_configured = place.runs_here || !is_unset(listed.setting("URL").c_str())});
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

ServiceClient& Process::cluster_client(const std::string& service,
                                       const std::vector<ServiceURL>& urls) {
    std::vector<ClusterServiceClient::Node> nodes;
    for (const auto& url : urls) {
        nodes.push_back({"http://" + url.authority(), connect(url)});
    }
    clients_.push_back(
        std::make_unique<ClusterServiceClient>(service, std::move(nodes), loop_, host_.random()));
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
    return {std::move(coordinators),
            !accounts_ && is_unset("ACCOUNTS_SERVICE_URL") && settings_.access == AccessMode::open};
}

std::vector<std::string> Process::plain_peers() const {
    if (!setup_parts_ || !setup_parts_->plain_peers) return {};
    return setup_parts_->plain_peers();
}

// Other services send their requests in batches.
void Process::listen_to_services(const JSONRequestHandler& handler, std::uint16_t port,
                                 Report report) {
    batch_handlers_.push_back(std::make_unique<BatchHandler>(loop_, handler));
    std::function<void(const JSONRequest&)> observe;
    if (&handler == auction_node_.get()) {
        observe = [this](const JSONRequest& request) { auction_node_->note_call(request); };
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
    middlewares_.push_back(std::make_unique<Middleware>(std::move(parts)));
    compatibility_handlers_.push_back(std::make_unique<compatibility::CompatibilityHandler>(
        handler, !settings_.bidder_token_key.empty()));
    metrics_handlers_.push_back(std::make_unique<MetricsHandler>(*compatibility_handlers_.back(),
                                                                 auctions_client(), metrics));
    const std::size_t max_connections =
        std::max(limits::max_connections,
                 settings_.max_subscribers + limits::connections_beside_subscribers);
    const std::string& address =
        &handler == frontend_.get() ? settings_.frontend_address() : settings_.bind_address;
    servers_.push_back(host_.listen({address, port, max_connections, middlewares_.back().get()},
                                    *metrics_handlers_.back()));
    service_logger(handler.service())->info("listening on {}:{}", address, port);
}

void Process::log_access() const {
    const auto logger = service_logger("gavel");
    if (settings_.access == AccessMode::accounts) {
        logger->info("accounts: everybody can read; only people with an account can bid");
    } else if (settings_.guard.open_to_all) {
        logger->warn(
            "ACCESS=open: everybody who reaches this server can bid under any name; "
            "ACCESS=accounts "
            "lets only people with an account bid");
    } else {
        logger->info(
            "open: anybody on this machine or a private network can bid under any name, and so can "
            "all visitors of a reverse proxy here that sends no X-Forwarded-For");
    }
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
    if (stopping_) {
        on_end_(0);
        return;
    }
    stopping_ = true;
    service_logger("gavel")->info("stopping");
    if (setup_agent_) setup_agent_->shut_down();
    // While another node takes over leadership, this one still answers. So the cluster needs no
    // election time-out. For new settings all nodes restart, so none can take over.
    const bool hands_over =
        !is_restarting_ && auction_node_ && auction_node_->hand_over_leadership();
    wait_until([this, hands_over] { return !hands_over || !auction_node_->leads(); },
               handover_checks, [this] { close_servers(); });
}

void Process::shut_down_for_restart() {
    service_logger("gavel")->info("starting again with the new settings from the page Setup");
    for (const auto& server : servers_) server->shut_down();
    is_restarting_ = true;
    wait_until([this] { return !gateway_ || gateway_->flush_audit_rows(); }, handover_checks,
               [this] {
                   if (!stopping_) shut_down();
               });
}

void Process::close_servers() {
    for (const auto& server : servers_) server->shut_down();
    if (auctions_in_memory_) auctions_in_memory_->shut_down();
    if (auction_node_) auction_node_->shut_down();
    wait_until([this] { return connection_count() == 0; }, shutdown_checks, [this] { on_end_(0); });
}

void Process::when_open(const std::function<void()>& then) {
    constexpr std::int64_t open_check_ms = 20;
    const bool has_database = auction_node_ != nullptr && !settings_.auction_database.empty() &&
                              settings_.service != Service::raft_node;
    if (!has_database || auction_node_->house() != nullptr) return then();
    loop_.call_after_ms(open_check_ms, [this, then] { when_open(then); });
}

void Process::wait_until(const std::function<bool()>& condition, int checks,
                         const std::function<void()>& then) {
    if (condition() || checks == 0) return then();
    loop_.call_after_ms(shutdown_check_ms, [this, condition, checks, then] {
        wait_until(condition, checks - 1, then);
    });
}

std::size_t Process::connection_count() const {
    std::size_t count = 0;
    for (const auto& server : servers_) count += server->connection_count();
    return count;
}

void Process::end_at_once(const std::string& why) {
    service_logger("gavel")->critical("stopping after an error: {}", why);
    if (!failure_) failure_ = why;
    // The servers still send finished answers, but accept no new requests.
    for (const auto& server : servers_) server->shut_down();
    loop_.call_after_ms(shutdown_check_ms, [this] { on_end_(1); });
}

}  // namespace gavel
