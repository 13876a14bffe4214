#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/cards/stripe.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

using FactKind = CardFact::Kind;
using CaseStatus = CardCase::Status;
using Amounts = std::vector<std::int64_t>;
using Texts = std::vector<std::string>;

// A sale in which ann owes 100. The invariants are checked after each command.
struct CardBook : SaleBook {
    explicit CardBook(std::uint8_t format = format_version) {
        rules_version = format;
        id = sale();
        accept(AddInvoiceLine{id, "ann", LineKind::charge, money(100)});
    }

    OutcomeCode send(Action action) {
        const OutcomeCode result = code({.action = std::move(action)});
        check_cards(cards(), sale_at(id));
        check_snapshot(book);
        return result;
    }
    void accept(Action action) { REQUIRE(send(std::move(action)) == OutcomeCode::accepted); }

    StartCheckout start(std::int64_t balance) const {
        return {id, "ann", money(balance).units, "/"};
    }
    // Returns the key of the checkout, whose session is cs_1.
    std::string open_page() {
        accept(start(100));
        std::string key = cards().checkouts.begin()->first;
        accept(CardFact{.sale_id = id, .key = key, .id = "cs_1", .text = "https://pay.example"});
        return key;
    }
    CardFact paid(const std::string& key, std::int64_t time_us = 0) const {
        return {id, FactKind::paid, key, "cs_1", "pi_1", money(100).units, {}, "", time_us};
    }
    void pay_by_card() { accept(paid(open_page())); }
    RecordPayment by_hand(std::int64_t amount, std::string provider_id = "") const {
        return {.sale_id = id,
                .party = "ann",
                .units = money(1).units * amount,
                .provider_id = std::move(provider_id)};
    }
    RefundCard refund(std::int64_t amount) const { return {id, "ann", money(amount).units, ""}; }
    // About the newest refund, of 40.
    CardFact refunded(CaseStatus status) const {
        return {id, FactKind::refund, last_case().key, "re_1", "pi_1", money(40).units, status};
    }
    CardFact disputed(CaseStatus status, bool is_inquiry = false) const {
        CardFact fact{id, FactKind::dispute, "", "dp_1", "pi_1", money(100).units, status};
        fact.is_inquiry = is_inquiry;
        return fact;
    }

    const CardTable& cards() const { return book.billing().cards(); }
    const CardCase& last_case() const { return cards().cases_of(id).back(); }
    const Party& ann() const { return sale_at(id).ledger.party(PartyId::of("ann")); }
    std::int64_t unix_us() const { return book.public_clock().at(now_us); }
    Amounts amounts() const {
        Amounts all;
        for (const Payment& payment : ann().payments) all.push_back(payment.units / money(1).units);
        return all;
    }
    // The queued messages about refunds and disputes, like "refund_recorded 40 re_1".
    Texts announced() const {
        Texts all;
        for (const auto& queued : book.messages().all()) {
            if (queued.kind < Notice::Kind::refund_recorded ||
                queued.kind == Notice::Kind::payment_received) {
                continue;
            }
            const std::int64_t amount = queued.invoices.at(0).units / money(1).units;
            all.push_back(std::string(to_string(queued.kind)) + ' ' + std::to_string(amount));
            if (!queued.provider_id.empty()) all.back() += ' ' + queued.provider_id;
        }
        return all;
    }

    SaleId id = 0;
};

TEST_CASE("cards: one checkout serves one balance, and its payment counts once") {
    CardBook b;
    CHECK(b.send(b.start(99)) == OutcomeCode::changed);
    const std::string key = b.open_page();
    b.accept(b.start(100));
    CHECK(b.cards().checkouts.size() == 1);
    b.accept(b.paid(key));
    CHECK(b.send(b.paid(key)) == OutcomeCode::ignored);
    CHECK(b.amounts() == Amounts{100});
    CHECK(b.cards().is_test("pi_1"));
}

TEST_CASE("cards: a buyer has a limited number of open pages") {
    CardBook b;
    std::int64_t balance = 100;
    for (std::size_t pages = 0; pages < limits::max_checkouts_of_buyer; ++pages) {
        b.accept(b.start(balance--));
        b.accept(b.by_hand(1));
    }
    CHECK(b.send(b.start(balance)) == OutcomeCode::too_many_checkouts);
}

