#include "common/http/client/batching.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/http/routing/route_metrics.h"
#include "common/limits.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"

namespace gavel {
namespace {

using Texts = std::vector<std::string>;

class Service : public JSONRequestHandler {
  public:
    Service() : JSONRequestHandler("service") {
        route("POST", "/echo", internal(AnsweredBy::receiver), &Service::echo);
        route("POST", "/later", internal(AnsweredBy::receiver), &Service::answer_later);
        route("POST", "/never", internal(AnsweredBy::receiver), &Service::never);
        route("POST", "/long", internal(AnsweredBy::receiver), &Service::answer_long);
        route("POST", "/stream", internal(AnsweredBy::receiver), &Service::answer_stream);
    }

    std::vector<JSONRequest> seen;
    std::vector<Responder> waiting;
    static constexpr std::size_t long_bytes = limits::response_piece_bytes + 1;

  private:
    Response echo(const JSONRequest& request) {
        seen.push_back(request);
        return JSONResponse::rendered(201, request.body());
    }
    void answer_later(const JSONRequest&, const Responder& respond) { waiting.push_back(respond); }
    void never(const JSONRequest&, const Responder&) {}
    Response answer_long(const JSONRequest&) {
        return JSONResponse::rendered(200, std::string(long_bytes, 'x'));
    }
    Response answer_stream(const JSONRequest&) {
        Response answer;
        answer.has_end = true;
        answer.stream = [](const std::shared_ptr<StreamSink>&) {};
        return answer;
    }
};

// A client and a service. The test plays the network between them.
struct Fixture {
    testing::ManualScheduler scheduler;
    Service service;
    Texts observed;
    BatchHandler handler{scheduler, service, [this](const auto& route, const LoggedRequest& one) {
                             observed.push_back(std::string(one.path) + " at " +
                                                (route ? route->pattern() : "no route") + ' ' +
                                                std::to_string(one.status));
                         }};
    std::unique_ptr<testing::FakeServiceClient> owned_network =
        std::make_unique<testing::FakeServiceClient>();
    testing::FakeServiceClient& network = *owned_network;
    std::unique_ptr<BatchingServiceClient> client =
        std::make_unique<BatchingServiceClient>(scheduler, std::move(owned_network));
    Texts results;
    ServiceResult last;

    static ServiceRequest request(std::string target, std::string body = "{}") {
        ServiceRequest made;
        made.method = "POST";
        made.target = std::move(target);
        made.body = std::move(body);
        return made;
    }
    void send(ServiceRequest sent) {
        const std::string name = sent.target;
        client->send(std::move(sent), [this, name](const ServiceResult& result) {
            last = result;
            const auto& response = result.response;
            results.push_back(name + ' ' +
                              (result.ok()
                                   ? std::to_string(response.status) + ' ' + response.body
                                   : "failed " + std::to_string(static_cast<int>(result.failure))));
        });
    }
    void post(const std::string& target, const std::string& body = "{}") {
        send(request(target, body));
    }
    // Ends this turn of the loop.
    void turn() { scheduler.run_ready(); }
    std::size_t sent() const { return network.requests().size(); }

