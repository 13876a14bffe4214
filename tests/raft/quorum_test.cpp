#include "consensus/raft/quorum.h"

#include <doctest/doctest.h>

#include <vector>

namespace gavel::raft {
namespace {

TEST_CASE("two majorities of the same nodes have a node in common") {
    for (std::size_t voters = 1; voters <= 9; ++voters) {
        CHECK(2 * majority_of(voters) > voters);
        CHECK(2 * (majority_of(voters) - 1) <= voters);
    }
    CHECK(majority_of(0) == 1);
}

TEST_CASE("the majority index is the highest index that a majority has") {
    struct Row {
        std::vector<Index> matches;
        Index expected;
    };
    Row rows[] = {
        {{}, 0},           {{7}, 7},          {{7, 9}, 7},          {{7, 9, 0}, 7},
        {{0, 0, 9}, 0},    {{1, 2, 3, 4}, 2}, {{5, 4, 3, 2, 1}, 3}, {{9, 9, 9, 0, 0}, 9},
        {{9, 9, 0, 0}, 0}, {{3, 3, 3}, 3},
    };
    for (auto& row : rows) CHECK(majority_index(row.matches) == row.expected);
}

VoteResult result_of(const Quorum& quorum, const std::vector<NodeId>& granted,
                     const std::vector<NodeId>& refused = {}) {
    VoteTally tally;
    for (const NodeId id : granted) tally.record(id, true);
    for (const NodeId id : refused) tally.record(id, false);
    return tally.result(quorum);
}

Quorum voters_up_to(NodeId last) {
    Quorum::Voters voters;
    for (NodeId id = 1; id <= last; ++id) voters.push_back(id);
    return Quorum(voters);
}

TEST_CASE("an election is won by a majority, and lost when no majority is possible") {
    CHECK(result_of(voters_up_to(1), {1}) == VoteResult::won);
    CHECK(result_of(voters_up_to(3), {1}, {2}) == VoteResult::pending);
    CHECK(result_of(voters_up_to(3), {1, 2}) == VoteResult::won);
    CHECK(result_of(voters_up_to(3), {1}, {2, 3}) == VoteResult::lost);
    CHECK(result_of(voters_up_to(4), {1, 2}, {3, 4}) == VoteResult::lost);
    CHECK(result_of(voters_up_to(4), {1, 2}, {3}) == VoteResult::pending);
    CHECK(result_of(voters_up_to(0), {}) == VoteResult::lost);
}

TEST_CASE("a joint election is won by both majorities, and lost with either (6)") {
    const Quorum joint({1, 2, 3}, {3, 4, 5});
    CHECK(result_of(joint, {1, 2, 3}) == VoteResult::pending);
    CHECK(result_of(joint, {3, 4, 5}) == VoteResult::pending);
    CHECK(result_of(joint, {1, 3, 4}) == VoteResult::won);
    CHECK(result_of(joint, {3, 4, 5}, {1, 2}) == VoteResult::lost);
    CHECK(result_of(joint, {1, 2, 3}, {4, 5}) == VoteResult::lost);
}

TEST_CASE("the index of a joint quorum is the lower one of its two majorities (6)") {
    const Quorum joint({1, 2, 3}, {3, 4, 5});
    CHECK(joint.reached_index([](NodeId id) { return 10 * id; }) == 20);
    CHECK(joint.reached_index([](NodeId id) { return 10 - id; }) == 6);
}

TEST_CASE("a repeated vote counts once, and a vote of another node does not count") {
    VoteTally tally;
    tally.record(1, true);
    tally.record(2, false);
    tally.record(2, true);
    tally.record(9, true);
    CHECK(tally.result(voters_up_to(3)) == VoteResult::pending);
    tally.record(3, true);
    CHECK(tally.result(voters_up_to(3)) == VoteResult::won);
}

}  // namespace
}  // namespace gavel::raft
