#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

using MailedSums = std::vector<std::int64_t>;

TEST_CASE("paid bills: from format 36 on, each payment is confirmed with its own amount") {
    for (const int format : {35, 36}) {
        GalaBook g(static_cast<std::uint8_t>(format));
        g.give(200);
        g.done(g.payment(60));
        g.done(g.payment(140));
        g.done(g.refund(30));
        CHECK(g.messages(Notice::Kind::payment_received) ==
              (format == 36 ? MailedSums{60, 140} : MailedSums{}));
    }
}

TEST_CASE("paid bills: a closed sale issues them, whether they are paid before or after") {
    GalaBook g;
    g.sell_lot(100, 0);
    g.sell_lot(70, 0, "", "#2");
    g.done(g.payment(100));
    CHECK(g.party().documents.empty());
    g.done(steer(g.id, SaleStep::close));
    CHECK(g.messages(Notice::Kind::invoice_issued) == MailedSums{100});
    g.done(g.payment(30, "#2"));
    CHECK(g.party("#2").documents.empty());
    g.done(g.payment(40, "#2"));
    CHECK(g.messages(Notice::Kind::invoice_issued) == MailedSums{100, 70});
}

TEST_CASE("paid bills: a credit note is left to the desk") {
    GalaBook g;
    g.sell_lot(100, 0);
    g.done(steer(g.id, SaleStep::close));
    g.done(g.payment(100));
    g.done(g.refund(40));
    REQUIRE(g.balance() == 0);
    CHECK(g.messages(Notice::Kind::invoice_issued) == MailedSums{100});
}

TEST_CASE("paid bills: none is issued unasked before format 36") {
    GalaBook g(35);
    g.sell_lot(100, 0);
    g.done(g.payment(100));
    g.done(steer(g.id, SaleStep::close));
    CHECK(g.party().documents.empty());
}

}  // namespace
}  // namespace gavel::auction
