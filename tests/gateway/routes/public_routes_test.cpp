#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "services/gateway/requests/admission.h"
#include "services/gateway/routes/public_route.h"
#include "tests/gateway/gate.h"
#include "tests/gateway/routes/rehearsal.h"
#include "tests/support/fake_service_client.h"

// With all services, each operation admits exactly the callers that its description names.

namespace gavel::gateway::rehearsal {
namespace {

void check_each_route(AccessMode mode) {
    Rehearsal site(mode);
    const std::vector<Kind> kinds = site.kinds();
    std::map<std::string, Visitor> visitors;
    for (const PublicRoute& route : public_routes()) {
        for (const Kind& kind : kinds) {
            if (!visitors.contains(kind.name)) visitors[kind.name] = site.visitor(kind);
            const Visitor& who = visitors[kind.name];
            const Attempt attempt = site.request_for(route, who);
            const std::string method(route.method);
            const auto answer = site.platform.send(
                "gateway", method, attempt.path, is_read(method) ? "" : attempt.body, who.headers);
            INFO(key_of(route) << " as " << kind.name << ": " << answer->body().substr(0, 200));
            const int refusal = refusal_by(route.callers, mode, kind);
            if (refusal != 0 || attempt.status != 0) {
                CHECK(answer->status() == (refusal != 0 ? refusal : attempt.status));
            } else {
                CHECK(answer->status() / 100 == 2);
            }
        }
        const bool ends_credentials =
            route.method == "DELETE" || route.pattern.ends_with("/sign_out");
        if (ends_credentials) visitors.clear();
    }
}

TEST_CASE("routes: with accounts, each route admits exactly the callers that it declares") {
    check_each_route(AccessMode::accounts);
}

TEST_CASE("routes: in open mode, each route admits exactly the callers that it declares") {
    check_each_route(AccessMode::open);
}

TEST_CASE("routes: no path has two routes, so the order of the handlers does not matter") {
    Router router("gateway");
    for (const PublicRoute& route : public_routes())
        router.add(route.method, route.pattern, route.policy, nullptr);
    for (const PublicRoute& route : public_routes()) {
        INFO(key_of(route));
        CHECK(std::ranges::count(router.routes_of(route.pattern), route.method,
                                 &Router::Route::method) == 1);
    }
}

TEST_CASE("routes: a body with too many values is refused before it is passed on") {
    Rehearsal site(AccessMode::open);
    for (const auto& [path, most] :
         {std::pair("/api/sales", 15'000U), std::pair("/api/auctions/bulk", 50'000U)}) {
        const std::string body = json_text(json{{"name", std::vector<int>(most)}});
        CHECK(site.platform.send("gateway", "POST", path, body, as_house)->body() ==
              R"({"error":"JSON has more than )" + std::to_string(most) + R"( values"})");
    }
}

TEST_CASE("routes: the longest list of lots with the most increments is accepted") {
    Rehearsal site(AccessMode::open);
    json lot{{"name", "Lamp"}, {"starting_bid", 5}};
    for (int row = 1; row < 50; ++row) lot["increments"].push_back({{"below", row}, {"step", 1}});
    lot["increments"].push_back({{"step", 1}});
    const json list{{"auctions", std::vector<json>(200, lot)}};
    const auto answer = testing::ask(site.platform.handler("gateway"), "POST", "/api/auctions/bulk",
                                     json_text(list), as_house);
    for (int turn = 0; turn < 20'000 && !answer->arrived; ++turn) {
        site.platform.scheduler.advance_with_threads_ms(1);  // ends the pauses between its groups
    }
    CHECK(parse_json(answer->body())["created"] == 200);
}

TEST_CASE("routes: each command of the Go dialect admits the callers of its REST route") {
    for (const AccessMode mode : {AccessMode::open, AccessMode::accounts}) {
        Rehearsal site(mode);
        std::map<std::string, Callers> rows;
        for (const PublicRoute& route : public_routes()) rows.emplace(key_of(route), route.callers);
        for (const Kind& kind : site.kinds()) {
            const Visitor who = site.visitor(kind);
            for (const char* port : {"gateway", "go_gateway"}) {
                const std::map<std::string, json> commands{
                    {"GET /api/auctions", {{"command", "list"}}},
                    {"POST /api/auctions",
                     {{"command", "create"}, {"auction", {{"name", "Lamp"}, {"starting_bid", 5}}}}},
                    {"POST /api/auctions/<auction_id>/bid",
                     {{"command", "place_bid"},
                      {"auction", {{"id", site.lot(0)}}},
                      {"bidder", site.bidder(who)},
                      {"bid_amount", 60}}},
                    {"POST /api/auctions/<auction_id>/close",
                     {{"command", "close"}, {"auction", {{"id", site.lot(who.number)}}}}}};
                for (const auto& [key, command] : commands) {
                    const json answer = site.done("POST", "/auction.AuctionGateway/Execute",
                                                  command, who.headers, port);
                    const std::string step = key + " as " + kind.name + ": " + json_text(answer);
                    INFO(step);
                    CHECK(answer.value("ok", false) == (refusal_by(rows.at(key), mode, kind) == 0));
                }
            }
        }
    }
}

TEST_CASE("routes: only operators reach the lots, bids and credentials of other accounts") {
    Rehearsal site(AccessMode::accounts);
    const std::set<std::string> about_one_account{
        "PATCH /api/auctions/<auction_id>",
        "POST /api/auctions/<auction_id>/close",
        "POST /api/auctions/<auction_id>/bid",
        "POST /api/auctions/<auction_id>/bids/bulk",
        "POST /api/auctions/<auction_id>/buy_now",
        "POST /api/auctions/<auction_id>/offer/accept",
        "POST /api/auctions/<auction_id>/offer/decline",
        "GET /api/accounts/<account>",
        "PATCH /api/accounts/<account>",
        "PUT /api/accounts/<account>/address",
        "GET /api/sales/<sale_id>/invoices/<account>",
        "POST /api/sales/<sale_id>/invoices/<account>/lines",
        "GET /api/sales/<sale_id>/invoices/<account>/payment_codes",
        "PUT /api/sales/<sale_id>/invoices/<account>/delivery",
        "POST /api/sales/<sale_id>/invoices/<account>/checkout",
        "POST /api/sales/<sale_id>/invoices/<account>/checkout/check",
        "GET /api/sales/<sale_id>/statements/<account>",
        "DELETE /api/accounts/<account>",
        "POST /api/accounts/<account>/sign_out",
        "DELETE /api/sessions/<session_id>",
        "DELETE /api/links/<link_id>",
        "DELETE /api/tokens/<token_id>"};
    const Kind seller{"seller", Kind::cookie, Role::seller};
    const Visitor stranger = site.visitor(seller);
    const Visitor manager = site.visitor({"operator", Kind::cookie, Role::manager});
    std::size_t found = 0;
    for (const PublicRoute& route : public_routes()) {
        if (!about_one_account.contains(key_of(route))) continue;
        ++found;
        const Attempt attempt = site.request_for(route, site.visitor(seller));
        const auto status_for = [&](const Visitor& who) {
            return site.platform
                .send("gateway", std::string(route.method), attempt.path, attempt.body, who.headers)
                ->status();
        };
        INFO(key_of(route));
        CHECK(status_for(stranger) == 403);
        const int status = status_for(manager);
        CHECK((attempt.status != 0 ? status == attempt.status : status / 100 == 2));
    }
    CHECK(found == about_one_account.size());
}

TEST_CASE("routes: no write is for anybody, unless it has a check of its own") {
    std::set<std::string> open_writes;
    for (const PublicRoute& route : public_routes()) {
        if (route.method != "GET" && route.callers.guests == Guests::always)
            open_writes.insert(key_of(route));
    }
    CHECK(open_writes ==
          std::set<std::string>{
              "POST /api/sign_in", "POST /api/sign_in/check", "POST /api/sign_in/provider/callback",
              "POST /api/sign_out", "POST /api/unsubscribe/<key>", "POST /api/stripe/webhook",
              "POST /api/setup/phone", execute_route, "POST /auction.AuctionGateway/GetHistory"});
}

TEST_CASE("routes: a caller is refused before her malformed request") {
    Platform platform(AccessMode::open);
    const auto check_order = [&](const char* method, const char* path, const char* body,
                                 int fault) {
        INFO(method << " " << path);
        CHECK(platform.send("gateway", method, path, body)->status() == 401);
        CHECK(platform.send("gateway", method, path, body, as_house)->status() == fault);
    };
    check_order("POST", "/api/auctions/x/cancel", "", 404);
    check_order("POST", "/api/auctions/x/offer", R"({"bidder":"ann"})", 404);
    check_order("GET", "/api/settlement?format=x", "", 400);
    check_order("GET", "/api/accounts?numbers=x", "", 400);
    check_order("PATCH", "/api/accounts/1", "{}", 400);
    check_order("DELETE", "/api/accounts/x", "", 404);
    check_order("POST", "/api/tokens", R"({"expires_at":"x"})", 400);
    check_order("PUT", "/api/house", "[", 400);
    check_order("POST", "/api/webhooks", "[", 400);
    check_order("GET", "/api/audit?limit=x", "", 400);
}

// A route for operators, whose handler has one step.
struct SlowHandler : Gated, PublicHandler {
    SlowHandler() : PublicHandler(gate) {
        route("GET", "/api/setup", &SlowHandler::work, {.has_deadline = true});
    }
    Task<Response> work(JSONRequest request) {
        callers.push_back(caller_account(request).number);
        const Task<> step = task_from([this](const Completion<>& done) { steps.push_back(done); });
        co_await step;
        ++finished;
        co_return no_content();
    }
    void add_undescribed_route() { route("GET", "/api/nothing", &SlowHandler::work); }

