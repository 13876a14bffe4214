// An election that begins early, because followers have evidence of their leader's crash.

#include <doctest/doctest.h>

#include <initializer_list>

#include "tests/raft/cluster.h"

namespace gavel::raft {
namespace {

void pass_turns(testing::Cluster& cluster, std::initializer_list<NodeId> nodes, int turns) {
    for (int turn = 0; turn < turns; ++turn) {
        for (const NodeId id : nodes) {
            cluster[id].pass_turn();
            cluster.pump(id);
        }
        cluster.settle();
    }
}

void crash_leader(testing::Cluster& cluster, std::initializer_list<NodeId> noticing) {
    cluster.lost = [](const Message& message) { return message.from == 1 || message.to == 1; };
    for (const NodeId id : noticing) cluster[id].suspect_leader(1);
}

TEST_CASE("after a crash that all followers notice, the first of them leads in its first turn") {
    testing::Cluster cluster(5);
    cluster.elect(1);
    const Term term = cluster[1].term();
    crash_leader(cluster, {2, 3, 4, 5});
    pass_turns(cluster, {2, 3, 4, 5}, 1);
    CHECK(cluster[2].role() == Role::leader);
    CHECK(cluster[2].term() == term + 1);
    for (const NodeId id : {2, 3, 4, 5}) CHECK_FALSE(cluster[id].waits_for_turn());
}

TEST_CASE("a candidate with a shorter log loses its turn to the next one") {
    testing::Cluster cluster(3);
    cluster.elect(1);
    cluster.lost = [](const Message& message) { return message.to == 2; };
    cluster.propose(1, "only on 1 and 3");
    cluster.settle();
    crash_leader(cluster, {2, 3});
    pass_turns(cluster, {2, 3}, 2);
    CHECK(cluster[3].role() == Role::leader);
}

TEST_CASE("a minority that suspects the leader cannot depose it, and gives up") {
    testing::Cluster cluster(5);
    cluster.elect(1);
    const Term term = cluster[1].term();
    for (const NodeId id : {2, 3}) cluster[id].suspect_leader(1);
    pass_turns(cluster, {2, 3}, 100);
    CHECK(cluster[1].role() == Role::leader);
    for (const NodeId id : {1, 2, 3, 4, 5}) {
        CHECK(cluster[id].term() == term);
        CHECK_FALSE(cluster[id].waits_for_turn());
    }
}

TEST_CASE("a message from the leader ends a suspicion") {
    testing::Cluster cluster(3);
    cluster.elect(1);
    cluster[2].suspect_leader(1);
    REQUIRE(cluster[2].leader() == no_node);
    cluster.propose(1, "still here");
    cluster.settle();
    CHECK(cluster[2].leader() == 1);
    CHECK_FALSE(cluster[2].waits_for_turn());
}

TEST_CASE("evidence about a node that does not lead changes nothing") {
    testing::Cluster cluster(3);
    cluster.elect(1);
    cluster[2].suspect_leader(3);
    cluster[1].suspect_leader(1);
    CHECK(cluster[2].leader() == 1);
    CHECK(cluster[1].role() == Role::leader);
    CHECK_FALSE(cluster[2].waits_for_turn());
}

}  // namespace
}  // namespace gavel::raft
