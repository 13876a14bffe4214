#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "services/gateway/gateway_service.h"
#include "services/gateway/health/limits.h"
#include "services/gateway/health/status.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/test_host.h"
#include "tests/support/test_operator.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// Answers at once: with the body for the path, or with 503 if it has none.
struct PreparedService : ServiceClient {
    void send(ServiceRequest request, Callback callback) override {
        ++calls;
        const auto found = bodies.find(request.target);
        callback({ServiceFailure::none, found == bodies.end()
                                            ? JSONResponse::unavailable("not now")
                                            : JSONResponse::rendered(200, found->second)});
    }

    std::map<std::string, std::string> bodies{{"/readyz", "{}"}};
    int calls = 0;
};

// A gateway with an auction service of three nodes, which the test simulates.
struct Cluster {
    explicit Cluster(std::size_t size = 3, const std::string& domain = "",
                     const PeerEncryption& encryption = {})
        : nodes(size) {
        std::vector<ClusterStatus::Node> list;
        for (std::size_t i = 0; i < size; ++i) {
            list.push_back({"n" + std::to_string(i + 1) + domain + ":9001", &nodes[i]});
        }
        gateway = std::make_unique<GatewayService>(
            host,
            GatewayService::Clients{.auctions = auctions,
                                    .bidding = bidding,
                                    .history = history,
                                    .listed = {{"notifier service", notifier, false}},
                                    .setup = {&setup},
                                    .encryption = encryption,
                                    .watched = {{}, true, nullptr}},
            [list] { return list; });
    }
    auto ask(const Headers& headers = testing::as_operator()) const {
        return testing::ask(*gateway, "GET", "/api/cluster", "", headers);
    }
    // The body of the next round. REQUIRES: there is no cluster
    json next_round(const Headers& headers = testing::as_operator()) {
        scheduler.advance_ms(limits::probe_keep_ms);
        return parse_json(ask(headers)->body());
    }
    bool finds(const char* code, const char* subject = "") {
        const json problems = next_round()["health"]["problems"];
        const json wanted{{"code", code}, {"subject", subject}};
        return std::find(problems.begin(), problems.end(), wanted) != problems.end();
    }
    void lead_alone() { auctions.bodies["/raft/status"] = json_text(leader(1, 1)); }
    // Answers both requests to this node; the first one is 1.
    void answer(std::size_t node, const json& status) {
        nodes[node - 1].answer(200, json_text(status));
        nodes[node - 1].answer(200, json_text(members()));
    }
    void fail(std::size_t node, ServiceFailure failure) {
        nodes[node - 1].fail(failure);
        nodes[node - 1].fail(failure);
    }
    static json members() {
        json list = json::array();
        for (int id = 1; id <= 3; ++id) {
            const std::string url = "http://n" + std::to_string(id) + ":9001";
            list.push_back({{"id", id}, {"url", url}, {"disk_id", "secret"}, {"role", "voter"}});
        }
        return {{"members", list}};
    }
    static json follower(int id, int term, const json& leader) {
        return {{"node_id", id},       {"cluster_id", "c"},
                {"role", "follower"},  {"term", term},
                {"leader_id", leader}, {"commit_index", 7},
                {"applied_index", 6},  {"last_index", 8},
                {"peers", {}},         {"last_election_ms", 1'700'000'000'000}};
    }
    // Its peers lag by 0, 1, … in the order of their ids.
    static json leader(int id, int term) {
        json status = follower(id, term, id);
        status["role"] = "leader";
        status["peers"] = json::array();
        for (int peer = 1; peer <= 3; ++peer) {
            if (peer == id) continue;
            status["peers"].push_back({{"id", peer}, {"lag", status["peers"].size()}});
        }
        return status;
    }

    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler};
    PreparedService auctions;
    PreparedService bidding;
    PreparedService history;
    PreparedService notifier;
    PreparedService setup;
    std::deque<testing::FakeServiceClient> nodes;
    std::unique_ptr<GatewayService> gateway;
};

