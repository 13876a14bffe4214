// How the clients of a cluster follow an election while a node is silent.

#include "common/http/client/cluster_view.h"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/http/client/cluster_service_client.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

std::string node_state(const char* role, int term) {
    return std::string(R"({"role":")") + role + R"(","term":)" + std::to_string(term) + "}";
}

// Three nodes, of which the first leads in term 1. They answer the view's questions with `states`,
// in which "" is silence. The test answers all other requests.
struct ViewedCluster {
    using Fakes = std::array<testing::FakeServiceClient*, 3>;
    struct Caller {
        Fakes nodes{};
        std::unique_ptr<ClusterServiceClient> client;
    };

    testing::ManualScheduler scheduler;
    Fakes asked{};
    std::array<std::string, 3> states{node_state("leader", 1), node_state("follower", 1),
                                      node_state("follower", 1)};
    std::shared_ptr<ClusterView> view;
    Caller caller;
    std::vector<int> statuses;

    explicit ViewedCluster(ClusterView::Kind kind = ClusterView::Kind::with_leader) {
        std::vector<std::unique_ptr<ServiceClient>> clients;
        for (auto& fake : asked) {
            auto client = std::make_unique<testing::FakeServiceClient>();
            fake = client.get();
            clients.push_back(std::move(client));
        }
        view = std::make_shared<ClusterView>(scheduler, kind, std::move(clients));
        view->leader() = {0, true};
        caller = make_caller();
    }
    Caller make_caller() {
        Caller made;
        std::vector<ClusterServiceClient::Node> nodes;
        for (auto& fake : made.nodes) {
            auto client = std::make_unique<testing::FakeServiceClient>();
            fake = client.get();
            nodes.push_back({"http://n" + std::to_string(nodes.size()), std::move(client)});
        }
        made.client =
            std::make_unique<ClusterServiceClient>("service", std::move(nodes), scheduler, 1, view);
        return made;
    }
    void send(const Caller& by, ServiceRequest request) {
        by.client->send(std::move(request), [this](const ServiceResult& result) {
            statuses.push_back(result.response.status);
        });
    }
    void bid(bool idempotent = true) {
        send(caller, {.method = "POST", .target = "/bid", .idempotent = idempotent});
    }
    void run_ms(int ms) {
        for (; ms > 0; ms -= 5) {
            scheduler.advance_ms(5);
            for (std::size_t i = 0; i < asked.size(); ++i) {
                if (asked[i]->waiting() > 0 && !states[i].empty()) asked[i]->answer(200, states[i]);
            }
        }
    }
};

// How many requests each node has received.
std::string request_counts(const ViewedCluster::Fakes& fakes) {
    std::string text;
    for (const auto* fake : fakes) text += std::to_string(fake->requests().size());
    return text;
}

TEST_CASE("the view polls no node while responses arrive in time") {
    ViewedCluster c;
    c.bid();
    c.run_ms(190);
    c.caller.nodes[0]->answer(200, "{}");
    c.run_ms(2'000);
    CHECK(request_counts(c.asked) == "000");
}

TEST_CASE("a call to a silent leader moves to its successor as soon as that is elected") {
    ViewedCluster c;
    c.states[0] = c.states[1] = "";
    c.bid();
    c.run_ms(2'000);
    CHECK(request_counts(c.caller.nodes) == "100");
    CHECK(c.asked[0]->requests().size() == 1);  // one question at a time
    c.states[2] = node_state("leader", 2);
    c.run_ms(150);
    REQUIRE(request_counts(c.caller.nodes) == "101");
    c.caller.nodes[0]->answer(500, "{}");  // the abandoned try no longer counts
    c.caller.nodes[2]->answer(200, "{}");
    CHECK(c.statuses == std::vector{200});
}

TEST_CASE("a slow leader that still leads gets no second copy of a call") {
    ViewedCluster c;
    c.bid();
    c.run_ms(3'000);
    CHECK(request_counts(c.caller.nodes) == "100");
}

TEST_CASE("a leader that was cut off from the others is left, although it still answers") {
    ViewedCluster c;
    c.states = {node_state("leader", 1), node_state("leader", 2), node_state("follower", 2)};
    c.bid();
    c.run_ms(250);
    CHECK(request_counts(c.caller.nodes) == "110");
}

TEST_CASE("a call that cannot be repeated stays, but the next one goes to the new leader") {
    ViewedCluster c;
    c.states = {"", node_state("follower", 2), node_state("leader", 2)};
    c.bid(false);
    c.run_ms(1'000);
    CHECK(request_counts(c.caller.nodes) == "100");
    const auto other = c.make_caller();
    c.send(other, {"POST", "/bid"});
    CHECK(request_counts(other.nodes) == "001");
}

TEST_CASE("a poll of the feed is overdue only after its waiting time, and then moves") {
    ViewedCluster c;
    c.states = {"", node_state("leader", 2), node_state("follower", 2)};
    c.send(c.caller, {"GET", "/feed?after=7&wait_ms=1000&log_id=l"});
    c.run_ms(1'190);
    CHECK(request_counts(c.asked) == "000");
    c.run_ms(150);
    CHECK(request_counts(c.caller.nodes) == "110");
}

TEST_CASE("after a failed try, a node that is known to be silent is skipped") {
    ViewedCluster c;
    c.states[0] = c.states[1] = "";
    c.bid();
    c.run_ms(500);
    c.caller.nodes[0]->fail(ServiceFailure::timed_out);
    c.run_ms(50);
    CHECK(request_counts(c.caller.nodes) == "101");
}

TEST_CASE("writes stay with a follower while only this process cannot reach the leader") {
    ViewedCluster c;
    const auto forward = [&c] {
        c.caller.nodes[1]->answer(200, "{}", {{leader_header, "http://n0"}});
    };
    c.states[0] = "";
    c.bid();
    c.caller.nodes[0]->fail(ServiceFailure::unreachable);
    c.run_ms(50);
    for (int bids = 0; bids < 3; ++bids) {
        forward();
        c.run_ms(2'000);
        c.bid();
    }
    CHECK(request_counts(c.caller.nodes) == "140");
    c.states[0] = node_state("leader", 1);
    forward();
    c.run_ms(10);
    c.bid();
    CHECK(request_counts(c.caller.nodes) == "240");
}

TEST_CASE("a write to a silent leader moves to a follower, and from there to a new leader") {
    ViewedCluster c;
    c.states = {"", R"({"role":"follower","term":1,"leader_id":1})", node_state("follower", 1)};
    c.bid();
    c.run_ms(1'200);
    CHECK(request_counts(c.caller.nodes) == "100");
    c.asked[0]->fail(ServiceFailure::timed_out);
    c.run_ms(50);
    REQUIRE(request_counts(c.caller.nodes) == "110");
    CHECK(c.caller.nodes[1]->last().headers.find(repeat_header) == "1");
    c.states = {"", node_state("follower", 2), node_state("leader", 2)};
    c.run_ms(300);
    CHECK(request_counts(c.caller.nodes) == "111");
}

TEST_CASE("a call to a silent coordinator moves within 0.6 seconds, and one to a slow one stays") {
    for (const bool is_silent : {true, false}) {
        ViewedCluster c(ClusterView::Kind::equal_nodes);
        c.states = {is_silent ? "" : "{}", "", "{}"};
        c.bid();
        c.run_ms(600);
        CHECK(request_counts(c.caller.nodes) == (is_silent ? "101" : "100"));
    }
}

}  // namespace
}  // namespace gavel
