#include "consensus/two_phase_commit/driver/connection_queue.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace gavel::two_phase {
namespace {

struct Queueing {
    ConnectionQueue queue;
    std::vector<ConnectionQueue::Turn> votes;
    std::vector<ConnectionQueue::Turn> decisions;
    std::vector<std::string> sent;  // the transactions of the decisions

    void add_transactions(int count) {
        for (int i = 0; i < count; ++i) {
            queue.add_transaction([this](auto turn) { votes.push_back(std::move(turn)); }, 0);
        }
    }
    void add_decision(const std::string& id, bool is_repetition) {
        CHECK(queue.add_decision("fraud", id, is_repetition, [this, id](auto turn) {
            decisions.push_back(std::move(turn));
            sent.push_back(id);
        }));
    }
    void start_all(std::int64_t now_us = 0) {
        while (queue.start_next(now_us)) {
        }
    }
};

TEST_CASE("votes and decisions share 15 connections, and neither kind takes all of them") {
    Queueing q;
    for (int i = 0; i < 50; ++i) q.add_decision(std::to_string(i), true);
    q.start_all();
    q.add_transactions(50);
    q.start_all();
    CHECK(q.decisions.size() == 8);
    CHECK(q.votes.size() == 7);
    q.decisions.clear();
    q.start_all();
    CHECK(q.votes.size() == 12);
    CHECK(q.decisions.size() == 3);
}

TEST_CASE("a transaction that has waited too long gets no turn") {
    Queueing q;
    q.add_transactions(13);
    q.start_all(ConnectionQueue::max_wait_us - 1);
    CHECK(q.votes.size() == 12);
    q.start_all(ConnectionQueue::max_wait_us);
    REQUIRE(q.votes.size() == 13);
    CHECK_FALSE(q.votes.back());
}

TEST_CASE("a new decision goes before the repetitions, and no decision waits twice") {
    Queueing q;
    q.add_decision("old", true);
    q.add_decision("old", true);
    q.add_decision("new", false);
    q.start_all();
    CHECK(q.sent == std::vector<std::string>{"new", "old"});
}

}  // namespace
}  // namespace gavel::two_phase
