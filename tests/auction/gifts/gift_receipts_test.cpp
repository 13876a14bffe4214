#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

using Amounts = std::vector<std::int64_t>;
constexpr std::int64_t week_s = 7 * 86'400;

TEST_CASE("gift receipts: a later purchase gets a receipt for its own gift, with its own date") {
    GalaBook g;
    g.give(500);
    g.done(g.payment(500));
    const GiftReceipt december = g.party().receipts.at(0);
    g.pass(60);
    g.book_seats(1);
    CHECK(g.receipts() == "1: 500");
    g.done(g.payment(100));
    CHECK(g.receipts() == "1: 500; 2: 40");
    CHECK(g.party().receipts.at(0) == december);
    CHECK(g.party().receipts.at(1).gifts.lines.at(0).time_us >=
          december.gifts.lines.at(0).time_us + 60 * second_us);
    CHECK(g.messages(Notice::Kind::gift_receipt) == Amounts{500, 40});
    g.check_proofs();
}

TEST_CASE("gift receipts: a refund replaces the receipt of its line, and keeps date and name") {
    GalaBook g;
    const ReducedLine gift = g.give(1'000);
    g.done(g.payment(1'000));
    g.book_seats(1);
    g.done(g.payment(100));
    g.pass(60);
    g.done(g.refund(900, gift));
    CHECK(g.receipts() == "1: 1000 by 3; 2: 40; 3: 100");
    const std::vector<GiftReceipt>& all = g.party().receipts;
    CHECK(all[2].gifts.lines.at(0).time_us == all[0].gifts.lines.at(0).time_us);
    CHECK(all[2].people_version == all[0].people_version);
    CHECK(g.messages(Notice::Kind::gift_receipt) == Amounts{1'000, 40, 100});
}

TEST_CASE("gift receipts: money that goes back withdraws the newest receipts that it has paid") {
    GalaBook g;
    for (const std::int64_t amount : {500, 50}) {
        g.give(amount);
        g.done(g.payment(amount));
    }
    g.done(g.payment(-10));
    CHECK(g.receipts() == "1: 500; 2: 50 by 3; 3: 0");
    g.done(g.payment(10));
    CHECK(g.receipts() == "1: 500; 2: 50 by 3; 3: 0; 4: 50");
}

TEST_CASE(
    "gift receipts: a void, a discount and a new value correct them, also with an open bill") {
    GalaBook g;
    const AuctionId lot = g.sell_lot(300, 100);
    g.book_seats(1);
    g.done(g.payment(400));
    g.give(1'000);
    g.done(void_result(lot));
    CHECK(g.receipts() == "1: 240 by 2; 2: 40");
    g.done({.action =
                SetItem{.sale_id = g.id, .item = GalaBook::seat, .value = 70 * GalaBook::pound}});
    CHECK(g.receipts() == "1: 240 by 2; 2: 40 by 3; 3: 30");
    g.done({.action = VoidOrder{g.id, "", GalaBook::appeal, 2}});
    g.done({.action = AddInvoiceLine{g.id, "#1", LineKind::discount, money(5)}});
    CHECK(g.receipts() == "1: 240 by 2; 2: 40 by 3; 3: 30 by 4; 4: 25");
}

TEST_CASE("gift receipts: of a consigned lot, only what the house keeps is a gift") {
    GalaBook g(format_version, 0, {.premium = {}, .commission = {{0, 10'000}}});
    g.sell_lot(1'000, 200, "#2");
    g.done(g.payment(1'000));
    CHECK(g.receipts() == "1: 100");
    g.done({.action = SetPartyTerms{g.id, "#2", {}, Tiers{{0, hundred_percent}}}});
    CHECK(g.receipts() == "1: 100 by 2; 2: 800");
    g.done({.action = SetPartyTerms{g.id, "#2", {}, std::optional<Tiers>()}});
    g.done({.action = EditSale{.sale_id = g.id, .fees = Fees()}});
    CHECK(g.receipts() == "1: 100 by 2; 2: 800 by 3; 3: 100 by 4; 4: 0");
}

TEST_CASE("gift receipts: numbers continue above a named one, and a rehearsal counts by itself") {
    GalaBook g;
    const auto number_of_gift = [&g] {
        g.give(10);
        g.done(g.payment(10));
        return g.party().receipts.back().number;
    };
    CHECK(number_of_gift() == 1);
    g.apply({.action = SkipInvoiceNumbers{500}});
    g.begin(true);
    CHECK(number_of_gift() == 1);
    g.begin(false);
    CHECK(number_of_gift() == 501);
    CHECK(g.messages(Notice::Kind::gift_receipt).size() == 2);
}

TEST_CASE("gift receipts: a replacement joins those in force under the present name") {
    GalaBook g;
    const Command replace{.action = IssueInvoices{g.id, "#1", Side::buyer, true, true}};
    CHECK(g.code(replace) == OutcomeCode::nothing_to_replace);
    for (const std::int64_t amount : {500, 50}) {
        g.give(amount);
        g.done(g.payment(amount));
    }
    g.done(replace);
    CHECK(g.receipts() == "1: 500 by 3; 2: 50 by 3; 3: 550");
    CHECK(g.party().receipts[2].people_version > g.party().receipts[1].people_version);
}

TEST_CASE(
    "gift receipts: a merge keeps those in force, and announces the invoice that it settles") {
    GalaBook g;
    g.done({.action = AddInvoiceLine{g.id, "#1", LineKind::donation, money(30)}});
    g.done(g.payment(130));
    g.give(100, "#2");
    g.apply({.action = MergeAccounts{1, 2}});
    CHECK(g.receipts("#1").empty());
    CHECK(g.receipts("#2") == "1: 30; 2: 100");
    CHECK(g.party("#2").receipts[0].bidder == "#1");
    CHECK(g.messages(Notice::Kind::invoice_paid) == Amounts{130, 130});
    CHECK(g.messages(Notice::Kind::gift_receipt) == Amounts{30, 100});
}

TEST_CASE("gift receipts: lower fees that settle an invoice announce it") {
    GalaBook g(format_version, 0, {.premium = {{0, 10'000}}, .commission = {}});
    g.sell_lot(100, 20);
    g.done(g.payment(100));
    g.done({.action = EditSale{.sale_id = g.id, .fees = Fees()}});
    CHECK(g.messages(Notice::Kind::invoice_paid) == Amounts{100});
    CHECK(g.receipts() == "1: 80");
}

TEST_CASE("gift receipts: those of format 21 are kept without a number, and not sent again") {
    GalaBook g(21);
    const ReducedLine gift = g.give(500);
    g.give(70, "#2");
    g.done(g.payment(500));
    CHECK(g.receipts().empty());
    SUBCASE("in the book") {}
    SUBCASE("in the archive") {
        g.done(g.payment(70, "#2"));
        g.done(g.payment(-70, "#2"));
        g.done({.action = VoidOrder{g.id, "", GalaBook::appeal, 2}});
        std::vector<LeftAuction> left = g.apply(steer(g.id, SaleStep::close)).left;
        g.pass(5 * week_s);
        if (left.empty()) left = g.apply({.action = RequireAccounts{}}).left;
        REQUIRE(!left.empty());
        REQUIRE(g.sale_at(g.id).has_archived_ledger());
        g.rules_version = format_version;
        g.apply({.action = RecallLedger{g.id, left.back().left_at, 0, left.back().state}});
        g.done(sent_by(
            "#0", {.action = PlaceOrder{g.id, "#2", GalaBook::appeal, 1, 70 * GalaBook::pound}}));
    }
    g.rules_version = format_version;
    g.done(g.payment(70, "#2"));
    CHECK(g.receipts() == "0: 500");
    CHECK(g.receipts("#2") == "1: 70");
    g.done(g.refund(100, gift));
    CHECK(g.receipts() == "0: 500 by 2; 2: 400");
    CHECK(g.messages(Notice::Kind::gift_receipt).back() == 400);
}

TEST_CASE("givers: one guest's many gifts take one place, and a void brings an earlier one back") {
    GalaBook g;
    g.give(5, "#2");
    for (std::size_t i = 0; i < limits::shown_givers; ++i) g.give(1);
    CHECK(g.item(GalaBook::appeal).givers.size() == 2);
    g.done({.action = VoidOrder{g.id, "", GalaBook::appeal, limits::shown_givers + 1}});
    CHECK(g.item(GalaBook::appeal).givers ==
          std::map<OrderId, std::string>{{1, "#2"}, {limits::shown_givers, "#1"}});
}

TEST_CASE("gift receipts: a free dinner that comes with a gift is listed, and lowers the gift") {
    const auto receipt_at = [](std::uint8_t format) {
        GalaBook g(format);
        constexpr ItemId dinner = 3;
        g.done({.action = SetItem{.sale_id = g.id,
                                  .name = "Dinner",
                                  .price = 0,
                                  .value = 60 * GalaBook::pound,
                                  .admits = true,
                                  .is_free = true}});
        g.done({.action = PlaceOrder{.sale_id = g.id,
                                     .party = "#1",
                                     .item = dinner,
                                     .further_lines = {{GalaBook::appeal, 1, money(250).units}},
                                     .free_items = {dinner}}});
        g.done(g.payment(250));
        return g.receipts() + " in " + std::to_string(g.party().receipts.back().gifts.lines.size());
    };
    CHECK(receipt_at(35) == "1: 190 in 2");
    CHECK(receipt_at(34) == "1: 250 in 1");
}

}  // namespace
}  // namespace gavel::auction
