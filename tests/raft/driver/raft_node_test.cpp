#include "consensus/raft/driver/raft_node.h"

#include <doctest/doctest.h>

#include <filesystem>

#include "common/base/json.h"
#include "consensus/raft/driver/peer_links.h"
#include "tests/raft/driver/node_cluster.h"

namespace gavel::raft {
namespace {

using nlohmann::json;
using testing::NodeCluster;

bool contains(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

std::string reason_to_refuse(NodeCluster& cluster, NodeId id) {
    try {
        cluster.start(id);
    } catch (const std::exception& error) {
        return error.what();
    }
    return "";
}

TEST_CASE("a cluster starts only after all of its nodes have answered") {
    NodeCluster cluster(3);
    cluster.start(1);
    cluster.start(2);
    cluster.run_ms(10'000);
    CHECK(cluster[1].node->driver() == nullptr);
    CHECK(contains(cluster[1].node->waits_for(), ": 3"));
    cluster.start(3);
    cluster.wait_for_leader();
    const auto id = cluster[1].node->identity().cluster_id;
    CHECK_FALSE(id.empty());
    CHECK(cluster[2].node->identity().cluster_id == id);
    CHECK(cluster[3].node->identity().cluster_id == id);
}

// Nodes 1 and 3 start the cluster. Node 2 has the answer of node 1, but none of node 3, which
// stops.
void start_without_node_2(NodeCluster& cluster) {
    cluster.start(1);
    cluster.start(2);
    cluster.run_ms(1'000);
    cluster.isolate(2);
    cluster.start(3);
    cluster.run_until([&] { return cluster[1].node->driver() != nullptr; });
    cluster.stop(3);
    REQUIRE(cluster[2].node->driver() == nullptr);
}

TEST_CASE("two nodes of three elect a leader when one of them started the cluster with the third") {
    NodeCluster cluster(3);
    start_without_node_2(cluster);
    cluster.heal();
    cluster.run_until([&] { return cluster[2].node->driver() != nullptr; });
    CHECK(cluster[2].node->identity().cluster_id == cluster[1].node->identity().cluster_id);
    cluster.propose("a");
    cluster.wait_for_commands({"a"});
    cluster.start(3);
    cluster.wait_for_commands({"a"});
}

TEST_CASE("a node that lost its disk while the others started the cluster is refused") {
    NodeCluster cluster(3);
    start_without_node_2(cluster);
    cluster.stop(2);
    cluster.wipe(2);
    cluster.heal();
    auto& wiped = cluster.start(2);
    cluster.run_until([&] { return !wiped.fatal.empty(); });
    CHECK(contains(wiped.fatal[0], "has another disk"));
    CHECK(wiped.node->driver() == nullptr);
}

TEST_CASE("a node that waits for the start goes on when another one returns with a new disk") {
    NodeCluster cluster(3);
    cluster.start(1);
    cluster.start(2);
    cluster.run_ms(1'000);
    cluster.stop(2);
    cluster.wipe(2);
    auto& wiped = cluster.start(2);
    cluster.run_ms(1'000);
    CHECK_FALSE(wiped.fatal.empty());
    CHECK(cluster[1].fatal.empty());
}

TEST_CASE("every node applies a command, also after a restart of all nodes") {
    NodeCluster cluster(3);
    cluster.start_all();
    for (const auto* command : {"a", "b", "c"}) cluster.propose(command);
    cluster.wait_for_commands({"a", "b", "c"});
    for (NodeId id = 1; id <= 3; ++id) cluster.stop(id);
    cluster.start_all();
    cluster.propose("d");
    cluster.wait_for_commands({"a", "b", "c", "d"});
}

TEST_CASE("a follower that was down catches up by a snapshot") {
    NodeCluster cluster(3);
    for (NodeId id = 1; id <= 3; ++id) cluster.settings(id).snapshot_interval_entries = 10;
    cluster.start_all();
    cluster.propose("first");
    std::vector<std::string> all{"first"};
    const NodeId away = cluster.wait_for_leader() % 3 + 1;
    cluster.wait_for_commands(all);
    cluster.stop(away);
    for (int i = 0; i < 50; ++i) {
        all.push_back("command " + std::to_string(i));
        cluster.propose(all.back());
        cluster.run_ms(20);
    }
    cluster.wait_for_commands(all);
    cluster.start(away);
    cluster.wait_for_commands(all);
    CHECK(cluster[away].machine->restores == 1);
}

TEST_CASE("a node that lost its disk is refused under its old id, and joins under a new one") {
    NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("a");
    const NodeId leader = cluster.wait_for_leader();
    const NodeId lost = leader % 3 + 1;
    cluster.wait_for_commands({"a"});
    cluster.stop(lost);
    cluster.wipe(lost);
    auto& wiped = cluster.start(lost);
    cluster.run_until([&] { return !wiped.fatal.empty(); });
    CHECK(contains(wiped.fatal[0], "has another disk"));
    CHECK(contains(wiped.fatal[0], "start it with JOIN"));
    CHECK(wiped.node->driver() == nullptr);
    cluster.stop(lost);

    cluster.join(4, leader);
    CHECK(cluster[4].node->id() == 4);
    cluster.wait_for_commands({"a"});
    const auto removed = cluster.ask(
        4, "DELETE", "/raft/members/" + std::to_string(lost));  // forwarded to the leader
    CAPTURE(removed->body());
    CHECK(removed->status() == 200);
    CHECK(parse_json(removed->body())["members"].size() == 3);
    cluster.run_until(
        [&] { return cluster[leader].node->driver()->core().membership().is_voter(4); });
    cluster.propose("b");
    cluster.wait_for_commands({"a", "b"});
}

std::size_t voters(NodeCluster& cluster, NodeId at) {
    return cluster[at].node->driver()->core().membership().voters().size();
}

TEST_CASE(
    "a single node grows to a cluster of five: nodes join one by one and become voters in pairs") {
    NodeCluster cluster(0);
    cluster.start_alone(1);
    cluster.propose("a");
    cluster.join(2, 1);
    cluster.run_ms(5'000);
    CHECK(voters(cluster, 1) == 1);
    cluster.join(3, 2);  // not the leader
    cluster.run_until([&] { return voters(cluster, 1) == 3; });
    cluster.join(4, 1);
    cluster.run_ms(5'000);
    CHECK(voters(cluster, 1) == 3);
    cluster.join(5, 4);
    cluster.run_until([&] { return voters(cluster, 1) == 5; });
    cluster.propose("b");
    cluster.wait_for_commands({"a", "b"});
    // Three of five nodes remain.
    cluster.stop(1);
    cluster.stop(3);
    cluster.propose("c");
    cluster.wait_for_commands({"a", "b", "c"});
}

std::vector<std::string> roles(NodeCluster& cluster, NodeId at) {
    std::vector<std::string> found;
    const json answer = parse_json(cluster.ask(at, "GET", "/raft/members")->body());
    for (const json& member : answer["members"]) found.push_back(member["role"]);
    return found;
}

// The kinds of the membership entries in the log of a node since `first`: true for a joint one.
std::vector<bool> joint_entries(NodeCluster& cluster, NodeId at, Index first) {
    std::vector<bool> found;
    const RaftLog& log = cluster[at].node->driver()->core().log();
    for (Index index = first; index <= log.last_index(); ++index) {
        if (log.at(index).kind != EntryKind::membership) continue;
        found.push_back(Membership::decode(log.at(index).payload.view()).is_joint());
    }
    return found;
}

TEST_CASE("a learner that dies while the next one joins gets no vote, and can be replaced") {
    for (const NodeId founders : {1U, 3U}) {
        NodeCluster cluster(founders);
        cluster.start_all();
        const NodeId leader = cluster.wait_for_leader();
        const NodeId dead = founders + 1;
        cluster.join(dead, leader);
        cluster.run_ms(5'000);
        cluster.stop(dead);
        cluster.join(dead + 1, leader);
        cluster.run_ms(5'000);
        CHECK(voters(cluster, leader) == founders);
        cluster.propose("a");
        cluster.wait_for_commands({"a"});

        cluster.join(dead + 2, leader);
        cluster.run_until([&] { return voters(cluster, leader) == founders + 2; });
        const auto target = "/raft/members/" + std::to_string(dead);
        CHECK(cluster.ask(leader, "DELETE", target)->status() == 200);
        CHECK(roles(cluster, leader) == std::vector<std::string>(founders + 2, "voter"));
    }
}

TEST_CASE("a node is shown as a voter only when its promotion is complete") {
    NodeCluster cluster(0);
    // The test begins the promotion, so that it can cut the network at that moment.
    cluster.settings(1).joint_support = [](NodeId) { return JointSupport::no; };
    cluster.start_alone(1);
    cluster.join(2, 1);
    cluster.join(3, 1);
    const RaftCore& core = cluster[1].node->driver()->core();
    cluster.run_until([&] { return core.has_caught_up(2) && core.has_caught_up(3); });
    RollCall roll_call;
    const MembershipChange change{.kind = MembershipChange::Kind::promote, .promoted = {2, 3}};
    cluster.run_until([&] {
        cluster[1].node->driver()->change_membership(change, roll_call);
        return core.membership().is_joint();
    });
    cluster.isolate(1);
    cluster.run_ms(5'000);
    CHECK(roles(cluster, 1) == std::vector<std::string>{"voter", "learner", "learner"});

    // The joint membership is read from the disk, and one of the new voters is enough to end it.
    cluster.stop(2);
    cluster.stop(1);
    cluster.heal();
    cluster.start(1);
    cluster.propose("a");
    cluster.wait_for_commands({"a"});
    CHECK(roles(cluster, 3) == std::vector<std::string>(3, "voter"));
}

TEST_CASE("a waiting learner takes the place of a removed voter in the same change") {
    NodeCluster cluster(3);
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    cluster.join(4, leader);
    cluster.run_ms(2'000);
    const Index first = cluster[leader].node->driver()->core().log().last_index() + 1;
    const auto removed =
        cluster.ask(leader, "DELETE", "/raft/members/" + std::to_string(leader % 3 + 1));
    const json members = parse_json(removed->body())["members"];
    REQUIRE(members.size() == 3);
    CHECK(members[2]["role"] == "voter");
    CHECK(joint_entries(cluster, leader, first) == std::vector{true, false});
}

TEST_CASE("a running voter stays until its successor is ready, and a dead one does not") {
    NodeCluster cluster(3);
    for (const NodeId id : {1U, 2U, 3U}) {
        cluster.settings(id).joint_support = [](NodeId) { return JointSupport::unknown; };
    }
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    const NodeId leaving = leader % 3 + 1;
    cluster.join(4, leader);
    const auto target = "/raft/members/" + std::to_string(leaving);
    const auto refused = cluster.ask(leader, "DELETE", target);
    CHECK(refused->status() == 503);
    CHECK(contains(refused->body(), "take this voter's place"));
    CHECK(voters(cluster, leader) == 3);
    cluster.stop(leaving);
    CHECK(cluster.ask(leader, "DELETE", target)->status() == 200);
}

TEST_CASE("a voter is removed without a successor if the waiting learner has just died") {
    NodeCluster cluster(3);
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    cluster.join(4, leader);
    cluster.run_ms(2'000);
    cluster.stop(4);
    const auto target = "/raft/members/" + std::to_string(leader % 3 + 1);
    CHECK(cluster.ask(leader, "DELETE", target)->status() == 200);
    CHECK(roles(cluster, leader) == std::vector<std::string>{"voter", "voter", "learner"});
}

TEST_CASE("while a node cannot read a joint membership, pairs wait and single changes go on") {
    NodeCluster cluster(3);
    for (const NodeId id : {1U, 2U, 3U}) {
        cluster.settings(id).joint_support = [](NodeId) { return JointSupport::no; };
    }
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    cluster.join(4, leader);
    cluster.join(5, leader);
    cluster.run_ms(5'000);
    CHECK(voters(cluster, leader) == 3);

    const Index first = cluster[leader].node->driver()->core().log().last_index() + 1;
    const auto target = "/raft/members/" + std::to_string(leader % 3 + 1);
    CHECK(cluster.ask(leader, "DELETE", target)->status() == 200);
    cluster.run_ms(5'000);
    CHECK(voters(cluster, leader) == 3);
    CHECK(joint_entries(cluster, leader, first) == std::vector{false, false});
}

// Otherwise it is ready before it has asked anybody for people and pictures.
TEST_CASE("a node that joins reaches each member as soon as it knows of it") {
    NodeCluster cluster(3);
    cluster.start_all();
    const RaftNode& joined = *cluster.join(4, cluster.wait_for_leader()).node;
    cluster.run_until([&] { return !joined.members().empty(); });
    std::vector<int> statuses;
    for (const NodeId member : {1U, 2U, 3U}) {
        ServiceRequest request{"GET", "/raft/status", "", {{caller_header, "house"}}};
        request.timeout_ms = 1'000;
        joined.client(member)->send(std::move(request), [&](const ServiceResult& result) {
            statuses.push_back(result.ok() ? result.response.status : 0);
        });
    }
    cluster.run_until([&] { return statuses.size() == 3; });
    CHECK(statuses == std::vector{200, 200, 200});
}

TEST_CASE("a cluster of five shrinks to one node; each removed node ends and names the reason") {
    for (const bool leader_first : {false, true}) {
        NodeCluster cluster(0);
        cluster.start_alone(1);
        for (const NodeId id : {2, 3, 4, 5}) cluster.join(id, 1);
        cluster.run_until([&] { return voters(cluster, 1) == 5; });
        cluster.propose("a");
        cluster.wait_for_commands({"a"});
        std::vector<NodeId> leaving{5, 4, 3, 2};
        if (leader_first) leaving = {1, 2, 3, 4};
        const NodeId last = leader_first ? 5 : 1;
        for (const NodeId id : leaving) {
            CAPTURE(id);
            const auto removed = cluster.ask(last, "DELETE", "/raft/members/" + std::to_string(id));
            CAPTURE(removed->body());
            CHECK(removed->status() == 200);
            cluster.run_until([&] { return !cluster[id].removed.empty(); });
            CHECK(contains(cluster[id].removed, "removed"));
            CHECK(cluster[id].fatal.empty());
            cluster.stop(id);
        }
        cluster.run_until([&] { return cluster[last].leads(); });
        CHECK(voters(cluster, last) == 1);
        cluster.propose("b");
        cluster.wait_for_commands({"a", "b"});
    }
}

TEST_CASE("a second node with the same id is refused") {
    NodeCluster cluster(3);
    cluster.start_all();
    cluster.wait_for_leader();
    NodeIdentity impostor = cluster[2].node->identity();
    impostor.disk_id = "another";
    impostor.cluster_id = "";
    const auto answer = cluster.ask(1, "POST", "/raft/hello", json_text(impostor.to_json()));
    CHECK(answer->status() == 409);
    CHECK(cluster.ask(2, "POST", "/raft/hello", json_text(impostor.to_json()))->status() == 409);
}

TEST_CASE("a second node with the same id is refused before the cluster starts") {
    NodeCluster cluster(3);
    cluster.start(1);
    cluster.start(2);
    cluster.run_ms(1'000);
    NodeIdentity impostor = cluster[2].node->identity();
    impostor.disk_id = "another";
    const auto answer = cluster.ask(1, "POST", "/raft/hello", json_text(impostor.to_json()));
    CHECK(answer->status() == 409);
    CHECK(contains(answer->body(), "two nodes have the id 2"));
}

TEST_CASE("different peer lists are refused, before and after the start of the cluster") {
    NodeCluster cluster(3);
    cluster.settings(2).peers[3] = "http://node-4:9001";
    cluster.start(1);
    cluster.start(2);
    cluster.run_until([&] { return !cluster[1].fatal.empty() || !cluster[2].fatal.empty(); });
    const auto& why = cluster[1].fatal.empty() ? cluster[2].fatal[0] : cluster[1].fatal[0];
    CHECK(contains(why, "peer lists disagree"));

    NodeCluster begun(3);
    begun.start_all();
    begun.wait_for_leader();
    begun.stop(2);
    begun.settings(2).peers[3] = "http://node-4:9001";
    CHECK(contains(reason_to_refuse(begun, 2), "was begun with RAFT_PEERS="));
}

TEST_CASE("data of another cluster, data of another node, and data without a log are refused") {
    NodeCluster cluster(3);
    NodeCluster other(3, 2);
    cluster.start_all();
    other.start_all();
    cluster.wait_for_leader();
    other.wait_for_leader();
    cluster.stop(2);
    other.stop(2);
    cluster.settings(2).log_path = other.folder(2) + "/raft.db";
    auto& stranger = cluster.start(2);
    cluster.run_until([&] { return !stranger.fatal.empty(); });
    CHECK(contains(stranger.fatal[0], "has the data of cluster"));
    cluster.stop(2);

    cluster.settings(2).log_path = cluster.folder(3) + "/raft.db";
    cluster.stop(3);
    CHECK(contains(reason_to_refuse(cluster, 2), "this is the data of node 3"));

    cluster.settings(2).log_path = cluster.folder(2) + "/raft.db";
    std::filesystem::remove(cluster.folder(2) + "/raft.db");
    auto& emptied = cluster.start(2);
    cluster.run_until([&] { return !emptied.fatal.empty(); });
    CHECK(contains(emptied.fatal[0], "has another disk"));
}

TEST_CASE("messages are accepted only from members of this cluster, and only complete ones") {
    NodeCluster cluster(3);
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    const NodeId here = leader % 3 + 1;
    const NodeId friendly = 6 - leader - here;
    const auto& core = cluster[here].node->driver()->core();
    const Term term = core.term();
    auto caller = cluster[friendly].node->caller_headers();
    caller.set(caller_header, "");  // from a service
    const auto with = [&caller](const char* name, const std::string& value) {
        Headers headers = caller;
        headers.set(name, value);
        return headers;
    };
    // Each message would begin another term.
    Message vote;
    vote.type = MessageType::vote_request;
    vote.from = friendly;
    vote.to = here;
    vote.term = term + 5;
    vote.transfer = true;
    std::string good;
    add_message(good, vote, 1'000'000);
    const auto status = [&](const std::string& body, const Headers& headers) {
        return cluster.ask(here, "POST", "/raft/append_entries", body, headers)->status();
    };
    CHECK(status(good, cluster[friendly].node->caller_headers()) == 401);
    for (const char* other : {"r0", ""}) CHECK(status(good, with("Gavel-Cluster", other)) == 409);
    for (const char* other : {"another", ""}) CHECK(status(good, with("Gavel-Disk", other)) == 409);
    CHECK(status(good, with("Gavel-Node", "9")) == 403);
    for (const char* other : {"x", ""}) CHECK(status(good, with("Gavel-Node", other)) == 400);
    CHECK(status(good, with("Gavel-Node", std::to_string(leader))) == 409);  // another disk
    CHECK(status("{}", caller) == 400);
    CHECK(status(good + "x", caller) == 400);
    std::string flipped = good;
    flipped[good.size() / 2] = static_cast<char>(flipped[good.size() / 2] ^ 1);
    CHECK(status(flipped, caller) == 400);
    vote.from = leader;
    std::string from_another;
    add_message(from_another, vote, 1'000'000);
    CHECK(status(from_another, caller) == 400);
    vote.from = friendly;
    vote.to = leader;
    std::string to_another;
    add_message(to_another, vote, 1'000'000);
    CHECK(status(to_another, caller) == 400);
    CHECK(core.term() == term);
    CHECK(core.leader() == leader);
    CHECK(status(good, caller) == 200);
    cluster.run_until([&] { return core.term() == term + 5; });
    CHECK(cluster.ask(here, "POST", "/raft/transfer_leadership", "{}", {})->status() == 401);
    CHECK(cluster.ask(here, "DELETE", "/raft/members/1", "", {})->status() == 401);
    CHECK(cluster.ask(here, "GET", "/raft/members", "", {})->status() == 401);
    CHECK(cluster.ask(here, "GET", "/raft/status", "", {})->status() == 200);
}

TEST_CASE("a linearizable read waits for the leader, and fails without a majority") {
    NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("a");
    const NodeId leader = cluster.wait_for_leader();
    const NodeId follower = leader % 3 + 1;
    std::optional<bool> confirmed;
    cluster[follower].node->driver()->confirm([&](bool yes) { confirmed = yes; });
    cluster.run_until([&] { return confirmed.has_value(); });
    CHECK(*confirmed);
    CHECK(cluster[follower].machine->commands() == std::vector<std::string>{"a"});

    confirmed.reset();
    cluster.isolate(leader);
    cluster[leader].node->driver()->confirm([&](bool yes) { confirmed = yes; });
    cluster.run_until([&] { return confirmed.has_value(); });
    CHECK_FALSE(*confirmed);
}

TEST_CASE("an isolated leader steps down, and the others elect a new one within 3 s") {
    NodeCluster cluster(5);
    cluster.start_all();
    const NodeId old = cluster.wait_for_leader();
    cluster.isolate(old);
    const auto begin_us = cluster.scheduler.now_us();
    cluster.run_until([&] {
        for (NodeId id = 1; id <= 5; ++id) {
            if (id != old && cluster[id].leads()) return true;
        }
        return false;
    });
    CHECK(cluster.scheduler.now_us() - begin_us <= 3'100'000);
    cluster.run_until([&] { return !cluster[old].leads(); });
    cluster.heal();
    cluster.propose("after");
    cluster.wait_for_commands({"after"});
}

TEST_CASE("an operator transfers leadership through any node") {
    NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("a");
    const NodeId leader = cluster.wait_for_leader();
    const NodeId target = leader % 3 + 1;
    const auto answer = cluster.ask(target, "POST", "/raft/transfer_leadership",
                                    R"({"target":)" + std::to_string(target) + "}");
    CHECK(answer->status() == 200);
    cluster.run_until([&] { return cluster[target].leads(); });
    CHECK(cluster.ask(target, "POST", "/raft/transfer_leadership", R"({"target":"x"})")->status() ==
          400);
    CHECK(cluster.ask(target, "POST", "/raft/transfer_leadership", R"({"target":99})")->status() ==
          400);
}

TEST_CASE("the status of a leader has the progress of each follower") {
    NodeCluster cluster(3);
    cluster.start_all();
    cluster.propose("a");
    const NodeId leader = cluster.wait_for_leader();
    cluster.wait_for_commands({"a"});
    cluster.run_ms(2'000);
    const auto status = parse_json(cluster.ask(leader, "GET", "/raft/status")->body());
    CHECK(status["role"] == "leader");
    CHECK(status["leader_id"] == leader);
    CHECK(status["commit_index"] == status["last_index"]);
    CHECK(status["peers"].size() == 2);
    CHECK(status["peers"][0]["lag"] == 0);
    CHECK(status["peers"][0]["recently_heard"] == true);
}

TEST_CASE("an invalid change of members is refused and changes nothing") {
    NodeCluster cluster(3);
    cluster.start_all();
    const NodeId leader = cluster.wait_for_leader();
    for (const auto* body : {"{}", R"({"id":4,"url":"http://node-4:9001"})"}) {
        const auto answer = cluster.ask(leader, "POST", "/raft/members", body);
        CHECK(answer->status() == 400);
        CHECK(contains(answer->body(), "start it with JOIN"));
    }
    const auto join = [&](const std::string& url) {
        const JoinRequest request{"a disk", "", url, 9001, "http://node-1:9001"};
        return cluster.ask(leader, "POST", "/raft/members", json_text(request.to_json()));
    };
    CHECK(join("nonsense")->status() == 400);
    // No node, and another node.
    for (const auto* url : {"http://node-4:9001", "http://node-2:9001"}) {
        CHECK(join(url)->status() == 409);
        CHECK(contains(join(url)->body(), "cannot be called back at " + std::string(url)));
    }
    CHECK(cluster.ask(leader, "DELETE", "/raft/members/9")->status() == 404);
    CHECK(cluster.ask(leader, "DELETE", "/raft/members/x")->status() == 404);
    CHECK(parse_json(cluster.ask(leader, "GET", "/raft/members")->body())["members"].size() == 3);
}

}  // namespace
}  // namespace gavel::raft
