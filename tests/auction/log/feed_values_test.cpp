#include <doctest/doctest.h>

#include <any>
#include <random>
#include <string>
#include <utility>

#include "services/auction/house/recent_bids.h"
#include "services/contract/event.h"
#include "services/contract/limits.h"
#include "tests/auction/service.h"

// Readers of the feed within the process get the newest bids as values.
namespace gavel::auction {
namespace {

Answer feed_with_values(auction::Service& house, std::uint64_t after, std::uint64_t limit = 100) {
    JSONRequest request("GET",
                        "/feed?after=" + std::to_string(after) + "&limit=" + std::to_string(limit));
    request.set_takes_value(true);
    return testing::ask(house.service.handler(), std::move(request));
}

std::string all_of_page(const FeedPage& page) {
    std::string text = page.log_id;
    for (const auto number : {page.index, page.head, page.settings_index, page.messages_index}) {
        text += ' ' + std::to_string(number);
    }
    append_generations(text, page.generations);
    for (const Event& event : page.events) {
        append_json(text, event);
        text += name_of(event.status) + std::to_string(event.bid_number);
        text += std::to_string(static_cast<int>(event.stage));
    }
    return text;
}

Event bid_in_entry(std::uint64_t index, std::int64_t time_us = 0) {
    Event bid;
    bid.type = Event::Type::bid;
    bid.index = index;
    bid.time_us = time_us;
    return bid;
}

TEST_CASE("a page as a value equals the page that a reader parses") {
    auction::Service house;
    const std::string plain = house.make();
    const auto created = house.post(
        "/auctions", R"({"name":"Vase","starting_bid":50,"proxy":true,"increments":1,"reserve":90,)"
                     R"("duration_seconds":30,"soft_close":{"window_seconds":60,)"
                     R"("extension_seconds":60}})");
    const std::string ruled = created->header("Location");
    std::mt19937 random(1);
    int values = 0;
    for (int step = 0; step < 200; ++step) {
        house.scheduler.advance_ms(10);
        const std::string member = random() % 3 == 0 ? "max_amount" : "amount";
        house.post((random() % 3 == 0 ? plain : ruled) + "/bid",
                   R"({"bidder":"b)" + std::to_string(random() % 3) + "\",\"" + member +
                       "\":" + std::to_string(50 + step + random() % 5) +
                       (random() % 2 == 0 ? ".5}" : "}"));
        if (random() % 30 == 0) house.make();
        const std::uint64_t after = house.last_index() - random() % 3;
        const std::uint64_t limit = 1 + random() % 4;
        const auto text = house.send(
            "GET", "/feed?after=" + std::to_string(after) + "&limit=" + std::to_string(limit));
        const auto answer = feed_with_values(house, after, limit);
        if (const auto* const page = std::any_cast<FeedPage>(&answer->response.value)) {
            CHECK(all_of_page(*page) == all_of_page(parse_feed_page(text->body())));
            values += page->events.empty() ? 0 : 1;
        } else {
            CHECK(answer->body() == text->body());
        }
        CHECK_FALSE(text->response.value.has_value());
    }
    CHECK(values > 100);
}

TEST_CASE("a page with another event than a bid is JSON") {
    auction::Service house;
    const std::string lot = house.make();
    const std::uint64_t created = house.last_index();
    house.post(lot + "/bid", bid_of("ann", "60"));
    CHECK(feed_with_values(house, created)->response.value.has_value());
    CHECK(parse_feed_page(feed_with_values(house, created - 1)->body()).events.size() == 2);
}

TEST_CASE("an entry that readers parse in steps is not kept") {
    RecentBids recent;
    Event event = bid_in_entry(1);
    for (event.n = 1; event.n / 2 <= limits::parsed_events_at_once; event.n += 2)
        recent.add(Event(event));
    CHECK_FALSE(recent.between(0, 1));
}

TEST_CASE("recent bids are limited in number and age, and never lack a part of an entry") {
    RecentBids recent;
    recent.add(bid_in_entry(1));
    recent.add(bid_in_entry(1));
    for (std::uint64_t index = 2; index < limits::recent_bids; ++index) {
        recent.add(bid_in_entry(index));
    }
    CHECK(recent.between(0, 1).value().size() == 2);
    recent.add(bid_in_entry(limits::recent_bids));
    CHECK_FALSE(recent.between(0, 1));
    constexpr std::uint64_t dropped = RecentBids::block_events - 1;
    CHECK_FALSE(recent.between(dropped - 1, dropped));
    CHECK(recent.between(dropped, dropped + 2).value().size() == 2);
    constexpr std::uint64_t last = limits::recent_bids + 1;
    recent.add(bid_in_entry(last, limits::recent_bids_us + 1));
    CHECK_FALSE(recent.between(last - 3, last));
    CHECK(recent.between(last - 2, last).value().size() == 2);
}

TEST_CASE("readers share recent bids, which stay valid whatever follows") {
    constexpr std::uint64_t entries = RecentBids::block_events + 5;
    RecentBids recent;
    for (std::uint64_t index = 1; index <= entries; ++index) recent.add(bid_in_entry(index));
    const EventList early = recent.between(0, entries).value();
    CHECK(early.run(0).data() == recent.between(0, 1).value().run(0).data());

    constexpr std::size_t long_entry = 3 * RecentBids::block_events;
    for (std::size_t i = 0; i < long_entry; ++i) recent.add(bid_in_entry(entries + 1));
    CHECK(recent.between(entries, entries + 1).value().run(0).size() == long_entry);

    recent = RecentBids();
    std::uint64_t index = 0;
    for (const Event& event : early) CHECK(event.index == ++index);
    CHECK(index == entries);
}

}  // namespace
}  // namespace gavel::auction
