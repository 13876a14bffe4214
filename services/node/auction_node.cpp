#include "services/node/auction_node.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/raft_handler.h"
#include "consensus/table_log/driver/table_log_node.h"
#include "services/backup/stored_log.h"
#include "services/node/leaving_guard.h"

namespace gavel {
namespace {

constexpr std::int64_t clock_exchange_ms = 1'000;
constexpr std::size_t max_waiting_for_others = 1'000;
constexpr std::string_view member_path = "/raft/members/";
constexpr const char* forwarded_header = "Gavel-Forwarded";
// Set on a forwarded request that did not come from a service. The leader must not mistake it for
// one, although this node adds the cluster's secret.
constexpr const char* from_client_header = "Gavel-From-Client";
constexpr const char* no_leader_message = "no leader is known at the moment, try again";

bool is_from_coordinator(const JSONRequest& request) {
    return request.path().starts_with("/two_phase/");
}

// Another node sends or fetches attachments.
bool is_copy(const JSONRequest& request) {
    return request.path().starts_with("/attachments/") ||
           (request.method() == "PUT" && request.path().starts_with("/images/"));
}

// Reads of accounts need the leader, too: a credential that was revoked must not work anywhere.
bool needs_leader(const JSONRequest& request) {
    const auto path = request.path();
    return !is_read(request.method()) || path == "/caller" || path.starts_with("/accounts") ||
           path.starts_with("/credentials") || path.starts_with("/people") ||
           AuctionNode::is_for_notifier(request.path());
}

// The answer may come from the book alone, without an entry in the log. That includes changes of
// people which are refused or change nothing.
bool needs_confirmed_book(const JSONRequest& request) {
    return request.path().starts_with("/people") || request.query("level") == "linearizable";
}

// A newer book may have the credential, the right or the record.
bool may_be_outdated(const Response& refusal) {
    return refusal.status == 401 || refusal.status == 403 || refusal.status == 404;
}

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

}  // namespace

AuctionNode::AuctionNode(Host& host, const Options& options)
    : JSONRequestHandler("auction_service"),
      host_(host),
      options_(options),
      self_(host.loop(), *this) {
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
                                              options.node.snapshot_interval_entries},
            make_reader);
        node_handler_ = std::make_unique<table_log::TableLogHandler>(*node);
        node_ = std::move(node);
    } else {
        const auto make_reader = [this](const LogNode::Opening& opening) -> StateMachine& {
            return open(opening, static_cast<const raft::RaftNode&>(*node_).founders_version());
        };
        auto settings = options.node;
        settings.version = own_version;
        auto node = std::make_unique<raft::RaftNode>(host, settings, make_reader);
        node_handler_ = std::make_unique<raft::RaftHandler>(host.loop(), *node);
        node_ = std::move(node);
    }
    backup_handler_ = std::make_unique<BackupHandler>(host, *node_, options.node.log_path,
                                                      [this] { return not_ready_because(); });
    add_health_routes([this] { return ready_unless(not_ready_because()); });
    route("GET", "/book", &AuctionNode::book);
    route("POST", "/clock", &AuctionNode::clock);
    node_->on_fatal(options_.on_fatal);
    node_->on_removed(options_.on_removed);
    node_->on_open([this] { house_->follow(*node_->log()); });
    node_->on_change([this] { leader_changed(); });
}

AuctionNode::~AuctionNode() {
    host_.loop().cancel(clock_timer_);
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
    options.waits_for_time = [this] { return waits_for_time(); };
    house_ = std::make_unique<auction::AuctionHouse>(host_, options, opening.snapshot);
    rules_.note_agreed(founders_version);
    if (!opening.is_alone) house_->set_common_rules(rules_.agreed());
    attachments_ = std::make_unique<auction::Attachments>(
        *house_, auction::Attachments::Options{
                     .images_path = options_.images_path,
                     .people_path = options_.people_path,
                     .other_nodes = [this] { return other_nodes(); },
                     .table = options_.database ? &options_.database->attachments() : nullptr,
                     .on_fatal = options_.on_fatal});
    auction_handler_ = std::make_unique<auction::AuctionHandler>(*attachments_, options_.access,
                                                                 options_.max_image_bytes);
    auction_handler_->set_name_check(options_.name_check);
    participant_handler_ = std::make_unique<two_phase::ParticipantHandler>(
        *auction_handler_, two_phase::ParticipantHandler::Role::owns_records);
    if (options_.database) {
        publisher_ = std::make_unique<EventPublisher>(host_, house_->feed(), *options_.database,
                                                      [this] { return leads(); });
        ledger_publisher_ = std::make_unique<LedgerPublisher>(
            host_, house_->live(), *options_.database, [this] { return leads(); });
    }
    return *house_;
}

