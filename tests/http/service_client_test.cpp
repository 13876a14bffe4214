#include "common/http/client/service_client.h"

#include <doctest/doctest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <vector>

#include "common/http/client/forwarding.h"
#include "common/limits.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

using testing::ManualScheduler;

class Service : public JSONRequestHandler {
  public:
    Service() : JSONRequestHandler("service") {
        route("POST", "/echo", internal(AnsweredBy::receiver), &Service::echo);
        route("POST", "/keep", internal(AnsweredBy::receiver), &Service::keep);
        route("GET", "/later", internal(AnsweredBy::receiver), &Service::answer_later);
        route("GET", "/drop", internal(AnsweredBy::receiver), &Service::drop);
        route("GET", "/large/<bytes>", internal(AnsweredBy::receiver), &Service::answer_large);
        route("GET", "/stream", internal(AnsweredBy::receiver), &Service::answer_stream);
        route("GET", "/pieces", internal(AnsweredBy::receiver), &Service::answer_pieces);
    }
    Response echo(const JSONRequest& request) {
        return JSONResponse(200, {{"body", request.body()},
                                  {"x", std::string(request.header("X").value_or(""))},
                                  {"id", request.request_id()},
                                  {"q", request.query("q").value_or("")}});
    }
    void answer_later(const JSONRequest&, const Responder& respond) { waiting.push_back(respond); }
    void drop(const JSONRequest&, const Responder&) {}
    void keep(const JSONRequest& request, const Responder&) { kept = request; }
    Response answer_large(const JSONRequest& request) {
        const std::string bytes(request.path_parameter("bytes"));
        return JSONResponse::rendered(200, std::string(std::stoull(bytes), 'x'));
    }
    Response answer_stream(const JSONRequest&) {
        return StreamingResponse([](const std::shared_ptr<StreamSink>&) {});
    }

    Response answer_pieces(const JSONRequest&) {
        Response response;
        response.has_end = true;
        response.stream = [this](std::shared_ptr<StreamSink> given) { sink = std::move(given); };
        return response;
    }

    JSONRequest kept;
    std::vector<Responder> waiting;
    std::shared_ptr<StreamSink> sink;
};

// A service, its client, and the results that the client received: "200 {…}" or the failure.
struct Fixture {
    ManualScheduler scheduler;
    Service service;
    InProcessServiceClient client{scheduler, service};
    std::vector<std::string> results;

    static std::string text_of(const ServiceResult& result) {
        switch (result.failure) {
            case ServiceFailure::none:
                return std::to_string(result.response.status) + " " + result.response.body;
            case ServiceFailure::timed_out: return "timed out";
            case ServiceFailure::too_large: return "too large";
            default: return "failed";
        }
    }
    void send(ServiceRequest request) {
        client.send(std::move(request),
                    [this](const ServiceResult& result) { results.push_back(text_of(result)); });
    }
    void get(const std::string& target, std::int64_t timeout_ms = 100) {
        ServiceRequest request;
        request.method = "GET";
        request.target = target;
        request.timeout_ms = timeout_ms;
        send(std::move(request));
    }
};

using Results = std::vector<std::string>;

