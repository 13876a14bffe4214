#include "common/http/server/middleware.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "common/base/json.h"
#include "common/http/json_request_handler.h"
#include "common/limits.h"
#include "tests/gateway/fake_sink.h"
#include "tests/support/logged_lines.h"

namespace gavel {
namespace {

using nlohmann::json;

struct Fixture {
    RateLimiter limiter{{.account = {1, 1}, .address = {1, 1}}};
    RequestGuard guard;
    Middleware::Secrets secrets{.cluster = "of the cluster", .admin = "of an earlier version"};
    Middleware middleware{{.service = "gateway",
                           .limiter = &limiter,
                           .unix_us = [] { return std::int64_t{1'500'000'000'123'456}; },
                           .guard = guard,
                           .secrets = secrets,
                           .path_prefix = "/gavel",
                           .api_path = "/api/",
                           .limit_of =
                               [this](const JSONRequest& one) {
                                   return one.path().starts_with("/api/") ? limit
                                                                          : ClientLimit::none;
                               },
                           .is_starting = [this] { return is_starting; }}};
    bool is_starting = false;
    ClientLimit limit = ClientLimit::rate;
    Middleware::Exchange exchange;
    JSONRequest request;

    explicit Fixture(RequestGuard::Options options = {}) : guard(std::move(options)) {}

    std::optional<Response> ask(const std::string& target, Headers headers = {},
                                const std::string& method = "GET") {
        request = JSONRequest(method, target, "", std::move(headers));
        return middleware.begin(request, exchange, 0);
    }
    Headers finished(Response response = {}) {
        middleware.finish(exchange, "", response, 0);
        return response.headers;
    }
    std::string metrics() const {
        MetricsPage page;
        middleware.metrics().append_to(page);
        return page.text();
    }
};

TEST_CASE("only the cluster's secret makes a request one of a service") {
    Fixture f;
    f.ask("/", {{cluster_token_header, "of the cluster"}, {caller_header, "house"}});
    CHECK(f.request.is_from_service());
    CHECK(f.request.caller().is_house);
    for (const char* guess : {"a guess", "of the clusteR"}) {
        f.ask("/", {{cluster_token_header, guess}, {caller_header, "house"}});
        CHECK_FALSE(f.request.is_from_service());
        CHECK_FALSE(f.request.caller().has_credential());
    }
}

TEST_CASE("ADMIN_TOKEN of earlier versions stands for the house") {
    Fixture f;
    f.ask("/", {{"Authorization", "Bearer of an earlier version"}});
    CHECK(f.request.caller().is_house);
    CHECK_FALSE(f.request.is_from_service());
    f.ask("/", {{"Authorization", "Bearer of an earlier versioN"}});
    CHECK_FALSE(f.request.caller().is_house);
    f.secrets.admin = "";
    f.ask("/", {{"Authorization", "Bearer "}});
    CHECK_FALSE(f.request.caller().has_credential());
}

TEST_CASE("the path of PUBLIC_URL is removed if the proxy has not done so") {
    Fixture f;
    for (const char* target : {"/gavel/api/auctions?limit=1", "/api/auctions?limit=1"}) {
        f.ask(target);
        CHECK(f.request.target() == "/api/auctions?limit=1");
    }
    f.ask("/gavels");
    CHECK(f.request.target() == "/gavels");
    const auto answer = f.ask("/gavel");  // links in the page are relative to its folder
    REQUIRE(answer);
    CHECK(answer->status == 308);
    CHECK(answer->headers.find("Location") == "/gavel/");
}

TEST_CASE("the rate limit is for the routes that declare it, and in each of their responses") {
    Fixture f;
    CHECK_FALSE(f.ask("/api/auctions"));
    CHECK(f.finished().find("RateLimit"));
    const auto refusal = f.ask("/api/auctions");
    REQUIRE(refusal);
    CHECK(refusal->status == 429);
    for (const auto other : {ClientLimit::none, ClientLimit::pictures}) {
        f.limit = other;
        CHECK_FALSE(f.ask("/api/auctions"));
        CHECK_FALSE(f.finished().find("RateLimit"));
    }
}

TEST_CASE("leading slashes are merged before the rate limit, unless a proxy is in front") {
    Fixture f;
    CHECK_FALSE(f.ask("///api/auctions?q=a//b"));
    CHECK(f.request.target() == "/api/auctions?q=a//b");
    CHECK(f.ask("//api/auctions").value_or(Response()).status == 429);
    f.ask("//");
    CHECK(f.request.target() == "/");
    for (const char* name : {"X-Forwarded-For", "Forwarded", "X-Real-IP"}) {
        f.ask("//api/auctions", {{name, "192.168.1.5"}});
        CHECK(f.request.target() == "//api/auctions");
    }
}

TEST_CASE("during a start, only status 503 for another service is not logged as a failure") {
    configure_logging({});
    Fixture f;
    const Headers service{{cluster_token_header, "of the cluster"}};
    const auto is_logged = [&f](const Headers& headers, int status) {
        f.ask("/feed", headers);
        return !testing::logged_lines([&] { f.finished(JSONResponse::error(status, "")); }).empty();
    };
    CHECK(is_logged(service, 503));
    f.is_starting = true;
    CHECK_FALSE(is_logged(service, 503));
    CHECK(is_logged(service, 500));
    CHECK(is_logged({}, 503));
}

TEST_CASE("the account in an answer is for the rate limit and for services, not for clients") {
    Fixture f;
    const auto answer = JSONResponse::rendered(200, "{}");
    auto of_account = answer;
    of_account.headers.set(account_header, "42");
    const Headers token{{"Authorization", "Bearer gavel_1"}};
    CHECK_FALSE(f.ask("/api/auctions", token));
    CHECK_FALSE(f.finished(of_account).find(account_header));
    CHECK_FALSE(f.ask("/api/auctions", token));  // counts as account 42 now
    CHECK(f.ask("/api/auctions", token)->status == 429);
    f.ask("/", {{cluster_token_header, "of the cluster"}});
    CHECK(f.finished(of_account).find(account_header) == "42");
}

TEST_CASE("pages of CORS_ORIGINS read every answer, and ask before they write") {
    Fixture f({.cors_origins = {"https://shop.example"}});
    const Headers from_shop{{"Origin", "https://shop.example"},
                            {"Access-Control-Request-Method", "POST"}};
    const auto preflight = f.ask("/api/auctions", from_shop, "OPTIONS");
    REQUIRE(preflight);
    CHECK(preflight->status == 204);
    CHECK(preflight->headers.find("Access-Control-Allow-Headers") == "*, Authorization");
    const auto headers = f.finished(*preflight);
    CHECK(headers.find("Access-Control-Allow-Origin") == "https://shop.example");
    CHECK_FALSE(headers.find("Access-Control-Allow-Credentials"));
    f.ask("/api/auctions", {{"Origin", "https://evil.example"}});
    CHECK_FALSE(f.finished().find("Access-Control-Allow-Origin"));
    CHECK(f.finished().find("Vary") == "Origin");
}

TEST_CASE("a browser that cannot get an event stream now is asked to try again later") {
    // The time to wait; 0 for an unchanged response.
    const auto retry_ms = [](Response response, const char* accept, const char* method = "GET") {
        Fixture f({.cors_origins = {"https://shop.example"}});
        f.ask("/api/updates/stream", {{"Accept", accept}, {"Origin", "https://shop.example"}},
              method);
        const int status = response.status;
        f.middleware.finish(f.exchange, "", response, 0);
        CHECK(response.headers.find("Access-Control-Allow-Origin") == "https://shop.example");
        if (!response.stream) {
            CHECK(response.status == status);
            return 0;
        }
        CHECK(response.status == 200);
        CHECK(response.headers.find("Content-Type") == "text/event-stream; charset=utf-8");
        CHECK_FALSE(response.headers.find("Retry-After"));
        const auto sink = std::make_shared<gateway::FakeSink>();
        response.stream(sink);
        CHECK(sink->closed);
        CHECK(sink->text().starts_with("retry: "));
        CHECK(sink->text().ends_with("\n\n"));
        return std::stoi(sink->text().substr(7));
    };
    constexpr const char* stream = "text/event-stream";
    for (const int status : {429, 500, 502, 503, 504}) {
        CAPTURE(status);
        const auto wait_ms = retry_ms(JSONResponse::error(status, "later"), stream);
        CHECK(wait_ms >= 1'000);
        CHECK(wait_ms < 2'000);
        CHECK(retry_ms(JSONResponse::error(status, "later"), "*/*") == 0);
        CHECK(retry_ms(JSONResponse::error(status, "later"), stream, "POST") == 0);
    }
    const auto wait_ms = retry_ms(JSONResponse::unavailable("later", 30), stream);
    CHECK(wait_ms >= 30'000);
    CHECK(wait_ms < 60'000);
    // The same request would fail again.
    for (const int status : {400, 401, 403, 404}) {
        CHECK(retry_ms(JSONResponse::error(status, "no"), stream) == 0);
    }
}

TEST_CASE("URLs in headers have the prefix of PUBLIC_URL once") {
    struct Row {
        const char* name;
        const char* value;
        const char* seen;
    };
    const Row rows[] = {
        {"Location", "/api/auctions/7", "/gavel/api/auctions/7"},
        {"Location", "/gavel/api/auctions/7", "/gavel/api/auctions/7"},
        {"Link", "</api/auctions?after=7>; rel=\"next\"",
         "</gavel/api/auctions?after=7>; rel=\"next\""},
    };
    for (const auto& row : rows) {
        Fixture f;
        f.ask("/gavel/api/auctions");
        Response response;
        response.headers.set(row.name, row.value);
        CHECK(f.finished(response).find(row.name) == row.seen);
    }
}

TEST_CASE("requests are counted by route, status and time") {
    Fixture f;
    const auto livez = std::make_shared<RouteMetrics>("GET", "/livez");
    for (int i = 0; i < 2; ++i) {
        f.ask("/livez");
        *f.exchange.route = livez;
        Response response;
        f.middleware.finish(f.exchange, "", response, 3'000);
    }
    f.ask("/" + std::string(100, 'x'));
    Response response;
    response.status = 404;
    f.middleware.finish(f.exchange, "", response, 20'000'000);
    const auto text = f.metrics();
    const auto has = [&](const std::string& line) { return text.find(line) != std::string::npos; };
    const std::string of_livez = R"({service="gateway",method="GET",route="/livez")";
    const std::string of_none = R"({service="gateway",method="none",route="none")";
    const std::string requests = "gavel_http_requests_total";
    const std::string duration = "gavel_http_request_duration_seconds";
    CHECK(has(requests + of_livez + R"(,status="200"} 2)"));
    CHECK(has(requests + of_none + R"(,status="404"} 1)"));
    CHECK(has(duration + "_bucket" + of_livez + R"(,le="0.0025"} 0)"));
    CHECK(has(duration + "_bucket" + of_livez + R"(,le="0.005"} 2)"));
    CHECK(has(duration + "_bucket" + of_livez + R"(,le="+Inf"} 2)"));
    CHECK(has(duration + "_sum" + of_livez + "} 0.006"));
    CHECK(has(duration + "_bucket" + of_none + R"(,le="10"} 0)"));
    CHECK(has(duration + "_count" + of_none + "} 1"));
    CHECK(text.find("xxx") == std::string::npos);
}

TEST_CASE("errors are problem details for clients that ask for them") {
    struct Row {
        const char* accept;
        bool problem;
    };
    const Row rows[] = {
        {"application/problem+json", true},
        {"application/json, application/problem+json", true},
        {"text/html;q=0.9, Application/Problem+JSON;q=0.5", true},
        {"*/*", false},
        {"application/json", false},
        {"application/problem+jsonx", false},
        {"", false},
    };
    for (const auto& row : rows) {
        CAPTURE(row.accept);
        Fixture f;
        f.ask("/api/auctions/7/bid", {{"Accept", row.accept}});
        Response response = JSONResponse::rendered(
            409, R"({"ok":false,"message":"Bid must exceed current value","min_next_bid":65.5})");
        response.headers.set(error_header, "too_low");
        const std::string before = response.body;
        f.middleware.finish(f.exchange, "r1", response, 0);
        if (!row.problem) {
            CHECK(response.body == before);
            CHECK_FALSE(response.headers.find("Content-Type"));
            continue;
        }
        CHECK(response.headers.find("Content-Type") == "application/problem+json");
        CHECK(response.body == R"({"type":"urn:problem-type:gavel:too_low","title":"Conflict",)"
                               R"("status":409,"detail":"Bid must exceed current value",)"
                               R"("code":"too_low","request_id":"r1",)"
                               R"("server_time":1500000000.123,"min_next_bid":65.5})");
    }
}

TEST_CASE("only errors become problem details") {
    const auto finished = [](int status, const std::string& body, const char* type = nullptr) {
        Fixture f;
        f.ask("/api/auctions", {{"Accept", "application/problem+json"}});
        Response response = JSONResponse::rendered(status, body);
        if (type != nullptr) response.headers.set("Content-Type", type);
        f.middleware.finish(f.exchange, "", response, 0);
        return response.body;
    };
    CHECK(parse_json(finished(404, R"({"error":"auction not found"})"))["title"] == "Not Found");
    CHECK(parse_json(finished(418, R"({"error":"x","status":1})"))["status"] == 418);
    for (const char* same : {R"({"error":7})", "[]", "{}", "no JSON", ""}) {
        CHECK(finished(400, same) == same);
    }
    const std::string refusal = R"({"error":"x"})";
    CHECK(finished(200, refusal) == refusal);
    CHECK(finished(400, refusal, "text/plain") == refusal);
    CHECK(finished(400, refusal, "application/problem+json") == refusal);
    const std::string large = R"({"error":")" + std::string(limits::max_problem_bytes, 'x') + "\"}";
    CHECK(finished(400, large) == large);
}

}  // namespace
}  // namespace gavel
