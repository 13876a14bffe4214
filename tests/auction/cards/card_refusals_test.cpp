#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "services/auction/book/billing/cards/charges.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/cards/stripe.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

// The accounts 1 to 3 each have a card, agreed to 300 at `agreed_us`, and owe 100. One request has
// begun to charge them all.
struct ChargedBatch : SaleBook {
    explicit ChargedBatch(std::uint8_t format = format_version) {
        rules_version = format;
        SaleDetails details = evening();
        details.card_limit_units = money(500).units;
        id = sale(details);
        send(CreateAccounts{3, {Role::bidder, 0}});
        agreed_us = book.public_clock().at(now_us);
        ChargeCards all{id};
        for (AccountNumber account = 1; account <= 3; ++account) {
            send(SaveCard{account, "/"});
            send(CardFact{.kind = CardFact::Kind::saved, .key = key_of(account)});
            send(ConsentToCharges{id, account, money(300).units});
            send(AddInvoiceLine{id, name_of_account(account), LineKind::charge, money(100)});
            all.charges.push_back({account, money(100).units});
        }
        now_us += 100 * second_us;
        send(all);
    }

    void send(Action action) {
        apply({.action = std::move(action)});
        check_cards(book.billing().cards(), sale_at(id));
        check_snapshot(book);
    }
    std::string key_of(AccountNumber account) const {
        for (const auto& [key, checkout] : book.billing().cards().checkouts) {
            if (checkout.start.party == name_of_account(account)) return key;
        }
        return "";
    }
    void end_first(const char* reason, std::optional<CardState> state = {}) {
        send(CardFact{.sale_id = id,
                      .kind = CardFact::Kind::ended,
                      .key = key_of(1),
                      .text = reason,
                      .card_state = state});
    }
    void check_first(CardState state) {
        send(CardFact{.kind = CardFact::Kind::checked,
                      .key = charge(1).card,
                      .party = "#1",
                      .card_state = state});
    }
    const CardCharge& charge(AccountNumber account) const {
        return sale_at(id).ledger.party({account}).charges.back();
    }
    bool first_has_limit() const { return has_card_limit(sale_at(id), book.accounts(), 1); }

    SaleId id = 0;
    std::int64_t agreed_us = 0;
};

StripeCause cause_at(const char* name, int status, const std::string& error) {
    const auto reply = [&](const WebRequest&, const std::stop_token&) {
        return WebResponse{.status = status, .body = R"({"error":{)" + error + "}}"};
    };
    const StripeSettings settings{.call = reply};
    StripeCalls calls(settings, {});
    calls.send({name, "POST", "/", true});
    return calls.last().cause;
}

TEST_CASE("refusals: the error decides the cause, and an unknown one is the house's") {
    const char* const confirm = "paymentIntents.confirm";
    CHECK(cause_at(confirm, 402, R"("type":"card_error")") == StripeCause::card);
    CHECK(cause_at(confirm, 402, R"("code":"testmode_charges_only")") == StripeCause::account);
    CHECK(cause_at(confirm, 400, R"("code":"resource_missing")") == StripeCause::missing);
    CHECK(cause_at("refunds.create", 400, "") == StripeCause::account);
    CHECK(cause_at("refunds.create", 400, R"("param":"amount")") == StripeCause::amount);
    CHECK(cause_at("refunds.create", 400, R"("code":"charge_disputed")") == StripeCause::object);
    CHECK(cause_at("sessions.expire", 400, "") == StripeCause::object);
}

TEST_CASE("refusals: from format 28, one of the house stops the charges that have not begun") {
    for (const int format : {27, 28}) {
        ChargedBatch b(static_cast<std::uint8_t>(format));
        b.send(CardFact{b.id, CardFact::Kind::opened, b.key_of(2), "pi_2"});
        b.end_first(charge_reason::card_refused);
        CHECK(b.charge(2).is_undecided());
        CHECK(b.charge(3).reason == (format == 27 ? "" : charge_reason::card_refused));
        CHECK(b.first_has_limit());
    }
}

TEST_CASE("refusals: an unknown card stops a batch only if it was known before") {
    for (const bool was_known : {false, true}) {
        ChargedBatch b;
        if (!was_known) b.check_first(CardState::unknown);
        b.end_first(charge_reason::card_unknown, CardState::unknown);
        CHECK(b.charge(3).is_undecided() != was_known);
    }
}

TEST_CASE("refusals: an unknown card gives its limit again, but a blocked one never does") {
    for (const CardState state : {CardState::unknown, CardState::blocked}) {
        ChargedBatch b;
        b.end_first("", state);
        CHECK_FALSE(b.first_has_limit());
        b.check_first(CardState::usable);
        CHECK(b.first_has_limit() == (state == CardState::unknown));
    }
}

TEST_CASE("refusals: a card expires when its month has ended in every time zone") {
    constexpr std::int64_t noon_us = 1'893'499'200LL * 1'000'000;  // of 1 January 2030, in UTC
    CHECK(state_by_date("2029-12", card_month(noon_us - 1)) == CardState::usable);
    CHECK(state_by_date("2029-12", card_month(noon_us)) == CardState::expired);
}

TEST_CASE("charges: from format 28, a charge keeps the total and the time of its consent") {
    ChargedBatch b;
    b.send(RemoveCard{1});
    CHECK(b.charge(1).consent_units == money(300).units);
    CHECK(b.charge(1).consent_us == b.agreed_us);
    const ChargedBatch older(27);
    CHECK(older.charge(1).consent_units == 0);
    CHECK(older.sale_at(older.id).card_consents.at(1).time_us == 0);
}

}  // namespace
}  // namespace gavel::auction
