// Where a leader gets log time from when it has just started, and its own wall clock may be wrong.

#include <doctest/doctest.h>

#include "tests/runner/tier.h"

namespace gavel {
namespace {

constexpr int lot_seconds = 1'800;
constexpr std::int64_t hour_ahead_us = 3'600'000'000;

std::string status_of(Tier& tier, const std::string& lot) {
    return parse_json(tier.send(tier.leader(), "GET", lot)->body())["auction"]["status"];
}

void cut_off(Tier& tier, raft::NodeId id) {
    tier.intercept = [id](const std::string& url,
                          const ServiceRequest&) -> std::optional<ServiceResult> {
        if (url != Tier::url(id)) return std::nullopt;
        return ServiceResult{ServiceFailure::unreachable, {}};
    };
}

TEST_CASE("a leader that starts with a wrong wall clock continues the log time of a running node") {
    Tier tier(3);
    const raft::NodeId wrong = tier.leader();
    const raft::NodeId running = wrong % 3 + 1;
    tier.run_for_ms(2'000);
    cut_off(tier, running);  // it lacks the lot, so it cannot win the next election
    const std::string lot = tier.make(wrong, lot_seconds);
    tier.stop(running % 3 + 1);
    tier.stop(wrong);
    tier.run_for_ms(100);  // the last messages of the leader are lost, too
    tier.intercept = {};
    tier.clock_delay_ms = 200;

    tier.wall_clock_error_us[wrong] = hour_ahead_us;
    tier.start(wrong);
    REQUIRE(tier.leader() == wrong);
    tier.bid(wrong, lot, 5);
    tier.run_for_ms(2'000);
    tier.bid(wrong, lot, 6);
}

TEST_CASE("after a start of all nodes, one wrong wall clock among three ends no auction") {
    Tier tier(3);
    const raft::NodeId wrong = tier.leader();
    const std::string lot = tier.make(wrong, lot_seconds);
    tier.wall_clock_error_us[wrong] = hour_ahead_us;
    int starts = 0;
    do {
        REQUIRE(++starts < 60);
        for (raft::NodeId id = 1; id <= 3; ++id) tier.stop(id);
        for (raft::NodeId id = 1; id <= 3; ++id) tier.start(id);
    } while (tier.leader() != wrong);
    tier.bid(wrong, lot, 5);

    // The others have not taken the wrong time from the leader either.
    tier.run_for_ms(2'000);
    tier.stop(wrong);
    tier.bid(tier.leader(), lot, 6);
}

TEST_CASE("a leader that gets no time from the others ends auctions by its own wall clock") {
    Tier tier(3);
    const std::string lot = tier.make(tier.leader(), 10);
    for (raft::NodeId id = 1; id <= 3; ++id) tier.stop(id);
    tier.intercept = [](const std::string&,
                        const ServiceRequest& request) -> std::optional<ServiceResult> {
        if (request.target != "/clock") return std::nullopt;
        return ServiceResult{ServiceFailure::timed_out, {}};
    };
    for (raft::NodeId id = 1; id <= 3; ++id) tier.start(id);
    CHECK(status_of(tier, lot) == "OPEN");
    tier.run_for_ms(10'000);
    CHECK(status_of(tier, lot) == "ENDED");
}

}  // namespace
}  // namespace gavel
