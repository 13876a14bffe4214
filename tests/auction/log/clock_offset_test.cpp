#include <doctest/doctest.h>

#include <string>

#include "services/auction/house/live_book.h"
#include "tests/auction/ruled_commands.h"

// The effect of a correction of the clock. `now_us` of these books is log time.
namespace gavel::auction {
namespace {

constexpr std::int64_t hour_us = 3'600 * second_us;
constexpr std::int64_t minute_us = 60 * second_us;

Command set_clock(std::int64_t offset_us, std::int64_t started_us = start_us) {
    return {.action = SetClockOffset{offset_us, started_us}};
}

// The end in Unix time.
std::int64_t public_end(const TimedBook& b, AuctionId id) {
    return b.book.public_clock().at(b.at(id).in_log_time(b.at(id).closing_time_us));
}

TEST_CASE("an auction that was just created keeps its remaining time when the clock is corrected") {
    for (const std::int64_t offset_us : {hour_us, -hour_us}) {
        CAPTURE(offset_us);
        TimedBook b;
        const auto id = b.make("Lamp", 50, 60);
        b.now_us += 12 * second_us;
        const Applied corrected = b.apply(set_clock(offset_us));
        CHECK(event_names(corrected) == "extended");
        CHECK(public_end(b, id) == b.now_us + offset_us + 48 * second_us);
        b.now_us += 47 * second_us;
        CHECK(b.book.due_auctions(b.now_us, 9).empty());
        CHECK(b.apply(bid(id, "ann", 60)).outcome.code == OutcomeCode::accepted);
        b.now_us += second_us;
        CHECK(b.apply(bid(id, "bob", 70)).outcome.code == OutcomeCode::not_open);
        CHECK(b.book.due_auctions(b.now_us, 9).size() == 1);
    }
}

TEST_CASE("an older auction keeps its announced end, and so does one from before the start") {
    for (const std::int64_t offset_us : {10 * minute_us, -10 * minute_us}) {
        CAPTURE(offset_us);
        TimedBook b;
        const auto old = b.make("Lamp", 50, 3'600);
        b.now_us += 9 * minute_us;
        const auto before_start = b.make("Desk", 50, 3'600);
        b.now_us += 2 * minute_us;
        const std::int64_t started_us = b.now_us;
        const auto recent = b.make("Vase", 50, 3'600);
        const auto endless = b.make("Bowl", 50);
        const std::int64_t ends_us[] = {public_end(b, old), public_end(b, before_start)};
        const std::uint64_t changed_index = b.at(old).changed_index;
        CHECK(event_names(b.apply(set_clock(offset_us, started_us))) ==
              "extended");  // the recent one
        CHECK(public_end(b, old) == ends_us[0]);
        CHECK(public_end(b, before_start) == ends_us[1]);
        CHECK(public_end(b, recent) == b.now_us + offset_us + hour_us);
        CHECK(public_end(b, endless) == 0);
        CHECK(b.at(old).changed_index == changed_index);
        CHECK(b.book.next_due_us() ==
              std::min(ends_us[0] - offset_us, b.at(recent).closing_time_us));
    }
}

TEST_CASE("a step and its reversal change no end, also of a lot that the step has made overdue") {
    for (const std::int64_t offset_us : {hour_us, -hour_us}) {
        CAPTURE(offset_us);
        TimedBook b;
        const auto old = b.make("Lamp", 50, 3'000);
        b.now_us += 11 * minute_us;
        const auto recent = b.make("Desk", 50, 3'000);
        const std::int64_t ends_us[] = {public_end(b, old), public_end(b, recent)};
        b.now_us += 9 * minute_us;
        b.apply(set_clock(offset_us));
        b.now_us += 5 * minute_us;
        b.apply(set_clock(0));
        CHECK(public_end(b, old) == ends_us[0]);
        CHECK(public_end(b, recent) == ends_us[1]);
        CHECK(b.apply(bid(old, "ann", 60)).outcome.code == OutcomeCode::accepted);
        end_with_proof(b, old);
    }
}

TEST_CASE("before format 36, a correction ends a lot at once, and its reversal skips that lot") {
    TimedBook b;
    const auto apply_old = [&b](Command command) {
        command.rules_version = Command::rules_of_0_8 - 1;
        return b.apply(std::move(command));
    };
    const auto id = apply_old(create("Lamp", 50, 1'800)).outcome.auction_id;
    b.now_us += 15 * minute_us;
    apply_old(set_clock(hour_us));
    CHECK(public_end(b, id) == b.now_us + hour_us);
    b.now_us += second_us;
    CHECK(event_names(apply_old(set_clock(0))).empty());
    CHECK(apply_old(bid(id, "ann", 60)).outcome.code == OutcomeCode::not_open);
    CHECK(event_names(apply_old(expire(id))) == "ended");
    check_every_proof(b.book);
}

TEST_CASE("a correction of the clock does not reopen an auction that has ended") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 60);
    b.now_us += 20 * minute_us;
    b.apply(expire(id));
    CHECK(event_names(b.apply(set_clock(-hour_us))).empty());
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == OutcomeCode::not_open);
    CHECK(public_end(b, id) == start_us + minute_us);
}

TEST_CASE("a locked auction keeps its announced end, too") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 3'600);
    b.now_us += 15 * minute_us;
    b.apply(prepare_close("t", id));
    b.apply(set_clock(minute_us));
    CHECK_FALSE(b.book.next_due_us());
    b.apply(abort("t"));
    CHECK(b.book.next_due_us() == start_us + hour_us - minute_us);
    CHECK(public_end(b, id) == start_us + hour_us);
}

TEST_CASE("times in requests are Unix times") {
    TimedBook b;
    b.apply(set_clock(hour_us));
    AuctionRules rules = proxy_rules();
    rules.opens_at_us = b.now_us + hour_us + 30 * second_us;
    const auto id = b.apply(create(rules, 50, 60)).outcome.auction_id;
    CHECK(b.book.next_due_us() == b.now_us + 30 * second_us);
    CHECK(public_end(b, id) == rules.opens_at_us + minute_us);
    b.apply(set_clock(0));
    CHECK(public_end(b, id) == rules.opens_at_us + minute_us);
    CHECK(b.book.next_due_us() == rules.opens_at_us);
}

TEST_CASE("past times do not change, also after a restore from a snapshot") {
    LiveBook live;
    EventBatch last_events;
    std::int64_t now_us = start_us;
    const auto apply = [&](Command command) {
        command.time_us = now_us;
        last_events = {};
        return live.apply(command, &last_events);
    };
    const auto json_of = [](const LiveBook& book, AuctionId id) {
        std::string text;
        book.document(id)->append_json(text, book.document(id)->current());
        return text;
    };
    const auto id = apply(create("Lamp", 50, 3'600)).auction_id;
    apply(bid(id, "ann", 60));
    now_us += 5 * second_us;
    apply(set_clock(hour_us));
    const std::string events(last_events.json(0, 1));
    CHECK(events.find(R"("type":"extended")") != std::string::npos);
    CHECK(events.find(R"("closing_time":1700007200)") != std::string::npos);
    apply(bid(id, "bob", 70));
    const std::string rendered = json_of(live, id);
    CHECK(rendered.find(R"("closing_time":1700007200)") != std::string::npos);
    CHECK(rendered.find(R"("timestamp":1700000000)") != std::string::npos);
    CHECK(rendered.find(R"("timestamp":1700003605)") != std::string::npos);
    const LiveBook read(AuctionBook::deserialize(live.book().serialize()));
    CHECK(json_of(read, id) == rendered);
}

TEST_CASE("clients can compute a falling price after a correction of the clock") {
    for (const std::int64_t started_us : {start_us, start_us + 1'000}) {  // a recent lot, or not
        for (const std::int64_t duration_s : {0, 7'200}) {
            CAPTURE(started_us);
            CAPTURE(duration_s);
            LiveBook live;
            Command command = create(format_rules(Format::dutch), 200, duration_s);
            command.time_us = start_us;
            const auto id = live.apply(command, nullptr).auction_id;
            command = set_clock(-hour_us, started_us);
            command.time_us = start_us + 2 * minute_us;
            live.apply(command, nullptr);
            std::string text;
            live.document(id)->append_json(text, live.document(id)->current());
            const std::int64_t opens_s = started_us == start_us ? 1'699'996'400 : 1'700'000'000;
            CHECK(text.find("\"opens_at\":" + std::to_string(opens_s)) != std::string::npos);
        }
    }
}

TEST_CASE("the proof of an auction holds after corrections of the clock") {
    for (const bool is_recent : {true, false}) {
        CAPTURE(is_recent);
        TimedBook b;
        b.apply(set_clock(minute_us));
        AuctionRules rules = proxy_rules();
        rules.soft_close = SoftClose{3'600, 600, 100, 0};
        const auto id = b.apply(with_seed(create(rules, 50))).outcome.auction_id;
        b.apply(bid(id, "ann", 60));
        b.now_us += is_recent ? minute_us : 11 * minute_us;
        for (const std::int64_t offset_us : {2 * minute_us, -minute_us}) {
            b.apply(set_clock(offset_us));
            b.now_us += second_us;
            CHECK(b.apply(maximum(id, offset_us > 0 ? "bob" : "cy", 100 + offset_us / -minute_us))
                      .outcome.code == OutcomeCode::accepted);
        }
        const std::string proof = end_with_proof(b, id);
        CHECK((proof.find(R"("act":"set_clock")") == std::string::npos) == is_recent);
    }
}

}  // namespace
}  // namespace gavel::auction
