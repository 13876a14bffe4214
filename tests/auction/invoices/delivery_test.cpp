#include "services/auction/book/sums/delivery.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

using DeliveryStep = ChangeDelivery::Step;

// An open sale with delivery and without fees, in which #1 has won a lot for 50. #3 is a clerk.
// Each step passes through its record, and the book through a snapshot.
struct DeliverySale : SaleBook {
    explicit DeliverySale(bool is_rehearsal = false) {
        SaleDetails details = evening();
        details.offers_delivery = true;
        details.is_rehearsal = is_rehearsal;
        apply(create_accounts(2, 1'000));
        apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
        id = sale(details);
        done(steer(id, SaleStep::open));
        first_lot = win("#1");
    }

    OutcomeCode send(Action action, const std::string& caller = "#0") {
        const OutcomeCode result =
            code(decode(encode({.caller = caller, .action = std::move(action)})));
        check_ledger(book, sale_at(id));
        book = AuctionBook::deserialize(book.serialize());
        return result;
    }
    void accept(Action action) { REQUIRE(send(std::move(action)) == OutcomeCode::accepted); }
    AuctionId win(const std::string& buyer) {
        const AuctionId lot = done(lot_of(id));
        done(award(lot, buyer, 50));
        return lot;
    }
    ChangeDelivery step(DeliveryStep which, const std::string& buyer = "#1") const {
        return {id, buyer, which};
    }
    ChangeDelivery postage(std::int64_t whole, const std::string& buyer = "#1") const {
        return {id, buyer, DeliveryStep::set_postage, whole * Money::units_per_whole};
    }
    void prepare_parcel(std::int64_t whole, const std::string& buyer = "#1") {
        accept(step(DeliveryStep::deliver, buyer));
        accept(postage(whole, buyer));
    }
    void pay(std::int64_t whole) {
        accept(RecordPayment{id, "#1", whole * Money::units_per_whole});
    }

    const Party& buyer(AccountNumber account = 1) const {
        return sale_at(id).ledger.party({account});
    }
    DeliveryState state(AccountNumber account = 1) const {
        return delivery_state(sale_at(id), buyer(account));
    }
    bool is(DeliveryState wanted, AccountNumber account = 1) const {
        return state(account) == wanted;
    }
    std::int64_t balance(AccountNumber account = 1) const {
        return static_cast<std::int64_t>(balance_of(sale_at(id), buyer(account)) /
                                         Money::units_per_whole);
    }
    std::size_t mails() const { return book.messages().count(Notice::Kind::parcel_sent); }

    SaleId id = 0;
    AuctionId first_lot = 0;
};

TEST_CASE("delivery: until the postage is set, which may be 0, no card pays and nothing is sent") {
    DeliverySale b;
    const auto obstacle = [&b] {
        return obstacle_to_charge(b.sale_at(b.id), b.book.accounts(), b.book.billing().cards(),
                                  {1, money(50).units}, false);
    };
    CHECK(b.is(DeliveryState::unchosen));
    CHECK(b.send(b.postage(5)) == OutcomeCode::no_parcel);
    b.accept(IssueInvoices{b.id, ""});
    b.accept(b.step(DeliveryStep::deliver));
    b.accept(IssueInvoices{b.id, ""});
    CHECK(b.buyer().documents.empty());
    CHECK(obstacle() == "postage_pending");
    CHECK(b.send(StartCheckout{b.id, "#1", money(50).units, "/"}) == OutcomeCode::postage_pending);
    CHECK(b.send(b.step(DeliveryStep::send)) == OutcomeCode::postage_pending);
    b.accept(b.postage(0));
    CHECK(b.buyer().free_lines.empty());
    CHECK(obstacle() == "no_card");
    b.accept(IssueInvoices{b.id, ""});
    CHECK(b.buyer().documents.size() == 1);
}

TEST_CASE("delivery: a parcel is sent and mailed once, and a later lot is a new parcel") {
    for (const bool is_rehearsal : {false, true}) {
        DeliverySale b(is_rehearsal);
        b.prepare_parcel(5);
        b.accept(b.step(DeliveryStep::send));
        CHECK(b.send(b.step(DeliveryStep::send)) == OutcomeCode::no_parcel);
        CHECK(b.mails() == (is_rehearsal ? 0 : 1));
        CHECK(b.sale_at(b.id).ledger.lots.at(b.first_lot).collected_us != 0);
        b.win("#1");
        CHECK(b.is(DeliveryState::needs_postage));
        b.accept(b.postage(3));
        CHECK(b.balance() == 108);
        b.accept(b.step(DeliveryStep::collect));
        CHECK(b.balance() == 105);
    }
}

TEST_CASE("delivery: a lot that is won or voided asks for the postage again, which replaces it") {
    DeliverySale b;
    b.prepare_parcel(5);
    const AuctionId second = b.win("#1");
    CHECK(b.is(DeliveryState::needs_postage));
    b.accept(b.postage(8));
    CHECK(b.balance() == 108);
    b.done(void_result(second));
    CHECK(b.is(DeliveryState::needs_postage));
    const auto lines = b.buyer().free_lines;
    b.accept(b.postage(8));
    CHECK(b.buyer().free_lines == lines);
    b.done(void_result(b.first_lot));
    CHECK(b.is(DeliveryState::needs_postage));
    b.accept(b.postage(0));
    CHECK(b.is(DeliveryState::done));
    CHECK(b.balance() == 0);
}

TEST_CASE("delivery: paid postage is no gift, and becomes a credit if she collects after all") {
    DeliverySale b;
    b.prepare_parcel(5);
    b.pay(55);
    CHECK(b.buyer().receipts.empty());
    b.accept(b.step(DeliveryStep::deliver));
    CHECK(b.is(DeliveryState::to_send));
    b.accept(b.step(DeliveryStep::collect));
    CHECK(b.balance() == -5);
    b.pay(-5);
    b.accept(b.step(DeliveryStep::deliver));
    CHECK(b.is(DeliveryState::needs_postage));
}

TEST_CASE("delivery: a line for shipping is the postage, and a refund of it keeps the parcel") {
    DeliverySale b;
    b.accept(b.step(DeliveryStep::deliver));
    const AddInvoiceLine shipping{b.id, "#1", LineKind::shipping, money(5)};
    b.accept(shipping);
    CHECK(b.is(DeliveryState::to_send));
    b.accept(RemoveInvoiceLine{b.id, "#1", 1});
    CHECK(b.is(DeliveryState::needs_postage));
    b.accept(shipping);
    b.pay(55);
    b.accept(RecordPayment{.sale_id = b.id,
                           .party = "#1",
                           .units = -money(5).units,
                           .reduces_price = true,
                           .reduces = {ReducedLine::Of::free_line, 2}});
    CHECK(b.is(DeliveryState::to_send));
    b.accept(b.step(DeliveryStep::collect));
    CHECK(b.balance() == 0);
}

TEST_CASE("delivery: a merge makes one parcel of two, with one postage") {
    DeliverySale b;
    b.win("#2");
    b.prepare_parcel(5);
    b.prepare_parcel(6, "#2");
    REQUIRE(b.send(MergeAccounts{1, 2}) == OutcomeCode::accounts_changed);
    CHECK(b.is(DeliveryState::needs_postage, 2));
    CHECK(b.is(DeliveryState::done, 1));
    b.accept(b.postage(7, "#2"));
    CHECK(b.balance(2) == 107);
}

TEST_CASE("delivery: a merge issues no invoice that lacks its postage, from format 32 on") {
    const auto invoices = [](std::uint8_t format, bool has_both) {
        DeliverySale b;
        if (has_both) b.win("#2");
        b.prepare_parcel(5);
        b.accept(IssueInvoices{b.id, "#1"});
        b.rules_version = format;
        REQUIRE(b.send(MergeAccounts{1, 2}) == OutcomeCode::accounts_changed);
        CHECK(b.buyer(1).documents.size() == 2);
        return b.buyer(2).documents.size();
    };
    CHECK(invoices(31, true) == 1);
    CHECK(invoices(32, true) == 0);
    CHECK(invoices(32, false) == 1);
}

TEST_CASE("delivery: a merge into an account without lots keeps the parcel ready") {
    DeliverySale b;
    b.prepare_parcel(5);
    REQUIRE(b.send(MergeAccounts{1, 2}) == OutcomeCode::accounts_changed);
    CHECK(b.is(DeliveryState::to_send, 2));
}

TEST_CASE("delivery: only winners choose, and a choice outlasts the sale's offer") {
    DeliverySale b;
    CHECK(b.send(b.step(DeliveryStep::deliver, "#2")) == OutcomeCode::no_parcel);
    b.win("#2");
    b.accept(b.step(DeliveryStep::deliver));
    b.accept(EditSale{.sale_id = b.id, .offers_delivery = false});
    CHECK(b.is(DeliveryState::needs_postage));
    CHECK(b.is(DeliveryState::none, 2));
    CHECK(b.send(b.step(DeliveryStep::deliver, "#2")) == OutcomeCode::no_delivery);
}

TEST_CASE("delivery: a clerk chooses for herself, but a colleague sets her postage") {
    DeliverySale b;
    b.win("#3");
    CHECK(b.send(b.step(DeliveryStep::deliver, "#3"), "#3") == OutcomeCode::accepted);
    CHECK(b.send(b.postage(0, "#3"), "#3") == OutcomeCode::own_invoice);
}

TEST_CASE("delivery: after a restore only the staff change a choice") {
    DeliverySale b;
    b.done({.action = BeginGeneration{"0123456789ab", true}});
    CHECK(b.send(b.step(DeliveryStep::deliver), "#1") == OutcomeCode::restore_waiting);
    b.accept(b.step(DeliveryStep::deliver));
}

TEST_CASE("delivery: a ledger stays out of the archive until its last parcel is sent") {
    DeliverySale b;
    b.prepare_parcel(0);
    b.pay(50);
    b.done(steer(b.id, SaleStep::close));
    const auto is_archived_in_a_month = [&b] {
        for (int week = 0; week < 4; ++week) {
            b.now_us += 86'400 * second_us * 8;
            b.apply(set("any", "command"));
        }
        return b.sale_at(b.id).has_archived_ledger();
    };
    CHECK_FALSE(is_archived_in_a_month());
    b.accept(b.step(DeliveryStep::send));
    CHECK(is_archived_in_a_month());
}

TEST_CASE("delivery: it waits until all nodes know format 31, and other sales do not") {
    CHECK(first_rules_version(ChangeDelivery{}) == 31);
    CHECK(first_rules_version(EditSale{.sale_id = 1, .offers_delivery = true}) == 31);
    SaleDetails details = evening();
    CHECK(first_rules_version(CreateSale{details}) == 19);
    details.offers_delivery = true;
    CHECK(first_rules_version(CreateSale{details}) == 31);
}

}  // namespace
}  // namespace gavel::auction
