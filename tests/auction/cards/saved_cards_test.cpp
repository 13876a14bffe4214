#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/billing/invoices/refunds.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

constexpr std::uint64_t her_phone = 11;
constexpr std::uint64_t other_session = 22;

// An open sale with a card limit of 500 and two tickets at 50. The accounts 1 to 3 are strangers,
// and 4 is a clerk. Each command passes through its record, and the invariants are checked after
// it.
struct OnlineSale : SaleBook {
    OnlineSale() {
        SaleDetails details = evening();
        details.card_limit_units = money(500).units;
        id = sale(details);
        done(steer(id, SaleStep::open));
        apply({.action = CreateAccounts{3, {Role::bidder, 0}}});
        apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
        accept(SetItem{
            .sale_id = id, .name = "Ticket", .price = money(50).units, .stock = 2, .admits = true});
    }

    OutcomeCode send(Action action, const std::string& caller = "#0") {
        const OutcomeCode result =
            code(decode(encode({.caller = caller, .action = std::move(action)})));
        check_cards(cards(), gala());
        check_ledger(book, gala());
        check_snapshot(book);
        return result;
    }
    void accept(Action action, const std::string& caller = "#0") {
        REQUIRE(send(std::move(action), caller) == OutcomeCode::accepted);
    }

    // Reports that the checkout of the last command was opened, and returns a fact about it.
    CardFact open_newest() {
        for (const auto& [key, checkout] : cards().checkouts) {
            if (checkout.index != book.last_index()) continue;
            CardFact fact{checkout.start.sale_id, CardFact::Kind::opened, key, "id" + key};
            fact.payment = "pi" + key;
            fact.units = checkout.start.balance_units;
            fact.text = "https://pay.example";
            accept(fact);
            fact.text.clear();
            return fact;
        }
        FAIL("the command has begun no checkout");
        return {};
    }
    void end(CardFact fact, CardFact::Kind kind) {
        fact.kind = kind;
        accept(fact);
    }
    void save_card(AccountNumber account, std::uint64_t credential = her_phone) {
        accept(SaveCard{account, "/", false, credential});
        end(open_newest(), CardFact::Kind::saved);
    }
    OutcomeCode consent(std::int64_t whole, std::uint64_t credential = her_phone,
                        bool is_proved = false) {
        return send(ConsentToCharges{id, 1, money(1).units * whole, credential, is_proved});
    }
    // Account 1 has a card, has agreed to 300, and has given 100.
    void owe_with_card() {
        save_card(1);
        consent(300);
        give(100);
    }
    void give(std::int64_t whole) {
        accept(AddInvoiceLine{id, "#1", LineKind::donation, money(whole)}, "#1");
    }
    ChargeCards charge(std::int64_t whole) const { return {id, {{1, money(whole).units}}}; }
    RecordPayment cash(std::int64_t whole) const { return {id, "#1", money(whole).units}; }
    PlaceOrder tickets(const std::string& buyer, std::int64_t quantity) const {
        return {.sale_id = id, .party = buyer, .item = 1, .quantity = quantity, .return_url = "/"};
    }
    CardFact hold(const std::string& buyer, std::int64_t quantity) {
        accept(tickets(buyer, quantity), buyer);
        return open_newest();
    }

    const Sale& gala() const { return sale_at(id); }
    const Item& ticket() const { return gala().items.at(1); }
    const CardTable& cards() const { return book.billing().cards(); }
    const Party& guest(AccountNumber account = 1) const { return gala().ledger.party({account}); }
    const CardCharge& newest_charge() const { return guest().charges.back(); }
    std::int64_t balance(AccountNumber account = 1) const {
        return static_cast<std::int64_t>(balance_of(gala(), guest(account)) / money(1).units);
    }
    std::int64_t limit() const { return limit_in(&gala(), book.accounts(), 1) / money(1).units; }
    std::int64_t agreed() const {
        return agreed_units(gala(), book.accounts(), 1) / money(1).units;
    }

    SaleId id = 0;
};

