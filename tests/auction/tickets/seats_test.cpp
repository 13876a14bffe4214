#include <doctest/doctest.h>

#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/seating.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

// The seats are tickets, and #1 has ordered four.
struct DoorBook : GalaBook {
    explicit DoorBook(std::uint8_t format = format_version) : GalaBook(format) {
        done({.action = SetItem{.sale_id = id, .item = seat, .stock = 20, .admits = true}});
        line = book_seats(4);
    }

    OutcomeCode send(Action action) {
        const OutcomeCode result = code(decode(encode({.action = std::move(action)})));
        check_snapshot(book);
        return result;
    }
    void accept(Action action) { REQUIRE(send(std::move(action)) == OutcomeCode::accepted); }
    ChangeSeats change(std::uint32_t number, SeatChange wanted) const {
        ChangeSeats action{id};
        action.changes[{1, number}] = wanted;
        return action;
    }
    Action give_back(std::int64_t quantity, std::set<SeatId> chosen = {}) const {
        return discount(0, {line.of, line.id, 0, std::move(chosen)}, quantity).action;
    }
    // The first letter of each seat's state, in upper case if its guest has arrived.
    std::string states() const {
        const Seating seating(sale_at(id), book.accounts());
        std::string text;
        for (const Seat& one : seating.all()) {
            text += (one.has_arrived ? "PUR" : "pur")[static_cast<int>(seating.state_of(one))];
        }
        return text;
    }
    std::string count() const {
        const HeadCount people = Seating(sale_at(id), book.accounts()).head_count();
        return std::to_string(people.arrived) + " of " + std::to_string(people.coming);
    }
    std::string coming() const {
        const HeadCount people = book.head_count(sale_at(id));
        return std::to_string(people.here) + " of " + std::to_string(people.coming);
    }
    void enter(GuestChange entry) { accept(ChangeGuests{id, {std::move(entry)}}); }
    std::string paddle(AccountNumber number) const {
        return paddle_in(&sale_at(id), book.accounts(), number);
    }
    const Guest& guest(AccountNumber number) const {
        return sale_at(id).guests.entries().at(number);
    }

    ReducedLine line;
};

TEST_CASE("seats: a paid ticket stays paid when its buyer wins a lot or orders more") {
    DoorBook g;
    g.done(g.payment(399));
    CHECK(g.states() == "uuuu");
    SUBCASE("paid in full") {
        g.done(g.payment(1));
    }
    SUBCASE("with a discount on the whole bill") {
        g.accept(AddInvoiceLine{g.id, "#1", LineKind::discount, {GalaBook::pound}});
    }
    g.now_us += second_us;
    g.sell_lot(400, 10);
    g.book_seats(1);
    CHECK(g.states() == "ppppu");
}

TEST_CASE("seats: a return frees those without a name first, and the buyer's own last") {
    DoorBook g;
    g.accept(g.change(4, {.is_named = true}));
    g.accept(g.give_back(2));
    CHECK(g.states() == "urru");
    CHECK(g.send(g.change(2, {.is_named = true})) == OutcomeCode::seat_returned);
    g.accept(g.give_back(1));
    CHECK(g.states() == "urrr");
    g.accept(RemoveInvoiceLine{g.id, "#1", 2});
    CHECK(g.states() == "uuur");
    g.accept(VoidOrder{g.id, "", GalaBook::seat, 1});
    CHECK(g.states() == "rrrr");
    CHECK(g.count() == "0 of 0");
    g.accept(RecordArrival{g.id, 1});
    CHECK(g.count() == "1 of 1");
}

TEST_CASE("seats: the desk chooses standing seats of the order, one for each returned person") {
    DoorBook g;
    g.book_seats(1, "#2");
    g.accept(g.give_back(1, {SeatId{1, 2}}));
    for (const SeatId wrong : {SeatId{1, 2}, {1, 5}, {2, 1}}) {
        CHECK(g.send(g.give_back(1, {wrong})) == OutcomeCode::unfit_seats);
    }
    CHECK(g.send(g.give_back(2, {SeatId{1, 3}})) == OutcomeCode::unfit_seats);
    CHECK(g.states() == "uruuu");
}

TEST_CASE("seats: a refund to a card returns its seats when it succeeds") {
    DoorBook g;
    const CardTable& cards = g.book.billing().cards();
    constexpr std::int64_t price = 100 * GalaBook::pound;
    g.accept(StartCheckout{g.id, "#1", 4 * price, "/"});
    const std::string page = cards.checkouts.begin()->first;
    CardFact fact{g.id, CardFact::Kind::opened, page, "cs_1", "pi_1", 4 * price};
    fact.text = "https://pay.example";
    g.accept(fact);
    fact.kind = CardFact::Kind::paid;
    g.accept(fact);
    const RefundCard refund{g.id, "#1", price, "", true, {g.line.of, g.line.id, 1, {SeatId{1, 2}}}};
    g.accept(refund);
    CHECK(g.send(refund) == OutcomeCode::unfit_seats);
    CHECK(g.states() == "pppp");
    const std::string key = cards.cases_of(g.id).back().key;
    g.accept(
        CardFact{g.id, CardFact::Kind::refund, key, "re_1", "pi_1", price, CardCase::Status::done});
    CHECK(g.states() == "prpp");
}

