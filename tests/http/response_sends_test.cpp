#include "common/http/server/response_sends.h"

#include <doctest/doctest.h>
#include <fcntl.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/http/server/http_connection.h"
#include "common/limits.h"
#include "tests/http/loop_thread.h"
#include "tests/http/raw_socket.h"
#include "tests/http/test_handler.h"

namespace gavel {
namespace {

// Connections whose responses are made in one turn, so that the thread gets most of them.
struct Crowd {
    static constexpr std::size_t size = 23;
    static constexpr std::size_t body_bytes = 15'000;  // more than a socket accepts at once

    testing::LoopThread thread;
    testing::TestHandler handler;
    StreamSends stream_sends{thread.loop()};
    std::unique_ptr<ResponseSends> sends = std::make_unique<ResponseSends>(thread.loop(), true);
    std::vector<testing::RawSocket> clients;
    std::vector<std::shared_ptr<HTTPConnection>> connections;

    Crowd() {
        while (clients.size() < size) {
            int pair[2];
            REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) == 0);
            ::fcntl(pair[0], F_SETFL, O_NONBLOCK);
            const int buffer_bytes = 1;
            ::setsockopt(pair[0], SOL_SOCKET, SO_SNDBUF, &buffer_bytes, sizeof buffer_bytes);
            clients.emplace_back(FileDescriptor(pair[1]));
            thread.on_loop([&] {
                connections.push_back(std::make_shared<HTTPConnection>(
                    thread.loop(), handler, stream_sends, FileDescriptor(pair[0]), nullptr, "",
                    nullptr, sends.get()));
                connections.back()->start();
            });
        }
    }
    ~Crowd() {
        thread.on_loop([&] {
            for (const auto& connection : connections) connection->close(true);
            connections.clear();
            sends = nullptr;
        });
    }
    Crowd(const Crowd&) = delete;
    Crowd& operator=(const Crowd&) = delete;

    static std::string body_for(std::size_t client, std::size_t bytes) {
        return std::string(bytes, static_cast<char>('a' + client));
    }
    // `then` runs in the same turn as the responses.
    void ask_and_respond(
        std::size_t bytes, const std::function<void()>& then = [] {}) {
        for (std::size_t i = 0; i < size; ++i) {
            clients[i].send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
            REQUIRE(thread.wait_until([&] { return handler.waiting.size() == i + 1; }));
        }
        thread.on_loop([&] {
            for (std::size_t i = 0; i < size; ++i) {
                handler.waiting[i](JSONResponse::rendered(200, body_for(i, bytes)));
            }
            handler.waiting.clear();
            then();
        });
    }
    void check_responses(std::size_t bytes) {
        for (std::size_t i = 0; i < size; ++i) {
            CHECK(clients[i].read_message().body == body_for(i, bytes));
        }
    }
};

TEST_CASE("each client of a crowd gets its whole response, also if its socket is full") {
    Crowd crowd;
    for (const std::size_t bytes : {std::size_t{10}, Crowd::body_bytes, std::size_t{10}}) {
        crowd.ask_and_respond(bytes);
        crowd.check_responses(bytes);
    }
}

TEST_CASE("the response to a further request follows one that the thread has") {
    Crowd crowd;
    crowd.ask_and_respond(Crowd::body_bytes, [&crowd] {
        for (auto& client : crowd.clients) client.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\n");
    });
    crowd.check_responses(Crowd::body_bytes);
    for (auto& client : crowd.clients) {
        CHECK(client.read_message().body == testing::TestHandler::hello_body);
    }
}

TEST_CASE("a connection ends only after the response that the thread has") {
    Crowd crowd;
    bool is_shutdown = false;
    SUBCASE("at a shutdown") {
        is_shutdown = true;
    }
    SUBCASE("when the client has finished sending") {}
    crowd.ask_and_respond(Crowd::body_bytes, [&] {
        for (std::size_t i = 0; i < Crowd::size; ++i) {
            is_shutdown ? crowd.connections[i]->shut_down(0) : crowd.clients[i].finish_sending();
        }
    });
    crowd.check_responses(Crowd::body_bytes);
    for (auto& client : crowd.clients) CHECK(client.ended());
}

TEST_CASE("each client of a crowd gets 408 if all requests time out in one turn") {
    Crowd crowd;
    // The response to the first request shows that the start of the second one has been read.
    for (auto& client : crowd.clients) {
        client.send("GET /hello HTTP/1.1\r\nHost: x\r\n\r\nGET /hel");
        REQUIRE(client.read_message().status() == 200);
    }
    crowd.thread.on_loop([&crowd] {
        const auto late_us = crowd.thread.loop().now_us() + limits::request_read_timeout_ms * 1000;
        for (const auto& connection : crowd.connections) connection->check_deadline(late_us);
    });
    for (auto& client : crowd.clients) {
        CHECK(client.read_message().status() == 408);
        CHECK(client.ended());
    }
}

TEST_CASE("the thread sends nothing after the connection was closed") {
    Crowd crowd;
    crowd.ask_and_respond(10, [&crowd] { crowd.connections.back()->close(true); });
    CHECK(crowd.clients.back().ended());
    CHECK(crowd.clients[Crowd::size - 2].read_message().status() == 200);
}

TEST_CASE("the loop sends the first responses of each turn, and all on a single processor") {
    testing::LoopThread thread;
    for (const bool has_thread : {true, false}) {
        auto sends = std::make_unique<ResponseSends>(thread.loop(), has_thread);
        for (int turn = 0; turn < 2; ++turn) {
            thread.on_loop([&] {
                CHECK_FALSE(sends->takes_next());
                for (int i = 0; i < 10; ++i) sends->takes_next();
                CHECK(sends->takes_next() == has_thread);
            });
        }
        thread.on_loop([&] { sends = nullptr; });
    }
}

}  // namespace
}  // namespace gavel
