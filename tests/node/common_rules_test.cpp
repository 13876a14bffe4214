// Which rules a cluster uses: the newest ones, unless a node may not know them.

#include <doctest/doctest.h>

#include "tests/runner/tier.h"

namespace gavel {
namespace {

using auction::Command;
using Result = std::optional<ServiceResult>;

// A lot with a category, which the oldest rules of a cluster do not have.
std::shared_ptr<const testing::RecordedAnswer> create_with_new_rules(Tier& tier, raft::NodeId id) {
    return tier.send(id, "POST", "/auctions",
                     R"({"name":"Lamp","starting_bid":1,"category":"Lighting"})");
}

Result lose_clocks(const std::string&, const ServiceRequest& request) {
    if (request.target != "/clock") return std::nullopt;
    return ServiceResult{ServiceFailure::timed_out, {}};
}

bool is_node_3(const std::string& url) {
    return url == "http://n3:9001";
}

// Node 3 answers the greeting of a new cluster as a release does that names no version in it.
void start_with_older_node_3(Tier& tier) {
    const raft::NodeIdentity older{3, "0123456789abcdef",
                                   "1=http://n1:9001,2=http://n2:9001,3=http://n3:9001", ""};
    tier.stop(3);
    tier.intercept = [older](const std::string& url, const ServiceRequest& request) -> Result {
        if (!is_node_3(url) || request.target != "/raft/hello") return std::nullopt;
        return ServiceResult{ServiceFailure::none, JSONResponse(200, older.to_json())};
    };
    tier.leader();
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
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
}

TEST_CASE("a new cluster has the newest rules after its first leader has failed") {
    Tier tier(3);
    tier.stop(tier.leader());
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
}

TEST_CASE("a new cluster has the newest rules after a restart of two of its three nodes") {
    Tier tier(3);
    tier.leader();
    for (raft::NodeId id = 1; id <= 3; ++id) tier.stop(id);
    tier.start(1);
    tier.start(2);
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
}

TEST_CASE("a cluster keeps the old rules while a node has them or has never named its own") {
    Tier tier(3);
    start_with_older_node_3(tier);
    const auto refused = create_with_new_rules(tier, tier.leader());
    CHECK(refused->status() == 503);
    CHECK(refused->body().find("upgraded") != std::string::npos);
    tier.make(tier.leader());

    answer_clock_of_node_3(tier, Command::oldest_rules_in_cluster);
    tier.run_for_ms(2'000);
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 503);

    answer_clock_of_node_3(tier, Command::current_rules_version);
    tier.run_for_ms(2'000);
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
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
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
}

TEST_CASE("a write waits until a new leader has asked the nodes for their rules") {
    Tier tier(3);
    start_with_older_node_3(tier);
    for (const raft::NodeId id : {1, 2}) tier.stop(id);
    answer_clock_of_node_3(tier, Command::current_rules_version);
    tier.clock_delay_ms = 500;
    for (const raft::NodeId id : {1, 2}) tier.start(id);
    CHECK(create_with_new_rules(tier, tier.leader())->status() == 201);
}

}  // namespace
}  // namespace gavel
