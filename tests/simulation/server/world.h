#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/runner/process.h"
#include "tests/simulation/server/accounts.h"
#include "tests/simulation/server/card_guests.h"
#include "tests/simulation/server/card_payers.h"
#include "tests/simulation/server/doorkeeper.h"
#include "tests/simulation/server/event_queue.h"
#include "tests/simulation/server/findings.h"
#include "tests/simulation/server/fraud_check.h"
#include "tests/simulation/server/installer.h"
#include "tests/simulation/server/lot_watcher.h"
#include "tests/simulation/server/operator.h"
#include "tests/simulation/server/organiser.h"
#include "tests/simulation/server/saleroom.h"
#include "tests/simulation/server/seats/box_office.h"
#include "tests/simulation/server/seats/ticket_buyers.h"
#include "tests/simulation/server/sim_database.h"
#include "tests/simulation/server/sim_host.h"
#include "tests/simulation/server/sim_mail_server.h"
#include "tests/simulation/server/sim_network.h"
#include "tests/simulation/server/time_faults.h"
#include "tests/simulation/server/treasurer.h"
#include "tests/simulation/server/twins.h"

namespace gavel::server_simulation {

class Client;
class Guests;
class Subscriber;

// Counts of one run, or sums over several.
struct Statistics {
    std::uint64_t simulated_us = 0;
    std::uint64_t events = 0;
    std::uint64_t commands = 0;  // accepted writes
    std::uint64_t refusals = 0;
    std::uint64_t repeats = 0;
    std::uint64_t stream_events = 0;
    std::uint64_t checks = 0;
    std::map<std::string, std::uint64_t> workload;  // of people and mails
    std::map<std::string, std::uint64_t> faults;

    void add(const Statistics& other);
};

// The operator's extension of all open auctions.
struct Extension {
    static constexpr std::int64_t seconds = 7;
    std::uint64_t index = 0;  // its entry of the log; 0: it is not known to have taken effect
    std::int64_t answered_us = 0;
};

// Knowledge that all clients share.
struct Shared {
    struct Auction {
        std::string id;
        std::int64_t price = 0;
    };
    std::vector<Auction> auctions;
    std::uint64_t acknowledged = 0;                   // the highest index in an answer
    std::map<std::string, std::int64_t> end_seen_us;  // by auction: the first event with its end
    Extension extension;
    std::int64_t last_outage_us = 0;  // when a node has last given time back
    std::vector<std::string> images;  // hashes of images that lots can have
    std::int64_t first_start_us = 0;  // of an auction node after all were down
    // One of the nodes that started then had a wrong wall clock.
    bool started_with_wrong_clock = false;
};

// One production process on its own machine. It can stop, crash and start again.
class Node {
  public:
    using Environment = std::map<std::string, std::string>;
    Node(class World& world, const std::string& name, Environment environment);
    ~Node() { kill(); }

    void start();
    void start_later(std::int64_t us);
    // Ends the process at once, like kill -9. The disk has everything that it wrote.
    void kill();
    // The same, but the disk loses unsynced writes.
    void lose_power();
    // Stops the process for this time, like SIGSTOP. Then it handles all that has arrived since.
    void freeze(std::int64_t us);
    void shut_down() {
        allow_end();
        if (process_ != nullptr) process_->shut_down();
    }
    // The running process has a reason to end (Check::members_stay).
    void allow_end() { may_end_ = true; }
    // For its next start.
    void set(const std::string& setting, const std::string& value) {
        environment_[setting] = value;
    }
    const std::string& setting(const std::string& name) const { return environment_.at(name); }
    bool has_log() const {
        if (!environment_.contains("SERVICE")) return true;
        const std::string& service = environment_.at("SERVICE");
        return service == "raft_node" || service == "auction_service";
    }
    bool runs() const { return process_ != nullptr; }
    // When the process ends, it is not started again.
    void disable_restart() { may_restart_ = false; }
    const std::string& name() const { return machine_.name; }
    Machine& machine() { return machine_; }

  private:
    void ended(int status);

    World& world_;
    Machine machine_;
    Environment environment_;
    std::unique_ptr<SimHost> host_;
    std::unique_ptr<Process> process_;
    std::uint64_t lives_ = 0;
    bool may_restart_ = true;
    bool may_end_ = false;
};

// One seed: production processes on simulated machines, with clients, subscribers, an operator and
// faults. The faults end after 90 s, and then the clients must make progress. At the end the log is
// compared with the answers.
class World {
  public:
    World(std::uint64_t seed, PlantedBug bug, bool trace);
    ~World();
    World(const World&) = delete;
    World& operator=(const World&) = delete;

    // The first failed check, or nothing.
    std::optional<Finding> run();
    const Statistics& statistics() const { return statistics_; }
    std::uint64_t digest() const { return queue_.digest(); }

