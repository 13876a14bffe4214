#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/sums/positions.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

// The clock moves in whole days, which count from the opening of the sale.
struct PayingGala : GalaBook {
    using GalaBook::GalaBook;
    using Days = std::vector<std::int64_t>;
    static constexpr std::int64_t day_us = 86'400 * second_us;

    void next_day() { pass(day_us / second_us); }
    OutcomeCode send(Action action, const std::string& caller = "#0") {
        return code(decode(encode({.caller = caller, .action = std::move(action)})));
    }
    OutcomeCode undo(std::int64_t amount, const std::string& buyer = "#1") {
        return send(RecordPayment{
            .sale_id = id, .party = buyer, .units = -amount * pound, .is_undo = true});
    }
    std::int64_t reopened(const std::string& buyer = "#1") const {
        return pounds(reopened_by_refunds(sale_at(id), party(buyer)));
    }
    // Pays the only open card page.
    void pay_page(const std::string& payment_id) {
        const auto [key, page] = *book.billing().cards().checkouts.begin();
        CardFact fact{id,         CardFact::Kind::opened,  key, "cs" + key,
                      payment_id, page.start.balance_units};
        done({.action = fact});
        fact.kind = CardFact::Kind::paid;
        done({.action = fact});
    }
    ReducedLine pay_at_once(ItemId which, std::int64_t amount, const std::string& payment_id) {
        done({.action = PlaceOrder{.sale_id = id,
                                   .party = "#1",
                                   .item = which,
                                   .amount = amount * pound,
                                   .return_url = "/"}});
        pay_page(payment_id);
        return {ReducedLine::Of::free_line, party().last_free_line};
    }
    void pay_bill_by_card(const std::string& payment_id) {
        done({.action = StartCheckout{id, "#1", balance() * pound, "/"}});
        pay_page(payment_id);
    }
    void donate(std::int64_t amount) {
        done({.action = AddInvoiceLine{id, "#1", LineKind::donation, {amount * pound}}});
    }
    // Returns the id of the payment that the refund takes.
    std::string refund_to_card(std::int64_t amount, ReducedLine line = {}) {
        const OutcomeCode result =
            send(RefundCard{id, "#1", amount * pound, "", line.names_line(), line});
        if (result == OutcomeCode::above_refundable) return "none";
        REQUIRE(result == OutcomeCode::accepted);
        return book.billing().cards().cases_of(id).back().payment;
    }
    // Of the lines on the newest receipt.
    Days gift_days(const std::string& giver = "#1") const {
        Days days;
        REQUIRE_FALSE(party(giver).receipts.empty());
        for (const GiftLine& line : party(giver).receipts.back().gifts.lines) {
            days.push_back((line.time_us - opened_us) / day_us);
        }
        return days;
    }

    std::int64_t opened_us = now_us;
};

TEST_CASE("payments: a gift that is paid at once keeps its day while the bill stays open") {
    const auto days = [](std::uint8_t at_gift, std::uint8_t at_end) {
        PayingGala g(at_gift);
        g.book_seats(1);
        g.pay_at_once(GalaBook::appeal, 100, "gift");
        CHECK(g.party().payments.at(0).order == (at_gift == 28 ? 2 : 0));
        g.next_day();
        g.rules_version = at_end;
        g.done(g.payment(100));
        check_snapshot(g.book);
        return g.gift_days();
    };
    CHECK(days(27, 27) == PayingGala::Days{1, 1});
    CHECK(days(27, 28) == PayingGala::Days{1, 0});
    CHECK(days(28, 28) == PayingGala::Days{1, 0});
}

TEST_CASE("payments: a part payment pays the line of its amount, or else the oldest lines") {
    const auto days = [](std::uint8_t format, std::int64_t first) {
        PayingGala g(format);
        g.book_seats(1);
        g.donate(500);
        g.done(g.payment(first));
        g.next_day();
        g.done(g.payment(600 - first));
        return g.gift_days();
    };
    CHECK(days(27, 500) == PayingGala::Days{1, 1});
    CHECK(days(28, 500) == PayingGala::Days{1, 0});
    CHECK(days(28, 499) == PayingGala::Days{0, 1});
}

TEST_CASE("payments: neither a deposit nor a bounced cheque dates a gift early") {
    PayingGala g;
    g.done(g.payment(50));
    g.next_day();
    g.donate(50);
    CHECK(g.gift_days() == PayingGala::Days{1});
    g.give(70);
    g.book_seats(3);
    g.done(g.payment(70));
    g.next_day();
    g.done(g.payment(200));
    g.done(g.payment(-70));
    g.done(g.payment(170));
    CHECK(g.gift_days() == PayingGala::Days{2, 2});
}

