#include "services/auction/book/decisions/outages.h"

#include <doctest/doctest.h>

#include "tests/auction/sale_commands.h"

// The time that lots get back after an outage, and after a step of the clock.
namespace gavel::auction {
namespace {

constexpr std::int64_t day_s = 86'400;

struct OutageBook : SaleBook {
    // Nobody can bid for this time.
    Applied outage(std::int64_t seconds) {
        const std::int64_t since_us = now_us;
        now_us += seconds * second_us;
        return apply({.action = GiveTimeBack{since_us, since_us}});
    }
    Applied step_clock_to(std::int64_t offset_s, bool is_outage = false) {
        return apply({.action = SetClockOffset{offset_s * second_us, start_us + 1, is_outage}});
    }
    std::int64_t left_s(AuctionId id) const { return end_s(id) - (now_us - start_us) / second_us; }
    std::int64_t unix_end_us(AuctionId id) const {
        return book.public_clock().at(at(id).in_log_time(at(id).closing_time_us));
    }
    SaleId open_sale(SaleDetails details = evening()) {
        const SaleId id = sale(std::move(details));
        done(steer(id, SaleStep::open));
        return id;
    }
    AuctionId falling(std::int64_t duration_seconds) {
        return done(with_seed(create(format_rules(Format::dutch), 200, duration_seconds)));
    }
};

TEST_CASE("bidders get as long as the outage lasted, within two minutes, a day and the duration") {
    struct Row {
        std::int64_t duration_s, left_before_s, outage_s, left_after_s;
    };
    for (const Row row :
         {Row{3'600, 615, 600, 600},  // would have ended 15 s after the start
          Row{3'600, 300, 600, 600}, Row{3'600, 20, 40, 120}, Row{3'600, 100, 10, 120},
          Row{3'600, 100, 9, 91},       // no outage
          Row{3'600, 1'300, 600, 700},  // enough is left
          Row{30, 20, 40, 30}, Row{300, 100, 600, 300}, Row{7 * day_s, day_s, 30 * day_s, day_s}}) {
        CAPTURE(row.duration_s);
        CAPTURE(row.left_before_s);
        CAPTURE(row.outage_s);
        OutageBook b;
        const auto id = b.make("Lamp", 50, row.duration_s);
        b.apply(bid(id, "ann", 60));
        b.now_us += (row.duration_s - row.left_before_s) * second_us;
        const bool moves = row.left_after_s != row.left_before_s - row.outage_s;
        CHECK(event_names(b.outage(row.outage_s)) == (moves ? "extended" : ""));
        CHECK(b.left_s(id) == row.left_after_s);
        CHECK(b.code(bid(id, "bob", 70)) == OutcomeCode::accepted);
        b.pass(row.left_after_s);
        CHECK(result_text(b.at(id)) == "bob 70");
        b.check_proofs();
    }
}

TEST_CASE("a lot that should have opened and ended during the outage opens with its time") {
    OutageBook b;
    AuctionRules rules = proxy_rules();
    rules.opens_at_us = start_us + 60 * second_us;
    const auto missed = b.done(with_seed(create(rules, 50, 300)));
    rules.opens_at_us = start_us + 610 * second_us;
    const auto later = b.done(with_seed(create(rules, 50, 30)));
    CHECK(event_names(b.outage(600)) == "opened extended");
    CHECK(b.left_s(missed) == 300);
    CHECK(b.left_s(later) == 40);
    CHECK(b.code(bid(missed, "ann", 60)) == OutcomeCode::accepted);
    b.pass(300);
    b.check_proofs();
}

TEST_CASE("the lots of a sale move by one amount, also if it should have opened meanwhile") {
    for (const bool is_open : {true, false}) {
        CAPTURE(is_open);
        OutageBook b;
        SaleDetails details = evening();
        details.opens_at_us = is_open ? 1 : start_us + 600 * second_us;
        const SaleId sale = b.sale(details);
        const auto first = b.done(lot_of(sale));
        const auto second = b.done(lot_of(sale));
        Command own = lot_of(sale);
        std::get<CreateAuction>(own.action).closes_at_us = start_us + 5 * day_s * second_us;
        const auto far = b.done(own);
        b.now_us += 500 * second_us;
        CHECK(b.outage(2'000).outcome.affected == 3);
        b.pass(0);
        CHECK(b.sale_at(sale).state == SaleState::open);
        CHECK(b.end_s(first) == 4'500);
        CHECK(b.end_s(second) == 4'560);
        CHECK(b.end_s(far) == 5 * day_s + 900);
        CHECK(b.sale_at(sale).details.closes_at_us == start_us + 4'500 * second_us);
        CHECK(b.code(bid(first, "ann", 60)) == OutcomeCode::accepted);
        b.pass(6 * day_s);
        b.check_proofs();
    }
}

TEST_CASE("every falling price goes back to where it was, unless it had reached its floor") {
    OutageBook b;
    const auto at_floor = b.falling(day_s);
    b.now_us += 3'600 * second_us;
    const auto with_end = b.falling(day_s);
    const auto endless = b.falling(0);
    b.now_us += 130 * second_us;
    CHECK(b.outage(600).outcome.affected == 2);
    CHECK(b.end_s(at_floor) == day_s);
    for (const auto id : {with_end, endless}) {
        b.done(buy_now(id, "ann", money(180)));
        CHECK(result_text(b.at(id)) == "ann 180");
    }
    b.check_proofs();
}

TEST_CASE("the operator's extension also takes back a falling price without an end") {
    OutageBook b;
    const auto id = b.falling(0);
    b.now_us += 730 * second_us;
    b.apply({.action = ExtendAuctions{600}});
    b.done(buy_now(id, "ann", money(180)));
    CHECK(result_text(b.at(id)) == "ann 180");
    b.check_proofs();
}

TEST_CASE("an outage leaves ended lots, live lots and paused sales alone") {
    OutageBook b;
    b.apply(close(b.make("Lamp", 50, 60)));
    AuctionRules live = proxy_rules();
    live.is_live = true;
    b.done(lot_of(b.open_sale(), "", live));
    const SaleId paused = b.open_sale();
    b.done(lot_of(paused));
    b.done(steer(paused, SaleStep::pause));
    CHECK(event_names(b.outage(day_s)).empty());
    CHECK(b.sale_at(paused).details.closes_at_us == evening().closes_at_us);
}

TEST_CASE("an outage leaves a waiting restore alone") {
    OutageBook b;
    b.make("Lamp", 50, 60);
    b.apply({.action = BeginGeneration{std::string(limits::generation_digits, 'a'), true}});
    CHECK(event_names(b.outage(600)).empty());
}

TEST_CASE("a missing gateway does not count for anonymous lots without rules") {
    OutageBook b;
    const auto plain = b.make("Lamp", 50, 100);
    const auto ruled = b.done(create(proxy_rules(), 50, 100));
    Command for_accounts = create("Vase", 50, 100);
    std::get<CreateAuction>(for_accounts.action).needs_account = true;
    const auto restricted = b.done(for_accounts);
    b.now_us += 75 * second_us;
    b.apply({.action = GiveTimeBack{.gateway_since_us = start_us}});
    CHECK(b.left_s(plain) == 25);
    CHECK(b.left_s(ruled) == 100);
    CHECK(b.left_s(restricted) == 100);
}

TEST_CASE("an outage that two owners report is given back once") {
    OutageBook b;
    const auto id = b.falling(3'600);
    b.outage(600);
    b.now_us += 2 * second_us;
    CHECK_FALSE(moves_lots(b.book, {start_us, start_us}, b.now_us));
    CHECK(event_names(b.apply({.action = GiveTimeBack{start_us, start_us}})).empty());
    CHECK(b.end_s(id) == 4'200);
}

TEST_CASE("the operator still learns of an overdue lot after a further outage") {
    OutageBook b;
    const auto overdue = b.make("Lamp", 50, 500);
    b.outage(600);
    b.make("Desk", 50, 60);
    CHECK(b.outage(20).outcome.affected == 1);
    CHECK(b.book.last_outage().moved.at(overdue).was_overdue);
}

TEST_CASE("a step of the clock that lasts is an outage") {
    OutageBook b;
    const SaleId sale = b.open_sale();
    const auto first = b.done(lot_of(sale));
    const auto second = b.done(lot_of(sale));
    b.now_us += 1'800 * second_us;
    CHECK(event_names(b.step_clock_to(3'000, true)) == "extended extended");
    CHECK(b.left_s(first) == 3'000);
    CHECK(b.left_s(second) == 3'060);
    CHECK(b.sale_at(sale).details.closes_at_us == b.unix_end_us(first));
    b.pass(3'060);
    b.check_proofs();
}

TEST_CASE("a clock that returns takes back the outage that it has feigned") {
    for (const bool has_restarted : {false, true}) {
        CAPTURE(has_restarted);
        OutageBook b;
        const SaleId sale = b.open_sale();
        const auto lot = b.done(lot_of(sale));
        const auto plain = b.make("Lamp", 50, 7'200);
        const std::int64_t ends_us[] = {b.unix_end_us(lot), b.unix_end_us(plain)};
        if (has_restarted) {
            b.outage(30 * day_s);
        } else {
            b.step_clock_to(30 * day_s, true);
        }
        b.now_us += 60 * second_us;
        b.step_clock_to(has_restarted ? -30 * day_s : 0);
        CHECK(b.unix_end_us(lot) == ends_us[0]);
        CHECK(b.unix_end_us(plain) == ends_us[1]);
        CHECK(b.sale_at(sale).details.closes_at_us == ends_us[0]);
        CHECK(b.book.last_outage().moved.empty());
        CHECK(b.code(bid(lot, "ann", 60)) == OutcomeCode::accepted);
        b.pass(7'200);
        b.check_proofs();
    }
}

}  // namespace
}  // namespace gavel::auction
