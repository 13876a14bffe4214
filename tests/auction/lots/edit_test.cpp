#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/auction/house/live_book.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/auction/ruled_commands.h"

// Lots: exact ends, categories, images, and edits before the first bid.
namespace gavel::auction {
namespace {

constexpr std::int64_t pause_us = limits::bid_pause_after_edit_us;

LotImage image(const char* name) {
    return {gavel::sha256_of({name, " large"}), gavel::sha256_of({name, " small"})};
}

Command edit(AuctionId id, EditAuction values) {
    values.auction_id = id;
    return {.action = std::move(values)};
}

EditAuction new_end(std::int64_t closes_at_us) {
    EditAuction values;
    values.closes_at_us = closes_at_us;
    return values;
}

EditAuction new_price(std::int64_t starting_bid) {
    EditAuction values;
    values.starting_bid = money(starting_bid);
    return values;
}

EditAuction all_values(std::int64_t closes_at_us) {
    EditAuction values = new_end(closes_at_us);
    values.name = "Old lamp";
    values.description = std::optional<std::string>("a crack in the shade");
    values.category = "Lamps";
    values.images = {image("front"), image("back")};
    values.starting_bid = money(40);
    return values;
}

Command closing_at(Command command, std::int64_t closes_at_us) {
    auto& create = std::get<CreateAuction>(command.action);
    create.duration_seconds = 0;
    create.closes_at_us = closes_at_us;
    return command;
}

std::string json_of(const LiveBook& live, AuctionId id) {
    std::string text;
    live.document(id)->append_json(text, live.document(id)->current());
    return text;
}

TEST_CASE("closes_at is the exact end, also with a late opening, a transaction or a repeat") {
    constexpr std::int64_t end_us = start_us + 90 * second_us + 123'457;
    TimedBook b;
    const Command plain = with_key(closing_at(create("Lamp", 50), end_us), "k");
    const AuctionId one = b.apply(plain).outcome.auction_id;
    CHECK(b.at(one).closing_time_us == end_us);
    CHECK(b.at(one).duration_seconds == 91);
    AuctionRules later = proxy_rules();
    later.opens_at_us = start_us + 60 * second_us;
    const AuctionId scheduled =
        b.apply(with_seed(closing_at(create(later, 50), end_us))).outcome.auction_id;
    CHECK(b.at(scheduled).closing_time_us == end_us);
    CHECK(b.at(scheduled).duration_seconds == 31);
    b.apply(prepare("t", closing_at(create("Lamp", 50), end_us)));
    b.now_us += 30 * second_us;
    const AuctionId prepared = b.apply(commit("t")).outcome.auction_id;
    CHECK(b.at(prepared).closing_time_us == end_us);

    b.now_us = end_us - 1;
    CHECK(code_of(b.apply(bid(one, "ann", 60))) == OutcomeCode::accepted);
    b.now_us = end_us;
    CHECK(code_of(b.apply(bid(one, "ann", 70))) == OutcomeCode::not_open);
    CHECK(b.apply(plain).outcome.auction_id == one);
    for (const AuctionId id : {one, scheduled, prepared}) {
        b.apply(expire(id));
        check_holds(proof_of(b.at(id), "log"));
    }
    check_snapshot(b.book);
}

TEST_CASE("closes_at is Unix time, whatever the log time") {
    TimedBook b;
    b.apply({.action = SetClockOffset{3'600 * second_us, start_us}});
    const std::int64_t end_us = start_us + 3'660 * second_us;
    const AuctionId id = b.apply(closing_at(create("Lamp", 50), end_us)).outcome.auction_id;
    CHECK(b.book.next_due_us() == start_us + 60 * second_us);
    b.apply({.action = ExtendAuctions{60}});
    b.apply(edit(id, new_end(end_us + second_us)));
    CHECK(b.book.next_due_us() == start_us + 61 * second_us);
    b.now_us += 61 * second_us;
    CHECK(event_names(b.apply(expire(id))) == "ended");
    check_holds(proof_of(b.at(id), "log"));
}

TEST_CASE(
    "a corrected clock does not move closes_at, but the end of a new auction with a duration") {
    TimedBook b;
    const std::int64_t end_us = start_us + 7'200 * second_us;
    const AuctionId exact = b.apply(closing_at(create("Lamp", 50), end_us)).outcome.auction_id;
    const AuctionId lasting = b.make("Lamp", 50, 7'200);
    b.apply({.action = SetClockOffset{3'600 * second_us, start_us - second_us}});
    const auto end_of = [&b](AuctionId id) {
        return b.book.public_clock().at(b.at(id).in_log_time(b.at(id).closing_time_us));
    };
    CHECK(end_of(exact) == end_us);
    CHECK(end_of(lasting) == end_us + 3'600 * second_us);
}

TEST_CASE("closes_at must be in the future, and after the opening") {
    TimedBook b;
    CHECK(code_of(b.apply(closing_at(create("Lamp", 50), start_us))) ==
          OutcomeCode::ends_too_early);
    AuctionRules later = proxy_rules();
    later.opens_at_us = start_us + 60 * second_us;
    CHECK(code_of(b.apply(closing_at(create(later, 50), later.opens_at_us))) ==
          OutcomeCode::ends_too_early);
    CHECK(code_of(b.apply(prepare("t", closing_at(create("Lamp", 50), start_us)))) ==
          OutcomeCode::ends_too_early);
    const AuctionId id = b.apply(create(later, 50)).outcome.auction_id;
    CHECK(code_of(b.apply(edit(id, new_end(later.opens_at_us)))) == OutcomeCode::ends_too_early);
    CHECK(code_of(b.apply(edit(id, new_end(later.opens_at_us + 1)))) == OutcomeCode::accepted);
}

TEST_CASE("an edit changes the given values, and its proof holds") {
    for (const bool has_rules : {false, true}) {
        CAPTURE(has_rules);
        LiveBook live;
        EventBatch last_events;
        std::int64_t now_us = start_us;
        const auto apply = [&](Command command) {
            command.time_us = now_us += second_us;
            last_events = {};
            return live.apply(command, &last_events);
        };
        AuctionRules rules = proxy_rules();
        rules.reserve = money(80);
        rules.soft_close = SoftClose{60, 60, 9, 0};
        Command made = has_rules ? with_seed(create(rules, 50, 60)) : create("Lamp", 50, 60);
        std::get<CreateAuction>(made.action).details.category = "Light";
        const AuctionId id = apply(made).auction_id;
        CHECK(json_of(live, id).find(R"("description":"","category":"Light","starting_bid":50)") !=
              std::string::npos);
        apply({.action = ExtendAuctions{30}});
        const std::string before = proof_of(*live.book().find(id), "log");

        const std::int64_t end_us = start_us + 600 * second_us + 5;
        CHECK(apply(edit(id, all_values(end_us))).code == OutcomeCode::accepted);
        CHECK(last_events.json(0, 1).find(R"("type":"edited","edited":true)") != std::string::npos);
        CHECK(json_of(live, id).find(R"("name":"Old lamp","description":"a crack in the shade",)"
                                     R"("category":"Lamps","images":[{"large":")") !=
              std::string::npos);
        CHECK(json_of(live, id).find(R"("closing_time":1700000600.000005)") != std::string::npos);
        EditAuction bare;
        bare.category = "";
        bare.images.emplace();
        bare.description = std::optional<std::string>();
        apply(edit(id, bare));
        CHECK(
            json_of(live, id).find(R"("name":"Old lamp","description":null,"starting_bid":40,)") !=
            std::string::npos);

        now_us += pause_us;
        CHECK(apply(bid(id, "ann", 45)).code == OutcomeCode::accepted);
        const Auction& auction = *live.book().find(id);
        const std::string proof = proof_of(auction, "log");
        // The lines before an edit stay as they were.
        CHECK(proof.find(before.substr(before.find('\n') + 1)) != std::string::npos);
        CHECK(proof.find(R"("act":"edit","name":"Old lamp")") != std::string::npos);
        now_us = end_us;
        apply(expire(id));
        check_holds(proof_of(*live.book().find(id), "log"));
        check_snapshot(live.book());
        const LiveBook read(AuctionBook::deserialize(live.book().serialize()));
        CHECK(json_of(read, id) == json_of(live, id));
    }
}

TEST_CASE("after the first bid an auction cannot be edited") {
    TimedBook b;
    AuctionRules retractable = proxy_rules();
    retractable.retractions = true;
    for (const auto& made : {create("Lamp", 50, 600), create(retractable, 50)}) {
        const AuctionId id = b.apply(made).outcome.auction_id;
        b.apply(bid(id, "ann", 60));
        CHECK(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::has_bids);
        b.apply(retract(id, "ann"));
        CHECK(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::has_bids);
        b.apply(close(id));
        CHECK(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::not_open);
        CHECK(b.at(id).starting_bid == money(50));
    }
}

// The answer to an edit must not reveal whether there is a sealed bid.
TEST_CASE("a sealed auction can be edited only before it opens") {
    TimedBook b;
    const AuctionId open = b.apply(create(format_rules(Format::vickrey), 50)).outcome.auction_id;
    CHECK(code_of(b.apply(edit(open, new_price(40)))) == OutcomeCode::has_bids);
    AuctionRules later = format_rules(Format::vickrey);
    later.opens_at_us = start_us + 60 * second_us;
    const AuctionId id = b.apply(create(later, 50)).outcome.auction_id;
    CHECK(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::accepted);
    b.now_us += 60 * second_us;
    CHECK(code_of(b.apply(edit(id, new_price(30)))) == OutcomeCode::has_bids);
}

TEST_CASE("bids soon after an edit are refused, unless their condition includes the edit") {
    AuctionRules sellable = proxy_rules();
    sellable.buy_now_price = money(90);
    for (const auto& made : {create("Lamp", 50, 600), with_seed(create(sellable, 50))}) {
        TimedBook b;
        const AuctionId id = b.apply(made).outcome.auction_id;
        const std::uint64_t seen = b.book.last_index();
        b.now_us += second_us;
        b.apply(edit(id, new_price(40)));
        b.now_us += pause_us - 1;
        const auto refused = b.apply(bids(id, {{"ann", 60}, {"bob", 70}})).outcome;
        CHECK(refused.bids[0].code == OutcomeCode::edited);
        CHECK(refused.bids[1].code == OutcomeCode::edited);
        CHECK(code_of(b.apply(buy_now(id, "ann"))) == OutcomeCode::edited);
        CHECK(code_of(b.apply(if_unchanged(bid(id, "ann", 45), seen))) == OutcomeCode::changed);
        CHECK(code_of(b.apply(if_unchanged(bid(id, "ann", 45), b.book.last_index()))) ==
              OutcomeCode::accepted);
        CHECK(code_of(b.apply(bid(id, "bob", 60))) == OutcomeCode::edited);
        b.now_us += 1;
        CHECK(code_of(b.apply(bid(id, "bob", 60))) == OutcomeCode::accepted);
        check_holds(proof_of(b.at(id), "log"));
    }
}

TEST_CASE("an edit waits for the decision of the transaction that has locked the auction") {
    TimedBook b;
    const AuctionId id = b.make("Lamp", 50, 60);
    b.apply(prepare_close("t", id));
    const Command later = edit(id, new_end(start_us + 600 * second_us));
    CHECK(code_of(b.apply(later)) == OutcomeCode::in_transaction);
    b.apply(abort("t"));
    CHECK(code_of(b.apply(later)) == OutcomeCode::accepted);
    CHECK(b.book.next_due_us() == start_us + 600 * second_us);
}

TEST_CASE("an edit that contradicts the rules of its auction is refused") {
    TimedBook b;
    AuctionRules rules = proxy_rules();
    rules.currency = find_currency("EUR");
    rules.reserve = money(80);
    rules.soft_close = SoftClose{60, 60, 9, start_us + 1'200 * second_us};
    const AuctionId id = b.apply(create(rules, 50, 600)).outcome.auction_id;
    CHECK(code_of(b.apply(edit(id, new_price(80)))) == OutcomeCode::breaks_rules);
    CHECK(code_of(b.apply(edit(id, new_end(0)))) == OutcomeCode::breaks_rules);
    CHECK(code_of(b.apply(edit(id, new_end(start_us + 1'201 * second_us)))) ==
          OutcomeCode::hard_end_before_end);
    EditAuction fine;
    fine.starting_bid = Money{1, Money::Notation::decimal};
    CHECK(code_of(b.apply(edit(id, fine))) == OutcomeCode::too_fine);
    CHECK(code_of(b.apply(edit(id, new_price(79)))) == OutcomeCode::accepted);
    const AuctionId plain = b.make("Lamp", 50, 60);
    CHECK(code_of(b.apply(edit(plain, new_end(0)))) == OutcomeCode::accepted);
    CHECK(b.at(plain).duration_seconds == 0);
}

TEST_CASE("an auction has a limited number of edits") {
    TimedBook b;
    const AuctionId id = b.make("Lamp", 50);
    for (std::size_t i = 0; i < limits::max_edits; ++i) {
        REQUIRE(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::accepted);
    }
    CHECK(code_of(b.apply(edit(id, new_price(40)))) == OutcomeCode::too_many_edits);
}

TEST_CASE("records keep all values of lots and edits, under rules that know them") {
    Command made = closing_at(with_seed(create(proxy_rules(), 50)), start_us + 5);
    std::get<CreateAuction>(made.action).details = {"Lamps", {image("front")}};
    for (Command command : {made, prepare("t", made), closing_at(create("Lamp", 5), 9),
                            edit(7, all_values(9)), edit(7, {})}) {
        CHECK(decode(encode(command)) == command);
        CHECK(first_rules_version(command.action) == Command::rules_with_edits);
        command.rules_version = Command::rules_with_edits - 1;
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    }
}

TEST_CASE("nodes of the previous version can read snapshots until there are images or edits") {
    constexpr char previous_layout = 12;
    TimedBook b;
    b.rules_version = Command::rules_with_edits - 1;
    const AuctionId id = b.make("Lamp", 50);
    CHECK(b.book.serialize().front() == previous_layout);
    check_snapshot(b.book);
    b.rules_version = Command::rules_with_edits;
    b.apply(edit(id, new_price(40)));
    CHECK(b.book.serialize().front() == previous_layout + 1);
}

}  // namespace
}  // namespace gavel::auction