TEST_CASE("payments: the day of arrival dates a gift, but no lot before its end") {
    PayingGala g;
    g.next_day();
    g.sell_lot(300, 100);
    g.next_day();
    g.give(500);
    CHECK(g.send(RecordPayment{.sale_id = g.id,
                               .party = "#1",
                               .units = 800 * GalaBook::pound,
                               .received_on = "2026-12-31",
                               .received_us = g.opened_us}) == OutcomeCode::accepted);
    CHECK(g.gift_days() == PayingGala::Days{1, 0});
    check_snapshot(g.book);
}

TEST_CASE("payments: a cheque that is entered late pays no gift that was paid already") {
    PayingGala g;
    g.next_day();
    g.give(100);
    g.done(g.payment(100));
    g.give(200);
    g.give(300);
    g.done({.action = RecordPayment{.sale_id = g.id,
                                    .party = "#1",
                                    .units = 500 * GalaBook::pound,
                                    .received_on = "2026-12-31",
                                    .received_us = g.opened_us}});
    CHECK(g.gift_days() == PayingGala::Days{0, 0});
}

TEST_CASE("payments: after a merge, the money of a certified gift dates no other gift") {
    PayingGala g;
    g.give(100, "#2");
    g.give(200);
    for (int instalment = 0; instalment < 2; ++instalment) {
        g.done(g.payment(100));
        g.next_day();
    }
    g.apply({.action = MergeAccounts{1, 2}});
    g.done(g.payment(100, "#2"));
    CHECK(g.gift_days("#2") == PayingGala::Days{2});
}

TEST_CASE("payments: a bounced cheque withdraws the receipt of its own gift") {
    PayingGala g;
    for (const std::int64_t amount : {100, 300}) {
        g.give(amount);
        g.done(g.payment(amount));
        g.next_day();
    }
    g.done(g.payment(-100));
    CHECK_FALSE(g.party().receipts.at(0).is_in_force());
    CHECK(g.party().receipts.at(1).is_in_force());
    g.done(g.payment(100));
    CHECK(g.gift_days() == PayingGala::Days{2});
}

TEST_CASE("payments: a refund that is paid back within a day leaves the gift its date") {
    PayingGala g;
    g.give(300);
    g.done(g.payment(300));
    g.next_day();
    g.done(g.payment(-50));
    g.done(g.payment(50));
    CHECK(g.gift_days() == PayingGala::Days{0});
    g.next_day();
    g.done(g.payment(-50));
    g.next_day();
    g.done(g.payment(50));
    CHECK(g.gift_days() == PayingGala::Days{3});
}

TEST_CASE("payments: an undo takes back one entry of the desk, once, also after a merge") {
    PayingGala g;
    g.give(300);
    g.done(g.payment(100));
    g.done({.action = RecordPayment{g.id, "#1", 30 * GalaBook::pound, PaymentMethod::cash}});
    g.done({.action = RecordPayment{
                .sale_id = g.id, .party = "#1", .units = GalaBook::pound, .provider_id = "bank"}});
    for (const int other : {99, 30, 1}) CHECK(g.undo(other) == OutcomeCode::no_payment_to_undo);
    g.apply({.action = MergeAccounts{1, 2}});
    CHECK(g.undo(100, "#2") == OutcomeCode::accepted);
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.undo(100, "#2") == OutcomeCode::no_payment_to_undo);
    CHECK(g.undo(-100, "#2") == OutcomeCode::no_payment_to_undo);
    CHECK(g.reopened("#2") == 0);
    const SaleReport::Method sums = report_of(g.sale_at(g.id)).methods.back();
    CHECK((sums.received == GalaBook::pound && sums.refunded == 0));
    CHECK(first_rules_version(RecordPayment{.party = "#1", .units = 1, .is_undo = true}) == 32);
}

TEST_CASE("payments: a full refund stands until it is undone, which gives the gift its date back") {
    PayingGala g;
    g.give(300);
    g.done(g.payment(300));
    g.done(g.payment(-300));
    CHECK(g.reopened() == 300);
    g.next_day();
    CHECK(g.undo(-300) == OutcomeCode::accepted);
    CHECK(g.reopened() == 0);
    CHECK(g.gift_days() == PayingGala::Days{0});
    g.next_day();
    CHECK(g.undo(300) == OutcomeCode::accepted);
    g.done(g.payment(300));
    CHECK(g.gift_days() == PayingGala::Days{2});
}