TEST_CASE("saved cards: a card with a consent gives the card limit, unless an entry has a limit") {
    OnlineSale b;
    b.consent(300);
    CHECK(b.limit() == 0);
    b.save_card(1);
    CHECK(b.limit() == 500);
    CHECK_FALSE(is_approved(b.gala(), b.book.accounts(), 1));
    b.accept(ChangeGuests{b.id, {{.account = 1, .limit_units = money(20).units}}});
    CHECK(b.limit() == 20);
    b.accept(ChangeGuests{b.id, {{.account = 1, .removes = true}}});
    b.send(SetAccount{.account = 1, .limit_units = money(900).units});
    CHECK(b.limit() == 900);
    b.send(SetAccount{.account = 1, .limit_units = 0});
    b.consent(0);
    CHECK(b.limit() == 0);
}

TEST_CASE(
    "saved cards: a session of the desk can lower a consent, but neither give nor raise one") {
    OnlineSale b;
    CHECK(b.consent(9'000, other_session) == OutcomeCode::accepted);
    b.save_card(1);
    CHECK(b.agreed() == 0);
    CHECK(b.consent(300, other_session) == OutcomeCode::desk_session);
    CHECK(b.consent(300, other_session, true) == OutcomeCode::accepted);
    CHECK(b.consent(301, other_session) == OutcomeCode::desk_session);
    CHECK(b.consent(200, other_session) == OutcomeCode::accepted);
    CHECK(b.agreed() == 200);
}

TEST_CASE("saved cards: after a new address, only the session that has saved the card may agree") {
    OnlineSale b;
    b.save_card(1);
    b.send(ChangePeople{b.book.accounts().people_version(), {{1, sha256_of({"record"}), true}}});
    CHECK(b.consent(300, other_session, true) == OutcomeCode::desk_session);
    CHECK(b.consent(300) == OutcomeCode::accepted);
}

TEST_CASE("saved cards: a corrected address ends the consent, and the card trusts no new session") {
    OnlineSale b;
    b.owe_with_card();
    REQUIRE(b.agreed() > 0);
    b.send(ChangePeople{b.book.accounts().people_version(),
                        {{.account = 1, .record = sha256_of({"record"}), .ends_access = true}}});
    CHECK(b.agreed() == 0);
    CHECK(b.consent(300, other_session, true) == OutcomeCode::desk_session);
}

TEST_CASE("saved cards: a consent of a session that has ended on the way has no effect") {
    OnlineSale b;
    const Command late{.if_credential = other_session,
                       .action = ConsentToCharges{b.id, 1, money(9).units, other_session, true}};
    CHECK(b.code(decode(encode(late))) == OutcomeCode::signed_out);
    CHECK(b.gala().card_consents.empty());
    CHECK_THROWS_AS(decode(encode(under(31, late))), MalformedBytes);
}

TEST_CASE("saved cards: a merge moves the card, and ends the consent") {
    OnlineSale b;
    b.owe_with_card();
    CHECK(b.send(MergeAccounts{1, 2}) == OutcomeCode::accounts_changed);
    CHECK(b.book.accounts().cards().find(2) != nullptr);
    CHECK(b.gala().card_consents.empty());
    CHECK(b.send(ConsentToCharges{b.id, 2, money(5).units, other_session, true}) ==
          OutcomeCode::desk_session);
}

TEST_CASE("saved cards: a card is retired when it is replaced, or its account is deleted") {
    OnlineSale b;
    b.save_card(1);
    b.save_card(1);
    CHECK(b.book.accounts().cards().retired.size() == 1);
    b.accept(SaveCard{1, "/", false, her_phone});
    const CardFact late = b.open_newest();
    b.send(SetAccount{.account = 1, .state = AccountState::deleted});
    b.end(late, CardFact::Kind::saved);
    CHECK(b.book.accounts().cards().by_account.empty());
    CHECK(b.book.accounts().cards().retired.size() == 3);
}

TEST_CASE("saved cards: a test card admits nobody once the key is live") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(CardFact{.kind = CardFact::Kind::live_mode});
    CHECK(b.limit() == 0);
}

TEST_CASE("saved cards: an account opens a limited number of pages a day") {
    OnlineSale b;
    for (std::size_t i = 0; i < limits::max_saving_pages_a_day; ++i) b.save_card(1);
    CHECK(b.send(SaveCard{1, "/"}) == OutcomeCode::too_many_attempts);
    CHECK(b.send(SaveCard{2, "/"}) == OutcomeCode::accepted);
    b.now_us += 86'400 * second_us;
    CHECK(b.send(SaveCard{1, "/"}) == OutcomeCode::accepted);
}

TEST_CASE("charges: only the present balance is charged, and only once") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(99));
    CHECK(b.newest_charge().reason == charge_reason::amount_changed);
    b.accept(b.charge(100), "#4");
    const CardFact fact = b.open_newest();
    b.accept(b.charge(100));
    CHECK(b.newest_charge().reason == charge_reason::charge_pending);
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.balance() == 0);
    CHECK(b.guest().payments.at(0).by == "#4");
    CHECK(b.cards().refundable_units(fact.payment) == money(100).units);
    CHECK(b.book.messages().count(Notice::Kind::charge_succeeded) == 1);
    CHECK(b.book.messages().count(Notice::Kind::invoice_paid) == 1);
}

