#include "services/auction/house/admission.h"

#include <doctest/doctest.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

#include "tests/auction/ruled_commands.h"

// Which commands are refused without a place in the log.
namespace gavel::auction {
namespace {

using Code = OutcomeCode;

// The code of the outcome; nothing when the log decides.
std::optional<Code> code_of(const TimedBook& b, const Command& command) {
    const auto outcome = final_outcome(b.book, command);
    return outcome ? std::optional(outcome->code) : std::nullopt;
}

TEST_CASE(
    "a bid that a plain auction can never accept is refused at once, with the outcome of the "
    "book") {
    TimedBook b;
    const auto open = b.make("Lamp", 50);
    const auto closed = b.make("Desk", 50);
    b.apply(close(closed));
    b.apply(bid(open, "ann", 60));
    const Command refused[] = {bid(open, "bob", 60),
                               maximum(open, "bob", 90),
                               bids(open, {{"bob", 60}, {"cy", 1}}),
                               bid(closed, "bob", 90),
                               bids(closed, {{"bob", 90}}),
                               buy_now(open, "bob"),
                               buy_now(closed, "bob"),
                               retract(open, "ann"),
                               bid(open - 1, "bob", 90),
                               bids(open - 1, {{"bob", 90}}),
                               close(open - 1)};
    for (const auto& command : refused) {
        const auto outcome = final_outcome(b.book, command);
        REQUIRE(outcome);
        CHECK(outcome->index == b.book.last_index());
        Outcome logged = b.apply(command).outcome;
        logged.index = outcome->index;
        CHECK(*outcome == logged);
    }
    for (const auto& command : {bid(open, "bob", 61), bids(open, {{"bob", 60}, {"cy", 61}}),
                                close(open), close(closed), cancel(open), create("Vase", 5)}) {
        CHECK_FALSE(final_outcome(b.book, command));
    }
}

TEST_CASE("a bid beyond the caller's own limit is refused at once, with the outcome of the book") {
    TimedBook b;
    b.apply(create_accounts(1, 100));
    AuctionRules purchase;
    purchase.buy_now_price = money(90);
    const auto plain = b.make("Lamp", 50);
    const auto proxy = b.apply(create(proxy_rules(), 5)).outcome.auction_id;
    const auto sealed = b.apply(create(format_rules(Format::vickrey), 5)).outcome.auction_id;
    const auto cheaper = b.apply(create(purchase, 50)).outcome.auction_id;
    const auto by_account = [](Command command) {
        command.caller = "#1";
        return command;
    };
    for (const auto& command : {bid(plain, "#1", 101), maximum(proxy, "#1", 101),
                                bid(sealed, "#1", 101), bids(plain, {{"#1", 101}, {"#1", 50}})}) {
        const auto outcome = final_outcome(b.book, by_account(command));
        REQUIRE(outcome);
        Outcome logged = b.apply(by_account(command)).outcome;
        logged.index = outcome->index;
        CHECK(*outcome == logged);
    }
    for (const auto& command : {bid(plain, "#1", 100), bids(plain, {{"#1", 101}, {"#1", 100}}),
                                bid(cheaper, "#1", 101)}) {
        CHECK_FALSE(final_outcome(b.book, by_account(command)));
    }
    CHECK_FALSE(final_outcome(b.book, bid(plain, "#1", 101)));  // the caller is the house
}

TEST_CASE("a command is not refused if a later entry may create its auction") {
    TimedBook b;
    const auto last = b.make("Lamp", 50);
    CHECK(code_of(b, bid(last + 1, "ann", 60)) == std::nullopt);
    const auto prepared = b.apply(prepare_create("t", "Desk", 5)).outcome.auction_id;
    const auto aborted = b.apply(prepare_create("u", "Vase", 5)).outcome.auction_id;
    b.apply(abort("u"));
    CHECK(code_of(b, bid(prepared, "ann", 60)) == std::nullopt);
    CHECK(code_of(b, bid(aborted, "ann", 60)) == Code::not_found);
    const TimedBook read{AuctionBook::deserialize(b.book.serialize())};
    CHECK(code_of(read, bid(prepared, "ann", 60)) == std::nullopt);
    CHECK(code_of(read, bid(aborted, "ann", 60)) == Code::not_found);
    b.apply(commit("t"));
    CHECK(code_of(b, bid(prepared, "ann", 5)) == Code::too_low);
}

TEST_CASE("a bid on a locked auction waits, unless it fails after each decision") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_close("t", id));
    CHECK(code_of(b, bid(id, "ann", 60)) == std::nullopt);
    CHECK(code_of(b, bid(id, "ann", 50)) == Code::too_low);
}

TEST_CASE("a known key has its first outcome, also when the command could not succeed any more") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const Command first = with_key(bid(id, "ann", 60), "k");
    const Outcome taken = b.apply(first).outcome;
    b.apply(close(id));
    CHECK(final_outcome(b.book, first) == taken);
    CHECK(code_of(b, with_key(bid(id, "ann", 70), "k", 2)) == Code::key_reused);
}

