#include <doctest/doctest.h>

#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/http/client/http_service_client.h"
#include "common/http/tls/cluster_tls.h"
#include "tests/http/running_server.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

using testing::RawServer;
using testing::RawSocket;
using testing::RunningServer;

// On loopback, but not localhost: so a client takes it for another machine.
constexpr const char* other_machine = "127.0.0.2";
constexpr const char* secret = "the secret of the cluster";

struct TLSServer {
    explicit TLSServer(TLSMode mode) : tls({mode, secret}) {}

    ClusterTLS tls;
    RunningServer running{{.address = other_machine}, &tls};
};

// A client with its own event loop.
struct TLSCaller {
    TLSCaller(TLSMode mode, std::uint16_t port, const char* host = other_machine,
              OtherSecret rule = OtherSecret::is_error)
        : tls({.mode = mode, .secret = secret, .on_other_secret = rule}) {
        thread.on_loop([&] {
            client = std::make_unique<HTTPServiceClient>(thread.loop(), names,
                                                         ServiceURL{host, port}, &tls);
        });
    }
    ~TLSCaller() {
        thread.on_loop([&] { client = nullptr; });
    }
    TLSCaller(const TLSCaller&) = delete;
    TLSCaller& operator=(const TLSCaller&) = delete;

    std::future<ServiceResult> send(ServiceRequest request) {
        request.timeout_ms = std::chrono::milliseconds(testing::patience).count();
        const auto promise = std::make_shared<std::promise<ServiceResult>>();
        auto result = promise->get_future();
        thread.on_loop([&] {
            client->send(std::move(request), [promise](ServiceResult answered) {
                promise->set_value(std::move(answered));
            });
        });
        return result;
    }
    std::vector<std::string> plain_peers() {
        return thread.on_loop([&] { return tls.plain_peers(); });
    }

    ClusterTLS tls;
    testing::LoopThread thread;
    NameCache names{thread.loop(), [] { return std::make_unique<testing::InlineExecutor>(); }};
    std::unique_ptr<HTTPServiceClient> client;
};

// Returns the first record of the client.
std::string read_hello(RawSocket& socket) {
    const std::string head = socket.read_bytes(5);
    REQUIRE(begins_tls_handshake(head));
    const auto byte = [&head](std::size_t at) { return static_cast<unsigned char>(head.at(at)); };
    return head + socket.read_bytes(byte(3) * 256U + byte(4));
}

