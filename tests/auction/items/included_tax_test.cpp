#include <doctest/doctest.h>

#include <cstdint>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t one_penny = GalaBook::pound / 100;

// The price of a seat includes 19 % tax.
struct GrossSeats : GalaBook {
    explicit GrossSeats(std::int64_t pence) : GalaBook(format_version, 19'000) {
        done({.action = SetItem{.sale_id = id,
                                .item = seat,
                                .price = pence * one_penny,
                                .price_includes_tax = true}});
    }
    std::int64_t total_pence() const {
        return static_cast<std::int64_t>(position_of(sale_at(id), party()).total() / one_penny);
    }
    std::int64_t tax_pence() const {
        return static_cast<std::int64_t>(position_of(sale_at(id), party()).taxes[19'000].tax /
                                         one_penny);
    }
};

TEST_CASE("included tax: an order costs exactly its price times the quantity") {
    for (const std::int64_t pence : {1, 3, 1'500, 9'999, 10'000}) {
        GrossSeats g(pence);
        g.book_seats(2);
        CHECK(g.total_pence() == 2 * pence);
        g.book_seats(3);
        CHECK(g.total_pence() == 5 * pence);
    }
    GrossSeats g(10'000);
    g.book_seats(2);
    CHECK(g.tax_pence() == 3'193);
    CHECK(g.item(GalaBook::seat).total == 16'807 * one_penny);
    g.check_proofs();
}

TEST_CASE("included tax: discounts and refunds are gross, and take back all tax in the end") {
    GrossSeats g(10'000);
    const ReducedLine seats = g.book_seats(3);
    g.done(g.discount(15, seats));
    CHECK(g.total_pence() == 28'500);
    g.done(g.payment(285));
    g.done(g.refund(100, seats, 1));
    CHECK((g.total_pence() == 18'500 && g.balance() == 0));
    CHECK(g.code(g.discount(186, seats)) == OutcomeCode::above_line);
    g.done(g.refund(185, seats, 2));
    CHECK((g.total_pence() == 0 && g.tax_pence() == 0 && g.item(GalaBook::seat).total == 0));
}

TEST_CASE("included tax: an exempt buyer pays the net price, and an issued order keeps its terms") {
    GrossSeats g(11'900);
    g.book_seats(1);
    g.done({.action = SetPartyTerms{.sale_id = g.id, .party = "#1", .is_exempt = true}});
    CHECK(g.total_pence() == 10'000);
    g.done({.action = SetPartyTerms{.sale_id = g.id, .party = "#1", .is_exempt = false}});
    g.done({.action = IssueInvoices{g.id, "#1"}});
    g.done(
        {.action = SetItem{.sale_id = g.id, .item = GalaBook::seat, .price_includes_tax = false}});
    CHECK(g.total_pence() == 11'900);
    g.done({.action = PlaceOrder{g.id, "#1", GalaBook::seat, 1, 11'900 * one_penny}});
    CHECK(g.total_pence() == 11'900 + 14'161);
}

TEST_CASE("included tax: the discount of an exempt buyer is net, like her line") {
    GrossSeats g(11'900);
    const ReducedLine seat = g.book_seats(1);
    g.done({.action = SetPartyTerms{.sale_id = g.id, .party = "#1", .is_exempt = true}});
    CHECK(g.code(g.discount(101, seat)) == OutcomeCode::above_line);
    g.done(g.discount(40, seat));
    CHECK(g.total_pence() == 6'000);
    g.done({.action = SetPartyTerms{.sale_id = g.id, .party = "#1", .is_exempt = false}});
    CHECK(g.total_pence() == 7'140);
}

TEST_CASE("included tax: a refund on the whole bill lowers the total by exactly its amount") {
    GrossSeats g(1'500);
    for (int order = 0; order < 5; ++order) g.book_seats(1);
    g.give(20);
    g.done(g.payment(95));
    for (const std::int64_t amount : {7, 13, 74, 1}) {
        g.done(g.refund(amount));
        CHECK(g.balance() == 0);
    }
    CHECK(g.tax_pence() == 0);
}

}  // namespace
}  // namespace gavel::auction
