#include "common/http/compression.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "common/http/piece_stream.h"
#include "common/limits.h"
#include "tests/support/gunzip.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/slow_sink.h"

namespace gavel {
namespace {

using testing::gunzip;

TEST_CASE("gzip is for clients that accept it, and do not prefer uncompressed bytes") {
    struct Row {
        const char* accepted;
        bool expected;
    };
    const Row rows[] = {
        {"gzip", true},
        {"deflate, GZIP ; q=0.5, br", true},
        {"*", true},
        {"br, *;q=0.1", true},
        {"identity;q=0.5, gzip", true},
        {"", false},
        {"br", false},
        {"gzip;q=0", false},
        {"gzip;q=0.000, *", false},
        {"*;q=0", false},
        {"gzip;q=much", false},
        {"identity, gzip;q=0.5", false},
    };
    for (const auto& row : rows) {
        CAPTURE(row.accepted);
        CHECK(accepts_gzip({{"Accept-Encoding", row.accepted}}) == row.expected);
    }
    CHECK_FALSE(accepts_gzip({}));
    CHECK(accepts_gzip({{"Accept-Encoding", "br"}, {"accept-encoding", "gzip"}}));
}

TEST_CASE("streams can share their parts, and each part can be read when it arrives") {
    const std::string long_text(200'000, 'x');
    std::string stream(gzip_head);
    std::string text;
    for (const auto& part : {std::string("retry: 1\n"), long_text, std::string("data: 1\n")}) {
        for (const Effort effort : {Effort::none, Effort::fast}) {
            stream += gzip_part(part, effort);
            text += part;
            CHECK(gunzip(stream) == text);
        }
    }
    CHECK(gzip_part(long_text, Effort::fast).size() < 2'000);
    CHECK(gzip_part("data: 1\n", Effort::none).size() == 18);
    CHECK(gzip_part("data: 1\n\n", Effort::none).ends_with(gzip_event_end));
}

// One exchange with a handler.
struct Exchange {
    testing::ManualScheduler scheduler;
    testing::ManualExecutor thread;
    ResponseCompression compression{scheduler, thread};
    JSONRequest request;  // as the handler sees it

    testing::RecordedAnswer answer(const Headers& headers, Response response,
                                   const std::string& method = "GET") {
        request = JSONRequest(method, "/list", "", headers);
        const auto answer = std::make_shared<testing::RecordedAnswer>();
        const Responder respond =
            compression.responder_for(request, Responder([answer](Response delivered) {
                                          answer->arrived = true;
                                          answer->response = std::move(delivered);
                                      }));
        respond(std::move(response));
        thread.run_all();
        scheduler.run_ready();
        CHECK(answer->arrived);
        return *answer;
    }
};

const Headers accepts{{"Accept-Encoding", "gzip"}};

Response with_tag(std::string body, int status = 200) {
    Response response = JSONResponse::rendered(status, std::move(body));
    response.headers.set("ETag", "\"7\"");
    return response;
}

TEST_CASE("a long answer to a read is compressed, and has an ETag of its own") {
    Exchange exchange;
    const std::string body(limits::min_gzip_bytes, '7');
    for (const char* method : {"GET", "HEAD"}) {
        const auto answer = exchange.answer(accepts, with_tag(body), method);
        CHECK(gunzip(answer.body()) == body);
        CHECK(answer.body().size() < 100);
        CHECK(answer.header("Content-Encoding") == "gzip");
        CHECK(answer.header("ETag") == "\"7-gzip\"");
        CHECK(answer.header("Vary") == "Accept-Encoding");
    }
}

TEST_CASE("all other answers stay as they are") {
    Exchange exchange;
    const std::string body(limits::min_gzip_bytes, '7');
    const auto check = [&](const testing::RecordedAnswer& answer, std::string_view expected) {
        CHECK(answer.body() == expected);
        CHECK(answer.header("ETag") == "\"7\"");
    };
    check(exchange.answer({}, with_tag(body)), body);
    check(exchange.answer(accepts, with_tag(body), "POST"), body);
    check(exchange.answer(accepts, with_tag(body, 404)), body);
    check(exchange.answer(accepts, with_tag(body.substr(1))), body.substr(1));
    Response coded = with_tag(body);
    coded.headers.set("Content-Encoding", "br");
    const auto passed_on = exchange.answer(accepts, coded);
    check(passed_on, body);
    CHECK(passed_on.header("Content-Encoding") == "br");
    const StreamingResponse events([](const auto&) {});
    CHECK(exchange.answer(accepts, events).header("Content-Encoding").empty());
}

TEST_CASE("handlers see the ETags of uncompressed answers") {
    Exchange exchange;
    const Headers known{{"If-None-Match", R"("6-gzip", "7-gzip", "8")"}};
    const auto current = exchange.answer(known, with_tag("", 304));
    CHECK(exchange.request.header("If-None-Match") == R"("6", "7", "8")");
    CHECK(current.header("ETag") == "\"7-gzip\"");
    CHECK(exchange.answer({{"If-None-Match", "\"7\""}}, with_tag("", 304)).header("ETag") ==
          "\"7\"");
    exchange.answer({{"If-Match", "\"7-gzip\""}}, with_tag("{}"), "POST");
    CHECK(exchange.request.header("If-Match") == "\"7\"");
}

TEST_CASE("an answer in pieces is compressed as its reader takes it") {
    Exchange exchange;
    int rendered = 0;
    const auto next = [&rendered](std::string& out) {
        out.append(1'000, static_cast<char>('a' + rendered));
        return ++rendered == 4 ? Piece::last : Piece::more;
    };
    const auto answer =
        exchange.answer(accepts, response_in_pieces(exchange.scheduler, "application/json", next));
    CHECK(answer.header("Content-Encoding") == "gzip");
    REQUIRE(answer.response.stream);
    const auto sink = std::make_shared<testing::SlowSink>();
    answer.response.stream(sink);
    std::string bytes;
    for (int taken = 1; !sink->closed; ++taken) {
        exchange.scheduler.run_ready();
        exchange.thread.run_all();
        exchange.scheduler.run_ready();
        CHECK(rendered <= taken);
        bytes += sink->take();
        REQUIRE(taken < 10);
    }
    bytes += sink->take();
    CHECK_FALSE(sink->broken_off);
    const std::string text = gunzip(bytes);
    CHECK(text.size() == 4'000);
    CHECK(text.ends_with("dd"));
}

TEST_CASE("a compressed answer is broken off when its rest is lost, and ends with its reader") {
    Exchange exchange;
    int rendered = 0;
    const auto next = [&rendered](std::string& out) {
        out += "x";
        return ++rendered == 2 ? Piece::lost : Piece::more;
    };
    const auto begin = [&] {
        rendered = 0;
        return exchange.answer(accepts,
                               response_in_pieces(exchange.scheduler, "application/json", next));
    };
    const auto sink = std::make_shared<testing::SlowSink>();
    begin().response.stream(sink);
    exchange.thread.run_all();
    exchange.scheduler.run_ready();
    sink->take();
    exchange.scheduler.run_ready();
    CHECK(sink->broken_off);

    const auto gone = std::make_shared<testing::SlowSink>();
    begin().response.stream(gone);
    gone->leave();
    exchange.thread.run_all();
    exchange.scheduler.run_ready();
    CHECK(rendered == 1);
}

}  // namespace
}  // namespace gavel
