#include "consensus/raft/driver/peer_links.h"

#include <doctest/doctest.h>

#include "consensus/raft/message.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::raft {
namespace {

Message message_to(NodeId to, MessageType type = MessageType::append_response) {
    Message message;
    message.type = type;
    message.from = 1;
    message.to = to;
    message.term = 3;
    return message;
}

struct Linking {
    std::vector<std::string> received;
    std::vector<Response> answers;
    gavel::testing::ManualScheduler scheduler;
    gavel::testing::FakeServiceClient* peer = nullptr;
    PeerLinks links{scheduler, {1'000, false}, [this](const std::string&) {
                        auto client = std::make_unique<gavel::testing::FakeServiceClient>();
                        peer = client.get();
                        return client;
                    }};

    Linking() {
        links.set_caller(1, {{"Gavel-Node", "1"}});
        links.set_peers({{2, "http://two:9001"}});
        links.on_receive([this](const std::string& bundle, NodeId) { received.push_back(bundle); });
    }
    void hold() {
        links.hold(2, Responder([this](Response response) { answers.push_back(response); }));
    }
    void send(MessageType type = MessageType::append_response) {
        links.send(message_to(2, type));
        links.flush();
    }
};

TEST_CASE("messages of one turn share a request for each route") {
    Linking l;
    l.links.send(message_to(2));
    l.links.send(message_to(2));
    l.links.send(message_to(2, MessageType::vote_response));
    CHECK(l.peer->requests().empty());
    l.links.flush();
    REQUIRE(l.peer->requests().size() == 2);
    CHECK(l.peer->requests()[0].target == "/raft/append_entries");
    CHECK(read_bundle(l.peer->requests()[0].body).size() == 2);
    CHECK(l.peer->requests()[1].target == "/raft/request_vote");
    CHECK(l.peer->requests()[0].headers.find("Gavel-Node") == "1");
    CHECK_FALSE(l.peer->requests()[0].idempotent);
}

TEST_CASE("a message is the answer to a waiting request of its receiver") {
    Linking l;
    l.hold();
    l.send();
    REQUIRE(l.peer->requests().size() == 1);
    CHECK(l.peer->last().body.empty());  // the probe
    REQUIRE(l.answers.size() == 1);
    CHECK(read_bundle(l.answers[0].body).size() == 1);
}

TEST_CASE("a node that lacks the URL of its caller answers with the messages of all routes") {
    Linking l;
    l.links.set_peers({});
    l.hold();
    l.links.send(message_to(2));
    l.send(MessageType::snapshot_response);
    REQUIRE(l.answers.size() == 1);
    CHECK(read_bundle(l.answers[0].body).size() == 2);
}

TEST_CASE("a waiting request gets an empty answer after a timeout, or when later ones arrive") {
    Linking l;
    l.hold();
    l.scheduler.advance_ms(100);
    REQUIRE(l.answers.size() == 1);
    CHECK(l.answers[0].body.empty());
    for (int i = 0; i < 5; ++i) l.hold();
    CHECK(l.answers.size() == 4);  // two are kept
}

TEST_CASE("the number of open requests is limited; later messages share the next request") {
    Linking l;
    for (int i = 0; i < 10; ++i) l.send();
    CHECK(l.peer->requests().size() == 4);
    l.peer->answer(200, "");
    CHECK(l.peer->requests().size() == 5);
    CHECK(read_bundle(l.peer->last().body).size() == 6);
}

TEST_CASE("the messages in an answer are received, the body of an error is not") {
    Linking l;
    l.send();
    l.peer->answer(200, "bundle");
    CHECK(l.received == std::vector<std::string>{"bundle"});
    l.send();
    l.peer->answer(409, R"({"error":"no"})");
    l.send();
    l.peer->fail(ServiceFailure::unreachable);
    CHECK(l.received.size() == 1);
}

TEST_CASE("the queue for a node that does not answer is limited: the oldest messages are dropped") {
    Linking l;
    for (int i = 0; i < 5'000; ++i) l.send();
    l.peer->fail(ServiceFailure::timed_out);
    std::size_t waiting = 0;
    while (l.peer->waiting() > 0) {
        waiting = std::max(waiting, read_bundle(l.peer->last().body).size());
        l.peer->fail(ServiceFailure::timed_out);
    }
    CHECK(waiting <= 1'024);
}

TEST_CASE("a node tells its caller that it cannot call it, until a probe succeeds") {
    Linking l;
    l.hold();
    l.peer->fail(ServiceFailure::timed_out);
    l.send();
    CHECK(l.answers.back().headers.find("Gavel-Cannot-Call") == "1");
    l.scheduler.advance_ms(500);
    l.hold();
    l.peer->answer(200, "");
    l.send();
    CHECK_FALSE(l.answers.back().headers.find("Gavel-Cannot-Call"));
}

TEST_CASE("a node that cannot be called keeps a request waiting, until a call arrives") {
    Linking l;
    l.send();
    l.peer->answer(200, "", {{"Gavel-Cannot-Call", "1"}});
    CHECK(l.peer->waiting() == 1);
    CHECK_FALSE(l.links.cannot_be_called_by(2, 500));
    l.scheduler.advance_ms(500);
    CHECK(l.links.cannot_be_called_by(2, 500));
    l.hold();
    CHECK_FALSE(l.links.cannot_be_called_by(2, 0));
}

TEST_CASE("a message to an unknown node is dropped") {
    Linking l;
    l.links.send(message_to(7));
    l.links.flush();
    CHECK(l.peer->requests().empty());
    CHECK(l.links.client(7) == nullptr);
    CHECK(l.links.url(2) == "http://two:9001");
}

TEST_CASE("a bundle is read completely or not at all") {
    std::string bytes;
    CHECK(add_message(bytes, message_to(2), 1));        // the first one always fits
    CHECK_FALSE(add_message(bytes, message_to(2), 1));  // the next does not
    CHECK(read_bundle(bytes).size() == 1);
    CHECK(read_bundle("").empty());
    for (std::size_t i = 1; i < bytes.size(); ++i) {
        CHECK_THROWS_AS(read_bundle(bytes.substr(0, i)), MalformedBytes);
    }
}

}  // namespace
}  // namespace gavel::raft
