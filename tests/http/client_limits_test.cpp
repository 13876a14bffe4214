#include "common/http/server/client_limits.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/http/server/http_server.h"
#include "common/http/server/middleware.h"
#include "common/limits.h"
#include "tests/http/loop_thread.h"
#include "tests/http/raw_socket.h"
#include "tests/http/test_handler.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

constexpr std::int64_t second_us = 1'000'000;

TEST_CASE("a bucket allows a burst, then one request for each new token") {
    struct Row {
        std::int64_t at_us;
        bool allowed;
        std::uint64_t remaining;
        std::int64_t retry_after_us;
    };
    const Row rows[] = {
        {0, true, 2, 0},
        {0, true, 1, 0},
        {0, true, 0, 0},
        {0, false, 0, second_us / 2},
        {499'999, false, 0, 1},
        {500'000, true, 0, 0},
        {500'000, false, 0, second_us / 2},
        {1'500'000, true, 1, 0},
        {1'500'000, true, 0, 0},
        {100 * second_us, true, 2, 0},  // no more than the burst, after any pause
    };
    TokenBucket bucket;
    const RateLimit limit{2, 3};
    for (const auto& row : rows) {
        CAPTURE(row.at_us);
        const auto result = bucket.take(limit, row.at_us);
        CHECK(result.allowed == row.allowed);
        CHECK(result.remaining == row.remaining);
        CHECK(result.retry_after_us == row.retry_after_us);
    }
}

TEST_CASE("a refused request takes no token") {
    TokenBucket bucket;
    const RateLimit limit{1, 1};
    CHECK(bucket.take(limit, 0).allowed);
    for (int i = 0; i < 1'000; ++i) CHECK_FALSE(bucket.take(limit, second_us - 1).allowed);
    CHECK(bucket.take(limit, second_us).allowed);
}

TEST_CASE("in any period, no more requests are allowed than the burst and the new tokens") {
    for (const auto& limit : {RateLimit{1, 1}, RateLimit{10, 1}, RateLimit{3, 50},
                              RateLimit{1'000'000, 7}, RateLimit{7, 1'000'000}}) {
        CAPTURE(limit.per_second);
        TokenBucket bucket;
        std::uint64_t allowed = 0;
        for (std::int64_t at_us = 0; at_us <= second_us; at_us += 1'000) {
            for (int i = 0; i < 5; ++i) allowed += bucket.take(limit, at_us).allowed ? 1 : 0;
        }
        // A token is a whole number of microseconds.
        CHECK(allowed <= limit.burst + limit.per_second + limit.per_second / 100 + 1);
    }
}

TEST_CASE("a bucket reports when it will be full again") {
    TokenBucket bucket;
    const RateLimit limit{2, 4};
    CHECK(bucket.take(limit, 0).full_after_us == second_us / 2);
    CHECK(bucket.take(limit, 0).full_after_us == second_us);
    CHECK(bucket.take(limit, second_us).full_after_us == second_us / 2);
}

// Limits of one request a second for each account, and of two for each address.
struct Limited {
    explicit Limited(std::size_t max_clients = 100)
        : limiter({.account = {1, 1}, .address = {2, 2}, .max_clients = max_clients}) {}

    bool allows(const std::string& address, const Caller& caller = {}, std::int64_t now_us = 0) {
        const auto result = limiter.take(address, caller, now_us);
        return !result || result->allowed;
    }

    RateLimiter limiter;
};

Caller caller_with(std::string_view secret) {
    return {.credential = sha256_of({secret})};
}

TEST_CASE("each address has its own limit") {
    Limited l;
    CHECK(l.allows("192.0.2.1"));
    CHECK(l.allows("192.0.2.1"));
    CHECK_FALSE(l.allows("192.0.2.1"));
    CHECK(l.allows("192.0.2.2"));
}

TEST_CASE("an accepted credential counts as its account for a minute, else as its address") {
    Limited l;
    const Caller cookie = caller_with("cookie");
    const Caller token = caller_with("token");
    for (const auto& [caller, account] : {std::pair(cookie, "42"), std::pair(token, "42")}) {
        l.limiter.learn(*caller.credential, {{account_header, account}}, 0);
    }
    l.limiter.learn(*caller_with("forged").credential, {}, 0);
    CHECK(l.allows("192.0.2.1", cookie));
    CHECK_FALSE(l.allows("192.0.2.2", token));  // the same account
    CHECK(l.allows("192.0.2.1", caller_with("forged")));
    CHECK(l.allows("192.0.2.1"));
    CHECK_FALSE(l.allows("192.0.2.1", caller_with("another")));
    const std::int64_t later_us = limits::known_account_us;
    CHECK(l.allows("192.0.2.1", cookie, later_us));
    CHECK(l.allows("192.0.2.1", cookie, later_us));
    CHECK_FALSE(l.allows("192.0.2.1", cookie, later_us));
}

TEST_CASE("a credential counts as the account of its latest response") {
    Limited l;
    const Caller cookie = caller_with("cookie");
    for (const char* account : {"42", "43"}) {
        l.limiter.learn(*cookie.credential, {{account_header, account}}, 0);
        CHECK(l.allows("192.0.2.1", cookie));
        CHECK_FALSE(l.allows("192.0.2.1", cookie));
    }
}

TEST_CASE("a credential gets a new bucket after its account was forgotten") {
    Limited l(3);
    const Caller cookie = caller_with("cookie");
    for (int round = 0; round < 2; ++round) {
        for (const char* other : {"192.0.2.2", "192.0.2.3"}) {
            l.allows(other);
            l.limiter.learn(*cookie.credential, {{account_header, "42"}}, 0);
        }
        CHECK(l.allows("192.0.2.1", cookie));
        CHECK_FALSE(l.allows("192.0.2.1", cookie));
    }
}

TEST_CASE("the house and an operator's token have no limit") {
    Limited l;
    const Caller token = caller_with("token");
    l.limiter.learn(*token.credential, {{account_header, "1"}, {unlimited_header, "1"}}, 0);
    for (int i = 0; i < 100; ++i) {
        CHECK(l.allows("192.0.2.1", {.is_house = true}));
        CHECK(l.allows("192.0.2.1", token));
    }
}

TEST_CASE("above the limit of clients, the one with the oldest request is forgotten") {
    Limited l(2);
    for (int i = 0; i < 2; ++i) CHECK(l.allows("192.0.2.1"));
    for (int i = 0; i < 2; ++i) CHECK(l.allows("192.0.2.2"));
    CHECK_FALSE(l.allows("192.0.2.1"));
    CHECK(l.allows("192.0.2.3"));  // replaces 2
    CHECK_FALSE(l.allows("192.0.2.1"));
    CHECK(l.allows("192.0.2.2"));
}

TEST_CASE("a client that stays active is never forgotten, however many others come") {
    Limited l(10);
    for (int i = 0; i < 2; ++i) CHECK(l.allows("192.0.2.1"));
    for (int other = 0; other < 100; ++other) {
        CHECK(l.allows("198.51.100." + std::to_string(other)));
        if (other % 5 == 0) CHECK_FALSE(l.allows("192.0.2.1"));
    }
}

TEST_CASE("a 429 has Retry-After, and each response the remaining requests") {
    RateLimiter limiter({.account = {1, 1}, .address = {2, 10}});
    RateLimiter::Result result;
    for (int i = 0; i < 10; ++i) result = *limiter.take("192.0.2.1", {}, 0);
    Response answer;
    limiter.describe(result, answer);
    CHECK(answer.headers.find("RateLimit-Policy") == R"("default";q=10;w=5)");
    CHECK(answer.headers.find("RateLimit") == R"("default";a=0;w=5)");
    try {
        RateLimiter::check(*limiter.take("192.0.2.1", {}, 0));
        FAIL("the request is over the limit");
    } catch (const HTTPError& error) {
        CHECK(error.status() == 429);
        CHECK(error.headers().find("Retry-After") == "1");
    }
}

// Takes all places that the client can get.
std::vector<FairShare::Place> take_all(FairShare& share, const std::string& client) {
    std::vector<FairShare::Place> places;
    while (auto place = share.take(client)) places.push_back(std::move(place));
    return places;
}

TEST_CASE("one client gets two thirds of the places at most, and others always find free ones") {
    FairShare share(9);
    const auto first = take_all(share, "a");
    const auto second = take_all(share, "b");
    const auto third = take_all(share, "c");
    CHECK(first.size() == 6);
    CHECK(second.size() == 2);
    CHECK(third.size() == 1);
    CHECK(share.take("d") == nullptr);
}

TEST_CASE(
    "a place is free again when its last copy is destroyed, even after the FairShare itself") {
    std::optional<FairShare> share(2);
    auto place = share->take("a");
    auto copy = place;
    auto other = share->take("a");
    place.reset();
    CHECK(share->take("a") == nullptr);
    copy.reset();
    CHECK(share->take("a") != nullptr);
    share.reset();
    other.reset();
}

constexpr std::size_t limit = limits::max_unread_bytes;

struct Unread {
    testing::ManualScheduler scheduler;
    UnreadResponses answers{scheduler};
    std::vector<std::string> went_on;

    std::uint64_t wait(const std::string& client, const std::string& name) {
        return answers.wait(client, [this, client, name] {
            went_on.push_back(name);
            answers.change(client, 0, limits::response_piece_bytes);
        });
    }
};

using Names = std::vector<std::string>;

TEST_CASE("a client must wait while its connections together have too many unread bytes") {
    Unread unread;
    unread.answers.change("a", 0, limit / 2);
    CHECK_FALSE(unread.answers.must_wait("a"));
    unread.answers.change("a", 0, limit / 2);
    CHECK(unread.answers.must_wait("a"));
    CHECK_FALSE(unread.answers.must_wait("b"));
    unread.answers.change("a", limit / 2, 1);
    CHECK_FALSE(unread.answers.must_wait("a"));
}

TEST_CASE("waiting requests are resumed in order, as far as the limit allows") {
    Unread unread;
    unread.answers.change("a", 0, limit);
    for (const char* name : {"1", "2", "3", "4"}) unread.wait("a", name);
    unread.answers.stop_waiting("a", unread.wait("a", "gone"));
    unread.scheduler.run_ready();
    CHECK(unread.went_on.empty());
    unread.answers.change("a", limit, limit - 2 * limits::response_piece_bytes);
    unread.scheduler.run_ready();
    CHECK(unread.went_on == Names{"1", "2"});
    unread.answers.change("a", limit - 2 * limits::response_piece_bytes, 0);
    unread.scheduler.run_ready();
    CHECK(unread.went_on == Names{"1", "2", "3", "4"});
}

// A server with a limit for unread responses. All of its clients have the same address.
struct Counting {
    testing::TestHandler handler;
    testing::LoopThread thread;
    RequestGuard guard;
    Middleware::Secrets secrets;
    std::unique_ptr<UnreadResponses> unread;
    std::unique_ptr<Middleware> middleware;
    std::unique_ptr<HTTPServer> server;

    Counting() {
        thread.on_loop([&] {
            unread = std::make_unique<UnreadResponses>(thread.loop());
            middleware = std::make_unique<Middleware>(Middleware::Parts{
                "test", nullptr, [] { return std::int64_t{0}; }, guard, secrets, unread.get()});
            HTTPServer::Options options;
            options.middleware = middleware.get();
            server = std::make_unique<HTTPServer>(thread.loop(), handler, options);
        });
    }
    ~Counting() {
        thread.on_loop([&] {
            server = nullptr;
            middleware = nullptr;
            unread = nullptr;
            handler.sinks.clear();
        });
    }

    testing::RawSocket ask(const std::string& target) {
        auto socket = testing::RawSocket::connect(server->port(), 4'096);
        socket.send("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
        return socket;
    }
    bool must_wait() {
        return thread.wait_until([&] { return unread->must_wait("127.0.0.1"); });
    }
};

constexpr std::size_t big_bytes = 20'000'000;
const std::string big = "/big?bytes=" + std::to_string(big_bytes);

TEST_CASE("a request waits until its client has read other responses") {
    Counting c;
    auto deaf = c.ask(big);
    REQUIRE(c.must_wait());
    auto other = c.ask("/hello");
    CHECK_FALSE(other.readable_within_ms(50));
    SUBCASE("they are read") {
        CHECK(deaf.read_message().body.size() == big_bytes);
    }
    SUBCASE("their connection is closed") {
        deaf.reset();
    }
    CHECK(other.read_message().body == testing::TestHandler::hello_body);
    CHECK_FALSE(c.thread.on_loop([&] { return c.unread->must_wait("127.0.0.1"); }));
}

TEST_CASE("a connection that reads nothing is closed early if a request waits for it") {
    Counting c;
    auto deaf = c.ask(big);
    REQUIRE(c.must_wait());
    auto other = c.ask("/hello");
    CHECK(other.readable_within_ms(limits::write_stall_timeout_ms / 3));
    CHECK(other.read_message().body == testing::TestHandler::hello_body);
    CHECK(c.thread.on_loop([&] { return c.server->connection_count(); }) == 1);
}

TEST_CASE("a waiting request is forgotten with its connection") {
    Counting c;
    auto deaf = c.ask(big);
    REQUIRE(c.must_wait());
    c.ask("/hello").reset();
    REQUIRE(c.thread.wait_until([&] { return c.server->connection_count() == 1; }));
    CHECK(deaf.read_message().body.size() == big_bytes);
    CHECK(c.ask("/hello").read_message().status() == 200);
    CHECK(c.thread.on_loop([&] { return c.handler.handled; }) == 1);
}

TEST_CASE("the unread bytes of an event stream do not count, since its writer limits them") {
    Counting c;
    auto deaf = c.ask("/stream");
    REQUIRE(c.thread.wait_until([&] { return !c.handler.sinks.empty(); }));
    c.thread.on_loop([&] {
        c.handler.sinks[0]->write(std::make_shared<const std::string>(std::string(big_bytes, 'x')));
    });
    REQUIRE(c.thread.wait_until([&] {
        const auto queued = c.handler.sinks[0]->queued_bytes();
        return queued > 0 && queued < big_bytes;
    }));
    CHECK(c.ask("/hello").read_message().status() == 200);
}

}  // namespace
}  // namespace gavel
