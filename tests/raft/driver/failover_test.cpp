#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "tests/raft/driver/node_cluster.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t short_heartbeat_ms = 50;
constexpr std::int64_t short_election_min_ms = 150;
constexpr std::int64_t short_election_max_ms = 300;
constexpr std::int64_t votes_and_commit_ms = 20;  // a message takes 1 ms

// The simulated time from the end of a leader until its successor has committed an entry.
std::int64_t failover_ms(std::size_t size, std::uint64_t seed, bool is_fast) {
    testing::NodeCluster cluster(size, seed);
    for (NodeId id = 1; id <= size && !is_fast; ++id) {
        cluster.settings(id).fast_failover = false;
        cluster.settings(id).heartbeat_ms = short_heartbeat_ms;
        cluster.settings(id).election_min_ms = short_election_min_ms;
        cluster.settings(id).election_max_ms = short_election_max_ms;
    }
    cluster.start_all();
    cluster.propose("before");
    const NodeId first = cluster.wait_for_leader();
    cluster.run_ms(1'000 + 5 * static_cast<std::int64_t>(seed));
    REQUIRE(cluster[first].leads());

    const std::int64_t stopped_us = cluster.scheduler.now_us();
    cluster.stop(first);
    cluster.wait_for_leader();
    const std::int64_t taken_ms = (cluster.scheduler.now_us() - stopped_us) / 1'000;
    cluster.propose("after");
    cluster.wait_for_commands({"before", "after"});
    return taken_ms;
}

TEST_CASE("with timeouts of 150-300 ms a leader is replaced within one, or two after a split") {
    for (const std::size_t size : {3, 5}) {
        CAPTURE(size);
        std::vector<std::int64_t> taken_ms;
        for (std::uint64_t seed = 1; seed <= 10; ++seed) {
            taken_ms.push_back(failover_ms(size, seed, false));
        }
        std::sort(taken_ms.begin(), taken_ms.end());
        // A timeout begins at the last heartbeat.
        CHECK(taken_ms.front() >= short_election_min_ms - short_heartbeat_ms);
        CHECK(taken_ms[8] <= short_election_max_ms + votes_and_commit_ms);
        CHECK(taken_ms.back() <= 2 * short_election_max_ms + votes_and_commit_ms);
    }
}

TEST_CASE("with the usual timeouts, a crashed leader is replaced within a fifth of a second") {
    for (const std::size_t size : {3, 5}) {
        for (std::uint64_t seed = 1; seed <= 4; ++seed) {
            CAPTURE(size);
            CAPTURE(seed);
            CHECK(failover_ms(size, seed, true) <= 200);
        }
    }
}

TEST_CASE("a leader that falls silent is replaced only after the election timeout") {
    testing::NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("before");
    cluster.wait_for_commands({"before"});
    const NodeId first = cluster.wait_for_leader();
    const auto& follower = cluster[first % 3 + 1].node->driver()->core();
    const Term term = follower.term();
    cluster.isolate(first);
    cluster.run_ms(1'300);
    CHECK(follower.leader() == first);
    cluster.run_until([&] { return follower.term() > term && follower.leader() != no_node; });
}

TEST_CASE("a read that waits for a crashed leader is answered by its successor") {
    testing::NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("before");
    const NodeId first = cluster.wait_for_leader();
    cluster.run_ms(100);
    cluster.stop(first);
    std::vector<bool> confirmed;
    cluster[first % 3 + 1].node->driver()->confirm([&](bool is) { confirmed.push_back(is); });
    cluster.run_ms(300);
    CHECK(confirmed == std::vector{true});
}

TEST_CASE("a leader that nobody can call hands over within one election timeout, and follows") {
    for (const std::size_t size : {3, 5}) {
        for (std::uint64_t seed = 1; seed <= 4; ++seed) {
            CAPTURE(size);
            CAPTURE(seed);
            testing::NodeCluster cluster(size, seed);
            for (NodeId id = 1; id <= size; ++id) cluster.settings(id).fast_failover = seed > 1;
            cluster.start_all();
            const NodeId first = cluster.wait_for_leader();
            cluster.run_ms(1'000 + 250 * static_cast<std::int64_t>(seed));
            cluster.block_port(first);
            cluster.run_ms(3'000);
            REQUIRE_FALSE(cluster[first].leads());
            const NodeId second = cluster.wait_for_leader();
            cluster.propose("after");
            cluster.wait_for_commands({"after"});
            cluster.run_ms(10'000);
            CHECK(cluster[second].leads());
            CHECK(cluster[first].node->owner() == second);
        }
    }
}

TEST_CASE("a follower that nobody can call still makes a majority") {
    testing::NodeCluster cluster(3);
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    const NodeId blocked = leader % 3 + 1;
    cluster.block_port(blocked);
    cluster.run_ms(5'000);
    cluster.stop(blocked % 3 + 1);
    cluster.run_ms(10'000);
    REQUIRE(cluster[leader].leads());
    cluster.propose("after");
    cluster.run_ms(20);
    CHECK(cluster[blocked].machine->commands() == std::vector<std::string>{"after"});
}

}  // namespace
}  // namespace gavel::raft
