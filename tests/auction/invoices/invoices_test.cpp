#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t penny = Money::units_per_whole / 100;

std::int64_t pence(Units units) {
    REQUIRE(static_cast<std::int64_t>(units % penny) == 0);
    return static_cast<std::int64_t>(units / penny);
}

// A sale with house_fees(), in which ann has won lots at 1,250.00 and 33.33. The first is cy's.
struct Evening : SaleBook {
    explicit Evening(std::uint8_t format = format_version) {
        rules_version = format;
        begin(false);
    }

    void begin(bool is_rehearsal) {
        SaleDetails details = evening(now_us);
        details.fees = house_fees();
        details.is_rehearsal = is_rehearsal;
        id = sale(details);
        done(steer(id, SaleStep::open));
        first = sell("ann", 125'000, "cy");
        second = sell("ann", 3'333);
    }
    AuctionId sell(const std::string& buyer, std::int64_t price_pence, std::string seller = "") {
        AuctionRules rules = proxy_rules();
        rules.seller = std::move(seller);
        const AuctionId lot = done(lot_of(id, "", rules));
        Command command = award(lot, buyer, 1);
        std::get<CorrectAuction>(command.action).price = Money{price_pence * penny};
        done(command);
        return lot;
    }

    Command line(LineKind kind, std::int64_t amount, Percent tax = 0) const {
        return {.action = AddInvoiceLine{id, "ann", kind, Money{amount * penny}, tax}};
    }
    Command pay(std::int64_t amount, const std::string& party = "ann") const {
        return {.action =
                    RecordPayment{id, party, amount * penny, PaymentMethod::cash, party == "cy"}};
    }
    Command issue(std::string party = "") const {
        return {.action = IssueInvoices{id, std::move(party)}};
    }
    Command change(Fees fees) const {
        return {.action = EditSale{.sale_id = id, .fees = std::move(fees)}};
    }

    const Party& party(const char* name = "ann") const {
        return sale_at(id).ledger.party(PartyId::of(name));
    }
    Charges position(const char* name = "ann") const {
        return position_of(sale_at(id), party(name));
    }
    std::int64_t balance(const char* name = "ann") const {
        return pence(balance_of(sale_at(id), party(name)));
    }

    SaleId id = 0;
    AuctionId first = 0;
    AuctionId second = 0;
};

TEST_CASE("invoices: an invoice, a part payment and a credit note are right to the penny") {
    Evening e;
    e.done(e.line(LineKind::donation, 2'500));
    CHECK(pence(e.position().sum_of(LineKind::premium)) == 23'750 + 667);
    CHECK(pence(e.position().tax()) == 4'883);
    CHECK(pence(e.position().total()) == 160'133);
    e.done(e.issue());
    const Document invoice = e.party().documents.at(0);
    e.done(e.pay(100'000));
    CHECK(e.balance() == 60'133);

    e.done(void_result(e.second));
    e.done(e.issue("ann"));
    CHECK(e.party().documents.at(0) == invoice);
    CHECK(pence(e.party().documents.at(1).charges.total()) == -4'133);
    CHECK(pence(e.position().total()) == 156'000);
    CHECK(e.balance() == 56'000);
    e.check_proofs();
}

TEST_CASE("invoices: a consignor gets the price without commission, lot fee and their tax") {
    Evening e;
    const Proceeds proceeds = proceeds_of(e.sale_at(e.id), e.party("cy"));
    CHECK(pence(proceeds.commission) == 12'700);
    CHECK(pence(proceeds.tax) == 2'540);
    CHECK(pence(proceeds.total()) == 109'760);
    CHECK(e.code(e.pay(109'761, "cy")) == OutcomeCode::above_balance);

    e.done({.action = SetPartyTerms{e.id, "cy", {}, Tiers{{0, hundred_percent}}}});
    CHECK(pence(proceeds_of(e.sale_at(e.id), e.party("cy")).total()) == -25'240);
    CHECK(e.code(e.pay(-25'241, "cy")) == OutcomeCode::above_paid);
    e.done(e.pay(-25'240, "cy"));
    CHECK(report_of(e.sale_at(e.id)).open_balances.size() == 1);  // ann's
}

TEST_CASE("invoices: halves round away from zero, to the currency's minor unit") {
    constexpr std::int64_t yen = Money::units_per_whole;
    const std::int64_t premium = fee_on(1'005 * yen, {{0, 10'000}}, yen);
    CHECK(premium == 101 * yen);
    const Charges charges = with_tax(
        {{LineKind::hammer, 1, 1'005 * yen, 10'000}, {LineKind::premium, 1, premium, 10'000}}, yen);
    CHECK(static_cast<std::int64_t>(charges.tax()) == 111 * yen);
    CHECK(static_cast<std::int64_t>(charges.total()) == 1'217 * yen);
    CHECK(pence(tax_on(-5 * penny, 10'000, penny)) == -1);
    CHECK(pence(tax_on(-4 * penny, 10'000, penny)) == 0);
}

TEST_CASE("invoices: a lot has its own tax rate, and an exempt buyer pays none") {
    Evening e;
    const AuctionId lot = e.done(lot_of(e.id));
    e.done({.action = EditAuction{.auction_id = lot, .hammer_tax = 5'000}});
    e.done(award(lot, "bob", 100));
    CHECK(e.balance("bob") == 10'000 + 500 + 2'000 + 400);
    e.done({.action = SetPartyTerms{e.id, "BOB", true}});
    CHECK(e.balance("bob") == 12'000);
}

TEST_CASE("invoices: the house's numbers have no gaps, across sales and rehearsals") {
    Evening e;
    e.sell("bob", 1'000);
    CHECK(e.apply(e.issue()).outcome.affected == 2);
    CHECK(e.apply(e.issue()).outcome.affected == 0);
    CHECK(e.party("bob").documents.at(0).number == 2);
    e.begin(true);
    e.done(e.issue());
    CHECK(e.party().documents.at(0).number == 1);
    e.done(steer(e.id, SaleStep::discard));
    e.begin(false);
    e.book = AuctionBook::deserialize(e.book.serialize());
    e.done(e.issue());
    CHECK(e.party().documents.at(0).number == 3);
}

TEST_CASE("invoices: a wrong amount changes nothing") {
    Evening e;
    e.done(e.pay(1'000));
    const Ledger before = e.sale_at(e.id).ledger;
    CHECK(e.code(e.pay(e.balance() + 1)) == OutcomeCode::above_balance);
    CHECK(e.code(e.pay(-1'001)) == OutcomeCode::above_paid);
    CHECK(e.code(e.line(LineKind::discount, 157'634)) == OutcomeCode::above_total);
    CHECK(e.code({.action = RecordPayment{e.id, "ann", penny / 2}}) == OutcomeCode::too_fine);
    CHECK(e.code({.action = RemoveInvoiceLine{e.id, "ann", 1}}) == OutcomeCode::no_such_line);
    CHECK(e.sale_at(e.id).ledger == before);
}

TEST_CASE("invoices: lines and payments have a limit") {
    Evening e;
    for (std::size_t i = 0; i < limits::max_free_lines; ++i) e.done(e.line(LineKind::charge, 1));
    CHECK(e.code(e.line(LineKind::charge, 1)) == OutcomeCode::invoice_full);
    for (std::size_t i = 0; i < limits::max_payments; ++i) e.done(e.pay(1));
    CHECK(e.code(e.pay(1)) == OutcomeCode::invoice_full);
}

TEST_CASE("invoices: of two payments on the same reading, the second is refused") {
    Evening e;
    const std::uint64_t read_at = e.book.last_index();
    e.sell("bob", 1'000);
    e.done(if_unchanged(e.pay(500), read_at));
    CHECK(e.code(if_unchanged(e.pay(500), read_at)) == OutcomeCode::changed);
    CHECK(e.party().payments.size() == 1);
}

TEST_CASE("invoices: buyers' fees cannot rise after the first bid, at any price") {
    Evening e;
    Fees fees = house_fees();
    fees.premium = {{0, 16'000}};  // less up to 5,000, and more above
    CHECK(e.code(e.change(fees)) == OutcomeCode::fees_rise);
    fees.premium = {{0, 15'000}};
    fees.commission = {{0, 50'000}};
    e.done(e.change(fees));
    fees.hammer_tax = 1;
    CHECK(e.code(e.change(fees)) == OutcomeCode::fees_rise);
    e.id = e.sale();
    e.done(e.change(fees));
}

TEST_CASE("invoices: a payment stays with its payer when the lot gets another winner") {
    Evening e;
    e.done(e.pay(e.balance()));
    e.done(void_result(e.second));
    e.done(award(e.second, "bob", 20));
    CHECK(e.balance() == -4'133);
    CHECK(e.balance("bob") == 2'480);
    CHECK(e.code({.action = MarkSettlement{{e.second}, true, {}, "ann"}}) ==
          OutcomeCode::other_winner);
    CHECK(e.balance("bob") == 2'480);
}

TEST_CASE("invoices: the mark 'paid' records the lot's share in private, and is reversible") {
    Evening e;
    e.done(e.line(LineKind::shipping, 700));
    const std::string proof = proof_of(e.at(e.second), "log");
    const auto mark = [&e](AuctionId lot, bool paid) {
        CHECK(e.apply({.action = MarkSettlement{{lot}, paid, paid, "ann"}}).events.empty());
        return e.balance();
    };
    CHECK(mark(e.second, true) == 153'500 + 700);
    CHECK(mark(e.second, true) == 153'500 + 700);
    CHECK(proof_of(e.at(e.second), "log") == proof);
    CHECK(mark(e.first, true) == 0);
    CHECK(mark(e.second, false) == 4'133);
    CHECK(e.party().payments.back().method == PaymentMethod::other);
}

TEST_CASE("invoices: the ledger stays whole when its lots leave the book") {
    Evening e;
    e.done(e.issue());
    e.done(e.pay(500));
    e.done(steer(e.id, SaleStep::close));
    const Ledger before = e.sale_at(e.id).ledger;
    e.now_us += std::int64_t{40} * 86'400 * second_us;
    e.apply(expire(1));
    REQUIRE(e.book.find(e.first) == nullptr);
    e.book = AuctionBook::deserialize(e.book.serialize());
    CHECK(e.sale_at(e.id).ledger == before);
    e.done(e.pay(157'133));
    CHECK(e.balance() == 0);
    CHECK(e.code(steer(e.id, SaleStep::discard)) != OutcomeCode::accepted);
}

TEST_CASE("invoices: from format 21 on a discount shrinks with the bill") {
    for (const bool is_old : {true, false}) {
        Evening e(is_old ? 20 : 21);
        e.done(e.line(LineKind::discount, 4'000));
        e.done(void_result(e.first));
        CHECK(e.balance() == 133);
        e.done(e.change({}));
        CHECK(e.balance() == (is_old ? -667 : 0));
        e.done(void_result(e.second));
        CHECK(e.balance() == (is_old ? -4'000 : 0));
    }
}

TEST_CASE("invoices: from format 21 on removed lines are free, and a refund can be undone") {
    for (const bool is_old : {true, false}) {
        Evening e(is_old ? 20 : 21);
        for (std::uint64_t i = 1; i <= limits::max_free_lines; ++i) {
            e.done(e.line(LineKind::donation, 1));
            e.done({.action = RemoveInvoiceLine{e.id, "ann", i}});
        }
        CHECK(e.code(e.line(LineKind::donation, 1)) ==
              (is_old ? OutcomeCode::invoice_full : OutcomeCode::accepted));
        e.done(e.pay(9'000, "cy"));
        e.done(void_result(e.first));
        e.done(e.pay(-9'000, "cy"));
        CHECK(e.code(e.pay(9'000, "cy")) ==
              (is_old ? OutcomeCode::above_balance : OutcomeCode::accepted));
        CHECK(e.code(e.pay(9'000, "cy")) == OutcomeCode::above_balance);
    }
}

TEST_CASE("invoices: from format 21 on the spellings of a name are one party") {
    for (const bool is_old : {true, false}) {
        Evening e(is_old ? 20 : 21);
        for (const char* name : {"Özil", "Weiß", "ΟΔΟΣ", "иван"}) e.sell(name, 1'000);
        e.book = AuctionBook::deserialize(e.book.serialize());
        for (const char* name : {"özil", "WEISS", "οδος", "ИВАН", "Ozil"}) e.sell(name, 1'000);
        CHECK(e.sale_at(e.id).ledger.parties.size() == (is_old ? 11 : 7));
    }
}

TEST_CASE("invoices: a document of format 20 keeps its sale's name, and can be replaced") {
    Evening e(20);
    e.done(e.issue());
    e.book = AuctionBook::deserialize(e.book.serialize());
    Document issued = e.party().documents.at(0);
    issued.sale_name = e.sale_at(e.id).details.name;
    e.rules_version = 21;
    for (const char* name : {"Second", "Third"}) {
        e.done({.action = EditSale{.sale_id = e.id, .name = name}});
    }
    e.done({.action = IssueInvoices{e.id, "ann", Side::buyer, true}});
    CHECK(e.party().documents.at(0) == issued);
    CHECK(e.party().documents.at(2).charges == issued.charges);
    CHECK(e.party().documents.at(2).sale_name == "Third");
}

TEST_CASE("sales: an edit of increments and buy-now price counts, and the proof holds") {
    SaleBook b;
    const SaleId sale = b.sale();
    const AuctionId lot = b.done(lot_of(sale));
    b.done({.action = EditAuction{.auction_id = lot,
                                  .seed = std::string(limits::seed_bytes, 'e'),
                                  .increments = Increments::fixed(money(20)),
                                  .buy_now_price = money(90),
                                  .buy_now_policy = BuyNowPolicy::until_first_bid}});
    b.done(steer(sale, SaleStep::open));
    const AuctionId other = b.done(lot_of(sale));
    b.done({.action = EditAuction{.auction_id = other, .buy_now_price = money(70)}});
    b.pass(60);
    b.done(buy_now(other, "cy"));
    CHECK(result_text(b.at(other)) == "cy 70");
    b.done(bid(lot, "ann", 10));
    CHECK(b.code(bid(lot, "bob", 29)) != OutcomeCode::accepted);
    b.done(bid(lot, "bob", 30));
    b.done(steer(sale, SaleStep::close));
    b.check_proofs();
}

TEST_CASE("invoices: numbers continue above a named one, and never go back") {
    Evening b;
    const auto number_after = [&b](std::uint64_t last) {
        b.done({.action = SkipInvoiceNumbers{last}});
        CHECK(AuctionBook::deserialize(b.book.serialize()).billing() == b.book.billing());
        b.done(b.line(LineKind::charge, 100));
        b.done(b.issue("ann"));
        return b.party().documents.back().number;
    };
    b.done({.action = SkipInvoiceNumbers{5'000}});
    CHECK(number_after(500) == 501);
    CHECK(number_after(7) == 502);
    b.begin(true);
    CHECK(number_after(900) == 1);
    CHECK(b.book.billing().next_number() == 901);
}

}  // namespace
}  // namespace gavel::auction
