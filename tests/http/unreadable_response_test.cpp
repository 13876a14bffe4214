#include <doctest/doctest.h>

#include <memory>
#include <stdexcept>
#include <string>

#include "common/http/client/json_response.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/unreadable_json.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

int count_in(const nlohmann::json& body) {
    return body.at("count");
}

ServiceResult result_with(const std::string& body, int status = 200) {
    return {ServiceFailure::none, JSONResponse::rendered(status, body)};
}

Task<> read_count_later(Scheduler* loop, std::string body, int* count) {
    co_await pause_ms(*loop, 1);
    *count = count_in(parse_json(body));
}

Task<> break_invariant(Scheduler* loop) {
    co_await pause_ms(*loop, 1);
    throw std::logic_error("a defect");
}

TEST_CASE("a response that cannot be read counts as a failed call") {
    CHECK(read_json(result_with(R"({"count":3})"), count_in) == 3);
    for (const char* body : {R"({"count":null})", R"({"count":[]})", "{}", "[]", "", "<html>"}) {
        CHECK_MESSAGE(!read_json(result_with(body), count_in), body);
    }
    CHECK(!read_json(result_with(R"({"count":3})", 503), count_in));
    CHECK(!read_json({ServiceFailure::lost, {}}, count_in));
    CHECK(read_json_member(result_with("{}"), "count", 5) == 5);
    CHECK(!read_json_member(result_with(R"({"count":"3"})"), "count", 5));
}

TEST_CASE("a callback that cannot read its response leaves the client with status 500") {
    testing::ManualScheduler loop;
    int status = 0;
    PendingCall call(std::make_shared<Deadlines>(loop), 100,
                     [respond = Responder([&status](const Response& sent) {
                          status = sent.status;
                      })](const ServiceResult& result) {
                         if (result.response.status != 200) throw HTTPError(result.response);
                         respond(JSONResponse(200, count_in(parse_json(result.response.body))));
                     });
    SUBCASE("a wrong member") {
        call.finish(result_with(R"({"count":null})"));
    }
    SUBCASE("a refusal") {
        call.finish(result_with("{}", 409));
    }
    CHECK(status == 500);
}

TEST_CASE("JSON that cannot be read ends only its task, and a background loop starts again") {
    testing::ManualScheduler loop;
    int count = 0;
    int starts = 0;
    Tasks tasks;
    tasks.add(read_count_later(&loop, "{}", &count));
    tasks.add(keep_running(&loop, [&] {
        return read_count_later(&loop, ++starts < 3 ? "[]" : R"({"count":3})", &count);
    }));
    for (int turn = 0; turn < 10; ++turn) loop.advance_ms(1'000);
    CHECK(starts == 3);
    CHECK(count == 3);
    CHECK(tasks.empty());
}

TEST_CASE("a defect in a callback or a task still reaches the event loop") {
    testing::ManualScheduler loop;
    PendingCall call(std::make_shared<Deadlines>(loop), 100,
                     [](const ServiceResult&) { throw std::logic_error("a defect"); });
    CHECK_THROWS_AS(call.finish(result_with("{}")), std::logic_error);
    Tasks tasks;
    tasks.add(keep_running(&loop, [&loop] { return break_invariant(&loop); }));
    CHECK_THROWS_AS(loop.advance_ms(1), std::logic_error);
}

TEST_CASE("the event loop, which applies the log, ends with any exception") {
    EventLoop loop;
    loop.post([] { count_in(nlohmann::json::object()); });
    CHECK_THROWS_AS(loop.run(), nlohmann::json::exception);
}

}  // namespace
}  // namespace gavel
