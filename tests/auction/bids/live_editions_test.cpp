#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/auction/book/sums/positions.h"
#include "services/auction/lot_json/uncounted_bids.h"
#include "tests/auction/live_commands.h"

// Where live lots meet undos, accounts and corrections. Each rule is tested together with the
// effect that the same commands keep in a log of format 21.
namespace gavel::auction {
namespace {

struct EditionSale : LiveSale {
    explicit EditionSale(bool strict, AuctionRules rules = proxy_rules())
        : LiveSale(std::move(rules), strict ? Command::rules_with_strict_live_acts : 21) {
        add_accounts();
    }
    OutcomeCode by_clerk(LiveMove move) { return code(sent_by("#4", act(std::move(move)))); }
    void sell_in_room(const std::string& winner, std::int64_t price) {
        perform({LiveAct::open});
        perform({LiveAct::floor, "", price});
        perform({LiveAct::sell, winner});
    }
    // Ends the lot, whatever its stage is.
    void check_to_end() {
        check_invariants();
        apply(act({LiveAct::pass}));
        apply(close(id));
        REQUIRE(is_over(at(id).status));
        check_invariants();
        check_proofs();
    }
};

// Runs a test case with the strict rules, and again with those of format 21.
bool runs_strictly() {
    bool is_strict = true;
    SUBCASE("strict") {}
    SUBCASE("format 21") {
        is_strict = false;
    }
    return is_strict;
}

OutcomeCode refused_if(bool is_refused, OutcomeCode code) {
    return is_refused ? code : OutcomeCode::accepted;
}

TEST_CASE("live: an undo reaches the bids before a park, but no maximum of an upcoming lot") {
    const bool is_strict = runs_strictly();
    EditionSale b(is_strict);
    b.done(maximum(b.id, "ann", 50));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 100});
    b.perform({.act = LiveAct::call, .call = LiveCall::last_call});
    b.perform({LiveAct::floor, "", 200});
    b.perform({LiveAct::park});
    b.done(maximum(b.id, "bob", 300));
    b.perform({LiveAct::open, "", 250});
    CHECK(b.code(b.act({LiveAct::undo})) == refused_if(!is_strict, OutcomeCode::nothing_to_undo));
    if (is_strict) {
        CHECK(b.shown() == "bob 105, ask 110");
        b.perform({LiveAct::undo});
        CHECK(b.shown() == "bob 55, ask 60");
        CHECK(b.state().stage == LiveStage::on_block);
        CHECK(b.code(b.act({LiveAct::undo})) == OutcomeCode::nothing_to_undo);
    }
    b.check_to_end();
}

TEST_CASE("live: an undo corrects a parked lot while another one is on the block") {
    LiveSale b;
    const AuctionId parked = b.id;
    b.perform({LiveAct::open});
    b.done(b.online("ann", 100));
    b.perform({LiveAct::park});
    b.done(maximum(b.id, "ann", 400));
    const AuctionId current = b.id = b.add_live();
    b.perform({LiveAct::open});
    b.id = parked;
    b.perform({LiveAct::undo});
    CHECK(b.shown() == "ann 10, ask 15");
    CHECK(b.state().maximum == money(400).units);
    CHECK(b.state().stage == LiveStage::upcoming);
    CHECK(b.sale_at(b.sale_id).on_block == current);
}

TEST_CASE("live: an undone bid does not count, and a renamed winner's bid counts once") {
    EditionSale b(true);
    const auto counted = [&b] {
        const auto entries = static_cast<std::uint32_t>(b.at(b.id).bids.size());
        return entries - uncounted_bids(b.at(b.id), entries);
    };
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "#1", 100});
    b.perform({LiveAct::floor, "", 200});
    CHECK(counted() == 2);
    b.perform({LiveAct::undo});
    CHECK(counted() == 1);
    b.perform({LiveAct::sell});
    b.perform({LiveAct::name, "#2"});
    CHECK(counted() == 1);
}

TEST_CASE("live: a suspension voids the guest's bids on the block") {
    const bool is_strict = runs_strictly();
    EditionSale b(is_strict);
    b.done(maximum(b.id, "#1", 300));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 100});
    b.apply(sent_by("#4", {.action = SetAccount{.account = 1, .state = AccountState::suspended}}));
    CHECK(b.shown() == (is_strict ? "#room 100, ask 105" : "#1 105, ask 110"));
    CHECK(b.code(b.act({LiveAct::sell, is_strict ? "#2" : ""})) ==
          refused_if(!is_strict, OutcomeCode::suspended));
    b.check_to_end();
}

