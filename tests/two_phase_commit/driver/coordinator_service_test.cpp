#include "consensus/two_phase_commit/driver/coordinator_service.h"

#include <doctest/doctest.h>

#include "common/base/json.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"

namespace gavel::two_phase {
namespace {

using gavel::testing::ask;
using gavel::testing::FakeServiceClient;
using nlohmann::json;

constexpr auto agreed = R"({"vote":"commit"})";
constexpr auto acknowledged = R"({"acknowledged":true})";

// A coordinator with two participants.
struct Setup {
    gavel::testing::ManualScheduler scheduler;
    FakeServiceClient auctions;
    FakeServiceClient history;
    CoordinatorService service{
        scheduler, {"c", 2'000}, {{"auction_service", auctions}, {"history_service", history}}};

    auto close(Headers headers = {}) {
        headers.set(caller_header, "house");
        return ask(service, "POST", "/transactions", R"({"kind":"close","auction_id":"7"})",
                   std::move(headers));
    }
    static json transaction_in(const ServiceRequest& request) {
        return parse_json(request.body)["transaction"];
    }
};

TEST_CASE("the client gets the auction service's answer to the commit") {
    Setup test;
    const auto answer = test.close({{"Idempotency-Key", "k"}, {"Prefer", "return=minimal"}});
    const auto request = test.auctions.last();
    CHECK(request.target == "/two_phase/vote_request");
    CHECK(request.headers.find("Idempotency-Key") == "k");
    const auto asked = Setup::transaction_in(request);
    CHECK(asked["kind"] == "close");
    CHECK(asked["auction_id"] == "7");
    CHECK(asked["participants"] == json({"auction_service", "history_service"}));
    CHECK_FALSE(test.history.last().headers.find("Idempotency-Key"));
    test.auctions.answer(200, agreed);
    test.history.answer(200, agreed);
    CHECK(test.auctions.last().target == "/two_phase/global_commit");
    CHECK(test.auctions.last().headers.find("Prefer") == "return=minimal");
    CHECK_FALSE(answer->arrived);
    test.auctions.answer(200, R"({"auction":{}})", {{"Gavel-Index", "9"}});
    REQUIRE(answer->arrived);
    CHECK(answer->body() == R"({"auction":{}})");
    CHECK(answer->header("Gavel-Index") == "9");
    // The other participants get the commit after a delay.
    CHECK(test.history.waiting() == 0);
    test.scheduler.advance_ms(500);
    CHECK(test.history.last().target == "/two_phase/global_commit");
    test.history.answer(200, acknowledged);
    CHECK(test.auctions.last().target == "/two_phase/global_commit");
    test.scheduler.advance_ms(500);
    CHECK(test.auctions.last().target == "/two_phase/finished");
}

TEST_CASE(
    "the client gets a refusal of the auction service, and its answer to a repeated request") {
    for (const int status : {200, 404, 412, 503}) {
        Setup test;
        const auto answer = test.close();
        test.auctions.answer(status, R"({"error":"as it says"})");
        CHECK(answer->status() == status);
        CHECK(answer->body() == R"({"error":"as it says"})");
        CHECK(test.history.last().target == "/two_phase/global_abort");
    }
}

TEST_CASE("the client gets the refusal of a participant, and the record names the participant") {
    Setup test;
    const auto answer = test.close();
    test.auctions.answer(200, agreed);
    test.history.answer(422, R"({"error":"not on a Sunday"})");
    CHECK(answer->status() == 422);
    const auto output = parse_json(test.auctions.last().body);
    CHECK(test.auctions.last().target == "/two_phase/global_abort");
    CHECK(output["refused_by"] == "history_service");
    CHECK(output["reason"] == "not on a Sunday");
}

TEST_CASE("a participant that does not answer is left out until it is ready") {
    Setup test;
    const auto answer = test.close();
    test.auctions.answer(200, agreed);
    test.history.fail(ServiceFailure::unreachable);
    // The abort, then the second transaction without the history service.
    CHECK(test.auctions.requests()[1].target == "/two_phase/global_abort");
    CHECK(Setup::transaction_in(test.auctions.last())["participants"] == json({"auction_service"}));
    test.auctions.answer(200, acknowledged);
    test.auctions.answer(200, agreed);
    test.auctions.answer(200, R"({"auction":{}})");
    CHECK(answer->status() == 200);

    test.service.start();
    test.history.answer(200, acknowledged);  // to the abort
    CHECK(test.history.last().target == "/readyz");
    test.history.answer(200, "{}");
    test.close();
    CHECK(test.history.last().target == "/two_phase/vote_request");
}

TEST_CASE("without the auction service the client gets 503 with Retry-After") {
    Setup test;
    const auto answer = test.close();
    test.auctions.fail(ServiceFailure::unreachable);
    CHECK(answer->status() == 503);
    CHECK(answer->header("Retry-After") == "1");
}

TEST_CASE("a commit that another coordinator did not complete is completed after a delay") {
    Setup test;
    test.service.start();
    const auto page = [](double now) {
        const json votes = {{"auction_service", "commit"}, {"history_service", "commit"}};
        const json record = {{"id", "t"}, {"decided", 10.0}, {"votes", votes}};
        return json_text(json({{"time", now}, {"transactions", json::array({record})}}));
    };
    CHECK(test.auctions.last().target == "/transactions?unfinished=1&added=1&level=none&limit=100");
    test.auctions.answer(200, page(11));
    CHECK(test.history.requests().empty());
    test.scheduler.advance_ms(1'000);
    test.auctions.answer(200, page(12));
    test.scheduler.advance_ms(500);
    REQUIRE_FALSE(test.history.requests().empty());
    CHECK(test.history.last().target == "/two_phase/global_commit");
}

TEST_CASE("an inquiry returns the decision in the record") {
    Setup test;
    for (const auto& [record, decision] : {std::pair(R"({"state":"COMMIT"})", "commit"),
                                           std::pair(R"({"state":"PENDING"})", "pending"),
                                           std::pair(R"({"state":"ABORT"})", "abort")}) {
        const auto answer = ask(test.service, "POST", "/transactions/t/inquiry", "{}");
        test.auctions.answer(200, record);
        CHECK(parse_json(answer->body())["decision"] == decision);
    }
    const auto forgotten = ask(test.service, "POST", "/transactions/t/inquiry", "{}");
    test.auctions.answer(404, "{}");
    CHECK(parse_json(forgotten->body())["decision"] == "unknown");
}

constexpr auto with_ballot = R"({"vote":"commit","ballot":"b","action":{"kind":"close"}})";

TEST_CASE("the commit brings the ballot, the request and its key") {
    Setup test;
    const auto answer = test.close({{"Idempotency-Key", "k"}});
    test.auctions.answer(200, with_ballot);
    test.history.answer(200, agreed);
    const auto commit = test.auctions.last();
    CHECK(parse_json(commit.body)["ballot"] == "b");
    CHECK(Setup::transaction_in(commit)["auction_id"] == "7");
    CHECK(commit.headers.find("Idempotency-Key") == "k");
    CHECK(commit.caller.is_house);
    test.auctions.answer(500, "{}");  // decides nothing
    test.service.start();
    CHECK_FALSE(answer->arrived);
    test.auctions.answer(409, R"({"error":"changed"})", {{"Gavel-Refusal", "412"}});
    CHECK(answer->status() == 412);
    CHECK(test.history.last().target == "/two_phase/global_abort");
}

// A coordinator with an added participant, which the auction service knows already.
struct WithAdded {
    gavel::testing::ManualScheduler scheduler;
    FakeServiceClient auctions;
    FakeServiceClient fraud;
    CoordinatorService service{
        scheduler, {"c", 2'000}, {{"auction_service", auctions}, {"fraud", fraud, true}}};

    WithAdded() {
        service.start();
        fraud.answer(404, "");
        auctions.answer(200,
                        R"({"time":1,"transactions":[],"added_participants":{"c":["fraud"]}})");
    }
    auto close() {
        auto answer = ask(service, "POST", "/transactions", R"({"kind":"close","auction_id":"7"})",
                          {{caller_header, "house"}, {"Idempotency-Key", "k"}});
        CHECK(fraud.waiting() == 0);
        auctions.answer(200, with_ballot);
        return answer;
    }
};

TEST_CASE("an added participant sees the action, and the client gets its veto") {
    WithAdded test;
    const auto answer = test.close();
    CHECK(Setup::transaction_in(test.fraud.last())["action"] == json({{"kind", "close"}}));
    CHECK(test.fraud.last().headers.size() == 0);
    test.fraud.answer(200, R"({"vote": "abort", "reason": "stolen"})");
    CHECK(answer->status() == 409);
    CHECK(parse_json(answer->body())["error"] == "stolen");
    CHECK(test.fraud.last().target == "/two_phase/global_abort");
}

TEST_CASE("an added participant whose response is no vote is named, and not left out") {
    for (const int status : {200, 401, 500}) {
        WithAdded test;
        const auto answer = test.close();
        test.fraud.answer(status, R"({"vote": "yes"})");
        CHECK(answer->status() == 503);
        CHECK(answer->body().find("fraud did not answer") != std::string::npos);
        CHECK(parse_json(ask(test.service, "GET", "/readyz")->body())["silent"] ==
              json::array({"fraud"}));
    }
}

TEST_CASE(
    "the client gets the auction service's word that the outcome of an earlier try is unknown") {
    Setup test;
    const auto answer = test.close({{repeat_header, "1"}});
    CHECK(test.auctions.last().headers.find(repeat_header) == "1");
    test.auctions.answer(504, "{}", {{"Gavel-Final", "1"}});
    CHECK(answer->status() == 504);
    CHECK(answer->header("Gavel-Final") == "1");
}

TEST_CASE("all unacknowledged decisions are repeated, however many there are, and reported") {
    WithAdded test;
    constexpr int count = 350;
    std::set<std::string> repeated;
    for (int second = 0; second < 3; ++second) {
        test.scheduler.advance_ms(1'000);
        while (test.auctions.waiting() > 0) {
            const std::string target = test.auctions.last().target;
            const auto before = target.find("before=");
            int position =
                before == std::string::npos ? count : std::stoi(target.substr(before + 7)) - 1;
            json page{{"time", 100}, {"added_participants", {{"c", {"fraud"}}}}};
            for (; position > 0 && page["transactions"].size() < 100; --position) {
                page["transactions"].push_back({{"id", std::to_string(position)},
                                                {"position", position},
                                                {"decided", 1},
                                                {"state", "ABORT"},
                                                {"votes", {{"fraud", "abort"}}}});
            }
            test.auctions.answer(200, json_text(page));
        }
        while (test.fraud.waiting() > 0) {
            REQUIRE(test.fraud.waiting() <= 16);
            test.fraud.answer(404, "");
        }
    }
    for (const ServiceRequest& request : test.fraud.requests()) {
        if (request.method == "POST") repeated.insert(request.body);
    }
    CHECK(repeated.size() == count);
    CHECK(parse_json(ask(test.service, "GET", "/readyz")->body())["unacknowledged"] ==
          json{{"fraud", "it responds with status 404"}});
}

TEST_CASE("a transaction begins only when the added participant can be asked at once") {
    WithAdded test;
    for (int i = 0; i < 12; ++i) {
        ask(test.service, "POST", "/transactions", R"({"kind":"close","auction_id":"7"})",
            {{caller_header, "house"}});
        test.auctions.answer(200, with_ballot);
    }
    const auto waiting = ask(test.service, "POST", "/transactions",
                             R"({"kind":"close","auction_id":"8"})", {{caller_header, "house"}});
    CHECK(test.auctions.waiting() == 0);
    test.fraud.answer(200, R"({"vote":"abort"})");
    CHECK(Setup::transaction_in(test.auctions.last())["auction_id"] == "8");
    CHECK_FALSE(waiting->arrived);
}

TEST_CASE("a long reason of a veto is cut between two characters") {
    WithAdded test;
    const auto answer = test.close();
    std::string reason;
    while (reason.size() < 1'200) reason += "象";
    test.fraud.answer(200, json_text(json{{"vote", "abort"}, {"reason", reason}}));
    CHECK(parse_json(answer->body())["error"] == reason.substr(0, 999));
}

TEST_CASE("a wrong answer counts as silence until the next vote, and a missing one for a while") {
    constexpr std::int64_t hour_us = 3'600'000'000;
    using Causes = ParticipantWatch::Causes;
    ParticipantWatch watch;
    watch.note_missing_vote("slow", "late", 0);
    watch.note_wrong_answer("wrong", "no vote");
    watch.note_probe("wrong", "");
    CHECK(watch.silent(1) == Causes{{"slow", "late"}, {"wrong", "no vote"}});
    CHECK(watch.silent(hour_us) == Causes{{"wrong", "no vote"}});
    watch.note_vote("wrong");
    CHECK(watch.silent(hour_us).empty());
}

TEST_CASE("an invalid request and a request without the cluster's secret are refused") {
    Setup test;
    const Headers house{{caller_header, "house"}};
    CHECK(ask(test.service, "POST", "/transactions", R"({"kind":"bid"})", house)->status() == 400);
    CHECK(ask(test.service, "POST", "/transactions", R"({"kind":"close"})")->status() == 401);
    CHECK(test.auctions.requests().empty());
}

}  // namespace
}  // namespace gavel::two_phase
