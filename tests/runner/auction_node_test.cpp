#include "services/node/auction_node.h"

#include <doctest/doctest.h>

#include "common/base/json.h"
#include "tests/runner/tier.h"

namespace gavel {
namespace {

TEST_CASE("every node accepts writes, and its answer names the leader") {
    Tier tier(3);
    const auto leader = tier.leader();
    const auto follower = tier.follower();
    const auto path = tier.make(follower);
    tier.bid(leader, path, 5);
    const auto answer =
        tier.send(follower, "POST", path + "/bid", R"({"bidder":"bob","amount":7})");
    CHECK(answer->status() == 200);
    CHECK(answer->header("Gavel-Leader") == "http://n" + std::to_string(leader) + ":9001");
    CHECK(answer->header("Gavel-Index") == "4");  // the leader's no-op is entry 1
    CHECK(tier.send(leader, "POST", path + "/close")->header("Gavel-Leader") == "self");
    tier.wait_for_equal_books();
    CHECK(tier.events(1) == tier.events(2));
    CHECK(tier.events(1) == tier.events(3));
}

TEST_CASE("every node answers reads, and a linearizable read has all acknowledged writes") {
    Tier tier(3);
    const auto path = tier.make(tier.leader());
    const auto follower = tier.follower();
    tier.bid(tier.leader(), path, 5);
    const auto newest = tier.send(follower, "GET", path + "?level=linearizable");
    CHECK(parse_json(newest->body())["auction"]["current_bid"] == 5);
    CHECK(tier.send(follower, "GET", path + "?level=none")->status() == 200);
    CHECK(tier.send(follower, "GET", path + "?level=weak")->status() == 400);
    CHECK(tier.send(follower, "GET", "/nowhere")->status() == 404);
}

TEST_CASE(
    "a dedicated follower fetches deferred entries for a read, but does not need the leader") {
    Tier tier(3);
    tier.is_dedicated = true;
    for (raft::NodeId id = 1; id <= 3; ++id) {
        tier.stop(id);
        tier.start(id);
    }
    const auto leader = tier.leader();
    const auto follower = tier.follower();
    const auto path = tier.make(leader);
    const auto price_at = [&](raft::NodeId id) {
        return parse_json(tier.send(id, "GET", path)->body())["auction"]["current_bid"].get<int>();
    };
    tier.wait_for_equal_books();
    for (int amount = 2; amount <= 10; ++amount) {
        tier.bid(leader, path, amount);
        CHECK(price_at(static_cast<raft::NodeId>(amount % 3) + 1) == amount);
    }
    CHECK(price_at(follower) == 10);
    tier.cut_off = leader;
    CHECK(tier.ask(follower, "GET", path + "?level=none")->arrived);
    const auto begin_us = tier.scheduler.now_us();
    CHECK(price_at(follower) == 10);
    CHECK(tier.scheduler.now_us() < begin_us + 200'000);
}

TEST_CASE("every node knows the caller of a request, because it asks the leader") {
    Tier tier(3);
    CHECK(tier.send(tier.leader(), "GET", "/caller")->status() == 200);
    CHECK(tier.send(tier.follower(), "GET", "/caller")->status() == 200);
}

TEST_CASE("a leader without a majority says nothing about credentials, people or missing records") {
    struct Question {
        const char* method;
        const char* target;
        const char* body;
        int status;
        Headers headers = Tier::between_processes();
    };
    const Headers unknown_token{{caller_header, to_header({.credential = Digest()})}};
    const Question questions[] = {
        {"POST", "/auctions/1/bid", R"({"amount":5})", 401, unknown_token},
        {"GET", "/caller?level=linearizable", "", 200},
        {"GET", "/accounts?level=linearizable", "", 200},
        {"GET", "/credentials?level=linearizable", "", 200},
        {"GET", "/accounts/7", "", 404},
        {"PATCH", "/people/7", R"({"patch":{"name":"Ann"}})", 404}};
    Tier tier(3);
    const auto leader = tier.leader();
    tier.make(leader);
    const auto ask_all = [&] {
        std::vector<std::shared_ptr<const testing::RecordedAnswer>> answers;
        for (const auto& one : questions) {
            answers.push_back(tier.ask(leader, one.method, one.target, one.body, one.headers));
        }
        std::vector<int> statuses;
        for (const auto& answer : answers) {
            tier.run_until([&] { return answer->arrived; });
            statuses.push_back(answer->status());
        }
        return statuses;
    };
    std::vector<int> expected;
    for (const auto& one : questions) expected.push_back(one.status);
    CHECK(ask_all() == expected);
    for (raft::NodeId id = 1; id <= 3; ++id) {
        if (id != leader) tier.stop(id);
    }
    CHECK(ask_all() == std::vector<int>(expected.size(), 503));
}

TEST_CASE("a cluster requires accounts after the only node with this setting has stopped") {
    Tier tier(3);
    const auto first = tier.follower();
    const auto create = [&](raft::NodeId id) {
        return tier.send(id, "POST", "/auctions", R"({"name":"Lamp","starting_bid":1})", {});
    };
    CHECK(create(first)->status() == 201);
    tier.stop(first);
    tier.access = AccessMode::accounts;
    tier.start(first);
    tier.run_until([&] { return create(tier.leader())->status() == 401; });
    tier.scheduler.advance_with_threads_ms(3'000);
    tier.stop(first);
    CHECK(create(tier.leader())->status() == 401);
}

TEST_CASE("a node without a leader refuses writes and the feed, and is not ready") {
    Tier tier(3);
    const auto alone = tier.follower();
    for (raft::NodeId id = 1; id <= 3; ++id) {
        if (id != alone) tier.stop(id);
    }
    tier.run_until([&] { return tier.ask(alone, "GET", "/readyz")->status() == 503; });
    const auto write = tier.send(alone, "POST", "/auctions", R"({"name":"x"})");
    CHECK(write->status() == 503);
    CHECK(write->header("Retry-After") == "1");
    CHECK(write->header("Gavel-Leader").empty());
    CHECK(tier.send(alone, "GET", "/feed")->status() == 503);
    CHECK(tier.send(alone, "GET", "/auctions")->status() == 200);
    CHECK(tier.send(alone, "GET", "/auctions?level=linearizable")->status() == 503);
    CHECK(tier.send(alone, "GET", "/livez")->status() == 200);
}

TEST_CASE("an idempotent request stops waiting for a silent leader once another one is known") {
    Tier tier(3);
    const auto leader = tier.leader();
    const auto follower = tier.follower();
    const auto path = tier.make(leader) + "/bid";
    const std::string bid = R"({"bidder":"ann","amount":5})";
    const Headers key{{"Idempotency-Key", "k"}};
    tier.silent = leader;
    const auto with_key = tier.ask(follower, "POST", path, bid, key);
    const auto without_key = tier.ask(follower, "POST", path, bid);
    tier.silent = raft::no_node;
    tier.run_for_ms(300);
    CHECK_FALSE(with_key->arrived);
    tier.stop(leader);
    const auto successor = tier.leader();
    tier.run_until([&] { return with_key->arrived; });
    CHECK(with_key->status() == 504);
    CHECK(with_key->header("Gavel-Leader") ==
          (successor == follower ? "self" : Tier::url(successor)));
    CHECK_FALSE(without_key->arrived);
    CHECK(tier.send(follower, "POST", path, bid, key)->status() == 200);
}

TEST_CASE("a forwarded request is not forwarded again") {
    Tier tier(3);
    const auto follower = tier.follower();
    const auto answer =
        tier.send(follower, "POST", "/auctions", R"({"name":"x"})", {{"Gavel-Forwarded", "9"}});
    CHECK(answer->status() == 503);
}

TEST_CASE("a client gets no rights of a service when a follower forwards its request") {
    Tier tier(3);
    const std::string vote = R"({"coordinator":"c","transaction":{"id":"t","kind":"create"}})";
    for (const raft::NodeId id : {tier.leader(), tier.follower()}) {
        CHECK(tier.send(id, "POST", "/two_phase/vote_request", vote, {})->status() == 401);
        CHECK(tier.send(id, "POST", "/two_phase/vote_request", vote)->status() == 400);
    }
}

TEST_CASE("a follower forwards the client that an idempotency key belongs to") {
    Tier tier(3);
    const auto create = [&](const char* client, const char* name) {
        return tier.send(tier.follower(), "POST", "/auctions",
                         R"({"starting_bid":1,"name":")" + std::string(name) + "\"}",
                         {{"Idempotency-Key", "k"}, {"Gavel-Client", client}});
    };
    const auto first = create("1", "Lamp");
    CHECK(first->status() == 201);
    CHECK(create("2", "Desk")->status() == 201);
    CHECK(create("1", "Lamp")->body() == first->body());
}

TEST_CASE(
    "a request that is repeated at the next leader gets the first answer and takes effect once") {
    Tier tier(3);
    const auto first = tier.leader();
    const auto path = tier.make(first);
    const Headers key{{"Idempotency-Key", "k"}};
    const Headers session{{"Gavel-Write-Number", "00000000000000aa-1-1"}};
    const std::string bid = R"({"bidder":"ann","amount":5})";
    const std::string higher = R"({"bidder":"ann","amount":6})";
    const auto answer = tier.send(first, "POST", path + "/bid", bid, key);
    const auto in_session = tier.send(first, "POST", path + "/bid", higher, session);
    CHECK(in_session->status() == 200);
    tier.wait_for_equal_books();
    tier.stop(first);
    const auto second = tier.leader();
    CHECK(second != first);
    const auto again = tier.send(second, "POST", path + "/bid", bid, key);
    CHECK(again->body() == answer->body());
    CHECK(again->header("Gavel-Index") == answer->header("Gavel-Index"));
    CHECK(tier.send(second, "POST", path + "/bid", higher, session)->body() == in_session->body());
    const auto auction = parse_json(tier.send(second, "GET", path)->body())["auction"];
    CHECK(auction["bids"].size() == 2);
}

TEST_CASE("the leader ends an auction at its time, and all nodes apply that") {
    Tier tier(3);
    const auto path = tier.make(tier.leader(), 10);
    tier.scheduler.advance_ms(9'000);
    CHECK(parse_json(tier.send(1, "GET", path)->body())["auction"]["status"] == "OPEN");
    tier.run_until([&] {
        for (raft::NodeId id = 1; id <= 3; ++id) {
            const auto auction = parse_json(tier.ask(id, "GET", path)->body())["auction"];
            if (auction["status"] == "OPEN") return false;
        }
        return true;
    });
    tier.wait_for_equal_books();
}

TEST_CASE("a single node restarts with its snapshot, its entries and all events") {
    Tier tier(1, 100);
    const auto path = tier.make(tier.leader());
    for (int i = 2; i < 250; ++i) tier.bid(1, path, i);
    tier.run_until([&] {
        return parse_json(tier.ask(1, "GET", "/raft/status")->body())["snapshot_index"] >= 100;
    });
    const auto book = parse_json(tier.book(1));
    const auto events = tier.events(1);
    tier.stop(1);
    tier.start(1);
    tier.leader();
    CHECK(tier.events(1) == events);
    const auto after = parse_json(tier.book(1));
    CHECK(after["index"] == book["index"].get<int>() + 1);  // the new term's no-op
    CHECK(parse_json(tier.send(1, "GET", path)->body())["auction"]["bids"].size() == 248);
    CHECK(tier.fatal.empty());
}

TEST_CASE("lost events are created again from the log") {
    Tier tier(1, 100);
    const auto path = tier.make(tier.leader());
    for (int i = 2; i < 250; ++i) tier.bid(1, path, i);
    tier.run_until([&] {
        return parse_json(tier.ask(1, "GET", "/raft/status")->body())["snapshot_index"] >= 100;
    });
    const auto events = tier.events(1);
    tier.stop(1);
    tier.lose_events(1);
    tier.start(1);
    tier.leader();
    CHECK(tier.events(1) == events);
    CHECK(tier.fatal.empty());
}

TEST_CASE("a follower that gets a snapshot fetches the events before it, each once") {
    Tier tier(3, 100);
    const auto path = tier.make(tier.leader());
    const auto away = tier.follower();
    tier.wait_for_equal_books();
    tier.stop(away);
    for (int i = 2; i < 350; ++i) tier.bid(tier.leader(), path, i);
    tier.run_until([&] {
        return parse_json(
                   tier.ask(tier.leader(), "GET", "/raft/status")->body())["snapshot_index"] >= 200;
    });
    tier.start(away);
    tier.run_until([&] { return tier.ask(away, "GET", "/readyz")->status() == 200; });
    tier.wait_for_equal_books();
    CHECK(tier.events(away) == tier.events(tier.leader()));
    CHECK(tier.fatal.empty());
}

}  // namespace
}  // namespace gavel