TEST_CASE("charges: one that succeeds issues the invoice, from format 31 on") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    const CardFact fact = b.open_newest();
    CardFact::Kind result = CardFact::Kind::paid;
    std::size_t invoices = 0;
    SUBCASE("paid") {
        invoices = 1;
    }
    SUBCASE("issued before") {
        b.accept(IssueInvoices{b.id, "#1"});
        invoices = 1;
    }
    SUBCASE("not paid") {
        result = CardFact::Kind::ended;
    }
    SUBCASE("format 30") {
        b.rules_version = Command::rules_with_invoiced_charges - 1;
    }
    SUBCASE("after a restore") {
        b.accept(BeginGeneration{std::string(limits::generation_digits, 'a')});
    }
    b.end(fact, result);
    CHECK(b.guest().documents.size() == invoices);
    CHECK(b.book.messages().count(Notice::Kind::invoice_issued) == invoices);
}

TEST_CASE("charges: one whose parcel changes meanwhile issues no invoice") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(EditSale{.sale_id = b.id, .offers_delivery = true});
    b.done(award(b.done(lot_of(b.id)), "#1", 50));
    b.accept(ChangeDelivery{b.id, "#1", ChangeDelivery::Step::deliver});
    b.accept(ChangeDelivery{b.id, "#1", ChangeDelivery::Step::set_postage});
    b.accept(b.charge(150));
    const CardFact fact = b.open_newest();
    b.done(award(b.done(lot_of(b.id)), "#1", 50));
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.guest().payments.size() == 1);
    CHECK(b.guest().documents.empty());
}

TEST_CASE("charges: a refund stands unless it undoes an entry, or is undone") {
    const auto stands = [](std::vector<Payment> payments) {
        const Party buyer{.bidder = "#1",
                          .free_lines = {{LineKind::donation, 1, 1'000}},
                          .payments = std::move(payments)};
        return reopened_by_refunds(Sale(), buyer) > 0;
    };
    using Standing = Payment::Standing;
    const auto cash = [](std::int64_t units, Standing standing = Standing::stands) {
        return Payment{.units = units, .by = "#4", .standing = standing};
    };
    const auto card = [](std::int64_t units, const char* id) {
        return Payment{units, PaymentMethod::card, 0, "#4", false, id};
    };
    CHECK_FALSE(stands({cash(100, Standing::undone), cash(-100, Standing::undo)}));
    CHECK_FALSE(stands({cash(100), cash(-30, Standing::undone), cash(30, Standing::undo)}));
    CHECK_FALSE(stands({card(100, "pi"), card(-30, "re"), card(30, "re:reversed")}));
    CHECK(stands({cash(100), cash(-30)}));
    CHECK(stands({cash(100), cash(-100)}));
    CHECK(stands({cash(100), card(100, "pi"), cash(-100), cash(-100)}));
    CHECK(stands({card(100, "pi"), card(-100, "re")}));
    CHECK(stands({card(100, "pi"), card(-100, "")}));
    CHECK(stands({card(100, ""), cash(-100)}));
}

TEST_CASE("charges: the agreed part of a bill is charged only while the balance is the one seen") {
    OnlineSale b;
    b.owe_with_card();
    b.give(292);
    const auto part_of = [&b](std::int64_t balance) {
        return ChargeCards{b.id, {{1, money(300).units, money(balance).units}}};
    };
    b.accept(b.charge(300));
    CHECK(b.newest_charge().reason == "amount_changed");
    b.accept(part_of(391));
    CHECK(b.newest_charge().reason == "amount_changed");
    b.accept(part_of(392));
    b.end(b.open_newest(), CardFact::Kind::paid);
    CHECK(b.balance() == 92);
    CHECK(first_rules_version(part_of(392)) == 35);
}

TEST_CASE("charges: all charges of a sale together stay within the consent") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    b.end(b.open_newest(), CardFact::Kind::paid);
    b.give(201);
    b.accept(b.charge(201));
    CHECK(b.newest_charge().status == CardCharge::Status::failed);
    CHECK(b.newest_charge().reason == charge_reason::above_consent);
    CHECK(b.cards().checkouts.empty());
    CHECK(b.book.messages().count(Notice::Kind::charge_failed) == 1);
}

TEST_CASE("charges: a pending one excludes other ways to pay, until it is given up") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    const CardFact fact = b.open_newest();
    CHECK(b.send(b.cash(100)) == OutcomeCode::charge_pending);
    CHECK(b.send(StartCheckout{b.id, "#1", money(100).units, "/"}) == OutcomeCode::charge_pending);
    CHECK(b.send(MergeAccounts{1, 2}) == OutcomeCode::charge_pending);
    CHECK(b.consent(1) == OutcomeCode::charge_pending);
    b.accept(GiveUpCharges{b.id, 1});
    CHECK(b.send(GiveUpCharges{b.id, 1}) == OutcomeCode::no_pending_charge);
    b.accept(b.charge(100));
    CHECK(b.newest_charge().reason == charge_reason::charge_pending);
    b.accept(b.cash(100));
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.balance() == -100);
}

