#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "tests/auction/gala_book.h"

// Awards after a refund, kept fees, and the names and dates of corrected gift receipts.
namespace gavel::auction {
namespace {

struct GivingBook : GalaBook {
    using GalaBook::GalaBook;

    void next_year() { pass(366 * 86'400); }
    void value_seat(std::int64_t value) {
        done({.action = SetItem{.sale_id = id, .item = seat, .value = value * pound}});
    }
    // It makes a gift of 400.
    void pay_seat_and_gift(const std::string& giver) {
        book_seats(1, giver);
        give(360, giver);
        done(payment(460, giver));
    }
    // #2 gives in the first year and #1 in the second. They are merged in the third.
    void merge_two_givers() {
        for (const char* const giver : {"#2", "#1"}) {
            pay_seat_and_gift(giver);
            next_year();
        }
        apply({.action = MergeAccounts{2, 1}});
    }
    Command replacement() const {
        return {.action = IssueInvoices{id, "#1", Side::buyer, true, true}};
    }
    // Like "#2 400 in 0; ": the addressee, the gift and its year for each receipt in force.
    std::string certified(const std::string& buyer = "#1") const {
        std::string text;
        for (const GiftReceipt& one : party(buyer).receipts) {
            if (!one.is_in_force()) continue;
            const std::int64_t age_us = one.gifts.lines.front().time_us - start_us;
            text += one.bidder + " " + std::to_string(pounds(one.gifts.gift())) + " in " +
                    std::to_string(age_us / (365 * 86'400 * second_us)) + "; ";
        }
        return text;
    }
};

// The total of a paid lot of 500 after a refund of 100 and an award.
std::int64_t total_after_award(std::uint8_t format, bool names_lot, const std::string& buyer,
                               std::int64_t price) {
    GalaBook g(format);
    const AuctionId lot = g.sell_lot(500, 0);
    g.done(g.payment(500));
    g.done(g.refund(100, names_lot ? ReducedLine{ReducedLine::Of::hammer, lot} : ReducedLine()));
    g.done(award(lot, buyer, price, true));
    return GalaBook::pounds(report_of(g.sale_at(g.id)).total);
}

TEST_CASE("corrected gifts: a lower award contains the refunds of its lot") {
    for (const bool names_lot : {true, false}) {
        CHECK(total_after_award(27, names_lot, "#1", 400) == 300);
        CHECK(total_after_award(28, names_lot, "#1", 400) == 400);
        CHECK(total_after_award(28, names_lot, "#1", 450) == 400);
        CHECK(total_after_award(28, names_lot, "#1", 300) == 300);
        CHECK(total_after_award(28, names_lot, "#1", 600) == 500);
        CHECK(total_after_award(28, names_lot, "#2", 450) == 450);
    }
}

TEST_CASE(
    "corrected gifts: a lower award contains refunded premium and tax, but no other discount") {
    for (const bool is_old : {true, false}) {
        GalaBook g(is_old ? 27 : 28, 0,
                   {.premium = {{0, 20'000}},
                    .premium_tax = 20'000,
                    .hammer_tax = 10'000,
                    .commission = {}});
        const AuctionId lot = g.sell_lot(500, 0);
        g.give(50);
        g.done({.action = AddInvoiceLine{g.id, "#1", LineKind::discount, money(10), 10'000}});
        g.done(g.payment(709));
        g.done(g.refund(110, {ReducedLine::Of::hammer, lot}));
        g.done(g.refund(24, {ReducedLine::Of::premium, lot}));
        g.done(award(lot, "#1", 400, true));
        CHECK(g.balance() == (is_old ? -134 : 0));
        g.done(award(lot, "#1", 300, true));
        CHECK(g.balance() == (is_old ? -268 : -134));
    }
}

TEST_CASE("corrected gifts: a lower award contains a refund that is still on its way to the card") {
    for (const std::int64_t price : {400, 450}) {
        GalaBook g;
        const CardTable& cards = g.book.billing().cards();
        const AuctionId lot = g.sell_lot(500, 0);
        g.done({.action = StartCheckout{g.id, "#1", money(500).units, "/"}});
        const std::string key = cards.checkouts.begin()->first;
        g.done({.action = CardFact{
                    .sale_id = g.id, .key = key, .id = "cs_1", .text = "https://pay.example"}});
        g.done({.action =
                    CardFact{g.id, CardFact::Kind::paid, key, "cs_1", "pi_1", money(500).units}});
        g.done({.action = RefundCard{
                    g.id, "#1", money(100).units, "", true, {ReducedLine::Of::hammer, lot}}});
        g.give(70);
        g.done(award(lot, "#1", price, true));
        g.done({.action = CardFact{g.id, CardFact::Kind::refund, cards.cases_of(g.id).back().key,
                                   "re_1", "pi_1", money(100).units, CardCase::Status::done}});
        CHECK(g.balance() == 70);
    }
}

TEST_CASE("corrected gifts: a fee that the house keeps of returned seats is not a gift") {
    for (const bool is_old : {true, false}) {
        GivingBook g(is_old ? 27 : 28);
        const ReducedLine seats = g.book_seats(2);
        g.done(g.discount(20, seats));
        g.done(g.payment(180));
        g.done(g.refund(70, seats, 1));
        CHECK(g.certified() == (is_old ? "#1 50 in 0; " : "#1 30 in 0; "));
        g.done(g.refund(70, seats, 1));
        CHECK(g.certified() == (is_old ? "#1 40 in 0; " : ""));

        g.rules_version = format_version;
        g.give(5, "#2");
        CHECK(g.certified().empty() != is_old);
        g.apply(g.replacement());
        CHECK(g.certified().empty());
    }
}

TEST_CASE("corrected gifts: each receipt of merged guests keeps its name and year") {
    GivingBook old(27);
    old.merge_two_givers();
    old.value_seat(50);
    CHECK(old.certified() == "#1 820 in 1; ");

    GivingBook g(27);
    g.merge_two_givers();
    g.rules_version = format_version;
    g.value_seat(50);
    CHECK(g.certified() == "#2 410 in 0; #1 410 in 1; ");
    g.done(g.refund(60, {ReducedLine::Of::free_line, 4}));
    CHECK(g.certified() == "#1 410 in 1; #2 350 in 0; ");
    g.done(g.discount(420));
    CHECK(g.certified() == "#2 340 in 0; ");
    g.done({.action = RemoveInvoiceLine{g.id, "#1", g.party().last_free_line}});
    CHECK(g.certified() == "#2 350 in 0; #1 410 in 1; ");
    g.pass(60);
    g.done(g.payment(-860));
    CHECK(g.certified().empty());
    g.next_year();
    g.done(g.payment(860));
    CHECK(g.certified() == "#2 350 in 3; #1 410 in 3; ");
}

TEST_CASE("corrected gifts: the desk's replacement joins no receipts of different years") {
    for (const bool is_old : {true, false}) {
        GivingBook g(is_old ? 27 : 28);
        g.merge_two_givers();
        g.done(g.replacement());
        CHECK(g.certified() == (is_old ? "#1 800 in 1; " : "#1 400 in 0; #1 400 in 1; "));
    }
}

TEST_CASE("corrected gifts: a removed discount raises the receipt that it had lowered") {
    GivingBook g;
    for (const char* const giver : {"#2", "#1"}) {
        g.pay_seat_and_gift(giver);
        g.done({.action = AddInvoiceLine{g.id, giver, LineKind::discount, money(30)}});
    }
    g.apply({.action = MergeAccounts{2, 1}});
    g.book = AuctionBook::deserialize(g.book.serialize());
    g.done({.action = RemoveInvoiceLine{g.id, "#1", g.party().last_free_line}});
    CHECK(g.certified() == "#1 370 in 0; #2 400 in 0; ");
}

TEST_CASE("corrected gifts: receipts wait for their giver's name, and keep their years") {
    GivingBook g;
    g.set_record(1, false);
    for (int year = 0; year < 2; ++year) {
        g.pay_seat_and_gift("#1");
        g.next_year();
    }
    g.value_seat(50);
    g.give(5);
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.book.billing().last_receipt_number() == 0);
    CHECK(GalaBook::pounds(waiting_gift(g.party())) == 820);
    CHECK(g.code(g.replacement()) == OutcomeCode::nothing_to_replace);
    SUBCASE("the name arrives") {
        g.set_record(1, true);
        CHECK(g.certified() == "#1 410 in 0; #1 410 in 1; ");
        CHECK(g.messages(Notice::Kind::gift_receipt).size() == 2);
    }
    SUBCASE("the account is merged into one with a name") {
        g.apply({.action = MergeAccounts{1, 2}});
        CHECK(g.certified("#2") == "#2 410 in 0; #2 410 in 1; ");
    }
    SUBCASE("the account is deleted") {
        g.apply({.action = SetAccount{.account = 1, .state = AccountState::deleted}});
        CHECK(g.receipts().empty());
    }
    CHECK(g.party().waiting_receipts.empty());
}

TEST_CASE("corrected gifts: a past sale stays out of the archive until its giver has a name") {
    GivingBook g;
    g.set_record(1, false);
    g.pay_seat_and_gift("#1");
    g.done({.action = IssueInvoices{g.id, "#1"}});
    g.done(steer(g.id, SaleStep::close));
    g.next_year();
    g.set_record(3, true);
    g.apply({.action = MergeAccounts{1, 2}});
    CHECK(g.certified() == "#2 400 in 0; ");
    g.next_year();
    g.set_record(3, true);
    CHECK(g.sale_at(g.id).has_archived_ledger());
}

}  // namespace
}  // namespace gavel::auction
