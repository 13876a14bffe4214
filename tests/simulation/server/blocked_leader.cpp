#include "tests/simulation/server/blocked_leader.h"

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

class BlockedLeader {
  public:
    struct Stuck : std::runtime_error {
        using std::runtime_error::runtime_error;
    };

    explicit BlockedLeader(World& world) : world_(world) {}

    void run() {
        const auto is_first_node = [](const auto& node) {
            return node->has_log() && node->runs() && node->name().starts_with('a');
        };
        if (std::ranges::count_if(world_.nodes(), is_first_node) < 3) return;
        const std::string first = wait_for_leader("");

        block("services cannot call the leader", first, false);
        check_writes();

        block("nobody can call the leader", first, true);
        wait_for_leader(first);
        check_writes();
    }

  private:
    static constexpr std::int64_t two_election_timeouts_us = 6 * World::second_us;
    static constexpr std::int64_t detour_limit_us = 15 * World::second_us;
    static constexpr std::int64_t quick_write_us = World::second_us / 2;
    static constexpr int quick_writes = 4;

    void block(const std::string& fault, const std::string& leader, bool by_nodes) {
        fault_ = fault;
        ++world_.statistics().faults[fault];
        world_.trace("FAULT " + fault + ": " + leader);
        for (const auto& node : world_.nodes()) {
            if (node->has_log() == by_nodes) world_.network().block_calls(node->name(), leader);
        }
    }

    std::string wait_for_leader(const std::string& former) {
        const std::int64_t limit_us = now_us() + two_election_timeouts_us;
        while (now_us() < limit_us) {
            for (const auto& node : world_.nodes()) {
                if (!node->has_log() || !node->runs() || node->name() == former) continue;
                const auto status = world_.ask(node->name() + ":9001", "/raft/status");
                if (status && status->status == 200 &&
                    parse_json(status->body).at("role") == "leader") {
                    return node->name();
                }
            }
            world_.queue().run_until(now_us() + World::second_us / 10);
        }
        throw Stuck("no other node leads after two election timeouts while " + fault_);
    }

    // After a short time, writes are as quick as usual, and the verdict does not deny them.
    void check_writes() {
        const std::string gateway = world_.any_gateway();
        const std::int64_t limit_us = now_us() + detour_limit_us;
        for (int quick = 0; quick < quick_writes;) {
            if (now_us() > limit_us) throw Stuck("writes fail or are slow while " + fault_);
            const std::int64_t began_us = now_us();
            const auto answer = world_.call(
                gateway, {"POST", "/api/auctions", R"({"name":"blocked","starting_bid":1})"});
            const bool is_accepted = answer && answer->status == 201;
            quick = is_accepted && now_us() - began_us < quick_write_us ? quick + 1 : 0;
            world_.queue().run_until(now_us() + World::second_us / 2);
        }
        ++world_.statistics().checks;
        const auto cluster = world_.ask(gateway, "/api/cluster");
        if (!cluster || cluster->status != 200) throw Stuck("there is no verdict while " + fault_);
        const auto health = parse_json(cluster->body).at("health");
        if (health.at("state") == "down") {
            throw Stuck("writes succeed while " + fault_ + ", but the verdict is " +
                        json_text(health));
        }
    }

    [[nodiscard]] std::int64_t now_us() const { return world_.queue().now_us(); }

    World& world_;
    std::string fault_ = "there is no fault";
};

}  // namespace

void block_leader(World& world) {
    try {
        BlockedLeader(world).run();
    } catch (const BlockedLeader::Stuck& error) {
        world.report(Check::progress, error.what());
    }
    world.network().heal();
}

}  // namespace gavel::server_simulation