    // ---- for nodes, clients and subscribers
    EventQueue& queue() { return queue_; }
    SimNetwork& network() { return network_; }
    table_log::SimDatabase& database() { return database_; }
    bool log_is_in_database() const { return log_is_in_database_; }
    SimMailServer& mail_server() { return mail_server_; }
    SimStripe& stripe() { return stripe_; }
    // Runs the faults, restarts and the operator.
    SimThread& script() { return script_; }
    PlantedBug bug() const { return bug_; }
    Statistics& statistics() { return statistics_; }
    Shared& shared() { return shared_; }
    // A check has failed.
    void report(Check check, const std::string& what);
    void trace(const std::string& what) const;
    std::string any_gateway();
    // The faults have ended.
    bool is_healed() const { return queue_.now_us() >= healed_us; }
    // Clients begin no further writes.
    bool is_over() const { return queue_.now_us() >= over_us; }
    // Null if clients bid under any name (ACCESS=open).
    Accounts* accounts() const { return accounts_.get(); }
    // REQUIRES: there are accounts
    Guests& guests() const { return *guests_; }
    const std::vector<std::unique_ptr<Client>>& clients() const { return clients_; }
    const std::vector<std::unique_ptr<Subscriber>>& subscribers() const { return subscribers_; }

    // Sends a request and runs the simulation until its answer. Not within a task.
    std::optional<Response> call(const std::string& authority, ServiceRequest request);
    // The same for a GET request.
    std::optional<Response> ask(const std::string& authority, const std::string& target,
                                const Caller& caller = {.is_house = true});
    // The same, repeated until the answer is 200; nothing after 20 attempts.
    std::optional<nlohmann::json> read(const std::string& authority, const std::string& target);
    // Asks one auction node after the other, since only the owner of the log knows all accounts.
    std::optional<Response> ask_owner(const std::string& target,
                                      const Caller& caller = {.is_house = true});
    // The machines whose disks have this text, and "database" for a row of its attachments. After
    // the faults, a machine without a process has left the cluster and does not count.
    std::set<std::string> places_with(const std::string& text) const;
    const std::vector<std::string>& auction_nodes() const { return auction_nodes_; }

    const TimeFaults& time_faults() const { return time_faults_; }

    // ---- for operators
    const std::vector<std::unique_ptr<Node>>& nodes() const { return nodes_; }
    Node& node(const std::string& name);
    // Adds a machine, and does not start it.
    void add_node(const std::string& name, Node::Environment environment);
    void kill_all();
    // Adds a machine with a node that will join the cluster. Does not start it.
    void add_joining_node(const std::string& name, const std::string& member_url);
    // The checks send no further requests to this node.
    void remove_auction_node(const std::string& name);
    // Sends the request as another service does; its caller is the house unless it has one. Like a
    // gateway, it repeats a write at a coordinator if the added participant must vote on it.
    void send(const std::string& authority, ServiceRequest request,
              ServiceClient::Callback callback);

    static constexpr const char* cluster_secret = "the secret of a simulated cluster";
    static constexpr std::int64_t second_us = 1'000'000;
    static constexpr std::int64_t healed_us = 90 * second_us;
    // By then the servers have recovered from the faults.
    static constexpr std::int64_t settled_us = healed_us + 15 * second_us;
    static constexpr std::int64_t over_us = 122 * second_us;

  private:
    void build();
    void next_fault();
    void do_fault();
    void undo_after(std::int64_t us, Runnable undo);
    void heal();
    void lose_participant();
    void next_freeze();
    void do_database_fault();
    void compare_books();
    // One of the first `count` nodes. The auction nodes come first.
    Node& any_node(std::size_t count) {
        return *nodes_[static_cast<std::size_t>(queue_.random(static_cast<std::int64_t>(count)))];
    }

    const PlantedBug bug_;
    const bool trace_;
    EventQueue queue_;
    SimNetwork network_{queue_};
    table_log::SimDatabase database_{queue_};
    bool log_is_in_database_ = false;
    const bool replaces_cluster_;
    const bool restores_backups_;
    const bool has_added_participant_;
    SimMailServer mail_server_{*this};
    SimStripe stripe_{*this};
    SimThread script_{queue_};
    Statistics statistics_;
    Shared shared_;
    std::optional<Finding> finding_;
    std::vector<std::unique_ptr<Node>> nodes_;
    std::vector<std::string> auction_nodes_;  // host:port
    std::vector<std::string> gateways_;
    bool has_coordinators_ = false;
    bool loses_participant_ = false;
    std::int64_t keys_free_us_ = settled_us;       // no key is held by a dead coordinator then
    bool blocks_leader_ = false;                   // from the call of block_leader() on
    std::map<std::string, SimDisk::Copy> copies_;  // older copies of disks, by machine
    Machine operator_machine_{queue_, "operator"};
    SimHost operator_host_{queue_, network_, operator_machine_};
    std::unique_ptr<Accounts> accounts_;
    std::unique_ptr<Guests> guests_;
    std::vector<std::unique_ptr<Client>> clients_;
    std::vector<std::unique_ptr<Subscriber>> subscribers_;
    std::unique_ptr<LotWatcher> lot_watcher_;
    std::map<std::uint64_t, std::string> books_;                   // by index
    std::map<std::string, std::unique_ptr<ServiceClient>> links_;  // of the operator
    Operator operator_{*this};
    Organiser organiser_{*this};
    Treasurer treasurer_{*this, organiser_};
    CardPayers card_payers_{*this, organiser_};
    CardGuests card_guests_{*this};
    Saleroom saleroom_{*this};
    Doorkeeper doorkeeper_{*this};
    BoxOffice box_office_{*this};
    TicketBuyers ticket_buyers_{*this, card_guests_};
    Twins twins_{*this};
    Installer installer_{*this};
    TimeFaults time_faults_{*this};
    FraudCheck fraud_check_{*this};
};

}  // namespace gavel::server_simulation
