#include "services/gateway/sales/settlement_api.h"

#include <doctest/doctest.h>

#include <memory>
#include <optional>
#include <string>

#include "common/http/client/forwarding.h"
#include "common/http/routing/request_tasks.h"
#include "tests/gateway/gate.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::gateway {
namespace {

// The lots of auctions by winner; the test answers for the auction service.
struct Settlement : Gated {
    testing::FakeServiceClient names;
    People people{auctions, &names};
    SettlementAPI api{gate, scheduler, auctions, people, lookup};

    // As the house.
    std::shared_ptr<Response> ask(const std::string& method, const std::string& rest) {
        auto answer = std::make_shared<Response>();
        answer->status = 0;
        JSONRequest request(method, "/api/settlement" + rest);
        request.set_caller({.is_house = true});
        api.handle(std::move(request),
                   Responder([answer](Response response) { *answer = std::move(response); }));
        return answer;
    }
    std::shared_ptr<Response> list(const std::string& query) { return ask("GET", query); }
};

std::string page(const std::string& bidder, const std::string& lot, const std::string& next) {
    return R"({"winners":[{"bidder":")" + bidder + R"(","lots":[)" + lot +
           R"(],"sums":[]}],"next":)" + next + "}";
}

TEST_CASE("the table has the lots of all pages, and no cell is a formula") {
    Settlement settlement;
    const auto answer = settlement.list("?format=csv");
    settlement.auctions.answer(
        200, page("#7",
                  R"({"auction_id":"1","name":"=A1","price":60.5,"currency":"EUR",)"
                  R"("reduction":10.5,"lot_number":"7A","settlement":{"paid_at":1700000000.5}})",
                  "\"1\""));
    settlement.names.answer(200, R"({"names":{"7":"Ann \"the\" Hat"},"emails":{"7":"-a@b.org"}})");
    CHECK(settlement.auctions.waiting() == 0);  // bids pass between two pages
    settlement.scheduler.advance_ms(1);
    CHECK(settlement.auctions.last().target == "/settlement?level=linearizable&limit=250&after=1");
    settlement.auctions.answer(
        200, page("bob", R"({"auction_id":"2","name":"Lamp;=1+1\n-2, old"})", "null"));
    CHECK(answer->status == 200);
    CHECK(answer->headers.find("Content-Type") == "text/csv; charset=utf-8");
    CHECK(answer->body ==
          "\xef\xbb\xbflot,title,winner,name,amount,currency,paid,collected,lot_number,email,"
          "paddle,reduction\r\n"
          "1,'=A1,#7,\"Ann \"\"the\"\" Hat\",60.5,EUR,2023-11-14 22:13:20,,7A,'-a@b.org,7,10.5\r\n"
          "2,\"Lamp;'=1+1\n'-2, old\",bob,,,,,,,,,\r\n");
}

TEST_CASE("without a mail server the answer does not say that people were reminded") {
    Settlement settlement;
    const auto answer = settlement.ask("POST", "/reminders");
    settlement.auctions.answer(200, page("#7", R"({"name":"Lamp","price":60.5})", "null"));
    settlement.names.answer(404, "{}");
    CHECK(answer->status == 404);
}

TEST_CASE("a page has the names of accounts, and the place of the next one") {
    Settlement settlement;
    const auto answer = settlement.list("?limit=1");
    CHECK(settlement.auctions.last().target == "/settlement?level=linearizable&limit=1");
    settlement.auctions.answer(200, page("#7", "", "\"17\""));
    settlement.names.answer(200, R"({"names":{"7":"Ann"}})");
    CHECK(answer->body.find(R"("name":"Ann")") != std::string::npos);
    CHECK(answer->headers.find(next_header) == "17");
    const auto unnamed = settlement.list("");
    settlement.auctions.answer(200, page("#7", "", "null"));
    settlement.names.fail(ServiceFailure::unreachable);
    CHECK(unnamed->status == 200);
    CHECK(unnamed->body.find("name") == std::string::npos);
    CHECK_FALSE(unnamed->headers.find(next_header));
}

}  // namespace
}  // namespace gavel::gateway