void AuctionNode::leader_changed() {
    // Waiting readers of the feed should ask a node that knows a leader.
    if (node_->owner() == 0) house_->feed().release_waiters();
    exchange_clocks();
}

void AuctionNode::exchange_clocks() {
    host_.loop().cancel(clock_timer_);
    if (!leads()) {
        rules_.forget_answers();
        has_asked_others_ = false;
        has_marked_lots_ = false;
        compare_rules();
        answer_waiting_requests();
        return;
    }
    clock_timer_ = host_.loop().call_after_ms(clock_exchange_ms, [this] { exchange_clocks(); });
    const auto members = node_->members();
    std::vector<LogClock::Voter> voters;
    for (const auto& member : members) {
        if (member.is_voter && member.id != node_->id()) voters.push_back(member.id);
    }
    house_->clock().set_voters(voters);
    compare_rules();
    require_accounts_for_open_lots();
    // The round itself counts as one, so that it also ends without other nodes.
    const auto unanswered = std::make_shared<std::size_t>(1);
    const bool is_guess = !house_->clock().is_running();
    const auto count_answer = [this, unanswered, is_guess] {
        if (--*unanswered == 0 && leads()) has_asked_others_ = true;
        if (is_guess && leads()) house_->owner_changed();
        if (!waits_for_others()) answer_waiting_requests();
    };
    for (const auto& member : members) {
        auto* const client = node_->client(member.id);
        if (client == nullptr) continue;
        ServiceRequest request;
        request.method = "POST";
        request.target = "/clock";
        request.timeout_ms = clock_exchange_ms;
        request.body = json_text(nlohmann::json{{"log_time_us", house_->clock().now_us()},
                                                {"log_time_is_guess", is_guess},
                                                {"agreed_rules_version", rules_.agreed()},
                                                {"requires_accounts", requires_accounts()}});
        auto read_answer = [this, id = member.id, sent_us = host_.loop().now_us(),
                            count_answer](const ServiceResult& result) {
            read_clock(id, sent_us, result);
            count_answer();
        };
        ++*unanswered;
        client->send(std::move(request), lifetime_.guard(std::move(read_answer)));
    }
    count_answer();
}

void AuctionNode::read_clock(LogNode::Id node, std::int64_t sent_us, const ServiceResult& result) {
    if (!result.ok() || result.response.status != 200) return;
    const auto answer = try_parse_json(result.response.body);
    if (!answer.is_object()) return;
    const std::int64_t error_us = (host_.loop().now_us() - sent_us) / 2;
    const std::int64_t then_us = host_.wall_clock_us() - error_us;
    house_->clock().saw_clock(node, answer.value("wall_clock_us", std::int64_t{0}) - then_us,
                              error_us);
    if (!house_->clock().is_running() && answer.contains("log_time_us")) {
        house_->clock().follow(answer.value("log_time_us", std::int64_t{0}));
    }
    rules_.note_agreed(answer.value("agreed_rules_version", std::uint8_t{0}));
    if (leads()) {
        rules_.note_answer(
            node, answer.value("rules_version", auction::Command::oldest_rules_in_cluster));
    }
    compare_rules();
    compare_access(answer);
}

// Commands use new rules only when every node knows them.
void AuctionNode::compare_rules() {
    if (!leads() && !is_alone()) return house_->set_common_rules(rules_.agreed());
    std::vector<LogNode::Id> others;
    for (const auto& member : node_->members()) {
        if (member.id != node_->id()) others.push_back(member.id);
    }
    const std::uint8_t common = rules_.common_with(others);
    rules_.note_agreed(common);
    house_->set_common_rules(common);
}

bool AuctionNode::waits_for_time() const {
    return !house_->clock().is_running() && !has_asked_others_ && !is_alone();
}

bool AuctionNode::waits_for_others() const {
    return leads() && !has_asked_others_ &&
           (waits_for_time() || house_->rules_version() < auction::Command::current_rules_version);
}

void AuctionNode::answer_waiting_requests() {
    // Through handle(), which turns the errors of a request into its answer.
    for (auto& [request, respond] : std::exchange(waiting_for_others_, {})) {
        handle(std::move(request), std::move(respond));
    }
}

Response AuctionNode::clock(const JSONRequest& request) {
    if (house_ == nullptr) return JSONResponse::unavailable(node_->waits_for());
    require_from_service(request);
    LogClock& time = house_->clock();
    if (!leads() && !request.object().value("log_time_is_guess", false)) {
        time.follow(request.object().value("log_time_us", std::int64_t{0}));
    }
    rules_.note_agreed(request.object().value("agreed_rules_version", std::uint8_t{0}));
    compare_rules();
    compare_access(request.object());
    nlohmann::json answer{{"wall_clock_us", host_.wall_clock_us()},
                          {"rules_version", auction::Command::current_rules_version},
                          {"agreed_rules_version", rules_.agreed()},
                          {"requires_accounts", requires_accounts()}};
    if (time.is_running()) answer["log_time_us"] = time.now_us();
    return JSONResponse(200, answer);
}