TEST_CASE("cards: a provider's id names one amount") {
    CardBook b;
    b.pay_by_card();
    b.accept(b.by_hand(100, "pi_1"));
    CHECK(b.send(b.by_hand(99, "pi_1")) == OutcomeCode::provider_id_taken);
    CHECK(b.amounts() == Amounts{100});
}

TEST_CASE("cards: a payment whose id the desk has given to another amount waits for the desk") {
    CardBook b;
    const std::string key = b.open_page();
    b.accept(b.by_hand(10, "pi_1"));
    b.accept(b.paid(key));
    CHECK(b.cards().has_mismatch(b.id, Person::only_named("ann")));
    CHECK(b.cards().refundable_units("pi_1") == 0);
    b.accept(b.by_hand(-10));
    b.accept(b.by_hand(100, b.last_case().payment));
    CHECK(!b.cards().has_mismatch(b.id, Person::only_named("ann")));
    CHECK(b.amounts() == Amounts{10, -10, 100});
}

TEST_CASE("cards: a payment has the time of its charge, within the life of its page") {
    CardBook b;
    const std::string key = b.open_page();
    const std::int64_t opened_us = b.unix_us();
    b.now_us += 100 * second_us;
    b.accept(b.by_hand(30));
    b.now_us += 100 * second_us;
    SUBCASE("before the cash") {
        b.accept(b.paid(key, opened_us + second_us));
        CHECK(b.amounts() == Amounts{100, 30});
        CHECK(b.ann().payments.front().time_us == opened_us + second_us);
    }
    SUBCASE("the provider's clock is behind") {
        b.accept(b.paid(key, 1));
        CHECK(b.ann().payments.front().time_us == opened_us);
    }
    SUBCASE("the provider's clock is ahead") {
        b.accept(b.paid(key, b.unix_us() + second_us));
        CHECK(b.ann().payments.back().time_us == b.unix_us());
    }
}

TEST_CASE("cards: a pending refund reserves its amount") {
    CardBook b;
    CHECK(b.send(b.refund(1)) == OutcomeCode::above_refundable);
    b.pay_by_card();
    b.accept(b.refund(40));
    CHECK(b.send(b.refund(61)) == OutcomeCode::above_refundable);
    CHECK(b.send(b.by_hand(-61)) == OutcomeCode::above_paid);
    b.accept(b.refunded(CaseStatus::done));
    CHECK(b.send(b.refunded(CaseStatus::open)) == OutcomeCode::ignored);
    b.accept(b.refunded(CaseStatus::failed));
    CHECK(b.amounts() == Amounts{100, -40, 40});
}

TEST_CASE("cards: a pending refund reserves its line") {
    CardBook b;
    b.pay_by_card();
    b.accept(AddInvoiceLine{b.id, "ann", LineKind::shipping, money(50)});
    b.accept(b.by_hand(50));
    RefundCard to_card = b.refund(40);
    RecordPayment in_cash = b.by_hand(-40);
    to_card.reduces_price = in_cash.reduces_price = true;
    to_card.reduces = in_cash.reduces = {ReducedLine::Of::free_line, 2};
    b.accept(to_card);
    CHECK(b.send(to_card) == OutcomeCode::above_line);
    CHECK(b.send(in_cash) == OutcomeCode::above_line);

    b.accept(GiveUpRefund{b.id, "ann", b.last_case().name()});
    b.accept(in_cash);
    b.accept(b.refunded(CaseStatus::done));
    CHECK((balance_of(b.sale_at(b.id), b.ann()) == money(40).units));
}

TEST_CASE("cards: a restore sends no refund again, but records one that the provider has") {
    CardBook b;
    b.pay_by_card();
    b.accept(b.refund(40));
    b.accept(BeginGeneration{"0123456789ab"});
    CHECK(!b.last_case().is_pending_refund());
    b.accept(b.refunded(CaseStatus::done));
    CHECK(b.amounts() == Amounts{100, -40});
}