TEST_CASE("a refusal under a client's new key goes into the log, but for a failed condition") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    CHECK(code_of(b, with_key(bid(id, "ann", 50), "k")) == std::nullopt);
    CHECK(code_of(b, with_key(bids(id, {{"ann", 50}}), "l")) == std::nullopt);
    CHECK(code_of(b, bids(id, {{"ann", 50}})) == Code::bulk);
    CHECK(code_of(b, with_session(bid(id, "ann", 50), 1, 1)) == Code::too_low);
    b.apply(bid(id, "ann", 60));
    CHECK(code_of(b, with_key(if_unchanged(bid(id, "bob", 70), 1), "m")) == Code::changed);
    CHECK(code_of(b, if_unchanged(prepare_close("t", id), 1)) == Code::changed);
}

TEST_CASE("if a price can fall, only bids below every possible price are refused at once") {
    TimedBook b;
    const auto make = [&](AuctionRules rules) {
        return b.apply(create(std::move(rules), 50)).outcome.auction_id;
    };
    AuctionRules retractable;
    retractable.retractions = true;
    const auto falls = make(retractable);
    b.apply(bid(falls, "ann", 90));
    CHECK(code_of(b, bid(falls, "bob", 60)) == std::nullopt);
    CHECK(code_of(b, bid(falls, "bob", 50)) == Code::too_low);
    const auto dutch = make(format_rules(Format::dutch));
    const auto& rules = b.at(dutch).rule_state->rules;
    Command at_floor = bid(dutch, "bob", 1);
    std::get<PlaceBid>(at_floor.action).amount = rules.dutch->floor;
    CHECK(code_of(b, at_floor) == std::nullopt);
    --std::get<PlaceBid>(at_floor.action).amount.units;
    CHECK(code_of(b, at_floor) == Code::too_low);
    const auto sealed = make(format_rules(Format::vickrey));
    b.apply(bid(sealed, "ann", 90));
    CHECK(code_of(b, bid(sealed, "bob", 50)) == std::nullopt);
    CHECK(code_of(b, bid(sealed, "bob", 49)) == Code::too_low);
}

TEST_CASE(
    "a command that is refused without an entry has no effect at any later place in the log") {
    std::mt19937 random(7);  // the same histories each time
    const auto pick = [&](int count) { return static_cast<int>(random() % count); };
    for (int round = 0; round < 200; ++round) {
        TimedBook b;
        AuctionRules rules = proxy_rules();
        rules.retractions = pick(2) == 0;
        if (pick(2) == 0) rules.buy_now_price = money(90);
        if (pick(2) == 0) rules.increments = {};
        rules.currency = find_currency("EUR");
        const auto id = pick(3) == 0
                            ? b.make("Lamp", 50, 100)
                            : b.apply(with_seed(create(rules, 50, 100))).outcome.auction_id;
        const auto any = [&]() -> Command {
            const std::string bidder(1, static_cast<char>('a' + pick(3)));
            const std::int64_t amount = 45 + pick(50);
            switch (pick(8)) {
                case 0: return maximum(id, bidder, amount);
                case 1: return buy_now(id, bidder);
                case 2: return retract(id, bidder);
                case 3: return bids(id, {{bidder, amount}, {"d", amount - 3}});
                case 4: return pick(8) == 0 ? close(id) : expire(id);
                default: return bid(id, bidder, amount);
            }
        };
        std::vector<Command> refused_commands;
        for (int step = 0; step < 30; ++step) {
            const Command command = any();
            if (final_outcome(b.book, command)) refused_commands.push_back(command);
            b.now_us += pick(5) * second_us;
            b.apply(any());
            for (const auto& refused : refused_commands) {
                CAPTURE(round);
                TimedBook later{AuctionBook::deserialize(b.book.serialize()), b.now_us};
                CHECK_FALSE(has_effect(later.apply(refused).outcome));
            }
        }
        b.apply(close(id));
        check_every_proof(b.book);
    }
}

TEST_CASE("a refusal that depends on an account is never final") {
    TimedBook b;
    b.apply(create_accounts(2, 100));
    AuctionRules rules;
    rules.seller = "#2";
    const AuctionId id = b.apply(create(rules, 50)).outcome.auction_id;
    CHECK(code_of(b, bid(id, "#1", 150)) == std::nullopt);  // the limit may rise
    SetAccount suspend{1};
    suspend.state = AccountState::suspended;
    b.apply({.action = suspend});
    CHECK(code_of(b, bid(id, "#1", 60)) == std::nullopt);
    CHECK(code_of(b, bid(id, "#1", 50)) == Code::too_low);
    // An operator's own auction: he may enter the bids of others.
    Command entered = bid(id, "#1", 60);
    entered.caller = "#2";
    CHECK(code_of(b, entered) == Code::seller_bids);
    b.apply({.action = SetAccount{2, Role::manager}});
    CHECK(code_of(b, entered) == std::nullopt);
}

}  // namespace
}  // namespace gavel::auction
