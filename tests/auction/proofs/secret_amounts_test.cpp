#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <string>

#include "tests/auction/live_commands.h"
#include "tests/auction/maximum_watch.h"

namespace gavel::auction {

TEST_CASE("secret amounts: a proof opens the maximums that a price reached, and always holds") {
    int kept_leads = 0;
    int protected_maximums = 0;
    constexpr int seeds = 600 / limits::table_divisor;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        CAPTURE(seed);
        std::mt19937_64 random(seed);
        const auto below = [&random](int end) { return static_cast<std::int64_t>(random() % end); };
        AuctionRules rules = proxy_rules();
        rules.retractions = below(8) > 0;
        if (below(2) == 0) rules.currency = currency_named("JPY");
        if (below(2) == 0) rules.reserve = money(12 + below(100));
        if (below(3) == 0) {
            rules.buy_now_price = money(115);
            rules.buy_now_policy = BuyNowPolicy::always;
        }
        SaleBook b;
        MaximumWatch watch;
        const AuctionId lot = b.done(with_seed(create(rules, 10, (11 + below(4)) * 3'600)));
        const int rivals = below(2) == 0 ? 8 : 3;
        for (int step = 0; step < 30; ++step) {
            b.now_us += below(below(4) == 0 ? 3'600 : 60) * second_us;
            const std::string bidder = below(rivals) == 0 ? "bob" : "ann";
            const std::int64_t amount = 10 + below(bidder == "ann" || rivals == 3 ? 107 : 30);
            const std::int64_t price = b.at(lot).current_bid().units / Money::units_per_whole;
            const std::int64_t choice = below(24);
            if (choice < 9) {
                b.apply(maximum(lot, bidder, amount));
            } else if (choice < 11) {
                b.apply({.action = PlaceBids{lot,
                                             {{bidder, money(amount), true},
                                              {"ann", money(10 + below(99)), below(4) > 0}}}});
            } else if (choice < 16) {
                const bool is_done = b.code(retract(lot, bidder)) == OutcomeCode::accepted;
                kept_leads += is_done && b.at(lot).highest_bidder() == bidder ? 1 : 0;
            } else if (choice < 18) {
                b.apply(void_bid(lot, bidder, below(6) == 0));
            } else if (choice < 22) {
                b.apply(bid(lot, bidder, choice == 18 ? amount : price + 5 + below(5)));
            } else {
                b.apply(choice == 22 ? bid(lot, "cy", 10 + below(30))
                                     : amend(lot, {.reserve = money(amount)}));
            }
            watch.look_at(b.at(lot));
        }
        if (below(2) == 0) b.apply(sheet(lot, "cy", 5 + below(80), true));
        b.done(close(lot));
        protected_maximums += watch.check_proof_of(b.at(lot));
        b.check_proofs();
    }
    CHECK(kept_leads > seeds);
    CHECK(protected_maximums > seeds);
}

namespace {

bool opens_reserve(const Auction& lot) {
    return proof_of(lot, "log").find(R"("field":"reserve")") != std::string::npos;
}

}  // namespace

TEST_CASE("secret amounts: an unmet reserve stays closed unless it was a price, and proofs hold") {
    int closed_reserves = 0;
    constexpr int seeds = 1'500 / limits::table_divisor;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        CAPTURE(seed);
        std::mt19937_64 random(seed);
        const auto below = [&random](int end) { return static_cast<std::int64_t>(random() % end); };
        AuctionRules rules = proxy_rules();
        rules.retractions = below(2) == 0;
        rules.reserve = money(60 + below(40));
        if (below(2) == 0) rules.buy_now_price = money(100 + below(20));
        if (rules.buy_now_price && below(2) == 0) rules.buy_now_policy = BuyNowPolicy::always;
        SaleBook b;
        const AuctionId lot = b.done(with_seed(create(rules, 10, 20 * 3'600)));
        bool may_have_lifted = false;
        for (int step = 0; step < 8; ++step) {
            b.now_us += 10 * second_us;
            const std::string bidder = below(2) == 0 ? "bob" : "ann";
            const Money amount = money(10 + below(below(4) == 0 ? 130 : 60));
            const std::int64_t choice = below(12);
            if (choice < 6) {
                b.apply({.action = PlaceBid{lot, bidder, amount, choice < 3}});
            } else if (choice < 9) {
                b.apply(choice == 6 ? retract(lot, bidder) : void_bid(lot, bidder));
            } else if (choice == 9) {
                b.apply(amend(lot, {.reserve = amount}));
            } else if (choice == 10) {
                b.apply({.action = EditAuction{.auction_id = lot,
                                               .buy_now_price = money(90 + below(40))}});
            }
            may_have_lifted = may_have_lifted || choice < 3;
        }
        b.done(close(lot));
        const Auction& ended = b.at(lot);
        const Money reserve = ended.rules_or_plain().reserve.value_or(Money());
        const bool was_reached = std::any_of(ended.bids.begin(), ended.bids.end(),
                                             [&](const Bid& one) { return one.amount >= reserve; });
        if (result_of(ended).kind == AuctionResult::Kind::sold) {
            CHECK(opens_reserve(ended));
        } else if (!was_reached || !may_have_lifted) {
            CHECK_FALSE(opens_reserve(ended));
            ++closed_reserves;
        }
        b.check_proofs();
    }
    CHECK(closed_reserves > seeds / 3);
}

TEST_CASE("secret amounts: a mistyped bid that is voided does not open the reserve") {
    AuctionRules rules = proxy_rules();
    rules.reserve = money(100);
    SaleBook b;
    const AuctionId lot = b.done(with_seed(create(rules, 10)));
    b.done(maximum(lot, "ann", 50));
    b.done(bid(lot, "bob", 5'000));
    b.done(void_bid(lot, "bob"));
    b.done(close(lot));
    CHECK_FALSE(opens_reserve(b.at(lot)));
    b.check_proofs();
}

TEST_CASE("secret amounts: a proof holds when a plain bid stands between two hidden maximums") {
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    SaleBook b;
    const AuctionId lot = b.done(with_seed(create(rules, 10)));
    b.done(maximum(lot, "ann", 818));
    b.done(bid(lot, "ann", 175));
    b.done(maximum(lot, "ann", 918));
    b.done(retract(lot, "ann"));
    b.done(close(lot));
    CHECK(result_text(b.at(lot)) == "ann 175");
    CHECK(opened_maximums(b.at(lot)).empty());
    b.check_proofs();
}

TEST_CASE("secret amounts: a price that was undone before a maximum does not open it") {
    LiveSale b;
    b.done(maximum(b.id, "bob", 50));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 1'000});
    b.perform({LiveAct::undo});
    b.done(maximum(b.id, "ann", 735));
    b.perform({LiveAct::sell});
    b.perform({LiveAct::finish});
    CHECK(opened_maximums(b.at(b.id)) == "50 ");
    b.check_proofs();
}

TEST_CASE("secret amounts: a price after a maximum was voided or retracted does not open it") {
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    SaleBook b;
    const AuctionId lot = b.done(with_seed(create(rules, 10)));
    b.done(maximum(lot, "ann", 300));
    b.done(void_bid(lot, "ann"));
    b.done(maximum(lot, "bob", 400));
    b.done(retract(lot, "bob"));
    b.done(bid(lot, "cy", 500));
    b.done(close(lot));
    CHECK(opened_maximums(b.at(lot)).empty());
    b.check_proofs();
}

TEST_CASE("secret amounts: a sheet competes with a maximum, and shows only what a bid would") {
    struct Row {
        std::int64_t amount;
        std::string result;
        bool opens_maximum;
    };
    for (const Row& row :
         {Row{5, "ann 10", false}, Row{10, "ann 10", false}, Row{12, "ann 17", false},
          Row{50, "ann 55", false}, Row{98, "ann 100", true}, Row{100, "ann 100", true},
          Row{101, "bob 101", true}}) {
        CAPTURE(row.amount);
        SaleBook b;
        const AuctionId lot = b.done(with_seed(create(proxy_rules(), 10)));
        b.done(maximum(lot, "ann", 100));
        CHECK(b.code(sheet(lot, "bob", 5)) == OutcomeCode::below_price);
        b.done(sheet(lot, "bob", row.amount, row.amount < 10));
        CHECK(result_text(b.at(lot)) == row.result);
        CHECK(b.at(lot).corrections.back().affected == (row.amount > 100 ? "ann" : ""));
        CHECK((proof_of(b.at(lot), "log").find("\"opens\"") != std::string::npos) ==
              row.opens_maximum);
        b.done(sheet(lot, "cy", 7, true));
        CHECK(result_text(b.at(lot)) == "cy 7");
        b.check_proofs();
    }
}

TEST_CASE("secret amounts: without a maximum the higher amount wins, or the earlier one") {
    SaleBook b;
    for (const std::int64_t online : {0, 40, 50}) {
        const AuctionId lot = b.make("Lamp", 10);
        if (online > 0) b.done(bid(lot, "ann", online));
        b.done(sheet(lot, "bob", 50));
        CHECK(result_text(b.at(lot)) == (online == 50 ? "ann 50" : "bob 50"));
    }
    b.check_proofs();
}

}  // namespace gavel::auction
