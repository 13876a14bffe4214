#include <doctest/doctest.h>

#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

TEST_CASE("items: a sale with items does not close with its last lot") {
    SaleBook b;
    const SaleId id = b.sale();
    b.done(lot_of(id));
    b.done({.action = SetItem{.sale_id = id, .name = "Appeal"}});
    b.done(steer(id, SaleStep::open));
    b.pass(86'400);
    CHECK(b.sale_at(id).state == SaleState::open);
    b.done({.action = SetItem{.sale_id = id, .item = 1, .removes = true}});
    b.pass(1);
    CHECK(b.sale_at(id).state == SaleState::closed);
}

TEST_CASE("items: an appeal can stay open after the close, within the giver's limit") {
    SaleBook b;
    const SaleId id = b.sale();
    b.apply(create_accounts(1, 100));
    b.done({.action = SetItem{.sale_id = id, .name = "Roof", .is_available_after_close = true}});
    const auto give = [&](std::int64_t amount) {
        return b.code(sent_by("#1", {.action = PlaceOrder{id, "#1", 1, 1, money(amount).units}}));
    };
    CHECK(give(60) == OutcomeCode::sale_state);
    b.done(steer(id, SaleStep::open));
    b.done(steer(id, SaleStep::close));
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(give(60) == OutcomeCode::accepted);
    CHECK(give(60) == OutcomeCode::order_over_limit);
    b.done({.action = SetItem{.sale_id = id, .item = 1, .is_available_after_close = false}});
    CHECK(give(10) == OutcomeCode::sale_state);
}

TEST_CASE("items: an order counts against the limit in a snapshot, and not after its rehearsal") {
    SaleBook b;
    SaleDetails details = evening();
    details.is_rehearsal = true;
    const SaleId id = b.sale(details);
    b.apply({.action = CreateAccounts{}});
    b.done({.action = SetItem{.sale_id = id, .name = "Seat", .price = money(40).units}});
    b.done(sent_by("#0", {.action = PlaceOrder{id, "#1", 1, 2}}));
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.book.accounts().commitments(1).in(id) == money(80).units);
    b.done(steer(id, SaleStep::discard));
    CHECK(b.book.accounts().commitments(1).sums().empty());
}

}  // namespace
}  // namespace gavel::auction
