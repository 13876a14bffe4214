#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/contract/api/operation.h"
#include "services/gateway/gateway_service.h"
#include "services/gateway/routes/public_route.h"
#include "services/notifier/notifier_service.h"
#include "tests/runner/tier.h"

// Each route of a node behaves as its policy says, and the policies are strict enough: behind a
// node with an old state, no public route accepts a revoked credential.

namespace gavel {
namespace {

using Recorded = std::shared_ptr<const testing::RecordedAnswer>;

constexpr raft::NodeId tested = 1;
constexpr std::int64_t beyond_time_limits_ms = 12'000;

// A parameter without a value becomes "1".
std::string path_for(std::string path, const std::map<std::string, std::string>& values = {}) {
    for (auto at = path.find('<'); at != std::string::npos; at = path.find('<')) {
        const std::size_t length = path.find('>') + 1 - at;
        const auto value = values.find(path.substr(at, length));
        path.replace(at, length, value != values.end() ? value->second : "1");
    }
    return path;
}

bool is_for_leader(const Router::Route& route) {
    return route.policy.node == AnsweredBy::leader ||
           route.policy.node == AnsweredBy::confirmed_leader;
}

// Three nodes. The tested one begins as a follower, and keeps its role when it is cut off.
struct Cluster : Tier {
    Cluster() : Tier(3) {
        leader();
        stop(tested);
        patient = tested;
        access = AccessMode::accounts;
        start(tested);
        leader();
    }

    void let_it_lead() {
        run_until([&] {
            send(leader(), "POST", "/raft/transfer_leadership", R"({"target":1})");
            return leader() == tested;
        });
        make(tested);
    }
    // Returns the leader of the others.
    raft::NodeId cut_it_off() {
        wait_for_equal_books();
        cut_off = tested;
        run_until([&] {
            return node(2).house()->is_caught_up_owner() || node(3).house()->is_caught_up_owner();
        });
        return node(2).leads() ? 2 : 3;
    }
    // Routes between nodes get no secret, so that they leave the cluster as it is.
    Recorded call(const Router::Route& route, const std::string& query = "",
                  const Headers& headers = between_processes()) {
        return ask(tested, route.method, path_for(route.pattern) + query, "",
                   route.policy.node == AnsweredBy::receiver ? Headers() : headers);
    }
    std::vector<const Router::Route*> routes() { return node(tested).router().routes(); }
};

// A machine's node also serves the routes of its notifier.
struct Machine : Cluster {
    Machine() {
        for (const auto* route : notifier.router().routes()) {
            if (is_for_leader(*route)) node(tested).serve(*route);
        }
    }
    static notifier::NotifierOptions in_memory() {
        notifier::NotifierOptions options;
        options.path = ":memory:";
        return options;
    }

