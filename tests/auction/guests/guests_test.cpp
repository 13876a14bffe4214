#include <doctest/doctest.h>

#include "services/auction/book/guests/in_sale.h"
#include "tests/auction/live_commands.h"

namespace gavel::auction {
namespace {

Command change_guests(SaleId sale, std::vector<GuestChange> changes) {
    return decode(encode({.action = ChangeGuests{sale, std::move(changes)}}));
}

void knock_down_in_room(LiveSale& b) {
    b.add_accounts();
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 20});
    b.perform({LiveAct::sell});
}

TEST_CASE("from format 32 on, a guest whose address is corrected no longer counts as invited") {
    for (const int version : {31, 32}) {
        SaleBook b;
        b.rules_version = static_cast<std::uint8_t>(version);
        b.apply(create_accounts(2, 100));
        const SaleId id = b.sale();
        b.apply({.action = ChangeGuests{
                     id, {{.account = 1, .invites = true}, {.account = 2, .invites = true}}}});
        b.apply({.action = ChangePeople{0, {{.account = 1, .ends_access = true}}}});
        CHECK(b.sale_at(id).guests.find(1)->is_invited == (version == 31));
        CHECK(b.sale_at(id).guests.find(2)->is_invited);
    }
}

TEST_CASE("guests: a snapshot keeps the entries, and finds them by each paddle") {
    LiveSale b;
    b.add_accounts();
    b.done(change_guests(b.sale_id,
                         {{.account = 1, .paddle = "101", .limit_units = any_amount, .table = "6"},
                          {.account = 2, .paddle = "102", .is_checked_in = true},
                          {.account = 3, .limit_units = std::int64_t{0}}}));
    b.apply({.action = MergeAccounts{2, 1}});
    const AuctionBook read = AuctionBook::deserialize(b.book.serialize());
    const Sale& sale = *read.sales().find(b.sale_id);
    CHECK(sale.guests == b.sale_at(b.sale_id).guests);
    CHECK(holder_of_paddle(sale, read.accounts(), "0102") == 1);
    CHECK(paddle_in(&sale, read.accounts(), 2) == "101");
    CHECK(limit_in(&sale, read.accounts(), 2) == any_amount);
    CHECK(limit_in(&sale, read.accounts(), 3) == 0);
}

TEST_CASE("guests: an entry needs an account, and room in the list") {
    SaleBook b;
    const SaleId sale = b.sale();
    CHECK(b.code(change_guests(sale, {{.account = 1}})) == OutcomeCode::no_such_guest);
    AuctionBook book = AuctionBook::deserialize(b.book.serialize());
    const auto code_of = [&book](const Command& command) {
        return book.apply(command, book.last_index() + 1).outcome.code;
    };
    while (book.accounts().last() <= limits::max_guests) {
        code_of(create_accounts(limits::max_new_accounts, 100));
    }
    std::vector<GuestChange> changes;
    for (AccountNumber number = 1; number <= limits::max_guests; ++number) {
        changes.push_back({.account = number});
        if (changes.size() < limits::max_changed_guests) continue;
        REQUIRE(code_of(change_guests(sale, std::exchange(changes, {}))) == OutcomeCode::accepted);
    }
    CHECK(code_of(change_guests(sale, {{.account = limits::max_guests + 1}})) ==
          OutcomeCode::guests_full);
    CHECK(code_of(change_guests(sale, {{.account = 1, .table = "6"}})) == OutcomeCode::accepted);
}

TEST_CASE("guests: invitations are queued up to a limit, and never in a rehearsal") {
    SaleBook b;
    b.apply(create_accounts(1, 100));
    SaleDetails details = evening();
    details.is_rehearsal = true;
    const SaleId rehearsal = b.sale(details);
    const SaleId sale = b.sale();
    b.done(change_guests(rehearsal, {{.account = 1, .invites = true}}));
    CHECK(b.book.messages().all().empty());
    AuctionBook book = AuctionBook::deserialize(b.book.serialize());
    const Command invite = change_guests(sale, {{.account = 1, .invites = true}});
    for (std::size_t count = 0; count < limits::max_message_entries; ++count) {
        REQUIRE(book.apply(invite, book.last_index() + 1).outcome.code == OutcomeCode::accepted);
    }
    CHECK(book.apply(invite, book.last_index() + 1).outcome.code ==
          OutcomeCode::too_many_invitations);
}

TEST_CASE("guests: lists, names after the hammer and copies wait until all nodes know them") {
    CHECK(first_rules_version(ChangeGuests{1, {{.account = 1}}}) == 23);
    CHECK(first_rules_version(ActLive{1, 1, {LiveAct::name, "#1"}}) == 23);
    CHECK(first_rules_version(CopyLot{1, "#1"}) == 23);
}

TEST_CASE("live: a winner who was named after the hammer loses the lot with her account") {
    LiveSale b;
    knock_down_in_room(b);
    b.perform({LiveAct::name, "#1"});
    b.perform({LiveAct::name, "#2"});
    b.set_state(1, AccountState::deleted);
    CHECK(is_knocked_down_to(*b.at(b.id).live(), "#2"));
    b.set_state(2, AccountState::deleted);
    CHECK(b.state().stage == LiveStage::passed);
    b.check_invariants();
}

TEST_CASE("live: the undo of a copy keeps a name that came after it") {
    LiveSale b;
    knock_down_in_room(b);
    b.perform({LiveAct::pass_out, "#3"});
    b.perform({LiveAct::name, "#1"});
    b.perform({LiveAct::undo});
    b.check_invariants();
    b.perform({LiveAct::finish});
    CHECK(b.catalogue() == "1: #1 20; ");
}

TEST_CASE("copies: a buyer who has not bid on the original needs a price") {
    LiveSale b;
    knock_down_in_room(b);
    b.perform({LiveAct::finish, "#1"});
    CHECK(b.code({.action = CopyLot{b.id, "#2"}}) == OutcomeCode::needs_price);
    b.done(decode(encode({.action = CopyLot{b.id, "#2", money(15)}})));
    CHECK(b.catalogue() == "1: #1 20; 1A: #2 15; ");
}

TEST_CASE("copies: from format 23 on, a lot without bids can be offered to anybody") {
    for (const std::uint8_t format : {std::uint8_t{22}, std::uint8_t{23}}) {
        LiveSale b(consigned_by("dee"), format);
        b.done({.action = CloseAuction{b.id}});
        CHECK(b.code({.action = OfferLot{b.id, "dee", 60, money(5)}}) ==
              OutcomeCode::not_next_bidder);
        CHECK(b.code({.action = OfferLot{b.id, "ann", 60, money(5)}}) ==
              (format == 22 ? OutcomeCode::not_next_bidder : OutcomeCode::accepted));
    }
}

}  // namespace
}  // namespace gavel::auction
