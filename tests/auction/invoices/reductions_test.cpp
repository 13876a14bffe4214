#include <doctest/doctest.h>

#include <cstdint>
#include <random>
#include <string>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

TEST_CASE("reductions: the refund of a gift lowers its appeal and the income") {
    GalaBook g;
    const ReducedLine gift = g.give(1'000);
    g.done(g.payment(1'000));
    SUBCASE("it names the line") {
        g.done(g.refund(900, gift));
    }
    SUBCASE("the invoice has only this line") {
        g.done(g.refund(900));
    }
    CHECK(g.pounds(g.item(GalaBook::appeal).total) == 100);
    const SaleReport report = report_of(g.sale_at(g.id));
    CHECK(g.pounds(report.sum_of(LineKind::discount)) == 0);
    CHECK(g.pounds(report.whole_income()) == 100);
    CHECK(g.pounds(g.book.accounts().commitments(1).in(g.id)) == 100);
    CHECK(g.balance() == 0);

    g.done(g.refund(100, gift));
    CHECK(g.item(GalaBook::appeal).count == 0);
    CHECK(g.item(GalaBook::appeal).givers.empty());
    CHECK(g.code({.action = SetItem{.sale_id = g.id, .item = GalaBook::appeal, .removes = true}}) ==
          OutcomeCode::has_orders);
}

TEST_CASE("reductions: returned seats go back to the stock, with their tax and their value") {
    GalaBook g(format_version, 7'000);
    const ReducedLine seats = g.book_seats(5);
    g.done(g.payment(535));
    g.done({.action = IssueInvoices{g.id, "#1"}});
    CHECK(g.code(g.refund(215, seats, 2)) == OutcomeCode::above_line);
    CHECK(g.code(g.refund(214, seats, 6)) == OutcomeCode::above_quantity);
    CHECK(g.code(g.refund(214, {ReducedLine::Of::free_line, 9})) == OutcomeCode::no_such_line);
    g.done(g.refund(214, seats, 2));
    CHECK(g.item(GalaBook::seat).count == 3);
    CHECK(g.pounds(g.item(GalaBook::seat).total) == 300);
    CHECK(g.pounds(position_of(g.sale_at(g.id), g.party()).tax()) == 21);
    CHECK(g.balance() == 0);
    CHECK(g.receipts() == "1: 200 by 2; 2: 120");
    CHECK(g.party().receipts[1].gifts.lines.at(0).text == "3 × Seat");
    g.done({.action = IssueInvoices{g.id, "#1"}});
    CHECK(g.party().documents.at(1).charges.lines.at(0).text == "2 × Seat");
    CHECK(g.pounds(g.party().documents.at(1).charges.total()) == -214);

    g.book_seats(1, "#2");
    const Command take_back{.action = RemoveInvoiceLine{g.id, "#1", g.party().last_free_line}};
    CHECK(g.code(take_back) == OutcomeCode::sold_out);
    g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 2}});
    g.done(take_back);
    CHECK(g.item(GalaBook::seat).count == 5);
    CHECK(g.balance() == 214);
    g.check_proofs();
}

TEST_CASE("reductions: free seats can be returned, and a void takes the discounts of its order") {
    GalaBook g;
    const ReducedLine seats = g.book_seats(3);
    g.done(g.discount(0, seats));
    CHECK(g.code(g.discount(0, seats)) == OutcomeCode::above_line);
    g.done(g.discount(0, seats, 1));
    CHECK(g.item(GalaBook::seat).count == 2);
    g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 1}});
    CHECK(g.item(GalaBook::seat).count == 0);
    CHECK(g.item(GalaBook::seat).total == 0);
    CHECK(g.party().free_lines.empty());
}