TEST_CASE("cards: a refund that was given up frees its amount, and is recorded if it appears") {
    CardBook b;
    b.pay_by_card();
    b.accept(b.refund(40));
    SUBCASE("the provider has not answered") {}
    SUBCASE("it is pending at the provider") {
        b.accept(b.refunded(CaseStatus::open));
    }
    const GiveUpRefund wish{b.id, "ann", b.last_case().name()};
    CHECK(b.send(GiveUpRefund{b.id, "bob", wish.refund}) == OutcomeCode::changed);
    b.accept(wish);
    b.accept(b.by_hand(-100));
    b.accept(b.refunded(CaseStatus::done));
    CHECK(b.amounts() == Amounts{100, -100, -40});
    CHECK(b.send(wish) == OutcomeCode::changed);
}

TEST_CASE("cards: a refund keeps its marks until the provider has it") {
    CardBook b;
    b.pay_by_card();
    b.accept(b.refund(40));
    const auto marks = b.last_case().marks;
    REQUIRE(marks.has_value());
    CardFact refusal = b.refunded(CaseStatus::open);
    refusal.id = "";
    refusal.text = "api_key_expired";
    b.accept(refusal);
    CHECK(b.last_case().marks == marks);
    b.accept(b.refunded(CaseStatus::open));
    CHECK_FALSE(b.last_case().marks.has_value());
}

TEST_CASE("cards: an inquiry leaves the payment refundable until it becomes a chargeback") {
    CardBook b;
    b.pay_by_card();
    b.accept(b.disputed(CaseStatus::open, true));
    CHECK(b.cards().refundable_units("pi_1") == money(100).units);
    b.accept(b.disputed(CaseStatus::failed, true));
    b.accept(b.disputed(CaseStatus::open));
    CHECK(b.send(b.refund(1)) == OutcomeCode::above_refundable);
    b.accept(b.disputed(CaseStatus::done));
    CHECK(b.amounts() == Amounts{100, -100});
    CHECK(b.announced() == Texts{"dispute_opened 100 dp_1", "dispute_won 100 dp_1",
                                 "dispute_opened 100 dp_1", "dispute_lost 100 dp_1"});
}