    testing::TestHost host{scheduler};
    InProcessServiceClient to_node{scheduler, node(tested)};
    notifier::NotifierService notifier{host, to_node, in_memory()};
};

TEST_CASE("a follower forwards a route exactly if its policy names the leader") {
    constexpr int from_leader = 299;
    Machine machine;
    bool is_repeatable = false;
    machine.intercept = [&](const auto&,
                            const ServiceRequest& request) -> std::optional<ServiceResult> {
        if (!request.headers.find("Gavel-Forwarded")) return std::nullopt;
        is_repeatable = request.idempotent;
        return ServiceResult{ServiceFailure::none, JSONResponse::rendered(from_leader, "{}")};
    };
    for (const auto* route : machine.routes()) {
        INFO(route->method << " " << route->pattern);
        const Recorded answer = machine.call(*route);
        machine.run_until([&] { return answer->arrived; });
        CHECK((answer->status() == from_leader) == is_for_leader(*route));
        CHECK(answer->status() < 500);
        if (is_for_leader(*route))
            CHECK(is_repeatable == (is_read(route->method) || route->policy.is_idempotent));
        CHECK(route->policy.audit.when == Audit::When::never);  // a node has no audit queue
    }
    // A leader of a later release may know these.
    CHECK(machine.send(tested, "POST", "/nowhere")->status() == from_leader);
    CHECK(machine.send(tested, "PUT", "/auctions")->status() == from_leader);
    machine.intercept = nullptr;
    CHECK(machine.send(tested, "POST", "/nowhere")->status() == 404);
    CHECK(machine.send(tested, "PUT", "/auctions")->status() == 405);
    CHECK(machine.send(tested, "PUT", "/raft/status")->header("Allow") == "GET, HEAD");
}

TEST_CASE("a deposed leader answers a route only as far as its policy allows") {
    Machine machine;
    machine.let_it_lead();
    machine.make(machine.cut_it_off());
    struct Calls {
        const Router::Route* route;
        Recorded plain;
        Recorded linearizable;
        Recorded with_newer_token;
    };
    const Headers newer_token{{caller_header, to_header({.credential = Digest()})}};
    std::vector<Calls> all;
    for (const auto* route : machine.routes()) {
        all.push_back({route, machine.call(*route), machine.call(*route, "?level=linearizable"),
                       machine.call(*route, "", newer_token)});
    }
    machine.run_for_ms(beyond_time_limits_ms);
    REQUIRE(machine.node(tested).leads());
    const std::set<int> refusals{401, 403, 404};
    for (const Calls& calls : all) {
        const Router::Route& route = *calls.route;
        const int status = calls.plain->status();
        INFO(route.method << " " << route.pattern << ": " << status);
        CHECK((calls.linearizable->status() == 503) == (route.policy.node != AnsweredBy::receiver));
        if (route.policy.node == AnsweredBy::confirmed_leader) {
            CHECK(status == 503);
        } else if (route.policy.node == AnsweredBy::leader) {
            CHECK_FALSE(refusals.contains(status));
            CHECK_FALSE(refusals.contains(calls.with_newer_token->status()));
            if (!is_read(route.method)) CHECK(status / 100 != 2);
        } else {
            CHECK((status >= 200 && status < 500));
        }
    }
}

TEST_CASE("a deposed leader does not refuse an account that its successor has created") {
    Cluster cluster;
    cluster.let_it_lead();
    const std::string lot = cluster.make(tested);
    const raft::NodeId successor = cluster.cut_it_off();
    REQUIRE(cluster.send(successor, "POST", "/accounts", R"({"role":"bidder"})")->status() == 201);
    const std::string bid = R"({"bidder":"#1","amount":5})";
    CHECK(cluster.send(tested, "POST", lot + "/bid", bid)->status() == 503);
    CHECK(
        cluster.send(successor, "POST", lot + "/bid", R"({"bidder":"#2","amount":5})")->status() ==
        400);
}

TEST_CASE("a node without a leader answers exactly the routes that need none") {
    Tier tier(3);
    const auto alone = tier.follower();
    tier.cut_off = alone;
    tier.run_until([&] { return tier.ask(alone, "GET", "/readyz")->status() == 503; });
    for (const auto* route : tier.node(alone).router().routes()) {
        if (route->policy.node == AnsweredBy::receiver) continue;
        INFO(route->method << " " << route->pattern);
        const bool is_refused =
            tier.send(alone, route->method, path_for(route->pattern))->status() == 503;
        CHECK(is_refused == (route->policy.node != AnsweredBy::any_node));
        if (!is_read(route->method)) CHECK(is_for_leader(*route));
    }
}

// A gateway before one node. The other services accept everything.
class GatewayAt : private ServiceClient {
  public:
    GatewayAt(Tier& tier, raft::NodeId id)
        : tier_(tier),
          host_(tier.scheduler),
          node_(tier.scheduler, tier.node(id)),
          gateway_(host_, {.auctions = node_,
                           .bidding = node_,
                           .history = *this,
                           .listed = {{"notifier service", *this}},
                           .accounts = this,
                           .access = AccessMode::accounts,
                           .setup = {.service = this}}) {
        gateway_.start();
        tier.run_until([&] { return ask("GET", "/readyz", "", {})->status() == 200; });
    }

    Recorded ask(std::string_view method, const std::string& target, const std::string& body,
                 const Headers& headers) {
        return testing::ask(gateway_, std::string(method), target, body, headers);
    }
    Recorded done(const std::string& path, const json& body,
                  const Headers& headers = Tier::between_processes()) {
        Recorded answer = ask("POST", path, json_text(body), headers);
        tier_.run_until([&] { return answer->arrived; });
        REQUIRE(answer->status() < 300);
        return answer;
    }

  private:
    void send(ServiceRequest, Callback callback) override {
        callback(
            {ServiceFailure::none, JSONResponse::rendered(200, R"({"names":{},"emails":{}})")});
    }

    Tier& tier_;
    testing::TestHost host_;
    InProcessServiceClient node_;
    gateway::GatewayService gateway_;
};

TEST_CASE("a deposed leader does not refuse a bid that its successor accepts") {
    Cluster cluster;
    cluster.let_it_lead();
    GatewayAt gateway(cluster, tested);
    const auto made = [&](const char* path, const json& body, const char* member) -> std::string {
        return parse_json(gateway.done(path, body)->body()).at(json::json_pointer(member));
    };
    const std::string link = made("/api/accounts", {{"limit", 50}}, "/accounts/0/link");
    const std::string cookie =
        gateway.done("/api/sign_in", {{"link", link}}, {})->header("Set-Cookie");
    const Headers session{{"Cookie", cookie.substr(0, cookie.find(';'))}};
    std::string lot;
    const auto bid = [&](GatewayAt& at) {
        const Recorded answer = at.ask("POST", "/api" + lot + "/bid", R"({"amount":60})", session);
        cluster.run_until([&] { return answer->arrived; });
        return answer->status();
    };
    raft::NodeId successor = 0;
    SUBCASE("the successor has raised the limit") {
        lot = cluster.make(tested);
        REQUIRE(bid(gateway) == 409);
        successor = cluster.cut_it_off();
    }
    SUBCASE("the clerk has changed the ask at the successor") {
        const std::string sale =
            made("/api/sales", {{"name", "Gala"}, {"currency", "EUR"}}, "/sale/id");
        const json fields{
            {"name", "Lamp"}, {"starting_bid", 80}, {"sale_id", sale}, {"live", true}};
        lot = "/auctions/" + made("/api/auctions", fields, "/auction/id");
        gateway.done("/api/sales/" + sale + "/open", json::object());
        gateway.done("/api" + lot + "/live", {{"act", "open"}});
        REQUIRE(cluster.send(tested, "PATCH", "/accounts/1", R"({"limit":99})")->status() == 200);
        REQUIRE(bid(gateway) == 409);
        successor = cluster.cut_it_off();
        const char* const ask = R"({"act":"ask","amount":60,"sequence":1})";
        REQUIRE(cluster.send(successor, "POST", lot + "/live", ask)->status() == 200);
    }
    REQUIRE(cluster.send(successor, "PATCH", "/accounts/1", R"({"limit":100})")->status() == 200);
    CHECK(bid(gateway) == 503);
    GatewayAt other(cluster, successor);
    CHECK(bid(other) == 200);
}

TEST_CASE("no public route accepts a revoked credential at a node that has not heard of it") {
    Cluster cluster;
    SUBCASE("a follower") {}
    SUBCASE("a deposed leader") {
        cluster.let_it_lead();
    }
    GatewayAt gateway(cluster, tested);
    const auto made = [&](const char* path, const json& body, const char* member) -> std::string {
        return parse_json(gateway.done(path, body)->body()).at(json::json_pointer(member));
    };
    const std::string link = made("/api/accounts", {{"role", "operator"}}, "/accounts/0/link");
    const std::string cookie =
        gateway.done("/api/sign_in", {{"link", link}}, {})->header("Set-Cookie");
    const Headers session{{"Cookie", cookie.substr(0, cookie.find(';'))}};
    const std::string sale =
        made("/api/sales", {{"name", "Gala"}, {"currency", "EUR"}}, "/sale/id");
    const std::string lot =
        made("/api/auctions", {{"name", "Lamp"}, {"starting_bid", 5}}, "/auction/id");
    gateway.done("/api/auctions/" + lot + "/bid", {{"amount", 6}}, session);  // for its receipt
    const std::string of_sale = "/api/sales/" + sale;
    gateway.done(of_sale + "/items", {{"name", "Seat"}, {"price", 5}});
    gateway.done(of_sale + "/invoices/1/lines", {{"kind", "donation"}, {"amount", 5}});
    gateway.done(of_sale + "/invoices/1/payments", {{"amount", 5}, {"method", "cash"}});
    const auto call = [&](const gateway::PublicRoute& row) {
        std::string target =
            path_for(std::string(row.pattern), {{"<sale_id>", sale}, {"<auction_id>", lot}}) + '?';
        const api::Operation& operation = api::operation_at(row.method, row.pattern);
        for (const std::string_view name : operation.query) {
            if (name == "price") target += "price=5&";
            if (name == "sale_id") target += "sale_id=" + sale + '&';
        }
        json body = json::object();
        for (std::size_t i = 0; operation.body != nullptr && i < operation.body->names.size();
             ++i) {
            if (operation.body->names[i] == "name") body["name"] = "Ann";
            if (operation.body->names[i] == "amount") body["amount"] = 9;
        }
        return gateway.ask(row.method, target, is_read(row.method) ? "" : json_text(body), session);
    };
    std::vector rows(std::from_range, gateway::public_routes());
    std::erase_if(rows,
                  [](const auto& row) { return row.callers.guests == gateway::Guests::always; });
    for (const auto& row : rows) {
        if (!is_read(row.method)) continue;
        const Recorded answer = call(row);
        cluster.run_until([&] { return answer->arrived; });
        INFO("before the revocation: " << std::string(row.pattern));
        // The download also needs a setup link, and a payer exists only after a restore.
        const int admitted = row.pattern.ends_with("/payer") ? 404 : 200;
        CHECK(answer->status() == (row.pattern == "/api/setup/backup" ? 403 : admitted));
    }

    REQUIRE(cluster.send(cluster.cut_it_off(), "DELETE", "/accounts/1/credentials")->status() <
            300);
    std::vector<Recorded> answers;
    for (const auto& row : rows) answers.push_back(call(row));
    cluster.run_for_ms(beyond_time_limits_ms);
    for (std::size_t i = 0; i < rows.size(); ++i) {
        INFO(std::string(rows[i].method) << " " << std::string(rows[i].pattern));
        CHECK(answers[i]->status() / 100 != 2);
    }
}

}  // namespace
}  // namespace gavel
