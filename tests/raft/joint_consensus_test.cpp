// The rules of section 6 of the paper, one test for each, and the roll call before a change.

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "tests/raft/cluster.h"

namespace gavel::raft {
namespace {

using testing::Cluster;
using Ids = std::vector<NodeId>;

MembershipChange promotion_of(Ids learners) {
    return {.kind = MembershipChange::Kind::promote, .promoted = std::move(learners)};
}

// Node 1 leads. The learners follow the voters in the order of ids, and have the whole log.
Cluster with_learners(std::size_t voters, std::size_t learners) {
    Cluster cluster(voters);
    cluster.elect(1);
    for (NodeId id = voters + 1; id <= voters + learners; ++id) {
        cluster.add_empty(id);
        REQUIRE(cluster.change(1, {MembershipChange::Kind::add_learner, id}).index > 0);
        cluster.settle();
    }
    if (voters == 1) cluster.compact(1);  // a node that was alone has dropped its log
    cluster.tick(1, 10);
    cluster.settle();
    return cluster;
}

void connect_only(Cluster& cluster, const Ids& nodes) {
    cluster.lost = [nodes](const Message& message) {
        return !std::ranges::contains(nodes, message.from) ||
               !std::ranges::contains(nodes, message.to);
    };
}

void run_ticks(Cluster& cluster, const Ids& nodes, int ticks) {
    for (int i = 0; i < ticks; ++i) {
        for (const NodeId id : nodes) cluster.tick(id);
        cluster.settle();
    }
}

// The old voters are 1 to 3, and the new ones 1 to 7. All nodes have the joint entry, but it is not
// committed, because their acknowledgements were lost.
Cluster during_joint_consensus() {
    Cluster cluster = with_learners(3, 4);
    REQUIRE(cluster.change(1, promotion_of({4, 5, 6, 7})).refusal == ProposeError::none);
    cluster.lost = [](const Message& message) { return message.to == 1; };
    cluster.settle();
    REQUIRE(cluster[7].membership().is_joint());
    return cluster;
}

// Whether the connected nodes are a majority of the old voters and of the new ones.
struct Side {
    Ids nodes;
    bool decides;
};
const Side sides[] = {{{1, 2, 3}, false}, {{1, 4, 5, 6, 7}, false}, {{1, 2, 4, 5}, true}};

// True if one of these nodes leads after some time, and commits a command with them alone.
bool makes_progress(Cluster& cluster, const Ids& nodes) {
    connect_only(cluster, nodes);
    run_ticks(cluster, nodes, 200);
    return std::ranges::any_of(nodes, [&](NodeId id) {
        const auto proposed = cluster.propose(id, "x");
        cluster.settle();
        return proposed.index > 0 && cluster[id].commit_index() == proposed.index &&
               !cluster[id].membership().is_joint();
    });
}

TEST_CASE("a change of several voters takes a joint entry and then the new membership (6)") {
    Cluster cluster = with_learners(1, 2);
    const Index joint = cluster.change(1, promotion_of({2, 3})).index;
    CHECK(cluster[1].membership().quorum().groups() == std::vector<Ids>{{1}, {1, 2, 3}});
    CHECK(cluster[1].log().last_index() == joint);
    cluster.settle();
    for (const NodeId id : Ids{1, 2, 3}) {
        CHECK(cluster[id].commit_index() == joint + 1);
        CHECK(cluster[id].membership().quorum().groups() == std::vector<Ids>{{1, 2, 3}});
    }
}

TEST_CASE("a change of one voter takes one entry (thesis 4.1)") {
    Cluster cluster = with_learners(2, 1);
    const Index index = cluster.change(1, promotion_of({3})).index;
    CHECK_FALSE(cluster[1].membership().is_joint());
    cluster.settle();
    CHECK(cluster[1].log().last_index() == index);
}

TEST_CASE("a commit needs separate majorities of the old and the new voters (6)") {
    for (const Side& side : sides) {
        Cluster cluster = during_joint_consensus();
        connect_only(cluster, side.nodes);
        const Index index = cluster.propose(1, "x").index;
        cluster.settle();
        CHECK((cluster[1].commit_index() >= index) == side.decides);
        // The new membership is appended only after the joint one is committed.
        CHECK(cluster[1].membership().is_joint() != side.decides);
    }
}

TEST_CASE("an election needs separate majorities of the old and the new voters (6)") {
    for (const Side& side : sides) {
        Cluster cluster = during_joint_consensus();
        for (const NodeId id : side.nodes) cluster.restart(id);
        connect_only(cluster, side.nodes);
        cluster.elect(1);
        CHECK((cluster[1].role() == Role::leader) == side.decides);
    }
}

TEST_CASE("a read and the leader's quorum check need both majorities (6; thesis 6.2, 6.4)") {
    for (const Side& side : sides) {
        Cluster cluster = during_joint_consensus();
        connect_only(cluster, side.nodes);
        cluster[1].read(7);
        run_ticks(cluster, {1}, 31);
        REQUIRE(cluster.node(1).reads.size() == 1);
        CHECK(cluster.node(1).reads[0].confirmed == side.decides);
        CHECK((cluster[1].role() == Role::leader) == side.decides);
    }
}

TEST_CASE("a node of either group can lead, and completes the change of its predecessor (6)") {
    for (const NodeId successor : Ids{2, 7}) {
        Cluster cluster = during_joint_consensus();
        const Ids others{2, 3, 4, 5, 6, 7};
        for (const NodeId id : others) cluster.restart(id);
        connect_only(cluster, others);
        cluster[successor].campaign();
        cluster.settle();
        CHECK(cluster[successor].role() == Role::leader);
        CHECK(cluster[successor].commit_index() == cluster[successor].log().last_index());
        CHECK(cluster[3].membership().quorum().groups() == std::vector<Ids>{{1, 2, 3, 4, 5, 6, 7}});
    }
}

TEST_CASE("a joint entry that another leader replaces takes the new votes with it (6)") {
    Cluster cluster = with_learners(3, 2);
    cluster.change(1, promotion_of({4, 5}));
    connect_only(cluster, {1, 4});
    cluster.settle();
    REQUIRE(cluster[4].membership().is_joint());
    REQUIRE(makes_progress(cluster, {2, 3}));
    REQUIRE(makes_progress(cluster, {1, 2, 3, 4, 5}));
    CHECK(cluster[4].membership().quorum().groups() == std::vector<Ids>{{1, 2, 3}});
}

TEST_CASE("a leader that is not among the new voters leads until they are committed (6)") {
    Cluster cluster = with_learners(3, 1);
    const Index joint = cluster.change(1, {MembershipChange::Kind::remove, 1, "", {4}}).index;
    cluster.settle();
    CHECK(cluster[1].commit_index() == joint + 1);
    CHECK(cluster[1].role() == Role::follower);
    CHECK(cluster[4].membership().find(1) == nullptr);
    CHECK(makes_progress(cluster, {2, 4}));
}

TEST_CASE("no other change begins during joint consensus") {
    Cluster cluster = during_joint_consensus();
    CHECK(cluster.change(1, {MembershipChange::Kind::remove, 7}).refusal ==
          ProposeError::change_pending);
}

TEST_CASE("the others go on, whichever node dies after whichever message of a change") {
    struct Row {
        std::size_t voters;
        std::size_t learners;
        MembershipChange change;
        Ids victims;
    };
    // Only the single voter of a cluster is needed until the change is complete.
    const Row rows[] = {{1, 2, promotion_of({2, 3}), {2, 3}},
                        {2, 1, promotion_of({3}), {2, 3}},
                        {3, 2, promotion_of({4, 5}), {1, 2, 4}},
                        {3, 1, {MembershipChange::Kind::remove, 3, "", {4}}, {1, 2, 3, 4}}};
    for (const Row& row : rows) {
        for (const NodeId victim : row.victims) {
            bool dies_in_time = true;
            for (int moment = 0; dies_in_time; ++moment) {
                INFO(row.voters, " voters; node ", victim, " dies after message ", moment);
                Cluster cluster = with_learners(row.voters, row.learners);
                REQUIRE(cluster.change(1, row.change).refusal == ProposeError::none);
                int messages = 0;
                cluster.lost = [&](const Message& message) {
                    return ++messages > moment && (message.from == victim || message.to == victim);
                };
                cluster.settle();
                dies_in_time = messages > moment;
                Ids others;
                for (NodeId id = 1; id <= row.voters + row.learners; ++id) {
                    if (id != victim) others.push_back(id);
                }
                CHECK(makes_progress(cluster, others));
            }
        }
    }
}

// ---- the roll call -----------------------------------------------------------------------------

TEST_CASE("a learner gets no vote for an answer from before the change was requested") {
    Cluster cluster = with_learners(1, 2);
    connect_only(cluster, {1, 3});
    REQUIRE(cluster[1].has_caught_up(2));
    RollCall roll_call;
    for (int tick = 0; tick < 40; ++tick) {
        CHECK(cluster[1].change_membership(promotion_of({2, 3}), roll_call).index == 0);
        run_ticks(cluster, {1}, 1);
    }
    CHECK(cluster[1].membership().voters() == Ids{1});
}

TEST_CASE("the answers to a roll call are out of date after the shortest election timeout") {
    Cluster cluster = with_learners(1, 2);
    RollCall roll_call;
    const auto promote = [&] {
        return cluster[1].change_membership(promotion_of({2, 3}), roll_call).refusal;
    };
    CHECK(promote() == ProposeError::not_ready);
    run_ticks(cluster, {1}, 16);
    CHECK(promote() == ProposeError::not_ready);
    cluster.settle();
    CHECK(promote() == ProposeError::none);
}

TEST_CASE("a voter is not removed if another one, which the rest would need, has just died") {
    Cluster cluster = with_learners(3, 0);
    connect_only(cluster, {1, 3});
    const MembershipChange removal{MembershipChange::Kind::remove, 3};
    RollCall roll_call;
    CHECK(cluster[1].change_membership(removal, roll_call).refusal == ProposeError::not_ready);
    run_ticks(cluster, {1}, 15);
    CHECK(cluster[1].change_membership(removal, roll_call).refusal == ProposeError::not_ready);
    run_ticks(cluster, {1}, 1);
    const auto refused = cluster[1].change_membership(removal, roll_call);
    CHECK(refused.refusal == ProposeError::unsafe);
    CHECK(refused.why.contains("do not answer: 2;"));
}

}  // namespace
}  // namespace gavel::raft
