#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "services/auction/house/live_book.h"
#include "services/auction/rules/catalogue.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {

TEST_CASE("sales: lot numbers are in catalogue order, and equal without case and leading zeros") {
    const std::vector<std::string> numbers = {"2", "10", "12", "12-2", "12-10", "12A", "12b", "A1"};
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        for (std::size_t j = 0; j < numbers.size(); ++j) {
            CHECK((compare_lot_numbers(numbers[i], numbers[j]) == std::weak_ordering(i <=> j)));
        }
    }
    CHECK(std::is_eq(compare_lot_numbers("007a", "7A")));
}

TEST_CASE("sales: each sale numbers its lots from 1, and no number twice") {
    SaleBook b;
    const SaleId first = b.sale();
    const SaleId second = b.sale();
    for (const char* number : {"", "12A", "Z", ""}) b.done(lot_of(first, number));
    CHECK(b.sale_at(first).lots[2].number == "13");
    CHECK(b.code(lot_of(first, "12a")) == OutcomeCode::lot_number_taken);
    CHECK(b.at(b.done(lot_of(second))).place->lot_number == "1");
    CHECK(b.code(lot_of(second + 100)) == OutcomeCode::no_such_sale);
}

TEST_CASE(
    "sales: ends follow the catalogue in the preview; once it is open, no lot moves another") {
    SaleBook b;
    const SaleId sale = b.sale();
    const AuctionId ten = b.done(lot_of(sale, "10"));
    const AuctionId two = b.done(lot_of(sale, "2"));
    const AuctionId five = b.done(lot_of(sale, "5"));
    CHECK(std::vector{b.end_s(two), b.end_s(five), b.end_s(ten)} ==
          std::vector<std::int64_t>{3'600, 3'660, 3'720});
    b.done(cancel(five));
    CHECK(b.end_s(ten) == 3'660);
    b.done({.action = EditAuction{.auction_id = two, .lot_number = "11"}});
    CHECK(std::vector{b.end_s(ten), b.end_s(two)} == std::vector<std::int64_t>{3'600, 3'660});
    b.done(steer(sale, SaleStep::open));
    const AuctionId one = b.done(lot_of(sale, "1"));
    b.done(cancel(ten));
    CHECK(std::vector{b.end_s(one), b.end_s(two)} == std::vector<std::int64_t>{3'600, 3'660});
    b.pass(3'660);
    CHECK(b.sale_at(sale).state == SaleState::closed);
    b.check_proofs();
}

TEST_CASE("sales: all lots open together at opens_at, and accept no bid before") {
    SaleBook b;
    SaleDetails details = evening();
    details.opens_at_us = start_us + 600 * second_us;
    const SaleId sale = b.sale(details);
    const AuctionId lot = b.done(lot_of(sale));
    b.done(lot_of(sale));
    b.pass(599);
    CHECK(b.code(bid(lot, "ann", 20)) == OutcomeCode::not_open);
    CHECK(b.book.next_due_us() == details.opens_at_us);
    b.now_us = details.opens_at_us;
    CHECK(event_names(b.apply(expire(sale))) == "opened opened");
    b.done(bid(lot, "ann", 20));
    b.done(steer(sale, SaleStep::close));
    CHECK(b.total(sale) == 20);
    CHECK(b.code(lot_of(sale)) == OutcomeCode::sale_state);
    CHECK(b.code(steer(sale, SaleStep::open)) == OutcomeCode::sale_state);
    b.check_proofs();
}

TEST_CASE("sales: a bid that is voided in a pause has the time of the correction") {
    SaleBook b;
    const SaleId sale = b.sale();
    const AuctionId lot = b.done(lot_of(sale));
    b.done(steer(sale, SaleStep::open));
    b.done(maximum(lot, "ann", 50));
    b.done(steer(sale, SaleStep::pause));
    b.pass(100);
    b.done(void_bid(lot, "ann"));
    CHECK(b.at(lot).bids.back().time_us == b.now_us);
    b.check_proofs();
}

TEST_CASE("sales: a pause refuses bids, ends no lot, and moves all ends by its length") {
    SaleBook b;
    const SaleId sale = b.sale();
    const AuctionId lot = b.done(lot_of(sale));
    b.done(steer(sale, SaleStep::open));
    b.pass(3'000);
    b.done(steer(sale, SaleStep::pause));
    b.pass(1'000);
    CHECK(b.code(bid(lot, "ann", 20)) == OutcomeCode::sale_paused);
    const AuctionId late = b.done(amend(lot, {.name = "Old lamp"}));
    b.book = AuctionBook::deserialize(b.book.serialize());
    b.done(steer(sale, SaleStep::resume));
    CHECK(b.end_s(late) == 4'600);
    CHECK(b.sale_at(sale).details.closes_at_us == start_us + 4'600 * second_us);
    b.done(bid(lot, "ann", 20));
    b.pass(600);
    CHECK(result_text(b.at(lot)) == "ann 20");
    b.check_proofs();
}

TEST_CASE("sales: a new end moves lots with bids, earlier too, but none with an end of its own") {
    SaleBook b;
    const SaleId sale = b.sale();
    const AuctionId first = b.done(lot_of(sale));
    Command timed = lot_of(sale);
    std::get<CreateAuction>(timed.action).duration_seconds = 900;
    const AuctionId own = b.done(timed);
    const AuctionId third = b.done(lot_of(sale));
    b.pass(100);
    b.done(steer(sale, SaleStep::open));
    b.done(maximum(first, "ann", 50));
    b.done({.action = EditSale{.sale_id = sale, .closes_at_us = start_us + 200 * second_us}});
    CHECK(std::vector{b.end_s(first), b.end_s(own), b.end_s(third)} ==
          std::vector<std::int64_t>{200, 1'000, 320});
    CHECK(b.code({.action = EditSale{.sale_id = sale, .closes_at_us = start_us}}) ==
          OutcomeCode::ends_too_early);
    b.pass(900);
    b.check_proofs();
}

TEST_CASE("sales: a limit applies in each sale, and outside sales for each currency") {
    SaleBook b;
    b.apply(create_accounts(1, 100));
    std::vector<AuctionId> lots;
    for (int evenings = 0; evenings < 2; ++evenings) {
        const SaleId sale = b.sale();
        b.done(steer(sale, SaleStep::open));
        b.done(bid(b.done(lot_of(sale)), "#1", 70));
        lots.push_back(b.done(lot_of(sale)));
    }
    for (const char* code : {"EUR", "JPY"}) {
        AuctionRules rules;
        rules.currency = currency_named(code);
        b.done(bid(b.done(with_seed(create(rules, 10))), "#1", 70));
        lots.push_back(b.done(with_seed(create(rules, 10, 0))));
    }
    const auto check_left = [&](AuctionId id) {
        CHECK(b.apply(bid(id, "#1", 35)).outcome.left_units == money(30).units);
    };
    for (const AuctionId id : lots) check_left(id);
    // Also after the won lots have left the book.
    b.pass(86'400);
    b.now_us += 9 * 86'400 * second_us;
    const Applied later = b.apply(set("any", "command"));
    REQUIRE(b.book.auctions().size() == 2);
    b.book = AuctionBook::deserialize(b.book.serialize());
    check_left(lots[2]);
    check_left(lots[3]);
    const SaleId first = b.book.sales().all().begin()->first;
    CHECK(b.total(first) == 70);
    for (const LeftAuction& left : later.left) {
        if (!left.is_heads()) b.done({.action = RecallAuction{left.state}});
    }
    CHECK(b.total(first) == 70);
    check_left(lots[2]);
}

TEST_CASE("sales: before version 19 a limit counts all currencies together") {
    SaleBook b;
    b.rules_version = 18;
    b.apply(create_accounts(1, 100));
    AuctionRules rules;
    rules.currency = currency_named("JPY");
    b.done(bid(b.done(with_seed(create(rules, 10))), "#1", 70));
    CHECK(b.code(bid(b.make("Vase", 10), "#1", 70)) == OutcomeCode::over_limit);
}

TEST_CASE("sales: from format 21 on a paused falling price stays when its end moves") {
    for (const int variant : {0, 1, 2, 3}) {
        SaleBook b;
        b.rules_version = variant < 2 ? 20 : 21;
        const SaleId sale = b.sale();
        Command falling = lot_of(sale, "", format_rules(Format::dutch));
        std::get<CreateAuction>(falling.action).starting_bid = money(100);
        const AuctionId lot = b.done(falling);
        b.done(steer(sale, SaleStep::open));
        b.pass(70);
        b.done(steer(sale, SaleStep::pause));
        for (const std::int64_t seconds : {5'000, 2'000}) {
            b.pass(120);
            const std::int64_t end_us = start_us + seconds * second_us;
            b.done(variant % 2 == 0
                       ? amend(lot, {.closes_at_us = end_us})
                       : Command{.action = EditSale{.sale_id = sale, .closes_at_us = end_us}});
        }
        b.pass(100);
        b.done(steer(sale, SaleStep::resume));
        CHECK(b.end_s(lot) == 2'100);
        b.done(buy_now(lot, "ann"));
        CHECK(result_text(b.at(lot)) == (variant < 2 ? "ann 50" : "ann 90"));
        b.check_proofs();
    }
}

TEST_CASE("sales: from format 21 on a deleted account wins no open lot") {
    for (const bool is_old : {true, false}) {
        SaleBook b;
        b.rules_version = is_old ? 20 : 21;
        b.apply(create_accounts(3, 1'000));
        const AuctionId trailed = b.done(with_seed(create(proxy_rules(), 10)));
        const AuctionId led = b.make("Vase", 10);
        for (const AuctionId lot : {trailed, led}) {
            b.done(bid(lot, "#1", 20));
            b.done(bid(lot, "#2", 30));
        }
        b.done(bid(trailed, "#3", 40));
        b.apply({.action = SetAccount{.account = 2, .state = AccountState::deleted}});
        b.done(void_bid(trailed, "#3"));
        for (const AuctionId lot : {trailed, led}) {
            b.done(close(lot));
            CHECK(result_text(b.at(lot)) == (is_old ? "#2 30" : "#1 20"));
        }
        CHECK(b.book.accounts().committed_units(2) == money(is_old ? 60 : 0).units);
        b.check_proofs();
    }
}

TEST_CASE("sales: a discarded rehearsal leaves no debt, and a real sale with bids stays") {
    SaleBook b;
    b.apply(create_accounts(1, 100));
    for (const bool is_rehearsal : {true, false}) {
        SaleDetails details = evening(b.now_us);
        details.is_rehearsal = is_rehearsal;
        const SaleId sale = b.sale(details);
        b.done(steer(sale, SaleStep::open));
        const AuctionId sold = b.done(lot_of(sale));
        b.done(maximum(b.done(lot_of(sale)), "#1", 40));
        b.done(award(sold, "#1", 50));
        if (!is_rehearsal) {
            CHECK(b.code(steer(sale, SaleStep::discard)) == OutcomeCode::sale_has_bids);
            continue;
        }
        b.now_us += 30 * 86'400 * second_us;
        b.apply(set("any", "command"));
        b.done(steer(sale, SaleStep::discard));
        CHECK(b.book.sales().all().empty());
        CHECK(b.book.accounts().commitments(1).sums().empty());
        CHECK(result_text(b.at(sold)) == "unsold");
        b.check_proofs();
    }
}

TEST_CASE("sales: a bidder accepts the present terms once, unless the desk enters the bid") {
    SaleBook b;
    SaleDetails details = evening();
    details.terms = "Pay tonight.";
    const SaleId sale = b.sale(details);
    b.done(steer(sale, SaleStep::open));
    const AuctionId lot = b.done(lot_of(sale));
    CHECK(b.code(bid(lot, "ann", 20)) == OutcomeCode::terms_not_accepted);
    CHECK(b.code({.action = AcceptTerms{sale, "ann", sha256_of({"Pay later."})}}) ==
          OutcomeCode::changed);
    b.done({.action = AcceptTerms{sale, "ann", sha256_of({details.terms})}});
    b.book = AuctionBook::deserialize(b.book.serialize());
    b.done(bid(lot, "ann", 20));
    b.done(sent_by("#0", bid(lot, "bob", 30)));
}

TEST_CASE("sales: a close waits for a transaction that has locked one of the lots") {
    SaleBook b;
    const SaleId sale = b.sale();
    b.done(steer(sale, SaleStep::open));
    const AuctionId free = b.done(lot_of(sale));
    b.apply(prepare_close("t", b.done(lot_of(sale))));
    CHECK(b.code(steer(sale, SaleStep::close)) == OutcomeCode::in_transaction);
    CHECK(b.at(free).status == AuctionStatus::open);
    b.apply(commit("t"));
    b.done(steer(sale, SaleStep::close));
    b.check_proofs();
}

TEST_CASE("a repeated command has its sale and its count again, also after a snapshot") {
    SaleBook b;
    const AuctionId lamp = b.make("Lamp", 50, 60);
    const auto repeated = [&b](Command command, const char* key) {
        command = with_key(std::move(command), key);
        Outcome first = b.apply(command).outcome;
        CHECK(b.apply(command).outcome == first);
        CHECK(AuctionBook::deserialize(b.book.serialize()).first_outcome(command) == first);
        return first;
    };
    const Outcome made = repeated({.action = CreateSale{evening()}}, "sale");
    CHECK(made.auction_id == 0);
    CHECK(repeated({.action = ExtendAuctions{5}}, "extend").affected == 1);
    CHECK(repeated(bid(lamp, "ann", 60), "bid").bid_count == 1);
    b.done({.action = AddInvoiceLine{made.sale_id, "ann", LineKind::charge, money(5)}});
    const Outcome issued = repeated({.action = IssueInvoices{made.sale_id, ""}}, "issue");
    CHECK(issued.sale_id == made.sale_id);
    CHECK(issued.affected == 1);
    CHECK(issued.bid_count == 0);
}

TEST_CASE("sales: a burst of new lots moves the others once, and a single lot moves them at once") {
    constexpr std::size_t count = 200;
    SaleBook b;
    const SaleId sale = b.sale();
    std::size_t events = 0;
    for (std::size_t number = count; number > 0; --number) {
        events += b.apply(lot_of(sale, std::to_string(number))).events.size();
    }
    CHECK(events < limits::displaced_in_burst + 2 * count);
    const auto lots = b.sale_at(sale).lots;
    b.done({.action = EditAuction{.auction_id = lots[0].id, .lot_number = "2A"}});
    CHECK(b.end_s(lots[0].id) == 3'660);
    b.book = AuctionBook::deserialize(b.book.serialize());
    SUBCASE("after a pause") {
        b.pass(1);
        CHECK(b.sale_at(sale).state == SaleState::preview);
        CHECK(b.apply(lot_of(sale, "0")).events.size() == count + 1);
        CHECK_FALSE(b.book.next_due_us());
    }
    SUBCASE("when the sale opens") {
        b.done(steer(sale, SaleStep::open));
    }
    std::int64_t end_s = 3'600;
    for (const Sale::Lot& lot : b.sale_at(sale).lots)
        CHECK(b.end_s(lot.id) == std::exchange(end_s, end_s + 60));
    b.done(steer(sale, SaleStep::close));
    b.check_proofs();
}

TEST_CASE("sales: before format 20 each new lot moves the others") {
    SaleBook b;
    const auto apply_older = [&b](Command command) {
        command.rules_version = Command::rules_with_sales;
        return b.apply(command);
    };
    const SaleId sale = apply_older({.action = CreateSale{evening()}}).outcome.sale_id;
    for (std::size_t added = 1; added <= 60; ++added) {
        CHECK(apply_older(lot_of(sale, std::to_string(100 - added))).events.size() == added);
    }
}

TEST_CASE("sales: a lot looks the same after a large sale has closed it as after a small one") {
    const auto first_lot_after_closing = [](std::size_t lots) {
        LiveBook live;
        const auto apply = [&live](Command command, std::int64_t seconds) {
            command.time_us = start_us + seconds * second_us;
            return live.apply(command);
        };
        const SaleId sale = apply({.action = CreateSale{evening()}}, 0).sale_id;
        const AuctionId first = apply(lot_of(sale), 1).auction_id;
        for (std::size_t i = 1; i < lots; ++i) apply(lot_of(sale), 2);
        apply(steer(sale, SaleStep::open), 10);
        apply(bid(first, "ann", 60), 11);
        const std::weak_ptr<const AuctionDocument> while_open = live.document(first);
        apply(steer(sale, SaleStep::close), 12);
        std::string text;
        live.document(first)->append_json(text, live.document(first)->current());
        apply(expire(first), 13);
        CHECK(while_open.expired() == (lots > limits::ended_in_memory));
        return text;
    };
    const std::string in_small_sale = first_lot_after_closing(2);
    CHECK(in_small_sale.find(R"("winner":"ann")") != std::string::npos);
    CHECK(first_lot_after_closing(limits::ended_in_memory + 1) == in_small_sale);
}

}  // namespace gavel::auction
