#include <doctest/doctest.h>

#include <string>

#include "common/base/crypto.h"
#include "tests/auction/live_commands.h"

// The refusals of auctions, transactions, sales, corrections, accounts and live lots that no test
// of a larger rule reaches.
namespace gavel::auction {
namespace {

TEST_CASE("outcomes: a plain auction takes no maximum, purchase or retraction") {
    SaleBook b;
    const AuctionId lot = b.make("Lamp", 10);
    CHECK(b.code(maximum(lot, "ann", 20)) == OutcomeCode::no_maximums);
    CHECK(b.code(buy_now(lot, "ann")) == OutcomeCode::not_for_sale);
    CHECK(b.code(retract(lot, "ann")) == OutcomeCode::no_retractions);
    CHECK(b.at(lot).bids.empty());
}

TEST_CASE("outcomes: a retraction needs a bid, and near the end a recent one") {
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    SaleBook b;
    const AuctionId lot = b.done(create(rules, 10, 7'200));
    CHECK(b.code(retract(lot, "ann")) == OutcomeCode::nothing_to_retract);
    b.done(bid(lot, "ann", 20));
    b.pass(3'601);
    CHECK(b.code(retract(lot, "ann")) == OutcomeCode::too_late_to_retract);
    CHECK(b.at(lot).highest_bidder() == "ann");
}

TEST_CASE("outcomes: a commit needs a prepare, and a prepare after its abort has no effect") {
    SaleBook b;
    CHECK(b.code(commit("unknown")) == OutcomeCode::not_prepared);
    CHECK(b.code(abort("late")) == OutcomeCode::aborted);
    CHECK(b.code(prepare_create("late", "Lamp", 10)) == OutcomeCode::aborted);
    CHECK(b.book.auctions().empty());
}

TEST_CASE("outcomes: a prepare finds no room until another transaction is decided") {
    SaleBook b;
    for (std::size_t number = 0; number < limits::max_prepared_transactions; ++number) {
        b.apply(prepare_create(std::to_string(number), "Lamp", 10));
    }
    CHECK(b.code(prepare_create("next", "Lamp", 10)) == OutcomeCode::transactions_full);
    b.apply(abort("0"));
    CHECK(b.code(prepare_create("next", "Lamp", 10)) == OutcomeCode::prepared);
}

TEST_CASE("outcomes: a sale keeps its currency once it has a lot or an item") {
    for (const bool has_lot : {true, false}) {
        SaleBook b;
        const SaleId sale = b.sale();
        b.done(has_lot ? lot_of(sale)
                       : Command{.action = SetItem{.sale_id = sale, .name = "Fund"}});
        CHECK(b.code({.action = EditSale{.sale_id = sale, .currency = currency_named("EUR")}}) ==
              OutcomeCode::sale_has_lots);
    }
}

TEST_CASE("outcomes: a sale refuses another currency, too fine a fee and too late an end") {
    SaleBook b;
    SaleDetails details = evening();
    details.currency = currency_named("JPY");
    CHECK(b.code(lot_of(b.sale(details))) == OutcomeCode::breaks_sale);
    details.fees.lot_fee_units = Money::units_per_whole / 2;
    CHECK(b.code({.action = CreateSale{details}}) == OutcomeCode::fee_too_fine);
    details = evening(b.now_us + limits::max_time_to_end_us);
    CHECK(b.code({.action = CreateSale{details}}) == OutcomeCode::ends_too_late);
}

TEST_CASE("outcomes: the number of sales has a limit") {
    SaleBook b;
    for (std::size_t number = 0; number < limits::max_sales; ++number) b.sale();
    CHECK(b.code({.action = CreateSale{evening()}}) == OutcomeCode::sale_full);
}

TEST_CASE("outcomes: a correction needs a journal, and their number has a limit") {
    SaleBook b;
    const AuctionId old = b.done(under(Command::rules_with_receipts - 1, create("Lamp", 10)));
    CHECK(b.code(award(old, "ann", 20)) == OutcomeCode::no_journal);
    const AuctionId lot = b.make("Lamp", 10);
    for (std::size_t number = 0; number < limits::max_corrections; ++number) {
        b.done(award(lot, "ann", 20));
    }
    CHECK(b.code(void_result(lot)) == OutcomeCode::too_many_corrections);
}

TEST_CASE("outcomes: the numbers of accounts and of an account's tokens have limits") {
    SaleBook b;
    b.apply(create_accounts(1, 100));
    const auto add_token = [&b](std::size_t number) {
        return b.code({.action = AddCredential{.sha256 = sha256_of({std::to_string(number)}),
                                               .kind = CredentialKind::token,
                                               .account = 1,
                                               .lifetime_us = second_us}});
    };
    for (std::size_t number = 1; number <= limits::max_account_credentials; ++number) {
        REQUIRE(add_token(number) == OutcomeCode::accounts_changed);
    }
    CHECK(add_token(0) == OutcomeCode::too_many_credentials);
    while (b.book.accounts().last() + limits::max_new_accounts <= limits::max_accounts) {
        b.apply(create_accounts(limits::max_new_accounts, 100));
    }
    CHECK(b.code(create_accounts(limits::max_new_accounts, 100)) == OutcomeCode::accounts_full);
}

TEST_CASE("outcomes: a paddle belongs to one account") {
    SaleBook b;
    b.apply(create_accounts(2, 100));
    b.apply({.action = SetAccount{.account = 1, .paddle = "A7"}});
    CHECK(b.code({.action = SetAccount{.account = 2, .paddle = "a7"}}) ==
          OutcomeCode::paddle_taken);
}

TEST_CASE("outcomes: a merge needs two active guests that are not merged yet") {
    LiveSale b;
    b.add_accounts();
    CHECK(b.code({.action = MergeAccounts{1, 1}}) == OutcomeCode::not_mergeable);
    CHECK(b.code({.action = MergeAccounts{1, 4}}) == OutcomeCode::not_mergeable);
    CHECK(b.code({.action = MergeAccounts{1, 2}}) == OutcomeCode::accounts_changed);
    CHECK(b.code({.action = MergeAccounts{3, 1}}) == OutcomeCode::account_merged);
    b.set_state(3, AccountState::suspended);
    CHECK(b.code({.action = MergeAccounts{3, 2}}) == OutcomeCode::not_mergeable);
}

TEST_CASE("outcomes: a merge waits while an outbid offer could win the person's own timed lot") {
    LiveSale b;
    b.add_accounts();
    const AuctionId lot = b.done(lot_of(b.sale_id, "", consigned_by("#3")));
    b.done(bid(lot, "#1", 20));
    b.done(bid(lot, "#2", 30));
    CHECK(b.code({.action = MergeAccounts{1, 3}}) == OutcomeCode::leads_own_lot);
    b.done(void_bid(lot, "#1"));
    CHECK(b.code({.action = MergeAccounts{1, 3}}) == OutcomeCode::accounts_changed);
}

TEST_CASE("outcomes: a clerk does not correct a lot that the clerk has won") {
    LiveSale b;
    b.add_accounts();
    b.done(award(b.id, "#4", 20));
    CHECK(b.code(sent_by("#4", award(b.id, "#1", 20))) == OutcomeCode::own_invoice);
}

TEST_CASE("outcomes: an act needs a live lot, a floor bid the ask, and the hammer a bid") {
    AuctionRules rules = proxy_rules();
    rules.units = 6;
    LiveSale b(rules);
    CHECK(b.code({.action = ActLive{b.done(lot_of(b.sale_id))}}) == OutcomeCode::not_live);
    b.perform({LiveAct::open});
    CHECK(b.code(b.act({LiveAct::floor, "", 9})) == OutcomeCode::below_ask);
    const std::int64_t most = limits::max_money_units / Money::units_per_whole;
    CHECK(b.code(b.act({LiveAct::floor, "", most / 6 + 1})) == OutcomeCode::too_high);
    CHECK(b.code(b.act({LiveAct::sell})) == OutcomeCode::no_bid);
}

TEST_CASE("outcomes: the number of a lot's copies has a limit") {
    LiveSale b;
    b.perform({LiveAct::open});
    b.done(b.online("ann", 20));
    b.perform({LiveAct::sell});
    for (std::size_t number = 0; number < limits::max_passed_out; ++number) {
        b.perform({LiveAct::pass_out, "bob"});
    }
    CHECK(b.code(b.act({LiveAct::pass_out, "bob"})) == OutcomeCode::too_many_copies);
}

}  // namespace
}  // namespace gavel::auction
