#include "common/log/log_clock.h"

#include <doctest/doctest.h>

#include <optional>
#include <vector>

#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

constexpr std::int64_t second_us = 1'000'000;
constexpr std::int64_t hour_us = 3'600 * second_us;
constexpr std::int64_t start_us = 1'700'000'000 * second_us;

// A node with a wall clock that the test can set.
struct Node {
    testing::ManualScheduler scheduler;
    std::int64_t wall_error_us = 0;
    LogClock clock;

    explicit Node(std::int64_t error_us = 0)
        : wall_error_us(error_us),
          clock(scheduler, [this] { return right_us() + wall_error_us; }) {}
    std::int64_t right_us() const { return start_us + scheduler.now_us(); }
    // Calls offset_to_record() each second until it returns an offset or the time is over.
    std::optional<std::int64_t> offset_within(int seconds) {
        std::optional<std::int64_t> offset;
        for (int i = 0; i < seconds && !offset; ++i) {
            scheduler.advance_ms(1'000);
            offset = clock.offset_to_record();
        }
        return offset;
    }
};

TEST_CASE("log time starts at the last entry or the wall clock, whichever is later") {
    Node early;
    CHECK(early.clock.now_us() == early.right_us());
    early.clock.saw_stamp(start_us + hour_us, 0);
    early.clock.own();
    CHECK(early.clock.now_us() == start_us + hour_us);
    Node late;
    late.clock.saw_stamp(start_us - hour_us, 0);
    late.clock.own();
    CHECK(late.clock.now_us() == late.right_us());
}

TEST_CASE("after a restart the recorded offset still leads to Unix time") {
    Node node;
    node.clock.saw_stamp(start_us - 3 * hour_us, 2 * hour_us);
    node.clock.own();
    CHECK(node.clock.now_us() + 2 * hour_us == node.right_us());
    CHECK_FALSE(node.offset_within(30));
}

TEST_CASE("log time does not jump with the wall clock") {
    Node node;
    node.clock.own();
    const std::int64_t begin_us = node.right_us();
    for (const std::int64_t error_us : {hour_us, -hour_us}) {
        const std::int64_t before_us = node.clock.now_us();
        node.wall_error_us = error_us;
        node.scheduler.advance_ms(5'000);
        CHECK(node.clock.now_us() == before_us + 5 * second_us);
        CHECK(node.clock.to_scheduler_us(before_us) == node.scheduler.now_us() - 5 * second_us);
    }
    CHECK(node.clock.started_us() == begin_us);
}

TEST_CASE("a new offset is recorded after a difference of more than a second for ten seconds") {
    Node node;
    node.clock.own();
    node.wall_error_us = second_us;
    CHECK_FALSE(node.offset_within(30));
    node.wall_error_us = -hour_us;
    CHECK_FALSE(node.offset_within(10));
    node.wall_error_us = 0;
    CHECK_FALSE(node.offset_within(1));
    node.wall_error_us = hour_us;
    CHECK_FALSE(node.offset_within(10));
    CHECK(node.offset_within(1) == hour_us);
    node.clock.saw_stamp(node.clock.now_us(), hour_us);
    CHECK_FALSE(node.offset_within(30));
}

TEST_CASE("no offset is recorded while the wall clock keeps jumping") {
    Node node;
    node.clock.own();
    for (int i = 0; i < 30; ++i) {
        node.wall_error_us += 2 * second_us;
        CHECK_FALSE(node.offset_within(1));
    }
    CHECK(node.offset_within(11) == 60 * second_us);
}

TEST_CASE("a new owner with a wrong wall clock continues the log time of the previous owner") {
    Node node(hour_us);
    node.clock.set_voters({2, 3});
    node.clock.follow(node.right_us());
    CHECK(node.clock.now_us() == node.right_us());
    node.clock.own();
    node.scheduler.advance_ms(60'000);
    CHECK(node.clock.now_us() == node.right_us());
}

TEST_CASE("one wrong wall clock among three voters changes nothing") {
    Node node(hour_us);
    node.clock.set_voters({2, 3});
    const auto measure = [&](LogClock::Voter voter, std::int64_t error_us) {
        node.clock.saw_clock(voter, error_us - node.wall_error_us, 1'000);
    };
    measure(2, 0);
    measure(3, 5'000);
    node.clock.own();  // the first owner takes the time from the median
    CHECK(node.clock.now_us() == node.right_us() + 5'000);
    CHECK_FALSE(node.offset_within(20));
    node.wall_error_us = 0;
    measure(2, -hour_us);
    measure(3, 0);
    CHECK_FALSE(node.offset_within(20));
}

TEST_CASE("the first owner takes the earlier of two clocks, also from a slow response") {
    for (const std::int64_t error_us : {second_us / 1000, second_us / 2}) {
        for (const std::int64_t own_us : {hour_us, 0 * hour_us}) {
            Node node(own_us);
            node.clock.set_voters({2, 3});
            node.clock.saw_clock(2, hour_us - 2 * own_us, error_us);
            node.clock.own();
            CHECK(node.clock.now_us() == node.right_us());
        }
    }
}

TEST_CASE("no offset is recorded while only two clocks are known and they disagree") {
    Node node;
    node.clock.set_voters({2, 3});
    node.clock.own();
    const auto answer = [&](std::vector<LogClock::Voter> voters, int seconds) {
        std::optional<std::int64_t> offset;
        for (int i = 0; i < seconds && !offset; ++i) {
            for (const auto voter : voters) node.clock.saw_clock(voter, hour_us, 1'000);
            offset = node.offset_within(1);
        }
        return offset;
    };
    CHECK_FALSE(answer({}, 20));
    CHECK_FALSE(answer({2}, 20));
    CHECK(answer({2, 3}, 20) == hour_us);
    // Old and inaccurate measurements are ignored.
    node.scheduler.advance_ms(60'000);
    node.clock.saw_clock(2, hour_us, second_us);
    CHECK_FALSE(node.offset_within(20));
}

}  // namespace
}  // namespace gavel
