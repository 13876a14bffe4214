#include "tests/simulation/server/world.h"

#include <cstdio>
#include <cstdlib>
#include <stdexcept>
#include <variant>

#include "common/base/json.h"
#include "common/http/headers.h"
#include "tests/simulation/server/blocked_leader.h"
#include "tests/simulation/server/checks.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/guests.h"
#include "tests/simulation/server/raised_check.h"
#include "tests/simulation/server/replacement.h"
#include "tests/simulation/server/restoration.h"
#include "tests/simulation/server/seats/door_checks.h"

namespace gavel::server_simulation {
namespace {

constexpr std::int64_t answer_limit_us = 10 * World::second_us;
// After the faults. A coordinator waits up to 2 s for a participant that does not answer, and then
// repeats the transaction without it.
constexpr std::int64_t settled_answer_limit_us = 5 * World::second_us / 2;
constexpr std::int64_t slow_vote_time_us = 12 * World::second_us;
constexpr int client_count = 8;
constexpr int subscriber_count = 3;

std::string url(const std::string& authority) {
    return "http://" + authority;
}

std::string joined(const std::vector<std::string>& parts, char separator) {
    std::string text;
    for (const auto& part : parts) text += (text.empty() ? "" : std::string(1, separator)) + part;
    return text;
}

// Shows that the workload reaches the commands that no client sends itself.
void count_command(Statistics& statistics, const auction::Command& command) {
    auto& counts = statistics.workload;
    const auto& action = command.action;
    if (std::holds_alternative<auction::ChangePeople>(action)) ++counts["ChangePeople"];
    if (std::holds_alternative<auction::UseMailedLink>(action)) ++counts["UseMailedLink"];
    if (std::holds_alternative<auction::QueueMessages>(action)) ++counts["QueueMessages"];
    if (std::holds_alternative<auction::RequireAccounts>(action)) ++counts["RequireAccounts"];
    if (std::holds_alternative<auction::UndoPayment>(action)) ++counts["UndoPayment"];
    if (std::holds_alternative<auction::DecideRefunds>(action)) ++counts["DecideRefunds"];
    if (std::holds_alternative<auction::RecallLedger>(action)) ++counts["RecallLedger"];
}

Settings read_settings(const Node::Environment& environment, World& world,
                       const std::string& machine) {
    Settings settings = Settings::read(gavel::Environment([&environment](const char* name) {
        const auto found = environment.find(name);
        return found == environment.end() ? nullptr : found->second.c_str();
    }));
    settings.open_secrets();
    settings.connect_database = [&world, machine](const std::string&) {
        return world.database().connect(
            machine, [&world, machine] { return !world.network().is_cut(machine, "database"); });
    };
    if (world.accounts() != nullptr) {
        settings.send_mail = [&world](const Mail& mail, std::int64_t, const std::stop_token&) {
            return world.mail_server().take(mail);
        };
    }
    if (world.stripe().is_in_use()) {
        settings.stripe.secret_key = SimStripe::secret_key;
        settings.stripe.call = [&world](const WebRequest& request, const std::stop_token&) {
            return world.stripe().take(request);
        };
    }
    settings.check_record = [&world](const auction::Command& command, std::string_view record) {
        ++world.statistics().checks;
        count_command(world.statistics(), command);
        if (std::holds_alternative<auction::GiveTimeBack>(command.action)) {
            ++world.statistics().workload["GiveTimeBack"];
            world.shared().last_outage_us = world.queue().now_us();
        }
        if (record.find(companion_mark) != std::string_view::npos) {
            world.report(Check::erased_are_gone, "a companion's name is in the log");
        }
        if (auction::decode(record) == command) return;
        world.report(Check::records_are_whole, "the record of a command with action number " +
                                                   std::to_string(command.action.index()) +
                                                   " of auction::Action lacks a value");
    };
    return settings;
}

// The first nodes that start after all were down have only their wall clocks.
void note_clock_at_start(World& world, const Machine& machine) {
    const std::int64_t now_us = world.queue().now_us();
    const auto runs_log = [](const auto& node) { return node->has_log() && node->runs(); };
    Shared& shared = world.shared();
    if (std::ranges::none_of(world.nodes(), runs_log)) shared.first_start_us = now_us;
    if (now_us - shared.first_start_us < World::second_us &&
        std::abs(machine.wall_clock_error_us) > World::second_us) {
        shared.started_with_wrong_clock = true;
    }
}

}  // namespace

void Statistics::add(const Statistics& other) {
    simulated_us += other.simulated_us;
    events += other.events;
    commands += other.commands;
    refusals += other.refusals;
    repeats += other.repeats;
    stream_events += other.stream_events;
    checks += other.checks;
    for (const auto& [kind, times] : other.workload) workload[kind] += times;
    for (const auto& [kind, times] : other.faults) faults[kind] += times;
}

// ---- processes ---------------------------------------------------------------------------------

Node::Node(World& world, const std::string& name, Environment environment)
    : world_(world), machine_(world.queue(), name), environment_(std::move(environment)) {}

void Node::start() {
    if (process_ != nullptr || world_.time_faults().keeps_down(name())) return;
    const std::uint64_t life = ++lives_;
    may_end_ = machine_.disk.sync_fails;
    if (has_log()) note_clock_at_start(world_, machine_);
    host_ = std::make_unique<SimHost>(world_.queue(), world_.network(), machine_);
    try {
        Settings settings = read_settings(environment_, world_, name());
        settings.coordinator.connect_added = [this](const std::string&) {
            return host_->connect(ServiceURL::parse(FraudCheck::url));
        };
        process_ = std::make_unique<Process>(*host_, std::move(settings), [this, life](int status) {
            world_.trace(name() + " ends with " + std::to_string(status));
            // Not now: the process is still running.
            world_.script().after(1, [this, life, status] {
                if (life == lives_) ended(status);
            });
        });
        world_.trace(name() + " has started");
    } catch (const std::exception& error) {
        world_.trace(name() + " cannot start: " + error.what());
        // The first start needs space on the disk.
        const bool may_fail =
            machine_.disk.sync_fails || (machine_.disk.full && machine_.disk.is_empty());
        if (!may_fail) world_.report(Check::starts, name() + ": " + error.what());
        host_.reset();
        start_later(World::second_us);
    }
}

void Node::start_later(std::int64_t us) {
    world_.script().after(us, [this] { start(); });
}

void Node::ended(int status) {
    // Other planted bugs damage a member, and have checks of their own.
    const bool is_healthy =
        world_.bug() == PlantedBug::none || world_.bug() == PlantedBug::refuses_new_leaders;
    if (is_healthy && has_log() && may_restart_ && !may_end_ && process_ != nullptr) {
        world_.report(Check::members_stay,
                      name() + " ends: " + process_->failure().value_or("without an error"));
    }
    process_.reset();
    host_.reset();
    // After a failed sync the disk may have lost unsynced writes.
    if (machine_.disk.sync_fails) {
        machine_.disk.sync_fails = false;
        machine_.disk.lose_power();
    }
    if (may_restart_) start_later(status == 0 ? 200'000 : World::second_us);
}

void Node::kill() {
    ++lives_;
    machine_.disk.detached = true;
    process_.reset();
    host_.reset();
    machine_.disk.detached = false;
}

void Node::lose_power() {
    kill();
    machine_.disk.lose_power();
}

void Node::freeze(std::int64_t us) {
    if (host_ != nullptr) host_->loop().post([this, us] { world_.queue().spend_us(us); });
}

// ---- the world ---------------------------------------------------------------------------------

World::World(std::uint64_t seed, PlantedBug bug, bool trace)
    : bug_(bug),
      trace_(trace),
      queue_(seed),
      log_is_in_database_(needs_database(bug) || (bug == PlantedBug::none && seed % 5 == 0)),
      replaces_cluster_(bug == PlantedBug::refuses_new_leaders ||
                        (bug == PlantedBug::none && seed % 3 == 0)),
      restores_backups_(needs_restores(bug) || (bug == PlantedBug::none && seed % 3 == 1)),
      has_added_participant_(needs_added_participant(bug) ||
                             (bug == PlantedBug::none && seed % 11 == 7)) {
    if (trace_) network_.on_message([this](const std::string& what) { this->trace(what); });
    network_.watch_answers([this](const std::string& machine, const JSONRequestHandler& handler,
                                  const ServiceRequest& request, int status, std::int64_t us) {
        const std::string& target = request.target;
        const bool waits_for_events = target.starts_with("/feed");
        if (handler.service() == "auction_service" && us > answer_limit_us && !waits_for_events) {
            report(Check::answered_in_time,
                   machine + " answers " + target + " after " + std::to_string(us / 1000) + " ms");
        }
        if (handler.service() != "gateway") return;
        ++statistics_.checks;
        if (status == 500)
            report(Check::no_internal_error, machine + " answers " + target + " with 500");
        const bool may_be_transaction = request.method != "GET" && !target.ends_with("/bid");
        const std::int64_t prompt_from_us = may_be_transaction ? keys_free_us_ : settled_us;
        if (us > settled_answer_limit_us && queue_.now_us() > prompt_from_us && !blocks_leader_) {
            report(Check::progress, machine + " answers " + target + " after " +
                                        std::to_string(us / 1000) + " ms, after the faults");
        }
        // A sign-in is several writes, one after the other, and a fault may hit two of them.
        // In a long outage, two steps of any request can each wait for a leader until they time
        // out.
        const bool may_wait_twice =
            target == "/api/sign_in" || time_faults_.had_no_node_since(queue_.now_us() - us);
        const std::int64_t limit_us = (may_wait_twice ? 2 : 1) * answer_limit_us;
        if (us > limit_us) {
            report(us > 2 * limit_us ? Check::answered : Check::answered_in_time,
                   machine + " answers " + target + " after " + std::to_string(us / 1000) +
                       " ms with " + std::to_string(status));
        }
    });
    network_.loses_answers_of_gateways = bug_ == PlantedBug::lost_answer;
    build();
}

World::~World() {
    // Callers are destroyed before the servers that they call.
    subscribers_.clear();
    lot_watcher_.reset();
    clients_.clear();
    guests_.reset();
    links_.clear();
    nodes_.clear();
}

void World::add_node(const std::string& name, Node::Environment environment) {
    environment["DATA_DIR"] = "/" + name;
    environment["BIND_ADDRESS"] = "0.0.0.0";
    environment["ACCESS"] = accounts_ ? "accounts" : "open";
    environment["CLUSTER_TOKEN"] = cluster_secret;
    nodes_.push_back(std::make_unique<Node>(*this, name, std::move(environment)));
    Machine& machine = nodes_.back()->machine();
    machine.boot_us = queue_.between(1, 1'000'000) * 1'000'000;
    machine.steady_rate = 1 + static_cast<double>(queue_.between(-100, 100)) * 1e-6;
    machine.wall_clock_error_us = queue_.between(-20'000, 20'000);
    machine.disk.sync_us = queue_.between(50, 2'000);
    machine.disk.ignores_syncs = bug_ == PlantedBug::ignored_syncs;
    if (bug_ == PlantedBug::fast_clock) machine.steady_rate = 1.1;
}

Node& World::node(const std::string& name) {
    for (const auto& node : nodes_) {
        if (node->name() == name) return *node;
    }
    throw std::logic_error("there is no node " + name);
}

void World::add_joining_node(const std::string& name, const std::string& member_url) {
    add_node(name, {{"SERVICE", "raft_node"},
                    {"JOIN", member_url},
                    {"ADVERTISE_URL", "http://" + name + ":9001"}});
}

void World::kill_all() {
    for (const auto& node : nodes_) node->kill();
}

void World::remove_auction_node(const std::string& name) {
    std::erase(auction_nodes_, name + ":9001");
}

void World::build() {
    if ((queue_.happens(0.3) && !needs_sales(bug_)) || needs_accounts(bug_)) {
        accounts_ = std::make_unique<Accounts>(*this);
        guests_ = std::make_unique<Guests>(*this);
    }
    Node::Environment shared{{"BIDDING_SERVICE_URL", "http://b1:8002"},
                             {"HISTORY_SERVICE_URL", "http://h1:8003"},
                             {"NOTIFIER_SERVICE_URL", "http://n1:8004"},
                             {"ACCOUNTS_SERVICE_URL", "http://p1:8005"}};
    const std::int64_t sizes[] = {0, 1, 3, 3, 3, 5};  // 0: an auction service without a cluster
    const std::int64_t drawn = sizes[queue_.random(std::ssize(sizes))];
    const std::int64_t size = log_is_in_database_ ? 0 : drawn;
    if (size == 0) auction_nodes_.emplace_back("a1:8001");
    if (log_is_in_database_) auction_nodes_.emplace_back("a2:8001");
    for (std::int64_t id = 1; id <= size; ++id) {
        auction_nodes_.push_back("a" + std::to_string(id) + ":9001");
    }
    std::vector<std::string> urls;
    for (const auto& node : auction_nodes_) urls.push_back(url(node));
    shared["AUCTION_SERVICE_URL"] = joined(urls, ',');
    std::vector<std::string> coordinators;
    if (queue_.happens(0.25) || needs_coordinators(bug_) || has_added_participant_)
        coordinators = {"t1", "t2"};
    const bool votes_are_slow = queue_.happens(0.3);
    has_coordinators_ = !coordinators.empty();
    loses_participant_ = has_coordinators_ && !votes_are_slow;
    // An added participant doubles the time until a transaction's deadline. If its coordinator has
    // died, the repetition of its request waits for that deadline.
    if (votes_are_slow && has_added_participant_) keys_free_us_ += slow_vote_time_us;
    std::vector<std::string> coordinator_urls;
    for (const auto& name : coordinators) coordinator_urls.push_back(url(name + ":9100"));
    shared["COORDINATOR_URL"] = joined(coordinator_urls, ',');

    if (size == 0) {
        Node::Environment auction = shared;
        auction["SERVICE"] = "auction_service";
        if (log_is_in_database_) {
            auction["AUCTION_LOG"] = "postgresql://database/gavel";
            auction["RAFT_SNAPSHOT_ENTRIES"] = std::to_string(queue_.between(100, 400));
        }
        add_node("a1", auction);
        if (log_is_in_database_) add_node("a2", auction);
    }
    std::vector<std::string> peers;
    for (std::int64_t id = 1; id <= size; ++id) {
        peers.push_back(std::to_string(id) + "=" + urls[static_cast<std::size_t>(id - 1)]);
    }
    const std::string snapshot_entries = std::to_string(queue_.between(100, 400));
    for (std::int64_t id = 1; id <= size; ++id) {
        Node::Environment node = shared;
        node["SERVICE"] = "raft_node";
        node["RAFT_NODE_ID"] = std::to_string(id);
        node["RAFT_PEERS"] = joined(peers, ',');
        node["RAFT_SNAPSHOT_ENTRIES"] = snapshot_entries;
        add_node("a" + std::to_string(id), node);
    }
    for (const auto& [name, service] :
         {std::pair("b1", "bidding_service"), std::pair("h1", "history_service"),
          std::pair("n1", "notifier_service"), std::pair("p1", "accounts_service"),
          std::pair("g1", "gateway"), std::pair("g2", "gateway")}) {
        Node::Environment node = shared;
        node["SERVICE"] = service;
        add_node(name, node);
    }
    gateways_ = {"g1:8000", "g2:8000"};
    for (const auto& name : coordinators) {
        Node::Environment node = shared;
        node["TWO_PHASE_TIMEOUT_MS"] =
            votes_are_slow ? std::to_string(slow_vote_time_us / 1'000) : "2000";
        node["SERVICE"] = "two_phase_coordinator";
        node["COORDINATOR_NAME"] = name;
        node["PARTICIPANTS"] = "auction_service=" + joined(urls, '|') +
                               ",bidding_service=http://b1:8002,history_service=http://h1:8003,"
                               "notifier_service=http://n1:8004";
        if (has_added_participant_) {
            node["PARTICIPANTS"] += std::string(",") + FraudCheck::name + '=' + FraudCheck::url;
        }
        add_node(name, node);
    }
    for (int i = 1; i <= client_count; ++i) clients_.push_back(std::make_unique<Client>(*this, i));
    for (int i = 1; i <= subscriber_count; ++i) {
        subscribers_.push_back(std::make_unique<Subscriber>(*this, i));
    }
}

std::optional<Finding> World::run() {
    for (const auto& node : nodes_) node->start_later(0);
    if (accounts_) {
        accounts_->begin();
        guests_->begin();
        mail_server_.begin();
        if (bug_ == PlantedBug::none) installer_.begin();
    }
    if (has_added_participant_) fraud_check_.begin();
    for (const auto& client : clients_) client->start();
    for (const auto& subscriber : subscribers_) subscriber->start();
    lot_watcher_ = std::make_unique<LotWatcher>(*this, 1);
    lot_watcher_->start_in(queue_.between(5 * second_us, healed_us));
    const bool has_sales = !accounts_ && (bug_ == PlantedBug::none || needs_sales(bug_));
    if (has_sales) {
        organiser_.begin();
        treasurer_.begin();
        if (needs_cards(bug_) || (bug_ == PlantedBug::none && queue_.happens(0.7)))
            card_payers_.begin();
        if (needs_saved_cards(bug_) || (bug_ == PlantedBug::none && stripe_.is_in_use())) {
            card_guests_.begin();
            if (bug_ == PlantedBug::none) ticket_buyers_.begin();
        }
        if (needs_saleroom(bug_) || (bug_ == PlantedBug::none && queue_.happens(0.6))) {
            saleroom_.begin();
        }
        if (bug_ == PlantedBug::none) doorkeeper_.begin();
        if (bug_ == PlantedBug::none) twins_.begin();
        if (bug_ == PlantedBug::none || bug_ == PlantedBug::halls_are_oversold) box_office_.begin();
    }
    if (bug_ == PlantedBug::keys_on_disk_are_new ||
        (bug_ == PlantedBug::none && queue_.random(4) > 0)) {
        operator_.set_key_batch(queue_.between(1, 8));
    }
    script_.at(second_us, [this] { operator_.upload_images(); });
    script_.at(5 * second_us, [this] { operator_.settle_lots(); });
    script_.at(8 * second_us, [this] { next_fault(); });
    if (has_coordinators_) script_.at(5 * second_us, [this] { next_freeze(); });
    script_.at(healed_us, [this] { heal(); });
    script_.at(queue_.between(10 * second_us, healed_us + 10 * second_us),
               [this] { operator_.extend_auctions(); });
    time_faults_.begin();
    compare_books();
    const auto run_until = [this](std::int64_t end_us) {
        while (queue_.now_us() < end_us && !finding_) {
            queue_.run_until(std::min(end_us, queue_.now_us() + 100'000));
        }
    };
    run_until(over_us);
    const auto is_idle = [this] {
        for (const auto& client : clients_) {
            if (!client->is_idle()) return false;
        }
        return organiser_.is_idle() && treasurer_.is_idle() && saleroom_.is_idle() &&
               doorkeeper_.is_idle() && twins_.is_idle() && installer_.is_idle() &&
               card_guests_.is_idle() && box_office_.is_idle() && ticket_buyers_.is_idle() &&
               (!guests_ || guests_->are_idle());
    };
    while (!finding_ && !is_idle() && queue_.now_us() < over_us + 20 * second_us) {
        queue_.run_until(queue_.now_us() + 100'000);
    }
    run_until(queue_.now_us() + 2 * second_us);  // the followers of the log catch up
    if (!finding_) check_log(*this);
    if (!finding_ && has_sales) organiser_.check();
    if (!finding_ && has_sales) treasurer_.check(card_guests_.sale());
    if (!finding_ && stripe_.is_in_use()) card_payers_.check(card_guests_.sale());
    if (!finding_) card_guests_.check(ticket_buyers_.kept_cards());
    if (!finding_) ticket_buyers_.check();
    if (!finding_) saleroom_.check();
    if (!finding_) doorkeeper_.check();
    if (!finding_) twins_.check();
    if (!finding_) installer_.check();
    if (!finding_) time_faults_.check();
    if (!finding_) lot_watcher_->check();
    if (!finding_) box_office_.check();
    if (!finding_) check_raised(*this, auction_nodes_.front());
    if (!finding_ && has_added_participant_) fraud_check_.check();
    if (!finding_ && has_coordinators_) check_abandoned_transaction(*this);
    const bool may_block = bug_ == PlantedBug::uncalled_leader_stays ||
                           (bug_ == PlantedBug::none && !restores_backups_);
    if (!finding_ && may_block && !log_is_in_database_) {
        blocks_leader_ = true;
        block_leader(*this);
    }
    if (!finding_ && replaces_cluster_ && !log_is_in_database_ && auction_nodes_.size() > 1) {
        // The other services know only the first members.
        for (const auto& node : nodes_) {
            if (!node->has_log()) node->kill();
        }
        replace_cluster(*this);
    }
    if (!finding_ && restores_backups_ && !accounts_) restore_backups(*this);
    statistics_.events = queue_.events();
    statistics_.simulated_us = static_cast<std::uint64_t>(queue_.now_us());
    return finding_;
}

void World::report(Check check, const std::string& what) {
    trace(std::string("FAILED ") + name_of(check) + ": " + what);
    if (!finding_) finding_ = Finding{check, what, queue_.now_us()};
}

void World::trace(const std::string& what) const {
    if (!trace_) return;
    std::printf("%11.6f %s\n", static_cast<double>(queue_.now_us()) / 1e6, what.c_str());
}

std::string World::any_gateway() {
    return gateways_[static_cast<std::size_t>(queue_.random(std::ssize(gateways_)))];
}

void World::send(const std::string& authority, ServiceRequest request,
                 ServiceClient::Callback callback) {
    auto& link = links_[authority];
    if (link == nullptr) link = operator_host_.connect(ServiceURL::parse(url(authority)));
    request.headers.set(cluster_token_header, cluster_secret);
    if (!request.caller.has_credential()) request.caller.is_house = true;
    if (!has_added_participant_) return link->send(std::move(request), std::move(callback));
    link->send(request, [this, request, callback](ServiceResult result) mutable {
        const bool needs_votes =
            result.ok() && result.response.headers.find(error_header) == "needs_transaction";
        if (!needs_votes) return callback(std::move(result));
        request.body = json_text(nlohmann::json{{"kind", "write"},
                                                {"method", request.method},
                                                {"path", request.target},
                                                {"body", request.body}});
        request.method = "POST";
        request.target = "/transactions";
        send(queue_.happens(0.5) ? "t1:9100" : "t2:9100", std::move(request), callback);
    });
}

std::optional<Response> World::ask(const std::string& authority, const std::string& target,
                                   const Caller& caller) {
    ServiceRequest request{"GET", target};
    request.caller = caller;
    return call(authority, std::move(request));
}

std::optional<Response> World::call(const std::string& authority, ServiceRequest request) {
    std::optional<ServiceResult> result;
    send(authority, std::move(request),
         [&result](ServiceResult received) { result = std::move(received); });
    while (!result) queue_.run_until(queue_.now_us() + 1'000);
    if (!result->ok()) return std::nullopt;
    return std::move(result->response);
}

std::optional<nlohmann::json> World::read(const std::string& authority, const std::string& target) {
    for (int tries = 0; tries < 20; ++tries) {
        const auto answer = ask(authority, target);
        if (answer && answer->status == 200) return parse_json(answer->body);
        queue_.run_until(queue_.now_us() + second_us / 2);
    }
    report(Check::progress, "no answer to " + authority + target);
    return std::nullopt;
}

std::optional<Response> World::ask_owner(const std::string& target, const Caller& caller) {
    constexpr std::size_t max_tries = 1'000;
    for (std::size_t tries = 0; tries < max_tries; ++tries) {
        auto answer = ask(auction_nodes_[tries % auction_nodes_.size()], target, caller);
        if (answer && answer->status < 500) return answer;
    }
    report(Check::progress, "no auction node answers " + target);
    return std::nullopt;
}

std::set<std::string> World::places_with(const std::string& text) const {
    std::set<std::string> places;
    for (const auto& node : nodes_) {
        if (is_over() && !node->runs()) continue;
        if (node->machine().disk.contains(text)) places.insert(node->name());
    }
    for (const auto& [sha256, row] : database_.attachments) {
        if (row.first.bytes.find(text) != std::string::npos) places.insert("database");
    }
    return places;
}

// Compares the books of all nodes at equal indexes. An auction service without a cluster has only
// one book.
void World::compare_books() {
    if (is_over() || auction_nodes_ == std::vector<std::string>{"a1:8001"}) return;
    for (const auto& node : auction_nodes_) {
        send(node, {"GET", "/book", "", {}, ""}, [this, node](const ServiceResult& result) {
            if (!result.ok() || result.response.status != 200) return;
            ++statistics_.checks;
            const auto index = parse_json(result.response.body).at("index").get<std::uint64_t>();
            const auto& book = books_.try_emplace(index, result.response.body).first->second;
            if (book != result.response.body) {
                report(Check::equal_books,
                       node + " has " + result.response.body + ", another node had " + book);
            }
        });
    }
    script_.after(queue_.between(2 * second_us, 6 * second_us), [this] { compare_books(); });
}

// ---- faults ------------------------------------------------------------------------------------

void World::next_fault() {
    if (queue_.now_us() > healed_us - 3 * second_us) return;
    do_fault();
    script_.after(queue_.between(second_us, 8 * second_us), [this] { next_fault(); });
}

// A gateway abandons its tries at a frozen coordinator or bidding service, which carries them out
// when it wakes.
void World::next_freeze() {
    const std::int64_t us =
        queue_.between(second_us, queue_.happens(0.3) ? 26 * second_us : 5 * second_us);
    if (queue_.now_us() + us >= healed_us) return;
    const char* const names[] = {"t1", "t2", "t1", "t2", "b1"};
    Node& frozen = node(names[queue_.random(std::ssize(names))]);
    ++statistics_.faults["frozen"];
    trace("FAULT frozen: " + frozen.name());
    frozen.freeze(us);
    script_.after(us + queue_.between(second_us, 4 * second_us), [this] { next_freeze(); });
}

// Ends a fault after this time, or when all faults end.
void World::undo_after(std::int64_t us, Runnable undo) {
    script_.after(std::min(us, healed_us - queue_.now_us()), std::move(undo));
}

void World::do_database_fault() {
    const std::int64_t us = queue_.between(second_us / 2, 8 * second_us);
    const auto note = [this](const char* name) {
        ++statistics_.faults[name];
        trace(std::string("FAULT ") + name);
    };
    switch (queue_.random(5)) {
        case 0:
        case 1:
            note("connections to the database break");
            database_.loss = 0.3;
            undo_after(us, [this] { database_.loss = 0; });
            break;
        case 2:
            note("failover of the database");
            database_.is_isolated = true;
            script_.after(queue_.between(50'000, second_us), [this, us] {
                database_.is_down = true;
                if (queue_.happens(0.5)) return;
                Node& node = any_node(auction_nodes_.size());  // on the same machine
                trace("FAULT killed: " + node.name());
                node.kill();
                node.start_later(us);
            });
            undo_after(second_us + us, [this] { database_.fail_over(); });
            break;
        case 3:
            note("slow database");
            database_.commit_us = queue_.between(5'000, 300'000);
            undo_after(us, [this] { database_.commit_us = 500; });
            break;
        default: {
            note("an auction service cannot reach the database");
            network_.cut(any_node(auction_nodes_.size()).name(), "database");
            undo_after(us, [this] { network_.heal(); });
        }
    }
}

void World::do_fault() {
    if (log_is_in_database_ && queue_.happens(0.6)) return do_database_fault();
    const std::int64_t kind = queue_.random(16);
    const bool hits_the_log = kind == 12 || kind == 13 || kind == 15;
    Node& node = any_node(hits_the_log ? auction_nodes_.size() : nodes_.size());
    const std::int64_t us = queue_.between(second_us / 2, 8 * second_us);
    const auto note = [this, &node](const char* name) {
        ++statistics_.faults[name];
        trace(std::string("FAULT ") + name + ": " + node.name());
    };
    SimDisk& disk = node.machine().disk;
    switch (kind) {
        case 0:
            note("killed");
            node.kill();
            node.start_later(us);
            break;
        case 1:
        case 2:
            note("power lost");
            node.lose_power();
            node.start_later(us);
            break;
        case 3:
            note("stopped");
            node.shut_down();  // it starts again by itself
            break;
        case 4: {
            note("one-way cut");
            const std::string to = any_node(nodes_.size()).name();
            network_.cut(node.name(), to);
            undo_after(us, [this] { network_.heal(); });
            break;
        }
        case 5:
            note("isolated");
            for (const auto& other : nodes_) {
                network_.cut(node.name(), other->name());
                network_.cut(other->name(), node.name());
            }
            undo_after(us, [this] { network_.heal(); });
            break;
        case 12:
        case 13:
            // If it leads, it still accepts requests of clients.
            note("cut off from the other auction nodes");
            for (std::size_t i = 0; i < auction_nodes_.size(); ++i) {
                network_.cut(node.name(), nodes_[i]->name());
                network_.cut(nodes_[i]->name(), node.name());
            }
            undo_after(us, [this] { network_.heal(); });
            break;
        case 15: {
            const bool by_all = queue_.happens(0.5);
            note(by_all ? "nobody can call it" : "some cannot call it");
            for (const auto& other : nodes_) {
                if (by_all || queue_.happens(0.5)) network_.block_calls(other->name(), node.name());
            }
            undo_after(us, [this] { network_.heal(); });
            break;
        }
        case 14: {
            // Only the auction nodes have data that exists nowhere else: votes and
            // acknowledgements.
            if (node.name().starts_with('a')) return;
            SimDisk::Copy& before = copies_[node.name()];
            note(before.empty() ? "empty disk" : "older disk");
            node.kill();
            const SimDisk::Copy now = disk.copy();
            disk.restore(before);
            before = now;
            node.start_later(us);
            break;
        }
        case 6:
            note("messages lost");
            network_.loss = 0.05;
            network_.repetition = 0.1;
            undo_after(us, [this] { network_.loss = network_.repetition = 0; });
            break;
        case 7:
            note("messages late");
            network_.max_delay_us = queue_.between(20'000, 600'000);
            undo_after(us, [this] { network_.max_delay_us = 2'000; });
            break;
        case 8:
            note("slow disk");
            disk.sync_us = queue_.between(5'000, 400'000);
            undo_after(us, [&disk] { disk.sync_us = 300; });
            break;
        case 9:
            note("full disk");
            disk.full = true;
            undo_after(us, [&disk] { disk.full = false; });
            break;
        case 10:
            note("failed sync");
            disk.sync_fails = true;
            node.allow_end();
            // If the process does not sync meanwhile, the fault has no effect.
            undo_after(us, [&disk] { disk.sync_fails = false; });
            break;
        default: {
            note("wall clock set");
            Machine& machine = node.machine();
            machine.wall_clock_error_us = queue_.between(-30 * second_us, 30 * second_us);
            undo_after(us, [&machine] { machine.wall_clock_error_us = 0; });
            break;
        }
    }
}

void World::heal() {
    trace("ALL FAULTS END");
    network_.heal();
    for (const auto& node : nodes_) node->start();
    // Later, because the end of another fault may heal the network at this moment.
    if (loses_participant_) script_.after(second_us, [this] { lose_participant(); });
    script_.at(settled_us, [this] { operator_.begin(); });
    if (bug_ != PlantedBug::unreachable_gateways) return;
    for (const auto& client : clients_) {
        for (const char* gateway : {"g1", "g2"}) network_.cut(client->name(), gateway);
    }
}

// Coordinators cannot reach one participant. Transactions must continue without it.
void World::lose_participant() {
    const char* const lost = queue_.happens(0.5) ? "h1" : "n1";
    for (const char* coordinator : {"t1", "t2"}) network_.cut(coordinator, lost);
    script_.at(over_us, [this] { network_.heal(); });
}

}  // namespace gavel::server_simulation
