#include <doctest/doctest.h>

#include <string>

#include "services/auction/house/live_book.h"
#include "tests/auction/ruled_commands.h"

// An operator moves the end of all open auctions.
namespace gavel::auction {
namespace {

constexpr std::int64_t one_minute_us = 60 * second_us;

Command extend(std::int64_t seconds) {
    return {.action = ExtendAuctions{seconds}};
}

std::int64_t end_of(const TimedBook& b, AuctionId id) {
    return b.at(id).in_log_time(b.at(id).closing_time_us);
}

TEST_CASE("all open auctions that have an end are extended, once for each key") {
    TimedBook b;
    const auto one = b.make("Lamp", 50, 60);
    const auto other = b.make("Desk", 50, 120);
    const auto endless = b.make("Bowl", 50);
    const auto closed = b.make("Vase", 50, 60);
    b.apply(close(closed));
    AuctionRules later = proxy_rules();
    later.opens_at_us = start_us + one_minute_us;
    const auto scheduled = b.apply(create(later, 50, 60)).outcome.auction_id;
    const std::int64_t scheduled_end_us = end_of(b, scheduled);

    const Applied extended = b.apply(with_key(extend(600), "k"));
    CHECK(event_names(extended) == "extended extended");
    CHECK(extended.outcome.code == OutcomeCode::accepted);
    CHECK(extended.outcome.affected == 2);
    CHECK(b.apply(with_key(extend(600), "k")).outcome == extended.outcome);
    CHECK(end_of(b, one) == start_us + 11 * one_minute_us);
    CHECK(end_of(b, other) == start_us + 12 * one_minute_us);
    CHECK(end_of(b, endless) == 0);
    CHECK(b.at(closed).status == AuctionStatus::closed);
    CHECK(end_of(b, scheduled) == scheduled_end_us);
    b.now_us += 10 * one_minute_us;
    CHECK(b.apply(bid(one, "ann", 60)).outcome.code == OutcomeCode::accepted);
    CHECK(b.book.due_auctions(start_us + 11 * one_minute_us, 9).size() == 2);
}

TEST_CASE(
    "an auction whose end has passed without being recorded gets the whole time from now on") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 60);
    b.now_us += 60 * one_minute_us;
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == OutcomeCode::not_open);
    b.apply(extend(600));
    CHECK(end_of(b, id) == b.now_us + 10 * one_minute_us);
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == OutcomeCode::accepted);
}

TEST_CASE("a soft close keeps its window, and its hard end moves with the end") {
    TimedBook b;
    AuctionRules rules = proxy_rules();
    rules.soft_close = SoftClose{60, 120, 10, start_us + 11 * one_minute_us};
    const auto id = b.apply(create(rules, 50, 600)).outcome.auction_id;
    b.apply(extend(600));
    b.now_us = start_us + 19 * one_minute_us - second_us;
    CHECK(event_names(b.apply(bid(id, "ann", 60))) == "bid");
    b.now_us = start_us + 19 * one_minute_us + 30 * second_us;
    CHECK(event_names(b.apply(bid(id, "bob", 70))) == "bid extended");
    CHECK(end_of(b, id) == start_us + 21 * one_minute_us);
}

TEST_CASE("a falling price goes back to the price before the outage, and clients can compute it") {
    LiveBook live;
    EventBatch last_events;
    std::int64_t now_us = start_us;
    const auto apply = [&](Command command) {
        command.time_us = now_us;
        last_events = {};
        return live.apply(command, &last_events);
    };
    const auto id = apply(with_seed(create(format_rules(Format::dutch), 50, 3'600))).auction_id;
    now_us += 3 * one_minute_us;  // 20 now
    apply(extend(120));
    CHECK(last_events.json(0, 1).find(R"("opens_at":1700000120)") != std::string::npos);
    CHECK(apply(bid(id, "ann", 39)).code == OutcomeCode::too_low);
    CHECK(apply(buy_now(id, "ann")).code == OutcomeCode::price_changed);
    CHECK(apply(buy_now(id, "ann", money(40))).code == OutcomeCode::accepted);
    CHECK(live.book().find(id)->current_bid() == money(40));
    const auto json_of = [id](const LiveBook& book) {
        std::string text;
        book.document(id)->append_json(text, book.document(id)->current());
        return text;
    };
    CHECK(json_of(live).find(R"("opens_at":1700000120)") != std::string::npos);
    CHECK(json_of(LiveBook(AuctionBook::deserialize(live.book().serialize()))) == json_of(live));
}

TEST_CASE("a locked auction is extended, too") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 60);
    b.apply(prepare_close("t", id));
    b.apply(extend(600));
    CHECK_FALSE(b.book.next_due_us());
    b.apply(abort("t"));
    CHECK(b.book.next_due_us() == start_us + 11 * one_minute_us);
}

TEST_CASE("auctions that are held are not due, others are") {
    TimedBook b;
    const auto held = b.make("held", 50, 60);
    const auto next = b.make("next", 50, 180);
    const auto is_held = [held](AuctionId id, std::int64_t) { return id == held; };
    CHECK(b.book.next_due_us(is_held) == start_us + 3 * one_minute_us);
    CHECK(b.book.due_auctions(start_us + 3 * one_minute_us, 9, is_held) == std::vector{next});
}

TEST_CASE("the proof of an extended auction holds") {
    for (const std::int64_t passed_us : {one_minute_us, 90 * one_minute_us}) {
        CAPTURE(passed_us);
        TimedBook b;
        AuctionRules rules = proxy_rules();
        rules.soft_close = SoftClose{600, 600, 100, 0};
        const auto id = b.apply(with_seed(create(rules, 50))).outcome.auction_id;
        b.apply(bid(id, "ann", 60));
        b.now_us += passed_us;
        b.apply(extend(300));
        b.now_us += second_us;
        CHECK(b.apply(maximum(id, "bob", 100)).outcome.code == OutcomeCode::accepted);
        const std::string proof = end_with_proof(b, id);
        CHECK(proof.find(R"("act":"extend","seconds":300)") != std::string::npos);
    }
}

}  // namespace
}  // namespace gavel::auction
