#include "services/contract/event.h"

#include <doctest/doctest.h>

#include <random>
#include <stdexcept>

#include "common/base/json.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

constexpr std::int64_t now_us = 1'700'000'000'123'456;

Event created_event() {
    Event event;
    event.index = 7;
    event.n = 1;
    event.type = Event::Type::created;
    event.auction_id = 1'700'000'000'123;
    event.time_us = now_us;
    event.name = "Laptop";
    event.description = "Lightly used";
    event.starting_bid = {500'000, Money::Notation::integer};
    event.duration_seconds = 120;
    event.closing_time_us = now_us + 120'000'000;
    return event;
}

Event bid_event(Event::Type type = Event::Type::bid) {
    Event event;
    event.index = 8;
    event.type = type;
    if (type == Event::Type::closed) event.status = AuctionStatus::closed;
    if (type == Event::Type::ended) event.status = AuctionStatus::ended;
    event.auction_id = 7;
    event.time_us = now_us;
    event.bidder = "alice";
    event.amount = {600'000, Money::Notation::decimal};
    return event;
}

std::string page_of(const std::string& events, const std::string& index = "9") {
    return R"({"log_id":"log","index":)" + index + R"(,"events":[)" + events + "]}";
}

Event round_trip(const Event& event) {
    const auto page = parse_feed_page(page_of(to_json_text(event)));
    REQUIRE(page.events.size() == 1);
    return page.events.owned()[0];
}

void check_same(const Event& a, const Event& b) {
    CHECK(a.index == b.index);
    CHECK(a.n == b.n);
    CHECK(a.type == b.type);
    CHECK(a.auction_id == b.auction_id);
    CHECK(a.time_us == b.time_us);
    CHECK(a.name == b.name);
    CHECK(a.description == b.description);
    CHECK(a.starting_bid == b.starting_bid);
    CHECK(a.starting_bid.notation == b.starting_bid.notation);
    CHECK(a.duration_seconds == b.duration_seconds);
    CHECK(a.closing_time_us == b.closing_time_us);
    CHECK(a.bidder == b.bidder);
    CHECK(a.amount == b.amount);
    CHECK(a.amount.notation == b.amount.notation);
    CHECK(a.status == b.status);
    CHECK(a.rules == b.rules);
    CHECK(a.rule_state == b.rule_state);
    CHECK(a.automatic == b.automatic);
    CHECK(a.retracted_by == b.retracted_by);
}

TEST_CASE("an event has one text") {
    CHECK(to_json_text(created_event()) ==
          R"({"index":7,"n":1,"type":"created","auction_id":1700000000123,)"
          R"("timestamp":1700000000.123456,"name":"Laptop","description":"Lightly used",)"
          R"("starting_bid":50,"duration_seconds":120,"closing_time":1700000120.123456})");
    CHECK(to_json_text(bid_event()) ==
          R"({"index":8,"n":0,"type":"bid","auction_id":7,"timestamp":1700000000.123456,)"
          R"("bidder":"alice","amount":60.0})");
}

TEST_CASE("every type of event survives the feed") {
    check_same(round_trip(created_event()), created_event());
    for (const auto type : {Event::Type::bid, Event::Type::closed, Event::Type::ended}) {
        check_same(round_trip(bid_event(type)), bid_event(type));
    }
}

TEST_CASE("null, empty and no end survive the feed") {
    auto event = created_event();
    event.description = std::nullopt;
    event.duration_seconds = 0;
    event.closing_time_us = 0;
    check_same(round_trip(event), event);
    event.description = "";
    check_same(round_trip(event), event);

    auto ended = bid_event(Event::Type::ended);
    ended.bidder = "";
    check_same(round_trip(ended), ended);
}

TEST_CASE("hostile names survive the feed as they are") {
    const std::string names[] = {
        R"("],"events":[)",
        "\\\"",
        "</script><script>",
        std::string("a\0b", 3),
        "\n\r\t\x01\x1f\x7f",
        "\xe2\x80\xa8\xf0\x9f\x94\xa8",
        "{}",
        "null",
        std::string(limits::max_name_bytes, '"'),
    };
    for (const auto& name : names) {
        auto created = created_event();
        created.name = name;
        created.description = name;
        check_same(round_trip(created), created);
        auto bid = bid_event();
        bid.bidder = name;
        check_same(round_trip(bid), bid);
    }
}

TEST_CASE("amounts keep value and notation") {
    for (const std::int64_t units :
         {std::int64_t{1}, std::int64_t{5'000}, std::int64_t{10'000}, std::int64_t{752'525},
          limits::max_money_units - 1, limits::max_money_units}) {
        auto event = bid_event();
        event.amount = {units, Money::Notation::decimal};
        check_same(round_trip(event), event);
    }
    auto event = bid_event();
    event.amount = {limits::max_money_units, Money::Notation::integer};
    check_same(round_trip(event), event);
}

TEST_CASE("times keep their microsecond, today and at the end of the longest auction") {
    std::mt19937_64 random(1);
    const std::int64_t latest_us = now_us + limits::max_duration_seconds * 1'000'000;
    std::uniform_int_distribution<std::int64_t> any(0, latest_us);
    for (int i = 0; i < 20'000; ++i) {
        auto event = bid_event();
        event.time_us = any(random);
        REQUIRE(round_trip(event).time_us == event.time_us);
    }
    // Where a double's spacing is widest against the microsecond: just past 2^32 seconds.
    for (std::int64_t us = 4'294'967'296'000'000; us < 4'294'967'296'020'000; ++us) {
        auto event = bid_event();
        event.time_us = us;
        REQUIRE(round_trip(event).time_us == us);
    }
}

TEST_CASE("the largest numbers survive the feed") {
    auto event = bid_event();
    event.index = 9'999'999'999'999'999'999U;
    event.n = ~std::uint32_t{0};
    event.auction_id = event.index;
    check_same(round_trip(event), event);
}

TEST_CASE("a page may have no events") {
    const auto page = parse_feed_page(page_of("", "12"));
    CHECK(page.log_id == "log");
    CHECK(page.index == 12);
    CHECK(page.events.empty());
}

TEST_CASE("a page without a head ends the feed") {
    CHECK(parse_feed_page(page_of("", "12")).head == 12);
    CHECK(parse_feed_page(R"({"log_id":"log","index":12,"head":99,"events":[]})").head == 99);
    CHECK_THROWS_AS(parse_feed_page(R"({"log_id":"log","index":12,"head":"x","events":[]})"),
                    std::runtime_error);
}

TEST_CASE("events keep the order of the page") {
    const auto page =
        parse_feed_page(page_of(to_json_text(created_event()) + "," + to_json_text(bid_event())));
    REQUIRE(page.events.size() == 2);
    CHECK(page.events.owned()[0].type == Event::Type::created);
    CHECK(page.events.owned()[1].type == Event::Type::bid);
}

TEST_CASE("text that is not a page is refused") {
    const std::string bad[] = {
        "",
        "<html>",
        "null",
        "[]",
        "5",
        "{}",
        R"({"error":"not found"})",
        R"({"index":1,"events":[]})",
        R"({"log_id":"log","index":1})",
        R"({"log_id":5,"index":1,"events":[]})",
        R"({"log_id":"log","index":"1","events":[]})",
        R"({"log_id":"log","index":1,"events":null})",
        R"({"log_id":"log","index":1,"events":{}})",
        R"({"log_id":"log","index":1,"events":5})",
        R"({"log_id":"log","index":1,"events":[]}x)",
        page_of("5"),
        page_of("{}"),
        page_of("null"),
    };
    for (const auto& text : bad) {
        CAPTURE(text);
        CHECK_THROWS_AS(parse_feed_page(text), std::runtime_error);
    }
}

TEST_CASE("an event without its numbers or its price, or with a wrong value, is refused") {
    const auto refused = [](const Event& event, const char* field, const nlohmann::json& value) {
        auto object = parse_json(to_json_text(event));
        REQUIRE(object.contains(field));
        if (value.is_discarded()) {
            object.erase(field);
        } else {
            object[field] = value;
        }
        try {
            parse_feed_page(page_of(json_text(object)));
            return false;
        } catch (const std::runtime_error&) {
            return true;
        }
    };
    const nlohmann::json missing(nlohmann::json::value_t::discarded);
    for (const char* field : {"index", "starting_bid"}) {
        CHECK(refused(created_event(), field, missing));
    }
    for (const char* field : {"type", "amount"}) CHECK(refused(bid_event(), field, missing));
    for (const char* field : {"index", "n", "type", "auction_id", "timestamp", "name",
                              "description", "starting_bid", "duration_seconds", "closing_time"}) {
        CAPTURE(field);
        CHECK(refused(created_event(), field, nlohmann::json::array()));
    }
    CHECK(refused(bid_event(), "bidder", nullptr));
    CHECK(refused(bid_event(), "amount", 0));
    CHECK(refused(bid_event(), "amount", -5));
    CHECK(refused(bid_event(), "amount", 0.00001));
    CHECK(refused(bid_event(), "amount", 1e300));
    CHECK(refused(bid_event(), "amount", ~std::uint64_t{0}));
    CHECK(refused(bid_event(), "amount", "60"));
    CHECK(refused(bid_event(), "timestamp", 1e300));
    CHECK(refused(bid_event(), "timestamp", -1e300));
    CHECK(refused(bid_event(), "timestamp", "now"));
}

TEST_CASE("the history's payload is the name, the bid in words, or the highest bidder") {
    CHECK(history_payload(created_event()) == "Laptop");
    auto bid = bid_event();
    CHECK(history_payload(bid) == "alice bid $60.0");
    bid.amount = {600'000, Money::Notation::integer};
    CHECK(history_payload(bid) == "alice bid $60.0");
    bid.amount.units = 605'000;
    CHECK(history_payload(bid) == "alice bid $60.5");
    CHECK(history_payload(bid_event(Event::Type::closed)) == "alice");
    auto ended = bid_event(Event::Type::ended);
    ended.bidder = "";
    CHECK(history_payload(ended) == "");
}

TEST_CASE("an event's id names its log, its entry and its place in the entry") {
    CHECK(event_id("log", 12, 0) == "log-12.0");
    CHECK(event_id("log", ~std::uint64_t{0}, 3) == "log-18446744073709551615.3");
}

std::vector<Event> ruled_events() {
    Event created = created_event();
    created.status = AuctionStatus::scheduled;
    created.rules =
        R"("format":"english","soft_close":{"window_seconds":60},"rows":[{"step":1.50}])";
    created.rule_state = R"("min_next_bid":50)";
    Event automatic = bid_event();
    automatic.automatic = true;
    automatic.closing_time_us = now_us + 60'000'000;
    automatic.rule_state = R"("min_next_bid":65.0,"note":"a \"}{\\","is":null,"met":true,"n":-5)";
    Event opened = bid_event(Event::Type::opened);
    opened.bidder = "";
    Event extended = bid_event(Event::Type::extended);
    extended.closing_time_us = now_us + 90'000'000;
    Event retracted = bid_event(Event::Type::retracted);
    retracted.retracted_by = "bob";
    retracted.closing_time_us = now_us;
    retracted.rule_state = R"("min_next_bid":50)";
    Event bought = bid_event(Event::Type::closed);
    bought.status = AuctionStatus::bought;
    bought.rule_state = R"("outcome":"SOLD","winner":"alice","price":60.0)";
    Event cancelled = bid_event(Event::Type::closed);
    cancelled.status = AuctionStatus::cancelled;
    return {created, automatic, opened, extended, retracted, bought, cancelled};
}

TEST_CASE("the public data of an auction's rules survives the feed unchanged") {
    for (const auto& event : ruled_events()) {
        CAPTURE(to_string(event.type));
        check_same(round_trip(event), event);
    }
}

TEST_CASE("a page that was cut off is refused, wherever it ends") {
    std::string page = page_of(to_json_text(created_event()));
    for (const auto& event : ruled_events())
        page.insert(page.size() - 2, "," + to_json_text(event));
    CHECK(parse_feed_page(page).events.size() == 1 + ruled_events().size());
    for (std::size_t i = 0; i < page.size(); ++i) {
        CHECK_THROWS_AS(parse_feed_page(page.substr(0, i)), std::runtime_error);
    }
}

TEST_CASE("unknown members, spaces and another order of members change nothing") {
    const std::string event = to_json_text(bid_event());
    std::string newer = event;
    newer.insert(1, R"("of_a_newer_version":{"list":[{}, "]\"}"]},"flag":true,)");
    std::string spaced;
    for (const char c : event)
        spaced += c == ',' || c == ':' ? std::string(" ") + c + "\n" : std::string(1, c);
    const std::string reordered = json_text(parse_json(event));
    const auto page = parse_feed_page(page_of(newer + "," + spaced + "," + reordered));
    REQUIRE(page.events.size() == 3);
    for (const auto& read : page.events) check_same(read, bid_event());
}

