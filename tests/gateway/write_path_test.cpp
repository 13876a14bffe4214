#include "services/gateway/backend/write_path.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>

#include "common/http/client/forwarding.h"
#include "common/http/json_request.h"
#include "common/http/tracing/trace.h"
#include "common/limits.h"
#include "services/bidding/bidding_service.h"
#include "tests/gateway/feed.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::gateway {
namespace {

const nlohmann::json new_lamp{{"name", "Lamp"}, {"starting_bid", 50}};
constexpr const char* new_lamp_text = R"({"name":"Lamp","starting_bid":50})";
constexpr const char* new_bids_text = R"({"bids":[{"bidder":"ann","amount":60}]})";

struct Writing {
    testing::ManualScheduler scheduler;
    AuctionsView view{scheduler};
    testing::FakeServiceClient auctions;
    testing::FakeServiceClient bidding;
    std::unique_ptr<WritePath> writes;
    std::optional<Response> answer;

    explicit Writing(const WritePath::Options& options = {})
        : writes(std::make_unique<WritePath>(scheduler, auctions, bidding, view, options)) {}

    WritePath::Callback record() {
        return [this](Response response) { answer = std::move(response); };
    }
};

JSONRequest request_with(Headers headers) {
    JSONRequest request("POST", "/api/x", new_bids_text, std::move(headers));
    request.set_request_id("r1");
    return request;
}

TEST_CASE("create and close go to the auction service, bids through the bidding service") {
    Writing w;
    const auto request = request_with({{"Idempotency-Key", "k"}, {"Cookie", "c"}});
    w.writes->create(request, new_lamp, w.record());
    CHECK(w.auctions.last().method == "POST");
    CHECK(w.auctions.last().target == "/auctions");
    CHECK(w.auctions.last().body == new_lamp_text);
    w.writes->close(request, 7, w.record());
    CHECK(w.auctions.last().target == "/auctions/7/close");
    CHECK(w.auctions.last().body.empty());
    w.writes->bulk(request, 7, w.record());
    CHECK(w.bidding.last().target == "/auctions/7/bids/bulk");
    CHECK(w.bidding.last().body == new_bids_text);
    w.writes->bid(request, 7, {"a\"b", {605'000, Money::Notation::integer}}, w.record());
    CHECK(w.bidding.last().target == "/auctions/7/bid");
    CHECK(w.bidding.last().body == R"({"bidder":"a\"b","amount":60.5})");
    w.writes->bid(request, 7, {"x", {600'000, Money::Notation::integer}}, w.record());
    CHECK(w.bidding.last().body == R"({"bidder":"x","amount":60.0})");
    w.writes->bid(request, 7, {"x", {600'000, Money::Notation::integer}, true}, w.record());
    CHECK(w.bidding.last().body == R"({"bidder":"x","max_amount":60.0})");
    w.writes->send_action(request, 7, "buy_now", "a\"b", w.record());
    CHECK(w.auctions.last().target == "/auctions/7/buy_now");
    CHECK(w.auctions.last().body == R"({"bidder":"a\"b"})");
    w.writes->send_action(request, 7, "cancel", "", w.record());
    CHECK(w.auctions.last().body == "{}");
    for (const auto& sent : {w.auctions.last(), w.bidding.last()}) {
        CHECK(sent.headers.find("Idempotency-Key") == "k");
        CHECK_FALSE(sent.headers.find("Cookie"));
        CHECK(sent.request_id == "r1");
        CHECK(sent.idempotent);
    }
}

TEST_CASE("a bid skips a bidding service that would only pass it on, unless it is traced") {
    testing::FakeServiceClient behind;
    Writing w({.behind_bidding = &behind});
    auto request = request_with({});
    w.writes->bid(request, 7, {"ann", {600'000}}, w.record());
    CHECK(behind.last().target == "/auctions/7/bid");
    CHECK(w.bidding.requests().empty());

    const JSONRequestHandler gateway("gateway");
    request.set_trace(std::make_shared<Trace>(w.scheduler, gateway, request));
    w.writes->bid(request, 8, {"ann", {600'000}}, w.record());
    CHECK(w.bidding.last().target == "/auctions/8/bid");
}

// The request that the auction service receives for a bid, followed by the client's response.
std::string bid_transcript(bool skips_bidding, const Headers& headers, int status) {
    Writing w;
    bidding::BiddingService service(w.scheduler, w.auctions, AccessMode::accounts);
    REQUIRE(bidding::only_passes_on(AccessMode::accounts));
    InProcessServiceClient client(w.scheduler, service);
    WritePath writes(w.scheduler, w.auctions, client, w.view,
                     {.has_replicas = [] { return true; },
                      .behind_bidding = skips_bidding ? &w.auctions : nullptr});
    auto request = request_with(headers);
    request.set_caller({.credential = Digest()});
    writes.bid(request, 7, {"", {600'000}}, w.record());

    const ServiceRequest sent = w.auctions.last();
    CHECK(sent.caller == request.caller());
    CHECK(sent.idempotent);
    std::string text = sent.target + sent.body + std::to_string(sent.timeout_ms);
    for (const auto& [name, value] :
         std::set<Headers::Field>(sent.headers.begin(), sent.headers.end())) {
        append_field(text, name, value);
    }
    if (status == 0) {
        w.auctions.fail(ServiceFailure::lost);
    } else {
        w.auctions.answer(status, "{}", {{"Gavel-Index", "5"}, {"Internal", "1"}});
    }
    const Response response = w.answer.value_or(no_content());
    CHECK(response.status == (status == 0 ? 504 : status));
    append_response_head(text, response, {});
    return text + response.body;
}

TEST_CASE("a bid has the same request and response whether or not it skips the bidding service") {
    const Headers with_key{{"Idempotency-Key", "k"}, {"Prefer", "return=minimal"}};
    for (const Headers& headers : {Headers(), with_key}) {
        for (const int status : {200, 401, 409, 0}) {  // 0: the connection is lost
            CHECK(bid_transcript(true, headers, status) == bid_transcript(false, headers, status));
        }
    }
}

TEST_CASE("without accounts, no bid skips the bidding service") {
    CHECK_FALSE(bidding::only_passes_on(AccessMode::open));
}

TEST_CASE("with a coordinator, create and close go there, and can be repeated") {
    testing::FakeServiceClient coordinator;
    Writing w({.gateway_id = 7, .coordinator = &coordinator});
    const auto request = request_with({});
    w.writes->create(request, new_lamp, w.record());
    CHECK(coordinator.last().target == "/transactions");
    CHECK(coordinator.last().body ==
          R"({"sent_after":0,"kind":"create","request":)" + std::string(new_lamp_text) + "}");
    CHECK(coordinator.last().headers.find(write_number_header) == "0000000000000007-1-1");
    CHECK(coordinator.last().idempotent);
    w.writes->close(request, 7, w.record());
    CHECK(coordinator.last().body == R"({"sent_after":0,"kind":"close","auction_id":"7"})");
    coordinator.answer(201, "{}", {{"Gavel-Index", "5"}});
    coordinator.answer(200, "{}");
    CHECK(w.writes->acknowledged_index() == 5);
    w.writes->send_action(request, 7, "buy_now", "ann", w.record());
    CHECK_FALSE(w.auctions.last().headers.find(write_number_header));
}

TEST_CASE("an outdated transaction is sent again with a newer index, within its time limit") {
    testing::FakeServiceClient coordinator;
    Writing w({.gateway_id = 7, .coordinator = &coordinator});
    w.writes->close(request_with({}), 7, w.record());
    w.scheduler.advance_ms(4'000);
    coordinator.answer(409, "{}", {{error_header, "aborted"}, {"Gavel-Index", "12"}});
    CHECK(coordinator.last().body == R"({"sent_after":12,"kind":"close","auction_id":"7"})");
    CHECK(coordinator.last().headers.find(write_number_header) == "0000000000000007-1-1");
    CHECK_FALSE(w.answer);
    w.scheduler.advance_ms(limits::behind_cluster_timeout_ms - 4'000);
    REQUIRE(w.answer);
    CHECK(w.answer->status == 504);
    coordinator.answer(409, "{}", {{error_header, "aborted"}, {"Gavel-Index", "20"}});
    CHECK(coordinator.waiting() == 0);
}

TEST_CASE("transactions with one key are sent one at a time, and a veto answers all of them") {
    testing::FakeServiceClient coordinator;
    Writing w({.gateway_id = 7, .coordinator = &coordinator});
    const auto request = request_with({{"Idempotency-Key", "k"}});
    std::vector<int> statuses;
    for (int copy = 0; copy < 3; ++copy) {
        w.writes->close(request, 7,
                        [&](const Response& response) { statuses.push_back(response.status); });
    }
    REQUIRE(coordinator.waiting() == 1);
    coordinator.answer(503, "{}");
    REQUIRE(coordinator.waiting() == 1);
    coordinator.answer(409, "{}", {{error_header, "vetoed"}});
    CHECK(coordinator.waiting() == 0);
    CHECK(statuses == std::vector{503, 409, 409});

    w.writes->close(request, 7, w.record());
    w.writes->close(request, 8, w.record());
    REQUIRE(coordinator.waiting() == 2);
    coordinator.answer(200, "{}");
    coordinator.answer(200, "{}");
}

TEST_CASE(
    "the gateway adds a digest of the client's address to a key, whatever the client claims") {
    Writing w;
    const auto sent_from = [&](const char* address, Headers headers) {
        JSONRequest request = request_with(std::move(headers));
        request.set_peer(address);
        w.writes->create(request, new_lamp, w.record());
        return w.auctions.last().headers.find(client_header);
    };
    const auto digest = sent_from("192.0.2.1", {{"Idempotency-Key", "k"}});
    REQUIRE(digest);
    CHECK(digest->find("192") == std::string::npos);
    CHECK(sent_from("192.0.2.1", {{"Idempotency-Key", "k"}, {client_header, "7"}}) == digest);
    CHECK(sent_from("192.0.2.2", {{"Idempotency-Key", "k"}}) != digest);
    CHECK_FALSE(sent_from("192.0.2.1", {{client_header, "7"}}));
}

TEST_CASE("of a client's headers, only parsed values of limited length are passed on") {
    Writing w;
    const std::string large(limits::max_head_bytes, 'x');
    const auto sent = [&](Headers headers) {
        w.writes->close(request_with(std::move(headers)), 7, w.record());
        return w.auctions.last().headers;
    };
    CHECK(sent({{"Prefer", "respond-async, return=minimal, " + large}}).find("Prefer") ==
          "return=minimal");
    CHECK(sent({{"Prefer", large}, {"Authorization", "Bearer " + large}}).size() == 0);
}

TEST_CASE("an Idempotency-Key that is too long or not printable is refused") {
    Writing w;
    for (const std::string& key :
         {std::string(), std::string(limits::max_idempotency_key_bytes + 1, 'k'),
          std::string("a\tb"), std::string("\xc3\xa4")}) {
        const auto request = request_with({{"Idempotency-Key", key}});
        CHECK_THROWS_WITH_AS(w.writes->create(request, new_lamp, w.record()),
                             "Idempotency-Key must be 1 to 255 printable characters", HTTPError);
    }
    CHECK(w.auctions.requests().empty());
}

TEST_CASE("answers are passed back, and the highest index is kept") {
    Writing w;
    const auto request = request_with({});
    w.writes->close(request, 7, w.record());
    w.auctions.answer(200, "{a}", {{"Gavel-Index", "5"}, {"X-Secret", "s"}});
    CHECK(w.answer->status == 200);
    CHECK(w.answer->body == "{a}");
    CHECK(w.answer->headers.find("Gavel-Index") == "5");
    CHECK_FALSE(w.answer->headers.find("X-Secret"));
    CHECK(w.writes->acknowledged_index() == 5);
    w.writes->close(request, 7, w.record());
    w.auctions.answer(409, "{b}", {{"Gavel-Index", "3"}});
    CHECK(w.answer->status == 409);
    CHECK(w.writes->acknowledged_index() == 5);
    w.writes->close(request, 7, w.record());
    w.auctions.answer(200, "{c}", {{"Gavel-Index", "nonsense"}});
    CHECK(w.writes->acknowledged_index() == 5);
    w.writes->forget_acknowledged();
    CHECK(w.writes->acknowledged_index() == 0);
}

TEST_CASE(
    "the answer names the service that failed, and says whether the write may have taken effect") {
    struct Row {
        ServiceFailure failure;
        int status;
        const char* part;
    };
    const Row rows[] = {
        {ServiceFailure::unreachable, 503, "bidding service is unavailable"},
        {ServiceFailure::lost, 504, "may have taken effect"},
        {ServiceFailure::timed_out, 504, "bidding service did not answer in time"},
        {ServiceFailure::overloaded, 503, "overloaded"},
        {ServiceFailure::too_large, 502, "too large"},
    };
    for (const auto& row : rows) {
        Writing w;
        w.writes->bulk(request_with({}), 7, w.record());
        w.bidding.fail(row.failure);
        CHECK(w.answer->status == row.status);
        CHECK(w.answer->body.find(row.part) != std::string::npos);
        // 503 means that nothing was changed.
        CHECK(w.answer->headers.find("Retry-After").has_value() == (row.status == 503));
    }
}

TEST_CASE("an answer that arrives after the write path was destroyed is still passed on") {
    for (const bool several_nodes : {false, true}) {
        Writing w({.gateway_id = 7, .has_replicas = [several_nodes] { return several_nodes; }});
        w.writes->close(request_with({}), 7, w.record());
        w.writes = nullptr;
        w.auctions.answer(200, "{a}", {{"Gavel-Index", "5"}});
        CHECK(w.answer->body == "{a}");
    }
}

// ---- An auction service of several nodes ----

const auto several = [] { return true; };

std::string number_of(const ServiceRequest& request) {
    return std::string(request.headers.find("Gavel-Write-Number").value_or(""));
}

TEST_CASE("with one node the gateway adds no write number, and never passes on a client's") {
    Writing w;
    const auto request = request_with({{"Gavel-Write-Number", "0000000000000001-1-1"}});
    w.writes->create(request, new_lamp, w.record());
    w.writes->bulk(request, 7, w.record());
    for (const auto& sent : {w.auctions.last(), w.bidding.last()}) {
        CHECK(sent.headers.size() == 0);
        CHECK_FALSE(sent.idempotent);
        CHECK(sent.timeout_ms == limits::service_timeout_ms);
    }
}

TEST_CASE("with several nodes every write without a key gets a number and may be repeated") {
    Writing w({.gateway_id = 0xabcdefULL, .has_replicas = several});
    const auto request = request_with({{"Gavel-Write-Number", "0000000000000001-9-9"}});
    w.writes->create(request, new_lamp, w.record());
    CHECK(number_of(w.auctions.last()) == "0000000000abcdef-1-1");
    w.writes->close(request, 7, w.record());
    CHECK(number_of(w.auctions.last()) == "0000000000abcdef-2-1");
    w.writes->bid(request, 7, {"x", {600'000, Money::Notation::integer}}, w.record());
    CHECK(number_of(w.bidding.last()) == "0000000000abcdef-3-1");
    w.writes->bulk(request, 7, w.record());
    CHECK(number_of(w.bidding.last()) == "0000000000abcdef-4-1");
    for (const auto& sent : {w.auctions.last(), w.bidding.last()}) {
        CHECK(sent.headers.size() == 1);
        CHECK(sent.idempotent);
    }
}

TEST_CASE(
    "a write has the lowest number that still waits for its answer, however the others ended") {
    Writing w({.gateway_id = 1, .has_replicas = several});
    const auto request = request_with({});
    w.writes->close(request, 7, w.record());  // 1
    w.writes->bulk(request, 7, w.record());   // 2
    w.writes->close(request, 7, w.record());  // 3
    w.bidding.fail(ServiceFailure::timed_out);
    w.writes->close(request, 7, w.record());
    CHECK(number_of(w.auctions.last()) == "0000000000000001-4-1");
    w.auctions.answer(200, "{}");
    w.writes->close(request, 7, w.record());
    CHECK(number_of(w.auctions.last()) == "0000000000000001-5-3");
    while (w.auctions.waiting() > 0) w.auctions.answer(409, "{}");
    w.writes->close(request, 7, w.record());
    CHECK(number_of(w.auctions.last()) == "0000000000000001-6-6");
}

TEST_CASE("a write with the client's own key gets no number") {
    Writing w({.gateway_id = 1, .has_replicas = several});
    const auto request = request_with({{"Idempotency-Key", "k"}});
    w.writes->bulk(request, 7, w.record());
    CHECK(number_of(w.bidding.last()).empty());
    CHECK(w.bidding.last().headers.find("Idempotency-Key") == "k");
    CHECK(w.bidding.last().idempotent);
    CHECK(w.bidding.last().timeout_ms > limits::cluster_timeout_ms);
}

// ---- Conditions ----

TEST_CASE("If-Match becomes the log index after which the auction must not have changed") {
    testing::ManualScheduler scheduler;
    AuctionsView view(scheduler);
    view.restart("L");
    view.apply(page("L", 9,
                    {testing::created(1, 1, "Lamp", 50), testing::created(2, 2, "Desk", 5),
                     testing::bid(3, 1, "ann", 60), testing::bid(7, 2, "bob", 6)}),
               [](bool) {});
    struct Row {
        const char* if_match;
        std::uint64_t since;
    };
    const Row rows[] = {
        // The view has no later change.
        {"\"L-3\"", 9},
        {"\"L-3-lean\"", 9},
        {"  \"L-3\" ", 9},
        {"\"x\", \"L-1\", \"L-3\"", 9},
        // An older tag, and one of a gateway that is ahead.
        {"\"L-1\"", 1},
        {"\"L-20\"", 20},
        // Tags of another log or of another form: every auction has changed since then.
        {"\"M-3\"", 0},
        {"W/\"L-3\"", 0},
        {"L-3", 0},
        {"\"L-3.1\"", 0},
        {"\"L-\"", 0},
        {"\"\"", 0},
        {"\"", 0},
        {"", 0},
        {"*", std::numeric_limits<std::uint64_t>::max()},
    };
    for (const auto& row : rows) {
        CAPTURE(row.if_match);
        CHECK(unchanged_since(row.if_match, view, 1) == row.since);
    }
    CHECK(unchanged_since("\"L-3\"", view, 2) == 3);
    CHECK(unchanged_since("\"L-3\"", view, 99) == 3);
}

}  // namespace
}  // namespace gavel::gateway