TEST_CASE("charges: a clerk does not charge a bill to which the desk has added an amount") {
    for (const LineKind kind : {LineKind::charge, LineKind::shipping, LineKind::donation}) {
        OnlineSale b;
        b.owe_with_card();
        b.accept(AddInvoiceLine{b.id, "#1", kind, money(5)}, "#4");
        CHECK(b.send(b.charge(105), "#4") == OutcomeCode::needs_operator);
        b.accept(b.charge(105));
        CHECK(b.newest_charge().status == CardCharge::Status::pending);
    }
}

TEST_CASE("charges: the debt that a chargeback has opened again is not charged") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    const CardFact fact = b.open_newest();
    b.end(fact, CardFact::Kind::paid);
    b.accept(CardFact{b.id, CardFact::Kind::dispute, "", "dp_1", fact.payment, fact.units,
                      CardCase::Status::done});
    b.accept(b.charge(100));
    CHECK(b.newest_charge().reason == charge_reason::disputed);
}

TEST_CASE("charges: a restore stops them until the search has ended and an operator confirms") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    b.accept(BeginGeneration{std::string(limits::generation_digits, 'a')});
    CHECK(b.cards().checkouts.begin()->second.is_stopped);
    CHECK(b.send(ConfirmRestore()) == OutcomeCode::restore_unconfirmed);
    b.accept(CardFact{.kind = CardFact::Kind::searched});
    CHECK(b.send(b.charge(100)) == OutcomeCode::restore_unconfirmed);
    b.accept(ConfirmRestore());
    b.accept(b.charge(100));
}

TEST_CASE("charges: a rehearsal takes test cards, and no real ones") {
    OnlineSale b;
    SaleDetails details = evening();
    details.is_rehearsal = true;
    details.card_limit_units = money(500).units;
    b.id = b.sale(details);
    b.accept(steer(b.id, SaleStep::open).action);
    b.accept(SetItem{.sale_id = b.id, .name = "Ticket", .price = money(50).units});
    b.owe_with_card();
    ChargeCards charge = b.charge(100);
    PlaceOrder tickets = b.tickets("#1", 1);
    charge.is_live = tickets.is_live = true;
    CHECK(b.send(charge) == OutcomeCode::rehearsal);
    CHECK(b.send(tickets, "#1") == OutcomeCode::rehearsal);
    b.accept(b.charge(100));
    b.accept(b.tickets("#1", 1), "#1");
}