TEST_CASE("seats: the buyer's name moves neither to a free seat nor to a companion's") {
    DoorBook g;
    const auto own_seats = [&g] {
        const Seating seating(g.sale_at(g.id), g.book.accounts());
        std::string ids;
        for (const Seat& one : seating.all()) ids += one.is_own ? one.id.text() + ' ' : "";
        return ids;
    };
    SetItem child{.sale_id = g.id, .name = "Child", .price = 0, .admits = true};
    child.is_free = true;
    g.accept(child);
    g.accept(PlaceOrder{g.id, "#2", 3});
    CHECK(own_seats() == "1-1 2-1 ");
    g.book_seats(1, "#2");
    CHECK(own_seats() == "1-1 3-1 ");
    g.accept(RecordArrival{g.id, 1, {SeatId{1, 1}}});
    g.accept(g.give_back(1, {SeatId{1, 1}}));
    g.accept(VoidOrder{g.id, "", GalaBook::seat, 3});
    CHECK(own_seats().empty());
    CHECK(g.count() == "1 of 4");
    g.book_seats(1, "#2");
    CHECK(own_seats() == "4-1 ");
}

TEST_CASE("seats: those of an earlier format follow its returns and its check-in") {
    DoorBook g(32);
    g.done(g.discount(0, g.line, 1));
    g.done({.action = ChangeGuests{g.id, {{.account = 1, .is_checked_in = true}}}});
    check_snapshot(g.book);
    CHECK(g.states() == "Uuur");
    g.rules_version = format_version;
    g.accept(g.change(3, {.has_arrived = true}));
    CHECK(g.states() == "UuUr");
    g.accept(g.give_back(1));
    CHECK(g.states() == "UrUr");
    CHECK(first_rules_version(g.give_back(1)) < 33);
    CHECK(first_rules_version(g.give_back(1, {SeatId{1, 1}})) == 33);
}

TEST_CASE("arrivals: a seat admits once, and the guest list stays in step") {
    DoorBook g;
    const RecordArrival second{g.id, 1, {SeatId{1, 2}}};
    g.accept(second);
    CHECK((g.states() == "uUuu" && g.guest(1).is_checked_in));
    CHECK(g.send(second) == OutcomeCode::already_arrived);
    CHECK(g.send(RecordArrival{g.id, 2, {SeatId{1, 3}}}) == OutcomeCode::no_such_seat);
    g.accept(RecordArrival{g.id, 1});
    CHECK(g.count() == "4 of 4");
    CHECK(g.send(RecordArrival{g.id, 1}) == OutcomeCode::already_arrived);
    SUBCASE("undone at the door") {
        g.accept(RecordArrival{.sale_id = g.id, .account = 1, .is_undo = true});
    }
    SUBCASE("undone on the list") {
        g.accept(ChangeGuests{g.id, {{.account = 1, .is_checked_in = false}}});
    }
    CHECK((g.states() == "uuuu" && !g.guest(1).is_checked_in));
}

TEST_CASE("arrivals: the list checks a whole party in, but not the seats that it buys later") {
    DoorBook g;
    g.accept(ChangeGuests{
        g.id, {{.account = 1, .is_checked_in = true}, {.account = 2, .is_checked_in = true}}});
    g.book_seats(2, "#2");
    CHECK(g.states() == "UUUUUu");
}

TEST_CASE("arrivals: the next free paddle takes nobody's permanent one") {
    DoorBook g;
    g.accept(RecordArrival{g.id, 1});
    CHECK((g.paddle(1) == "1" && g.paddle(2) == "2"));
    g.accept(ChangeGuests{g.id, {{.account = 1, .paddle = "101"}}});
    g.apply({.action = SetAccount{.account = 3, .paddle = "102"}});
    g.accept(RecordArrival{g.id, 2});
    g.accept(RecordArrival{g.id, 3});
    CHECK((g.paddle(2) == "103" && g.paddle(3) == "102"));
}

