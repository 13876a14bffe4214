#include "services/auction/book/decisions/schedules.h"

#include <doctest/doctest.h>

#include "tests/auction/sale_commands.h"

// What a new schedule of a sale does to single lots.
namespace gavel::auction {
namespace {

constexpr std::int64_t week_s = 7 * 86'400;

std::int64_t after_s(std::int64_t seconds) {
    return start_us + seconds * second_us;
}

Command lot_ending_after(SaleId sale, std::int64_t seconds) {
    Command command = lot_of(sale);
    std::get<CreateAuction>(command.action).closes_at_us = after_s(seconds);
    return command;
}

// The sale opens after 10 minutes and ends after 2 hours. One lot ends after an hour.
struct PlannedSale : SaleBook {
    SaleId id = sale({.name = "Gala",
                      .currency = currency_named("GBP"),
                      .opens_at_us = after_s(600),
                      .closes_at_us = after_s(7'200),
                      .announcement = {.starts_at_us = after_s(900)}});
    AuctionId usual = done(lot_of(id));
    AuctionId own = done(lot_ending_after(id, 3'600));

    OutcomeCode edit(EditSale changes) {
        changes.sale_id = id;
        return code({.action = std::move(changes)});
    }
};

TEST_CASE("a change of the schedule does not take back the time that a late bid has given") {
    SaleBook b;
    SaleDetails details = evening();
    details.closes_at_us = after_s(120);
    const SaleId sale = b.sale(details);
    AuctionRules rules = proxy_rules();
    rules.soft_close = SoftClose{600, 600, 100, 0};
    const auto extended = b.done(lot_of(sale, "", rules));
    const auto other = b.done(lot_of(sale, "", rules));
    b.done(steer(sale, SaleStep::open));
    b.done(bid(extended, "ann", 20));
    const auto ends_with = [&](std::int64_t closes_s) {
        b.done({.action = EditSale{.sale_id = sale, .closes_at_us = after_s(closes_s)}});
        return std::pair(b.end_s(extended), b.end_s(other));
    };
    CHECK(ends_with(420) == std::pair<std::int64_t, std::int64_t>(600, 480));
    CHECK(ends_with(60) == std::pair<std::int64_t, std::int64_t>(600, 120));
    CHECK(ends_with(900) == std::pair<std::int64_t, std::int64_t>(900, 960));
    CHECK(ends_with(60) == std::pair<std::int64_t, std::int64_t>(600, 120));
    b.pass(600);
    b.check_proofs();
}

TEST_CASE("more time for a sale shortens no lot that the operator has extended") {
    SaleBook b;
    const SaleId sale = b.sale();
    const auto lot = b.done(lot_of(sale));
    b.done(steer(sale, SaleStep::open));
    b.now_us = after_s(4'000);
    b.apply({.action = ExtendAuctions{600}});
    REQUIRE(b.end_s(lot) == 4'600);
    b.done({.action = EditSale{.sale_id = sale, .closes_at_us = after_s(4'300)}});
    CHECK(b.end_s(lot) == 4'600);
}

TEST_CASE("more time for a paused sale keeps what the pause has added, for the sale and its lots") {
    for (const std::int64_t closes_s : {4'200, 6'000}) {
        SaleBook b;
        const SaleId sale = b.sale();
        const auto lot = b.done(lot_of(sale));
        b.done(steer(sale, SaleStep::open));
        b.done(steer(sale, SaleStep::pause));
        b.pass(1'800);
        b.done({.action = EditSale{.sale_id = sale, .closes_at_us = after_s(closes_s)}});
        b.pass(10);
        b.done(steer(sale, SaleStep::resume));
        CHECK(b.end_s(lot) == std::max<std::int64_t>(closes_s, 5'400) + 10);
        CHECK(b.sale_at(sale).details.closes_at_us == after_s(b.end_s(lot)));
        b.check_proofs();
    }
}

TEST_CASE("a lot with an end of its own moves with the whole sale, in both directions") {
    PlannedSale b;
    for (const std::int64_t by_s : {week_s, week_s / 7}) {
        CHECK(b.edit({.opens_at_us = after_s(600 + by_s), .closes_at_us = after_s(7'200 + by_s)}) ==
              OutcomeCode::accepted);
        CHECK(b.end_s(b.own) == 3'600 + by_s);
        CHECK(b.end_s(b.usual) == 7'200 + by_s);
    }
    b.pass(600 + week_s / 7);
    CHECK(b.code(bid(b.own, "ann", 20)) == OutcomeCode::accepted);
    b.pass(3'000);
    CHECK(result_text(b.at(b.own)) == "ann 20");
    b.check_proofs();
}

TEST_CASE("an open lot with an end of its own follows a postponed event, but never ends earlier") {
    PlannedSale b;
    b.pass(600);
    b.edit({.closes_at_us = after_s(7'200 + week_s), .starts_at_us = after_s(900 + week_s)});
    CHECK(b.end_s(b.own) == 3'600 + week_s);
    b.edit({.closes_at_us = after_s(7'200), .starts_at_us = after_s(900)});
    CHECK(b.end_s(b.own) == 3'600 + week_s);
    b.pass(2 * week_s);
    b.check_proofs();
}

TEST_CASE("a new end or opening alone moves no lot with an end of its own") {
    PlannedSale b;
    CHECK(b.edit({.closes_at_us = after_s(9'000)}) == OutcomeCode::accepted);
    CHECK(b.edit({.opens_at_us = after_s(1'200)}) == OutcomeCode::accepted);
    CHECK(b.end_s(b.own) == 3'600);
}

TEST_CASE("no request lets a lot end before its sale opens") {
    PlannedSale b;
    CHECK(b.edit({.opens_at_us = after_s(3'600)}) == OutcomeCode::lots_end_too_early);
    CHECK(b.sale_at(b.id).details.opens_at_us == after_s(600));
    CHECK(b.edit({.opens_at_us = after_s(3'000)}) == OutcomeCode::accepted);
    CHECK(b.code(lot_ending_after(b.id, 2'000)) == OutcomeCode::ends_too_early);
    CHECK(b.code({.action = EditAuction{.auction_id = b.own, .closes_at_us = after_s(2'000)}}) ==
          OutcomeCode::ends_too_early);

    b.edit({.opens_at_us = 0});
    b.now_us = after_s(3'600);
    CHECK(b.code(steer(b.id, SaleStep::open)) == OutcomeCode::lots_end_too_early);
    const Sale& sale = b.sale_at(b.id);
    CHECK(lots_ending_too_early(b.book, sale, opened_now(sale)) == std::vector{&b.at(b.own)});
}

TEST_CASE("a lot that an earlier release has left behind gets the sale's end when the sale opens") {
    PlannedSale b;
    b.apply({.rules_version = Command::rules_of_0_8 - 1,
             .action = EditSale{.sale_id = b.id,
                                .opens_at_us = after_s(600 + week_s),
                                .closes_at_us = after_s(7'200 + week_s)}});
    REQUIRE(b.end_s(b.own) == 3'600);
    b.pass(600 + week_s);
    CHECK(b.end_s(b.own) == 7'200 + week_s);
    CHECK(b.code(bid(b.own, "ann", 20)) == OutcomeCode::accepted);
    b.pass(7'200);
    b.check_proofs();
}

}  // namespace
}  // namespace gavel::auction
