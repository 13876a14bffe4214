#include "services/auction/book/sums/purchases.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/book/sums/allocation.h"
#include "tests/auction/seat_house.h"

namespace gavel::auction {
namespace {

// A hall of 20 seats. The accounts 4 and 5 are strangers, whose limit is 0.
struct PurchaseHall : SeatHouse {
    static constexpr ItemId wine = 1;  // three at 50, and not a ticket
    static constexpr ItemId adult = 2;
    static constexpr ItemId table = 3;
    static constexpr ItemId child = 4;
    static constexpr ItemId roof = 5;

    PurchaseHall() {
        apply({.action = CreateAccounts{2, {Role::bidder, 0}}});
        accept(EditSale{.sale_id = id, .capacity = 20});
        accept(SetItem{.sale_id = id, .name = "Adult", .price = money(10).units, .admits = true});
        accept(SetItem{
            .sale_id = id, .name = "Table", .price = money(70).units, .admits = true, .seats = 8});
        accept(
            SetItem{.sale_id = id, .name = "Child", .price = 0, .admits = true, .is_free = true});
        accept(SetItem{.sale_id = id, .name = "Roof"});
    }

    PlaceOrder basket(const std::string& buyer, const std::vector<OrderLine>& lines) const {
        PlaceOrder wanted{id, buyer, lines[0].item, lines[0].quantity, lines[0].amount};
        wanted.further_lines.assign(lines.begin() + 1, lines.end());
        return wanted;
    }
    OutcomeCode on_bill(const std::string& buyer, const std::vector<OrderLine>& lines) {
        return send(basket(buyer, lines), buyer);
    }
    OutcomeCode at_once(const std::string& buyer, const std::vector<OrderLine>& lines) {
        PlaceOrder wanted = basket(buyer, lines);
        wanted.return_url = "/";
        return send(wanted, buyer);
    }
    // Ten seats and a gift, for 100.
    void hold_family(const std::string& buyer = "#4") {
        REQUIRE(at_once(buyer, {{child, 2}, {table}, {roof, 1, money(30).units}}) ==
                OutcomeCode::accepted);
    }
    void pay_cash(const std::string& buyer) {
        accept(RecordPayment{.sale_id = id, .party = buyer, .units = money(balance(buyer)).units});
    }
    std::int64_t taken() const { return sale_at(id).seats_taken(); }
    const Ledger& ledger() const { return sale_at(id).ledger; }
    const Party& bill(const std::string& buyer) const { return ledger().party(PartyId::of(buyer)); }
};

TEST_CASE_FIXTURE(PurchaseHall, "purchases: all lines are placed, or none") {
    CHECK(on_bill("#1", {{adult}, {wine, 4}}) == OutcomeCode::sold_out);
    CHECK(on_bill("#1", {{adult, 5}, {table, 2}}) == OutcomeCode::over_capacity);
    CHECK(on_bill("#1", {{wine, 2}, {wine, 2}}) == OutcomeCode::unfit_order);
    CHECK(on_bill("#1", {{adult}, {table, 1, money(60).units}}) == OutcomeCode::price_changed);
    CHECK(ledger().orders.empty());
    CHECK(on_bill("#1", {{adult, 4}, {table, 2}, {wine}}) == OutcomeCode::accepted);
    CHECK(taken() == 20);
    CHECK(balance("#1") == 230);
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: the limit applies to the sum of the lines") {
    apply({.action = CreateAccounts{1, {Role::bidder, money(100).units}}});
    CHECK(on_bill("#6", {{table}, {wine}}) == OutcomeCode::order_over_limit);
    accept(EditSale{.sale_id = id, .pay_at_door = true});
    CHECK(on_bill("#6", {{table, 2}, {wine}}) == OutcomeCode::accepted);
    CHECK(book.accounts().commitments(6).in(id) == money(50).units);
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: one page and one payment cover all lines") {
    apply({.action = ChangePeople{book.accounts().people_version(), {{4, sha256_of({"record"})}}}});
    hold_family();
    hold_family();
    CHECK(at_once("#4", {{table}}) == OutcomeCode::order_held);
    REQUIRE(cards().checkouts.size() == 1);
    CHECK(cards().checkouts.begin()->second.title.ends_with(": 2 × Child, Table, Roof"));
    CHECK(taken() == 10);
    pay_page();
    CHECK(balance("#4") == 0);
    CHECK(taken() == 10);
    CHECK(std::ranges::count_if(book.messages().all(), [](const auto& queued) {
              return queued.kind == Notice::Kind::order_paid;
          }) == 1);
    REQUIRE(bill("#4").receipts.size() == 1);
    CHECK((bill("#4").receipts[0].gifts.gift() == money(30).units));
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: a line is refunded from the payment of its purchase") {
    hold_family();
    const std::string payment = pay_page();
    buy("#4", 3, wine);
    refund("#4", 70, {ReducedLine::Of::free_line, 2, 1});
    CHECK(cards().cases_of(id).back().payment == payment);
    CHECK(taken() == 2);
    CHECK(balance("#4") == 0);
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: the rounding of tax leaves no paid line open") {
    constexpr std::int64_t cent = Money::units_per_whole / 100;
    for (const ItemId item : {adult, table}) {
        accept(SetItem{
            .sale_id = id, .item = item, .price = 1005 * cent, .tax = hundred_percent / 10});
    }
    on_bill("#1", {{wine}});
    at_once("#1", {{adult, 1, 1005 * cent}, {table, 1, 1005 * cent}, {roof, 1, 500 * cent}});
    pay_page();
    CHECK(bill("#1").payments.at(0).units == 2711 * cent);
    for (const auto& line : allocation_of(sale_at(id), bill("#1")).lines) {
        CHECK(line.is_paid() == (line.order != 1));
    }
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: a lapse frees the seats of all lines") {
    hold_family();
    accept(CardFact{id, CardFact::Kind::ended, cards().checkouts.begin()->first});
    CHECK(taken() == 0);
}

TEST_CASE("purchases: a late payment gets all lines if there is room, and otherwise none") {
    for (const bool has_room : {true, false}) {
        PurchaseHall hall;
        hall.hold_family();
        hall.accept(VoidOrder{hall.id, "", PurchaseHall::table, 2, true}, "#4");
        CHECK(hall.taken() == 0);
        hall.on_bill("#1", {{PurchaseHall::adult, has_room ? 10 : 11}});
        hall.pay_page();
        CHECK(hall.taken() == (has_room ? 20 : 11));
        CHECK(hall.balance("#4") == (has_room ? 0 : -100));
    }
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: a held one follows a merge") {
    hold_family();
    REQUIRE(send(MergeAccounts{4, 5}) == OutcomeCode::accounts_changed);
    CHECK(on_bill("#5", {{child}}) == OutcomeCode::too_many_seats);
    pay_page();
    CHECK(bill("#5").free_lines.size() == 3);
    CHECK(balance("#5") == 0);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a free one needs no limit, and gets no invoice") {
    CHECK(on_bill("#4", {{child, 2}}) == OutcomeCode::accepted);
    accept(IssueInvoices{id, ""});
    CHECK(bill("#4").documents.empty());
    CHECK(send(SetItem{.sale_id = id, .item = child, .admits = false}) ==
          OutcomeCode::free_without_admits);
    CHECK(send(SetItem{.sale_id = id, .item = child, .price = 0}) == OutcomeCode::has_orders);
}

TEST_CASE("tickets: those of format 32 keep their meaning, and have one seat for each unit") {
    SeatHouse house(32);
    house.accept(SetItem{.sale_id = house.id, .name = "Pay what you like", .admits = true});
    house.accept(SetItem{.sale_id = house.id, .item = 1, .stock = 2'000, .admits = true});
    house.accept(PlaceOrder{house.id, "#1", 1, 2'000});
    CHECK(house.seats(2).details.is_appeal());
    CHECK(house.sale_at(house.id).seats_taken() == 2'000);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: orders that earlier releases took have no new limits") {
    accept(EditSale{.sale_id = id, .capacity = 0});
    CHECK(send(basket("#1", {{adult, 1'500}})) == OutcomeCode::accepted);
    CHECK(at_once("#4", {{adult, 12}}) == OutcomeCode::accepted);
    CHECK(at_once("#5", {{table, 2}}) == OutcomeCode::too_many_seats);
}

TEST_CASE_FIXTURE(PurchaseHall,
                  "tickets: a free one survives a void beside it, and is returnable") {
    on_bill("#1", {{child, 3}, {adult}});
    accept(VoidOrder{id, "", adult, 2});
    AddInvoiceLine back{id, "#1", LineKind::discount, {1}};
    back.reduces = {ReducedLine::Of::free_line, 1, 1};
    back.is_in_full = true;
    accept(back);
    CHECK(taken() == 2);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: an order keeps its seats once it has any") {
    on_bill("#1", {{table}, {wine, 2}});
    accept(SetItem{.sale_id = id, .item = table, .seats = 10});
    CHECK(taken() == 8);
    accept(SetItem{.sale_id = id, .item = wine, .admits = true, .seats = 2});
    CHECK(taken() == 12);
    accept(VoidOrder{id, "", table, 1});
    CHECK(taken() == 4);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: the desk exceeds the capacity only on purpose") {
    PlaceOrder wanted = basket("#4", {{table, 3}});
    CHECK(send(wanted, "#3") == OutcomeCode::over_capacity);
    wanted.exceeds_capacity = true;
    accept(wanted, "#3");
    CHECK(on_bill("#1", {{wine}}) == OutcomeCode::accepted);
    wanted.quantity = limits::max_seats_of_buyer / 8;
    CHECK(send(wanted, "#3") == OutcomeCode::seats_full);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a return cannot be undone once its seats are sold") {
    buy("#1", 1, table);
    refund("#1", 70, {ReducedLine::Of::free_line, 1, 1});
    on_bill("#2", {{table, 2}});
    CHECK(send(RemoveInvoiceLine{id, "#1", 2}) == OutcomeCode::over_capacity);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a stranger has ten unpaid seats, or one larger unit") {
    CHECK(on_bill("#4", {{adult}}) == OutcomeCode::order_over_limit);
    accept(EditSale{.sale_id = id, .capacity = 0, .pay_at_door = true});
    CHECK(on_bill("#4", {{adult}, {wine}}) == OutcomeCode::order_over_limit);
    CHECK(on_bill("#4", {{table}, {child, 2}}) == OutcomeCode::accepted);
    CHECK(at_once("#4", {{adult}}) == OutcomeCode::too_many_seats);
    pay_cash("#4");
    CHECK(on_bill("#4", {{table}}) == OutcomeCode::accepted);
    accept(SetItem{.sale_id = id, .item = table, .seats = 12});
    CHECK(on_bill("#5", {{table}}) == OutcomeCode::accepted);
    CHECK(on_bill("#5", {{child}}) == OutcomeCode::too_many_seats);
}

TEST_CASE_FIXTURE(PurchaseHall,
                  "tickets: they approve only with a limit, and give no credit for more") {
    EditSale edit{.sale_id = id, .tickets_approve = true};
    CHECK(send(edit) == OutcomeCode::needs_guest_limit);
    edit.guest_limit_units = money(500).units;
    accept(edit);
    CHECK(send(EditSale{.sale_id = id, .guest_limit_units = any_amount}) ==
          OutcomeCode::needs_guest_limit);
    buy("#4", 1, adult);
    CHECK(on_bill("#4", {{wine}}) == OutcomeCode::accepted);
    CHECK(on_bill("#4", {{adult}}) == OutcomeCode::order_over_limit);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a release takes the chosen kinds from strangers") {
    accept(EditSale{.sale_id = id, .pay_at_door = true});
    on_bill("#1", {{adult}});
    on_bill("#4", {{adult, 2}, {child, 3}});
    hold_family("#5");
    accept(ReleaseTickets{.sale_id = id, .held = true});
    CHECK(taken() == 6);
    accept(ReleaseTickets{.sale_id = id, .unpaid = true});
    CHECK(taken() == 4);
    accept(ReleaseTickets{.sale_id = id, .unpaid = true, .free = true, .buyers = {"#1"}});
    CHECK(taken() == 3);
    accept(ReleaseTickets{.sale_id = id, .free = true});
    CHECK(taken() == 0);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a release spares those who have paid or arrived") {
    hold_family();
    pay_page();
    on_bill("#5", {{child}});
    send(ChangeGuests{id, {{.account = 5, .is_checked_in = true}}});
    accept(ReleaseTickets{id, "", true, true, true});
    CHECK(taken() == 11);
}

TEST_CASE_FIXTURE(PurchaseHall,
                  "tickets: a release spares a waived bill, and a buyer who is paying") {
    accept(EditSale{.sale_id = id, .pay_at_door = true});
    on_bill("#4", {{adult}, {table}, {child}});
    accept(AddInvoiceLine{id, "#4", LineKind::discount, money(80)});
    on_bill("#5", {{adult}});
    accept(StartCheckout{id, "#5", money(10).units, "/"}, "#5");
    accept(ReleaseTickets{id, "", true, true, true});
    CHECK(taken() == 11);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: one that the buyer saw as free is not sold for a price") {
    PlaceOrder wanted = basket("#1", {{child}});
    wanted.free_items = {child};
    accept(wanted, "#1");
    accept(SetItem{.sale_id = id, .item = child, .price = money(15).units});
    CHECK(send(wanted, "#1") == OutcomeCode::price_changed);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: a discount reduces the only line beside a free one") {
    on_bill("#1", {{child}, {roof, 1, money(30).units}});
    AddInvoiceLine discount{id, "#1", LineKind::discount, money(10)};
    discount.has_no_rate = true;
    accept(discount);
    CHECK(ledger().order(2).standing_amount() == money(20).units);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: no replacement is issued for free ones alone") {
    on_bill("#1", {{child}, {adult}});
    accept(IssueInvoices{.sale_id = id, .party = "#1"});
    accept(VoidOrder{id, "", adult, 2});
    accept(IssueInvoices{.sale_id = id, .party = "#1", .replaces = true});
    CHECK(bill("#1").documents.back().purpose == Document::Purpose::cancellation);
}

TEST_CASE_FIXTURE(PurchaseHall, "tickets: an item cannot become one if its buyers do not fit") {
    on_bill("#1", {{wine, 3}});
    CHECK(send(SetItem{.sale_id = id, .item = wine, .admits = true, .seats = 8}) ==
          OutcomeCode::over_capacity);
}

TEST_CASE("purchases: all lines return after a restore, even if the backup has them as held") {
    for (const bool was_held : {false, true}) {
        PurchaseHall lost;
        PurchaseHall hall;
        if (was_held) hall.hold_family();
        lost.hold_family();
        lost.pay_page();
        lost.refund("#4", 30, {ReducedLine::Of::free_line, 3});
        hall.restore();
        hall.find_all_of(lost);
        CHECK(hall.taken() == 10);
        CHECK(hall.balance("#4") == 0);
        CHECK(hall.ledger().order(3).standing_amount() == 0);
        CHECK(orders_of_purchase(hall.ledger(), hall.bill("#4").payments.at(0).order).size() == 3);
    }
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: the seats of a lost buyer count against the capacity") {
    PurchaseHall lost;
    lost.add_guest();
    lost.hold_family("#6");
    lost.pay_page();
    restore();
    find_all_of(lost);
    CHECK(taken() == 10);
    CHECK(send(basket("#1", {{adult, 11}})) == OutcomeCode::over_capacity);
}

TEST_CASE_FIXTURE(PurchaseHall, "purchases: a found ticket waits while the hall is full") {
    PurchaseHall lost;
    lost.hold_family();
    const std::string payment = lost.pay_page();
    restore();
    accept(basket("#1", {{table, 2}}));
    find_all_of(lost);
    CHECK(cards().found.at(0).lines.at(1).state == FoundLine::State::sold_out);
    CHECK(balance("#4") == -70);
    accept(EditSale{.sale_id = id, .capacity = 26});
    accept(AssignPayment{id, "#4", payment});
    CHECK(taken() == 26);
}

}  // namespace
}  // namespace gavel::auction
