#include "services/gateway/gateway_service.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "common/base/json.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "services/auction/auction_service.h"
#include "services/contract/limits.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/feed.h"
#include "tests/support/fake_auction_service.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/test_host.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;
using testing::ask;

// The gateway; the test answers for the services behind it.
struct Gateway {
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<testing::InlineExecutor> host{scheduler, 1'700'000'000'123'456};
    testing::FakeAuctionService auctions;
    testing::FakeServiceClient bidding;
    testing::FakeServiceClient history;
    testing::FakeServiceClient notifier;
    GatewayService service;

    explicit Gateway(AccessMode access = AccessMode::open)
        : service(host, {.auctions = auctions,
                         .bidding = bidding,
                         .history = history,
                         .listed = {{"notifier service", notifier}},
                         .access = access,
                         .public_url = "https://auction.example"}) {
        service.start();
        auctions.feed.answer(204, "");  // the feed is short
        apply(page("L", 2, {testing::created(1, 1, "Lamp", 50), testing::bid(2, 1, "ann", 60)}));
    }
    void apply(const FeedPage& feed_page) {
        auctions.publish(feed_page);
        scheduler.run_ready();
    }
    void lose_feed() {
        auctions.feed.fail(ServiceFailure::unreachable);
        scheduler.advance_ms(500);  // then the gateway asks again
    }
    // The auction service has another log, of which the gateway has no events yet.
    void lose_log() {
        lose_feed();
        auctions.feed.answer(410, "");
        scheduler.advance_ms(500);
        auctions.feed.answer(204, "");
    }
    auto get(const std::string& target, Headers headers = {}) {
        return ask(service, "GET", target, "", std::move(headers));
    }
    auto post(const std::string& target, const std::string& body = "") {
        return ask(service, "POST", target, body);
    }
    // Completes a write with this index.
    void acknowledge(std::uint64_t index) {
        const auto answer = post("/api/auctions/1/close");
        auctions.answer(200, "{}", {{"Gavel-Index", std::to_string(index)}});
        REQUIRE(answer->header("Gavel-Index") == std::to_string(index));
    }
};

TEST_CASE("a write with If-Match gets 503 until the gateway knows the log") {
    Gateway g;
    const Headers seen{{"If-Match", "\"L-2\""}};
    g.lose_log();
    const auto early = ask(g.service, "POST", "/api/auctions/1/close", "", seen);
    CHECK(early->status() == 503);
    CHECK(early->header("Retry-After") == "1");
    g.apply(page("L", 2, {testing::created(1, 1, "Lamp", 50), testing::bid(2, 1, "ann", 60)}));
    const auto later = ask(g.service, "POST", "/api/auctions/1/close", "", seen);
    CHECK_FALSE(later->arrived);
    CHECK(g.auctions.last().headers.find(unchanged_since_header) == "2");
}

TEST_CASE(
    "notices are read from the notifier, which must include all that this gateway has shown") {
    Gateway g;
    const auto answer = g.get("/api/notifications?auction_id=1&limit=5");
    CHECK(g.notifier.last().target == "/notifications?min_index=2&auction_id=1&limit=5");
    g.notifier.answer(200, R"({"notifications":[],"next":null})", {{"Gavel-Index", "2"}});
    CHECK(answer->status() == 200);
    CHECK(answer->body() == R"({"notifications":[],"next":null})");
    CHECK(answer->header("Gavel-Index") == "2");
    g.acknowledge(9);
    const auto later = g.get("/api/notifications");
    CHECK(g.notifier.last().target == "/notifications?min_index=9");
    g.notifier.fail(ServiceFailure::unreachable);
    CHECK(later->status() == 503);
}

TEST_CASE("an event whose payload looks like the end of a page makes no link") {
    Gateway g;
    const auto answer = g.get("/api/history");
    g.history.answer(200, R"({"events":[{"payload":{"lots":[],"next":7},"timestamp":1.5}]})");
    CHECK(answer->status() == 200);
    CHECK(answer->header("Link") == "");
}

TEST_CASE("the link to the next page comes from the page's own member, wherever it stands") {
    Gateway g;
    const auto link_for = [&g](const char* body) {
        const auto answer = g.get("/api/notifications?after=1&limit=2");
        g.notifier.answer(200, body);
        CHECK(answer->body() == body);
        CHECK(answer->header("Gavel-Next") == "");
        return answer->header("Link");
    };
    const std::string link = R"(</api/notifications?limit=2&after=9>; rel="next")";
    CHECK(link_for(R"({"notifications":[],"next":9})") == link);
    CHECK(link_for(R"({"next":"9","notifications":[]})") == link);
    CHECK(link_for(R"({"notifications":[{"lots":[],"next":7}],"next":9})") == link);
    CHECK(link_for(R"({"notifications":[{"lots":[],"next":7}],"next":null})") == "");
    CHECK(link_for(R"({"notifications":[],"next":9)") == "");
}

TEST_CASE("the header of a service names the next page, or the last one") {
    Gateway g;
    for (const std::string next : {"9", ""}) {
        const auto answer = g.get("/api/notifications");
        g.notifier.answer(200, R"({"notifications":[],"next":7})", {{"Gavel-Next", next}});
        CHECK(answer->header("Link") ==
              (next.empty() ? "" : R"(</api/notifications?after=9>; rel="next")"));
        CHECK_FALSE(answer->response.headers.find("Gavel-Next"));
    }
    CHECK(g.get("/api/notifications?min_index=x")->status() == 400);
}

TEST_CASE("a refused bid has the price and the end for clients that take problem details") {
    Gateway g;
    const auto answer_for = [&g](const std::string& refusal) {
        const auto answer =
            ask(g.service, "POST", "/api/auctions/1/bid", R"({"bidder":"bob","amount":5})",
                {{"Accept", "application/problem+json"}});
        g.bidding.answer(409, refusal);
        return answer->body();
    };
    const json auction = parse_json(g.get("/api/auctions/1")->body())["auction"];
    const json added{{"current_bid", 60}, {"closing_time", auction["closing_time"]}};
    for (const char* refusal : {too_low_body, "{}", "{\"error\": \"a \\\"}\"}\n"}) {
        json expected = parse_json(refusal);
        expected.update(added);
        CHECK(try_parse_json(answer_for(refusal)) == expected);
    }
    CHECK(answer_for("no JSON}") == "no JSON}");
}

TEST_CASE("only the format of an auction decides whether its bids are hidden") {
    const auto hides_bids = [](const char* rules) {
        Event created = testing::created(1, 1, "Lamp", 50);
        created.rules = rules;
        read_facts(created);
        return AuctionDocument(created).hides_bids();
    };
    CHECK(hides_bids(R"("format":"vickrey")"));
    CHECK(hides_bids(R"("currency":"EUR", "format": "sealed_first_price")"));
    CHECK_FALSE(hides_bids(R"("format":"english","seller":"\"format\":\"vickrey\"")"));
    CHECK_FALSE(hides_bids(R"("format":"english","before":{"format":"vickrey"})"));
}

TEST_CASE("reads are answered from the view, with the index that they include") {
    Gateway g;
    auto answer = g.get("/api/auctions");
    CHECK(answer->status() == 200);
    CHECK(answer->header("Gavel-Index") == "2");
    CHECK(parse_json(answer->body())["auctions"][0]["bids"].size() == 1);
    answer = g.get("/api/auctions/1/");
    CHECK(parse_json(answer->body())["auction"]["current_bid"] == 60);
    const Headers minimal = {{"Prefer", "return=minimal"}};
    CHECK_FALSE(
        parse_json(g.get("/api/auctions", minimal)->body())["auctions"][0].contains("bids"));
    CHECK_FALSE(parse_json(g.get("/api/auctions/1", minimal)->body())["auction"].contains("bids"));
    for (const auto* id : {"2", "x", "01", "-1", "99999999999999999999999"}) {
        answer = g.get(std::string("/api/auctions/") + id);
        CHECK(answer->status() == 404);
        CHECK(answer->body() == R"({"error":"auction not found"})");
    }
}

TEST_CASE("a sample of the activity has the bids and their durations since the one before") {
    Gateway g;
    const auto samples = [&g] { return parse_json(g.get("/api/activity")->body())["samples"]; };
    CHECK(samples().empty());  // it is not known when the bids until now were made
    g.scheduler.advance_ms(limits::activity_start_ms);
    const auto answer = g.post("/api/auctions/1/bid", R"({"bidder":"bob","amount":70})");
    g.scheduler.advance_ms(30);
    g.bidding.answer(200, "{}");
    CHECK(answer->status() == 200);
    g.apply(page("L", 3, {testing::bid(3, 1, "bob", 70)}));
    const json growing = samples()[0];
    CHECK(growing["seconds"] == 0.03);
    CHECK(growing["bids"] == 1);
    CHECK(growing["median_ms"].get<double>() > 20);
    CHECK(growing["median_ms"].get<double>() < 60);
    g.scheduler.advance_ms(limits::activity_sample_ms);
    CHECK(samples().size() == 2);
    CHECK(samples()[0]["bids"] == 1);
    CHECK(samples()[1]["bids"] == 0);
    CHECK(samples()[1]["median_ms"].is_null());
    for (std::size_t i = 0; i < limits::activity_samples; ++i) {
        g.scheduler.advance_ms(limits::activity_sample_ms);
    }
    CHECK(samples().size() == limits::activity_samples + 1);
}

TEST_CASE("the activity does not reveal bids on sealed auctions") {
    Gateway g;
    Event sealed = testing::created(3, 2, "Vase", 50);
    sealed.rules = R"("format":"vickrey")";
    read_facts(sealed);
    g.scheduler.advance_ms(limits::activity_start_ms);
    g.apply(page("L", 3, {sealed}));
    const auto before = g.get("/api/activity")->body();
    const auto answer = g.post("/api/auctions/2/bid", R"({"bidder":"bob","amount":70})");
    g.bidding.answer(200, "{}");
    CHECK(answer->status() == 200);
    CHECK(g.get("/api/activity")->body() == before);
}

constexpr std::size_t most_codes = 100;  // in a request

TEST_CASE("many QR codes are rendered in pieces, so that bids need not wait") {
    Gateway g;
    std::string many = "/";
    for (std::size_t i = 1; i < most_codes; ++i) many += ",/";
    const auto answer = g.get("/api/codes?paths=" + many);
    REQUIRE(answer->response.stream);
    const auto sink = std::make_shared<FakeSink>();
    answer->response.stream(sink);
    g.scheduler.run_ready();
    CHECK(parse_json(sink->text())["codes"].size() == most_codes);
}

TEST_CASE("QR codes lead to the dashboard only") {
    Gateway g;
    const json codes = parse_json(g.get("/api/codes?paths=/lots/1,/")->body())["codes"];
    CHECK(codes[0]["link"] == "https://auction.example/lots/1");
    CHECK(codes[1]["link"] == "https://auction.example/");
    CHECK(codes[0]["qr"].size() == codes[0]["qr"][0].get<std::string>().size());
    for (const std::string paths : {"", ".evil.example/", "/a,,/b", "/a,"}) {
        CHECK(g.get("/api/codes?paths=" + paths)->status() == 400);
    }
    std::string many = "/";
    for (std::size_t i = 0; i < most_codes; ++i) many += ",/";
    CHECK(g.get("/api/codes?paths=" + many)->status() == 400);
}

TEST_CASE("a lean read has bid_count instead of bids") {
    Gateway g;
    const Headers minimal = {{"Prefer", "return=minimal"}};
    const json full = parse_json(g.get("/api/auctions/1?bids=1", minimal)->body())["auction"];
    CHECK(full["bids"].size() == 1);
    json lean = full;
    lean.erase("bids");
    lean["bid_count"] = 1;
    lean["lot"] = 1;
    for (const auto& answer :
         {g.get("/api/auctions/1?bids=0"), g.get("/api/auctions/1", minimal)}) {
        CHECK(parse_json(answer->body())["auction"] == lean);
    }
    for (const auto& answer : {g.get("/api/auctions?bids=0"), g.get("/api/auctions", minimal)}) {
        CHECK(parse_json(answer->body())["auctions"] == json::array({lean}));
    }
    for (const auto* target :
         {"/api/auctions?bids=no", "/api/auctions/1?bids=", "/api/auctions?bids=2"}) {
        const auto refused = g.get(target);
        CHECK(refused->status() == 400);
        CHECK(refused->body() == R"({"error":"bids must be 0 or 1"})");
    }
}

TEST_CASE("a read with the current ETag gets 304 until something changes") {
    Gateway g;
    for (const auto* target :
         {"/api/auctions", "/api/auctions/1", "/api/auctions?limit=1&bids=0"}) {
        CAPTURE(target);
        const auto first = g.get(target);
        const std::string etag = first->header("ETag");
        CHECK(first->status() == 200);
        CHECK(etag.starts_with("\"L-"));
        CHECK(first->header("Cache-Control") == "no-cache");
        for (const auto& known : {etag, "W/" + etag, "\"x\", " + etag, std::string("*")}) {
            const auto again = g.get(target, {{"If-None-Match", known}});
            CHECK(again->status() == 304);
            CHECK(again->body().empty());
            CHECK(again->header("ETag") == etag);
            CHECK(again->header("Gavel-Index") == first->header("Gavel-Index"));
        }
        CHECK(g.get(target, {{"If-None-Match", "\"L-0.0\""}})->status() == 200);
    }
    const std::string etag = g.get("/api/auctions/1")->header("ETag");
    const std::string list_etag = g.get("/api/auctions")->header("ETag");
    CHECK(g.get("/api/auctions/1?bids=0")->header("ETag") != etag);
    g.apply(page("L", 3, {testing::created(3, 2, "Desk", 5)}));
    CHECK(g.get("/api/auctions/1", {{"If-None-Match", etag}})->status() == 304);
    CHECK(g.get("/api/auctions", {{"If-None-Match", list_etag}})->status() == 200);
    g.apply(page("L", 4, {testing::bid(4, 1, "bob", 70)}));
    CHECK(g.get("/api/auctions/1", {{"If-None-Match", etag}})->status() == 200);
}

TEST_CASE("the status has the clock, the metrics of the stream, the log index and the services") {
    Gateway g;
    const auto sink = std::make_shared<FakeSink>();
    g.get("/api/updates/stream")->response.stream(sink);
    g.scheduler.advance_ms(61'500);
    g.auctions.answer(200, "{}");  // to the gateway, which watches whether bidding is possible
    const auto answer = g.get("/api/status");
    const auto meanwhile = g.get("/api/status");
    CHECK_FALSE(answer->arrived);
    g.scheduler.advance_ms(12);
    CHECK(g.auctions.last().target == "/readyz");
    for (testing::FakeServiceClient* service :
         {static_cast<testing::FakeServiceClient*>(&g.auctions), &g.bidding, &g.notifier}) {
        service->answer(200, "{}");
    }
    CHECK_FALSE(answer->arrived);
    g.history.answer(503, "{}");
    REQUIRE(answer->status() == 200);
    CHECK(meanwhile->body() == answer->body());
    CHECK(answer->body().starts_with(R"({"time":1700000061.635,"uptime_seconds":61,)"));
    const json status = parse_json(answer->body());
    CHECK(status["stream"]["subscribers"] == 1);
    CHECK(status["stream"]["max_subscribers"] == limits::max_subscribers);
    CHECK(status["stream"]["delivered_bytes"] == sink->text().size());
    CHECK(status["stream"]["delivered_events"] == 1);
    CHECK(status["stream"]["queued_bytes"] == 0);
    CHECK(status["events_total"] == 2);
    CHECK(status["index"] == 2);
    CHECK(status["services"] ==
          parse_json(R"([{"name":"auction service","healthy":true,"latency_ms":12.0},
                          {"name":"bidding service","healthy":true,"latency_ms":12.0},
                          {"name":"history service","healthy":false,"latency_ms":12.0},
                          {"name":"notifier service","healthy":true,"latency_ms":12.0}])"));
}

TEST_CASE("the services are asked at most once a second") {
    Gateway g;
    const auto answer_for_others = [&g] {
        g.bidding.answer(200, "{}");
        g.notifier.answer(200, "{}");
    };
    static_cast<void>(g.get("/api/status"));
    g.auctions.answer(200, "{}");
    g.history.fail(ServiceFailure::timed_out);
    answer_for_others();
    g.scheduler.advance_ms(limits::probe_keep_ms - 1);
    CHECK(parse_json(g.get("/api/status")->body())["services"][2]["healthy"] == false);
    CHECK(g.auctions.requests().size() == 1);
    g.scheduler.advance_ms(1);
    const auto again = g.get("/api/status");
    CHECK(g.auctions.requests().size() == 2);
    g.auctions.fail(ServiceFailure::unreachable);
    g.history.answer(200, "{}");
    answer_for_others();
    CHECK(parse_json(again->body())["services"][0]["healthy"] == false);
    CHECK(parse_json(again->body())["services"][2]["healthy"] == true);
}

TEST_CASE("a read waits for the gateway's own writes, and gets 503 after a second") {
    Gateway g;
    g.acknowledge(5);
    const auto in_time = g.get("/api/auctions");
    const auto too_late = g.get("/api/auctions/1?min_index=9");
    CHECK_FALSE(in_time->arrived);
    g.scheduler.advance_ms(limits::read_wait_ms - 1);
    g.apply(page("L", 5, {testing::bid(5, 1, "bob", 70)}));
    CHECK(in_time->status() == 200);
    CHECK(parse_json(in_time->body())["auctions"][0]["current_bid"] == 70);
    CHECK_FALSE(too_late->arrived);
    g.scheduler.advance_ms(1);
    CHECK(too_late->status() == 503);
    CHECK(too_late->header("Retry-After") == "1");
    CHECK(g.get("/api/auctions?min_index=x")->status() == 400);
    CHECK(g.get("/api/auctions?min_index=-1")->status() == 400);
}

TEST_CASE("reads wait until the view has caught up") {
    Gateway g;
    g.lose_log();
    const auto answer = g.get("/api/auctions");
    CHECK_FALSE(answer->arrived);
    g.apply(page("M", 0, {}));
    CHECK(answer->body() == R"({"auctions":[]})");
}

TEST_CASE("history is read from its service, which must include all acknowledged writes") {
    Gateway g;
    g.acknowledge(5);
    auto answer = g.get("/api/history?limit=3&min_index=2&auction_id=%37");
    CHECK(g.history.last().target == "/events?min_index=5&limit=3&min_index=2&auction_id=%37");
    CHECK(g.history.last().idempotent);
    g.history.answer(200, "{events}", {{"Gavel-Index", "5"}, {"Gavel-Truncated", "true"}});
    CHECK(answer->body() == "{events}");
    CHECK(answer->header("Gavel-Truncated") == "true");
    answer = g.get("/api/history?min_index=9");
    CHECK(g.history.last().target.starts_with("/events?min_index=9&"));
    g.history.fail(ServiceFailure::unreachable);
    CHECK(answer->status() == 503);
}

TEST_CASE("invalid requests are refused and not passed on") {
    Gateway g;
    struct Row {
        const char* target;
        const char* body;
        int status;
        const char* error;
    };
    const Row rows[] = {
        {"/api/auctions", "{not json", 400, "request body is not valid JSON"},
        {"/api/auctions", "[]", 400, "request body must be a JSON object"},
        {"/api/auctions", R"({"duration_seconds":"soon"})", 400,
         "duration_seconds must be an integer"},
        {"/api/auctions", R"({"name":["x"],"starting_bid":5})", 400, "name must be text"},
        {"/api/auctions", R"({"name":"x","starting_bid":"5"})", 400,
         "starting_bid must be a number"},
        {"/api/auctions", R"({"name":"x","starting_bid":5,"description":5})", 400,
         "description must be text"},
        {"/api/auctions/1/bid", R"({"amount":5})", 400, "bidder is required"},
        {"/api/auctions/x/bid", R"({"amount":5})", 400, "bidder is required"},
        {"/api/auctions/x/bid", R"({"bidder":"a","amount":5})", 404, "auction not found"},
        {"/api/auctions/1/bid", R"({"bidder":"a","amount":"lots"})", 400, "amount must be numeric"},
        {"/api/auctions/1/bid", R"({"bidder":"a","amount":"nan"})", 400, "amount must be numeric"},
        {"/api/auctions/1/bid", R"({"bidder":"a","amount":1e400})", 400,
         "request body is not valid JSON"},
        {"/api/auctions/1/bid", R"({"bidder":"a","amount":0.00001})", 400,
         "amount has more than four decimals"},
        {"/api/auctions/x/close", "", 404, "auction not found"},
        {"/api/auctions/1/bids/bulk", R"({"bids":{}})", 400, "bids must be a non-empty list"},
        {"/api/nope", "", 404, "not found"},
        {"/", "", 404, "not found: this port's API is described at /docs"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.target);
        CAPTURE(row.body);
        const auto answer = g.post(row.target, row.body);
        CHECK(answer->status() == row.status);
        CHECK(answer->body() == R"({"error":")" + std::string(row.error) + R"("})");
    }
    for (const char* accept : {"application/json", "application/problem+json"}) {
        const auto answer =
            ask(g.service, "POST", "/api/auctions/1/bid", R"({"bidder":"a","amount":5})",
                {{"Accept", accept}, {"Idempotency-Key", ""}});
        CHECK(answer->status() == 400);
    }
    CHECK(g.auctions.requests().empty());
    CHECK(g.bidding.requests().empty());
    for (const auto* method : {"PUT", "DELETE", "PATCH"}) {
        const auto answer = ask(g.service, method, "/api/auctions");
        CHECK(answer->status() == 405);
        CHECK(answer->header("Allow") == "POST, GET, HEAD");
    }
}

TEST_CASE("bulk bids with an invalid auction id are passed on, to be refused one by one") {
    Gateway g;
    g.post("/api/auctions/nope/bids/bulk", R"({"bids":[1]})");
    CHECK(g.bidding.last().target == "/auctions/0/bids/bulk");
    CHECK(g.bidding.last().body == R"({"bids":[1]})");
}

TEST_CASE("a stream resumes after Last-Event-ID, or else after ?last_event_id=") {
    Gateway g;
    const auto frames_for = [&](const std::string& query, Headers headers) {
        const auto answer = g.get("/api/updates/stream" + query, std::move(headers));
        REQUIRE(answer->status() == 200);
        REQUIRE(answer->response.stream);
        CHECK(answer->header("Content-Type").starts_with("text/event-stream"));
        CHECK(answer->header("Cache-Control").starts_with("no-cache"));
        const auto sink = std::make_shared<FakeSink>();
        answer->response.stream(sink);
        return sink->frames();
    };
    CHECK(frames_for("", {}).at(0).event == "snapshot");
    CHECK(frames_for("?last_event_id=L-1.1", {}).at(0).id == "L-2.0");
    CHECK(frames_for("", {{"Last-Event-ID", "L-2.0"}}).at(0).id == "L-2.1");
    CHECK(frames_for("?last_event_id=L-1.1", {{"Last-Event-ID", "L-2.0"}}).at(0).id == "L-2.1");
    CHECK(frames_for("", {{"Last-Event-ID", "nonsense"}}).at(0).event == "snapshot");
    CHECK(frames_for("?auction_id=9", {}).at(0).data.starts_with(R"({"auctions":[],"events":[],)"));
    CHECK(frames_for("?lean=1", {}).at(0).data.find(R"("bid_count":1)") != std::string::npos);
}

TEST_CASE("a stream with an invalid auction, or before the view has caught up, is refused") {
    Gateway g;
    CHECK(g.get("/api/updates/stream?auction_id=x")->status() == 400);
    g.lose_log();
    const auto answer = g.get("/api/updates/stream");
    CHECK(answer->status() == 503);
    CHECK_FALSE(answer->header("Retry-After").empty());
}

// The event stream of a caller with this account (0: unknown) and secret ("": none).
struct Stream {
    std::shared_ptr<FakeSink> sink = std::make_shared<FakeSink>();

    Stream(Gateway& g, const std::string& secret, int account, const std::string& address) {
        Headers headers;
        if (!secret.empty()) headers.set("Authorization", "Bearer gavel_" + secret);
        JSONRequest request("GET", "/api/updates/stream", "", std::move(headers));
        request.set_client(address);
        const auto answer = ask(g.service, std::move(request));
        if (account != 0) {
            g.auctions.answer(200, R"({"account":)" + std::to_string(account) +
                                       R"(,"role":"bidder","state":"active","limit":null,)"
                                       R"("committed":0})");
        } else if (!secret.empty()) {
            g.auctions.fail(ServiceFailure::unreachable);
        }
        if (answer->response.stream) {
            answer->response.stream(sink);
        } else {
            CHECK(answer->status() == 503);
            CHECK(answer->header("Retry-After") == "30");
        }
    }
    bool is_open() const { return !sink->pieces.empty(); }
};

TEST_CASE("with accounts, an account has six streams, and an address a thousand") {
    Gateway g(AccessMode::accounts);
    std::vector<Stream> streams;
    for (std::size_t i = 0; i < limits::max_streams_of_account; ++i) {
        streams.emplace_back(g, std::to_string(i), 42, "192.0.2." + std::to_string(i));
        CHECK(streams.back().is_open());
    }
    CHECK_FALSE(Stream(g, "x", 42, "192.0.2.7").is_open());
    streams.back().sink->leave();
    CHECK(Stream(g, "x", 42, "192.0.2.7").is_open());
    CHECK(Stream(g, "y", 57, "192.0.2.7").is_open());
    // Without an answer of the auction service, only the address counts.
    for (std::size_t i = 0; i < limits::max_streams_of_address; ++i) {
        REQUIRE(Stream(g, i % 100 == 0 ? "y" : "", 0, "192.0.2.8").is_open());
    }
    CHECK_FALSE(Stream(g, "", 0, "192.0.2.8").is_open());
    CHECK(Stream(g, "", 0, "192.0.2.9").is_open());
}

TEST_CASE("signed-in guests behind one address do not use up each other's streams") {
    Gateway g(AccessMode::accounts);
    std::vector<Stream> streams;
    const std::string hall = "192.0.2.8";
    for (std::size_t i = 0; i < 2 * limits::max_streams_of_address; ++i) {
        streams.emplace_back(g, std::to_string(i), 1 + (i % 499), hall);
        REQUIRE(streams.back().is_open());
    }
    for (std::size_t i = 0; i < limits::max_streams_of_address; ++i) {
        REQUIRE(Stream(g, "", 0, hall).is_open());
    }
    CHECK_FALSE(Stream(g, "", 0, hall).is_open());
    CHECK(Stream(g, "late", 500, hall).is_open());
}

TEST_CASE("a request with a credential can leave out the bidder") {
    Gateway g;
    const Headers token{{"Authorization", "Bearer gavel_x"}};
    ask(g.service, "POST", "/api/auctions/1/bid", R"({"amount":60})", token);
    CHECK(g.bidding.last().body == R"({"amount":60.0})");
    CHECK(g.bidding.last().caller.has_credential());
    ask(g.service, "POST", "/api/auctions/1/bid", R"({"max_amount":60,"bidder":null})", token);
    CHECK(g.bidding.last().body == R"({"max_amount":60.0})");
    for (const char* action : {"buy_now", "retract"}) {
        ask(g.service, "POST", std::string("/api/auctions/1/") + action, "", token);
        CHECK(g.auctions.last().target == std::string("/auctions/1/") + action);
        CHECK(g.auctions.last().body == "{}");
    }
    ask(g.service, "POST", "/auction.AuctionGateway/Execute",
        R"({"command":"place_bid","auction":{"id":"1"},"bid_amount":60})", token);
    CHECK(g.bidding.last().body == R"({"amount":60.0})");
}

TEST_CASE("operators' routes ask the auction service for the caller's role") {
    struct Row {
        const char* answer;
        int status;
        const char* code;
    };
    const Row rows[] = {
        {R"({"account":7,"role":"bidder","state":"active","limit":0.0,"committed":0.0})", 403,
         "forbidden"},
        {R"({"account":7,"role":"operator","state":"suspended","limit":null,"committed":0.0})", 403,
         "suspended"},
        {R"({"account":7,"role":"operator","state":"active","limit":null,"committed":0.0})", 0, ""},
    };
    for (const auto& row : rows) {
        for (const auto& [path, body] : {std::pair<std::string, const char*>(
                                             "/api/webhooks", R"({"url":"http://127.0.0.1/"})"),
                                         {"/api/webhooks/1/test", "{}"},
                                         {"/api/auctions/1/cancel", "{}"},
                                         {"/api/auctions/extend", R"({"seconds":5})"}}) {
            CAPTURE(path);
            Gateway g;
            CHECK(g.post(path)->status() == 401);
            const auto answer =
                ask(g.service, "POST", path, body, {{"Authorization", "Bearer gavel_x"}});
            CHECK(g.auctions.last().target.starts_with("/caller"));
            g.auctions.answer(200, row.answer, {{account_header, "7"}});
            CHECK(answer->status() == row.status);
            CHECK(answer->header("Gavel-Error") == row.code);
            const bool is_sent = g.notifier.waiting() + g.auctions.waiting() == 1;
            CHECK(is_sent == (row.status == 0));
        }
    }
}

TEST_CASE("the gateway is always live, and ready while it follows the feed") {
    Gateway g;
    CHECK(g.get("/livez")->status() == 200);
    CHECK(g.get("/readyz")->body() == R"({"index":2,"status":"ready"})");
    g.lose_feed();
    CHECK(g.get("/readyz")->status() == 503);
    g.lose_log();
    g.auctions.feed.answer(200, R"({"log_id":"M","index":1,"head":9,"events":[]})");
    CHECK(g.get("/readyz")->status() == 503);
    CHECK(g.get("/livez")->status() == 200);
}

// Sends to a client that can be replaced.
class SwitchedClient : public ServiceClient {
  public:
    void send(ServiceRequest request, Callback callback) override {
        target->send(std::move(request), std::move(callback));
    }
    ServiceClient* target = nullptr;
};

TEST_CASE("after the auction service returns with another log, reads do not wait for old indexes") {
    testing::ManualScheduler scheduler;
    testing::TestHost host(scheduler);
    const auto service = [&] { return std::make_unique<auction::AuctionService>(host); };
    auto first = service();
    InProcessServiceClient first_client(scheduler, first->handler());
    SwitchedClient auctions;
    auctions.target = &first_client;
    testing::FakeServiceClient history;
    GatewayService gateway(host, {auctions, auctions, history});
    gateway.start();
    scheduler.advance_ms(1);
    for (int i = 0; i < 5; ++i) {
        const auto created =
            ask(gateway, "POST", "/api/auctions", R"({"name":"Lamp","starting_bid":50})");
        scheduler.run_ready();
        CHECK(created->status() == 201);
    }
    CHECK(ask(gateway, "GET", "/api/auctions")->status() == 200);

    const auto second = service();
    InProcessServiceClient second_client(scheduler, second->handler());
    auctions.target = &second_client;
    first = nullptr;
    scheduler.advance_ms(30'000);
    const auto list = ask(gateway, "GET", "/api/auctions");
    REQUIRE(list->arrived);
    CHECK(list->body() == R"({"auctions":[]})");
    ask(gateway, "GET", "/api/history");
    CHECK(history.last().target == "/events?min_index=0");
}

TEST_CASE("answers that arrive after the gateway was destroyed do not touch it") {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler, 1'700'000'000'123'456};
    testing::FakeServiceClient auctions;
    testing::FakeServiceClient bidding;
    testing::FakeServiceClient history;
    auto gateway =
        std::make_unique<GatewayService>(host, GatewayService::Clients{auctions, bidding, history});
    gateway->start();
    const auto bid = ask(*gateway, "POST", "/api/auctions/1/bid", R"({"bidder":"a","amount":5})");
    const auto read = ask(*gateway, "GET", "/api/history");
    const auto waiting = ask(*gateway, "GET", "/api/auctions");
    gateway = nullptr;
    bidding.answer(200, "{}", {{"Gavel-Index", "5"}});
    history.answer(200, "{}");
    auctions.answer(200, "{}");
    scheduler.advance_ms(60'000);
    CHECK(bid->status() == 200);
    CHECK(read->status() == 500);  // its task has ended with the gateway
    CHECK(waiting->status() == 500);
}

}  // namespace
}  // namespace gavel::gateway
