#include "consensus/two_phase_commit/driver/participant_handler.h"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "tests/support/recorded_answer.h"

namespace gavel::two_phase {
namespace {

using gavel::testing::ask;

// The service of the participant.
class Behind : public JSONRequestHandler {
  public:
    Behind() : JSONRequestHandler("history_service") {
        route("GET", "/readyz", internal(AnsweredBy::receiver), &Behind::readyz);
        for (const std::string type :
             {"vote_request", "global_commit", "global_abort", "finished"}) {
            route("POST", "/two_phase/" + type, internal(AnsweredBy::receiver), &Behind::vote);
        }
    }
    bool is_ready = true;

  private:
    Response readyz(const JSONRequest&) {
        return is_ready ? JSONResponse(200, {{"status", "ready"}})
                        : JSONResponse::unavailable("the log is being read");
    }
    Response vote(const JSONRequest& request) {
        return JSONResponse(201, {{"key", request.header("Idempotency-Key").value_or("")}});
    }
};

const Headers coordinator{{caller_header, "house"}, {"Idempotency-Key", "k"}};
constexpr auto request = R"({"coordinator":"c","transaction":{"id":"t"}})";

TEST_CASE("a service that follows the log votes to commit when it is ready") {
    Behind service;
    const ParticipantHandler handler(service);
    const auto vote = [&] {
        return ask(handler, "POST", "/two_phase/vote_request", request, coordinator);
    };
    CHECK(vote()->body() == R"({"vote":"commit"})");
    service.is_ready = false;
    CHECK(vote()->status() == 503);
    const auto output = ask(handler, "POST", "/two_phase/global_commit",
                            R"({"coordinator":"c","transaction_id":"t"})", coordinator);
    CHECK(output->body() == R"({"acknowledged":true})");
}

TEST_CASE("requests to the service that keeps the records are passed on") {
    Behind service;
    guard_participant_routes(service);
    CHECK(ask(service, "POST", "/two_phase/vote_request", request)->status() == 401);
    const auto answer = ask(service, "POST", "/two_phase/vote_request", request, coordinator);
    CHECK(answer->status() == 201);
    CHECK(answer->body() == R"({"key":"k"})");
}

TEST_CASE("coordinators need the cluster's secret; all other requests are passed on") {
    Behind service;
    const ParticipantHandler handler(service);
    CHECK(ask(handler, "POST", "/two_phase/vote_request", request)->status() == 401);
    CHECK(ask(handler, "GET", "/readyz")->status() == 200);
    CHECK(ask(handler, "GET", "/other")->status() == 404);
}

}  // namespace
}  // namespace gavel::two_phase
