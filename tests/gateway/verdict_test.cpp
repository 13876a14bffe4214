#include "services/gateway/health/verdict.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "services/gateway/backend/bid_failures.h"
#include "services/gateway/health/health_events.h"
#include "services/gateway/health/limits.h"

namespace gavel::gateway {
namespace {

// A letter for each node: `L` leads, `f` follows, `c` knows no leader, `d` has a full disk, `h` a
// hung one, `x` is lost, `X` is a lost leader, and `j` is a lost learner.
HealthFacts facts_of_nodes(std::string_view letters) {
    HealthFacts facts;
    facts.is_auction_service_ready = true;
    for (const char letter : letters) {
        facts.nodes.push_back({.name = std::to_string(facts.nodes.size() + 1),
                               .answers = letter != 'x' && letter != 'X' && letter != 'j',
                               .is_voter = letter != 'j',
                               .is_leader = letter == 'L' || letter == 'X',
                               .knows_leader = letter != 'c',
                               .has_full_disk = letter == 'd',
                               .has_hung_disk = letter == 'h'});
    }
    return facts;
}

std::string verdict_on(const HealthFacts& facts) {
    const Verdict verdict = decide_health(facts);
    std::string text = health_state_names.at(static_cast<std::size_t>(verdict.state));
    for (const auto& [code, subject] : verdict.problems) {
        text += " " + code + (subject.empty() ? "" : ":" + subject);
    }
    return text;
}

TEST_CASE("a hung disk is a problem, also while its node confirms reads") {
    HealthFacts alone = facts_of_nodes("h");
    alone.is_leader_confirmed = true;
    CHECK(verdict_on(alone) == "down disk_hangs");
    CHECK(verdict_on(facts_of_nodes("Lfh")) == "degraded node_disk_hangs:3");
    CHECK(verdict_on(facts_of_nodes("Lhh")) ==
          "down disk_hangs node_disk_hangs:2 node_disk_hangs:3");
}

TEST_CASE("replaced data is named as the cause, instead of the lost process") {
    HealthFacts alone = facts_of_nodes("x");
    alone.nodes[0].has_replaced_data = true;
    CHECK(verdict_on(alone) == "down data_replaced:auction service");
    HealthFacts cluster = facts_of_nodes("Lfx");
    cluster.nodes[2].has_replaced_data = true;
    cluster.services.push_back({"history service", true, false, true});
    CHECK(verdict_on(cluster) == "degraded node_data_replaced:3 data_replaced:history service");
}

TEST_CASE("problems are mailed by the leader's machine, or else by the first that answers") {
    const auto senders = [](std::string_view letters) {
        std::string names;
        const auto nodes = facts_of_nodes(letters).nodes;
        for (const auto& node : nodes) names += mails_problems(nodes, node.name) ? node.name : "";
        return names;
    };
    CHECK(senders("L") == "1");
    CHECK(senders("fLf") == "2");
    CHECK(senders("Xcc") == "2");
    CHECK(senders("xxc") == "3");
}

TEST_CASE("Raft needs a leader, and a majority of voters with room on their disks") {
    CHECK(verdict_on(facts_of_nodes("L")) == "ok");
    CHECK(verdict_on(facts_of_nodes("d")) == "down disk_full");
    CHECK(verdict_on(facts_of_nodes("x")) == "down service_lost:auction service");
    CHECK(verdict_on(facts_of_nodes("Lj")) == "degraded node_lost:2");
    CHECK(verdict_on(facts_of_nodes("Lx")) == "down no_majority node_lost:2");
    CHECK(verdict_on(facts_of_nodes("Lxffx")) == "degraded node_lost:2 node_lost:5");
    CHECK(verdict_on(facts_of_nodes("Lfc")) == "degraded node_cut_off:3");
    CHECK(verdict_on(facts_of_nodes("Lfd")) == "degraded node_disk_full:3");
    CHECK(verdict_on(facts_of_nodes("Lxd")) == "down disk_full node_lost:2 node_disk_full:3");
    CHECK(verdict_on(facts_of_nodes("Xff")) == "down no_leader node_lost:1");
    CHECK(verdict_on(facts_of_nodes("ccc")) == "down no_leader");
}

TEST_CASE("failing bids make the verdict down, unless it has their cause") {
    const auto with_failing_bids = [](std::string_view letters) {
        HealthFacts facts = facts_of_nodes(letters);
        facts.do_bids_fail = true;
        return verdict_on(facts);
    };
    CHECK(with_failing_bids("Lff") == "down bids_failing");
    CHECK(with_failing_bids("ccc") == "down no_leader");
}

TEST_CASE("failures of bids count when they outnumber decided bids for six seconds") {
    constexpr std::int64_t second_us = 1'000'000;
    BidFailures bids;
    for (int bid = 0; bid < 100; ++bid) bids.note_failure(second_us);
    CHECK_FALSE(bids.persist(8 * second_us));
    bids.note_decision();
    bids.note_failure(7 * second_us);
    CHECK(bids.persist(8 * second_us));
    CHECK_FALSE(bids.persist(23 * second_us));
    for (int bid = 0; bid < 4; ++bid) bids.note_decision();
    CHECK_FALSE(bids.persist(8 * second_us));
}

TEST_CASE("a confirmed leader proves a majority that the gateway cannot see") {
    HealthFacts facts = facts_of_nodes("Xxf");
    facts.is_leader_confirmed = true;
    CHECK(verdict_on(facts) == "degraded node_lost:1 node_lost:2");
    facts.is_leader_relayed = true;
    CHECK(verdict_on(facts) == "degraded leader_unreachable:1 node_lost:2");
}

TEST_CASE("a log in a database needs one owner, and no majority") {
    const auto with_database = [](std::string_view letters) {
        HealthFacts facts = facts_of_nodes(letters);
        facts.has_database = true;
        return verdict_on(facts);
    };
    CHECK(with_database("Lxx") == "degraded node_lost:2 node_lost:3");
    CHECK(with_database("Xf") == "down no_leader node_lost:1");
    CHECK(with_database("cc") == "down no_database");
}

TEST_CASE("parts that wait for the log are problems only while the log works") {
    const auto with_waiting_parts = [](std::string_view letters) {
        HealthFacts facts = facts_of_nodes(letters);
        facts.services = {{"history", true, false}};
        facts.coordinators = {{"a", true, false}};
        facts.mail = HealthFacts::Provider::unknown;
        return verdict_on(facts);
    };
    CHECK(with_waiting_parts("ccc") == "down no_leader");
    CHECK(with_waiting_parts("Lff") ==
          "down no_coordinator service_not_ready:history coordinator_lost:a state_unknown:mail");
}

TEST_CASE("a silent added participant is named, and stops writes if no coordinator reaches it") {
    HealthFacts facts = facts_of_nodes("Lff");
    facts.coordinators = {{"a", true, true}, {"b", true, true}};
    facts.silent_participants = {{"fraud", 1}};
    CHECK(verdict_on(facts) == "degraded participant_silent:fraud");
    facts.silent_participants = {{"fraud", 2}};
    CHECK(verdict_on(facts) == "down participant_silent:fraud");
}

TEST_CASE("unacknowledged decisions are a problem of their own unless the participant is silent") {
    HealthFacts facts = facts_of_nodes("Lff");
    facts.coordinators = {{"a", true, true}};
    facts.unacknowledged_decisions = {{"fraud", "it responds with status 404"}};
    CHECK(verdict_on(facts) == "degraded decisions_unacknowledged:fraud");
    facts.silent_participants = {{"fraud", 1}};
    CHECK(verdict_on(facts) == "down participant_silent:fraud");
}

TEST_CASE("the events have each change once, and no address for strangers") {
    HealthEvents events;
    for (const std::int64_t time : {1, 2}) {
        events.note_problems({{"node_lost", "2"}, {"node_lost", "db:8001"}}, time);
        events.note_leader(1, 7, time);
    }
    events.note_problems({{"node_lost", "db:8001"}}, 3);
    CHECK(events.describe(true).size() == 4);
    const nlohmann::json shown = events.describe(false);
    REQUIRE(shown.size() == 3);
    CHECK(shown[0]["kind"] == "ended");
    CHECK(shown[1]["term"] == 7);
    CHECK(shown[2]["problem"]["subject"] == "2");
}

TEST_CASE("only the newest events are kept") {
    HealthEvents events;
    const std::uint64_t last = limits::max_health_events + 1;
    for (std::uint64_t term = 1; term <= last; ++term) events.note_leader(1, term, 1);
    CHECK(events.describe(true).size() == limits::max_health_events);
    CHECK(events.describe(true)[0]["term"] == last);
}

}  // namespace
}  // namespace gavel::gateway