TEST_CASE("the answer has the state of each node, and the leader") {
    Cluster c;
    const auto answer = c.ask();
    c.answer(1, Cluster::follower(1, 4, 2));
    c.answer(2, Cluster::leader(2, 4));
    CHECK_FALSE(answer->arrived);
    c.answer(3, Cluster::follower(3, 4, 2));
    REQUIRE(answer->status() == 200);
    const auto body = parse_json(answer->body());
    CHECK(body["leader_id"] == 2);
    CHECK(body["term"] == 4);
    REQUIRE(body["nodes"].size() == 3);
    CHECK(body["nodes"][0] == json{{"url", "n1:9001"},
                                   {"node_id", 1},
                                   {"role", "follower"},
                                   {"term", 4},
                                   {"leader_id", 2},
                                   {"commit_index", 7},
                                   {"applied_index", 6},
                                   {"last_index", 8},
                                   {"lag", 0},
                                   {"last_election_ms", 1'700'000'000'000},
                                   {"reachable", true},
                                   {"voter", true}});
    CHECK(body["nodes"][1]["role"] == "leader");
    CHECK(body["nodes"][1]["lag"] == 0);
    CHECK(body["nodes"][2]["lag"] == 1);
}

TEST_CASE("only operators see positions in the log, since hidden bids are part of it") {
    Cluster c;
    const auto answer = c.ask({});
    for (int id = 1; id <= 3; ++id) c.answer(static_cast<std::size_t>(id), Cluster::leader(id, 4));
    const auto node = parse_json(answer->body())["nodes"][0];
    for (const char* name : {"commit_index", "applied_index", "last_index"}) {
        CHECK(node[name].is_null());
    }
    CHECK(node["lag"] == 0);
}

TEST_CASE("only operators see the addresses of nodes, and a warning of public ones") {
    Cluster c(3, ".example.org");
    const auto stranger = c.ask({});
    for (int id = 1; id <= 3; ++id) c.answer(static_cast<std::size_t>(id), Cluster::leader(id, 4));
    REQUIRE(stranger->status() == 200);
    CHECK(stranger->body().find("example.org") == std::string::npos);
    CHECK(parse_json(stranger->body())["nodes"][0]["url"] == "");
    const auto seen = parse_json(c.ask()->body());
    CHECK(seen["nodes"][0]["url"] == "n1.example.org:9001");
    CHECK(seen["public_peers"] == json{"n1.example.org", "n2.example.org", "n3.example.org"});
}

TEST_CASE("only operators see the peers that are called without TLS") {
    Cluster c(0, "", {.plain_peers = [] { return std::vector<std::string>{"n2:9001"}; }});
    CHECK(parse_json(c.ask()->body())["plain_peers"] == json{"n2:9001"});
    CHECK_FALSE(parse_json(c.ask({})->body()).contains("plain_peers"));
}

TEST_CASE("public nodes cause no warning when TLS is required") {
    Cluster c(3, ".example.org", {.is_required = true});
    const auto answer = c.ask();
    for (int id = 1; id <= 3; ++id) c.answer(static_cast<std::size_t>(id), Cluster::leader(id, 4));
    CHECK_FALSE(parse_json(answer->body()).contains("public_peers"));
}

TEST_CASE("all nodes are asked at once, and have a second to answer") {
    Cluster c;
    const auto answer = c.ask();
    for (const auto& node : c.nodes) {
        REQUIRE(node.requests().size() == 2);
        CHECK(node.requests()[0].target == "/raft/status");
        CHECK(node.requests()[1].target == "/raft/members");
        for (const auto& request : node.requests()) {
            CHECK(request.method == "GET");
            CHECK(request.timeout_ms == limits::cluster_status_timeout_ms);
        }
    }
}

