#include <doctest/doctest.h>

#include "services/auction/book/rules_engine.h"
#include "tests/auction/live_commands.h"

namespace gavel::auction {
namespace {

// The consignor #3 has sold a lot with a reserve of 15 to #1, for 20.
struct SoldOriginal : LiveSale {
    explicit SoldOriginal(std::uint8_t format) : LiveSale(proxy_rules(), format) {
        add_accounts();
        AuctionRules rules = consigned_by("#3");
        rules.reserve = money(15);
        id = add_live(rules);
        perform({LiveAct::open});
        perform({LiveAct::floor, "", 20});
        perform({LiveAct::sell});
        perform({LiveAct::finish, "#1"});
    }
    AuctionId offer_copy() {
        return done(
            {.action = CopyLot{
                 .auction_id = id, .bidder = "#2", .price = money(10), .offer_seconds = 60}});
    }
    bool is_on_statement(AuctionId lot) const {
        return sale_at(sale_id).ledger.party({3}).consigned.contains(lot);
    }
};

TEST_CASE("copies: from format 28 on, a copy is on the statement only while it is sold") {
    for (const std::uint8_t format : {std::uint8_t{27}, std::uint8_t{28}}) {
        SoldOriginal b(format);
        const AuctionId copy = b.offer_copy();
        b.done({.action = AnswerLotOffer{copy, "#2", false}});
        CHECK(b.is_on_statement(copy) == (format == 27));
        b.done({.action = OfferLot{copy, "#1", 60, money(10)}});
        b.done({.action = AnswerLotOffer{copy, "#1", true}});
        CHECK(b.is_on_statement(copy));
        for (const AuctionId lot : {copy, b.id}) {
            b.done({.action =
                        CorrectAuction{lot, CorrectionKind::void_result, CorrectionReason::other}});
        }
        CHECK(b.is_on_statement(copy) == (format == 27));
        CHECK(b.is_on_statement(b.id));
    }
}

TEST_CASE("copies: from format 28 on, none is sold for a deleted consignor") {
    for (const std::uint8_t format : {std::uint8_t{27}, std::uint8_t{28}}) {
        SoldOriginal b(format);
        const AuctionId offered = b.offer_copy();
        const AuctionId declined = b.offer_copy();
        b.set_state(3, AccountState::deleted);
        b.done({.action = AnswerLotOffer{declined, "#2", false}});
        const OutcomeCode of_copy = b.code({.action = CopyLot{b.id, "#2", money(20)}});
        CHECK(of_copy == (format == 27 ? OutcomeCode::accepted : OutcomeCode::consignor_deleted));
        CHECK(b.code(b.act({LiveAct::pass_out, "#2"})) == of_copy);
        CHECK(b.code({.action = OfferLot{declined, "#1", 60, money(20)}}) == of_copy);
        CHECK(b.code({.action =
                          CorrectAuction{declined, CorrectionKind::award, CorrectionReason::other,
                                         "#1", false, money(20), true}}) == of_copy);
        CHECK(b.code({.action = AnswerLotOffer{offered, "#2", true}}) ==
              (format == 27 ? OutcomeCode::accepted : OutcomeCode::no_lot_offer));
    }
}

TEST_CASE("copies: from format 36 on, a price below the reserve needs force") {
    for (const std::uint8_t format : {std::uint8_t{35}, std::uint8_t{36}}) {
        SoldOriginal b(format);
        CHECK(b.code({.caller = "#0", .action = CopyLot{b.id, "#2", money(10)}}) ==
              (format == 35 ? OutcomeCode::accepted : OutcomeCode::below_reserve));
        b.done({.caller = "#0", .action = CopyLot{b.id, "#2", money(10), 0, true}});
    }
}

TEST_CASE("relisting: a sold lot is sold again only on purpose, and a snapshot keeps the link") {
    SoldOriginal b(36);
    CreateAuction again{.name = "Lamp", .description = {}, .starting_bid = money(5)};
    again.relists = b.id;
    CHECK(b.code({.action = again}) == OutcomeCode::sold_twice);
    again.sells_twice = true;
    again.relists = b.done({.action = again});
    CHECK(b.code({.action = again}) == OutcomeCode::not_over);
    const AuctionBook read = AuctionBook::deserialize(b.book.serialize());
    CHECK(read.find(again.relists)->relists == b.id);
    CHECK(read.find(b.id)->settlement->relisted_as == std::vector{again.relists});
}

TEST_CASE("copies: a snapshot keeps the reserve of the original") {
    SoldOriginal b(28);
    const AuctionId copy = b.offer_copy();
    const AuctionBook read = AuctionBook::deserialize(b.book.serialize());
    CHECK(agreed_reserve(*read.find(copy)) == money(15));
}

}  // namespace
}  // namespace gavel::auction
