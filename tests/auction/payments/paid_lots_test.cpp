#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "services/auction/book/sums/lot_shares.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

// Each step takes a second, so that the order of lines and payments is clear.
struct LotsToPay : GalaBook {
    using GalaBook::GalaBook;

    AuctionId step(Command command) {
        pass(1);
        return done(std::move(command));
    }
    // An open lot, on which #2 has bid 100 and #1 has bid more.
    AuctionId contested_lot(std::int64_t price) {
        AuctionRules plain;
        const AuctionId lot = step(lot_of(id, "", plain));
        step(bid(lot, "#2", 100));
        step(bid(lot, "#1", price));
        return lot;
    }
    LotShare share(AuctionId lot, const std::string& buyer = "#1") const {
        return lot_shares(sale_at(id), party(buyer)).at(lot);
    }
    bool is_paid(AuctionId lot, const std::string& buyer = "#1") const {
        return share(lot, buyer).paid_us != 0;
    }
};

TEST_CASE("paid lots: a later pledge leaves a lot paid, so that nobody else is offered it") {
    const auto offer_after_pledge = [](std::uint8_t format) {
        LotsToPay g(format);
        const AuctionId lot = g.contested_lot(500);
        g.step(close(lot));
        g.step(g.payment(500));
        g.pass(1);
        g.give(20);
        CHECK(g.pounds(g.share(lot).owed) == 20);
        return g.code({.action = OfferLot{lot, "#2"}});
    };
    CHECK(offer_after_pledge(35) == OutcomeCode::settled);
    CHECK(offer_after_pledge(34) == OutcomeCode::accepted);
}

TEST_CASE("paid lots: a payment stays with its lot when an earlier one of the catalogue is won") {
    const auto paid_lots = [](std::uint8_t format) {
        LotsToPay g(format);
        const AuctionId first = g.contested_lot(300);
        const AuctionId second = g.contested_lot(300);
        g.step(close(second));
        g.step(g.payment(300));
        g.step(close(first));
        return std::string(g.is_paid(first) ? "1" : "") + (g.is_paid(second) ? "2" : "");
    };
    CHECK(paid_lots(35) == "2");
    CHECK(paid_lots(34) == "1");
}

TEST_CASE("paid lots: a lot joins the bill at its award or accepted offer, and not at its end") {
    for (const bool is_offered : {false, true}) {
        LotsToPay g;
        const AuctionId older = g.contested_lot(300);
        g.step(close(older));
        g.pass(1);
        const AuctionId own = g.sell_lot(100, 0, "", "#2");
        g.step(g.payment(100, "#2"));
        if (is_offered) g.step({.action = OfferLot{older, "#2"}});
        g.step(is_offered ? Command{.action = AnswerLotOffer{older, "#2", true}}
                          : award(older, "#2", 100, true));
        CHECK(g.is_paid(own, "#2"));
        CHECK_FALSE(g.is_paid(older, "#2"));
    }
}

TEST_CASE("paid lots: after a merge, one account's older debt takes no money of the other") {
    LotsToPay g;
    const AuctionId unpaid = g.sell_lot(300, 0, "", "#2");
    g.pass(1);
    const AuctionId paid = g.sell_lot(200, 0);
    g.step(g.payment(120));
    g.step(g.payment(80));
    g.pass(1);
    g.apply({.action = MergeAccounts{1, 2}});
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.is_paid(paid, "#2"));
    CHECK(g.pounds(g.share(unpaid, "#2").owed) == 300);
}

TEST_CASE("paid lots: a discount on the whole bill completes a lot, which then stays paid") {
    LotsToPay g;
    const AuctionId lot = g.sell_lot(500, 0);
    g.step(g.discount(50));
    g.step(g.payment(450));
    g.pass(1);
    const AuctionId later = g.sell_lot(40, 0);
    CHECK(g.is_paid(lot));
    CHECK(g.pounds(g.share(later).owed) == 40);
}

TEST_CASE("paid lots: a higher price or a removed discount leaves the other lots paid") {
    for (const bool is_award : {true, false}) {
        LotsToPay g;
        const AuctionId older = g.sell_lot(is_award ? 50 : 60, 0);
        g.pass(1);
        const AuctionId newer = g.sell_lot(100, 0);
        if (!is_award) g.step(g.discount(10, {ReducedLine::Of::hammer, older}));
        g.step(g.payment(150));
        g.pass(1);
        g.give(20);
        g.step(is_award ? award(older, "#1", 60, true)
                        : Command{.action = RemoveInvoiceLine{g.id, "#1", 1}});
        CHECK(g.is_paid(newer));
        CHECK(g.pounds(g.share(older).open) == 10);
        g.step(g.discount(10, {ReducedLine::Of::hammer, older}));
        CHECK(g.is_paid(older));
    }
}

TEST_CASE("paid lots: an undo reopens the lot of its payment, and no other") {
    LotsToPay g;
    const AuctionId first = g.sell_lot(100, 0);
    g.step(g.payment(100));
    g.pass(1);
    const AuctionId second = g.sell_lot(100, 0);
    g.step(g.payment(100));
    g.step({.action = UndoPayment{g.id, g.party().id_of_entry(Side::buyer, 0)}});
    CHECK((!g.is_paid(first) && g.is_paid(second)));
    g.step(g.payment(100));
    CHECK(g.is_paid(first));
}

TEST_CASE("paid lots: the right amount pays a lot once the mistyped one before it is undone") {
    LotsToPay g;
    const AuctionId lot = g.sell_lot(100, 0);
    g.step(g.payment(1'000));
    g.step(g.payment(100));
    g.step({.action = UndoPayment{g.id, g.party().id_of_entry(Side::buyer, 0)}});
    g.pass(1);
    const AuctionId later = g.sell_lot(2'000, 0);
    CHECK(g.is_paid(lot));
    CHECK(g.pounds(g.share(later).open) == 2'000);
}

TEST_CASE("paid lots: removing one of two equal marks leaves the other lot paid") {
    LotsToPay g;
    const AuctionId first = g.sell_lot(100, 0);
    const AuctionId second = g.sell_lot(100, 0);
    for (const AuctionId lot : {first, second}) g.step({.action = MarkSettlement{{lot}, true}});
    g.step({.action = MarkSettlement{{first}, false}});
    CHECK((!g.is_paid(first) && g.is_paid(second)));
    g.step({.action = MarkSettlement{{second}, false}});
    CHECK(g.balance() == 200);
}

TEST_CASE("paid lots: marking all of a buyer's lots as paid settles her whole bill") {
    LotsToPay g;
    const AuctionId lot = g.sell_lot(500, 0);
    g.step(g.payment(500));
    g.pass(1);
    g.give(20);
    g.step({.action = MarkSettlement{{lot}, true}});
    CHECK(g.balance() == 0);
}

TEST_CASE("paid lots: the bills of an earlier format follow the new rule after the upgrade") {
    LotsToPay g(34);
    const AuctionId lot = g.sell_lot(500, 0);
    g.step(g.payment(500));
    g.pass(1);
    g.give(20);
    CHECK_FALSE(g.is_paid(lot));
    g.rules_version = 35;
    g.give(10, "#2");
    CHECK(g.is_paid(lot));
}

}  // namespace
}  // namespace gavel::auction
