#include "services/contract/api/request_check.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "common/http/invalid_field.h"
#include "services/contract/api/nearest_name.h"

namespace gavel::api {
namespace {

// The warning for a POST to this route, or "refused PATH".
std::string verdict_on(std::string_view pattern, const std::string& body,
                       const std::string& query = "", const Headers& headers = {},
                       const Caller& caller = {}) {
    try {
        JSONRequest request("POST", "/" + query, body, headers);
        request.set_caller(caller);
        Headers warned;
        add_warnings(warned, check_request(operation_at("POST", pattern), request));
        return std::string(warned.find(warning_header).value_or(""));
    } catch (const HTTPError& error) {
        return "refused " + std::string(error.headers().find(param_header).value_or(""));
    }
}

TEST_CASE("the nearest name allows for typing errors, case and separators, and guesses no more") {
    const std::string_view known[] = {"account", "uses", "role", "limit", "expires_at", "reserve"};
    CHECK(nearest_name("limt", known) == "limit");
    CHECK(nearest_name("rloe", known) == "role");
    CHECK(nearest_name("ExpiresAt", known) == "expires_at");
    CHECK(nearest_name("limit_in_euros", known) == "limit");
    CHECK(nearest_name("minPrice", known) == "reserve");
    CHECK(nearest_name("paddle", known).empty());
    CHECK(nearest_name("", known).empty());
    CHECK(nearest_name(std::string(100'000, 'x'), known).empty());
}

TEST_CASE("an unknown name is found in the query, in an inner object and in an entry of a list") {
    CHECK(verdict_on("/api/auctions/<auction_id>/bids/bulk",
                     R"({"bids":[{"amount":1},{"amuont":2}]})", "?a%0Ab=1&&") ==
          "bids[1].amuont is ignored: use amount; "
          "a?b is ignored: it is not a known query parameter");
    CHECK(verdict_on("/api/sales", R"({"fees":{"premium":[{"percnt":5}]}})") ==
          "refused fees.premium[0].percnt");
}

TEST_CASE("only the routes of the earlier platforms ignore a name") {
    CHECK(verdict_on("/api/auctions", R"({"nmae":5})") == "nmae is ignored: use name");
    CHECK(verdict_on("/api/links", R"({"limt":5})") == "refused limt");
    CHECK(verdict_on("/api/links", R"({"limit":5})", "?x") == "refused x");
    CHECK(verdict_on("/api/links", R"({"limit":5})").empty());
}

TEST_CASE("they are strict for a client that prefers it, or that has a bidder's token") {
    const auto with = [](const char* name, const char* value) {
        return verdict_on("/api/auctions", R"({"nmae":5})", "", {{name, value}});
    };
    CHECK(with("Prefer", "return=minimal, handling=strict") == "refused nmae");
    CHECK(verdict_on("/api/auctions", R"({"nmae":5})", "", {}, {.name = "ann"}) == "refused nmae");
    CHECK(with("Authorization", "Bearer for.a.proxy") == "nmae is ignored: use name");
}

TEST_CASE("they are strict once a field decides the price or the winner") {
    CHECK(verdict_on("/api/auctions", R"({"nmae":5,"proxy":true})") == "refused nmae");
    CHECK(verdict_on("/api/auctions", R"({"reserve":5})", "?x") == "refused x");
    CHECK(verdict_on("/api/auctions", R"({"soft_close":{"x":1}})") == "refused soft_close.x");
    CHECK(verdict_on("/auction.AuctionGateway/Execute", R"({"auction":{"reserve":5},"x":1})") ==
          "refused x");
    CHECK(verdict_on("/api/auctions/<auction_id>/bids/bulk",
                     R"({"bids":[{"x":1},{"max_amount":2}]})") == "refused bids[0].x");
    CHECK(
        verdict_on("/api/auctions", R"({"nmae":5,"currency":"EUR","proxy":false,"dutch":null})") ==
        "nmae is ignored: use name");
}

TEST_CASE("a route that has ignored its body still accepts one that is not JSON") {
    CHECK(verdict_on("/api/auctions/<auction_id>/close", "now").empty());
    CHECK(verdict_on("/api/sales/<sale_id>/close", "now") == "refused ");
}

}  // namespace
}  // namespace gavel::api
