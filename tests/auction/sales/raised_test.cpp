#include "services/auction/api/sales/raised.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

// Like "500, 100, 0": lots, gifts and tickets.
std::string raised_text(const GalaBook& g) {
    const Raised raised = raised_in(g.book, g.sale_at(g.id)).value_or(Raised());
    return std::to_string(GalaBook::pounds(raised.lots)) + ", " +
           std::to_string(GalaBook::pounds(raised.gifts)) + ", " +
           std::to_string(GalaBook::pounds(raised.tickets));
}

TEST_CASE("raised: a refunded lot no longer counts, and a round-up does") {
    GalaBook g;
    const AuctionId lot = g.sell_lot(500, 0);
    g.give(100);
    Command rounded_up = g.payment(650);
    std::get<RecordPayment>(rounded_up.action).donation_units = 50 * GalaBook::pound;
    g.done(rounded_up);
    CHECK(raised_text(g) == "500, 150, 0");
    g.done(g.refund(500, {ReducedLine::Of::hammer, lot}));
    CHECK(raised_text(g) == "0, 150, 0");
    CHECK(g.total(g.id) == 500);
}

TEST_CASE("raised: premium, tax and postage are not in it, and a discount is divided") {
    GalaBook g(format_version, 20'000, house_fees());
    g.sell_lot(500, 0);  // and a premium of 100
    g.give(200);
    g.book_seats(1);
    g.done({.action = AddInvoiceLine{g.id, "#1", LineKind::shipping, money(100)}});
    CHECK(raised_text(g) == "500, 200, 100");
    g.done(g.discount(104));  // a tenth of the total
    CHECK(raised_text(g) == "450, 180, 90");
}

TEST_CASE("raised: an open lot counts if it would be sold now, unless its bids are sealed") {
    GalaBook g;
    const auto bid_on = [&g](const AuctionRules& rules, std::int64_t amount) {
        const AuctionId lot = g.done(lot_of(g.id, "", rules));
        g.done(bid(lot, "#1", amount));
        return lot;
    };
    bid_on({}, 30);
    AuctionRules with_reserve;
    with_reserve.reserve = money(200);
    const AuctionId reserved = bid_on(with_reserve, 100);
    AuctionRules with_sealed_bids;
    with_sealed_bids.format = Format::sealed_first_price;
    const AuctionId sealed = bid_on(with_sealed_bids, 70);
    CHECK(raised_text(g) == "30, 0, 0");
    g.done(bid(reserved, "#2", 200));
    CHECK(raised_text(g) == "230, 0, 0");
    g.done(close(sealed));
    CHECK(raised_text(g) == "300, 0, 0");
}

TEST_CASE("raised: the pledge of an unknown paddle counts until it is voided") {
    GalaBook g;
    g.done({.action = PlaceOrder{.sale_id = g.id,
                                 .party = "",
                                 .item = GalaBook::appeal,
                                 .amount = 250 * GalaBook::pound,
                                 .paddle = "77"}});
    CHECK(raised_text(g) == "0, 250, 0");
    g.done({.action = VoidOrder{g.id, "", GalaBook::appeal, 1}});
    CHECK(raised_text(g) == "0, 0, 0");
}

}  // namespace
}  // namespace gavel::auction