TEST_CASE("refunds: a loss needs a decision, and a disputed payment is not handed back") {
    OnlineSale b;
    b.owe_with_card();
    b.accept(b.charge(100));
    const CardFact charge = b.open_newest();
    b.end(charge, CardFact::Kind::paid);
    RecordPayment refund = b.cash(10);
    refund.units = -refund.units;
    refund.is_undecided = true;
    CHECK(b.send(refund) == OutcomeCode::needs_reduce_price);
    CHECK(b.send(DecideRefunds{b.id, "#1"}) == OutcomeCode::no_undecided_refund);

    const auto report = [&](CardFact::Kind kind, const char* id, std::int64_t whole,
                            CardCase::Status status) {
        b.accept(CardFact{b.id, kind, "", id, charge.payment, money(whole).units, status, "", 0,
                          b.gala().details.currency});
    };
    report(CardFact::Kind::refund, "re", 30, CardCase::Status::done);
    CHECK(undecided_refunds(b.gala(), b.guest(), b.cards()) == money(30).units);
    b.accept(DecideRefunds{b.id, "#1", true});
    CHECK(balance_of(b.gala(), b.guest()) == 0);

    report(CardFact::Kind::dispute, "dp", 70, CardCase::Status::open);
    refund.is_undecided = false;
    CHECK(b.send(refund) == OutcomeCode::payment_disputed);
    report(CardFact::Kind::dispute, "dp", 70, CardCase::Status::done);
    CHECK(undecided_refunds(b.gala(), b.guest(), b.cards()) == 0);
}

TEST_CASE("held orders: one reserves its units, and is on no bill until it is paid") {
    OnlineSale b;
    const CardFact fact = b.hold("#1", 2);
    CHECK(b.ticket().units_left() == 0);
    CHECK(b.ticket().count + b.ticket().total == 0);
    CHECK(b.gala().ledger.parties.empty());
    CHECK(b.book.messages().all().empty());
    CHECK(b.send(b.tickets("#2", 1), "#2") == OutcomeCode::sold_out);
    CHECK(b.send(b.tickets("#1", 1), "#1") == OutcomeCode::order_held);
    CHECK(b.send(SetItem{.sale_id = b.id, .item = 1, .stock = 1}) == OutcomeCode::has_orders);
    b.accept(b.tickets("#1", 2), "#1");
    CHECK(b.gala().ledger.orders.size() == 1);
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.ticket().count == 2);
    CHECK(b.balance() == 0);
    CHECK(b.gala().guests.find(1) != nullptr);
    CHECK(b.book.accounts().commitments(1).in(b.id) == 0);
    CHECK(b.book.messages().count(Notice::Kind::order_placed) == 1);
    CHECK(b.book.messages().count(Notice::Kind::invoice_paid) == 1);
}