TEST_CASE("TLS carries small and large messages over one connection") {
    TLSServer server(TLSMode::require);
    TLSCaller caller(TLSMode::require, server.running.port());
    for (const std::size_t bytes : {2U, 16'384U, 1'000'000U, 2U}) {
        const std::string body(bytes, 'b');
        CHECK((caller.send({"POST", "/echo", body}).get().response.body == body));
    }
    CHECK(caller.send({"GET", "/big?bytes=20000000"}).get().response.body.size() == 20'000'000);
    CHECK(server.running.connections() == 1);
    CHECK(caller.plain_peers().empty());
}

TEST_CASE("TLS carries responses that are finished together, and sent by another thread") {
    constexpr std::size_t count = 40;
    TLSServer server(TLSMode::require);
    TLSCaller caller(TLSMode::require, server.running.port());
    auto& waiting = server.running.handler.waiting;
    for (const std::string body : {"first", "second"}) {
        std::vector<std::future<ServiceResult>> results;
        for (std::size_t i = 0; i < count; ++i) results.push_back(caller.send({"GET", "/later"}));
        REQUIRE(server.running.thread.wait_until([&] { return waiting.size() == count; }));
        server.running.thread.on_loop([&] {
            for (const auto& respond : std::exchange(waiting, {})) {
                respond(JSONResponse::rendered(200, body));
            }
        });
        for (auto& result : results) CHECK(result.get().response.body == body);
    }
}

TEST_CASE("TLS carries a response in chunks, and shows when it is broken off") {
    for (const bool is_broken_off : {false, true}) {
        TLSServer server(TLSMode::require);
        TLSCaller caller(TLSMode::require, server.running.port());
        auto result = caller.send({"GET", "/pieces"});
        auto& sinks = server.running.handler.sinks;
        REQUIRE(server.running.thread.wait_until([&] { return !sinks.empty(); }));
        server.running.thread.on_loop([&] {
            sinks[0]->write(std::make_shared<const std::string>("[1,"));
            sinks[0]->write(std::make_shared<const std::string>("2]"));
            sinks[0]->close(is_broken_off);
        });
        const ServiceResult got = result.get();
        CHECK(got.failure == (is_broken_off ? ServiceFailure::lost : ServiceFailure::none));
        CHECK(got.response.body == (is_broken_off ? "" : "[1,2]"));
    }
}

TEST_CASE("by default a port takes TLS and plain connections") {
    TLSServer server(default_tls_mode);
    for (const TLSMode mode : {TLSMode::off, TLSMode::prefer, TLSMode::require}) {
        TLSCaller caller(mode, server.running.port());
        CHECK(caller.send({"POST", "/echo", "{}"}).get().response.status == 201);
        CHECK(caller.plain_peers().size() == (mode == TLSMode::off ? 1 : 0));
    }
}

TEST_CASE("prefer calls a peer without TLS in plain, and names it while it is connected") {
    auto server = std::make_unique<TLSServer>(TLSMode::off);
    const std::uint16_t port = server->running.port();
    TLSCaller caller(TLSMode::prefer, port);
    CHECK(caller.send({"POST", "/echo", "{}"}).get().response.status == 201);
    CHECK(server->running.thread.on_loop([&] { return server->running.handler.handled; }) == 1);
    CHECK(caller.plain_peers() == std::vector{ServiceURL{other_machine, port}.authority()});
    server = nullptr;
    CHECK(caller.thread.wait_until([&] { return caller.tls.plain_peers().empty(); }));
}

TEST_CASE("neither the default nor require calls a peer without TLS, and they say why") {
    TLSServer server(TLSMode::off);
    for (const TLSMode mode : {default_tls_mode, TLSMode::require}) {
        TLSCaller caller(mode, server.running.port());
        const Response response = caller.send({"POST", "/echo", "{}"}).get().response;
        CHECK(response.status == 503);
        CHECK(response.body.find("has no TLS") != std::string::npos);
    }
    CHECK(server.running.thread.on_loop([&] { return server.running.handler.handled; }) == 0);
}

TEST_CASE("localhost is called in plain, also with require") {
    RunningServer server;
    TLSCaller caller(TLSMode::require, server.port(), "127.0.0.1");
    CHECK(caller.send({"GET", "/hello"}).get().response.status == 200);
    CHECK(caller.plain_peers().empty());
}

TEST_CASE("prefer does not fall back to plain after any other failed handshake") {
    RawServer server(other_machine);
    TLSCaller caller(TLSMode::prefer, server.port());
    auto result = caller.send({"POST", "/echo", "a sealed bid"});
    RawSocket socket = server.accept();
    const std::string hello = read_hello(socket);
    SUBCASE("the server has another secret") {
        const ClusterTLS other({.secret = "another secret"});
        const auto session = other.server_session();
        session->decrypt(hello);
        socket.send(session->take_output());
        CHECK(result.get().response.status == 401);
    }
    SUBCASE("the server has too many connections") {
        socket.send("HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n");
        CHECK(result.get().response.status == 503);
    }
    SUBCASE("the server closes the connection") {
        socket.finish_sending();
        CHECK(result.get().failure == ServiceFailure::unreachable);
    }
    CHECK(socket.read_to_end().empty());
    caller.thread.on_loop([] {});  // the turn of the failure has ended
    CHECK_FALSE(server.pending());
}

TEST_CASE("no request after a fallback has the secret or names its caller") {
    RawServer server(other_machine);
    TLSCaller caller(default_tls_mode, server.port(), other_machine, OtherSecret::falls_back);
    ServiceRequest request{"POST", "/echo", "a bid"};
    request.headers.set(cluster_token_header, secret);
    request.caller.is_house = true;
    auto result = caller.send(request);
    RawSocket refused = server.accept();
    const std::string hello = read_hello(refused);
    SUBCASE("the server has another secret") {
        const ClusterTLS other({.secret = "another secret"});
        const auto session = other.server_session();
        session->decrypt(hello);
        refused.send(session->take_output());
    }
    SUBCASE("the server has no TLS") {
        refused.send("HTTP/1.1 400 Bad Request\r\n\r\n");
    }

    RawSocket plain = server.accept();
    for (const bool is_reused : {false, true}) {
        if (is_reused) result = caller.send(request);
        const auto message = plain.read_message();
        CHECK(message.body == "a bid");
        CHECK(message.head.find(secret) == std::string::npos);
        CHECK(message.head.find(caller_header) == std::string::npos);
        plain.send("HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n");
        CHECK(result.get().response.status == 201);
    }
    CHECK(caller.plain_peers().size() == 1);
}

TEST_CASE("the notice after a member's failed handshake has neither its secret nor its body") {
    RawServer server(other_machine);
    TLSCaller caller(TLSMode::require, server.port());
    auto result = caller.send({"POST",
                               "/raft/append_entries?name=Ann",
                               "a sealed bid",
                               {{"Gavel-Cluster", "c1"}, {cluster_token_header, secret}}});
    RawSocket refused = server.accept();
    read_hello(refused);
    refused.send("HTTP/1.1 400 Bad Request\r\n\r\n");
    CHECK(result.get().response.status == 503);
    RawSocket notice = server.accept();
    notice.finish_sending();
    CHECK(notice.read_to_end() == "OPTIONS /raft/append_entries HTTP/1.1\r\nHost: " +
                                      ServiceURL{other_machine, server.port()}.authority() +
                                      "\r\nContent-Length: 0\r\nGavel-Cluster: c1\r\n\r\n");
}

TEST_CASE("a stalled handshake ends at its time limit at both ends, and holds up nobody") {
    TLSServer server(TLSMode::require);
    RawSocket stalled = RawSocket::connect(server.running.port(), 0, other_machine);
    stalled.send("\x16\x03\x01");
    const RawServer silent(other_machine);
    TLSCaller waiting(TLSMode::require, silent.port());
    auto result = waiting.send({"GET", "/hello"});

    TLSCaller caller(TLSMode::require, server.running.port());
    CHECK(caller.send({"GET", "/hello"}).get().response.status == 200);
    CHECK(server.running.connections() == 2);

    // Without the limit, the first would wait longer than the test, and the second would time out.
    CHECK(stalled.ended());
    CHECK(result.get().failure == ServiceFailure::unreachable);
}

}  // namespace
}  // namespace gavel
