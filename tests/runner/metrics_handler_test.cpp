#include "services/runner/ports/metrics_handler.h"

#include <doctest/doctest.h>

#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"

namespace gavel {
namespace {

class Port : public JSONRequestHandler {
  public:
    Port() : JSONRequestHandler("test") { add_health_routes(); }
};

struct Metrics {
    Port port;
    testing::FakeServiceClient auctions;
    testing::ManualScheduler loop;
    MetricsHandler handler{port, loop, auctions, [] { return std::string("gavel_info 1\n"); }};

    auto ask(Headers headers = {}) {
        return testing::ask(handler, "GET", "/metrics", "", std::move(headers));
    }
};

constexpr const char* auditor = R"({"account":7,"role":"auditor","state":"active"})";

TEST_CASE("services read the metrics, and strangers do not") {
    Metrics m;
    const auto answer = m.ask({{caller_header, "house"}});
    CHECK(answer->body() == "gavel_info 1\n");
    CHECK(answer->header("Content-Type") == MetricsPage::content_type);
    CHECK(m.ask()->status() == 401);
    CHECK(m.auctions.requests().empty());
    CHECK(testing::ask(m.handler, "GET", "/livez")->status() == 200);
}

TEST_CASE("the auction service decides about a credential") {
    struct Row {
        const char* caller;
        int status;
        int expected;
    };
    const Row rows[] = {
        {auditor, 200, 200},
        {R"({"account":7,"role":"operator","state":"active"})", 200, 200},
        {R"({"account":7,"role":"operator","state":"suspended"})", 200, 403},
        {R"({"account":7,"role":"seller","state":"active"})", 200, 403},
        {R"({"account":null,"role":null})", 200, 403},
        {"no JSON", 200, 403},
        {R"({"error":"unknown"})", 401, 401},
    };
    for (const auto& row : rows) {
        CAPTURE(row.caller);
        Metrics m;
        const auto answer = m.ask({{"Authorization", "Bearer gavel_1"}});
        CHECK(m.auctions.last().target == "/caller?bids=0");
        CHECK(m.auctions.last().caller.has_credential());
        m.auctions.answer(row.status, row.caller);
        CHECK(answer->status() == row.expected);
    }
}

TEST_CASE("without a leader, any node decides about a credential") {
    for (const int status : {200, 401, 503}) {
        Metrics m;
        const auto answer = m.ask({{"Authorization", "Bearer gavel_1"}});
        m.auctions.answer(503, "{}");
        CHECK(m.auctions.last().target == "/caller/last_known");
        m.auctions.answer(status, auditor);
        CHECK(answer->status() == status);
    }
}

TEST_CASE("while the auction service cannot be reached, its last answer is valid") {
    Metrics m;
    const Headers token{{"Authorization", "Bearer gavel_1"}};
    const auto status = [&](const auto& answer_question) {
        const auto answer = m.ask(token);
        answer_question();
        return answer->status();
    };
    const auto unreachable = [&] {
        m.auctions.fail(ServiceFailure::unreachable);
        m.auctions.fail(ServiceFailure::unreachable);
    };
    CHECK(status(unreachable) == 503);
    CHECK(status([&] { m.auctions.answer(200, auditor); }) == 200);
    CHECK(status(unreachable) == 200);
    CHECK(status([&] { m.auctions.answer(401, "{}"); }) == 401);
    CHECK(status(unreachable) == 503);
}

}  // namespace
}  // namespace gavel