TEST_CASE("held orders: the page asks for the price with its tax") {
    OnlineSale b;
    b.accept(SetItem{.sale_id = b.id, .item = 1, .tax = 20'000});
    PlaceOrder order = b.tickets("#1", 1);
    order.amount = money(50).units;
    b.accept(order, "#1");
    const CardFact fact = b.open_newest();
    CHECK(fact.units == money(60).units);
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.balance() == 0);
}

TEST_CASE("held orders: a late payment gets its units if they are left, and else is a credit") {
    for (const std::int64_t taken : {1, 2}) {
        OnlineSale b;
        const CardFact fact = b.hold("#1", 1);
        b.accept(VoidOrder{b.id, "", 1, 1, true});
        b.hold("#2", taken);
        b.end(fact, CardFact::Kind::paid);
        CHECK(b.ticket().count == (taken == 1 ? 1 : 0));
        CHECK(b.balance() == (taken == 1 ? 0 : -50));
    }
}

TEST_CASE("held orders: a paid one is no longer released") {
    OnlineSale b;
    b.end(b.hold("#1", 1), CardFact::Kind::paid);
    CHECK(b.send(VoidOrder{b.id, "", 1, 1, true}) == OutcomeCode::order_paid);
    b.accept(VoidOrder{b.id, "", 1, 1});
    CHECK(b.balance() == -50);
}

TEST_CASE("held orders: an account lets three lapse in a day") {
    OnlineSale b;
    for (int lapses = 0; lapses < 3; ++lapses) b.end(b.hold("#1", 2), CardFact::Kind::ended);
    CHECK(b.ticket().units_left() == 2);
    CHECK(b.send(b.tickets("#1", 1), "#1") == OutcomeCode::too_many_lapses);
}

TEST_CASE("held orders: one follows its buyer through a merge") {
    OnlineSale b;
    const CardFact fact = b.hold("#1", 1);
    b.send(MergeAccounts{1, 2});
    b.end(fact, CardFact::Kind::paid);
    CHECK(b.guest(2).free_lines.size() == 1);
    CHECK(b.balance(2) == 0);
}

TEST_CASE("saved cards: all of it waits until every node knows it") {
    CHECK(first_rules_version(SaveCard{1, "/"}) == 25);
    CHECK(first_rules_version(PlaceOrder{.sale_id = 1, .party = "#1", .return_url = "/"}) == 25);
    CHECK(first_rules_version(EditSale{.sale_id = 1, .card_limit_units = 5}) == 25);
    CHECK(first_rules_version(CardFact{.kind = CardFact::Kind::saved}) == 25);
    CHECK(first_rules_version(VoidOrder{1, "", 1, 1}) == 21);
}

// Account 1 is on the card page for one ticket. It keeps the card, with a consent to 300.
struct KeepingSale : OnlineSale {
    explicit KeepingSale(bool is_proved = false) {
        PlaceOrder purchase = tickets("#1", 1);
        purchase.keep_card = KeepCard{money(300).units, her_phone, is_proved};
        accept(purchase, "#1");
        page = open_newest();
    }
    void pay() { end(page, CardFact::Kind::paid); }
    void save() { end(page, CardFact::Kind::saved); }
    bool ignores(CardFact::Kind kind) {
        page.kind = kind;
        return send(page) == OutcomeCode::ignored;
    }
    const SavedCards& saved() const { return book.accounts().cards(); }

    CardFact page;
};

TEST_CASE("keep_card: the money is recorded first and the card afterwards, each once") {
    KeepingSale b;
    SUBCASE("in time") {}
    SUBCASE("after the order was released") {
        b.accept(VoidOrder{b.id, "", 1, 1});
    }
    CHECK(b.ignores(CardFact::Kind::saved));
    b.pay();
    CHECK(b.ticket().count == 1);
    CHECK(b.agreed() == 0);
    CHECK(b.cards().held_order_of(1, b.book.accounts()) == nullptr);
    CHECK(b.ignores(CardFact::Kind::paid));
    b.save();
    CHECK(b.agreed() == 300);
    CHECK(b.ignores(CardFact::Kind::saved));
    CHECK(b.guest().payments.size() == 1);
    CHECK(b.cards().checkouts.empty());
    CHECK(b.saved().retired.empty());
}

TEST_CASE("keep_card: only a payment replaces the older card and its consent") {
    KeepingSale b;
    b.save_card(1, other_session);
    b.consent(400, other_session);
    SUBCASE("abandoned") {
        b.end(b.page, CardFact::Kind::ended);
        CHECK(b.agreed() == 400);
        CHECK(b.saved().retired.empty());
    }
    SUBCASE("paid") {
        b.pay();
        b.save();
        CHECK(b.agreed() == 300);
        CHECK(b.saved().retired.size() == 1);
    }
}

TEST_CASE("keep_card: the consent covers another session's card only after a proved sign-in") {
    for (const bool is_proved : {false, true}) {
        KeepingSale b(is_proved);
        b.pay();
        b.save();
        b.save_card(1, other_session);
        CHECK(b.agreed() == (is_proved ? 300 : 0));
    }
}

TEST_CASE("keep_card: a consent that has ended before the card is saved does not return") {
    KeepingSale b;
    SUBCASE("withdrawn") {
        b.consent(0, other_session);
    }
    SUBCASE("merged into another account") {
        b.send(MergeAccounts{1, 2});
    }
    SUBCASE("another account is merged into it") {
        b.send(MergeAccounts{2, 1});
    }
    b.pay();
    b.save();
    CHECK(b.saved().find(b.book.accounts().holder_of(1)) != nullptr);
    CHECK(b.gala().card_consents.empty());
}

TEST_CASE("keep_card: a card that no account gets is deleted at the provider") {
    KeepingSale b;
    SUBCASE("the payment differs") {
        b.end(b.page, CardFact::Kind::mismatch);
    }
    SUBCASE("the card cannot be read") {
        b.pay();
        b.end(b.page, CardFact::Kind::ended);
        CHECK(b.ticket().count == 1);
    }
    SUBCASE("the account is deleted") {
        b.pay();
        b.send(SetAccount{.account = 1, .state = AccountState::deleted});
        b.save();
    }
    CHECK(b.saved().by_account.empty());
    CHECK(b.saved().retired.contains(b.page.key));
    CHECK(b.gala().card_consents.empty());
    CHECK(b.cards().checkouts.empty());
}

// A ticket gives the limit 400.
struct ApprovingSale : OnlineSale {
    ApprovingSale() { approve(true); }
    void approve(bool is_on) {
        accept(EditSale{
            .sale_id = id, .guest_limit_units = money(400).units, .tickets_approve = is_on});
    }
    CardFact buy(const std::string& buyer = "#1") {
        CardFact page = hold(buyer, 1);
        end(page, CardFact::Kind::paid);
        return page;
    }
    void check_in(bool is_here) {
        accept(ChangeGuests{id, {{.account = 1, .is_checked_in = is_here}}});
    }
};

TEST_CASE("ticket limit: it yields to higher limits, to an entry's limit and to a suspension") {
    ApprovingSale b;
    b.approve(false);
    b.buy();
    CHECK(b.limit() == 0);
    b.approve(true);
    CHECK(b.limit() == 400);
    CHECK_FALSE(is_approved(b.gala(), b.book.accounts(), 1));
    b.save_card(1);
    b.consent(300);
    CHECK(b.limit() == 500);
    b.send(SetAccount{.account = 1, .limit_units = money(900).units});
    CHECK(b.limit() == 900);
    b.accept(ChangeGuests{b.id, {{.account = 1, .limit_units = money(20).units}}});
    CHECK(b.limit() == 20);
    b.send(SetAccount{.account = 1, .state = AccountState::suspended});
    CHECK_FALSE(left_of_limit(&b.gala(), b.book.accounts(), 1, 0));
}

TEST_CASE("ticket limit: it lasts only while the ticket is paid, even after the check-in") {
    ApprovingSale b;
    b.accept(PlaceOrder{b.id, "#1", 1});
    b.check_in(true);
    CHECK(b.limit() == 0);
    b.accept(b.cash(50));
    b.give(100);
    CHECK(b.limit() == 400);
    RecordPayment back = b.cash(-50);
    SUBCASE("refunded") {
        b.accept(back);
    }
    SUBCASE("refunded with a discount") {
        back.reduces_price = true;
        back.reduces = {ReducedLine::Of::free_line, 1};
        b.accept(back);
    }
    SUBCASE("undone") {
        back.is_undo = true;
        b.accept(back);
    }
    SUBCASE("voided") {
        b.accept(VoidOrder{b.id, "", 1, 1});
    }
    SUBCASE("the setting is turned off") {
        b.approve(false);
    }
    CHECK(b.limit() == 0);
}

TEST_CASE("ticket limit: a chargeback ends it until the house wins, and an inquiry does not") {
    ApprovingSale b;
    CardFact dispute{b.id, CardFact::Kind::dispute, "", "dp", b.buy().payment, money(50).units};
    dispute.is_inquiry = true;
    b.accept(dispute);
    CHECK(b.limit() == 400);
    dispute.is_inquiry = false;
    b.accept(dispute);
    CHECK(b.limit() == 0);
    dispute.status = CardCase::Status::failed;
    b.accept(dispute);
    CHECK(b.limit() == 400);
}

TEST_CASE("ticket limit: a free ticket gives it only during the check-in") {
    ApprovingSale b;
    b.accept(
        SetItem{.sale_id = b.id, .name = "Child", .price = 0, .admits = true, .is_free = true});
    b.accept(PlaceOrder{b.id, "#1", 2}, "#1");
    CHECK(b.limit() == 0);
    b.check_in(true);
    CHECK(b.limit() == 400);
    b.check_in(false);
    CHECK(b.limit() == 0);
}

TEST_CASE("ticket limit: a merge passes it on, but not into an entry's limit") {
    ApprovingSale b;
    b.buy("#2");
    std::int64_t expected = 400;
    SUBCASE("in the book") {}
    SUBCASE("with an entry's limit") {
        expected = 20;
        b.accept(ChangeGuests{b.id, {{.account = 1, .limit_units = money(20).units}}});
    }
    SUBCASE("in the archive") {
        b.done(steer(b.id, SaleStep::close));
        b.now_us += 86'400 * second_us * 60;
        b.apply({.action = RequireAccounts{}});
        REQUIRE(b.gala().has_archived_ledger());
    }
    CHECK(b.code({.action = MergeAccounts{2, 1}}) == OutcomeCode::accounts_changed);
    CHECK(b.limit() == expected);
    check_snapshot(b.book);
}

}  // namespace
}  // namespace gavel::auction