TEST_CASE("arrivals: only an explicit limit approves, and only a waiting guest") {
    DoorBook g;
    g.apply({.action = SetAccount{.account = 2, .limit_units = 0}});
    g.accept(RecordArrival{g.id, 1, {}, 500});
    g.accept(RecordArrival{g.id, 2});
    CHECK((!g.guest(1).limit_units && !g.guest(2).limit_units));
    g.accept(RecordArrival{g.id, 2, {}, 500, true});
    g.accept(RecordArrival{g.id, 2, {}, 900, true});
    CHECK(g.guest(2).limit_units == 500);
}

TEST_CASE("seats: a companion with an account is counted once") {
    DoorBook g;
    g.accept(RecordArrival{g.id, 2});
    CHECK(g.count() == "1 of 5");
    g.accept(g.change(2, {.account = 2}));
    CHECK((g.count() == "1 of 4" && !g.guest(1).is_checked_in));
    CHECK(g.send(g.change(2, {.account = 3})) == OutcomeCode::seat_taken);
    CHECK(g.send(g.change(3, {.account = 2})) == OutcomeCode::seat_taken);
    CHECK(g.send(g.change(3, {.account = 9})) == OutcomeCode::no_such_guest);
    Action later = SetAccount{.account = 2, .state = AccountState::deleted};
    SUBCASE("deleted") {}
    SUBCASE("merged with another account") {
        later = MergeAccounts{2, 3};
    }
    SUBCASE("merged with the buyer") {
        later = MergeAccounts{1, 2};
    }
    REQUIRE(g.send(later) == OutcomeCode::accounts_changed);
    CHECK((g.count() == "1 of 4" && g.states() == "uUuu"));
}

TEST_CASE("coming: with tickets, an invited guest counts only once she is marked or inside") {
    DoorBook g;
    g.enter({.account = 2, .companions = 2});
    g.enter({.account = 3});
    CHECK(g.coming() == "0 of 4");
    g.enter({.account = 2, .is_coming = true});
    CHECK(g.coming() == "0 of 7");
    g.accept(RecordArrival{g.id, 2});
    g.accept(RecordArrival{g.id, 3});
    CHECK((g.coming() == "4 of 8" && g.count() == "2 of 8"));
}

TEST_CASE("coming: a sale without tickets counts its list with the sizes of parties") {
    GalaBook g;
    g.done({.action = ChangeGuests{g.id,
                                   {{.account = 1, .companions = 7},
                                    {.account = 2, .is_checked_in = true, .companions = 1}}}});
    CHECK(g.book.head_count(g.sale_at(g.id)) == HeadCount{1, 10, 2});
}

TEST_CASE("coming: a marked party takes room until a seat replaces its mark") {
    DoorBook g;
    g.accept(EditSale{.sale_id = g.id, .capacity = 7});
    g.enter({.account = 1, .is_coming = true});
    g.enter({.account = 2, .is_coming = true, .companions = 2});
    CHECK((!g.guest(1).is_coming && g.sale_at(g.id).seats_left() == 0));
    CHECK(g.send(PlaceOrder{g.id, "#3", GalaBook::seat, 1}) == OutcomeCode::over_capacity);
    std::int64_t coming = 4;
    SUBCASE("she buys tickets") {
        g.book_seats(2, "#2");
        coming = 6;
    }
    SUBCASE("her returned ticket is valid again") {
        g.enter({.account = 2, .removes = true});
        g.accept(g.give_back(4));
        g.enter({.account = 1, .is_coming = true});
        g.accept(RemoveInvoiceLine{g.id, "#1", g.party().last_free_line});
    }
    SUBCASE("she becomes a companion") {
        g.accept(g.change(2, {.account = 2}));
    }
    SUBCASE("she is merged with a buyer") {
        REQUIRE(g.send(MergeAccounts{2, 1}) == OutcomeCode::accounts_changed);
    }
    CHECK(g.book.head_count(g.sale_at(g.id)).coming == coming);
    CHECK(g.sale_at(g.id).seats_left() == 7 - coming);
}

TEST_CASE("tickets: guests order none after the event or the offer has ended, but the desk does") {
    DoorBook g;
    const auto order = [&g](ItemId item, std::int64_t amount, const char* caller) {
        return g.code({.caller = caller, .action = PlaceOrder{g.id, "#2", item, 1, amount}});
    };
    const std::int64_t end_us = g.book.public_clock().at(g.book.time_us()) + 1'000'000;
    SUBCASE("the event") {
        CHECK(g.send(EditSale{.sale_id = g.id, .starts_at_us = end_us, .ends_at_us = end_us}) ==
              OutcomeCode::ends_before_start);
        g.accept(EditSale{.sale_id = g.id, .ends_at_us = end_us});
        g.accept(SetItem{.sale_id = g.id, .item = GalaBook::seat, .on_sale_until_us = 2 * end_us});
    }
    SUBCASE("the offer") {
        g.accept(SetItem{.sale_id = g.id, .item = GalaBook::seat, .on_sale_until_us = end_us});
    }
    CHECK(order(GalaBook::seat, 0, "#2") == OutcomeCode::accepted);
    g.now_us += 1'000'000;
    CHECK(order(GalaBook::seat, 0, "#2") == OutcomeCode::offer_over);
    CHECK(order(GalaBook::appeal, GalaBook::pound, "#2") == OutcomeCode::accepted);
    CHECK(order(GalaBook::seat, 0, "#0") == OutcomeCode::accepted);
}

