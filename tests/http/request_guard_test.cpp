#include "common/http/server/request_guard.h"

#include <doctest/doctest.h>

#include <string>

namespace gavel {
namespace {

JSONRequest asked(const std::string& method, const std::string& peer, Headers headers) {
    JSONRequest request(method, "/api/auctions", "", std::move(headers));
    request.set_peer(peer);
    return request;
}

// The status of the error; 0 for an allowed request.
int status_for(const RequestGuard& guard, const std::string& method, Headers headers,
               const std::string& peer = "127.0.0.1") {
    JSONRequest request = asked(method, peer, std::move(headers));
    try {
        guard.check(request);
    } catch (const HTTPError& error) {
        return error.status();
    }
    return 0;
}

RequestGuard with(RequestGuard::Options options) {
    return RequestGuard(std::move(options));
}

TEST_CASE("Host must be a name that the public DNS cannot resolve to this server") {
    const RequestGuard guard = with({.public_host = "auctions.example.org"});
    for (const char* own :
         {"localhost", "localhost:8080", "127.0.0.1:8000", "[::1]:8000", "192.0.2.7",
          "gateway:8000", "raft_node_1:9001", "printer.local", "hall.lan:80", "a.b.internal",
          "x.home.arpa", "gavel.localhost", "auctions.example.org", "Auctions.Example.org:443",
          "auctions.example.org."}) {
        CAPTURE(own);
        CHECK(status_for(guard, "GET", {{"Host", own}}) == 0);
    }
    for (const char* foreign :
         {"evil.example", "evil.example:8000", "127.0.0.1.evil.example", "example.org",
          "sub.auctions.example.org", "local.example", "localhost.evil.example:80"}) {
        CAPTURE(foreign);
        CHECK(status_for(guard, "GET", {{"Host", foreign}}) == 421);
        CHECK(status_for(guard, "GET", {{"Host", foreign}, {"Sec-Gavel-Process", "1"}}) == 0);
        CHECK(status_for(with({.open_to_all = true}), "GET", {{"Host", foreign}}) == 0);
    }
    CHECK(status_for(guard, "GET", {}) == 0);  // HTTP/1.0 has no Host, and browsers always send it
}

TEST_CASE("a browser writes only from a page of this server") {
    struct Row {
        Headers headers;
        int status;
    };
    const Row rows[] = {
        {{{"Host", "localhost:8080"}}, 0},  // no browser
        {{{"Host", "localhost:8080"}, {"Sec-Fetch-Site", "same-origin"}}, 0},
        {{{"Host", "localhost:8080"}, {"Sec-Fetch-Site", "none"}}, 0},
        {{{"Host", "localhost:8080"}, {"Sec-Fetch-Site", "same-site"}}, 403},
        {{{"Host", "localhost:8080"}, {"Sec-Fetch-Site", "cross-site"}}, 403},
        // Behind a proxy that replaces Host.
        {{{"Host", "10.0.0.1:8080"},
          {"Origin", "https://auctions.example.org"},
          {"Sec-Fetch-Site", "same-origin"}},
         0},
        // Over http://, browsers send Sec-Fetch-Site only to this machine.
        {{{"Host", "192.168.1.5:8080"}, {"Origin", "http://192.168.1.5:8080"}}, 0},
        {{{"Host", "192.168.1.5:8080"}, {"Origin", "http://192.168.1.5:3000"}}, 403},
        {{{"Host", "192.168.1.5:8080"}, {"Origin", "http://evil.example"}}, 403},
        {{{"Host", "192.168.1.5:8080"}, {"Origin", "null"}}, 403},
        {{{"Host", "10.0.0.1:8080"}, {"Origin", "https://auctions.example.org"}}, 0},
    };
    for (const bool open : {false, true}) {
        const RequestGuard guard =
            with({.public_origin = "https://auctions.example.org", .open_to_all = open});
        for (const auto& row : rows) {
            CAPTURE(&row - rows);
            CHECK(status_for(guard, "POST", row.headers) == row.status);
            CHECK(status_for(guard, "DELETE", row.headers) == row.status);
            CHECK(status_for(guard, "GET", row.headers) == 0);
        }
    }
}

TEST_CASE(
    "the client's address is that of the connection, or the one that trusted proxies report") {
    const RequestGuard guard =
        with({.trusted_proxies = AddressSet::parse("10.0.0.0/8"), .open_to_all = true});
    struct Row {
        const char* peer;
        const char* forwarded_for;
        const char* client;
    };
    const Row rows[] = {
        {"192.0.2.7", "", "192.0.2.7"},
        {"192.0.2.7", "198.51.100.1", "192.0.2.7"},  // an unknown proxy
        {"10.0.0.1", "", "10.0.0.1"},
        {"10.0.0.1", "198.51.100.1", "198.51.100.1"},
        {"10.0.0.1", "203.0.113.9, 198.51.100.1",
         "198.51.100.1"},  // the first one is not from a trusted proxy
        {"10.0.0.1", "198.51.100.1, 10.0.0.2", "198.51.100.1"},  // two proxies
        {"10.0.0.1", "10.0.0.3, 10.0.0.2", "10.0.0.3"},
        {"10.0.0.1", "unknown", "unknown"},
        {"10.0.0.1", "198.51.100.1:4711, 10.0.0.2:80", "198.51.100.1"},
        {"10.0.0.1", "[2001:db8:1:2::7]:4711", "2001:db8:1:2::"},
        {"2001:db8:1:2:3:4:5:6", "", "2001:db8:1:2::"},
        {"10.0.0.1", "2001:db8:1:2:ffff::1", "2001:db8:1:2::"},
        {"::1", "", "127.0.0.1"},
    };
    const auto client = [&](JSONRequest request) {
        guard.check(request);
        return request.client();
    };
    for (const auto& row : rows) {
        CAPTURE(row.peer);
        CAPTURE(row.forwarded_for);
        Headers headers;
        if (*row.forwarded_for != 0) headers.add("X-Forwarded-For", row.forwarded_for);
        CHECK(client(asked("GET", row.peer, headers)) == row.client);
    }
    const std::string long_name(1'000, 'x');
    CHECK(client(asked("GET", "10.0.0.1", {{"X-Forwarded-For", long_name}})) == "unknown");
    // A proxy may add its own field after a forged one.
    CHECK(client(asked("GET", "10.0.0.1",
                       {{"X-Forwarded-For", "203.0.113.9"},
                        {"x-forwarded-for", "198.51.100.1"}})) == "198.51.100.1");
    // The frontend is a service of the same installation.
    JSONRequest passed_on = asked("GET", "192.0.2.7", {{"X-Forwarded-For", "198.51.100.1"}});
    passed_on.set_from_service(true);
    CHECK(client(std::move(passed_on)) == "198.51.100.1");
}

TEST_CASE("a request from a public address is from outside, unless that is the server's own") {
    const RequestGuard guard = with({.own_address = AddressSet::parse("8.8.4.4")});
    CHECK(guard.is_from_outside(asked("GET", "8.8.8.8", {})));
    CHECK_FALSE(guard.is_from_outside(asked("GET", "8.8.4.4", {})));
    CHECK_FALSE(guard.is_from_outside(asked("GET", "172.18.0.5", {{"Host", "gateway:8000"}})));
    CHECK_FALSE(with({.is_for_services = true}).is_from_outside(asked("GET", "8.8.8.8", {})));
}

TEST_CASE("X-Forwarded-For of an unknown proxy is refused") {
    const RequestGuard guard = with({.trusted_proxies = AddressSet::parse("10.0.0.1")});
    const Headers forwarded{{"X-Forwarded-For", "192.168.1.5"}};
    CHECK(status_for(guard, "GET", forwarded, "10.0.0.1") == 0);
    CHECK(status_for(guard, "GET", forwarded, "10.0.0.2") == 400);
    // A frontend with another secret still works, but all its requests are one client's.
    CHECK(status_for(guard, "GET",
                     {{"X-Forwarded-For", "192.168.1.5"}, {cluster_token_header, "another"}},
                     "10.0.0.2") == 0);
}

TEST_CASE("pages of CORS_ORIGINS write with a token, never with a cookie") {
    const RequestGuard guard = with({.cors_origins = {"https://shop.example"}});
    const auto status = [&](const char* origin, const char* name, const char* value) {
        return status_for(guard, "POST",
                          {{"Host", "localhost:8080"},
                           {"Sec-Fetch-Site", "cross-site"},
                           {"Origin", origin},
                           {name, value}});
    };
    CHECK(status("https://shop.example", "Authorization", "Bearer gavel_1") == 0);
    CHECK(status("https://shop.example", "Authorization", "Bearer 1") == 403);
    CHECK(status("https://shop.example", "Cookie", "gavel=1") == 403);
    CHECK(status("https://evil.example", "Authorization", "Bearer gavel_1") == 403);
}

TEST_CASE("a port for services refuses browsers, also for reads") {
    const RequestGuard guard = with({.is_for_services = true});
    CHECK(status_for(guard, "GET", {}) == 0);
    CHECK(status_for(guard, "GET", {{"Sec-Fetch-Site", "none"}}) == 403);
    CHECK(status_for(guard, "GET", {{"Origin", "http://localhost:8080"}}) == 403);
}

TEST_CASE("with accounts every client is served, but a port for services needs the secret") {
    const RequestGuard for_clients = with({.serves_internet = true});
    const RequestGuard for_services = with({.serves_internet = true, .is_for_services = true});
    for (const char* peer : {"127.0.0.1", "8.8.8.8"}) {
        CAPTURE(peer);
        CHECK(status_for(for_clients, "POST", {}, peer) == 0);
        CHECK(status_for(for_services, "GET", {}, peer) == 401);
        for (const char* path : {"/livez", "/readyz", "/metrics"}) {  // metrics have their own rule
            JSONRequest request("GET", path);
            request.set_peer(peer);
            CHECK_NOTHROW(for_services.check(request));
        }
        JSONRequest of_service = asked("GET", peer, {});
        of_service.set_from_service(true);
        CHECK_NOTHROW(for_services.check(of_service));
    }
}

TEST_CASE("without ACCESS only private networks are served") {
    const RequestGuard guard = with({.trusted_proxies = AddressSet::parse("127.0.0.1")});
    for (const char* near :
         {"127.0.0.1", "::1", "10.1.2.3", "192.168.0.9", "172.18.0.1", "fd00::1"}) {
        CAPTURE(near);
        CHECK(status_for(guard, "GET", {}, near) == 0);
    }
    for (const char* far : {"8.8.8.8", "2606:4700::1111"}) {
        CAPTURE(far);
        CHECK(status_for(guard, "GET", {}, far) == 403);
        CHECK(status_for(guard, "GET", {{"X-Forwarded-For", far}}) == 403);
        CHECK(status_for(with({.open_to_all = true}), "GET", {}, far) == 0);
    }
}

TEST_CASE("health checks are allowed from any address, with any Host") {
    JSONRequest request("GET", "/readyz", "", {{"Host", "probe.example.com"}});
    request.set_peer("8.8.8.8");
    CHECK_NOTHROW(RequestGuard().check(request));
}

}  // namespace
}  // namespace gavel