TEST_CASE("a node that does not answer is listed as unreachable, with its lag and number") {
    Cluster c;
    const auto answer = c.ask();
    c.answer(1, Cluster::leader(1, 2));
    c.answer(2, Cluster::follower(2, 2, 1));
    c.fail(3, ServiceFailure::timed_out);
    const auto node = parse_json(answer->body())["nodes"][2];
    CHECK(node["url"] == "n3:9001");
    CHECK(node["reachable"] == false);
    CHECK(node["node_id"] == 3);
    CHECK(node["lag"] == 1);
    for (const auto* name : {"role", "term", "leader_id", "commit_index", "applied_index",
                             "last_index", "last_election_ms"}) {
        CHECK(node[name].is_null());
    }
}

TEST_CASE("only known members with valid values are passed on") {
    const std::string rows[] = {"",
                                "no JSON",
                                "[]",
                                "7",
                                R"({"error":"internal: /data/raft.db is locked"})",
                                R"({"role":"<b>","term":"x","node_id":-1,"leader_id":{}})",
                                R"({"peers":7,"members":[[],{"url":7}]})"};
    for (const auto& row : rows) {
        Cluster c;
        const auto answer = c.ask();
        for (auto& node : c.nodes) {
            node.answer(200, row);
            node.answer(200, row);
        }
        REQUIRE(answer->status() == 200);
        const auto body = parse_json(answer->body());
        CHECK(body["leader_id"].is_null());
        CHECK(body["term"].is_null());
        CHECK(body["nodes"][0]["role"].is_null());
        CHECK(body["nodes"][0]["node_id"].is_null());
        CHECK(answer->body().find("locked") == std::string::npos);
    }
    Cluster c;
    const auto answer = c.ask();
    for (auto& node : c.nodes) {
        node.answer(500, json_text(Cluster::leader(1, 2)));
        node.answer(500, json_text(Cluster::members()));
    }
    CHECK(parse_json(answer->body())["nodes"][0]["reachable"] == false);
}

TEST_CASE("of two nodes that report to lead, the one with the higher term is the leader") {
    Cluster c;
    const auto answer = c.ask();
    c.answer(1, Cluster::leader(1, 2));
    c.answer(2, Cluster::leader(2, 3));
    c.answer(3, Cluster::follower(3, 3, 2));
    const auto body = parse_json(answer->body());
    CHECK(body["leader_id"] == 2);
    CHECK(body["term"] == 3);
    CHECK(body["nodes"][0]["lag"] == 0);
    CHECK(body["nodes"][2]["lag"] == 1);
}

TEST_CASE("during an election there is a term, but no leader and no lag") {
    Cluster c;
    const auto answer = c.ask();
    auto candidate = Cluster::follower(1, 5, nullptr);
    candidate["role"] = "candidate";
    c.answer(1, candidate);
    c.answer(2, Cluster::follower(2, 4, 3));
    c.fail(3, ServiceFailure::unreachable);
    const auto body = parse_json(answer->body());
    CHECK(body["leader_id"].is_null());
    CHECK(body["term"] == 5);
    CHECK(body["nodes"][0]["role"] == "candidate");
    for (const auto& node : body["nodes"]) CHECK(node["lag"].is_null());
}

TEST_CASE("requests within a second share one round of questions to the nodes") {
    Cluster c(2);
    const auto first = c.ask();
    const auto second = c.ask();
    CHECK(c.nodes[0].requests().size() == 2);
    c.answer(1, Cluster::leader(1, 1));
    c.answer(2, Cluster::follower(2, 1, 1));
    CHECK(first->status() == 200);
    CHECK(second->body() == first->body());
    CHECK(c.ask()->body() == first->body());
    CHECK(c.nodes[0].requests().size() == 2);
    c.scheduler.advance_ms(limits::probe_keep_ms);
    const auto third = c.ask();
    CHECK(c.nodes[0].requests().size() == 4);
    CHECK_FALSE(third->arrived);
}