bool AuctionNode::requires_accounts() const {
    return auction_handler_->mode() == AccessMode::accounts;
}

// Any node can become the leader, which decides who can bid. So one that was started without the
// ACCESS or PUBLIC_URL of the others must not open the auctions to everybody.
void AuctionNode::compare_access(const nlohmann::json& other_node) {
    if (requires_accounts() || !other_node.value("requires_accounts", false)) return;
    auction_handler_->set_mode(AccessMode::accounts);
    service_logger("auction_service")
        ->warn(
            "only people with an account can bid, because another machine of the cluster has "
            "this setting; start this one with the same ACCESS and PUBLIC_URL");
}

// New lots get the mark in their create.
void AuctionNode::require_accounts_for_open_lots() {
    if (has_marked_lots_ || !requires_accounts() || !house_->is_caught_up_owner() ||
        house_->rules_version() < auction::Command::rules_with_people) {
        return;
    }
    const auto& auctions = house_->live().book().auctions();
    has_marked_lots_ = std::all_of(auctions.begin(), auctions.end(), [](const auto& lot) {
        return lot->needs_account || is_over(lot->status);
    });
    if (has_marked_lots_) return;
    // After a failure the next call tries again.
    const auto report = [](auction::SubmitError, const auction::Outcome* outcome) {
        if (outcome == nullptr) return;
        service_logger("auction_service")->info("all open lots need an account from now on");
    };
    house_->submit({.action = auction::RequireAccounts()}, report);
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

bool AuctionNode::leads() const {
    return node_->log() != nullptr && node_->log()->is_owner();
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
    return leads() && node_->hand_over();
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

bool AuctionNode::is_alone() const {
    return node_->log() != nullptr && node_->log()->is_only_copy();
}

bool AuctionNode::decides_alone() const {
    return is_alone() && house_->is_caught_up_owner();
}

bool AuctionNode::take_shortcut(const RequestView& request, const Responder& respond) const {
    return decides_alone() && auction_handler_->take_shortcut(request, respond);
}

void AuctionNode::handle(JSONRequest request, Responder respond) const {
    // A shortcut for most requests to a single machine.
    if (request.path().starts_with("/auctions") && decides_alone()) {
        auction_handler_->handle(std::move(request), std::move(respond));
    } else {
        if (request.header(from_client_header)) request.set_from_service(false);
        JSONRequestHandler::handle(std::move(request), std::move(respond));
    }
}

void AuctionNode::handle_unmatched(const JSONRequest& request, const Responder& respond) const {
    if (request.method() == "DELETE" && request.path().starts_with(member_path)) {
        remove_member(request, respond);
    } else if (request.path().starts_with("/audit/") && accounts_ != nullptr) {
        accounts_->handle(request, respond);
    } else if (request.path().starts_with("/raft/")) {
        node_handler_->handle(request, respond);
    } else if (request.path().starts_with("/backup/")) {
        backup_handler_->handle(request, respond);
    } else if (house_ == nullptr) {
        respond(JSONResponse::unavailable(node_->waits_for()));
    } else if (is_copy(request)) {
        auction_handler_->handle(request, respond);
    } else if (!house_->is_current()) {
        respond(JSONResponse::unavailable(house_->not_ready_because()));
    } else if (needs_leader(request)) {
        answer_at_leader(request, respond);
    } else {
        read(request, respond);
    }
}

void AuctionNode::remove_member(const JSONRequest& request, const Responder& respond) const {
    if (!request.is_from_service() || !leads()) return node_handler_->handle(request, respond);
    const auto leaving = parse_number<LogNode::Id>(request.path().substr(member_path.size()));
    std::vector<ServiceClient*> staying;
    bool is_voter = false;
    for (const auto& member : node_->members()) {
        ServiceClient* const client = member.id == node_->id() ? &self_ : node_->client(member.id);
        if (member.id == leaving) is_voter = member.is_voter;
        if (member.id != leaving && member.is_voter && client != nullptr) staying.push_back(client);
    }
    if (!is_voter) staying.clear();
    remove_after_copies(staying, respond, lifetime_.guard([this, request, respond] {
        node_handler_->handle(request, respond);
    }));
}

void AuctionNode::answer_here(const JSONRequest& request, const Responder& respond) const {
    if (is_from_coordinator(request)) {
        participant_handler_->handle(request, with_leader_header(respond));
    } else if (notifier_ != nullptr && AuctionNode::is_for_notifier(request.path())) {
        notifier_->handle(request, respond);
    } else {
        auction_handler_->handle(request, with_leader_header(respond));
    }
}

std::string AuctionNode::leader() const {
    return leads() ? "self" : node_->url(node_->owner());
}

Responder AuctionNode::with_leader_header(const Responder& respond) const {
    if (is_alone()) return respond;
    auto add_leader = lifetime_.guard([this](Response& response) {
        const std::string name = leader();
        if (!name.empty()) response.headers.set(leader_header, name);
    });
    return Responder([add_leader = std::move(add_leader), respond](Response response) mutable {
        add_leader(response);
        respond(std::move(response));
    });
}

void AuctionNode::refuse_without_leader(const Responder& respond) const {
    with_leader_header(respond)(JSONResponse::unavailable(no_leader_message));
}

void AuctionNode::answer_at_leader(const JSONRequest& request, const Responder& respond) const {
    if (waits_for_others()) {
        if (waiting_for_others_.size() < max_waiting_for_others) {
            waiting_for_others_.emplace_back(request, respond);
        } else {
            respond(JSONResponse::unavailable("too many requests are waiting, try again"));
        }
        return;
    }
    // A single machine without a leader has a full disk or has just started; the answer says so.
    if (is_alone()) return answer_here(request, respond);
    if (leads()) return answer_as_leader(request, respond);
    ServiceClient* const client = node_->client(node_->owner());
    // A request is forwarded only once, even if the other node was wrong about the leader.
    if (client == nullptr || request.header(forwarded_header)) {
        return refuse_without_leader(respond);
    }
    auto outgoing = relayed(request);
    outgoing.headers.set(forwarded_header, std::to_string(node_->id()));
    if (!request.is_from_service()) outgoing.headers.set(from_client_header, "1");
    if (is_from_coordinator(request)) outgoing.idempotent = true;  // has the transaction's id
    pass_on(*client, "leader", std::move(outgoing), with_leader_header(respond));
}

// A leader that was cut off does not know yet that another one has taken over.
void AuctionNode::answer_as_leader(const JSONRequest& request, const Responder& respond) const {
    if (needs_confirmed_book(request)) {
        return when_confirmed(respond, [this, request, respond] {
            if (leads()) return answer_here(request, respond);
            refuse_without_leader(respond);
        });
    }
    auto hold = lifetime_.guard([this, respond, epoch = node_->log()->epoch()](Response refusal) {
        const auto send = [this, respond, epoch,
                           held = std::make_shared<Response>(std::move(refusal))] {
            if (leads() && node_->log()->epoch() == epoch) return respond(std::move(*held));
            refuse_without_leader(respond);
        };
        // The refusal may come while the log is being applied.
        host_.loop().post(
            lifetime_.guard([this, respond, send] { when_confirmed(respond, send); }));
    });
    answer_here(request, Responder([respond, hold = std::move(hold)](Response answer) mutable {
                    if (may_be_outdated(answer)) return hold(std::move(answer));
                    respond(std::move(answer));
                }));
}

void AuctionNode::when_confirmed(const Responder& respond, std::function<void()> then) const {
    node_->log()->confirm(lifetime_.guard([this, respond, then = std::move(then)](bool is_so) {
        if (is_so) return then();
        with_leader_header(respond)(
            JSONResponse::unavailable("no majority confirmed the read in time, try again"));
    }));
}

void AuctionNode::read(const JSONRequest& request, const Responder& respond) const {
    // A node without a leader gets no events, so its readers must ask another one.
    if (request.path() == "/feed" && !is_alone() && leader().empty()) {
        respond(JSONResponse::unavailable(no_leader_message));
        return;
    }
    const auto level = request.query("level").value_or("none");
    if (level != "none" && level != "linearizable") {
        respond(JSONResponse::error(400, "level must be none or linearizable"));
        return;
    }
    // A node that lacks the reader's write catches up as for a linearizable read.
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const bool is_behind = house_->live().book().last_index() < min_index;
    if (level == "none" && !is_behind) {
        answer_here(request, respond);
        return;
    }
    when_confirmed(respond, [this, request, respond] { answer_here(request, respond); });
}

std::string AuctionNode::not_ready_because() const {
    if (house_ == nullptr) return node_->waits_for();
    std::string reason = house_->not_ready_because();
    if (reason.empty()) reason = attachments_->not_ready_because();
    if (!reason.empty() || is_alone() || !leader().empty()) return reason;
    return "no leader is known at the moment";
}

// For comparing nodes: equal indexes must have equal hashes.
Response AuctionNode::book(const JSONRequest&) {
    if (house_ == nullptr) return JSONResponse::unavailable(node_->waits_for());
    const auto& book = house_->live().book();
    return JSONResponse::rendered(200, R"({"index":)" + std::to_string(book.last_index()) +
                                           R"(,"book_sha256":")" + book_sha256(book) + "\"}");
}

}  // namespace gavel