TEST_CASE("live: a maximum on an upcoming lot counts unless its guest is suspended at the open") {
    EditionSale b(true);
    b.done(maximum(b.id, "#1", 300));
    b.done(maximum(b.id, "#2", 50));
    b.set_state(1, AccountState::suspended);
    CHECK(b.shown() == "#1 55, ask 60");
    SUBCASE("still suspended") {
        b.perform({LiveAct::open});
        CHECK(b.shown() == "#2 10, ask 15");
        CHECK(proof_of(b.at(b.id), "log").find(R"("voids":["#1"])") != std::string::npos);
    }
    SUBCASE("active again") {
        b.set_state(1, AccountState::active);
        b.perform({LiveAct::open});
        CHECK(b.shown() == "#1 55, ask 60");
    }
    SUBCASE("voided by the clerk") {
        CHECK(b.code(sent_by("#4", void_bid(b.id, "#2", true))) == OutcomeCode::not_own_entry);
        b.done(sent_by("#4", void_bid(b.id, "#1", true)));
        CHECK(b.shown() == "#2 10, ask 15");
    }
    b.check_to_end();
}

TEST_CASE("live: the maximum of a guest who was suspended before the upgrade does not answer") {
    EditionSale b(false);
    b.done(maximum(b.id, "#1", 300));
    b.perform({LiveAct::open});
    b.set_state(1, AccountState::suspended);
    b.rules_version = Command::current_rules_version;
    b.perform({LiveAct::floor, "", 100});
    CHECK(b.shown() == "#room 100, ask 105");
    b.check_to_end();
}

TEST_CASE("live: deleting the winner's account before the finish leaves the lot unsold") {
    const bool is_strict = runs_strictly();
    for (const bool is_online : {false, true}) {
        CAPTURE(is_online);
        EditionSale b(is_strict);
        b.perform({LiveAct::open});
        b.perform({LiveAct::floor, "", 100});
        if (is_online) b.done(b.online("#1", 105));
        b.perform({LiveAct::sell, "#1"});
        b.perform({LiveAct::pass_out, "#2"});
        b.set_state(1, AccountState::deleted);
        CHECK(b.state().stage == (is_strict ? LiveStage::passed : LiveStage::knocked_down));
        b.perform({LiveAct::finish});
        CHECK(current_result(b.at(b.id)).winner == (is_strict ? "" : "#1"));
        CHECK(current_result(b.at(b.at(b.id).live()->passed_out.at(0))).winner == "#2");
        b.check_to_end();
    }
}

TEST_CASE("live: the clerk can call a lot again whose winner was deleted") {
    EditionSale b(true);
    b.sell_in_room("#1", 100);
    b.set_state(1, AccountState::deleted);
    b.perform({LiveAct::undo});
    b.perform({LiveAct::sell, "#2"});
    b.check_to_end();
    CHECK(result_text(b.at(b.id)) == "#2 100");
}

TEST_CASE("live: an undo restores no bid of an account that was deleted after the hammer") {
    EditionSale b(true);
    b.done(maximum(b.id, "#1", 50));
    b.sell_in_room("#2", 100);
    b.set_state(1, AccountState::deleted);
    CHECK(b.state().stage == LiveStage::knocked_down);
    b.perform({LiveAct::undo});
    b.perform({LiveAct::undo});
    CHECK(b.shown() == " 10, ask 10");
    b.check_to_end();
}

TEST_CASE("live: sell refuses another winner while the floor leader's maximum stands") {
    const bool is_strict = runs_strictly();
    EditionSale b(is_strict);
    b.done(maximum(b.id, "#1", 300));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "#1", 110});
    CHECK(b.code(b.act({LiveAct::sell, "#2"})) == refused_if(is_strict, OutcomeCode::other_winner));
    if (is_strict) {
        b.perform({LiveAct::sell});
        CHECK(b.code(b.act({LiveAct::finish, "#2"})) == OutcomeCode::other_winner);
    }
    b.check_to_end();
    CHECK(result_text(b.at(b.id)) == (is_strict ? "#1 110" : "#2 110"));
}

TEST_CASE("live: a wrong paddle can be replaced if its guest's maximum was outbid before") {
    EditionSale b(true);
    b.done(maximum(b.id, "#1", 50));
    b.perform({LiveAct::open});
    b.perform({LiveAct::floor, "", 60});
    b.perform({LiveAct::floor, "#1", 70});
    b.perform({LiveAct::sell, "#2"});
}

