#include <doctest/doctest.h>

#include <string>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "services/contract/limits.h"
#include "tests/auction/ruled_commands.h"

// Accounts, credentials and spending limits in the book.
namespace gavel::auction {
namespace {

constexpr std::int64_t one_hour_us = 3'600 * second_us;

Digest digest(const std::string& secret) {
    return gavel::sha256_of({secret});
}

// A book with the accounts #1 to #3, which may spend 100 each.
struct House : TimedBook {
    House() { apply(create_accounts(3, 100)); }

    OutcomeCode code(Command command) { return apply(std::move(command)).outcome.code; }
    std::int64_t committed(AccountNumber number) const {
        return book.accounts().committed_units(number) / Money::units_per_whole;
    }
    Outcome redeem(const std::string& link, const std::string& cookie) {
        return apply({.action = RedeemLink{digest(link), digest(cookie)}}).outcome;
    }
    const Credential* find(const std::string& secret) const {
        return book.accounts().find(digest(secret), now_us);
    }
};

Command by(std::string caller, Command command) {
    command.caller = std::move(caller);
    return command;
}

// ---- Credentials -------------------------------------------------------------------------------

TEST_CASE("a link that works once signs in one person, even if two redeem it at once") {
    House house;
    CreateAccounts create{1, {Role::bidder, any_amount}, {digest("card")}, one_hour_us};
    CHECK(house.apply({.action = create}).outcome.account == 4);
    const Outcome first = house.redeem("card", "cookie 1");
    CHECK(first.code == OutcomeCode::accounts_changed);
    CHECK(first.account == 4);
    CHECK(house.redeem("card", "cookie 2").code == OutcomeCode::link_used);
    CHECK(house.redeem("no card", "cookie 3").code == OutcomeCode::link_used);
    REQUIRE(house.find("cookie 1") != nullptr);
    CHECK(house.find("cookie 1")->account == 4);
    CHECK(house.find("cookie 2") == nullptr);
    CHECK(house.find("card") == nullptr);
}

TEST_CASE("a link of the house creates an account at each use, until its uses are over") {
    House house;
    const AccountRights rights{Role::bidder, money(50).units};
    house.apply({.action = AddCredential{digest("poster"), CredentialKind::link, house_account,
                                         rights, 2, one_hour_us}});
    CHECK(house.redeem("poster", "a").account == 4);
    CHECK(house.redeem("poster", "b").account == 5);
    CHECK(house.redeem("poster", "c").code == OutcomeCode::link_used);
    CHECK(house.book.accounts().last() == 5);
    CHECK(house.book.accounts().find(5)->rights == rights);
}

TEST_CASE("credentials expire in log time, the cookies of operators after twelve hours") {
    House house;
    const auto add = [&](const char* secret, AccountNumber account) {
        return house.apply(
            {.action =
                 AddCredential{digest(secret), CredentialKind::link, account, {}, 1, one_hour_us}});
    };
    add("late", 1);
    add("bidder", 2);
    house.redeem("bidder", "cookie of 2");
    house.apply({.action = SetAccount{3, Role::manager}});
    add("operator", 3);
    house.redeem("operator", "cookie of 3");
    house.now_us += one_hour_us;
    CHECK(house.find("late") == nullptr);
    CHECK(house.redeem("late", "x").code == OutcomeCode::link_used);
    house.now_us += 11 * one_hour_us;
    CHECK(house.find("cookie of 3") == nullptr);
    CHECK(house.find("cookie of 2") != nullptr);
    house.make("Lamp", 5);
    CHECK(house.book.accounts().find(3)->credentials.empty());  // it is evicted
    house.now_us += 30 * 24 * one_hour_us;
    CHECK(house.find("cookie of 2") == nullptr);
}

TEST_CASE("an expired cookie does not prevent that its link is used again") {
    House house;
    house.apply({.action = AddCredential{
                     digest("poster"), CredentialKind::link, 3, {}, 2, 1'000 * one_hour_us}});
    house.redeem("poster", "cookie");
    const RedeemLink again{digest("poster"), digest("cookie")};
    CHECK(house.book.accounts().known_outcome(again, house.now_us)->account == 3);
    house.now_us += 31 * 24 * one_hour_us;
    CHECK_FALSE(house.book.accounts().known_outcome(again, house.now_us));
    CHECK(house.redeem("poster", "cookie").account == 3);
}

TEST_CASE("an account that becomes an operator keeps its cookies for twelve hours") {
    House house;
    house.apply(
        {.action = AddCredential{digest("link"), CredentialKind::link, 1, {}, 1, one_hour_us}});
    house.redeem("link", "cookie");
    house.apply({.action = SetAccount{1, Role::manager}});
    CHECK(house.find("cookie")->expires_us == house.now_us + 12 * one_hour_us);
}

TEST_CASE("a revoked credential is unknown; so are all of a deleted account") {
    House house;
    const auto add = [&](const char* secret) {
        return house.code({.action = AddCredential{
                               digest(secret), CredentialKind::token, 1, {}, 1, one_hour_us}});
    };
    for (const char* secret : {"a", "b", "c"}) CHECK(add(secret) == OutcomeCode::accounts_changed);
    CHECK(add("a") == OutcomeCode::ignored);
    const CredentialId a = id_of(digest("a"));
    CHECK(house.code({.action = RevokeCredentials{2, a}}) == OutcomeCode::not_found);
    CHECK(house.code({.action = RevokeCredentials{1, a}}) == OutcomeCode::accounts_changed);
    CHECK(house.code({.action = RevokeCredentials{1, a}}) == OutcomeCode::not_found);
    CHECK(house.find("a") == nullptr);
    CHECK(house.find("b") != nullptr);
    house.apply({.action = RevokeCredentials{1}});
    CHECK(house.find("b") == nullptr);
    add("d");
    SetAccount remove{1};
    remove.state = AccountState::deleted;
    house.apply({.action = remove});
    CHECK(house.find("d") == nullptr);
    CHECK(add("e") == OutcomeCode::ignored);
    remove.state = AccountState::active;
    CHECK(house.code({.action = remove}) == OutcomeCode::ignored);
}

TEST_CASE("an account with too many tokens gets no further one, and loses none") {
    House house;
    for (std::size_t i = 0; i <= limits::max_account_credentials; ++i) {
        const auto lifetime_us = i == 7 ? second_us : one_hour_us;
        house.apply({.action = AddCredential{
                         digest(std::to_string(i)), CredentialKind::token, 1, {}, 1, lifetime_us}});
    }
    CHECK(house.book.accounts().find(1)->credentials.size() == limits::max_account_credentials);
    CHECK(house.find("7") != nullptr);
    CHECK(house.find(std::to_string(limits::max_account_credentials)) == nullptr);
}

// ---- Spending limits ---------------------------------------------------------------------------

TEST_CASE("an account has committed what it can have to pay: leads, sealed bids and wins") {
    House house;
    const AuctionId plain = house.make("Lamp", 5);
    house.apply(bid(plain, "#1", 30));
    CHECK(house.committed(1) == 30);
    house.apply(bid(plain, "#2", 35));
    CHECK(house.committed(1) == 0);
    CHECK(house.committed(2) == 35);
    house.apply(close(plain));
    CHECK(house.committed(2) == 35);

    const AuctionId proxy = house.apply(create(proxy_rules(), 5)).outcome.auction_id;
    house.apply(maximum(proxy, "#1", 60));
    CHECK(house.at(proxy).current_bid() == money(5));
    CHECK(house.committed(1) == 60);  // the secret maximum counts
    house.apply(close(proxy));
    CHECK(house.committed(1) == 5);

    const AuctionId sealed =
        house.apply(create(format_rules(Format::vickrey), 5)).outcome.auction_id;
    house.apply(bid(sealed, "#1", 40));
    house.apply(bid(sealed, "#3", 20));
    house.apply(bid(sealed, "#3", 25));
    CHECK(house.committed(1) == 45);
    CHECK(house.committed(3) == 25);
    house.apply(close(sealed));
    CHECK(house.committed(1) == 30);  // the price is that of the second highest bid
    CHECK(house.committed(3) == 0);

    const AuctionId cancelled = house.make("Desk", 5);
    house.apply(bid(cancelled, "#3", 30));
    house.apply(cancel(cancelled));
    CHECK(house.committed(3) == 0);
}

TEST_CASE("a bid beyond the limit is refused, with the amount that is left") {
    House house;
    const AuctionId lamp = house.make("Lamp", 5);
    const AuctionId desk = house.make("Desk", 5);
    house.apply(bid(lamp, "#1", 70));
    const Outcome refused = house.apply(bid(desk, "#1", 31)).outcome;
    CHECK(refused.code == OutcomeCode::over_limit);
    CHECK(refused.left_units == money(30).units);
    CHECK(house.at(desk).bids.empty());
    CHECK(house.code(bid(lamp, "#1", 100)) == OutcomeCode::accepted);  // it replaces the 70
    house.apply(bid(lamp, "#2", 101));                                 // over the limit
    CHECK(house.at(lamp).highest_bidder() == "#1");
    CHECK(house.code(bid(lamp, "ann", 101)) == OutcomeCode::accepted);  // no account
    CHECK(house.code(bid(desk, "#1", 31)) == OutcomeCode::accepted);
}

TEST_CASE("the limit holds for maximums, purchases and sealed bids") {
    AuctionRules rules = proxy_rules();
    rules.buy_now_price = money(120);
    rules.buy_now_policy = BuyNowPolicy::always;
    House house;
    const AuctionId proxy = house.apply(create(rules, 5)).outcome.auction_id;
    const AuctionId sealed =
        house.apply(create(format_rules(Format::sealed_first_price), 5)).outcome.auction_id;
    const AuctionId dutch =
        house.apply(create(format_rules(Format::dutch), 110)).outcome.auction_id;
    CHECK(house.code(maximum(proxy, "#1", 101)) == OutcomeCode::over_limit);
    CHECK(house.code(maximum(proxy, "#1", 130)) == OutcomeCode::over_limit);
    CHECK(house.code(buy_now(proxy, "#1")) == OutcomeCode::over_limit);
    CHECK(house.code(bid(sealed, "#1", 101)) == OutcomeCode::over_limit);
    CHECK(house.code(buy_now(dutch, "#1")) == OutcomeCode::over_limit);
    house.now_us += 60 * second_us;  // the price is 100
    CHECK(house.code(buy_now(dutch, "#1")) == OutcomeCode::accepted);
    CHECK(house.committed(1) == 100);
}

TEST_CASE("in a list of bids, each offer is checked after the one before") {
    House house;
    const AuctionId sealed =
        house.apply(create(format_rules(Format::vickrey), 5)).outcome.auction_id;
    house.apply(bid(house.make("Lamp", 5), "#1", 50));
    const Outcome outcome =
        house.apply(bids(sealed, {{"#1", 40}, {"#2", 101}, {"#1", 60}, {"#1", 50}})).outcome;
    REQUIRE(outcome.bids.size() == 4);
    CHECK(outcome.bids[0].code == OutcomeCode::accepted);
    CHECK(outcome.bids[1].code == OutcomeCode::over_limit);
    CHECK(outcome.bids[2].code == OutcomeCode::over_limit);
    CHECK(outcome.bids[2].left_units == money(50).units);
    CHECK(outcome.bids[3].code == OutcomeCode::accepted);
    CHECK(house.committed(1) == 100);
}

TEST_CASE("a retraction that lifts an account above its limit lets its bid stand") {
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    House house;
    const AuctionId lamp = house.apply(create(rules, 5)).outcome.auction_id;
    house.apply(maximum(lamp, "#1", 80));
    house.apply(maximum(lamp, "#2", 95));
    const AuctionId desk = house.make("Desk", 5);
    house.apply(bid(desk, "#1", 90));
    house.apply(retract(lamp, "#2"));
    CHECK(house.at(lamp).highest_bidder() == "#1");
    CHECK(house.committed(1) == 170);
    const Outcome refused = house.apply(bid(house.make("Harp", 5), "#1", 6)).outcome;
    CHECK(refused.code == OutcomeCode::over_limit);
    CHECK(refused.left_units == 0);
}

TEST_CASE("the book refuses bids of an account that was suspended after they were appended") {
    House house;
    const AuctionId plain = house.make("Lamp", 5);
    const AuctionId ruled = house.apply(create(proxy_rules(), 5)).outcome.auction_id;
    SetAccount suspend{1};
    suspend.state = AccountState::suspended;
    house.apply({.action = suspend});
    CHECK(house.code(bid(plain, "#1", 30)) == OutcomeCode::suspended);
    CHECK(house.code(bid(ruled, "#1", 30)) == OutcomeCode::suspended);
    CHECK(house.code(under(7, bid(plain, "#1", 30))) == OutcomeCode::accepted);  // was a free name
}

TEST_CASE("an owner has a limited number of open auctions") {
    House house;
    AuctionRules rules;
    rules.seller = "#1";
    AuctionId last = 0;
    for (std::uint32_t i = 0; i < limits::max_open_auctions; ++i) {
        last = house.apply(create(rules, 5)).outcome.auction_id;
    }
    CHECK(house.code(create(rules, 5)) == OutcomeCode::too_many_auctions);
    CHECK(house.code(prepare("t", create(rules, 5))) == OutcomeCode::too_many_auctions);
    house.apply(close(last));
    CHECK(house.code(create(rules, 5)) == OutcomeCode::accepted);
    rules.seller = "#2";
    CHECK(house.code(create(rules, 5)) == OutcomeCode::accepted);
}

// ---- Operators ---------------------------------------------------------------------------------

TEST_CASE("an operator can enter a bid on his own auction, and its act names both accounts") {
    House house;
    house.apply({.action = SetAccount{3, Role::manager}});
    AuctionRules rules = proxy_rules();
    rules.seller = "#3";
    const AuctionId id = house.apply(with_seed(create(rules, 5))).outcome.auction_id;
    CHECK(house.code(by("#3", bid(id, "#1", 30))) == OutcomeCode::accepted);
    CHECK(house.code(by("#3", bid(id, "#3", 40))) == OutcomeCode::seller_bids);
    CHECK(house.code(by("#2", bid(id, "#2", 40))) == OutcomeCode::accepted);
    house.apply(close(id));
    const std::string proof = proof_of(house.at(id), "log");
    CHECK(proof.find(R"("bidder":"#1","amount":30,"entered_by":"#3")") != std::string::npos);
    CHECK(proof.find(R"("bidder":"#2","amount":40,"leader")") != std::string::npos);
    CHECK(check_proof(proof).holds());
    const AuctionBook read = AuctionBook::deserialize(house.book.serialize());
    CHECK(proof_of(*read.find(id), "log") == proof);
}

}  // namespace
}  // namespace gavel::auction
