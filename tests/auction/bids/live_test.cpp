#include <doctest/doctest.h>

#include <string>

#include "tests/auction/live_commands.h"

namespace gavel::auction {
namespace {

TEST_CASE("live: a coming lot takes only maximums, which set its price") {
    LiveSale b;
    CHECK(b.code(b.online("ann", 20)) == OutcomeCode::maximums_only);
    CHECK(b.code(b.act({LiveAct::floor, "", 20})) == OutcomeCode::wrong_stage);
    b.done(maximum(b.id, "ann", 100));
    b.done(maximum(b.id, "bob", 40));
    CHECK(b.code(b.act({LiveAct::open, "", 45})) == OutcomeCode::ask_too_low);
    b.perform({LiveAct::open});
    CHECK(b.shown() == "ann 45, ask 50");
    CHECK(b.sale_at(b.sale_id).on_block == b.id);
}

TEST_CASE(
    "live: it has no end, takes no place among the ends, and nothing closes without a clerk") {
    LiveSale b;
    const AuctionId timed = b.done(lot_of(b.sale_id));
    CHECK(b.end_s(timed) == 3'600);
    b.perform({LiveAct::open});
    b.pass(86'400);
    CHECK(b.at(timed).status == AuctionStatus::ended);
    CHECK(b.at(b.id).status == AuctionStatus::open);
    CHECK(b.sale_at(b.sale_id).state == SaleState::open);
    CHECK(b.code(amend(b.id, {.closes_at_us = b.now_us + second_us})) == OutcomeCode::has_no_end);
}

TEST_CASE("live: the ask can fall below the starting bid, and a first maximum bids it") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.perform({LiveAct::ask, "", 4, 2});
    b.done(maximum(b.id, "ann", 9));
    CHECK(b.shown() == "ann 4, ask 6");
    b.perform({LiveAct::floor, "", 9});
    CHECK(public_bids(b.at(b.id)) == "ann 4, #room 9, ann 9 automatic");
    b.check_proofs();
}

TEST_CASE("live: a floor bid after an equal online bid is stale, and the room can overrule") {
    LiveSale b;
    b.perform({LiveAct::open});
    const Command from_floor = b.act({LiveAct::floor, "", 100});
    b.done(b.online("ann", 100));
    CHECK(b.code(from_floor) == OutcomeCode::stale);
    CHECK(b.shown() == "ann 100, ask 105");
    b.perform({LiveAct::overrule});
    CHECK(b.shown() == "#room 100, ask 105");
    CHECK(b.code(b.act({LiveAct::overrule})) == OutcomeCode::no_online_bid);
}

TEST_CASE("live: an overrule does not displace a maximum") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.done(maximum(b.id, "ann", 15));
    for (int times = 0; times < 2; ++times) {
        b.perform({LiveAct::overrule});
        CHECK(b.shown() == "ann 15, ask 20");
    }
}

TEST_CASE("live: a higher bid makes the hammer stale, but a hidden raise does not") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 100});
    const Command for_100 = b.act({LiveAct::sell});
    b.done(b.online("ann", 110));
    CHECK(b.code(for_100) == OutcomeCode::stale);
    const Command for_110 = b.act({LiveAct::sell});
    b.done(maximum(b.id, "ann", 500));
    CHECK(b.code(b.act({LiveAct::sell, "bob"})) == OutcomeCode::other_winner);
    b.done(for_110);
    CHECK(b.code(b.online("bob", 120)) == OutcomeCode::after_hammer);
}

TEST_CASE("live: the act of a second console is stale, and a repeated one has no second effect") {
    LiveSale b;
    b.perform({LiveAct::open});
    const Command first = b.act({LiveAct::floor, "", 100});
    b.done(with_key(first, "console 1"));
    b.done(with_key(first, "console 1"));
    CHECK(b.code(with_key(first, "console 2")) == OutcomeCode::stale);
    CHECK(public_bids(b.at(b.id)) == "#room 100");
}

TEST_CASE(
    "live: an undo takes back a bid with its answer, skips raises, and stops at the opening") {
    LiveSale b;
    b.done(maximum(b.id, "ann", 50));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 30});
    b.done(maximum(b.id, "ann", 80));
    b.perform({LiveAct::sell});
    b.perform({LiveAct::undo});
    CHECK(b.shown() == "ann 35, ask 40");
    b.perform({LiveAct::undo});
    CHECK(b.shown() == "ann 10, ask 15");
    CHECK(b.code(b.act({LiveAct::undo})) == OutcomeCode::nothing_to_undo);
    b.perform({LiveAct::floor, "", 60});
    CHECK(b.shown() == "ann 65, ask 70");
}

TEST_CASE("live: the next lot finishes the last one, unless its winner has no name") {
    LiveSale b;
    const AuctionId first = b.id;
    const AuctionId second = b.add_live();
    const AuctionId third = b.add_live();
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 20});
    const Command hammer = b.act({LiveAct::sell});
    b.id = second;
    CHECK(b.code(b.act({LiveAct::open})) == OutcomeCode::block_taken);
    b.done(hammer);
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 30});
    b.perform({LiveAct::sell, "bob"});
    CHECK(b.total(b.sale_id) == 0);
    b.id = third;
    b.perform({LiveAct::open});
    CHECK(result_text(b.at(second)) == "bob 30");
    b.id = first;
    CHECK(b.code(b.act({LiveAct::undo})) == OutcomeCode::block_taken);
    CHECK(b.code(b.act({LiveAct::finish})) == OutcomeCode::winner_unnamed);
    b.perform({LiveAct::finish, "ann"});
    CHECK(result_text(b.at(first)) == "ann 20");
    CHECK(b.sale_at(b.sale_id).on_block == third);
    b.check_proofs();
}