TEST_CASE("a service in the same process parses a long body again only if it has changed") {
    ManualScheduler scheduler;
    Service service;
    InProcessServiceClient client(scheduler, service);
    const std::string text(100'000, 'x');
    const JSONRequest request("POST", "/", R"({"a":")" + text + R"("})");
    const JSONRequest copy = request;  // NOLINT(performance-unnecessary-copy-initialization)
    const nlohmann::json& parsed = copy.object();

    client.send(forwarded(request, "/keep", request.body()), [](const ServiceResult&) {});
    CHECK(&service.kept.object() == &parsed);

    client.send(forwarded(request, "/keep", R"({"b":")" + text + R"("})"),
                [](const ServiceResult&) {});
    CHECK(service.kept.object() == nlohmann::json{{"b", text}});
}

TEST_CASE("the handler receives the request unchanged") {
    Fixture f;
    ServiceRequest request;
    request.method = "POST";
    request.target = "/echo?q=a%20b";
    request.body = R"({"a":1})";
    request.headers = {{"x", "y"}};
    request.request_id = "id-1";
    f.send(std::move(request));
    CHECK(f.results == Results{R"(200 {"body":"{\"a\":1}","id":"id-1","q":"a b","x":"y"})"});
}

TEST_CASE("errors are ordinary responses") {
    Fixture f;
    f.get("/nope");
    f.get("/echo");
    f.get("/drop");
    CHECK(f.results == Results{R"(404 {"error":"not found"})",
                               R"(405 {"error":"method not allowed"})",
                               R"(500 {"error":"internal error","code":"internal"})"});
}

TEST_CASE("a stream is passed on") {
    Fixture f;
    bool stream = false;
    ServiceRequest request;
    request.method = "GET";
    request.target = "/stream";
    f.client.send(std::move(request), [&](const ServiceResult& result) {
        stream = result.ok() && result.response.stream != nullptr;
    });
    CHECK(stream);
}

TEST_CASE("a caller that takes no stream gets a long response complete") {
    Fixture f;
    f.get("/pieces");
    REQUIRE(f.service.sink);
    f.service.sink->write(std::make_shared<const std::string>("one "));
    f.service.sink->write(std::make_shared<const std::string>("two"));
    CHECK(f.results.empty());
    SUBCASE("complete") {
        f.service.sink->close();
        CHECK(f.results == Results{"200 one two"});
    }
    SUBCASE("broken off") {
        f.service.sink->close(true);
        CHECK(f.results == Results{"failed"});
    }
    SUBCASE("too late") {
        f.scheduler.advance_ms(100);
        f.service.sink->close();
        CHECK(f.results == Results{"timed out"});
    }
}

TEST_CASE("a response cancels the deadline") {
    Fixture f;
    f.get("/later");
    f.scheduler.advance_ms(99);
    CHECK(f.results.empty());
    f.service.waiting[0](JSONResponse::rendered(200, "{}"));
    CHECK(f.results == Results{"200 {}"});
    f.scheduler.advance_ms(10'000);
    CHECK(f.results.size() == 1);
}

TEST_CASE("without a response the call times out, and a later one is ignored") {
    Fixture f;
    f.get("/later");
    f.scheduler.advance_ms(100);
    CHECK(f.results == Results{"timed out"});
    f.service.waiting[0](JSONResponse::rendered(200, "{}"));
    f.service.waiting.clear();
    f.scheduler.advance_ms(10'000);
    CHECK(f.results.size() == 1);
}

TEST_CASE("the limits of HTTP apply to requests") {
    Fixture f;
    ServiceRequest request;
    request.method = "POST";
    request.target = "/echo";
    request.body = std::string(limits::max_body_bytes, ' ');
    f.send(request);
    CHECK(f.results.back().substr(0, 4) == "200 ");
    request.body += ' ';
    f.send(request);
    CHECK(f.results.back() == "too large");

    f.get("/" + std::string(limits::max_target_bytes - 1, 'x'));
    CHECK(f.results.back().substr(0, 4) == "404 ");
    f.get("/" + std::string(limits::max_target_bytes, 'x'));
    CHECK(f.results.back() == "too large");
    CHECK(f.results.size() == 4);
}

TEST_CASE("the limit of HTTP applies to responses") {
    Fixture f;
    f.client.send(
        {"GET", "/large/" + std::to_string(limits::max_response_bytes + 1), {}, {}, {}},
        [&](const ServiceResult& result) { f.results.push_back(Fixture::text_of(result)); });
    CHECK(f.results == Results{"too large"});
}

TEST_CASE("a callback may send the next request") {
    Fixture f;
    f.client.send({"GET", "/nope"}, [&](const ServiceResult&) { f.get("/later"); });
    REQUIRE(f.service.waiting.size() == 1);
    f.service.waiting[0](JSONResponse::rendered(200, "{}"));
    CHECK(f.results == Results{"200 {}"});
}

TEST_CASE("a call outlives its client") {
    ManualScheduler scheduler;
    Service service;
    Results results;
    const auto keep = [&](const ServiceResult& result) {
        results.push_back(Fixture::text_of(result));
    };
    auto client = std::make_unique<InProcessServiceClient>(scheduler, service);
    client->send({"GET", "/later"}, keep);
    client->send({"GET", "/later"}, keep);
    client.reset();
    service.waiting[0](JSONResponse::rendered(200, "{}"));
    scheduler.advance_ms(limits::service_timeout_ms);
    CHECK(results == Results{"200 {}", "timed out"});
}

TEST_CASE("the status for a failed service says whether the client may repeat the request") {
    struct Row {
        ServiceFailure failure;
        int status;
        bool retry;
        const char* body;
    };
    const Row rows[] = {
        {ServiceFailure::unreachable, 503, true,
         R"({"error":"the auction service is unavailable, try again","code":"unavailable"})"},
        {ServiceFailure::overloaded, 503, true,
         R"({"error":"the auction service is overloaded, try again","code":"unavailable"})"},
        {ServiceFailure::lost, 504, false,
         R"({"error":"the connection to the auction service was lost; )"
         R"(the request may have taken effect","code":"no_answer"})"},
        {ServiceFailure::timed_out, 504, false,
         R"({"error":"the auction service did not answer in time","code":"no_answer"})"},
        {ServiceFailure::too_large, 502, false,
         R"({"error":"the auction service gave an answer that is too large",)"
         R"("code":"bad_gateway"})"},
    };
    for (const auto& row : rows) {
        const auto response = response_for(row.failure, "auction service");
        CHECK(response.status == row.status);
        CHECK(response.body == row.body);
        CHECK(response.headers.find("Retry-After").has_value() == row.retry);
    }
}

}  // namespace
}  // namespace gavel
