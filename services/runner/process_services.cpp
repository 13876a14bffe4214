// The members of Process that make its services. settings/service_table.h has their names and
// addresses.

#include <tuple>
#include <utility>
#include <vector>

#include "common/logging/logging.h"
#include "common/runtime/unreadable_json.h"
#include "services/gateway/backend/presence.h"
#include "services/importers/release_0_1/log.h"
#include "services/importers/release_0_1/raft_messages.h"
#include "services/importers/release_0_7/alive_mark.h"
#include "services/notifier/notifier_service.h"
#include "services/runner/machine.h"
#include "services/runner/participant_client.h"
#include "services/runner/process.h"
#include "services/settings/house/house_settings.h"

namespace gavel {
namespace {

void report_nothing(MetricsPage&) {}

}  // namespace

template <class Part>
Process::Report Process::report_of(Part& service, std::vector<std::string> databases) {
    databases_.insert(databases_.end(), databases.begin(), databases.end());
    return [&service, databases = std::move(databases)](MetricsPage& page) {
        service.append_to(page);
        for (const auto& path : databases) append_database_metrics(page, path);
    };
}

template <class Handler>
void Process::start_listed(Service service, std::shared_ptr<Handler> handler,
                           std::vector<std::string> databases) {
    listed_[service] = handler;
    for (const Router::Route* const route : handler->router().routes()) {
        const bool needs_node = route->policy.node != AnsweredBy::receiver;
        if (auction_node_ && needs_node) auction_node_->serve(*route);
    }
    const Report report = report_of(*handler, std::move(databases));
    // A process with all services opens a port for the notifier, but for no other listed service.
    // The gateway's port reports the metrics of those.
    if (settings_.service == service || service == Service::notifier) {
        listen_to_services(with_two_phase_routes(*handler), settings_.listed.at(service).port,
                           report);
    } else {
        reports_without_port_.push_back(report);
    }
    handler->start();
}

// Each service is made after the services that it calls.
void Process::make_services() {
    if (settings_.runs(Service::auction)) make_auction_service();
    if (settings_.runs(Service::history)) make_history_service();
    if (settings_.runs(Service::accounts)) make_accounts_service();
    if (settings_.runs(Service::notifier)) make_notifier_service();
    if (settings_.runs(Service::bidding)) make_bidding_service();
    if (settings_.service == Service::raft_node) make_auction_node();
    if (setup_parts_ && needs_election()) {
        leader_wait_ = std::make_unique<LeaderWait>(loop_, auctions_client());
    }
    if (setup_parts_) follow_house_settings();  // which is all that the backup service does
    if (settings_.runs(Service::gateway)) make_gateway();
    if (settings_.runs(Service::frontend)) make_frontend();
    if (settings_.service == Service::two_phase_coordinator) make_coordinator();
}

void Process::make_auction_service() {
    if (!settings_.raft.log_path.empty()) {
        make_auction_node();
        return;
    }
    auctions_in_memory_ = std::make_unique<auction::AuctionService>(
        host_, settings_.access, settings_.stripe, settings_.runs(Service::gateway));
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
    options.has_own_gateway = settings_.runs(Service::gateway);
    if (setup_parts_)
        options.earlier_served_us = release_0_7::take_alive_mark_us(settings_.data_dir);
    options.stripe = settings_.stripe;
    options.access = settings_.access;
    options.ignores_other_clusters = settings_.is_new_house;
    options.images_path = settings_.data_dir + "/images.db";
    options.people_path = settings_.data_dir + "/people.db";
    options.max_image_bytes = settings_.max_image_bytes;
    options.on_setup = [this] {
        if (house_settings_) house_settings_->read_node();
    };
    options.on_open = [this] { find_older_transactions(); };
    auction_node_ = std::make_unique<AuctionNode>(host_, options);
    if (!options.database) release_0_1::refuse_raft_messages(auction_node_->router(), loop_);
    listen_to_services(
        *auction_node_, settings_.raft.port,
        report_of(*auction_node_, {settings_.raft.log_path, settings_.raft.log_path + ".events",
                                   options.images_path, options.people_path}));
    auction_node_->start();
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

const JSONRequestHandler& Process::with_two_phase_routes(const JSONRequestHandler& service) {
    participants_.push_back(std::make_unique<two_phase::ParticipantHandler>(service));
    return *participants_.back();
}

std::string Process::view_path(const std::string& name) const {
    return auctions_in_memory_ ? ":memory:" : settings_.data_dir + "/" + name;
}

void Process::close_with_tokens(JSONRequestHandler& service, const char* method,
                                const char* pattern) const {
    if (settings_.access != AccessMode::tokens) return;
    service.router().decorate(
        method, pattern,
        [](const JSONRequest& request, const Responder& respond, const Router::Route& next) {
            require_from_service(request);
            next.answer(request, respond);
        });
}

void Process::make_history_service() {
    release_0_1::refuse_running(view_path("history.db"));
    auto& auctions = auctions_client();
    history_ = std::make_unique<history::HistoryService>(
        host_, auctions,
        history::HistoryOptions{view_path("history.db"),
                                [this](const std::string& why) { end_at_once(why); }});
    close_with_tokens(*history_, "POST", "/events");
    listen_to_services(with_two_phase_routes(*history_), settings_.history_port,
                       report_of(*history_, {view_path("history.db")}));
    history_->start();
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
        if (!auctions_in_memory_) options.alarms_path = view_path("alarms.sealed");
    }
    if (auction_node_) options.other_machines = [this] { return auction_node_->other_machines(); };
    const bool is_first_machine =
        !settings_.accounts_were_elsewhere || settings_.service != Service::all;
    people_import_ =
        std::make_unique<release_0_2::PeopleImport>(loop_, auctions_client(), is_first_machine);
    accounts_ =
        std::make_unique<accounts::AccountsService>(host_, *people_import_, std::move(options));
    stored_links_ = std::make_unique<release_0_2::StoredLinks>(host_, *accounts_);
    people_import_->start(accounts_->disk());
    if (auction_node_) auction_node_->serve(accounts_->route_for_machines());
    listen_to_services(*accounts_, settings_.accounts_port,
                       report_of(*accounts_, {view_path("accounts.db")}));
    accounts_->start();
}

void Process::make_notifier_service() {
    const std::string path = view_path("notices.db");
    ServiceClient& auctions = auctions_client();
    const notifier::NotifierOptions options{
        .path = path,
        .on_fatal = [this](const std::string& why) { end_at_once(why); },
        .allow_private_webhooks = settings_.webhook_allow_private,
        .may_call_webhooks = [this] { return !auction_node_ || auction_node_->leads(); },
        .accounts = &client_for(accounts_.get(), settings_.accounts_url)};
    release_0_1::refuse_running(path);
    const auto service = std::make_shared<notifier::NotifierService>(host_, auctions, options);
    close_with_tokens(*service, "GET", "/notifications");
    start_listed(Service::notifier, service, {path});
}

void Process::make_bidding_service() {
    auto& auctions = bids_client();
    bidding_ = std::make_unique<bidding::BiddingService>(loop_, auctions, settings_.access);
    listen_to_services(with_two_phase_routes(*bidding_), settings_.bidding_port,
                       report_of(*bidding_));
    bidding_->start();
}

void Process::make_gateway() {
    ServiceClient* const coordinator = coordinator_client();
    const gateway::PeerEncryption encryption{!settings_.may_call_without_tls(),
                                             [this] { return plain_peers(); }};
    gateway_ = std::make_unique<gateway::GatewayService>(
        host_,
        gateway::GatewayService::Clients{
            auctions_client(), bidding_client(), client_for(history_.get(), settings_.history_url),
            listed_clients(), coordinator, &client_for(accounts_.get(), settings_.accounts_url),
            settings_.access, settings_.public_url, settings_.secrets_dir, settings_.start_lines(),
            settings_.public_peers(), make_setup_service(), encryption, watched_parts(),
            settings_.secrets.cluster,
            bidding::only_passes_on(settings_.access) ? &bids_client() : nullptr,
            !settings_.guard.public_origin.empty(), !settings_.secrets.admin.empty()},
        auction_nodes(),
        [this] { return auction_node_ ? !auction_node_->is_alone() : auctions_are_a_cluster(); },
        settings_.max_subscribers);
    listen_to_clients(*gateway_, settings_.gateway_port, report_of(*gateway_));
    if (settings_.go_gateway_port) {
        listen_to_clients(gateway_->go_handler(), *settings_.go_gateway_port, report_nothing);
    }
    log_access();
    gateway_->start();
    tasks_.add(keep_running(&loop_,
                            std::bind_front(gateway::report_presence, &loop_, &auctions_client())));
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
    for (const auto& [name, url, token] : settings.added) {
        clients_.push_back(settings.connect_added
                               ? settings.connect_added(name)
                               : std::make_unique<ParticipantClient>(host_, url, token));
        participants.push_back({name, *clients_.back(), true});
    }
    coordinator_ = std::make_unique<two_phase::CoordinatorService>(
        loop_, two_phase::CoordinatorService::Options{settings.name, settings.vote_time_ms},
        participants);
    release_0_1::add_records_route(coordinator_->router(), settings_.data_dir);
    listen_to_services(*coordinator_, settings.port, report_of(*coordinator_));
    coordinator_->start();
}

void Process::log_access() const {
    const auto logger = service_logger("gavel");
    if (settings_.access == AccessMode::accounts) {
        logger->info("accounts: everybody can read; only people with an account can bid");
    } else if (settings_.access == AccessMode::tokens) {
        logger->info("tokens: bidding and selling need a bidder token or an account");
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

}  // namespace gavel
