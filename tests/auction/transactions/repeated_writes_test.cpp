#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "common/http/client/forwarding.h"
#include "tests/auction/service.h"

// A try that a gateway has abandoned arrives after the refusal of a later try.
namespace gavel::auction {
namespace {

Headers try_of(Headers headers, bool is_repetition) {
    headers.set(write_number_header, "0123456789abcdef-1-1");
    if (is_repetition) headers.set(repeat_header, "1");
    return headers;
}

struct VotingService : Service {
    int transactions = 0;

    // `write` has the kind and its parameters.
    Answer vote(nlohmann::json write, std::uint64_t sent_after) {
        write.update({{"id", std::to_string(++transactions)},
                      {"vote_time_ms", 2'000},
                      {"participants", {"auction_service", "fraud"}},
                      {"needs_action", true},
                      {"sent_after", sent_after}});
        return post("/two_phase/vote_request", json_text(nlohmann::json{{"transaction", write}}),
                    {{caller_header, "house"}});
    }
    void veto_last() { apply(AbortTransaction{std::to_string(transactions), "no", "fraud"}); }
};

TEST_CASE("repeated writes: a try from before a veto gets no vote, but a later request does") {
    VotingService s;
    const std::string lot = s.make(), other_lot = s.make();
    const auto writes_about = [](const std::string& path, const char* name) {
        using nlohmann::json;
        return std::vector<json>{
            {{"kind", "create"}, {"request", {{"name", name}, {"starting_bid", 1}}}},
            {{"kind", "close"}, {"auction_id", path.substr(path.rfind('/') + 1)}},
            {{"kind", "write"}, {"method", "PATCH"}, {"path", path}, {"body", R"({"name":"U"})"}}};
    };
    const auto writes = writes_about(lot, "Tusk"), others = writes_about(other_lot, "Vase");
    for (std::size_t i = 0; i < writes.size(); ++i) {
        CAPTURE(i);
        const std::uint64_t before = s.last_index();
        REQUIRE(s.vote(writes[i], before)->status() == 200);
        s.veto_last();
        const Answer late = s.vote(writes[i], before);
        CHECK(late->header(error_header) == "aborted");
        CHECK(late->header("Gavel-Index") == std::to_string(s.last_index()));
        CHECK(s.vote(others[i], before)->status() == 200);
        CHECK(s.vote(writes[i], s.last_index())->status() == 200);
    }
}

TEST_CASE("repeated writes: the log stores the refusal of a repetition for the earlier try") {
    Service s;
    const std::string lot = s.make();
    const auto bid = [&](bool is_repetition) {
        return s.post(lot + "/bid", bid_of("ann", "40"), try_of({}, is_repetition));
    };
    const std::uint64_t before = s.last_index();
    CHECK(bid(false)->header(error_header) == "too_low");
    CHECK(s.last_index() == before);
    CHECK(bid(true)->header(error_header) == "too_low");
    CHECK(s.last_index() == before + 1);
    REQUIRE(s.send("PATCH", lot, R"({"starting_bid":10})", {{caller_header, "house"}})->status() ==
            200);
    s.scheduler.advance_ms(60'000);
    CHECK(bid(false)->header(error_header) == "too_low");
}

TEST_CASE("repeated writes: a refusal that the earlier try need not get is an unknown outcome") {
    Service s{AccessMode::accounts};
    const Headers bidder = s.sign_in();
    const std::string lamp = R"({"name":"Lamp","starting_bid":50})";
    CHECK(s.post("/auctions", lamp, try_of(bidder, false))->status() == 403);
    const Answer repeated = s.post("/auctions", lamp, try_of(bidder, true));
    CHECK(repeated->status() == 504);
    CHECK(repeated->header("Gavel-Final") == "1");
    CHECK(s.post("/auctions", R"({"name":7})", try_of(bidder, true))->status() == 400);
}

}  // namespace
}  // namespace gavel::auction
