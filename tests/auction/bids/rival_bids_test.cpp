#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/auction/service.h"

// Many guests bid the ask of a live lot before the first of these bids is applied.
namespace gavel::auction {
namespace {

// A live lot on the block, with the ask 100.
struct Saleroom : auction::Service {
    std::string lot;

    Saleroom() : auction::Service{.mode = AccessMode::accounts} {
        const Headers house = testing::as_operator();
        const auto made = post("/sales", R"({"name":"Live","currency":"EUR"})", house);
        const std::string sale = parse_json(made->body())["sale"]["id"];
        lot = post("/auctions",
                   R"({"name":"Clock","starting_bid":100,"increments":10,"live":true,"sale_id":")" +
                       sale + "\"}",
                   house)
                  ->header("Location");
        REQUIRE(post("/sales/" + sale + "/open", "{}", house)->status() == 200);
        REQUIRE(post(lot + "/live", R"({"act":"open"})", house)->status() == 200);
    }
    // Its key is the same for each of its bids of an amount.
    Answer begin_bid(Headers guest, int amount = 100) {
        guest.set("Idempotency-Key", std::to_string(amount));
        return start("POST", lot + "/bid", R"({"amount":)" + std::to_string(amount) + "}", guest);
    }
    std::vector<Headers> guests(int count, std::int64_t limit = 1'000) {
        std::vector<Headers> all;
        all.reserve(static_cast<std::size_t>(count));
        while (count-- > 0) all.push_back(sign_in(Role::bidder, limit));
        return all;
    }
    std::vector<Answer> bid_at_once(const std::vector<Headers>& crowd) {
        std::vector<Answer> answers;
        answers.reserve(crowd.size());
        for (const Headers& guest : crowd) answers.push_back(begin_bid(guest));
        scheduler.run_ready();
        return answers;
    }
};

TEST_CASE("of many bids on one ask the first wins, and the others are refused without an entry") {
    Saleroom room;
    const auto crowd = room.guests(50);
    const std::uint64_t before = room.last_index();
    const auto answers = room.bid_at_once(crowd);
    CHECK(room.last_index() == before + 1);
    CHECK(answers.front()->status() == 200);
    for (std::size_t i = 1; i < answers.size(); ++i) {
        CHECK(answers[i]->status() == 409);
        CHECK(parse_json(answers[i]->body())["min_next_bid"] == 110);
    }
}

TEST_CASE("when the first bid on an ask is refused, the next one has it") {
    Saleroom room;
    auto crowd = room.guests(5);
    crowd.front() = room.sign_in(Role::bidder, 99);
    const std::uint64_t before = room.last_index();
    const auto answers = room.bid_at_once(crowd);
    CHECK(answers[0]->header(error_header) == "over_limit");
    CHECK(answers[1]->status() == 200);
    CHECK(answers[4]->status() == 409);
    CHECK(room.last_index() == before + 2);
}

TEST_CASE("a bid wins an ask behind more refused rivals than it waits for") {
    Saleroom room;
    auto crowd = room.guests(limits::max_waits_for_rivals + 3, 99);
    crowd.push_back(room.sign_in());
    const auto answers = room.bid_at_once(crowd);
    CHECK(answers.back()->status() == 200);
    for (const auto& answer : answers) CHECK(answer->arrived);
}

TEST_CASE("a bid that is repeated while it is under way gets its first answer") {
    Saleroom room;
    const Headers guest = room.sign_in();
    const auto answers = room.bid_at_once({guest, guest});
    CHECK(answers[1]->status() == 200);
    CHECK(answers[1]->header("Idempotent-Replayed") == "true");
    CHECK(answers[1]->body() == answers[0]->body());
}

TEST_CASE("a higher bid does not wait for the bids on the ask") {
    Saleroom room;
    const auto crowd = room.guests(3);
    const auto first = room.begin_bid(crowd[0]);
    const auto rival = room.begin_bid(crowd[1]);
    const auto higher = room.begin_bid(crowd[2], 150);
    room.scheduler.run_ready();
    CHECK(first->status() == 200);
    CHECK(higher->status() == 200);
    CHECK(parse_json(rival->body())["min_next_bid"] == 160);
}

}  // namespace
}  // namespace gavel::auction
