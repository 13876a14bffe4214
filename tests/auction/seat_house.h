#pragma once

#include <doctest/doctest.h>

#include <cstdint>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "common/http/url.h"
#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/invariants/invariants.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/cards/stripe.h"
#include "services/auction/cards/stripe_objects.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {

// The marks as they come back from Stripe, whose limits they must keep.
inline SessionMarks through_stripe(const SessionMarks& marks) {
    nlohmann::json object;
    std::istringstream form(marks_form(marks));
    for (std::string pair; std::getline(form, pair, '&');) {
        const std::string name = percent_decode(pair.substr(0, pair.find('=')));
        const std::string key = name.substr(name.find('[') + 1, name.size() - name.find('[') - 2);
        const std::string value = percent_decode(pair.substr(pair.find('=') + 1));
        REQUIRE((key.size() <= 40 && value.size() <= 500));
        object["metadata"][key] = value;
    }
    REQUIRE(object["metadata"].size() <= 50);
    return marks_in(object);
}

// Each house begins as the same backup: an open sale with three seats at 50, the guests 1 and 2,
// and the clerk 3. The invariants are checked after each command.
struct SeatHouse : SaleBook {
    explicit SeatHouse(std::uint8_t format = format_version) {
        rules_version = format;
        id = sale();
        done(steer(id, SaleStep::open));
        add_guest();
        add_guest();
        apply({.action = CreateAccounts{1, {Role::clerk, any_amount}}});
        add_item("Seat");
    }

    OutcomeCode send(Action action, const std::string& caller = "#0") {
        now_us += second_us;
        const OutcomeCode result = code({.caller = caller, .action = std::move(action)});
        check_cards(cards(), sale_at(id));
        check_ledger(book, sale_at(id));
        check_snapshot(book);
        return result;
    }
    void accept(Action action, const std::string& caller = "#0") {
        REQUIRE(send(std::move(action), caller) == OutcomeCode::accepted);
    }
    void add_guest() { apply({.action = CreateAccounts{1, {Role::bidder, any_amount}}}); }
    void add_item(const std::string& name) {
        accept(SetItem{.sale_id = id, .name = name, .price = money(50).units, .stock = 3});
    }
    void hold(const std::string& buyer, std::int64_t quantity, ItemId item = 1) {
        PlaceOrder order{id, buyer, item, quantity};
        order.return_url = "/";
        accept(order, buyer);
    }
    // Returns the id of the payment.
    std::string pay_page() {
        const auto [key, page] = *cards().checkouts.begin();
        CardFact fact{id, CardFact::Kind::opened, key, "cs_" + key, "pi_" + key};
        fact.units = page.start.balance_units;
        fact.text = "https://pay.example";
        accept(fact);
        fact.kind = CardFact::Kind::paid;
        accept(fact);
        CardFact found{0, CardFact::Kind::found, fact.id, fact.id, fact.payment, fact.units};
        found.currency = page.currency;
        found.time_us = page.time_us;
        at_stripe.push_back(
            {found, through_stripe(marks_of(key, page, book, "log")), page.time_us});
        return fact.payment;
    }
    std::string buy(const std::string& buyer, std::int64_t quantity, ItemId item = 1) {
        hold(buyer, quantity, item);
        return pay_page();
    }
    std::string pay_bill(const std::string& buyer) {
        accept(StartCheckout{id, buyer, money(balance(buyer)).units, "/"});
        return pay_page();
    }
    void refund(const std::string& buyer, std::int64_t whole, ReducedLine line = {}) {
        accept(RefundCard{id, buyer, money(whole).units, "", line.names_line(), line});
        const CardCase made = cards().cases_of(id).back();
        CardFact fact{id,         CardFact::Kind::refund, made.key, "re_" + made.key, made.payment,
                      made.units, CardCase::Status::done};
        fact.currency = sale_at(id).details.currency;
        accept(fact);
        fact.marks = through_stripe({.bill = made.marks}).bill;
        at_stripe.push_back({fact, {}});
    }
    void restore(const char* generation = "0123456789ab") {
        now_us += 1'000 * second_us;
        accept(BeginGeneration{generation});
    }
    // Searches twice, as after a change of leader.
    void find_all_of(const SeatHouse& lost) {
        for (int round = 0; round < 2; ++round) {
            for (const auto& [listed, marks, paid_us] : lost.at_stripe) {
                const auto facts = claim_listed(listed, marks, paid_us, book, "log");
                for (auto fact = facts.rbegin(); fact != facts.rend(); ++fact) send(*fact);
            }
        }
    }

    const CardTable& cards() const { return book.billing().cards(); }
    const Item& seats(ItemId item = 1) const { return sale_at(id).items.at(item); }
    FoundLine::State first_state() const { return cards().found.at(0).lines.at(0).state; }
    std::int64_t balance(const std::string& buyer) const {
        const Units units = balance_of(sale_at(id), sale_at(id).ledger.party(PartyId::of(buyer)));
        return static_cast<std::int64_t>(units / money(1).units);
    }

    SaleId id = 0;
    std::vector<Stripe::Listed> at_stripe;
};

}  // namespace gavel::auction
