#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/auction/lot_json/sale_input.h"
#include "tests/auction/live_commands.h"

namespace gavel::auction {
namespace {

// A sale in preview with three timed lots, which end after 3,600, 3,660 and 3,720 seconds.
struct ThreeLots : SaleBook {
    static SaleDetails with_defaults(std::string defaults) {
        SaleDetails details = evening();
        details.defaults = std::move(defaults);
        return details;
    }
    explicit ThreeLots(std::string defaults = R"({"proxy":true,"soft_close":)"
                                              R"({"window_seconds":30,"extension_seconds":30}})")
        : sale_id(sale(with_defaults(std::move(defaults)))) {}

    SaleId sale_id;
    AuctionId first = done(lot_of(sale_id));
    AuctionId second = done(lot_of(sale_id));
    AuctionId third = done(lot_of(sale_id));

    Command made_live(AuctionId lot, bool is_live) const {
        return decode(
            encode({.action = EditAuction{.auction_id = lot,
                                          .kind = kind_in_sale(is_live, sale_at(sale_id))}}));
    }
    Command removal(AuctionId lot) const {
        return decode(
            encode({.action = SteerSale{
                        .sale_id = sale_id, .step = SaleStep::discard, .removed_lot = lot}}));
    }
    void check() const {
        if (const Sale* const sale = book.sales().find(sale_id)) check_live_lots(book, *sale);
        check_proofs();
    }
};

TEST_CASE("a lot that becomes live loses its end, and the auctioneer can sell it") {
    ThreeLots b;
    b.done(b.made_live(b.second, true));
    CHECK(b.at(b.second).closing_time_us == 0);
    CHECK(b.end_s(b.third) == 3'660);
    CHECK(b.book.sales().live_lots(b.sale_id) == 1);
    b.check();

    b.pass(60);
    b.done(steer(b.sale_id, SaleStep::open));
    b.done(maximum(b.second, "ann", 50));
    for (const LiveAct act : {LiveAct::open, LiveAct::sell, LiveAct::finish}) {
        const std::uint64_t seen = act == LiveAct::open ? 0 : b.at(b.second).live()->sequence;
        b.done(sent_by("#0", {.action = ActLive{b.second, seen, {act}}}));
    }
    CHECK(result_text(b.at(b.second)) == "ann 10");
    b.check();
}

TEST_CASE("a lot that becomes timed gets the end of its place, and the rules of its sale") {
    ThreeLots b;
    b.done(b.made_live(b.second, true));
    b.done(b.made_live(b.second, false));
    CHECK(b.end_s(b.second) == 3'660);
    CHECK(b.end_s(b.third) == 3'720);
    CHECK(b.book.sales().live_lots(b.sale_id) == 0);

    b.done(steer(b.sale_id, SaleStep::open));
    b.pass(3'650);
    b.done(bid(b.second, "ann", 20));
    CHECK(b.end_s(b.second) > 3'660);
    b.pass(3'600);
    CHECK(result_text(b.at(b.second)) == "ann 20");
    b.check();
}

TEST_CASE("a lot that becomes timed in a sale of sealed bids is sealed") {
    ThreeLots b(R"({"format":"vickrey"})");
    b.done(b.made_live(b.first, true));
    b.done(b.made_live(b.first, false));
    CHECK(b.at(b.first).rule_state->rules.format == Format::vickrey);
    b.done(steer(b.sale_id, SaleStep::open));
    b.done(steer(b.sale_id, SaleStep::close));
    b.check();
}

TEST_CASE("a lot keeps its rules and its end if it is of the wanted kind already") {
    ThreeLots b;
    const AuctionRules before = b.at(b.first).rule_state->rules;
    b.done(b.made_live(b.first, false));
    CHECK(b.at(b.first).rule_state->rules == before);
    CHECK(b.end_s(b.first) == 3'600);
    b.check();
}

TEST_CASE("a removed lot frees its number and its end, also if it was withdrawn") {
    for (const bool is_withdrawn : {false, true}) {
        ThreeLots b;
        if (is_withdrawn) b.done(cancel(b.second));
        b.done(b.removal(b.second));
        CHECK(b.at(b.second).is_discarded());
        CHECK(b.sale_at(b.sale_id).lots.size() == 2);
        CHECK(b.end_s(b.third) == 3'660);
        b.check();

        const AuctionId successor = b.done(lot_of(b.sale_id, "2"));
        b.done(b.removal(b.second));  // a repetition leaves the new lot 2 alone
        CHECK(b.sale_at(b.sale_id).lots.at(1).id == successor);
        b.done(steer(b.sale_id, SaleStep::open));
        b.done(steer(b.sale_id, SaleStep::discard));
        b.check();
    }
}

TEST_CASE("a removed live lot has a valid proof") {
    ThreeLots b;
    b.done(b.made_live(b.second, true));
    b.done(b.removal(b.second));
    CHECK(b.at(b.second).is_discarded());
    CHECK(b.book.sales().live_lots(b.sale_id) == 0);
    b.check();
}

TEST_CASE("a lot that the house has sold before the opening cannot be removed") {
    ThreeLots b;
    b.done(close(b.first));
    b.done(award(b.first, "ann", 20));
    CHECK(b.code(b.removal(b.first)) == OutcomeCode::sale_state);
}

TEST_CASE("once a sale has opened, its lots keep their kind and cannot be removed") {
    ThreeLots b;
    const AuctionId stranger = b.done(lot_of(b.sale()));
    CHECK(b.code(b.removal(stranger)) == OutcomeCode::not_found);
    b.done(steer(b.sale_id, SaleStep::open));
    CHECK(b.code(b.made_live(b.first, true)) == OutcomeCode::sale_state);
    CHECK(b.code(b.removal(b.first)) == OutcomeCode::sale_state);
}

}  // namespace
}  // namespace gavel::auction