TEST_CASE("payments: a refund reopens neither a line whose price it has lowered, nor a later one") {
    PayingGala g;
    const ReducedLine ticket = g.book_seats(1);
    g.give(50);
    g.done(g.payment(150));
    g.done(g.refund(100, ticket, 1));
    g.next_day();
    g.sell_lot(2'000, 0);
    CHECK(g.reopened() == 0);
    g.next_day();
    g.done(g.payment(-30));
    CHECK(g.reopened() == 30);
    g.next_day();
    g.sell_lot(60, 0);
    g.done(g.payment(2'060));
    CHECK(g.reopened() == 30);
    g.done(g.payment(30));
    g.next_day();
    g.sell_lot(400, 0);
    CHECK(g.reopened() == 0);
}

TEST_CASE("payments: removing the mark of a paid lot is an undo, from format 32 on") {
    const auto is_refund = [](std::uint8_t format) {
        PayingGala g(format);
        const AuctionId lot = g.sell_lot(300, 100);
        for (const bool is_paid : {true, false}) g.send(MarkSettlement{{lot}, is_paid});
        REQUIRE(g.party().payments.size() == 2);
        return g.reopened() > 0;
    };
    CHECK(is_refund(31));
    CHECK_FALSE(is_refund(32));
}

TEST_CASE("payments: the refund of a line takes the payment that paid for it") {
    const auto sources = [](std::uint8_t at_payment, std::uint8_t at_refund) {
        PayingGala g(at_payment);
        const ReducedLine ticket = g.pay_at_once(GalaBook::seat, 100, "ticket");
        const ReducedLine gift = g.pay_at_once(GalaBook::appeal, 500, "gift");
        g.rules_version = at_refund;
        const std::string first = g.refund_to_card(100, ticket);
        return first + ", " + g.refund_to_card(500, gift);
    };
    CHECK(sources(27, 27) == "gift, none");
    CHECK(sources(27, 28) == "ticket, gift");
    CHECK(sources(28, 28) == "ticket, gift");
}

TEST_CASE("payments: other refunds spare the payments of standing orders while they can") {
    PayingGala g;
    g.pay_at_once(GalaBook::appeal, 40, "voided");
    const ReducedLine ticket = g.book_seats(1);
    g.pay_bill_by_card("first bill");
    g.give(200);
    g.pay_bill_by_card("second bill");
    g.pay_at_once(GalaBook::appeal, 500, "gift");
    CHECK(g.refund_to_card(100, ticket) == "first bill");
    g.done({.action = VoidOrder{g.id, "", GalaBook::appeal, 1}});
    CHECK(g.refund_to_card(40) == "voided");
    CHECK(g.refund_to_card(150) == "second bill");
    CHECK(g.refund_to_card(150) == "gift");
}

TEST_CASE("payments: a disputed order is not refunded from another order's payment") {
    PayingGala g;
    const ReducedLine ticket = g.pay_at_once(GalaBook::seat, 100, "ticket");
    g.pay_at_once(GalaBook::appeal, 500, "gift");
    g.done({.action = CardFact{g.id, CardFact::Kind::dispute, "", "dp", "ticket",
                               100 * GalaBook::pound}});
    CHECK(g.refund_to_card(100, ticket) == "none");
}

TEST_CASE("payments: a payment keeps its order through a merge") {
    PayingGala g;
    g.book_seats(1, "#2");
    g.donate(5);
    g.pay_at_once(GalaBook::appeal, 100, "gift");
    g.next_day();
    g.apply({.action = MergeAccounts{1, 2}});
    g.done(g.payment(105, "#2"));
    CHECK(g.gift_days("#2") == PayingGala::Days{1, 1, 0});
}

TEST_CASE("payments: two invoices and a donation are recorded together or not at all") {
    constexpr std::int64_t pound = GalaBook::pound;
    PayingGala g;
    g.apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
    for (const char* buyer : {"#1", "#2", "#4"}) g.book_seats(1, buyer);
    const auto pay = [&g](std::int64_t donation, RecordPayment::OtherInvoice other) {
        return g.send(RecordPayment{.sale_id = g.id,
                                    .party = "#1",
                                    .units = 110 * pound,
                                    .donation_units = donation,
                                    .others = {std::move(other)}},
                      "#4");
    };
    const Ledger before = g.sale_at(g.id).ledger;
    CHECK(pay(9 * pound, {"#2", 100 * pound}) == OutcomeCode::above_balance);
    CHECK(pay(10 * pound + 1, {"#2", 100 * pound}) == OutcomeCode::too_fine);
    CHECK(pay(10 * pound, {"#2", 101 * pound}) == OutcomeCode::above_balance);
    CHECK(pay(10 * pound, {"#2", 50 * pound, 150 * pound}) == OutcomeCode::changed);
    CHECK(pay(10 * pound, {"#1", 100 * pound}) == OutcomeCode::same_invoice);
    CHECK(pay(10 * pound, {"#4", 100 * pound}) == OutcomeCode::own_invoice);
    CHECK(g.sale_at(g.id).ledger == before);
    CHECK(pay(10 * pound, {"#2", 100 * pound, 100 * pound}) == OutcomeCode::accepted);
    CHECK(g.messages(Notice::Kind::invoice_paid) == std::vector<std::int64_t>{110, 100});
    CHECK(g.receipts() == "1: 50");
}

}  // namespace
}  // namespace gavel::auction
