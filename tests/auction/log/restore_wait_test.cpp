#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "services/auction/book/decisions/restores.h"
#include "services/auction/house/admission.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

struct WaitingGala : GalaBook {
    // The command passes through its record, and the book through a snapshot.
    void store(const Action& action) {
        done(decode(encode(action, format_version)));
        book = AuctionBook::deserialize(book.serialize());
    }
    void restore(bool waits = true) { store(BeginGeneration{"0123456789ab", waits}); }
    bool must_wait(Command command) {
        return code(std::move(command)) == OutcomeCode::restore_waiting;
    }
};

TEST_CASE("restore: guests are refused until the confirmation, and can then repeat their key") {
    WaitingGala b;
    const AuctionId lot = b.make("Lamp", 10);
    b.restore();
    const Command keyed = with_key(sent_by("#1", bid(lot, "#1", 30)), "k");
    for (const Command& command :
         {keyed, bid(lot, "ann", 20), bids(lot, {{"ann", 20}}), buy_now(lot, "ann"),
          retract(lot, "ann"), close(lot), prepare_close("t", lot),
          Command{.action = AnswerLotOffer{lot, "ann", true}},
          sent_by("#1", {.action = PlaceOrder{b.id, "#1", GalaBook::seat, 1}}),
          sent_by("#1", {.action = StartCheckout{b.id, "#1", 1, "/"}})}) {
        CHECK(final_outcome(b.book, command).value().code == OutcomeCode::restore_waiting);
        CHECK(b.must_wait(command));
    }
    b.done(sent_by("#0", bid(lot, "#2", 20)));
    b.store(FinishRestore());
    b.done(keyed);
}

