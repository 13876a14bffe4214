#include <doctest/doctest.h>

#include <string>

#include "services/auction/lot_json/public_auction.h"
#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

// Starts at 10, and ends after an hour.
AuctionId proxy_lot(SaleBook& b, std::int64_t reserve = 0) {
    AuctionRules rules = proxy_rules();
    if (reserve != 0) rules.reserve = money(reserve);
    return b.done(with_seed(create(rules, 10)));
}

bool has_text(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("corrections: after a voided bid, leader and price follow from the rest") {
    SaleBook b;
    const AuctionId lot = proxy_lot(b);
    b.done(maximum(lot, "ann", 80));
    b.done(bid(lot, "bob", 30));
    b.done(bid(lot, "bob", 500));
    CHECK(event_names(b.apply(void_bid(lot, "bob"))) == "retracted corrected");
    CHECK(public_bids(b.at(lot)).ends_with("bob 500, ann 35 retracted by bob"));
    CHECK(b.at(lot).corrections.back().affected == "ann");
    b.done(void_bid(lot, "ann", true));
    CHECK(public_bids(b.at(lot)).ends_with("bob 30 retracted by ann"));
    CHECK(b.code(void_bid(lot, "ann")) == OutcomeCode::nothing_to_void);
    b.pass(3'600);
    CHECK(b.code(void_bid(lot, "bob")) == OutcomeCode::not_open);
    CHECK_FALSE(next_lot_offer(b.at(lot)));
    b.check_proofs();
}

TEST_CASE("corrections: the highest maximum still leads after a lower reserve and a voided bid") {
    SaleBook b;
    const AuctionId lot = proxy_lot(b, 100);
    b.done(maximum(lot, "ann", 72));
    b.done(maximum(lot, "bob", 74));
    b.done(bid(lot, "cy", 99));
    b.done(amend(lot, {.reserve = money(70)}));
    b.done(void_bid(lot, "cy"));
    end_with_proof(b, lot);
    CHECK(result_text(b.at(lot)) == "bob 74");
}

TEST_CASE("corrections: a plain lot returns to its earlier bid, or to its starting bid") {
    SaleBook b;
    b.apply(create_accounts(1, 600));
    const AuctionId lot = b.make("Vase", 10);
    b.done(bid(lot, "ann", 40));
    b.done(bid(lot, "#1", 500));
    b.done(void_bid(lot, "#1"));
    CHECK(b.book.accounts().committed_units(1) == 0);
    b.done(void_bid(lot, "ann"));
    CHECK(b.at(lot).highest_bidder().empty());
    b.done(bid(lot, "#1", 11));
    b.done(close(lot));
    CHECK(result_text(b.at(lot)) == "#1 11");
    b.check_proofs();
}

TEST_CASE(
    "corrections: a proof holds if a secret maximum is voided, whether it had an effect or not") {
    for (const std::int64_t second : {300, 5'000}) {
        for (const bool retractions : {false, true}) {
            SaleBook b;
            AuctionRules rules = proxy_rules();
            rules.retractions = retractions;
            const AuctionId lot = b.done(with_seed(create(rules, 10)));
            b.done(maximum(lot, "ann", 500));
            b.done(maximum(lot, "ann", second));
            b.done(void_bid(lot, "ann"));
            CHECK(b.at(lot).rule_state->maximum == money(500));
            CHECK_FALSE(has_text(end_with_proof(b, lot), R"("field":"max_amount")"));
        }
    }
}

TEST_CASE(
    "corrections: an award needs force below the price, under the reserve, or above the limit") {
    SaleBook b;
    b.apply(create_accounts(1, 100));
    const AuctionId lot = proxy_lot(b);
    b.done(bid(lot, "ann", 50));
    b.done(maximum(proxy_lot(b), "#1", 95));  // its public price is 10
    CHECK(b.code(award(lot, "bob", 49)) == OutcomeCode::below_price);
    CHECK(b.code(award(lot, "#1", 91)) == OutcomeCode::over_limit);
    CHECK(event_names(b.apply(award(lot, "#1", 90))) == "closed corrected");
    CHECK(result_text(b.at(lot)) == "#1 90");
    b.done(award(lot, "#1", 400, true));
    const AuctionId reserved = proxy_lot(b, 100);
    CHECK(b.code(award(reserved, "bob", 150)) == OutcomeCode::reserve_not_met);
    b.done(award(reserved, "bob", 90, true));
    CHECK(has_text(public_result(b.at(reserved)), R"("reserve_met":false)"));
    b.check_proofs();
}

TEST_CASE("corrections: an award opens no further secret") {
    SaleBook b;
    const AuctionId lot = proxy_lot(b);
    b.done(maximum(lot, "ann", 80));
    b.done(award(lot, "bob", 200));
    CHECK_FALSE(has_text(proof_of(b.at(lot), "log"), R"("field":"max_amount")"));
    b.check_proofs();
}

TEST_CASE(
    "corrections: a new result moves the debt, and takes back the marks and offers of the old "
    "one") {
    SaleBook b;
    b.apply(create_accounts(2, 100));
    const AuctionId lot = b.make("Vase", 10);
    b.done(bid(lot, "#2", 20));
    b.done(bid(lot, "#1", 30));
    CHECK(b.code(void_result(lot)) == OutcomeCode::not_sold);
    b.done(close(lot));
    b.done({.action = OfferLot{lot, "#2"}});
    b.done({.action = AnswerLotOffer{lot, "#2", true}});
    b.done({.action = MarkSettlement{{lot}, true, true}});
    b.done(award(lot, "#1", 35));
    CHECK_FALSE(b.at(lot).settlement->is_marked());
    CHECK(b.book.accounts().committed_units(1) == money(35).units);
    CHECK(b.book.accounts().committed_units(2) == 0);
    b.done(void_result(lot));
    CHECK(b.book.accounts().committed_units(1) == 0);
    CHECK(b.code(bid(lot, "#2", 90)) == OutcomeCode::not_open);
    b.check_proofs();
}

TEST_CASE("corrections: an open sealed lot refuses alike, whatever its bids") {
    SaleBook b;
    const AuctionId lot = b.done(with_seed(create(format_rules(Format::vickrey), 10)));
    for (int round = 0; round < 2; ++round) {
        CHECK(b.code(void_bid(lot, "ann")) == OutcomeCode::sealed);
        CHECK(b.code(award(lot, "ann", 5)) == OutcomeCode::sealed);
        CHECK(b.code(amend(lot, {.reserve = money(50)})) == OutcomeCode::reserve_rises);
        b.done(bid(lot, "ann", 20));
    }
}

TEST_CASE("corrections: texts and end change after the first bid; the reserve only falls") {
    SaleBook b;
    const AuctionId lot = proxy_lot(b, 100);
    b.done(amend(lot, {.reserve = money(200)}));
    b.done(maximum(lot, "ann", 90));
    CHECK(b.code(amend(lot, {.reserve = money(201)})) == OutcomeCode::reserve_rises);
    b.done(amend(
        lot,
        {.name = "Old lamp", .closes_at_us = start_us + 60 * second_us, .reserve = money(95)}));
    CHECK(b.at(lot).corrections.back().name == "Lamp");
    CHECK(b.end_s(lot) == 60);
    SUBCASE("and stays above the maximum") {
        b.pass(60);
        CHECK(result_text(b.at(lot)) == "unsold");
    }
    SUBCASE("to the maximum, which then reaches it") {
        b.done(amend(lot, {.reserve = money(70)}));
        b.pass(60);
        CHECK(result_text(b.at(lot)) == "ann 70");
    }
    CHECK(b.code(amend(lot, {.reserve = money(20)})) == OutcomeCode::not_open);
    b.done(amend(lot, {.category = "Light"}));
    b.check_proofs();
}

TEST_CASE("corrections: a clerk awards, and undoes only the own last entry within a minute") {
    SaleBook b;
    b.apply({.action = CreateAccounts{2, {Role::clerk, 0}}});
    const AuctionId lot = proxy_lot(b);
    b.done(sent_by("#1", bid(lot, "ann", 20)));
    b.done(sent_by("#1", bid(lot, "bob", 500)));
    CHECK(b.code(sent_by("#1", void_bid(lot, "ann"))) == OutcomeCode::not_own_entry);
    CHECK(b.code(sent_by("#2", void_bid(lot, "bob"))) == OutcomeCode::not_own_entry);
    b.done(sent_by("#1", void_bid(lot, "bob")));
    b.done(sent_by("#1", award(lot, "bob", 50)));
    b.pass(60);
    b.done(sent_by("#1", void_result(lot)));
    b.done(sent_by("#1", award(lot, "bob", 50)));
    b.pass(61);
    CHECK(b.code(sent_by("#1", void_result(lot))) == OutcomeCode::not_own_entry);
    const ProofReport report = check_proof(proof_of(b.at(lot), "log"));
    CHECK(report.notes.at(1) ==
          R"(act 4: corrected by "#1", "void_bid" for the reason "typing_error", bidder "bob")");
}

TEST_CASE("soft close: each new leader extends a new lot, and only a higher price an older one") {
    for (const bool is_new : {true, false}) {
        SaleBook b;
        AuctionRules rules = proxy_rules();
        rules.retractions = true;
        rules.soft_close = SoftClose{60, 60, 100};
        rules.new_leaders_extend = is_new;
        const AuctionId lot = b.done(with_seed(create(rules, 10, 100)));
        b.pass(90);
        b.done(maximum(lot, "ann", 50));
        CHECK(b.end_s(lot) == (is_new ? 150 : 100));
        b.pass(5);
        b.done(retract(lot, "ann"));
        CHECK(b.end_s(lot) == (is_new ? 155 : 100));
        b.done(bid(lot, "bob", 10));
        b.pass(1);
        b.done(void_bid(lot, "bob"));
        CHECK(b.end_s(lot) == 156);
        CHECK(has_text(end_with_proof(b, lot), "new_leaders_extend") == is_new);
    }
}

TEST_CASE("offers: the house can name a price, which meets the reserve only if it reaches it") {
    SaleBook b;
    const AuctionId lot = proxy_lot(b, 100);
    b.done(maximum(lot, "ann", 90));
    b.pass(3'600);
    b.done({.action = OfferLot{lot, "ann", 60, money(85)}});
    b.done({.action = AnswerLotOffer{lot, "ann", true}});
    CHECK(public_result(b.at(lot)) ==
          R"("outcome":"SOLD","winner":"ann","price":85,"reserve_met":false)");
    b.check_proofs();
}

TEST_CASE("offers: a lot with a voided bid is offered for the next bid that stands") {
    SaleBook b;
    const AuctionId lot = b.make("Vase", 10, 60);
    b.done(bid(lot, "ann", 20));
    b.done(bid(lot, "bob", 30));
    b.done(bid(lot, "ann", 500));
    b.done(void_bid(lot, "ann"));
    b.pass(60);
    b.done({.action = OfferLot{lot, "ann", 60}});
    b.done({.action = AnswerLotOffer{lot, "ann", true}});
    CHECK(result_text(b.at(lot)) == "ann 20");
    b.check_proofs();
}

TEST_CASE("edits: reserve, seller and currency change before the first bid, also on a plain lot") {
    SaleBook b;
    const AuctionId lot = b.make("Vase", 10, 60);
    b.done({.action = EditAuction{.auction_id = lot,
                                  .reserve = money(50),
                                  .seller = "sam",
                                  .currency = currency_named("EUR"),
                                  .seed = std::string(limits::seed_bytes, 'e')}});
    CHECK(b.code({.action = EditAuction{.auction_id = lot, .reserve = money(5)}}) ==
          OutcomeCode::breaks_rules);
    b.done({.action = EditAuction{.auction_id = lot, .reserve = money(77)}});
    b.pass(10);
    CHECK(b.code(bid(lot, "sam", 60)) == OutcomeCode::seller_bids);
    b.done(bid(lot, "ann", 60));
    CHECK(has_text(proof_of(b.at(lot), "log"), R"("reserve":{"commitment")"));
    end_with_proof(b, lot);
    CHECK(result_text(b.at(lot)) == "unsold");
}

}  // namespace gavel::auction
