#include "common/http/routing/request_tasks.h"

#include <doctest/doctest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "common/http/client/forwarding.h"
#include "common/http/json_request_handler.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/logged_lines.h"
#include "tests/support/recorded_answer.h"

namespace gavel {
namespace {

// Reads a lot, and then its sale.
class TwoSteps : public JSONRequestHandler {
  public:
    TwoSteps() : JSONRequestHandler("example") {
        route("GET", "/lots/<id>", internal(AnsweredBy::receiver), &TwoSteps::read_sale);
    }
    using JSONRequestHandler::request_tasks;

    testing::FakeServiceClient service;

  private:
    Task<Response> get(const JSONRequest& request, const std::string& target) {
        return pass_on(service, "auction service", following(request, "GET", target));
    }
    Task<Response> read_sale(JSONRequest request) {
        if (request.path_parameter("id") == "0") throw bad_request("there is no lot 0");
        const nlohmann::json lot = object_of(co_await get(request, "/lot"));
        request.set_response_header("Gavel-Warning", "of the lot");
        const std::string sale = lot.at("sale");
        if (sale.empty()) throw HTTPError(409, "the lot has no sale");
        co_return co_await get(request, "/sales/" + sale);
    }
};

TEST_CASE_FIXTURE(TwoSteps, "a route responds with the result of its task") {
    const auto answer = testing::ask(*this, "GET", "/lots/1");
    service.answer(200, R"({"sale":"7"})");
    CHECK(service.last().target == "/sales/7");
    CHECK(!answer->arrived);
    service.answer(200, "the sale");
    CHECK(answer->body() == "the sale");
    CHECK(answer->header("Gavel-Warning") == "of the lot");
}

TEST_CASE_FIXTURE(TwoSteps, "an HTTPError becomes its response before and after a suspension") {
    CHECK(testing::ask(*this, "GET", "/lots/0")->body() == R"({"error":"there is no lot 0"})");
    const auto answer = testing::ask(*this, "GET", "/lots/1");
    service.answer(200, R"({"sale":""})");
    CHECK(answer->status() == 409);
    CHECK(answer->body() == R"({"error":"the lot has no sale"})");
    CHECK(answer->header("Gavel-Warning") == "of the lot");
}

TEST_CASE_FIXTURE(TwoSteps, "another service's refusal keeps its status, headers and body") {
    const auto answer = testing::ask(*this, "GET", "/lots/1");
    service.answer(429, R"({"ok":false})", {{"Retry-After", "9"}});
    CHECK(answer->status() == 429);
    CHECK(answer->header("Retry-After") == "9");
    CHECK(answer->body() == R"({"ok":false})");
    CHECK(service.waiting() == 0);
}

TEST_CASE_FIXTURE(TwoSteps, "unreadable JSON is an internal error, unless the service expects it") {
    auto answer = testing::ask(*this, "GET", "/lots/1");
    const std::string lines = testing::logged_lines([&] { service.answer(200, "{}"); });
    CHECK(answer->status() == 500);
    CHECK(lines.find("GET /lots/1 failed") != std::string::npos);

    request_tasks().answer_unreadable_json_with("cannot be read");
    answer = testing::ask(*this, "GET", "/lots/1");
    service.answer(200, "{}");
    CHECK(answer->status() == 502);
    CHECK(answer->body().find("cannot be read") != std::string::npos);
}

TEST_CASE_FIXTURE(TwoSteps, "a request whose task is destroyed gets 500, and has no further step") {
    const auto answer = testing::ask(*this, "GET", "/lots/1");
    testing::logged_lines([&] { request_tasks().clear(); });
    CHECK(answer->status() == 500);
    service.answer(200, R"({"sale":"7"})");
    CHECK(service.waiting() == 0);
}

}  // namespace
}  // namespace gavel