    auto ask() {
        return testing::ask(*this, "GET", "/api/setup", "", {{"Authorization", "Bearer gavel_x"}});
    }
    void find_caller(const char* role) {
        const json caller{{"account", 7}, {"role", role}, {"state", "active"}, {"limit", 0}};
        auctions.answer(200, json_text(caller), {{account_header, "7"}});
    }

    std::vector<AccountNumber> callers;
    std::vector<Completion<>> steps;
    int finished = 0;
};

TEST_CASE("routes: no handler starts before its caller is checked") {
    SlowHandler handler;
    const auto refused = handler.ask();
    handler.find_caller("bidder");
    CHECK(refused->status() == 403);
    CHECK(refused->header(account_header) == "7");

    const auto admitted = handler.ask();
    CHECK(handler.callers.empty());
    handler.find_caller("operator");
    CHECK(handler.callers == std::vector<AccountNumber>{7});
    handler.steps.at(0)();
    CHECK(admitted->status() == 204);
}

TEST_CASE("routes: the work of a handler goes on after its deadline") {
    SlowHandler handler;
    const auto answer = handler.ask();
    handler.scheduler.advance_ms(2'000);
    handler.find_caller("operator");
    handler.scheduler.advance_ms(gavel::limits::behind_cluster_timeout_ms - 2'000);
    CHECK(answer->status() == 504);
    handler.steps.at(0)();
    CHECK(handler.finished == 1);
}

TEST_CASE("routes: a route needs its description, and the gateway's own work needs its route") {
    SlowHandler handler;
    CHECK_THROWS_AS(handler.add_undescribed_route(), std::logic_error);
    const std::vector<GatewayStatus::Service> listed;
    Relay relay(handler.gate, handler.auctions, listed, handler.view, handler.writes);
    CHECK_THROWS_AS(relay.forward_all_but(handler.router()), std::logic_error);
}

TEST_CASE("routes: all calls of the API count against the rate, except pictures and polls") {
    const auto limit_of = limits_of_routes();
    for (const PublicRoute& route : public_routes()) {
        INFO(key_of(route));
        const bool is_of_api = route.pattern.starts_with("/api/") || route.method == "POST";
        const bool is_poll = key_of(route) == "GET /api/updates";
        const bool is_picture = key_of(route) == "GET /api/images/<sha256>";
        CHECK(limit_of({std::string(route.method), std::string(route.pattern)}) ==
              (is_picture              ? ClientLimit::pictures
               : is_of_api && !is_poll ? ClientLimit::rate
                                       : ClientLimit::none));
    }
    CHECK(limit_of({"GET", "/api/nothing"}) == ClientLimit::rate);
    CHECK(limit_of({"GET", "/auction.AuctionGateway/Execute"}) == ClientLimit::rate);
    for (const char* path : {"/metrics", "/", "/dashboard.js"})
        CHECK(limit_of({"GET", path}) == ClientLimit::none);
}

TEST_CASE("routes: a slash after the path does not turn an acceptance into a refusal") {
    Rehearsal site(AccessMode::open);
    const std::string lot = "/api/auctions/" + site.lot(0);
    site.done("POST", lot + "/bid", {{"bidder", "ann"}, {"amount", 60}});
    site.done("POST", lot + "/bid", {{"bidder", "bob"}, {"amount", 70}});
    site.done("POST", lot + "/close", json::object());
    site.done("POST", lot + "/offer", {{"bidder", "ann"}});
    const json answer = site.done("POST", lot + "/offer/accept/", {{"bidder", "ann"}}, {});
    CHECK(answer.at("auction").at("settlement").at("offer").at("answer") == "ACCEPTED");
}

TEST_CASE("routes: a bid with a credential causes no request but its own") {
    testing::ManualScheduler scheduler;
    testing::TestHost host(scheduler);
    testing::FakeServiceClient auctions;
    testing::FakeServiceClient bidding;
    const GatewayService gateway(host, {.auctions = auctions,
                                        .bidding = bidding,
                                        .history = auctions,
                                        .access = AccessMode::accounts});
    const auto answer = testing::ask(gateway, "POST", "/api/auctions/1/bid", R"({"amount":5})",
                                     {{"Authorization", "Bearer gavel_x"}});
    REQUIRE(bidding.requests().size() == 1);
    CHECK(bidding.last().body == R"({"amount":5.0})");
    bidding.answer(200, "{}");
    CHECK(answer->status() == 200);
    CHECK(auctions.requests().empty());
}

}  // namespace
}  // namespace gavel::gateway::rehearsal
