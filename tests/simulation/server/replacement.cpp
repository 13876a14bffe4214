#include "tests/simulation/server/replacement.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/url.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

using nlohmann::json;

class Replacement {
  public:
    struct Stuck : std::runtime_error {
        using std::runtime_error::runtime_error;
    };

    explicit Replacement(World& world) : world_(world) {}

    void run() {
        find_members();
        const std::vector<Node*> first_members = members_;
        create_lot();
        lose_majority();
        while (members_.size() < enough_members) join();
        for (Node* const leaving : first_members) replace(*leaving);
        lose_majority();
        move_all();
        check_lots();
    }

  private:
    // A majority remains when one is down and another one leaves.
    static constexpr std::size_t enough_members = 5;
    static constexpr std::int64_t step_limit_us = 40 * World::second_us;

    // Removes those that the operator has left stopped.
    void find_members() {
        members_ = {&node_at("http://" + world_.auction_nodes().front())};
        const json listed = demand({"GET", "/raft/members"}).at("members");
        members_.clear();
        for (const json& member : listed) {
            Node& node = node_at(member.at("url").get<std::string>());
            ids_[node.name()] = json_text(member.at("id"));
            members_.push_back(&node);
        }
        for (Node* const node : std::vector(members_)) {
            if (!node->runs()) remove(*node);
        }
    }

    void lose_majority() {
        note("majority lost");
        for (std::size_t lost = 0; lost <= members_.size() / 2; ++lost) any_running().lose_power();
        for (Node* const node : members_) {
            node->start_later(world_.queue().between(0, 8 * World::second_us));
        }
        pass(8 * World::second_us);
        create_lot();
    }

    void replace(Node& leaving) {
        note("member replaced");
        wait_for_voters();
        Node& sleeper = any_running();
        sleeper.lose_power();
        const Node& newcomer = join();
        remove(leaving);
        // The sleeper's log lacks this leader, unless the newcomer has no vote yet.
        pass(World::second_us);
        call(newcomer, {"POST", "/raft/transfer_leadership",
                        "{\"target\":" + ids_.at(newcomer.name()) + "}"});
        create_lot();
        if (&sleeper == &leaving) return;
        // A first member with RAFT_PEERS can have JOIN, too.
        if (world_.queue().happens(0.5)) sleeper.set("JOIN", url_of(any_running()));
        sleeper.start();
        wait_until_ready(sleeper);
    }

    void move_all() {
        note("all addresses changed");
        const Node& named = any_running();
        port_ = "9002";
        for (Node* const node : members_) {
            node->lose_power();
            node->set("RAFT_NODE_PORT", port_);
            node->set("ADVERTISE_URL", url_of(*node));
            if (node != &named) node->set("JOIN", url_of(named));
            node->start_later(world_.queue().between(0, 20 * World::second_us));
        }
        for (const Node* const node : members_) wait_until_ready(*node);
        wait_until("the log has the new addresses", [this] {
            return json_text(demand({"GET", "/raft/members"})).find(":9001") == std::string::npos;
        });
        create_lot();
    }

    Node& join() {
        const std::string name = "m" + std::to_string(ids_.size());
        world_.add_joining_node(name, url_of(any_running()));
        Node& node = world_.node(name);
        node.start();
        wait_until_ready(node);
        ids_[name] = json_text(demand({"GET", "/raft/status"}, &node).at("node_id"));
        members_.push_back(&node);
        return node;
    }

    void remove(Node& node) {
        node.disable_restart();
        std::erase(members_, &node);
        wait_until(node.name() + " is removed", [&] {
            const int status =
                call(any_running(), {"DELETE", "/raft/members/" + ids_.at(node.name())}).status;
            return status == 200 || status == 404;
        });
        wait_until(node.name() + " ends", [&node] { return !node.runs(); });
    }

    void create_lot() {
        const std::string name = "replacement " + std::to_string(lots_.size());
        ServiceRequest request{"POST", "/auctions",
                               json_text(json{{"name", name}, {"starting_bid", 1}})};
        request.headers.set("Idempotency-Key", name);
        lots_.emplace_back(demand(request).at("auction").at("id").get<std::string>(), name);
    }

    void check_lots() {
        for (const Node* const node : members_) {
            for (const auto& [id, name] : lots_) {
                ++world_.statistics().checks;
                const json lot = demand({"GET", "/auctions/" + id + "?level=linearizable"}, node);
                if (lot.at("auction").at("name") == name) continue;
                world_.report(Check::writes_take_effect, "another lot has the id of " + name);
            }
        }
    }

    void wait_for_voters() {
        wait_until("five members vote", [this] {
            const json listed = demand({"GET", "/raft/members"}).at("members");
            const auto votes = [](const json& member) { return member.at("role") == "voter"; };
            return std::cmp_greater_equal(std::count_if(listed.begin(), listed.end(), votes),
                                          enough_members);
        });
    }

    void wait_until_ready(const Node& node) { demand({"GET", "/readyz"}, &node); }

    // Repeats the request until it succeeds, at this node or at any.
    json demand(const ServiceRequest& request, const Node* node = nullptr) {
        Response response;
        wait_until(request.target + " succeeds at " + (node != nullptr ? node->name() : "any node"),
                   [&] {
                       response = call(node != nullptr ? *node : any_running(), request);
                       return response.status / 100 == 2;
                   });
        return parse_json(response.body);
    }

    Response call(const Node& node, ServiceRequest request) {
        return world_.call(node.name() + ":" + port_, std::move(request))
            .value_or(JSONResponse::unavailable("no response"));
    }

    void wait_until(const std::string& what, const std::function<bool()>& holds) {
        const std::int64_t limit_us = world_.queue().now_us() + step_limit_us;
        while (!holds()) {
            if (world_.queue().now_us() > limit_us) throw Stuck("not in time: " + what);
            pass(World::second_us / 4);
        }
    }

    Node& any_running() {
        std::vector<Node*> running = members_;
        std::erase_if(running, [](const Node* node) { return !node->runs(); });
        if (running.empty()) throw Stuck("no member runs");
        return *running[static_cast<std::size_t>(world_.queue().random(std::ssize(running)))];
    }

    void note(const std::string& fault) {
        ++world_.statistics().faults[fault];
        world_.trace("FAULT " + fault);
    }

    void pass(std::int64_t us) { world_.queue().run_until(world_.queue().now_us() + us); }
    Node& node_at(const std::string& url) { return world_.node(ServiceURL::parse(url).host); }
    [[nodiscard]] std::string url_of(const Node& node) const {
        return "http://" + node.name() + ":" + port_;
    }

    World& world_;
    std::string port_ = "9001";
    std::vector<Node*> members_;
    std::map<std::string, std::string> ids_;                 // by machine, also of former members
    std::vector<std::pair<std::string, std::string>> lots_;  // id and name
};

}  // namespace

void replace_cluster(World& world) {
    try {
        Replacement(world).run();
    } catch (const Replacement::Stuck& error) {
        world.report(Check::membership_changes, error.what());
    }
}

}  // namespace gavel::server_simulation