TEST_CASE("reductions: a discount on a lot has its rate, shrinks with its price and goes with it") {
    GalaBook g(format_version, 0,
               {.premium = {{0, 10'000}}, .hammer_tax = 20'000, .commission = {}});
    const AuctionId lot = g.sell_lot(200, 0);
    g.give(500);
    CHECK(g.code(g.discount(201, {ReducedLine::Of::hammer, lot})) == OutcomeCode::above_line);
    CHECK(g.code(g.discount(5, {ReducedLine::Of::hammer, lot}, 1)) == OutcomeCode::above_quantity);
    g.done(g.discount(150, {ReducedLine::Of::hammer, lot}));
    g.done(g.discount(0, {ReducedLine::Of::premium, lot}));
    CHECK(g.balance() == 560);
    g.done(award(lot, "#1", 100, true));
    CHECK(g.balance() == 560);
    g.done(award(lot, "#1", 40, true));
    CHECK(g.balance() == 548);
    g.done(award(lot, "#2", 300));
    CHECK(g.party().free_lines.size() == 1);
}

TEST_CASE("reductions: one refund returns the price of a lot, and then its premium") {
    GalaBook g(format_version, 0, house_fees());
    const AuctionId lot = g.sell_lot(500, 0);
    g.done(g.payment(700));
    ReducedLine line{ReducedLine::Of::hammer, lot};
    CHECK(g.code(g.refund(620, line)) == OutcomeCode::above_line);
    line.reaches_premium = true;
    CHECK(g.code(g.refund(621, line)) == OutcomeCode::above_line);
    g.done(g.refund(560, line));
    CHECK(g.pounds(position_of(g.sale_at(g.id), g.party()).tax()) == 10);
    g.done(g.refund(60, line));
    CHECK(g.pounds(position_of(g.sale_at(g.id), g.party()).total()) == 0);
    CHECK(g.balance() == -80);
    check_snapshot(g.book);
}

TEST_CASE("reductions: a discount for the whole bill is divided among the tax rates") {
    GalaBook g(35, 7'000, {.premium = {}, .hammer_tax = 20'000, .commission = {}});
    g.sell_lot(600, 0);
    g.book_seats(2);
    g.give(200);
    SUBCASE("its amount includes the tax") {
        g.rules_version = format_version;
        CHECK(g.code(g.discount(1'135)) == OutcomeCode::above_total);
        g.done(g.discount(567));
    }
    SUBCASE("in the logs of release 0.7 its amount is without tax") {
        CHECK(g.code(g.discount(1'001)) == OutcomeCode::above_total);
        g.done(g.discount(500));
    }
    CHECK(g.balance() == 567);
    const Charges position = position_of(g.sale_at(g.id), g.party());
    CHECK(g.pounds(position.taxes.at(20'000).tax) == 60);
    CHECK(g.pounds(position.taxes.at(7'000).tax) == 7);
    CHECK(g.pounds(position.taxes.at(0).net) == 100);
}

TEST_CASE("reductions: a discount for the whole bill makes no tax negative") {
    GalaBook g(format_version, 20'000);
    const ReducedLine seats = g.book_seats(2);
    g.give(200);
    g.done(g.discount(110));
    std::int64_t total = 100;
    SUBCASE("the taxed order is voided") {
        g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 1}});
    }
    SUBCASE("its units are returned before the payment") {
        g.done(g.discount(0, seats, 2));
    }
    SUBCASE("they are refunded for what they have cost") {
        g.done(g.payment(330));
        CHECK(g.code(g.refund(240, seats, 2)) == OutcomeCode::above_line);
        g.done(g.refund(180, seats, 2));
        CHECK(g.balance() == 0);
        total = 150;
    }
    const Charges position = position_of(g.sale_at(g.id), g.party());
    CHECK(g.pounds(position.tax()) == 0);
    CHECK(g.pounds(position.total()) == total);
}

TEST_CASE("reductions: a discount at a rate that the bill lacks lowers the tax that it has") {
    GalaBook g(format_version, 20'000);
    g.book_seats(1);
    g.done(
        {.action = AddInvoiceLine{g.id, "#1", LineKind::discount, {50 * GalaBook::pound}, 7'000}});
    CHECK(g.balance() == 60);
}

TEST_CASE("reductions: returned units come back only within the maximum for a buyer") {
    GalaBook g;
    g.done({.action = SetItem{.sale_id = g.id, .item = GalaBook::seat, .max_per_buyer = 2}});
    g.done(g.discount(0, g.book_seats(2), 1));
    const Command take_back{.action = RemoveInvoiceLine{g.id, "#1", g.party().last_free_line}};
    g.book_seats(1);
    CHECK(g.code(take_back) == OutcomeCode::over_max_per_buyer);
}

TEST_CASE("reductions: a merge keeps each discount with its line") {
    GalaBook g;
    g.give(10, "#2");
    g.done(g.discount(0, g.book_seats(3), 2));
    g.apply({.action = MergeAccounts{1, 2}});
    CHECK(g.party("#2").free_lines.at(2).reduces.id == 2);
    g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 2}});
    CHECK(g.balance("#2") == 10);
}

TEST_CASE("orders: each refusal has its code, and changes nothing") {
    GalaBook g;
    g.apply({.action = SetAccount{.account = 3, .limit_units = 50 * GalaBook::pound}});
    g.done({.action = SetItem{.sale_id = g.id, .item = GalaBook::seat, .max_per_buyer = 2}});
    const PlaceOrder spotted{.sale_id = g.id,
                             .party = "#1",
                             .item = GalaBook::appeal,
                             .amount = GalaBook::pound,
                             .is_once = true};
    g.done(sent_by("#0", {.action = spotted}));
    const Sale before = g.sale_at(g.id);
    CHECK(g.code(sent_by("#0", {.action = spotted})) == OutcomeCode::duplicate);
    CHECK(g.code({.action = PlaceOrder{g.id, "#1", 9}}) == OutcomeCode::no_such_item);
    CHECK(g.code({.action = PlaceOrder{g.id, "#1", GalaBook::appeal}}) == OutcomeCode::unfit_order);
    CHECK(g.code({.action = PlaceOrder{g.id, "#1", GalaBook::seat, 1, GalaBook::pound}}) ==
          OutcomeCode::price_changed);
    CHECK(g.code({.action = PlaceOrder{g.id, "#1", GalaBook::seat, 3}}) ==
          OutcomeCode::over_max_per_buyer);
    CHECK(g.code({.action = PlaceOrder{g.id, "#3", GalaBook::seat}}) ==
          OutcomeCode::order_over_limit);
    CHECK(g.code({.action = VoidOrder{g.id, "", GalaBook::seat, 1}}) == OutcomeCode::no_such_order);
    CHECK(g.code({.action = SetItem{.sale_id = g.id,
                                    .item = GalaBook::seat,
                                    .levels = {{GalaBook::pound}}}}) ==
          OutcomeCode::levels_with_price);
    CHECK(g.code(sent_by("#3",
                         {.action = AddInvoiceLine{g.id, "#3", LineKind::donation, money(51)}})) ==
          OutcomeCode::donation_over_limit);
    CHECK(g.sale_at(g.id) == before);
    const Command further{.action = SetItem{.sale_id = g.id, .name = "More"}};
    while (g.sale_at(g.id).items.size() < limits::max_items) g.done(further);
    CHECK(g.code(further) == OutcomeCode::items_full);
}

// The book checks its invariants after each command (invariants/ledger_invariants.cpp).
TEST_CASE("reductions: in random histories the receipts stay within what is paid and kept") {
    std::size_t corrections = 0;
    for (std::uint32_t seed = 1; seed <= 40; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        const auto below = [&random](std::uint32_t end) { return random() % end; };
        const auto amount = [&] { return static_cast<std::int64_t>(1 + below(150)); };
        GalaBook g(seed % 4 == 0 ? 21 : format_version, 7'000, house_fees());
        std::vector<AuctionId> lots{g.sell_lot(100, 30, "#3")};
        for (int step = 0; step < 90; ++step) {
            if (step == 20) g.rules_version = format_version;
            if (step == 20 && seed % 3 == 0) {
                g.done({.action = SetItem{
                            .sale_id = g.id, .item = GalaBook::seat, .price_includes_tax = true}});
            }
            if (step >= 20 && step % 10 == 0) g.set_record(1, below(3) != 0);
            g.now_us += 1;
            const std::string guest = g.book.accounts().holder_named(below(3) == 0 ? "#2" : "#1");
            const Party& buyer = g.party(guest);
            const AuctionId lot = lots[below(static_cast<std::uint32_t>(lots.size()))];
            const std::uint64_t line =
                1 + below(static_cast<std::uint32_t>(buyer.last_free_line) + 1);
            const ReducedLine named = below(4) == 0 ? ReducedLine{ReducedLine::Of::hammer, lot}
                                      : below(4) == 0
                                          ? ReducedLine()
                                          : ReducedLine{ReducedLine::Of::free_line, line};
            const std::int64_t quantity = named.names_line() && below(3) == 0 ? 1 : 0;
            const auto balance = static_cast<std::int64_t>(balance_of(g.sale_at(g.id), buyer));
            Command next = g.payment(amount() - 151, guest);
            switch (below(step < 20 ? 7 : 15)) {
                case 0:
                    next = {.action = PlaceOrder{g.id, guest, GalaBook::appeal, 1,
                                                 amount() * GalaBook::pound, true}};
                    break;
                case 1:
                    next = {.action = PlaceOrder{g.id, guest, GalaBook::seat, 1 + amount() % 2}};
                    break;
                case 2:
                    next = {.action = AddInvoiceLine{
                                g.id, guest,
                                below(2) == 0 ? LineKind::donation : LineKind::discount,
                                money(amount()), 19'000}};
                    break;
                case 3:
                    lots.push_back(
                        g.sell_lot(10 + amount(), amount() / 2, below(2) == 0 ? "#3" : "", guest));
                    continue;
                case 4:
                case 5:
                    next = balance > 0 ? Command{.action = RecordPayment{g.id, guest, balance}}
                                       : g.payment(amount(), guest);
                    break;
                case 6: break;
                case 7:
                case 8: next = g.refund(amount(), named, quantity); break;
                case 9:
                    next = g.discount(named.names_line() && below(2) == 0 ? 0 : amount(), named,
                                      quantity);
                    break;
                case 10: next = {.action = RemoveInvoiceLine{g.id, guest, line}}; break;
                case 11:
                    next =
                        below(2) == 0 ? void_result(lot) : award(lot, guest, 10 + amount(), true);
                    break;
                case 12:
                    next = {.action = SetPartyTerms{
                                g.id, below(2) == 0 ? "#3" : guest, below(2) == 0,
                                Tiers{{0, static_cast<Percent>(below(100)) * 1'000}}}};
                    break;
                case 13:
                    if (buyer.payments.empty()) continue;
                    next = {.action = UndoPayment{
                                g.id,
                                buyer.id_of_entry(Side::buyer, random() % buyer.payments.size())}};
                    break;
                default:
                    next = below(4) == 0 ? Command{.action = MergeAccounts{2, 1}}
                                         : Command{.action = IssueInvoices{g.id, ""}};
            }
            g.apply(next);
            Units certified = 0;
            for (const auto& [id, party] : g.sale_at(g.id).ledger.parties) {
                for (const GiftReceipt& one : party.receipts) {
                    if (one.is_in_force()) certified += one.gifts.gift();
                }
            }
            REQUIRE(static_cast<bool>(certified <= report_of(g.sale_at(g.id)).paid));
        }
        for (const GiftReceipt& one : g.party().receipts)
            corrections += one.replaced_by != 0 ? 1 : 0;
        check_snapshot(g.book);
    }
    CHECK(corrections > 40);
}

}  // namespace
}  // namespace gavel::auction