TEST_CASE("without a cluster the list is empty") {
    for (const std::size_t size : {0, 1}) {
        Cluster c(size);
        const auto answer = c.ask();
        CHECK(answer->status() == 200);
        CHECK(parse_json(answer->body())["nodes"] == json::array());
    }
}

TEST_CASE("strangers get only the state, and their requests within a second cause no probes") {
    Cluster c(0);
    const json body = c.next_round({});
    CHECK(body["health"] == json{{"state", "down"}});
    CHECK(body["events"].empty());
    const int calls = c.auctions.calls + c.bidding.calls + c.setup.calls;
    for (int i = 0; i < 10; ++i) CHECK(c.ask({})->status() == 200);
    CHECK(c.auctions.calls + c.bidding.calls + c.setup.calls == calls);
}

TEST_CASE("the leader checks who reads problems, else any node, else the last check counts") {
    Cluster c(0);
    const auto reads_problems = [&c](const std::string& token) {
        return c.next_round({{"Authorization", "Bearer " + token}})["health"].contains("problems");
    };
    const auto check_as = [&c](const char* role, const char* target = "/caller?bids=0") {
        c.auctions.bodies[target] = json_text(json{
            {"account", 1}, {"role", role}, {"state", "active"}, {"limit", 0}, {"committed", 0}});
    };
    c.lead_alone();
    check_as("bidder");
    CHECK_FALSE(reads_problems("gavel_bidder"));
    check_as("auditor");
    CHECK(reads_problems("gavel_auditor"));
    c.auctions.bodies.erase("/caller?bids=0");
    check_as("bidder", "/caller/last_known");
    CHECK_FALSE(reads_problems("gavel_auditor"));
    check_as("auditor", "/caller/last_known");
    CHECK(reads_problems("gavel_auditor"));
    c.auctions.bodies.clear();
    CHECK(reads_problems("gavel_auditor"));
    CHECK_FALSE(reads_problems("gavel_bidder"));
    c.scheduler.advance_ms(limits::observer_ms);
    CHECK_FALSE(reads_problems("gavel_auditor"));
}

TEST_CASE("a service that no setting names counts once it has answered") {
    Cluster c(0);
    c.lead_alone();
    const auto ready = std::exchange(c.notifier.bodies, {});
    CHECK_FALSE(c.finds("service_not_ready", "notifier service"));
    c.notifier.bodies = ready;
    c.scheduler.advance_ms(limits::absent_service_probe_ms);
    CHECK_FALSE(c.finds("service_not_ready", "notifier service"));
    c.notifier.bodies["/readyz"] = R"({"connected":false})";
    CHECK(c.finds("service_not_ready", "notifier service"));
}

TEST_CASE("an unconfirmed restore is a problem only for a house that takes cards") {
    Cluster c(0);
    c.lead_alone();
    CHECK(c.finds("state_unknown", "cards"));
    c.auctions.bodies["/cards"] = R"({"enabled":false,"restore":{"confirmed":false}})";
    CHECK_FALSE(c.finds("restore_unconfirmed"));
    c.auctions.bodies["/cards"] = R"({"enabled":true,"restore":{"confirmed":false}})";
    CHECK(c.finds("restore_unconfirmed"));
}

TEST_CASE("the verdict includes the problems of the setup, or that they are unknown") {
    Cluster c(0);
    CHECK(c.finds("state_unknown", "setup"));
    c.setup.bodies["/setup/problems"] =
        R"({"problems":[{"code":"settings_differ","subject":"b"}],"backup_service":false})";
    CHECK(c.finds("settings_differ", "b"));
    CHECK(c.next_round()["backup_service"] == false);
}

TEST_CASE("answers that arrive after the gateway was destroyed have no effect") {
    Cluster c(2);
    const auto answer = c.ask();
    c.gateway.reset();
    c.answer(1, Cluster::leader(1, 1));
    CHECK(answer->status() != 200);
}

}  // namespace
}  // namespace gavel::gateway
