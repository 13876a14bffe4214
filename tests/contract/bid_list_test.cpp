#include "services/contract/bid_list.h"

#include <doctest/doctest.h>

#include <random>
#include <string>
#include <vector>

#include "services/contract/limits.h"
#include "services/contract/rule_history.h"

namespace gavel {
namespace {

std::string packed_bytes(const BidList& list) {
    std::string bytes;
    list.packed().append_to(bytes, list.packed().end());
    return bytes;
}

TEST_CASE("packed bids keep their bytes, since snapshots have them") {
    BidList list;
    list.push_back({"#7", {5, Money::Notation::integer}, 100});
    list.push_back({"", {3, Money::Notation::decimal}, 101, true, "#7"});
    CHECK(packed_bytes(list) == "\x10#7\xc8\x01\x0a\x07\x02#7\x02\x03");
}

TEST_CASE("a list of bids that is unpacked at any length continues like the original") {
    std::mt19937_64 random(1);
    BidList original;
    BidList restored;
    std::vector<Bid> placed;
    for (int i = 0; i < 3'000; ++i) {
        const auto units = static_cast<std::int64_t>(random() % limits::max_money_units + 1);
        placed.push_back({std::string(random() % 40, 'n'),
                          {units, static_cast<Money::Notation>(random() % 2)},
                          static_cast<std::int64_t>(random()),
                          random() % 3 == 0,
                          random() % 9 == 0 ? "ann" : ""});
        original.push_back(placed.back());
        restored.push_back(placed.back());
        if (i < 40 || i % 701 == 0) restored = BidList::unpack(packed_bytes(restored));
    }
    CHECK(restored == original);
    CHECK(restored.name_bytes() == original.name_bytes());
    for (const BidList* list : {&original, &restored}) {
        CHECK(std::equal(list->begin(), list->end(), placed.begin(), placed.end()));
    }
}

TEST_CASE("the bid before the last one is right, whether or not they have the same time") {
    BidList list;
    std::vector<Bid> placed;
    for (const std::int64_t time_us : {0, 0, 1, 2, 2, 2, 3}) {
        placed.push_back({"b" + std::to_string(placed.size()), {std::ssize(placed) + 1}, time_us});
        list.push_back(placed.back());
        CHECK(std::equal(list.begin(), list.end(), placed.begin(), placed.end()));
    }
}

TEST_CASE("packed bids that end early or are out of range are refused") {
    BidList list;
    list.push_back({"ann", {5, Money::Notation::integer}, 100});
    const std::string bytes = packed_bytes(list);
    for (std::size_t size = 1; size < bytes.size(); ++size) {
        CHECK_THROWS_AS(BidList::unpack(bytes.substr(0, size)), MalformedBytes);
    }
    CHECK_THROWS_AS(BidList::unpack(bytes, 0, 99), MalformedBytes);
    list.push_back({"ann", {0, Money::Notation::integer}, 100});
    CHECK_THROWS_AS(BidList::unpack(packed_bytes(list)), MalformedBytes);
}

TEST_CASE("the history of the rules has each state since its last gap") {
    std::mt19937_64 random(1);
    RuleHistory history;
    history.note(0, "before the gap", 5);
    std::vector<RuleHistory::State> states;
    for (std::uint32_t count = 10; count < 1'000; ++count) {
        std::string members;
        for (auto left = random() % 8; left > 0; --left) members += "ab"[random() % 2];
        states.push_back({members, static_cast<std::int64_t>(random() % 3)});
        history.note(count, members, states.back().closing_time_us);
    }
    CHECK_FALSE(history.has(9));
    CHECK_FALSE(history.has(1'000));
    for (std::uint32_t i = 0; i < states.size(); ++i) {
        REQUIRE(history.after(10 + i).members == states[i].members);
        REQUIRE(history.after(10 + i).closing_time_us == states[i].closing_time_us);
        REQUIRE(history.closing_time_after(10 + i) == states[i].closing_time_us);
    }
}

}  // namespace
}  // namespace gavel
