#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "services/auction/book/sums/positions.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

// An open sale and five accounts. All commands have the given format.
struct BookOfPersons : SaleBook {
    explicit BookOfPersons(int format) : version(static_cast<std::uint8_t>(format)) {
        run(create_accounts(5, 1'000));
        id = run({.action = CreateSale{evening()}}).sale_id;
        run(steer(id, SaleStep::open));
    }
    Outcome run(Command command) { return apply(under(version, std::move(command))).outcome; }
    OutcomeCode act(Action action) { return run({.action = std::move(action)}).code; }
    void merge(AccountNumber account, AccountNumber into) {
        REQUIRE(act(MergeAccounts{account, into}) == OutcomeCode::accounts_changed);
    }
    // Its consignor is #5.
    AuctionId open_lot() {
        AuctionRules rules;
        rules.seller = "#5";
        return run(lot_of(id, "", rules)).auction_id;
    }
    // #1 wins it for 80, before #2, #3 and #4.
    AuctionId sold_lot() {
        const AuctionId lot = open_lot();
        run(bids(lot, {{"#4", 20}, {"#3", 40}, {"#2", 60}, {"#1", 80}}));
        run(close(lot));
        return lot;
    }
    AddInvoiceLine donation(const std::string& party, std::int64_t amount) const {
        return {id, party, LineKind::donation, money(amount)};
    }
    // The guest sends her donation, always with the same key.
    Outcome donate(const std::string& name, std::int64_t amount) {
        const Action action = donation(name, amount);
        const std::string scope = "POST /sales/1/invoices/" + name.substr(1) + "/lines by " + name;
        return run({.idempotency = IdempotencyKey{scope, "key", fingerprint_of(action)},
                    .caller = name,
                    .action = action});
    }
    std::int64_t owed_by(AccountNumber number) const {
        const Units units = balance_of(sale_at(id), sale_at(id).ledger.party({number}));
        return static_cast<std::int64_t>(units / Money::units_per_whole);
    }
    // The refusal from format 28 on. Earlier formats accept the command.
    OutcomeCode newly(OutcomeCode refusal) const {
        return version < 28 ? OutcomeCode::accepted : refusal;
    }

    std::uint8_t version;
    SaleId id = 0;
};

TEST_CASE("persons: a key follows its sender through merges, even from an older format") {
    for (const int format : {27, 28}) {
        BookOfPersons b(27);
        b.donate("#1", 50);
        b.merge(1, 2);
        b.merge(2, 3);
        b.version = static_cast<std::uint8_t>(format);
        CHECK(b.donate("#3", 50).code == OutcomeCode::accepted);
        CHECK(b.owed_by(3) == (format == 27 ? 100 : 50));
        CHECK(b.donate("#3", 51).code == OutcomeCode::key_reused);
        b.donate("#4", 50);
        CHECK(b.owed_by(4) == 50);
    }
}

TEST_CASE("persons: if both accounts have used a key, each request keeps its outcome") {
    BookOfPersons b(28);
    const std::uint64_t first = b.donate("#1", 50).index;
    const std::uint64_t second = b.donate("#2", 70).index;
    b.merge(1, 2);
    CHECK(b.donate("#2", 50).index == first);
    CHECK(b.donate("#2", 70).index == second);
}

TEST_CASE("persons: a line is found under its former id, unless an older format has moved it") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        b.act(b.donation("#1", 100));
        b.act(b.donation("#2", 20));
        b.act(b.donation("#3", 3));
        b.merge(1, 2);
        b.merge(2, 3);
        b.version = 28;
        b.book = AuctionBook::deserialize(b.book.serialize());
        b.act(RemoveInvoiceLine{b.id, "#1", 1});
        CHECK(b.act(RemoveInvoiceLine{b.id, "#1", 1}) == OutcomeCode::no_such_line);
        CHECK(b.owed_by(3) == (format == 27 ? 123 : 23));
    }
}

TEST_CASE("persons: an offer passes over the winner and the consignor, and its proof holds") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        const AuctionId lot = b.sold_lot();
        b.merge(2, 1);
        b.merge(3, 5);
        CHECK(b.act(OfferLot{lot, "#2"}) == b.newly(OutcomeCode::not_next_bidder));
        b.act(OfferLot{lot, "#4"});
        b.act(AnswerLotOffer{lot, "#4", true});
        CHECK(result_text(b.at(lot)) == (format == 27 ? "#1 80" : "#4 20"));
        b.check_proofs();
    }
}

TEST_CASE("persons: nobody gets a second offer under another number") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        const AuctionId lot = b.sold_lot();
        b.act(OfferLot{lot, "#2"});
        b.act(AnswerLotOffer{lot, "#2", false});
        b.merge(2, 3);
        CHECK(b.act(OfferLot{lot, "#3"}) == b.newly(OutcomeCode::not_next_bidder));
    }
}

TEST_CASE("persons: neither the winner nor the consignor buys under another number") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        const AuctionId lot = b.sold_lot();
        const AuctionId copy = b.run({.action = CopyLot{lot, "#3", {}, 3'600}}).auction_id;
        b.act(OfferLot{lot, "#2"});
        b.merge(2, 1);
        b.merge(3, 5);
        CHECK(b.act(AnswerLotOffer{lot, "#2", true}) == b.newly(OutcomeCode::no_lot_offer));
        CHECK(b.act(AnswerLotOffer{copy, "#3", true}) == b.newly(OutcomeCode::seller_bids));
        CHECK(b.run(bid(b.open_lot(), "#3", 20)).code == b.newly(OutcomeCode::seller_bids));
        b.check_proofs();
    }
}

TEST_CASE("persons: a copy's price and a donor's limit count both numbers") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        const AuctionId lot = b.sold_lot();
        b.merge(2, 4);
        b.act(CopyLot{lot, "#4"});
        CHECK(b.owed_by(4) == (format == 27 ? 20 : 60));
        b.donate("#4", 600);
        CHECK(b.run(sent_by("#4", {.action = b.donation("#2", 600)})).code ==
              b.newly(OutcomeCode::donation_over_limit));
    }
}

TEST_CASE("persons: a held order counts against the most that its buyer may order") {
    for (const int format : {27, 28}) {
        BookOfPersons b(format);
        b.act(
            SetItem{.sale_id = b.id, .name = "Seat", .price = money(5).units, .max_per_buyer = 1});
        b.act(PlaceOrder{.sale_id = b.id, .party = "#1", .item = 1, .return_url = "/"});
        b.merge(1, 2);
        CHECK(b.act(PlaceOrder{b.id, "#2", 1}) == b.newly(OutcomeCode::over_max_per_buyer));
    }
}

TEST_CASE("persons: a card payment that waits for the desk is known under both numbers") {
    BookOfPersons b(28);
    b.merge(1, 2);
    CardTable cards;
    CardCase& unrecorded = cards.cases[b.id].emplace_back();
    unrecorded.kind = CardCase::Kind::mismatch;
    unrecorded.party = "#1";
    CHECK(cards.has_mismatch(b.id, b.book.accounts().person("#2", 28)));
    CHECK_FALSE(cards.has_mismatch(b.id, b.book.accounts().person("#2", 27)));
    CHECK_FALSE(cards.has_mismatch(b.id, b.book.accounts().person("#3", 28)));
}

}  // namespace
}  // namespace gavel::auction
