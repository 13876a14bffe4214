#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

struct UndoingDesk : GalaBook {
    using GalaBook::GalaBook;
    using Amounts = std::vector<std::int64_t>;

    OutcomeCode send(Action action, const std::string& caller = "#0") {
        pass(1);
        return code(decode(encode({.caller = caller, .action = std::move(action)})));
    }
    // Returns the id of the new entry.
    PaymentId enter(const Command& command, const std::string& caller = "#0") {
        REQUIRE(send(command.action, caller) == OutcomeCode::accepted);
        const RecordPayment& sent = std::get<RecordPayment>(command.action);
        const Side side = sent.is_payout ? Side::consignor : Side::buyer;
        return party(sent.party).id_of_entry(side, party(sent.party).entries(side).size() - 1);
    }
    OutcomeCode undo(PaymentId entry, const std::string& caller = "#0", Side side = Side::buyer) {
        return send(UndoPayment{id, entry, side}, caller);
    }
    std::int64_t collected_us(AuctionId lot) const {
        return sale_at(id).ledger.lots.at(lot).collected_us;
    }
};

RecordPayment& payment_in(Command& command) {
    return std::get<RecordPayment>(command.action);
}

TEST_CASE("undo: the refund of two seats is taken back with its discount, and its mail corrected") {
    UndoingDesk g;
    g.done({.action = SetItem{.sale_id = g.id, .item = GalaBook::seat, .admits = true}});
    const ReducedLine seats = g.book_seats(2);
    g.enter(g.payment(200));
    const PaymentId refund = g.enter(g.refund(200, seats, 2));
    REQUIRE(g.sale_at(g.id).seats_taken() == 0);
    CHECK(g.undo(refund) == OutcomeCode::accepted);
    CHECK(g.balance() == 0);
    CHECK(g.sale_at(g.id).seats_taken() == 2);
    CHECK(g.receipts() == "1: 80 by 2; 2: 0; 3: 80");
    CHECK(g.messages(Notice::Kind::refund_corrected) == UndoingDesk::Amounts{200});
    CHECK(g.messages(Notice::Kind::refund_recorded) == UndoingDesk::Amounts{200});
    CHECK(g.messages(Notice::Kind::payment_undone) == UndoingDesk::Amounts{-200});
    CHECK(g.undo(refund) == OutcomeCode::payment_undone);
    g.check_proofs();
}

TEST_CASE("undo: either entry of a joint payment takes back the round-up, both bills and lots") {
    for (const char* const named : {"#1", "#2"}) {
        UndoingDesk g;
        const AuctionId own = g.sell_lot(490, 0);
        const AuctionId other = g.sell_lot(41, 0, "", "#2");
        Command joint = g.payment(500);
        payment_in(joint).donation_units = 10 * GalaBook::pound;
        payment_in(joint).others = {{"#2", 41 * GalaBook::pound}};
        payment_in(joint).collected = {own, other};
        g.enter(joint);
        REQUIRE((g.balance() == 0 && g.collected_us(other) != 0));
        CHECK(g.undo(g.party(named).id_of_entry(Side::buyer, 0)) == OutcomeCode::accepted);
        CHECK((g.balance() == 490 && g.balance("#2") == 41));
        CHECK((g.collected_us(own) == 0 && g.collected_us(other) == 0));
        CHECK(g.messages(Notice::Kind::refund_recorded).empty());
        CHECK(g.messages(Notice::Kind::payment_undone) == UndoingDesk::Amounts{500, 41});
    }
}

TEST_CASE("undo: a lot that was handed over before the payment stays handed over") {
    UndoingDesk g;
    const AuctionId lot = g.sell_lot(100, 0);
    g.done({.action = MarkSettlement{.auctions = {lot}, .collected = true}});
    Command paying = g.payment(100);
    payment_in(paying).collected = {lot};
    CHECK(g.undo(g.enter(paying)) == OutcomeCode::accepted);
    CHECK(g.collected_us(lot) != 0);
    payment_in(paying).collected = {g.sell_lot(50, 0, "", "#2")};
    CHECK(g.send(paying.action) == OutcomeCode::not_on_bill);
    CHECK(g.balance() == 100);
}

