#include "services/gateway/backend/bidding_detour.h"

#include <doctest/doctest.h>

#include <utility>
#include <vector>

#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::gateway {
namespace {

struct Detouring : ServiceClient {
    gavel::testing::ManualScheduler scheduler;
    gavel::testing::FakeServiceClient bidding;
    gavel::testing::FakeServiceClient probed;  // the bidding service, for reads
    gavel::testing::FakeServiceClient auctions;
    BiddingDetour detour{scheduler, *this, auctions};
    std::vector<int> statuses;

    void send(ServiceRequest request, Callback callback) override {
        (request.method == "GET" ? probed : bidding).send(std::move(request), std::move(callback));
    }
    void bid(bool idempotent) {
        detour.send({.method = "POST", .target = "/auctions/1/bid", .idempotent = idempotent},
                    [this](const ServiceResult& result) {
                        statuses.push_back(result.ok() ? result.response.status
                                                       : response_for(result.failure, "").status);
                    });
    }
};

TEST_CASE("bids go past an unreachable bidding service until it answers again") {
    Detouring d;
    d.bid(false);
    d.bidding.fail(ServiceFailure::unreachable);
    d.auctions.answer(200, "{}");
    d.bid(false);
    d.auctions.answer(400, "{}");
    CHECK(d.statuses == std::vector{200, 400});
    d.scheduler.advance_ms(200);
    REQUIRE(d.probed.waiting() == 1);
    d.probed.answer(200, "{}");
    d.bid(false);
    CHECK(d.bidding.waiting() == 1);
    CHECK(d.auctions.waiting() == 0);
}

TEST_CASE("a bid that may have reached the bidding service is repeated only with its key") {
    Detouring d;
    d.bid(false);
    d.bid(true);
    d.bidding.fail(ServiceFailure::lost);
    d.bidding.fail(ServiceFailure::lost);
    REQUIRE(d.auctions.requests().size() == 1);
    CHECK(d.auctions.last().idempotent);
    d.auctions.answer(503, "{}");  // which says nothing about the first try
    CHECK(d.statuses == std::vector{504, 504});
}

TEST_CASE("a bid leaves a bidding service that is silent, but not one that is slow") {
    Detouring d;
    d.bid(true);
    d.scheduler.advance_ms(400);
    REQUIRE(d.probed.waiting() == 1);
    SUBCASE("silent") {
        d.probed.fail(ServiceFailure::timed_out);
        d.auctions.answer(200, "{}");
        d.bidding.answer(500, "{}");  // too late
    }
    SUBCASE("slow") {
        d.probed.answer(200, "{}");
        d.bidding.answer(200, "{}");
        CHECK(d.auctions.requests().empty());
    }
    CHECK(d.statuses == std::vector{200});
}

}  // namespace
}  // namespace gavel::gateway
