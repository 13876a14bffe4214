#include "services/node/auction_node.h"

#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "consensus/raft/driver/raft_handler.h"
#include "consensus/table_log/driver/table_log_node.h"
#include "consensus/two_phase_commit/driver/participant_handler.h"
#include "services/auction/book/action_traits.h"
#include "services/backup/stored_log.h"
#include "services/node/leaving_guard.h"

namespace gavel {
namespace {

// A single node and a database have no other copy of the log, but the events on this disk show how
// long it was.
void refuse_shortened_log(const std::string& log_path, const LogNode::Opening& opening,
                          const char* remedy) {
    const auto events = auction::EventStore::look_into(log_path + ".events");
    if (!events) return;
    const bool is_same = events->log_id == opening.log_id;
    if (!is_same && opening.last_index > 0) return;
    if (events->reached_index <= opening.last_index) return;
    throw std::runtime_error(log_path + ": the log ends at entry " +
                             std::to_string(opening.last_index) + ", but its events reach entry " +
                             std::to_string(events->reached_index) +
                             ": acknowledged entries are missing; restore " + remedy);
}

std::string name_of_command(std::string_view record) {
    try {
        return auction::traits_of(auction::decode(record).action).name;
    } catch (const MalformedBytes&) {
        return "";  // of a later release
    }
}

// Adds to the status of a node whether it could make card payments as the leader, and whether it
// requires accounts.
void add_settings(const AuctionNode::Options* options, const JSONRequest& request,
                  const Responder& respond, const Router::Route& next) {
    const bool has_key = !options->stripe.secret_key.empty();
    const char* const access = to_string(options->access);
    next.answer(request, Responder([has_key, access, respond](Response answer) {
                    if (answer.status != 200) return respond(std::move(answer));
                    nlohmann::json status = parse_json(answer.body);
                    status["cards"] = has_key ? "on" : "off";
                    status["access"] = access;
                    answer.body = json_text(status);
                    respond(std::move(answer));
                }));
}

}  // namespace

AuctionNode::AuctionNode(Host& host, const Options& options)
    : JSONRequestHandler("auction_service"),
      host_(host),
      options_(options),
      self_(host.loop(), *this),
      older_services_(host.loop()) {
    constexpr auto own_version = auction::Command::current_rules_version;
    if (options.database) {
        // The process that finds the log empty is its only founder.
        const auto make_reader = [this](const LogNode::Opening& opening) -> StateMachine& {
            return open(opening, opening.last_index == 0 ? own_version : 0);
        };
        auto node = std::make_unique<table_log::TableLogNode>(
            host,
            table_log::TableLogNode::Settings{options.database, options.node.advertised_url,
                                              options.node.port, options.node.token,
                                              options.node.snapshot_interval_entries,
                                              options.node.listens_on_ipv4_only},
            make_reader);
        node_handler_ = std::make_unique<table_log::TableLogHandler>(host.loop(), *node);
        node_ = std::move(node);
    } else {
        const auto make_reader = [this](const LogNode::Opening& opening) -> StateMachine& {
            return open(opening, static_cast<const raft::RaftNode&>(*node_).founders_version());
        };
        auto settings = options.node;
        settings.version = own_version;
        settings.oldest_version = auction::Command::oldest_rules_in_cluster;
        settings.older_refusal = older_release_refusal;
        settings.joint_support = [this](raft::NodeId learner) {
            using enum raft::JointSupport;
            const auto shares = agreement_->shares_format(learner, auction::Command::rules_of_0_9);
            return !shares ? unknown : *shares ? yes : no;
        };
        auto node = std::make_unique<raft::RaftNode>(host, settings, make_reader);
        node_handler_ = std::make_unique<raft::RaftHandler>(host.loop(), *node, name_of_command);
        node_handler_->router().decorate("DELETE", "/raft/members/<id>",
                                         std::bind_front(&AuctionNode::remove_member, this));
        node_ = std::move(node);
    }
    backup_handler_ = std::make_unique<BackupHandler>(host, *node_, options.node.log_path,
                                                      [this] { return not_ready_because(); });
    add_health_routes([this] { return ready_unless(not_ready_because()); });
    route("GET", "/book", internal(AnsweredBy::receiver), &AuctionNode::book);
    node_handler_->router().decorate("GET", "/raft/status",
                                     std::bind_front(add_settings, &options_));
    serve(*node_handler_);
    serve(*backup_handler_);
    node_->on_fatal(options_.on_fatal);
    node_->on_removed(options_.on_removed);
    node_->on_open([this] { house_->follow(*node_->log()); });
    node_->on_change([this] { leader_changed(); });
}

AuctionNode::~AuctionNode() {
    // No thread waits for it while it ends.
    if (options_.database) options_.database->interrupt();
}

StateMachine& AuctionNode::open(const LogNode::Opening& opening, std::uint8_t founders_version) {
    const std::string& log_path = options_.node.log_path;
    if (options_.database) {
        refuse_shortened_log(log_path, opening,
                             "the database, or move the data folder away to continue without them");
    } else if (opening.is_alone) {
        refuse_shortened_log(log_path, opening,
                             "the data folder from a backup, or move it away to start empty");
    }
    auction::AuctionHouse::Options options;
    options.log_id = opening.log_id;
    options.events_path = log_path + ".events";
    options.next_node = [this] { return next_node(); };
    options.on_fatal = options_.on_fatal;
    options.check_record = options_.check_record;
    options.has_own_gateway = options_.has_own_gateway;
    options.earlier_served_us = options_.earlier_served_us;
    options.waits_for_time = [this] { return agreement_->waits_for_time(); };
    house_ = std::make_unique<auction::AuctionHouse>(host_, options, opening.snapshot);
    attachments_ = std::make_unique<auction::Attachments>(
        *house_, auction::Attachments::Options{
                     .images_path = options_.images_path,
                     .people_path = options_.people_path,
                     .other_nodes = [this] { return other_nodes(); },
                     .table = options_.database ? &options_.database->attachments() : nullptr,
                     .on_fatal = options_.on_fatal,
                     .on_setup = options_.on_setup});
    auction_handler_ = std::make_unique<auction::AuctionHandler>(
        *attachments_, options_.access, options_.max_image_bytes, options_.stripe);
    two_phase::guard_participant_routes(*auction_handler_);
    agreement_ = std::make_unique<ClusterAgreement>(
        ClusterAgreement::Parts{.node = *node_,
                                .house = *house_,
                                .auctions = *auction_handler_,
                                .founders_version = founders_version,
                                .begins_alone = opening.is_alone,
                                .is_elected = !options_.database,
                                .on_settled = [this] { gate_->release_waiting(); },
                                .on_fatal = options_.on_fatal});
    gate_ = std::make_unique<NodeGate>(*node_, *house_, *agreement_);
    if (opening.is_alone && !options_.database && !options_.ignores_other_clusters) {
        second_house_ =
            std::make_unique<SecondHouseGuard>(*node_, *house_, opening.last_index == 0);
    }
    serve(*auction_handler_);
    serve(*agreement_);
    if (options_.database) {
        publisher_ = std::make_unique<EventPublisher>(host_, house_->feed(), *options_.database,
                                                      [this] { return leads(); });
        ledger_publisher_ = std::make_unique<LedgerPublisher>(host_, *house_, *options_.database,
                                                              [this] { return leads(); });
    }
    if (options_.on_open) options_.on_open();
    return *house_;
}

std::optional<SetupState> AuctionNode::setup_state() const {
    return attachments_ ? attachments_->setup_state() : std::nullopt;
}

void AuctionNode::set_stripe(const auction::StripeSettings& stripe) {
    options_.stripe = stripe;
    if (auction_handler_) auction_handler_->set_stripe(stripe);
}

void AuctionNode::require_accounts() {
    options_.access = AccessMode::accounts;
    if (auction_handler_) auction_handler_->set_mode(options_.access);
}

void AuctionNode::leader_changed() {
    // Waiting readers of the feed should ask a node that knows a leader.
    if (node_->owner() == 0) house_->feed().release_waiters();
    agreement_->exchange();
    gate_->leader_changed();
    if (options_.on_setup) options_.on_setup();
}

std::vector<std::pair<std::string, ServiceClient*>> AuctionNode::other_machines() const {
    std::vector<std::pair<std::string, ServiceClient*>> machines;
    for (const auto& member : node_->members()) {
        if (auto* const client = node_->client(member.id))
            machines.emplace_back(member.url, client);
    }
    return machines;
}

// Returns each other member in turn.
ServiceClient* AuctionNode::next_node() {
    LogNode::Id first = 0;
    for (const auto& member : node_->members()) {
        if (member.id == node_->id()) continue;
        if (first == 0) first = member.id;
        if (member.id > last_asked_) {
            last_asked_ = member.id;
            return node_->client(member.id);
        }
    }
    last_asked_ = first;
    return node_->client(first);
}

std::vector<auction::OtherCopies::Node> AuctionNode::other_nodes() const {
    std::vector<auction::OtherCopies::Node> nodes;
    for (const auto& member : node_->members()) {
        auto* const client = node_->client(member.id);
        if (client != nullptr) nodes.push_back({client, member.is_voter});
    }
    return nodes;
}

std::vector<gateway::ClusterStatus::Node> AuctionNode::members() {
    std::vector<gateway::ClusterStatus::Node> nodes;
    for (const auto& member : node_->members()) {
        ServiceClient* const client = member.id == node_->id() ? &self_ : node_->client(member.id);
        nodes.push_back(
            {member.url.empty() ? "" : ServiceURL::parse(member.url).authority(), client});
    }
    return nodes;
}

bool AuctionNode::hand_over_leadership() {
    return node_->hand_over();
}

// A standby that ended without leaving the members would count as lost.
bool AuctionNode::has_handed_over() const {
    if (!options_.database) return !leads();
    return static_cast<const table_log::TableLogNode&>(*node_).has_left();
}

void AuctionNode::shut_down() {
    if (house_ != nullptr) house_->feed().release_waiters();
}

void AuctionNode::append_to(MetricsPage& page) const {
    if (auction_handler_ != nullptr) auction_handler_->append_to(page);
    node_->append_to(page);
    backup_handler_->append_to(page);
}

// ---- Requests ----------------------------------------------------------------------------------

void AuctionNode::serve(const Router::Route& other) {
    if (other.policy.node == AnsweredBy::receiver) return router().include(other);
    router().include(other, std::bind_front(&AuctionNode::pass_gate, this));
}

void AuctionNode::serve(const JSONRequestHandler& part) {
    for (const Router::Route* const one : part.router().routes()) {
        if (!is_health_check(one->pattern)) serve(*one);
    }
}

void AuctionNode::pass_gate(const JSONRequest& request, const Responder& respond,
                            const Router::Route& next) const {
    const std::string why = closed_because();
    if (gate_ == nullptr || !why.empty()) return respond(JSONResponse::unavailable(why));
    gate_->pass(request, respond, next);
}

// The routes between nodes stay open, because a node may share its address with an older service.
void AuctionNode::check_call(const JSONRequest& request) {
    if (second_house_) second_house_->note(request);
    if (!request.is_from_service() || !older_services_.refuses(request)) return;
    const Router::Route* const route = router().find(request.method(), request.path());
    if (route != nullptr && route->policy.node == AnsweredBy::receiver) return;
    throw HTTPError(503, older_release_refusal("a service at " + request.peer()));
}

void AuctionNode::handle(JSONRequest&& request, Responder respond) const {
    if (request.header(from_client_header)) request.set_from_service(false);
    JSONRequestHandler::handle(std::move(request), std::move(respond));
}

// Most routes exist only once the log is open, and during an upgrade the leader may have one that
// this node lacks. So these requests pass the gate, too.
void AuctionNode::handle_without_route(const JSONRequest& request, const Responder& respond) const {
    const auto same_path = router().routes_of(request.path());
    if (!same_path.empty() && same_path.front()->policy.node == AnsweredBy::receiver) {
        return JSONRequestHandler::handle_without_route(request, respond);
    }
    pass_gate(request, respond, is_read(request.method()) ? unknown_read_ : unknown_write_);
}

Router::Route AuctionNode::refusal_by(AnsweredBy node) const {
    return fallback(node, [this](const JSONRequest& request, const Responder& respond) {
        JSONRequestHandler::handle_without_route(request, respond);
    });
}

void AuctionNode::remove_member(const JSONRequest& request, const Responder& respond,
                                const Router::Route& next) {
    if (!request.is_from_service() || !leads()) return next.answer(request, respond);
    const auto leaving = parse_number<LogNode::Id>(request.path_parameter("id"));
    std::vector<ServiceClient*> staying;
    bool is_voter = false;
    for (const auto& member : node_->members()) {
        ServiceClient* const client = member.id == node_->id() ? &self_ : node_->client(member.id);
        if (member.id == leaving) is_voter = member.is_voter;
        if (member.id != leaving && member.is_voter && client != nullptr) staying.push_back(client);
    }
    if (!is_voter) staying.clear();
    tasks_.add(remove_after_copies(std::move(staying), request, respond, &next));
}

std::string AuctionNode::closed_because() const {
    if (gate_ == nullptr) return node_->waits_for();
    if (!closing_reason_.empty()) return closing_reason_;
    return second_house_ ? second_house_->refusal() : "";
}

std::string AuctionNode::not_ready_because() const {
    std::string reason = closed_because();
    if (house_ == nullptr || !reason.empty()) return reason;
    reason = house_->not_ready_because();
    if (reason.empty()) reason = attachments_->not_ready_because();
    if (!reason.empty() || is_alone() || !gate_->leader().empty()) return reason;
    return "no leader is known at the moment";
}

// For comparing nodes: equal indexes must have equal hashes.
Response AuctionNode::book(const JSONRequest&) {
    if (house_ == nullptr) return JSONResponse::unavailable(node_->waits_for());
    const auto& book = house_->live().book();
    return JSONResponse::rendered(200, written_object([&](JSONObject& object) {
                                      object.number("index",
                                                    static_cast<std::int64_t>(book.last_index()));
                                      object.text("book_sha256", book_sha256(book));
                                  }));
}

}  // namespace gavel
