#include "frontend/frontend_handler.h"

#include <doctest/doctest.h>

#include "tests/support/fake_service_client.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"

namespace gavel::frontend {
namespace {

using testing::ask;
using testing::RecordedAnswer;

struct Frontend {
    testing::TemporaryDirectory directory;
    testing::FakeServiceClient gateway;
    FrontendHandler handler{gateway, written(directory), "https://x.example/gavel"};

    static const std::filesystem::path& written(const testing::TemporaryDirectory& directory) {
        directory.write("index.html", "<!doctype html>");
        directory.write("app.js", "start();");
        directory.write("api.js", "export {};");
        directory.write("texts/en.json", R"({"lot": {"highestBid": "Highest bid"}})");
        return directory.path();
    }
};

// What holds for scripts and styles.
void check_secured_as_part(const RecordedAnswer& answer) {
    CHECK(answer.header("X-Content-Type-Options") == "nosniff");
    CHECK(answer.header("Cross-Origin-Resource-Policy") == "same-origin");
}

void check_secured(const RecordedAnswer& answer, const std::string& base = "'none'") {
    check_secured_as_part(answer);
    const std::string policy = answer.header("Content-Security-Policy");
    for (const char* part : {"default-src 'none';", "script-src 'self';", "style-src 'self';",
                             "font-src 'self';", "connect-src 'self';", "frame-ancestors 'none';",
                             "form-action 'none';", "require-trusted-types-for 'script';",
                             "trusted-types service-worker", "manifest-src 'self';"}) {
        CAPTURE(part);
        CHECK(policy.find(part) != std::string::npos);
    }
    CHECK(policy.find("base-uri " + base + ';') != std::string::npos);
    CHECK(policy.find("unsafe") == std::string::npos);
    CHECK(answer.header("X-Frame-Options") == "DENY");
    CHECK(answer.header("Referrer-Policy") == "no-referrer");
    CHECK(answer.header("Cross-Origin-Opener-Policy") == "same-origin");
    CHECK(answer.header("Permissions-Policy").find("camera=()") != std::string::npos);
}

TEST_CASE("requests for the API and its documentation are passed on to the gateway unchanged") {
    struct Row {
        const char* method;
        const char* target;
        bool idempotent;
    };
    const Row rows[] = {
        {"GET", "/api", true},
        {"GET", "/api/auctions", true},
        {"HEAD", "/api/auctions", true},
        {"GET", "/api/updates/stream?after=%2F&x=a+b", true},
        {"POST", "/api/auctions", false},
        {"PUT", "/api/unknown/", false},
        {"DELETE", "/api/auctions/1", false},
        {"OPTIONS", "/api/", false},
        {"GET", "/api?x", true},
        {"GET", "/openapi.json", true},
        {"GET", "/docs", true},
        {"GET", "/docs/rapidoc-min.js", true},
    };
    for (const auto& row : rows) {
        CAPTURE(row.target);
        Frontend frontend;
        JSONRequest request(row.method, row.target, "{ broken",
                            {{"Host", "h"}, {"Content-Length", "8"}, {"Accept", "a/b"}});
        request.set_request_id("r-1");
        request.set_peer("192.0.2.1");
        const Caller caller{.credential = Digest{7}};
        request.set_caller(caller);
        const auto answer = ask(frontend.handler, std::move(request));
        REQUIRE(frontend.gateway.requests().size() == 1);
        const auto& sent = frontend.gateway.last();
        CHECK(sent.method == row.method);
        CHECK(sent.target == row.target);
        CHECK(sent.body == "{ broken");
        CHECK(sent.headers.size() == 2);
        CHECK(sent.headers.find("Accept") == "a/b");
        CHECK(sent.headers.find("X-Forwarded-For") == "192.0.2.1");
        CHECK(sent.caller == caller);
        CHECK(sent.request_id == "r-1");
        CHECK(sent.timeout_ms == 35'000);
        CHECK(sent.idempotent == row.idempotent);

        frontend.gateway.answer(409, R"({"error":"Closed manually"})",
                                {{"Gavel-Index", "7"}, {"Date", "d"}, {"Content-Length", "27"}});
        CHECK(answer->status() == 409);
        CHECK(answer->body() == R"({"error":"Closed manually"})");
        CHECK(answer->response.headers.size() == 1);
        CHECK(answer->header("Gavel-Index") == "7");
    }
}

TEST_CASE("headers of one connection are not passed on, in either direction") {
    const auto text_of = [](const Headers& headers) {
        std::string text;
        for (const auto& [name, value] : headers) {
            text.append(name).append("=").append(value).append(";");
        }
        return text;
    };
    Frontend frontend;
    const auto answer = ask(frontend.handler, "GET", "/api/auctions", "",
                            {{"Host", "h"},
                             {"accept", "*/*"},
                             {"connection", "close, X-Hop"},
                             {"x-hop", "1"},
                             {"Keep-Alive", "5"},
                             {"TRANSFER-ENCODING", "chunked"},
                             {"content-length", "3"},
                             {"Upgrade", "h2c"},
                             {"TE", "trailers"},
                             {"Trailer", "t"},
                             {"Expect", "100-continue"},
                             {"X-Request-Id", "r"},
                             {"Last-Event-ID", "L-1.0"},
                             {"Idempotency-Key", "k"},
                             {"Prefer", "a"},
                             {"Prefer", "b"},
                             {"Cookie", "gavel=secret"},
                             {"Authorization", "Bearer gavel_secret"}});
    CHECK(text_of(frontend.gateway.last().headers)
              .starts_with("accept=*/*;Last-Event-ID=L-1.0;Idempotency-Key=k;Prefer=a;Prefer=b;"
                           "X-Forwarded-For="));
    frontend.gateway.answer(200, "",
                            {{"Content-Type", "text/plain"},
                             {"Content-Length", "3"},
                             {"Date", "d"},
                             {"Server", "s"},
                             {"Connection", "close"},
                             {"Gavel-Index", "7"},
                             {"Set-Cookie", "a"},
                             {"Set-Cookie", "b"}});
    CHECK(text_of(answer->response.headers) ==
          "Content-Type=text/plain;Gavel-Index=7;Set-Cookie=a;Set-Cookie=b;");
}

TEST_CASE("a request with an idempotency key may be repeated") {
    Frontend frontend;
    ask(frontend.handler, "POST", "/api/auctions", "{}", {{"Idempotency-Key", "k"}});
    CHECK(frontend.gateway.last().idempotent);
    CHECK(frontend.gateway.last().headers.find("Idempotency-Key") == "k");
}

TEST_CASE("a stream is passed on as a stream") {
    Frontend frontend;
    const auto answer = ask(frontend.handler, "GET", "/api/updates/stream");
    bool opened = false;
    frontend.gateway.answer(
        StreamingResponse([&](const std::shared_ptr<StreamSink>&) { opened = true; }));
    REQUIRE(answer->response.stream);
    answer->response.stream(nullptr);
    CHECK(opened);
    CHECK(answer->header("Content-Type") == "text/event-stream; charset=utf-8");
}

TEST_CASE("an unreachable gateway is 502, a slow one 504") {
    const std::pair<ServiceFailure, int> rows[] = {
        {ServiceFailure::unreachable, 502}, {ServiceFailure::lost, 502},
        {ServiceFailure::timed_out, 504},   {ServiceFailure::overloaded, 503},
        {ServiceFailure::too_large, 502},
    };
    for (const auto& [failure, status] : rows) {
        Frontend frontend;
        const auto answer = ask(frontend.handler, "GET", "/api/auctions");
        frontend.gateway.fail(failure);
        CHECK(answer->status() == status);
        CHECK(answer->body().starts_with(R"({"error":")"));
    }
}

TEST_CASE("a lot's link answers with Open Graph data in which markup is text") {
    Frontend frontend;
    const auto page = ask(frontend.handler, "GET", "/lots/12?from=chat");
    CHECK(frontend.gateway.last().target == "/api/auctions/12?bids=0");
    frontend.gateway.answer(200, R"({"auction":{"id":"12","name":"<b>\"Jug\" & 'lid'</b>",
        "description":"\"><script>","current_bid":62.5,"currency":"GBP",
        "status":"OPEN","highest_bidder":"ann",
        "images":[{"large":"abc","small":"def"}]}})");
    frontend.gateway.fail(ServiceFailure::timed_out);  // the house
    CHECK(page->status() == 200);
    CHECK(page->header("Content-Type") == "text/html; charset=utf-8");
    check_secured(*page, "'self'");
    const std::string name = "&lt;b&gt;&quot;Jug&quot; &amp; &#39;lid&#39;&lt;/b&gt;";
    for (const std::string& part :
         {"<title>" + name + " – Gavel</title>", "\"og:title\" content=\"" + name + "\"",
          std::string(
              R"("og:description" content="Highest bid £62.50 · &quot;&gt;&lt;script&gt;")"),
          std::string(R"("og:url" content="https://x.example/gavel/lots/12")"),
          std::string(R"("og:image" content="https://x.example/gavel/api/images/abc?format=jpeg")"),
          std::string(R"("product:price:amount" content="62.5")"),
          std::string(R"("product:price:currency" content="GBP")"),
          std::string(R"(<base href="../")"), std::string(R"( href="#/auctions/12">)")}) {
        CAPTURE(part);
        CHECK(page->body().find(part) != std::string::npos);
    }
}

TEST_CASE("a browser gets the dashboard at a lot's address while the gateway is away") {
    Frontend frontend;
    const auto page = ask(frontend.handler, "GET", "/lots/9", "", {{"Accept", "text/html,*/*"}});
    frontend.gateway.fail(ServiceFailure::unreachable);
    frontend.gateway.fail(ServiceFailure::unreachable);  // the house
    CHECK(page->status() == 502);
    CHECK(page->body().find(R"(<base href="../")") != std::string::npos);
}

TEST_CASE("the link of an unknown lot is 404 with a link to all lots") {
    Frontend frontend;
    const auto unknown = ask(frontend.handler, "GET", "/lots/9");
    frontend.gateway.answer(404, R"({"error":"auction not found"})");
    frontend.gateway.answer(200, "{}");  // the house
    CHECK(unknown->status() == 404);
    CHECK(unknown->body().find(R"( href="#/auctions">)") != std::string::npos);
    check_secured(*unknown, "'self'");
    CHECK(ask(frontend.handler, "POST", "/lots/9")->status() == 405);
    for (const char* target : {"/lots/", "/lots/x", "/lots/1/2", "/lots/%31", "/lots/-1"}) {
        CAPTURE(target);
        CHECK(ask(frontend.handler, "GET", target)->status() == 404);
    }
    CHECK(frontend.gateway.requests().size() == 2);
}

TEST_CASE("the dashboard's files have security headers") {
    Frontend frontend;
    const auto home = ask(frontend.handler, "GET", "/?utm=1");
    CHECK(home->status() == 200);
    CHECK(home->body() == "<!doctype html>");
    CHECK(home->header("Content-Type") == "text/html; charset=utf-8");
    CHECK(home->header("Cache-Control") == "no-cache");
    check_secured(*home);
    CHECK(ask(frontend.handler, "HEAD", "/app.js")->status() == 200);
    // Not everything that begins with these letters is the gateway's.
    CHECK(ask(frontend.handler, "GET", "/api.js")->body() == "export {};");
    CHECK(ask(frontend.handler, "GET", "/apiary")->status() == 404);
    CHECK(frontend.gateway.requests().empty());
}

TEST_CASE("a client with the current file gets 304") {
    Frontend frontend;
    const auto etag = ask(frontend.handler, "GET", "/app.js")->header("ETag");
    for (const auto& tags : {etag, "W/" + etag, "\"old\", " + etag, std::string("*")}) {
        CAPTURE(tags);
        const auto answer = ask(frontend.handler, "GET", "/app.js", "", {{"If-None-Match", tags}});
        CHECK(answer->status() == 304);
        CHECK(answer->body().empty());
        CHECK(answer->header("ETag") == etag);
        check_secured_as_part(*answer);
        CHECK(answer->header("Content-Security-Policy").empty());
    }
    for (const std::string tags : {"\"old\"", "", "app.js"}) {
        CAPTURE(tags);
        CHECK(ask(frontend.handler, "GET", "/app.js", "", {{"If-None-Match", tags}})->status() ==
              200);
    }
}

TEST_CASE("a file is compressed if the client accepts that, and each form has its own tag") {
    testing::TemporaryDirectory directory;
    const std::string text(10'000, 'x');
    directory.write("index.html", text);
    directory.write("tiny.js", "1;");
    testing::FakeServiceClient gateway;
    const FrontendHandler handler(gateway, directory.path(), "");
    const auto get = [&](const char* target, const std::string& accepted, std::string tag = "") {
        return ask(handler, "GET", target, "",
                   {{"Accept-Encoding", accepted}, {"If-None-Match", std::move(tag)}});
    };
    const auto plain = get("/", "br");
    CHECK(plain->body() == text);
    CHECK(plain->header("Content-Encoding").empty());
    CHECK(plain->header("Vary") == "Accept-Encoding");

    const auto compressed = get("/", "deflate, gzip, br");
    CHECK(compressed->body().size() < 200);
    CHECK(compressed->body().starts_with("\x1f\x8b"));
    CHECK(compressed->header("Content-Encoding") == "gzip");
    CHECK(compressed->header("Vary") == "Accept-Encoding");
    CHECK(compressed->header("ETag") != plain->header("ETag"));
    check_secured(*compressed);

    CHECK(get("/", "gzip", compressed->header("ETag"))->status() == 304);
    CHECK(get("/", "br", compressed->header("ETag"))->status() == 200);
    CHECK(get("/", "gzip;q=0")->body() == text);
    CHECK(get("/tiny.js", "gzip")->body() == "1;");  // it would not become smaller
}

TEST_CASE("an unknown path is 404, another method 405, and both have security headers") {
    Frontend frontend;
    for (const char* target : {"/nothing", "/../index.html", "/%2e%2e/index.html", "*", "",
                               "/index.html%00", "/livez/x"}) {
        CAPTURE(target);
        const auto answer = ask(frontend.handler, "GET", target);
        CHECK(answer->status() == 404);
        CHECK(answer->body() == R"({"error":"not found"})");
        check_secured(*answer);
    }
    CHECK(ask(frontend.handler, "POST", "/nothing")->status() == 404);
    for (const char* target : {"/", "/app.js", "/livez", "/readyz"}) {
        CAPTURE(target);
        const auto answer = ask(frontend.handler, "POST", target, "{}");
        CHECK(answer->status() == 405);
        CHECK(answer->header("Allow") == "GET, HEAD");
        check_secured(*answer);
    }
}

TEST_CASE("the frontend is live by itself, and ready when the gateway is") {
    Frontend frontend;
    const auto live = ask(frontend.handler, "GET", "/livez");
    CHECK(live->body() == R"({"status":"ok"})");
    check_secured(*live);
    CHECK(frontend.gateway.requests().empty());

    const auto ready = ask(frontend.handler, "GET", "/readyz");
    CHECK(frontend.gateway.last().target == "/readyz");
    frontend.gateway.answer(200, "{}");
    CHECK(ready->status() == 200);
    check_secured(*ready);

    const auto not_ready = ask(frontend.handler, "GET", "/readyz");
    frontend.gateway.answer(500, "{}");
    CHECK(not_ready->status() == 503);
    const auto away = ask(frontend.handler, "GET", "/readyz");
    frontend.gateway.fail(ServiceFailure::unreachable);
    CHECK(away->status() == 503);
    check_secured(*away);
}

}  // namespace
}  // namespace gavel::frontend