    // Passes the oldest request to the service, and returns its response if there is one.
    std::shared_ptr<const testing::RecordedAnswer> ask_service() {
        const auto& oldest = network.requests()[sent() - network.waiting()];
        const auto answer =
            testing::ask(handler, oldest.method, oldest.target, oldest.body, oldest.headers);
        turn();
        return answer;
    }
    void deliver() {
        network.answer(ask_service()->response);
        turn();
    }
};

// A response in a batch.
std::string response_message(std::uint32_t place, const std::string& body) {
    ByteWriter response;
    response.u32(place);
    response.u32(200);
    response.u32(0);  // headers
    response.text(body);
    ByteWriter message;
    message.text(response.bytes());
    return message.take();
}

TEST_CASE("the observer learns the route and status of each request in a batch, when it ends") {
    Fixture f;
    for (const char* target : {"/later", "/echo?secret=1", "/nope"}) f.post(target);
    f.turn();
    f.ask_service();
    CHECK(f.observed == Texts{"/echo at /echo 201", "/nope at no route 404"});
    f.service.waiting.front()(JSONResponse::unavailable("no leader"));
    CHECK(f.observed.back() == "/later at /later 503");
}

TEST_CASE("requests of one turn are sent as one, and each gets its own response") {
    Fixture f;
    f.post("/echo", "1");
    f.post("/nope");
    f.post("/never");
    f.post("/echo", "4");
    CHECK(f.sent() == 0);
    f.turn();
    REQUIRE(f.sent() == 1);
    CHECK(f.network.last().target == batch_target);
    f.deliver();
    CHECK(f.results == Texts{"/echo 201 1", R"(/nope 404 {"error":"not found"})",
                             R"(/never 500 {"error":"internal error","code":"internal"})",
                             "/echo 201 4"});
}

TEST_CASE("a batch does not change its requests, except that a repeated one says so") {
    Fixture f;
    auto request = Fixture::request("/echo?x=y%20z", R"({"amount":5})");
    request.headers = {{"Prefer", "return=minimal"}, {"Idempotency-Key", "k"}};
    request.request_id = "id-1";
    f.send(request);
    f.post("/echo");
    f.turn();
    f.ask_service();
    REQUIRE(f.service.seen.size() == 2);
    const JSONRequest& first = f.service.seen[0];
    CHECK(first.target() == request.target);
    CHECK(first.body() == request.body);
    CHECK(first.request_id() == "id-1");
    CHECK(first.prefers_minimal());
    CHECK(first.header("Idempotency-Key") == "k");
    CHECK_FALSE(first.header(repeat_header));
    CHECK_FALSE(f.service.seen[1].request_id().empty());
    testing::ask(f.handler, "POST", batch_target, f.network.last().body, {{repeat_header, "1"}});
    REQUIRE(f.service.seen.size() == 4);
    CHECK(f.service.seen[2].header(repeat_header) == "1");
    CHECK(f.service.seen[3].header(repeat_header) == "1");
}

TEST_CASE("a 503 in a repeated batch does not claim that the first copy had no effect") {
    Fixture f;
    f.post("/later");
    f.post("/echo");
    f.turn();
    const auto answer = testing::ask(f.handler, "POST", batch_target, f.network.last().body,
                                     {{repeat_header, "1"}});
    f.service.waiting.at(0)(JSONResponse::unavailable("try again"));
    f.turn();
    REQUIRE(answer->arrived);
    CHECK(answer->body().contains("may have taken effect"));
}

TEST_CASE("the caller of a request in a batch is believed only from a service") {
    Fixture f;
    auto request = Fixture::request("/echo");
    request.caller = {.is_house = true};
    f.send(request);
    request.caller = {};
    request.headers.add(caller_header, "house");  // copied from a client
    f.send(request);
    f.turn();
    const std::string batch = f.network.last().body;
    testing::ask(f.handler, "POST", batch_target, batch);
    testing::ask(f.handler, "POST", batch_target, batch, {{caller_header, ""}});
    REQUIRE(f.service.seen.size() == 4);
    CHECK_FALSE(f.service.seen[0].caller().has_credential());
    CHECK_FALSE(f.service.seen[1].caller().has_credential());
    CHECK(f.service.seen[2].caller().is_house);
    CHECK_FALSE(f.service.seen[3].caller().has_credential());
}

TEST_CASE("a single request is sent as it is") {
    Fixture f;
    f.post("/echo", "1");
    f.turn();
    CHECK(f.network.last().target == "/echo");
    f.deliver();
    CHECK(f.results == Texts{"/echo 201 1"});
}

TEST_CASE("while enough batches are under way, further requests wait for the next one") {
    Fixture f;
    for (std::size_t i = 0; i < limits::max_batches_under_way; ++i) {
        f.post("/echo", "first");
        f.turn();
    }
    f.post("/echo", "a");
    f.turn();
    f.post("/echo", "b");
    f.turn();
    CHECK(f.sent() == limits::max_batches_under_way);
    f.deliver();
    REQUIRE(f.sent() == limits::max_batches_under_way + 1);
    CHECK(f.network.last().target == batch_target);
}

TEST_CASE("slow single requests delay the next ones no longer than slow batches do") {
    Fixture f;
    for (std::size_t i = 0; i < limits::max_batches_under_way; ++i) {
        f.post("/later");
        f.turn();
    }
    f.post("/next");
    f.turn();
    CHECK(f.sent() == limits::max_batches_under_way);
    f.scheduler.advance_ms(limits::batch_patience_ms);
    f.turn();
    CHECK(f.network.last().target == "/next");
    f.post("/third");
    f.turn();
    CHECK(f.network.last().target == "/third");
}

TEST_CASE("idempotent requests share no batch with others") {
    Fixture f;
    for (const bool idempotent : {true, true, false, false}) {
        auto request = Fixture::request("/echo");
        request.idempotent = idempotent;
        f.send(std::move(request));
    }
    f.turn();
    REQUIRE(f.sent() == 2);
    CHECK(f.network.requests()[0].idempotent);
    CHECK_FALSE(f.network.requests()[1].idempotent);
}

TEST_CASE("a batch has at most its number of requests, and the size of a request's body") {
    Fixture f;
    for (std::size_t i = 0; i < limits::max_batch_requests + 1; ++i) f.post("/echo");
    f.turn();
    REQUIRE(f.sent() == 2);
    CHECK(f.network.last().target == "/echo");
    f.deliver();
    CHECK(f.results.size() == limits::max_batch_requests);
    for (int i = 0; i < 40; ++i) {
        f.post("/echo", std::string(limits::max_batch_request_bytes / 2, 'x'));
    }
    f.turn();
    CHECK(f.sent() == 4);
    for (const auto& request : f.network.requests()) {
        CHECK(request.body.size() <= limits::max_body_bytes);
    }
}

TEST_CASE("reads and large requests are sent alone, without delay") {
    Fixture f;
    auto read = Fixture::request("/read", "");
    read.method = "GET";
    f.send(read);
    CHECK(f.network.last().target == "/read");
    f.post("/large", std::string(limits::max_batch_request_bytes + 1, 'x'));
    CHECK(f.network.last().target == "/large");
}

TEST_CASE("no request makes the batch invalid for the others") {
    const Texts texts = {"x",
                         std::string(limits::max_head_bytes, 'x'),
                         std::string(limits::max_batch_request_bytes, 'x'),
                         "a\r\nEvil: 1",
                         "a\r\n\r\nGET / HTTP/1.1",
                         std::string("\0", 1)};
    std::vector<ServiceRequest> requests;
    for (const std::string& text : texts) {
        requests.push_back(Fixture::request("/" + text, ""));
        requests.push_back(Fixture::request(text, ""));
        requests.push_back(Fixture::request("/echo", text));
        requests.push_back(Fixture::request("/echo", ""));
        requests.back().request_id = text;
        for (const char* name :
             {"Authorization", "Prefer", "Host", "Content-Length", "Transfer-Encoding",
              "Content-Encoding", "Connection", "Expect", "No Name"}) {
            requests.push_back(Fixture::request("/echo"));
            requests.back().headers.add(name, text);
            requests.push_back(Fixture::request("/echo"));
            requests.back().headers.add(text, name);
        }
    }
    requests.push_back(Fixture::request("/echo"));
    for (std::size_t i = 0; i <= limits::max_header_count; ++i) {
        requests.back().headers.add("X", "x");
    }
    std::size_t batches = 0;
    for (const auto& request : requests) {
        Fixture f;
        f.post("/echo", "good");
        f.send(request);
        f.turn();
        if (f.network.last().target != batch_target) continue;
        ++batches;
        CAPTURE(f.network.last().body);
        CHECK(f.ask_service()->status() == 200);
        CHECK(f.service.seen.front().body() == "good");
    }
    CHECK(batches > 20);
    CHECK(batches < requests.size());
}

TEST_CASE("the requests of a rejected batch are sent one by one") {
    Fixture f;
    f.post("/a");
    f.post("/b");
    f.turn();
    f.network.answer(400, "the body is no batch of requests");
    REQUIRE(f.sent() == 3);
    f.network.answer(200, "1");
    f.network.answer(431, "2");
    CHECK(f.results == Texts{"/a 200 1", "/b 431 2"});
}

TEST_CASE("a long response and a stream are fetched separately, once") {
    Fixture f;
    f.post("/long");
    f.post("/stream");
    f.post("/echo", "3");
    f.turn();
    f.deliver();
    CHECK(f.results == Texts{"/echo 201 3"});
    REQUIRE(f.network.waiting() == 2);
    const std::string path = f.network.requests()[1].target;
    f.deliver();
    CHECK(f.last.response.body.size() == Service::long_bytes);
    CHECK(testing::ask(f.handler, "GET", path)->status() == 410);
    SUBCASE("in time") {
        f.deliver();
        CHECK(f.last.response.stream);
    }
    SUBCASE("too late") {
        f.scheduler.advance_ms(limits::service_timeout_ms);
        CHECK(f.ask_service()->status() == 410);
    }
}

TEST_CASE("a reference to a response that is no longer kept is a lost response") {
    Fixture f;
    f.post("/long");
    f.post("/echo");
    f.turn();
    f.deliver();
    f.network.answer(410, "gone");
    CHECK(f.results.back() == "/long failed 2");
}

TEST_CASE("a response that cannot be fetched is lost, since its request has taken effect") {
    for (const auto failure : {ServiceFailure::unreachable, ServiceFailure::overloaded}) {
        Fixture f;
        f.post("/long");
        f.post("/echo");
        f.turn();
        f.deliver();
        f.network.fail(failure);
        CHECK(f.results.back() == "/long failed 2");
    }
}

TEST_CASE("the stream of a batch is closed when all its requests have timed out") {
    Fixture f;
    f.post("/a");
    f.post("/b");
    f.turn();
    const std::int64_t timeout_ms = f.network.last().timeout_ms;
    bool is_closed = false;
    std::shared_ptr<StreamSink> reader;
    Response silent;
    silent.stream = [&](const std::shared_ptr<StreamSink>& sink) { reader = sink; };
    f.scheduler.advance_ms(limits::batch_patience_ms);
    f.network.answer(silent);
    REQUIRE(static_cast<bool>(reader));
    reader->on_close([&] { is_closed = true; });
    f.scheduler.advance_ms(timeout_ms - 1);
    CHECK(f.results.size() == 2);
    CHECK_FALSE(is_closed);
    f.scheduler.advance_ms(1);
    CHECK(is_closed);
}

TEST_CASE("a slow request does not delay the others of its batch, nor the next batches") {
    Fixture f;
    for (std::size_t i = 0; i < limits::max_batches_under_way; ++i) {
        f.post("/echo", "1");
        f.post("/later");
        f.post("/echo", "3");
        f.turn();
    }
    f.post("/next");
    f.turn();
    CHECK(f.sent() == limits::max_batches_under_way);
    f.deliver();
    CHECK(f.results == Texts{"/echo 201 1", "/echo 201 3"});
    CHECK(f.network.last().target == "/next");
    f.service.waiting[0](JSONResponse::rendered(200, "2"));
    f.turn();
    CHECK(f.results.back() == "/later 200 2");
}

TEST_CASE("a batch without any response is answered with a stream after a short time") {
    Fixture f;
    f.post("/later");
    f.post("/later");
    f.turn();
    const auto answer = f.ask_service();
    f.scheduler.advance_ms(limits::batch_patience_ms - 1);
    CHECK_FALSE(answer->arrived);
    f.scheduler.advance_ms(1);
    REQUIRE(answer->response.stream);
    f.service.waiting[1](JSONResponse::rendered(200, "before the stream begins"));
    f.turn();
    f.network.answer(answer->response);
    f.service.waiting[0](JSONResponse::rendered(200, "after it"));
    f.turn();
    CHECK(f.results == Texts{"/later 200 before the stream begins", "/later 200 after it"});
}

TEST_CASE("a failure of a batch is the failure of each of its requests") {
    Fixture f;
    f.post("/a");
    f.post("/b");
    f.turn();
    SUBCASE("the connection was lost") {
        f.network.fail(ServiceFailure::lost);
        CHECK(f.results == Texts{"/a failed 2", "/b failed 2"});
    }
    SUBCASE("the service is overloaded") {
        f.network.answer(503, "full");
        CHECK(f.results == Texts{"/a 503 full", "/b 503 full"});
    }
    SUBCASE("the answer is invalid") {
        f.network.answer(200, "nonsense\r\n\r\n");
        CHECK(f.results == Texts{"/a failed 2", "/b failed 2"});
    }
    SUBCASE("the answer lacks a response") {
        f.network.answer(200, response_message(1, "1") + response_message(1, "again") +
                                  response_message(2, "of no request"));
        CHECK(f.results == Texts{"/b 200 1", "/a failed 2"});
    }
}

TEST_CASE("the answer of a batch may arrive in any parts, and be broken off") {
    const std::string text =
        response_message(2, "3") + response_message(0, "") + response_message(1, "2");
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
        Fixture f;
        for (const char* target : {"/a", "/b", "/c", "/d"}) f.post(target);
        f.turn();
        std::shared_ptr<StreamSink> sink;
        Response answer;
        answer.stream = [&](std::shared_ptr<StreamSink> reader) { sink = std::move(reader); };
        f.network.answer(answer);
        REQUIRE(sink);
        sink->write(std::make_shared<const std::string>(text.substr(0, cut)));
        sink->write(std::make_shared<const std::string>(text.substr(cut)));
        CHECK(f.results == Texts{"/c 200 3", "/a 200 ", "/b 200 2"});
        sink->close(true);
        CHECK(f.results.back() == "/d failed 2");
    }
}

TEST_CASE("each request has its own time limit, also while it waits for a batch") {
    Fixture f;
    const auto post = [&](const char* target, std::int64_t timeout_ms) {
        auto request = Fixture::request(target);
        request.timeout_ms = timeout_ms;
        f.send(std::move(request));
    };
    post("/quick", 100);
    post("/slow", 1'000);
    f.turn();
    CHECK(f.network.last().timeout_ms == 1'000);
    f.scheduler.advance_ms(100);
    CHECK(f.results == Texts{"/quick failed 3"});
    f.network.answer(200, response_message(0, "0") + response_message(1, "1"));
    CHECK(f.results == Texts{"/quick failed 3", "/slow 200 1"});
    for (std::size_t i = 0; i < limits::max_batches_under_way; ++i) {
        post("/stuck", 60'000);
        post("/stuck", 60'000);
        f.turn();
    }
    post("/waits", 100);
    f.scheduler.advance_ms(100);
    CHECK(f.results.back() == "/waits failed 3");
    const auto before = f.sent();
    f.network.answer(200, "");
    f.turn();
    CHECK(f.sent() == before);
}

TEST_CASE("above the limit of waiting requests, further ones fail") {
    Fixture f;
    for (std::size_t i = 0; i < limits::max_queued_requests; ++i) f.post("/a");
    CHECK(f.results.empty());
    f.post("/b");
    CHECK(f.results == Texts{"/b failed 4"});
}

TEST_CASE("no callback is called after the client was destroyed, even by a callback") {
    Fixture f;
    f.client->send(Fixture::request("/a"), [&](const ServiceResult&) { f.client = nullptr; });
    f.post("/b");
    f.turn();
    f.post("/c");
    SUBCASE("by a callback") {
        f.network.answer(503, "full");
    }
    SUBCASE("while requests are under way") {
        f.client = nullptr;
    }
    f.scheduler.advance_ms(60'000);
    CHECK(f.results.empty());
}

TEST_CASE("invalid batches are rejected, and other requests go to the service") {
    Fixture f;
    f.post("/echo");
    f.post("/echo");
    f.turn();
    const std::string valid = f.network.last().body;
    ByteWriter too_many;
    too_many.u32(limits::max_batch_requests + 2);
    for (std::size_t i = 0; i <= limits::max_batch_requests / 2; ++i) {
        too_many.raw(std::string_view(valid).substr(sizeof(std::uint32_t)));
    }
    for (const std::string& invalid :
         {std::string(), std::string("{}"), std::string("GET / HTTP/1.1"), std::string(4, '\0'),
          valid.substr(0, valid.size() - 1), valid + "nonsense", too_many.bytes()}) {
        CHECK(testing::ask(f.handler, "POST", batch_target, invalid)->status() == 400);
    }
    CHECK(f.service.seen.empty());
    CHECK(testing::ask(f.handler, "GET", batch_target)->status() == 404);
    CHECK(testing::ask(f.handler, "POST", "/echo", "1")->body() == "1");
    f.post(batch_target, valid);  // a batch in a batch
    f.post("/echo");
    f.network.answer(200, "");
    f.turn();
    f.deliver();
    CHECK(f.results[2] == R"(/batch 404 {"error":"not found"})");
}

}  // namespace
}  // namespace gavel
