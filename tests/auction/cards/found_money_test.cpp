#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/cards/stripe.h"
#include "services/auction/cards/stripe_objects.h"
#include "tests/auction/seat_house.h"

namespace gavel::auction {
namespace {

using LineState = FoundLine::State;

struct LostHouse {
    void restore_and_search() {
        house.restore();
        house.find_all_of(lost);
    }

    const ReducedLine one_seat{ReducedLine::Of::free_line, 1, 1};
    SeatHouse lost;
    SeatHouse house;
    SaleId id = house.id;
};

TEST_CASE_FIXTURE(LostHouse, "found: orders and refunds return once, whatever has their numbers") {
    lost.buy("#1", 3);
    lost.refund("#1", 50, one_seat);
    lost.buy("#2", 1);
    house.restore();
    house.add_item("Wine");
    house.accept(PlaceOrder{id, "#1", 2, 3});
    house.find_all_of(lost);
    CHECK(house.seats().count == 3);
    CHECK(house.seats(2).count == 3);
    CHECK(house.balance("#1") == 150);
    CHECK(house.balance("#2") == 0);
    CHECK(house.book.messages().count(Notice::Kind::refund_recorded) == 1);
}

TEST_CASE_FIXTURE(LostHouse, "found: a void returns with its refund, and frees the seats") {
    for (SeatHouse* const one : {&lost, &house}) one->buy("#1", 3);
    lost.accept(VoidOrder{id, "", 1, 1});
    lost.buy("#2", 2);
    lost.refund("#1", 150);
    restore_and_search();
    CHECK(house.seats().count == 2);
    CHECK(house.balance("#1") == 0);
    CHECK(house.balance("#2") == 0);
}

TEST_CASE_FIXTURE(LostHouse, "found: a paid bill brings back orders, donations and discounts") {
    for (SeatHouse* const one : {&lost, &house}) one->accept(PlaceOrder{id, "#1", 1, 1});
    lost.accept(SetItem{.sale_id = id, .item = 1, .price = money(60).units, .tax = 10'000});
    lost.accept(PlaceOrder{id, "#1", 1, 2});
    lost.accept(AddInvoiceLine{id, "#1", LineKind::donation, money(7)});
    lost.accept(
        AddInvoiceLine{id, "#1", LineKind::discount, money(40), 0, "", Side::buyer, one_seat});
    lost.pay_bill("#1");
    restore_and_search();
    CHECK(house.seats().count == 2);
    CHECK(house.balance("#1") == 0);
}

TEST_CASE_FIXTURE(LostHouse, "found: an order that the backup holds is not placed twice") {
    house.hold("#1", 3);
    lost.buy("#1", 3);
    restore_and_search();
    CHECK(house.sale_at(id).ledger.orders.size() == 1);
    CHECK(house.seats().count == 3);
    CHECK(house.balance("#1") == 0);
}

TEST_CASE_FIXTURE(LostHouse, "found: a lost buyer's seats are held until the desk assigns them") {
    lost.add_guest();
    const std::string payment = lost.buy("#4", 3);
    lost.refund("#4", 50, one_seat);
    house.restore();
    house.add_guest();
    house.find_all_of(lost);
    CHECK(house.sale_at(id).ledger.parties.empty());
    CHECK(house.seats().units_left() == 1);
    CHECK(house.send(SetItem{.sale_id = id, .item = 1, .removes = true}) ==
          OutcomeCode::has_orders);
    CHECK(house.send(AssignPayment{id, "#2", "pi_other"}) == OutcomeCode::no_found_payment);
    CHECK(house.send(AssignPayment{id, "#3", payment}, "#3") == OutcomeCode::own_invoice);
    house.accept(CardFact{.kind = CardFact::Kind::searched});
    house.restore("ba9876543210");
    house.find_all_of(lost);
    for (int desk = 0; desk < 2; ++desk) house.accept(AssignPayment{id, "#2", payment}, "#3");
    CHECK(house.send(AssignPayment{id, "#1", payment}) == OutcomeCode::provider_id_taken);
    CHECK(house.seats().count == 2);
    CHECK(house.seats().held == 0);
    CHECK(house.balance("#2") == 0);
    CHECK(house.book.messages().count(Notice::Kind::refund_recorded) == 1);
}

TEST_CASE_FIXTURE(LostHouse, "found: the account of another restored house is not trusted") {
    house.restore();
    house.add_guest();
    for (const char* const name : {"Wine", "Soup", "Cake"}) lost.add_item(name);
    lost.restore("aaaaaaaaaaaa");
    lost.add_guest();
    lost.buy("#4", 1);
    lost.buy("#1", 2);
    house.restore("bbbbbbbbbbbb");
    house.find_all_of(lost);
    CHECK(house.seats().held == 1);
    CHECK(house.seats().count == 2);
}

TEST_CASE_FIXTURE(LostHouse, "found: seats that were sold again leave a credit for the desk") {
    const std::string payment = lost.buy("#1", 2);
    house.restore();
    house.accept(PlaceOrder{id, "#2", 1, 2});
    house.find_all_of(lost);
    CHECK(house.first_state() == LineState::sold_out);
    CHECK(house.balance("#1") == -100);
    SUBCASE("it adds a seat") {
        house.accept(SetItem{.sale_id = id, .item = 1, .stock = 4});
        house.accept(AssignPayment{id, "#1", payment});
    }
    SUBCASE("it refunds the credit, which a further restore respects") {
        house.refund("#1", 100);
        SeatHouse third;
        third.restore();
        third.find_all_of(lost);
        third.find_all_of(house);
        CHECK(third.seats().count == 0);
    }
    CHECK(house.balance("#1") == 0);
    CHECK(!house.cards().awaits_assignment(house.cards().found.at(0)));
}

TEST_CASE_FIXTURE(LostHouse, "found: the desk decides about an order that it has entered again") {
    const std::string payment = lost.buy("#1", 1);
    house.restore();
    house.accept(PlaceOrder{id, "#1", 1, 1});
    house.find_all_of(lost);
    CHECK(house.first_state() == LineState::duplicate);
    house.accept(AssignPayment{id, "#1", payment, true});
    CHECK(house.seats().units_left() == 2);
    CHECK(house.balance("#1") == 0);
}

TEST_CASE_FIXTURE(LostHouse, "found: the refund of an order that was entered again is flagged") {
    lost.buy("#1", 2);
    lost.refund("#1", 50, one_seat);
    house.restore();
    house.accept(PlaceOrder{id, "#1", 1, 2});
    house.find_all_of(lost);
    CHECK(house.cards().found.at(1).lacks_reduction);
}

TEST_CASE_FIXTURE(LostHouse, "found: a refund at Stripe frees the seats of an unassigned payment") {
    lost.add_guest();
    const std::string payment = lost.buy("#4", 2);
    restore_and_search();
    CardFact refund{id, CardFact::Kind::refund, "", "re_1", payment, money(100).units};
    refund.status = CardCase::Status::done;
    refund.currency = currency_named("GBP");
    house.accept(refund);
    CHECK(house.seats().held == 0);
    CHECK(!house.cards().awaits_assignment(house.cards().found.at(0)));
}

TEST_CASE_FIXTURE(LostHouse, "found: a lost item is recognised by its name, not by its number") {
    lost.add_item("Wine");
    const std::string payment = lost.buy("#1", 1, 2);
    house.restore();
    house.add_item("Soup");
    house.find_all_of(lost);
    CHECK(house.first_state() == LineState::no_item);
    house.add_item("Wine");
    house.accept(AssignPayment{id, "#1", payment});
    CHECK(house.seats(3).count == 1);
}

TEST_CASE_FIXTURE(LostHouse, "found: a lost sale's payment needs a real sale in its currency") {
    lost.id = lost.sale();
    lost.done(steer(lost.id, SaleStep::open));
    lost.add_item("Seat");
    const std::string payment = lost.buy("#1", 1);
    restore_and_search();
    CHECK(house.cards().found.at(0).title == "Evening: Seat");
    SaleDetails other = evening();
    other.currency = currency_named("EUR");
    CHECK(house.send(AssignPayment{house.sale(other), "#1", payment}) ==
          OutcomeCode::payment_currency);
    other.is_rehearsal = true;  // it would take this test payment, if it had its currency
    CHECK(house.send(AssignPayment{house.sale(other), "#1", payment}) ==
          OutcomeCode::payment_currency);
    house.accept(AssignPayment{id, "a guest without an account", payment});
    CHECK(house.seats().count == 1);
}

TEST_CASE_FIXTURE(LostHouse, "found: an order follows a merge, and skips a deleted account") {
    for (SeatHouse* const one : {&lost, &house}) one->add_guest();
    lost.buy("#4", 1);
    lost.buy("#1", 2);
    house.restore();
    house.apply({.action = MergeAccounts{1, 2}});
    house.apply({.action = SetAccount{.account = 4, .state = AccountState::deleted}});
    house.find_all_of(lost);
    CHECK(house.sale_at(id).ledger.order(1).bidder == "#2");
    CHECK(house.first_state() == LineState::refused);
    CHECK(house.balance("#4") == -50);
}

TEST_CASE_FIXTURE(LostHouse, "found: the refund of a lost line reduces no other, and is flagged") {
    const AddInvoiceLine charge{id, "#1", LineKind::charge, money(30)};
    lost.accept(charge);
    lost.pay_bill("#1");
    lost.refund("#1", 10, {ReducedLine::Of::free_line, 1});
    house.restore();
    house.accept(charge);
    house.find_all_of(lost);
    CHECK(house.balance("#1") == 10);
    CHECK(house.cards().found.at(1).lacks_reduction);
}

TEST_CASE("found: an intention of release 0.5 keeps its parameters, and returns as a credit") {
    SeatHouse lost(26);
    SeatHouse house(26);
    lost.hold("#1", 1);
    lost.rules_version = house.rules_version = format_version;
    lost.pay_page();
    CHECK(marks_form(lost.at_stripe.at(0).marks).ends_with("=1"));  // the buyer
    house.restore();
    house.find_all_of(lost);
    CHECK(house.balance("#1") == -50);
}

TEST_CASE("found: the longest marks fit Stripe's metadata, and an edited line is left out") {
    const std::int64_t most = limits::max_money_units;
    const LineMark line{LineKind::item,
                        limits::max_orders,
                        limits::max_opens_at_us,
                        most,
                        hundred_percent,
                        most,
                        true,
                        UINT32_MAX,
                        INT64_MAX,
                        std::string(limits::max_item_name_bytes, '"'),
                        limits::max_item_units,
                        limits::max_item_units,
                        true,
                        true,
                        true,
                        true};
    BillMarks bill{std::vector(limits::max_marked_lines, line), true, 1, true};
    CHECK(through_stripe({"k", "h", "0", "1", "1", "0", "t", "c", bill}).bill == bill);
    bill.lines.at(0).quantity = 0;
    CHECK(through_stripe({.bill = bill}).bill->lines.size() == bill.lines.size() - 1);
}

}  // namespace
}  // namespace gavel::auction