TEST_CASE("restore: no lot ends by its time, and a bare confirmation gives the lost time once") {
    WaitingGala b;
    const AuctionId locked = b.make("Lamp", 10, 60);
    const AuctionId falling = b.done(with_seed(create(format_rules(Format::dutch), 100, 60)));
    AuctionRules later = proxy_rules();
    later.opens_at_us = start_us + 60 * second_us;
    later.soft_close = SoftClose{30, 30, 10, start_us + 200 * second_us};
    const AuctionId scheduled = b.done(with_seed(create(later, 10, 60)));
    SaleDetails preview = evening();
    preview.opens_at_us = later.opens_at_us;
    const AuctionId in_preview = b.done(lot_of(b.sale(preview)));
    b.apply(prepare_close("t", locked));
    b.restore();
    b.now_us += 7'200 * second_us;
    b.apply(abort("t"));
    b.pass(0);
    CHECK(!b.book.next_due_us());
    CHECK(running_lots(b.book, b.now_us).overdue == 4);
    for (const AuctionId lot : {locked, falling, scheduled, in_preview}) {
        CHECK(b.must_wait(expire(lot)));
        CHECK(b.must_wait(sent_by("#0", bid(lot, "#1", 200))));
    }
    b.store(FinishRestore());
    b.store(FinishRestore{.extend_seconds = 60});
    for (const AuctionId lot : {locked, falling, scheduled, in_preview})
        CHECK(b.end_s(lot) == 14'400);
    b.pass(7'200);
    b.check_proofs();
}

TEST_CASE("restore: the staff can award an overdue lot, and let the others end") {
    WaitingGala b;
    const AuctionId known = b.make("Lamp", 10, 60);
    const AuctionId other = b.make("Vase", 10, 60);
    b.restore();
    b.pass(100);
    b.done(sent_by("#0", close(known)));
    b.done(sent_by("#0", award(known, "#2", 210)));
    CHECK(running_lots(b.book, b.now_us).proposed_seconds == 1'800);
    b.store(FinishRestore{.extend_seconds = 0});
    b.pass(0);
    CHECK(b.at(other).status == AuctionStatus::ended);
    b.check_proofs();
}

TEST_CASE("restore: the backup of a waiting house waits, and time that was given counts") {
    WaitingGala b;
    b.make("Lamp", 10, 60);
    b.restore();
    b.pass(9'000);
    b.store(ExtendAuctions{3'000});
    b.restore(false);
    CHECK(b.book.last_restore().is_waiting);
    CHECK(running_lots(b.book, b.now_us).proposed_seconds == 6'000);
}

TEST_CASE("restore: gift receipts and their corrections wait, and then get the new numbers") {
    WaitingGala b;
    const ReducedLine gift = b.give(500);
    b.done(b.payment(500));
    b.give(70, "#2");
    b.restore();
    b.done(b.refund(100, gift));
    b.done(b.payment(70, "#2"));
    b.apply({.action = MergeAccounts{2, 3}});
    b.store(SkipInvoiceNumbers{40});
    CHECK(b.must_wait(
        {.action = IssueInvoices{.sale_id = b.id, .party = "#1", .of_receipts = true}}));
    CHECK(count_held_receipts(b.book) == 2);
    CHECK(b.messages(Notice::Kind::gift_receipt).size() == 1);
    b.store(FinishRestore());
    CHECK(b.receipts() == "1: 500 by 41; 41: 400");
    CHECK(b.receipts("#3") == "42: 70");
    CHECK(b.book.messages().last_index() > b.book.last_restore().mails_dropped_through);
}

TEST_CASE("restore: a ledger with a held receipt stays out of the archive") {
    WaitingGala b;
    b.give(500);
    b.done(steer(b.id, SaleStep::close));
    b.restore();
    b.done(b.payment(500));
    b.pass(100 * 86'400);
    b.store(SetSetting{"any", "value"});
    b.store(FinishRestore{.last_number = 6});
    CHECK(b.receipts() == "7: 500");
}

TEST_CASE("restore: an invoice during the wait gets a safe number, and a rehearsal its own") {
    WaitingGala b;
    b.give(500);
    const SaleId real = b.id;
    b.begin(true);
    b.give(5);
    b.restore();
    b.done(b.payment(5));
    CHECK(b.receipts() == "1: 5");
    b.store(IssueInvoices{real, "#1"});
    b.store(FinishRestore{.last_number = 6});
    CHECK(b.book.billing().next_number() == 2'002);
}

TEST_CASE("restore: without the wait, only a found payment's receipt waits for the numbers") {
    WaitingGala b;
    b.give(500);
    b.store(StartCheckout{b.id, "#1", 500 * GalaBook::pound, "/"});
    const std::string key = b.book.billing().cards().checkouts.begin()->first;
    b.store(CardFact{.sale_id = b.id, .key = key, .id = "cs_1", .text = "https://pay.example"});
    b.restore(false);
    b.store(CardFact{b.id, CardFact::Kind::paid, key, "cs_1", "pi_1", 500 * GalaBook::pound});
    b.give(70, "#2");
    b.done(b.payment(70, "#2"));
    CHECK(b.receipts("#2") == "1: 70");
    CHECK(b.receipts().empty());
    SUBCASE("by the numbers") {
        b.store(SkipInvoiceNumbers{2'000});
    }
    SUBCASE("by the confirmation") {
        b.store(FinishRestore());
    }
    CHECK(b.receipts() == "2001: 500");
    CHECK(b.book.last_restore().mails_dropped_through == 0);
}

TEST_CASE("restore: the confirmation of a superseded server ends only that wait") {
    WaitingGala b;
    b.restore(false);
    b.store(SetSetting{superseded_setting, "1"});
    const LastRestore before = b.book.last_restore();
    b.store(FinishRestore{.last_number = 6, .has_desk_payments = true});
    CHECK(!waits_for_operator(b.book));
    CHECK(b.book.last_restore() == before);
    CHECK(b.book.billing().cards().awaits_desk_payments);
    CHECK(b.book.billing().next_number() == 1);
}

TEST_CASE("restore: one of an earlier format asks only for the desk's payments") {
    GalaBook b(28);
    b.done({.action = BeginGeneration{"0123456789ab"}});
    CHECK(b.book.last_restore() == LastRestore());
    b.rules_version = format_version;
    b.done({.action = FinishRestore{.has_desk_payments = true}});
    CHECK(!b.book.billing().cards().awaits_desk_payments);
    CHECK(b.book.billing().cards().awaits_provider_payments());
    CHECK(b.book.billing().next_number() == 1);
}

}  // namespace
}  // namespace gavel::auction
