// Which rules a cluster uses: the newest ones, unless a node may not know them. Nodes that are too
// old are refused.

#include <doctest/doctest.h>

#include "tests/runner/tier.h"

namespace gavel {
namespace {

using auction::Command;
using Result = std::optional<ServiceResult>;

bool has_new_rules(Tier& tier, raft::NodeId id) {
    tier.run_until([&] { return tier.node(id).house()->is_caught_up_owner(); });
    tier.make(id);
    return tier.node(id).house()->live().book().rules_version() == Command::current_rules_version;
}

Result lose_clocks(const std::string&, const ServiceRequest& request) {
    if (request.target != "/clock") return std::nullopt;
    return ServiceResult{ServiceFailure::timed_out, {}};
}

bool is_node_3(const std::string& url) {
    return url == "http://n3:9001";
}

json greeting_of_node_3() {
    return raft::NodeIdentity{3, "0123456789abcdef",
                              "1=http://n1:9001,2=http://n2:9001,3=http://n3:9001", ""}
        .to_json();
}

void answer_greeting_of_node_3(Tier& tier, std::uint8_t version) {
    tier.intercept = [version](const std::string& url, const ServiceRequest& request) -> Result {
        if (!is_node_3(url) || request.target != "/raft/hello") return std::nullopt;
        json answer = greeting_of_node_3();
        answer["version"] = version;
        return ServiceResult{ServiceFailure::none, JSONResponse(200, answer)};
    };
}

// Node 3 is of the previous release, and answers nothing but greetings.
void start_with_older_node_3(Tier& tier) {
    tier.stop(3);
    answer_greeting_of_node_3(tier, Command::oldest_rules_in_cluster);
    tier.leader();
}

constexpr std::uint8_t too_old = Command::oldest_rules_in_cluster - 1;

bool names_remedy(const std::string& refusal) {
    return refusal.find("stop all processes, install this release") != std::string::npos;
}

void answer_clock_of_node_3(Tier& tier, std::uint8_t rules_version) {
    tier.intercept = [&tier, rules_version](const std::string& url,
                                            const ServiceRequest& request) -> Result {
        if (!is_node_3(url) || request.target != "/clock") return std::nullopt;
        const json answer{{"wall_clock_us", start_us + tier.scheduler.now_us()},
                          {"rules_version", rules_version}};
        return ServiceResult{ServiceFailure::none, JSONResponse(200, answer)};
    };
}

TEST_CASE("a new cluster has the newest rules before any node has answered its leader") {
    Tier tier(3);
    tier.intercept = lose_clocks;
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("a new cluster has the newest rules after its first leader has failed") {
    Tier tier(3);
    tier.stop(tier.leader());
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("a new cluster has the newest rules after a restart of two of its three nodes") {
    Tier tier(3);
    tier.leader();
    for (raft::NodeId id = 1; id <= 3; ++id) tier.stop(id);
    tier.start(1);
    tier.start(2);
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("a cluster keeps the old rules until each node has named the new ones") {
    Tier tier(3);
    start_with_older_node_3(tier);
    CHECK_FALSE(has_new_rules(tier, tier.leader()));

    answer_clock_of_node_3(tier, Command::oldest_rules_in_cluster);
    tier.run_for_ms(2'000);
    CHECK_FALSE(has_new_rules(tier, tier.leader()));

    answer_clock_of_node_3(tier, Command::current_rules_version);
    tier.run_for_ms(2'000);
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("the next leader knows that a node which is down was upgraded") {
    Tier tier(3);
    start_with_older_node_3(tier);
    answer_clock_of_node_3(tier, Command::current_rules_version);
    tier.run_for_ms(3'000);
    tier.intercept = nullptr;
    const auto first = tier.leader();
    tier.stop(first);
    tier.start(first);
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("a write waits until a new leader has asked the nodes for their rules") {
    Tier tier(3);
    start_with_older_node_3(tier);
    for (const raft::NodeId id : {1, 2}) tier.stop(id);
    answer_clock_of_node_3(tier, Command::current_rules_version);
    tier.clock_delay_ms = 500;
    for (const raft::NodeId id : {1, 2}) tier.start(id);
    CHECK(has_new_rules(tier, tier.leader()));
}

TEST_CASE("two learners become voters only after each has named the format of joint consensus") {
    Tier tier(1);
    tier.leader();
    const auto voters = [&tier] {
        const json answer = parse_json(tier.send(1, "GET", "/raft/members")->body());
        return std::ranges::count_if(answer["members"],
                                     [](const json& member) { return member["role"] == "voter"; });
    };
    tier.intercept = lose_clocks;
    for (const raft::NodeId id : {2U, 3U}) {
        tier.start(id);
        tier.leader();
    }
    tier.run_for_ms(3'000);
    CHECK(voters() == 1);

    answer_clock_of_node_3(tier, Command::rules_of_0_9 - 1);
    tier.run_for_ms(3'000);
    CHECK(voters() == 1);

    tier.intercept = nullptr;
    tier.run_until([&] { return voters() == 3; });
}

TEST_CASE("no cluster is begun with a node that is too old") {
    Tier tier(3);
    tier.stop(3);
    answer_greeting_of_node_3(tier, too_old);
    tier.run_until([&] { return tier.fatal.size() == 2; });
    CHECK(names_remedy(tier.fatal.front()));
}

TEST_CASE("leader and follower end if a node that is too old can still read their log") {
    Tier tier(3);
    start_with_older_node_3(tier);
    for (const raft::NodeId id : {1, 2}) tier.stop(id);
    answer_clock_of_node_3(tier, too_old);
    for (const raft::NodeId id : {1, 2}) tier.start(id);
    tier.run_until([&] { return tier.fatal.size() == 2; });
    CHECK(names_remedy(tier.fatal.front()));
}

TEST_CASE("an upgraded cluster goes on when a node returns that is too old, and refuses it") {
    Tier tier(3);
    start_with_older_node_3(tier);
    const auto leader = tier.leader();
    tier.make(leader);
    tier.wait_for_equal_books();
    const auto greet = [&] {
        return tier.send(leader, "POST", "/raft/hello", json_text(greeting_of_node_3()));
    };
    CHECK(greet()->status() == 200);
    answer_greeting_of_node_3(tier, too_old);
    const auto refused = greet();
    CHECK(refused->status() == 409);
    CHECK(names_remedy(refused->body()));

    answer_clock_of_node_3(tier, too_old);
    tier.run_for_ms(2'000);
    tier.make(leader);
    CHECK(tier.fatal.empty());
}

TEST_CASE("a node that is too old cannot join") {
    Tier tier(1);
    const auto leader = tier.leader();
    answer_greeting_of_node_3(tier, too_old);
    const raft::JoinRequest join{"0123456789abcdef", "", Tier::url(3), 0, Tier::url(leader)};
    const auto refused = tier.send(leader, "POST", "/raft/members", json_text(join.to_json()));
    CHECK(refused->status() == 409);
    CHECK(names_remedy(refused->body()));
    CHECK(tier.node(leader).is_alone());
}

}  // namespace
}  // namespace gavel