TEST_CASE("tickets: a change of seats is mailed once to each buyer, and only on request") {
    DoorBook g;
    const auto mails = [&g] { return g.messages(Notice::Kind::ticket).size(); };
    g.book_seats(1, "#2");
    g.book_seats(1, "#2");
    g.book_seats(1, "#3");
    g.give(5, "#3");
    g.accept(VoidOrder{g.id, "", GalaBook::seat, 4});
    g.accept(VoidOrder{g.id, "", GalaBook::appeal, 5, false, true});
    CHECK(mails() == 0);
    Action back = g.give_back(1);
    std::get<AddInvoiceLine>(back).notifies = true;
    g.accept(back);
    g.accept(RemoveInvoiceLine{g.id, "#1", g.party().last_free_line, Side::buyer, true});
    CHECK(mails() == 2);
    const ReleaseTickets release{
        .sale_id = g.id, .unpaid = true, .buyers = {"#2", "#3"}, .notifies = true};
    g.accept(release);
    g.accept(release);
    CHECK(mails() == 3);
    g.enter({.account = 1, .sends_ticket = true});
    CHECK(g.send(ChangeGuests{g.id, {{.account = 2, .sends_ticket = true}}}) ==
          OutcomeCode::no_ticket);
    CHECK(mails() == 4);
}

TEST_CASE("tickets: the book keeps a limited number of requests to send them again") {
    DoorBook g;
    AuctionBook book = AuctionBook::deserialize(g.book.serialize());
    const Command again{.action = ChangeGuests{g.id, {{.account = 1, .sends_ticket = true}}}};
    for (std::size_t count = 0; count < limits::max_ticket_entries; ++count) {
        REQUIRE(book.apply(again, book.last_index() + 1).outcome.code == OutcomeCode::accepted);
    }
    CHECK(book.apply(again, book.last_index() + 1).outcome.code ==
          OutcomeCode::too_many_ticket_mails);
}

TEST_CASE("seats: those of a scope equal those of the whole sale, and so does the cached count") {
    constexpr AccountNumber guests = 9;
    for (unsigned seed = 1; seed <= 60; ++seed) {
        CAPTURE(seed);
        std::minstd_rand random(seed);
        const auto upto = [&random](std::uint32_t most) {
            return 1 + static_cast<std::uint32_t>(random() % most);
        };
        DoorBook g;
        g.apply({.action = CreateAccounts{guests - 3, {Role::bidder, any_amount}}});
        g.accept(SetItem{.sale_id = g.id, .item = GalaBook::seat, .stock = 200});
        for (int step = 0; step < 50; ++step) {
            const AccountNumber one = upto(guests);
            const AccountNumber other = upto(guests);
            const SeatId any{upto(8), upto(2)};
            const bool yes = upto(3) != 1;
            const std::vector<Action> actions{
                PlaceOrder{g.id, yes ? name_of_account(one) : "walker", GalaBook::seat, upto(3)},
                ChangeSeats{g.id, {{any, {.account = yes ? one : 0}}}},
                ChangeSeats{g.id, {{any, {.has_arrived = yes}}}},
                RecordArrival{.sale_id = g.id, .account = one, .is_undo = !yes},
                ChangeGuests{g.id, {{.account = one, .is_checked_in = yes}}},
                ChangeGuests{
                    g.id,
                    {{.account = one, .removes = !yes, .is_coming = true, .companions = upto(3)}}},
                yes ? g.give_back(1) : VoidOrder{g.id, "", GalaBook::seat, any.order},
                step < 35 ? g.payment(100).action
                : yes     ? Action(MergeAccounts{one, other})
                          : SetAccount{.account = one, .state = AccountState::deleted}};
            g.apply({.action = actions[upto(8) - 1]});

            const Sale& sale = g.sale_at(g.id);
            const Seating whole(sale, g.book.accounts());
            REQUIRE(g.book.head_count(sale) == whole.head_count());
            const Seating part(sale, g.book.accounts(), SeatScope{{other}});
            const AccountNumber holder = g.book.accounts().holder_of(other);
            REQUIRE(part.used_by(holder).size() == whole.used_by(holder).size());
            for (const Seat& seat : part.all()) REQUIRE(seat == *whole.find(seat.id));
        }
    }
}

}  // namespace
}  // namespace gavel::auction