TEST_CASE("undo: of two equal entries it takes the named one, also after a merge") {
    UndoingDesk g;
    g.give(300);
    g.give(10, "#2");
    g.enter(g.payment(10, "#2"));
    const PaymentId first = g.enter(g.payment(100));
    g.enter(g.payment(100));
    g.apply({.action = MergeAccounts{1, 2}});
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.undo(first) == OutcomeCode::accepted);
    std::string standing;
    for (const Payment& entry : g.party("#2").payments) standing += entry.stands() ? '+' : '-';
    CHECK(standing == "+-+-");
}

TEST_CASE("undo: it is refused as a whole if a later fact depends on the act") {
    UndoingDesk g;
    const ReducedLine seats = g.book_seats(2);
    const PaymentId paid = g.enter(g.payment(200));
    const PaymentId refund = g.enter(g.refund(200, seats, 2));
    g.book_seats(4, "#2");
    const Party before = g.party();
    CHECK(g.undo(refund) == OutcomeCode::sold_out);
    CHECK(g.undo(paid) == OutcomeCode::refunded_since);
    CHECK(g.undo(paid + 1) == OutcomeCode::no_such_payment);
    CHECK(g.party() == before);
    Command by_provider = g.payment(50, "#2");
    payment_in(by_provider).provider_id = "pi_1";
    CHECK(g.undo(g.enter(by_provider)) == OutcomeCode::money_moved);
}

TEST_CASE("undo: a clerk takes back neither an act that touches her own bill, nor a payout") {
    UndoingDesk g;
    g.apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
    g.sell_lot(100, 0, "#3");
    g.give(20, "#4");
    Command joint = g.payment(100);
    payment_in(joint).others = {{"#4", 20 * GalaBook::pound}};
    CHECK(g.undo(g.enter(joint), "#4") == OutcomeCode::own_invoice);
    const PaymentId payout = g.enter(
        {.action = RecordPayment{
             .sale_id = g.id, .party = "#3", .units = 100 * GalaBook::pound, .is_payout = true}});
    CHECK(g.undo(payout) == OutcomeCode::no_such_payment);
    CHECK(g.undo(payout, "#0", Side::consignor) == OutcomeCode::accepted);
    CHECK(sum_of(g.party("#3").payouts) == 0);
}

TEST_CASE("undo: a lot whose payment is undone can be paid out only as an advance") {
    UndoingDesk g;
    g.apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
    g.sell_lot(100, 0, "#3");
    const RecordPayment payout{.sale_id = g.id,
                               .party = "#3",
                               .units = GalaBook::pound,
                               .is_payout = true,
                               .is_undecided = true};
    const PaymentId payment = g.enter(g.payment(100));
    CHECK(g.send(payout) == OutcomeCode::accepted);
    CHECK(g.undo(payment) == OutcomeCode::accepted);
    CHECK(g.send(payout) == OutcomeCode::needs_advance);
}

TEST_CASE("undo: a discount on the whole bill that a refund has displaced returns") {
    UndoingDesk g;
    const ReducedLine seat = g.book_seats(1);
    g.give(20);
    g.done(g.discount(30));
    g.enter(g.payment(90));
    const PaymentId refund = g.enter(g.refund(90, seat, 1));
    CHECK(g.undo(refund) == OutcomeCode::accepted);
    CHECK(g.balance() == 0);
}

TEST_CASE("undo: an entry of an earlier format is an act by itself") {
    UndoingDesk g(34);
    g.sell_lot(490, 0);
    Command rounded_up = g.payment(500);
    payment_in(rounded_up).donation_units = 10 * GalaBook::pound;
    const PaymentId entry = g.enter(rounded_up);
    g.rules_version = 35;
    CHECK(g.undo(entry) == OutcomeCode::accepted);
    CHECK(g.balance() == 500);
}

TEST_CASE("undo: by amount it keeps its effects and its message, and is announced as an undo") {
    UndoingDesk g;
    g.sell_lot(490, 0);
    Command paying = g.payment(500);
    payment_in(paying).donation_units = 10 * GalaBook::pound;
    const PaymentId entry = g.enter(paying);
    Command by_amount = g.payment(-500);
    payment_in(by_amount).is_undo = true;
    g.enter(by_amount);
    CHECK(g.balance() == 500);
    CHECK(g.messages(Notice::Kind::payment_undone) == UndoingDesk::Amounts{500});
    const auto& last = g.book.messages().all();
    const auto refund =
        std::ranges::find(last, Notice::Kind::refund_recorded, &MessageTable::Messages::kind);
    REQUIRE(refund != last.end());
    CHECK(refund->undone.value_or(UndoneEntry()).id == entry);
}

}  // namespace
}  // namespace gavel::auction