TEST_CASE("live: a close waits for the hammer and a name, and sells no other lot") {
    LiveSale b;
    const AuctionId uncalled = b.add_live();
    b.done(maximum(uncalled, "bob", 50));
    const auto check_refused = [&b](OutcomeCode code, const char* transaction) {
        CHECK(b.code(close(b.id)) == code);
        CHECK(b.code(steer(b.sale_id, SaleStep::close)) == code);
        CHECK(b.code({.action = PrepareTransaction{transaction, CloseAuction{b.id}}}) == code);
    };
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 20});
    CHECK(b.code(close(b.id)) == OutcomeCode::on_block);
    check_refused(OutcomeCode::on_block, "a");
    b.perform({LiveAct::sell});
    check_refused(OutcomeCode::winner_unnamed, "b");
    b.perform({LiveAct::undo});
    b.perform({LiveAct::sell, "ann"});
    b.done(steer(b.sale_id, SaleStep::close));
    CHECK(result_text(b.at(b.id)) == "ann 20");
    CHECK(result_text(b.at(uncalled)) == "unsold");
    b.check_proofs();
}

Command end_timed_lots(SaleId id) {
    return decode(encode(Command{.action = SteerSale{id, SaleStep::close, true}}));
}

TEST_CASE(
    "live: the timed lots end together, also in a pause, while the lot on the block goes on") {
    for (const bool is_paused : {false, true}) {
        LiveSale b;
        const AuctionId sold = b.done(lot_of(b.sale_id));
        const AuctionId unsold = b.done(lot_of(b.sale_id));
        b.done(bid(sold, "bob", 20));
        b.perform({LiveAct::open});
        b.done(b.online("ann", 20));
        if (is_paused) b.done(steer(b.sale_id, SaleStep::pause));
        b.done(end_timed_lots(b.sale_id));
        CHECK(b.sale_at(b.sale_id).state == (is_paused ? SaleState::paused : SaleState::open));
        CHECK(b.code(end_timed_lots(b.sale_id)) == OutcomeCode::accepted);
        b.done(steer(b.sale_id, SaleStep::resume));
        CHECK(b.code(bid(unsold, "bob", 20)) == OutcomeCode::not_open);
        b.perform({LiveAct::sell});
        b.perform({LiveAct::finish});
        CHECK(b.catalogue() == "1: ann 20; 2: bob 20; 3: unsold; ");
        b.check_invariants();
        b.check_proofs();
    }
}

TEST_CASE("live: timed lots do not end before their sale opens, or while one of them is locked") {
    LiveSale b;
    CHECK(b.code(end_timed_lots(b.sale())) == OutcomeCode::sale_state);
    const AuctionId first = b.done(lot_of(b.sale_id));
    const AuctionId locked = b.done(lot_of(b.sale_id));
    b.apply({.action = PrepareTransaction{"t", CloseAuction{locked}, vote_time_us}});
    CHECK(b.code(end_timed_lots(b.sale_id)) == OutcomeCode::in_transaction);
    CHECK(b.at(first).status == AuctionStatus::open);
}

TEST_CASE("live: acts wait for a transaction that closes a lot") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.perform({LiveAct::pass});
    b.apply({.action = PrepareTransaction{"t", CloseAuction{b.id}, vote_time_us}});
    const Command undo = b.act({LiveAct::undo});
    b.id = b.add_live();
    for (const Command& command : {undo, b.act({LiveAct::open})}) {
        CHECK(b.code(command) == OutcomeCode::in_transaction);
    }
}

TEST_CASE("live: a pause refuses bids and the hammer, but not an undo") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.done(b.online("ann", 20));
    b.done(steer(b.sale_id, SaleStep::pause));
    for (const Command& command : {b.online("bob", 30), b.act({LiveAct::floor, "", 30}),
                                   b.act({LiveAct::overrule}), b.act({LiveAct::sell})}) {
        CHECK(b.code(command) == OutcomeCode::sale_paused);
    }
    b.perform({LiveAct::undo});
    CHECK(b.shown() == " 10, ask 10");
}

TEST_CASE("live: a copy is a lot of its own at the same price, and an undo discards it") {
    AuctionRules rules = proxy_rules();
    rules.units = 6;
    rules.reserve = money(50);
    LiveSale b(rules);
    b.perform({LiveAct::open});
    b.done(b.online("ann", 20));
    CHECK(b.code(b.act({LiveAct::sell})) == OutcomeCode::reserve_not_met);
    b.perform({.act = LiveAct::sell, .force = true});
    CHECK(b.code(b.act({LiveAct::pass_out, "slip"})) == OutcomeCode::below_reserve);
    b.perform({.act = LiveAct::pass_out, .bidder = "slip", .force = true});
    b.perform({LiveAct::undo});
    b.perform({LiveAct::finish});
    b.perform({.act = LiveAct::pass_out, .bidder = "bob", .force = true});
    CHECK(b.catalogue() == "1: ann 20; 1A: bob 20; ");
    CHECK(b.total(b.sale_id) == 240);
    b.check_proofs();
}

}  // namespace
}  // namespace gavel::auction