TEST_CASE("cards: a dispute in another currency changes no balance") {
    CardBook b;
    b.pay_by_card();
    CardFact lost = b.disputed(CaseStatus::done);
    lost.currency = currency_named("JPY");
    lost.units = money(18'000).units;
    b.accept(lost);
    CHECK(b.amounts() == Amounts{100});
    CHECK(b.cards().refundable_units("pi_1") == 0);

    b.accept(b.by_hand(-90, "dp_1"));
    lost.status = CaseStatus::failed;
    b.accept(lost);
    CHECK(b.amounts() == Amounts{100, -90, 90});
    CHECK(b.announced() == Texts{"dispute_lost 100 dp_1", "dispute_won 100 dp_1"});
}

TEST_CASE("cards: a refund is announced once when it is recorded, and again if it then fails") {
    CardBook b;
    b.pay_by_card();
    CardFact fact{b.id, FactKind::refund, "", "re_1", "pi_1", money(40).units};
    SUBCASE("made in Gavel") {
        b.accept(b.refund(40));
        fact = b.refunded(CaseStatus::open);
    }
    SUBCASE("made at the provider") {}
    fact.currency = currency_named("GBP");
    b.accept(fact);
    CHECK(b.announced().empty());
    fact.status = CaseStatus::done;
    b.accept(fact);
    b.accept(b.by_hand(-40, "re_1"));
    fact.status = CaseStatus::failed;
    b.accept(fact);
    CHECK(b.announced() == Texts{"refund_recorded 40 re_1", "refund_reversed 40 re_1"});
}

TEST_CASE("cards: refunds and disputes are announced only from format 30 on") {
    CardBook b(29);
    b.pay_by_card();
    b.accept(b.by_hand(-10));
    b.accept(b.disputed(CaseStatus::open));
    b.rules_version = format_version;
    b.accept(b.by_hand(-20, "re_1"));
    CHECK(b.announced() == Texts{"refund_recorded 20 re_1"});
}

TEST_CASE("cards: a page that the provider does not know makes room, and can still be paid") {
    CardBook b;
    const std::string key = b.open_page();
    b.accept(CardFact{b.id, FactKind::unknown, key, "cs_1"});
    CHECK(b.cards().checkout_for(b.start(100)) == nullptr);
    b.accept(b.start(100));
    b.accept(b.paid(key));
    CHECK(b.amounts() == Amounts{100});
}

TEST_CASE("cards: after a restore a buyer waits for the search, and for a page that it finds") {
    CardBook b;
    CardFact found{b.id, FactKind::found, "cs_1", "cs_1", "pi_1", money(100).units};
    found.currency = currency_named("GBP");
    found.party = "ann";
    CHECK(b.send(found) == OutcomeCode::ignored);
    b.accept(BeginGeneration{"0123456789ab"});
    CHECK(b.cards().may_have_lost_page(b.id, Person::only_named("bob")));
    b.accept(found);
    b.accept(CardFact{.kind = FactKind::searched});
    CHECK(!b.cards().may_have_lost_page(b.id, Person::only_named("bob")));
    CHECK(b.cards().may_have_lost_page(b.id, Person::only_named("ann")));
    b.accept(b.paid("cs_1"));
    CHECK(b.amounts() == Amounts{100});
    CHECK(!b.cards().may_have_lost_page(b.id, Person::only_named("ann")));
}

TEST_CASE("cards: the payment of a lost buyer is entered with its own amount and time") {
    CardBook b;
    b.accept(BeginGeneration{"0123456789ab"});
    CardFact fact{0, FactKind::found, "cs_1", "cs_1", "pi_1", money(100).units};
    fact.currency = currency_named("GBP");
    b.accept(fact);
    const std::int64_t charged_us = b.unix_us();
    fact.kind = FactKind::paid;
    b.accept(fact);
    b.now_us += 100 * second_us;
    CHECK(b.send(b.by_hand(10, "pi_1")) == OutcomeCode::provider_id_taken);
    b.accept(b.by_hand(100, "pi_1"));
    CHECK(b.ann().payments.back().time_us == charged_us);
}

TEST_CASE("cards: entries of format 21 store nothing new") {
    CardBook b(21);
    b.accept(BeginGeneration{"0123456789ab"});
    b.pay_by_card();
    b.accept(b.refund(40));
    b.accept(b.refunded(CaseStatus::done));
    CHECK(b.amounts() == Amounts{100, -40});
    CHECK(!b.cards().is_test("pi_1"));
    CHECK(!b.cards().unsearched);
    CHECK(first_rules_version(CardFact{.kind = FactKind::searched}) == 22);
}

TEST_CASE("cards: an intention ends once its page could not last 30 minutes") {
    const auto open = [](const WebRequest&, const std::stop_token&) {
        return WebResponse{.status = 200, .body = R"({"id":"cs_1","url":"https://pay.example"})"};
    };
    const StripeSettings settings{.call = open};
    const auto kind_at = [&settings](std::int64_t age_minutes) {
        Stripe stripe(settings, {});
        stripe.follow({{1, "ann", money(1).units, "/"}, {"EUR"}, "Gala"}, {}, false,
                      age_minutes * 60);
        return stripe.take_report().facts.at(0).kind;
    };
    CHECK(kind_at(25) == FactKind::opened);
    CHECK(kind_at(26) == FactKind::ended);
}

TEST_CASE("cards: a page opens whatever becomes of the address, and no key has two bodies") {
    std::map<std::string, std::string> bodies;
    const auto open = [&bodies](const WebRequest& request, const std::stop_token&) {
        const std::string key(request.headers.find("Idempotency-Key").value_or(""));
        CHECK(bodies.try_emplace(key, request.body).first->second == request.body);
        if (request.body.ends_with("&customer_email=ann%40typo")) {
            return WebResponse{.status = 400, .body = R"({"error":{"message":"ann@typo"}})"};
        }
        return WebResponse{.status = 200, .body = R"({"id":"cs_1","url":"https://pay.example"})"};
    };
    const StripeSettings settings{.call = open};
    for (const char* email : {"ann@typo", "ann@a.example", "ann@b.example", "", "ann@a.example"}) {
        Stripe stripe(settings, {});
        stripe.follow({{1, "#1", money(1).units, "/"}, {"EUR"}, "Gala"}, {}, false, 0, email);
        const Stripe::Report report = stripe.take_report();
        CHECK(report.facts.at(0).kind == FactKind::opened);
        CHECK(report.calls.at(0).message.empty());
    }
    CHECK(bodies.size() == 4);
}

}  // namespace
}  // namespace gavel::auction
