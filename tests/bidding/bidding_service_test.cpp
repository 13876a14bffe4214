#include "services/bidding/bidding_service.h"

#include <doctest/doctest.h>

#include "tests/support/fake_auction_service.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"

namespace gavel::bidding {
namespace {

using testing::ask;

// Auction 1 is open at 50, 2 is closed, 3 has ended; the feed has reached entry 7.
struct Bidding {
    testing::ManualScheduler scheduler;
    testing::FakeAuctionService auctions;
    BiddingService service{scheduler, auctions};

    Bidding() {
        service.start();
        auctions.feed.answer(204, "");  // the feed is short
        auctions.publish(
            testing::page("L", 7,
                          {testing::created(1, 1, "Lamp", 50), testing::created(2, 2, "Desk", 50),
                           testing::created(3, 3, "Book", 50), testing::closed(4, 2, "", 50),
                           testing::ended(5, 3, "", 50)}));
        scheduler.run_ready();
    }
};

TEST_CASE("/validate answers as the original did") {
    struct Row {
        const char* body;
        int status;
        const char* answer;
    };
    const Row rows[] = {
        {R"({"amount":60,"current_bid":50,"bidder":"a"})", 200,
         R"({"ok":true,"message":"Bid accepted"})"},
        {R"({"amount":50,"current_bid":50,"bidder":"a"})", 200,
         R"({"ok":false,"message":"Bid must exceed current value"})"},
        {R"({"amount":60,"current_bid":50,"bidder":""})", 200,
         R"({"ok":false,"message":"Bidder is required"})"},
        {R"({"amount":-1,"current_bid":-2,"bidder":"a"})", 200,
         R"({"ok":true,"message":"Bid accepted"})"},
        {R"({"amount":1e300,"current_bid":1e299,"bidder":"a"})", 200,
         R"({"ok":true,"message":"Bid accepted"})"},
        // 60.1 + 0.2 in binary: the same amount of money.
        {R"({"amount":60.300000000000004,"current_bid":60.3,"bidder":"a"})", 200,
         R"({"ok":false,"message":"Bid must exceed current value"})"},
        {R"({"amount":40,"current_bid":50,"bidder":""})", 200,
         R"({"ok":false,"message":"Bid must exceed current value"})"},
        {R"({"amount":60})", 200, R"({"ok":false,"message":"Bidder is required"})"},
        {R"({"amount":60,"bidder":null})", 200, R"({"ok":false,"message":"Bidder is required"})"},
        {"{}", 200, R"({"ok":false,"message":"Bid must exceed current value"})"},
        {"", 200, R"({"ok":false,"message":"Bid must exceed current value"})"},
        {R"({"amount":" 6_0.5 ","current_bid":"50","bidder":"a"})", 200,
         R"({"ok":true,"message":"Bid accepted"})"},
        {R"({"amount":"sixty"})", 400, R"({"error":"amount must be numeric"})"},
        {R"({"amount":"nan"})", 400, R"({"error":"amount must be numeric"})"},
        {R"({"amount":null})", 400, R"({"error":"amount must be numeric"})"},
        {R"({"amount":[60]})", 400, R"({"error":"amount must be numeric"})"},
        {R"({"amount":60,"current_bid":true})", 400, R"({"error":"current_bid must be numeric"})"},
        {R"({"amount":60,"bidder":7})", 200, R"({"ok":true,"message":"Bid accepted"})"},
        {R"({"amount":60,"bidder":[7]})", 400, R"({"error":"bidder must be text"})"},
        {"[]", 400, R"({"error":"request body must be a JSON object"})"},
        {"{", 400, R"({"error":"request body is not valid JSON"})"},
    };
    Bidding bidding;
    for (const auto& row : rows) {
        CAPTURE(row.body);
        const auto answer = ask(bidding.service, "POST", "/validate", row.body);
        CHECK(answer->status() == row.status);
        CHECK(answer->body() == row.answer);
    }
    CHECK(bidding.auctions.requests().empty());
}

TEST_CASE(
    "a bid that can never succeed is refused, with the index of the last event that shows it") {
    struct Row {
        const char* auction;
        const char* body;
        const char* answer;
        const char* code;
    };
    const Row rows[] = {
        {"1", R"({"bidder":"ann","amount":50})",
         R"({"ok":false,"message":"Bid must exceed current value"})", "too_low"},
        {"1", R"({"bidder":"ann","amount":"49.5"})",
         R"({"ok":false,"message":"Bid must exceed current value"})", "too_low"},
        {"2", R"({"bidder":"ann","amount":40})", R"({"error":"Closed manually"})", "not_open"},
        {"3", R"({"bidder":"ann","amount":60})", R"({"error":"Bid time ended"})", "not_open"},
    };
    Bidding bidding;
    for (const auto& row : rows) {
        CAPTURE(row.body);
        const auto answer = ask(bidding.service, "POST",
                                "/auctions/" + std::string(row.auction) + "/bid", row.body);
        CHECK(answer->status() == 409);
        CHECK(answer->body() == row.answer);
        CHECK(answer->header(error_header) == row.code);
        CHECK(answer->header("Gavel-Index") == "7");
    }
    CHECK(bidding.auctions.requests().empty());
}

TEST_CASE("all other bids are passed on unchanged") {
    struct Row {
        const char* target;
        const char* body;
    };
    const Row rows[] = {
        {"/auctions/1/bid", R"({"bidder":"ann","amount":50.5})"},
        {"/auctions/99/bid", R"({"bidder":"ann","amount":1})"},  // unknown here
        {"/auctions/no%20id/bid", R"({"bidder":"ann","amount":1})"},
        {"/auctions/2/bid", R"({"amount":40})"},  // no bidder
        {"/auctions/2/bid", R"({"bidder":"ann","amount":"x"})"},
        {"/auctions/2/bid", "{"},
        {"/auctions/2/bid?x=%2F&y", R"({"bidder":"ann"})"},
        {"/auctions/2/bids/bulk", R"({"bids":[{"bidder":"ann","amount":1}]})"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.target);
        Bidding bidding;
        const auto answer = ask(bidding.service, "POST", row.target, row.body);
        REQUIRE(bidding.auctions.requests().size() == 1);
        CHECK(bidding.auctions.last().method == "POST");
        CHECK(bidding.auctions.last().target == row.target);
        CHECK(bidding.auctions.last().body == row.body);
        CHECK_FALSE(bidding.auctions.last().idempotent);
        CHECK_FALSE(answer->arrived);
        bidding.auctions.answer(404, R"({"error":"auction not found"})");
        CHECK(answer->status() == 404);
        CHECK(answer->body() == R"({"error":"auction not found"})");
    }
}

TEST_CASE(
    "a bid with an idempotency key is never refused here: its first answer may be a success") {
    Bidding bidding;
    ask(bidding.service, "POST", "/auctions/2/bid", R"({"bidder":"ann","amount":1})",
        {{"idempotency-key", "k1"}, {"gavel-client", "7"}});
    REQUIRE(bidding.auctions.requests().size() == 1);
    CHECK(bidding.auctions.last().idempotent);
    CHECK(bidding.auctions.last().headers.find("Idempotency-Key") == "k1");
    CHECK(bidding.auctions.last().headers.find("Gavel-Client") == "7");
}

TEST_CASE("a gateway's write number is passed on with the bid, which may then be repeated") {
    for (const std::string target : {"/auctions/1/bid", "/auctions/1/bids/bulk"}) {
        Bidding bidding;
        ask(bidding.service, "POST", target, R"({"bidder":"ann","amount":60})",
            {{"gavel-write-number", "0123456789abcdef-2-1"}});
        REQUIRE(bidding.auctions.requests().size() == 1);
        CHECK(bidding.auctions.last().idempotent);
        CHECK(bidding.auctions.last().headers.size() == 1);
        CHECK(bidding.auctions.last().headers.find("Gavel-Write-Number") == "0123456789abcdef-2-1");
    }
}

TEST_CASE("a repeated bid with a write number is never refused here") {
    Bidding bidding;
    const Headers first = {{"Gavel-Write-Number", "0123456789abcdef-2-1"}};
    const Headers repeat = {{"Gavel-Write-Number", "0123456789abcdef-2-1"}, {"Gavel-Repeat", "1"}};
    const char* const hopeless = R"({"bidder":"ann","amount":1})";
    CHECK(ask(bidding.service, "POST", "/auctions/1/bid", hopeless, first)->status() == 409);
    CHECK(bidding.auctions.requests().empty());
    ask(bidding.service, "POST", "/auctions/1/bid", hopeless, repeat);
    REQUIRE(bidding.auctions.requests().size() == 1);
    CHECK(bidding.auctions.last().headers.size() == 2);
    CHECK(bidding.auctions.last().headers.find("Gavel-Repeat") == "1");
}

TEST_CASE("no bid is refused while the feed is not connected") {
    Bidding bidding;
    bidding.auctions.feed.fail(ServiceFailure::unreachable);
    ask(bidding.service, "POST", "/auctions/2/bid", R"({"bidder":"ann","amount":1})");
    CHECK(bidding.auctions.requests().size() == 1);
}

TEST_CASE("only headers between services are passed on, in both directions") {
    Bidding bidding;
    JSONRequest request("POST", "/auctions/1/bid", R"({"bidder":"ann","amount":60})",
                        {{"Prefer", "return=minimal"}, {"Cookie", "c"}, {"Host", "h"}});
    request.set_request_id("r-1");
    const auto answer = ask(bidding.service, std::move(request));
    const auto& sent = bidding.auctions.last();
    CHECK(sent.headers.size() == 1);
    CHECK(sent.headers.find("Prefer") == "return=minimal");
    CHECK(sent.request_id == "r-1");
    bidding.auctions.answer(503, "{}",
                            {{"Content-Type", "application/json"},
                             {"Gavel-Index", "12"},
                             {"Retry-After", "3"},
                             {"Date", "today"}});
    CHECK(answer->status() == 503);
    CHECK(answer->response.headers.size() == 3);
    CHECK(answer->header("Gavel-Index") == "12");
    CHECK(answer->header("Retry-After") == "3");
}

TEST_CASE("the service is ready without the auction service, and reports the connection") {
    Bidding bidding;
    CHECK(ask(bidding.service, "GET", "/livez")->body() == R"({"status":"ok"})");
    CHECK(ask(bidding.service, "GET", "/readyz")->body() ==
          R"({"status":"ready","connected":true})");
    bidding.auctions.feed.fail(ServiceFailure::unreachable);
    const auto away = ask(bidding.service, "GET", "/readyz");
    CHECK(away->status() == 200);
    CHECK(away->body() == R"({"status":"ready","connected":false})");
}

TEST_CASE("the service begins with the book, and reads a short feed from its beginning") {
    testing::ManualScheduler scheduler;
    testing::FakeAuctionService auctions;
    BiddingService service(scheduler, auctions);
    service.start();
    REQUIRE(auctions.feed.requests().size() == 1);
    CHECK(auctions.feed.last().target == "/feed/book?after=0&bids=last");
    auctions.feed.answer(204, "");
    REQUIRE(auctions.feed.requests().size() == 2);
    CHECK(auctions.feed.last().target == "/feed?after=0&wait_ms=0");
    auctions.publish(testing::page("L", 1, {testing::created(1, 1, "Lamp", 50)}));
    scheduler.run_ready();
    CHECK(auctions.feed.requests().size() == 3);  // it asks for more, and waits there
}

TEST_CASE("with accounts, the auction service checks each bid, since it knows the credentials") {
    testing::ManualScheduler scheduler;
    testing::FakeAuctionService auctions;
    BiddingService service(scheduler, auctions, AccessMode::accounts);
    service.start();
    auctions.feed.answer(204, "");
    auctions.publish(testing::page("L", 1, {testing::created(1, 1, "Lamp", 50)}));
    scheduler.run_ready();

    const auto bid = ask(service, "POST", "/auctions/1/bid", R"({"bidder":"ann","amount":50})");
    CHECK_FALSE(bid->arrived);
    CHECK(auctions.last().target == "/auctions/1/bid");
}

}  // namespace
}  // namespace gavel::bidding