TEST_CASE("events of unknown types and events without a lot are skipped") {
    const std::string bid = to_json_text(bid_event());
    for (const char* later : {R"({"index":8,"n":3,"type":"voided","auction_id":7,"amount":60})",
                              R"({"amount":-5,"name":{"of":"a sale"},"index":8,"type":"paused"})",
                              R"({"index":8,"n":3,"type":"opened","sale_id":1})"}) {
        CAPTURE(later);
        const auto page = parse_feed_page(page_of(bid + "," + later + "," + bid));
        REQUIRE(page.events.size() == 2);
        for (const auto& read : page.events) check_same(read, bid_event());
    }
    for (const char* broken :
         {R"({"type":"paused"})", R"({"index":8})", R"({"index":8,"type":"paused","name":})",
          R"({"index":8,"n":3,"type":"closed","auction_id":null})"}) {
        CHECK_THROWS_AS(parse_feed_page(page_of(broken)), std::runtime_error);
    }
}

TEST_CASE("edits and settlements have their own types, and are read in their earlier form too") {
    Event edited = created_event();
    edited.type = Event::Type::edited;
    Event settled = bid_event(Event::Type::settled);
    settled.name = "alice: paid";
    settled.settlement = R"("paid_at":5.0)";
    for (const Event& event : {edited, settled}) {
        auto object = parse_json(to_json_text(event));
        CHECK(object["type"] == to_string(event.type));
        object["type"] = "created";
        const auto earlier = parse_feed_page(page_of(json_text(object)));
        CHECK(to_json_text(earlier.events.owned().at(0)) == to_json_text(event));
    }
}

TEST_CASE("a page cannot exhaust the stack") {
    const std::string deep(1'000'000, '[');
    CHECK_THROWS_AS(parse_feed_page(R"({"unknown":)" + deep), std::runtime_error);
}

TEST_CASE("the history has payloads for events of rules") {
    const auto events = ruled_events();
    CHECK(history_payload(events[2]) == "");
    CHECK(history_payload(events[3]) == "1700000090.123456");
    CHECK(history_payload(events[4]) == "bob retracted, now $60.0");
    CHECK(history_payload(events[5]) == "alice");
}

}  // namespace
}  // namespace gavel
