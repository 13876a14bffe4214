#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/auction/api/lots/settlements.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/house/live_book.h"
#include "services/auction/lot_json/public_auction.h"
#include "tests/auction/ruled_commands.h"

// Lots after the end of their auctions: payment, collection, and offers to other bidders.
namespace gavel::auction {
namespace {

Command paid(std::vector<AuctionId> ids, bool is_paid = true) {
    return {.action = MarkSettlement{std::move(ids), is_paid, {}}};
}
Command collected(AuctionId id) {
    return {.action = MarkSettlement{{id}, {}, true}};
}
Command offer_lot(AuctionId id, std::string bidder, std::int64_t seconds = 3'600) {
    return {.action = OfferLot{id, std::move(bidder), seconds}};
}
Command accept(AuctionId id, std::string bidder) {
    return {.action = AnswerLotOffer{id, std::move(bidder), true}};
}
Command decline(AuctionId id, std::string bidder) {
    return {.action = AnswerLotOffer{id, std::move(bidder), false}};
}

std::string text_of(const std::optional<LotOffer>& offer) {
    return offer ? offer->bidder + " " + std::to_string(offer->price.units / Money::units_per_whole)
                 : "nobody";
}

// "ann 80", or "nobody"
std::string winner_of(const Auction& auction) {
    const AuctionResult result = current_result(auction);
    return result.kind == AuctionResult::Kind::sold ? text_of(LotOffer{result.winner, result.price})
                                                    : "nobody";
}

// A closed auction on which cy has bid 60, bob 70 and ann 80.
AuctionId closed_auction(TimedBook& b, const Command& made = create("Lamp", 50)) {
    const AuctionId id = b.apply(made).outcome.auction_id;
    for (const auto& [bidder, amount] :
         {std::pair("cy", 60), std::pair("bob", 70), std::pair("ann", 80)}) {
        const auto placed = b.apply(bid(id, bidder, amount));
        REQUIRE(code_of(placed) == OutcomeCode::accepted);
    }
    b.apply(close(id));
    b.now_us += second_us;
    return id;
}

TEST_CASE("marks are acts of each auction's journal, and all auctions are marked, or none") {
    TimedBook b;
    const AuctionId one = closed_auction(b);
    const AuctionId two = closed_auction(b, with_seed(create(proxy_rules(), 50)));
    const AuctionId open = b.make("Desk", 50);
    const AuctionId unsold = b.make("Vase", 50);
    b.apply(close(unsold));
    for (const AuctionId wrong : {open, unsold}) {
        const auto refused = b.apply(paid({one, wrong}));
        CHECK(code_of(refused) == OutcomeCode::not_sold);
        CHECK(refused.outcome.auction_id == wrong);
    }
    CHECK(code_of(b.apply(paid({one, 5}))) == OutcomeCode::not_found);
    CHECK(b.at(one).settlement == nullptr);

    const auto both = b.apply(paid({one, two}));
    CHECK(both.outcome.affected == 2);
    CHECK(event_names(both) == "settled settled");
    CHECK(b.at(two).settlement->paid_us == b.now_us);
    CHECK(b.apply(paid({one, two})).events.empty());
    b.apply(collected(one));
    b.apply(paid({two}, false));
    CHECK(b.at(one).settlement->collected_us == b.now_us);
    CHECK(b.at(two).settlement->paid_us == 0);
    check_holds(proof_of(b.at(one), "log"));
    check_holds(proof_of(b.at(two), "log"));
    check_snapshot(b.book);
    b.apply(accept(one, "bob"));
    CHECK(b.at(one).journal.acts == 7);
}

TEST_CASE("the lot of a winner who does not pay goes to the next bidder, who then owes the price") {
    for (const bool has_rules : {false, true}) {
        CAPTURE(has_rules);
        TimedBook b;
        b.apply(create_accounts(3, 100));
        const AuctionId id =
            b.apply(has_rules ? with_seed(create(proxy_rules(), 50)) : create("Lamp", 50))
                .outcome.auction_id;
        for (const auto& [bidder, amount] :
             {std::pair("#3", 60), std::pair("#2", 70), std::pair("#1", 80)}) {
            b.apply(bid(id, bidder, amount));
        }
        CHECK(code_of(b.apply(offer_lot(id, "#2"))) == OutcomeCode::not_next_bidder);
        b.apply(close(id));
        const auto owes = [&b](AccountNumber account) {
            return b.book.accounts().committed_units(account) / Money::units_per_whole;
        };
        CHECK(owes(1) == 80);
        CHECK(code_of(b.apply(offer_lot(id, "#1"))) == OutcomeCode::not_next_bidder);
        CHECK(code_of(b.apply(offer_lot(id, "#3"))) == OutcomeCode::not_next_bidder);
        const auto offered = b.apply(offer_lot(id, "#2"));
        CHECK(event_names(offered) == "settled");
        CHECK(offered.receipt.has_value());
        CHECK(code_of(b.apply(offer_lot(id, "#3"))) == OutcomeCode::offered);
        CHECK(code_of(b.apply(accept(id, "#3"))) == OutcomeCode::no_lot_offer);
        CHECK(owes(1) == 80);
        CHECK(code_of(b.apply(accept(id, "#2"))) == OutcomeCode::accepted);
        CHECK(winner_of(b.at(id)) == "#2 70");
        CHECK(owes(1) == 0);
        CHECK(owes(2) == 70);
        CHECK(code_of(b.apply(accept(id, "#2"))) == OutcomeCode::no_lot_offer);

        b.apply(offer_lot(id, "#3"));
        CHECK(text_of(next_lot_offer(b.at(id))) == "nobody");
        b.apply(accept(id, "#3"));
        CHECK(winner_of(b.at(id)) == "#3 60");
        CHECK(owes(2) == 0);
        b.apply(paid({id}));
        CHECK(code_of(b.apply(offer_lot(id, "#2"))) == OutcomeCode::settled);
        CHECK(owes(3) == 60);
        check_holds(proof_of(b.at(id), "log"));
        check_snapshot(b.book);
        const AuctionBook read = AuctionBook::deserialize(b.book.serialize());
        CHECK(read.accounts().committed_units(3) == money(60).units);
        CHECK(read.accounts().committed_units(1) == 0);
    }
}

TEST_CASE("a lot below its reserve goes to its highest bidder at the public price") {
    AuctionRules rules = proxy_rules();
    rules.reserve = money(200);
    TimedBook b;
    const AuctionId id = b.apply(with_seed(create(rules, 50))).outcome.auction_id;
    b.apply(maximum(id, "ann", 150));
    b.apply(bid(id, "bob", 70));
    b.apply(close(id));
    CHECK(winner_of(b.at(id)) == "nobody");
    CHECK(text_of(next_lot_offer(b.at(id))) == "ann 75");
    b.apply(offer_lot(id, "ann"));
    CHECK(public_result(b.at(id)).find("UNSOLD") != std::string::npos);
    b.apply(accept(id, "ann"));
    CHECK(winner_of(b.at(id)) == "ann 75");
    CHECK(public_result(b.at(id)).find(R"("outcome":"SOLD","winner":"ann","price":75)") !=
          std::string::npos);
    check_holds(proof_of(b.at(id), "log"));
    check_snapshot(b.book);
}

TEST_CASE("the next bidder of sealed auctions, and after retractions") {
    TimedBook b;
    for (const Format format : {Format::sealed_first_price, Format::vickrey}) {
        const AuctionId id = closed_auction(b, with_seed(create(format_rules(format), 50)));
        CHECK(text_of(next_lot_offer(b.at(id))) == "bob 70");
        b.apply(offer_lot(id, "bob"));
        b.apply(decline(id, "bob"));
        CHECK(text_of(next_lot_offer(b.at(id))) == "cy 60");
        check_holds(proof_of(b.at(id), "log"));
    }
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    const AuctionId id = b.apply(with_seed(create(rules, 50, 86'400))).outcome.auction_id;
    for (const auto& command : {maximum(id, "ann", 60), maximum(id, "cy", 60), bid(id, "bob", 90),
                                bid(id, "dan", 100), retract(id, "bob"), close(id)}) {
        CHECK(code_of(b.apply(command)) == OutcomeCode::accepted);
    }
    CHECK(winner_of(b.at(id)) == "dan 100");
    CHECK(text_of(next_lot_offer(b.at(id))) == "ann 60");
    b.apply(offer_lot(id, "ann"));
    b.apply(accept(id, "ann"));
    check_holds(proof_of(b.at(id), "log"));
    check_snapshot(b.book);
}

TEST_CASE("a lot that the winner has collected is no longer offered") {
    TimedBook b;
    const AuctionId id = closed_auction(b);
    b.apply(offer_lot(id, "bob"));
    b.apply(collected(id));
    CHECK(code_of(b.apply(accept(id, "bob"))) == OutcomeCode::no_lot_offer);
    CHECK(winner_of(b.at(id)) == "ann 80");
    check_holds(proof_of(b.at(id), "log"));
}

TEST_CASE("an offer ends by itself, and when the winner pays") {
    TimedBook b;
    const AuctionId id = closed_auction(b);
    b.apply(offer_lot(id, "bob", 60));
    b.now_us += 60 * second_us;
    CHECK(code_of(b.apply(accept(id, "bob"))) == OutcomeCode::no_lot_offer);
    CHECK(text_of(next_lot_offer(b.at(id))) == "cy 60");
    b.apply(offer_lot(id, "cy"));
    b.apply(paid({id}));
    CHECK(code_of(b.apply(accept(id, "cy"))) == OutcomeCode::no_lot_offer);
    b.apply(paid({id}, false));
    CHECK(text_of(next_lot_offer(b.at(id))) == "cy 60");
    check_holds(proof_of(b.at(id), "log"));
}

TEST_CASE("an offer beyond the limit of the bidder's account cannot be accepted") {
    TimedBook b;
    b.apply(create_accounts(2, 100));
    const AuctionId id = b.make("Lamp", 50);
    b.apply(bid(id, "#2", 70));
    b.apply(bid(id, "#1", 80));
    b.apply(close(id));
    b.apply(offer_lot(id, "#2"));
    const AuctionId other = b.make("Desk", 50);
    b.apply(bid(other, "#2", 60));
    const auto refused = b.apply(accept(id, "#2")).outcome;
    CHECK(refused.code == OutcomeCode::over_limit);
    CHECK(refused.left_units == money(40).units);
    b.apply({.action = SetAccount{2, {}, {}, any_amount}});
    CHECK(code_of(b.apply(accept(id, "#2"))) == OutcomeCode::accepted);
}

TEST_CASE("an auction that is over is rendered again after many others") {
    LiveBook live;
    std::int64_t now_us = start_us;
    const auto apply = [&](Command command) {
        command.time_us = now_us += second_us;
        return live.apply(command).auction_id;
    };
    const auto shown = [&live](AuctionId id) {
        std::string text;
        live.document(id)->append_json(text, live.document(id)->current());
        return text;
    };
    const AuctionId first = apply(create("Lamp", 50));
    apply(bid(first, "ann", 60));
    apply(bid(first, "bob", 70));
    apply(close(first));
    const std::string before = shown(first);
    CHECK(before.find(R"("highest_bidder":"bob")") != std::string::npos);
    for (std::size_t i = 0; i < limits::ended_in_memory; ++i)
        apply(close(apply(create("Desk", 5))));
    CHECK(shown(first) == before);
    apply(paid({first}));
    CHECK(shown(first).find(R"("paid_at")") != std::string::npos);
}

TEST_CASE("clients see the same lot before and after a restart") {
    LiveBook live;
    EventBatch last_events;
    std::int64_t now_us = start_us;
    const auto apply = [&](Command command) {
        command.time_us = now_us += second_us;
        last_events = {};
        return live.apply(command, &last_events);
    };
    const auto shown = [](const LiveBook& book, AuctionId id) {
        std::string text;
        book.document(id)->append_json(text, book.document(id)->current());
        return text;
    };
    const auto page_of = [&now_us](const LiveBook& book, SettlementQuery query = {}) {
        const Auction* const last = query.after ? book.find(*query.after) : nullptr;
        return settlement_page(book, SalesWithLedgers(book.book().sales()), query,
                               start_of(query, last), now_us);
    };
    const AuctionId id = apply(create("Lamp", 50)).auction_id;
    const AuctionId desk = apply(create("Desk", 5)).auction_id;
    apply(bid(id, "Bob", 60));
    apply(bid(id, "ann", 70));
    apply(bid(desk, "ann", 9));
    apply(close(id));
    apply(close(desk));
    CHECK(shown(live, id).find("settlement") == std::string::npos);
    CHECK(page_of(live).find(R"("sums":[{"total":79.0,"owed":79.0}])") != std::string::npos);
    apply(paid({desk}));
    CHECK(page_of(live).find(R"("sums":[{"total":79.0,"owed":70.0}])") != std::string::npos);
    CHECK(page_of(live).find(R"("next_offer":{"bidder":"Bob","price":60})") != std::string::npos);
    CHECK(page_of(live, {.bidder = "ann"}).find("next_offer") == std::string::npos);
    apply(offer_lot(id, "Bob"));
    CHECK(page_of(live, {.bidder = "bob"}).starts_with(R"({"winners":[],"offers":[{"auction_id")"));
    apply(accept(id, "Bob"));
    const auto event = last_events.json(0, 1);
    CHECK(event.find(R"("type":"settled","settlement":{"winner":"Bob","price":60,)") !=
          std::string::npos);
    CHECK(shown(live, id).find(R"("answer":"ACCEPTED"}})") != std::string::npos);
    const std::string own = page_of(live, {.bidder = "bob"});
    CHECK(own.starts_with(R"({"winners":[{"bidder":"Bob","lots":[{"auction_id")"));
    CHECK(own.find(R"("offers":[],"next":null})") != std::string::npos);

    const std::string first = page_of(live, {.limit = 1});
    CHECK(first.ends_with(R"("next":")" + std::to_string(desk) + "\"}"));
    const std::string second = page_of(live, {.after = desk, .limit = 1});
    CHECK(second.starts_with(R"({"winners":[{"bidder":"Bob")"));
    CHECK(second.ends_with(R"("next":null})"));

    const LiveBook read(AuctionBook::deserialize(live.book().serialize()));
    CHECK(shown(read, id) == shown(live, id));
    CHECK(page_of(read) == page_of(live));
}

TEST_CASE("a debt keeps the currency of the bids when the house chooses another one") {
    LiveBook live;
    std::int64_t now_us = start_us;
    const auto apply = [&](Command command) {
        command.time_us = now_us += second_us;
        return live.apply(command);
    };
    const AuctionId id = apply(create("Lamp", 50)).auction_id;
    apply(bid(id, "ann", 60));
    apply(close(id));
    const std::string before =
        settlement_page(live, SalesWithLedgers(live.book().sales()), {}, {}, now_us);
    apply({.action = SetSetting{"house", R"({"currency":"EUR"})"}});
    CHECK(settlement_page(live, SalesWithLedgers(live.book().sales()), {}, {}, now_us) == before);
}

TEST_CASE("records keep all values, under rules that know them") {
    for (Command command :
         {paid({1, 2}), collected(7), offer_lot(7, "ann"), accept(7, "ann"), decline(7, "ann")}) {
        CHECK(decode(encode(command)) == command);
        CHECK(first_rules_version(command.action) == Command::rules_with_settlements);
        command.rules_version = Command::rules_with_settlements - 1;
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    }
}

TEST_CASE("nodes of the previous version can read snapshots until there are settlements") {
    constexpr char previous_layout = 13;
    TimedBook b;
    b.rules_version = Command::rules_with_settlements - 1;
    const AuctionId id = closed_auction(b);
    CHECK(b.book.serialize().front() == previous_layout);
    check_snapshot(b.book);
    b.rules_version = Command::rules_with_settlements;
    b.apply(paid({id}));
    CHECK(b.book.serialize().front() == previous_layout + 1);
}

TEST_CASE(
    "a page needs only the place where it starts: the lot before it may leave memory meanwhile") {
    CHECK(settlement_page(LiveBook(), SalesWithLedgers(SaleTable()), {.after = 17}, {}, start_us) ==
          R"({"winners":[],"next":null})");
}

}  // namespace
}  // namespace gavel::auction