TEST_CASE("live: no merge and no undo sell a lot to its consignor") {
    for (const bool is_strict : {true, false}) {
        CAPTURE(is_strict);
        EditionSale b(is_strict, consigned_by("#3"));
        b.perform({LiveAct::open});
        b.done(b.online("#1", 100));
        b.perform({LiveAct::floor, "", 110});
        CHECK(b.code({.action = MergeAccounts{1, 3}}) ==
              (is_strict ? OutcomeCode::leads_own_lot : OutcomeCode::accounts_changed));
        if (is_strict) continue;
        b.rules_version = Command::current_rules_version;
        CHECK(b.code(b.act({LiveAct::sell, "#1"})) == OutcomeCode::seller_bids);
        b.perform({LiveAct::undo});
        CHECK(b.shown() == " 10, ask 10");
        b.check_to_end();
    }
}

TEST_CASE("live: an undo leaves a copy alone that was awarded again, paid or collected") {
    const bool is_strict = runs_strictly();
    for (const bool is_awarded : {true, false}) {
        CAPTURE(is_awarded);
        EditionSale b(is_strict);
        b.sell_in_room("#1", 100);
        b.perform({LiveAct::pass_out, "#2"});
        const AuctionId copy = b.at(b.id).live()->passed_out.at(0);
        b.done(is_awarded ? award(copy, "#3", 100)
                          : Command{.action = MarkSettlement{.auctions = {copy}, .paid = true}});
        CHECK(b.by_clerk({LiveAct::undo}) == refused_if(is_strict, OutcomeCode::copy_changed));
        CHECK((result_text(b.at(copy)) == "unsold") != is_strict);
        if (is_strict) {
            b.done(void_result(copy));
            CHECK(b.by_clerk({LiveAct::undo}) == OutcomeCode::accepted);
            CHECK(b.catalogue() == "1: unsold; ");
        }
        b.check_to_end();
    }
}

TEST_CASE("live: an undone copy leaves the catalogue, the invoice and the statement") {
    const bool is_strict = runs_strictly();
    EditionSale b(is_strict, consigned_by("#3"));
    b.sell_in_room("#1", 100);
    b.perform({LiveAct::pass_out, "#2"});
    const AuctionId copy = b.at(b.id).live()->passed_out.at(0);
    b.perform({LiveAct::undo});
    b.check_to_end();
    CHECK(b.catalogue() == (is_strict ? "1: #1 100; " : "1: #1 100; 1A: unsold; "));
    const Sale& sale = b.sale_at(b.sale_id);
    CHECK(balance_of(sale, sale.ledger.party({2})) == 0);
    CHECK(sale.ledger.party({3}).consigned.contains(copy) == !is_strict);
    CHECK(b.book.accounts().commitments(2).in(b.sale_id) == 0);
    CHECK(b.code(award(copy, "#2", 100)) == refused_if(is_strict, OutcomeCode::not_found));
}

TEST_CASE("live: clerks neither make nor undo a copy that they consign or buy") {
    const bool is_strict = runs_strictly();
    const OutcomeCode expected = refused_if(is_strict, OutcomeCode::own_invoice);
    for (const bool is_consignor : {true, false}) {
        CAPTURE(is_consignor);
        EditionSale b(is_strict, consigned_by(is_consignor ? "#4" : "#3"));
        const std::string buyer = is_consignor ? "#2" : "#4";
        b.sell_in_room("#1", 100);
        CHECK(b.by_clerk({LiveAct::pass_out, buyer}) == expected);
        b.perform({LiveAct::pass_out, buyer});
        CHECK(b.by_clerk({LiveAct::undo}) == expected);
    }
}

TEST_CASE("live: clerks sell to themselves only at a price that they have not lowered") {
    const bool is_strict = runs_strictly();
    const OutcomeCode expected = refused_if(is_strict, OutcomeCode::own_invoice);
    EditionSale low(is_strict);
    low.perform({LiveAct::open, "", 1});
    low.done(low.online("#4", 1));
    CHECK(low.by_clerk({LiveAct::sell}) == expected);

    EditionSale undone(is_strict);
    undone.perform({LiveAct::open});
    undone.done(undone.online("#4", 10));
    undone.done(undone.online("#1", 500));
    undone.perform({LiveAct::undo});
    CHECK(undone.by_clerk({LiveAct::sell}) == expected);

    EditionSale fair(is_strict);
    fair.perform({LiveAct::open});
    fair.done(fair.online("#4", 10));
    CHECK(fair.by_clerk({LiveAct::sell}) == OutcomeCode::accepted);
    CHECK(fair.by_clerk({LiveAct::finish}) == OutcomeCode::accepted);
}

}  // namespace
}  // namespace gavel::auction
