#include <doctest/doctest.h>

#include <algorithm>
#include <functional>

#include "common/base/json.h"
#include "tests/auction/live_commands.h"

// A house that rewrites its history. It runs the changed commands through a book of its own, with
// the lot's seed, so each forged proof has correct hashes, commitments and prices.
namespace gavel::auction {
namespace {

// One command a second; the first one creates the lot.
using History = std::vector<Command>;

constexpr AuctionId only_lot = start_us / 1'000;

TimedBook book_after(const History& history) {
    TimedBook b;
    for (const Command& command : history) {
        b.apply(command);
        b.now_us += second_us;
    }
    return b;
}

// Takes a place in the log, and changes nothing.
Command idle_entry() {
    return expire(7);
}

std::string receipt_after(History history, std::size_t commands, const std::string& bidder) {
    history.resize(commands);
    return receipt_for(book_after(history).at(only_lot), bidder);
}

// REQUIRES that the forgery passes without the receipt.
ProofReport verified_with(const History& history, const std::string& receipt) {
    const std::string proof = proof_of(book_after(history).at(only_lot), "log");
    REQUIRE(check_proof(proof).holds());
    return check_proof(proof, std::nullopt, {receipt});
}

std::string fault_in(const ProofReport& report) {
    return report.holds() ? "it holds" : report.faults[0].what;
}

std::vector<std::string> warnings_in(const ProofReport& report) {
    std::vector<std::string> warnings = report.notes;
    std::erase_if(warnings, [](const std::string& note) { return !note.starts_with("CHECK"); });
    return warnings;
}

struct FormatCase {
    std::string name;
    Command create;
    std::function<Command(std::string, std::int64_t)> offer;
    std::vector<Command> end = {close(only_lot)};
};

std::vector<FormatCase> format_cases() {
    const auto amount = [](std::string bidder, std::int64_t value) {
        return bid(only_lot, std::move(bidder), value);
    };
    const auto most = [](std::string bidder, std::int64_t value) {
        return maximum(only_lot, std::move(bidder), value);
    };
    const auto listed = [](std::string bidder, std::int64_t value) {
        return bids(only_lot, {{std::move(bidder), value}});
    };
    AuctionRules steps;
    steps.increments = Increments::fixed(money(5));
    AuctionRules live = proxy_rules();
    live.is_live = true;
    const auto lot = [](AuctionRules rules) { return with_seed(create(std::move(rules), 10)); };
    return {{"plain", create("Lamp", 10, 0), amount},
            {"steps", lot(steps), amount},
            {"maximums", lot(proxy_rules()), most},
            {"first price", lot(format_rules(Format::sealed_first_price)), amount},
            {"vickrey", lot(format_rules(Format::vickrey)), amount},
            {"vickrey in lists", lot(format_rules(Format::vickrey)), listed},
            {"live", with_seed(create(live, 10, 0)), most, {}}};
}

TEST_CASE("dishonest house: a dropped, changed or moved bid with a receipt fails in every format") {
    for (const FormatCase& format : format_cases()) {
        CAPTURE(format.name);
        History honest{format.create, idle_entry(), format.offer("bob", 30),
                       format.offer("ann", 50), idle_entry()};
        honest.insert(honest.end(), format.end.begin(), format.end.end());
        const bool is_sealed = hides_its_bids(book_after({format.create}).at(only_lot));
        const auto changed = [&honest](std::size_t position, Command command) {
            History forged = honest;
            forged[position] = std::move(command);
            return forged;
        };
        History later = honest;
        std::swap(later[3], later[4]);
        History swapped = honest;
        std::swap(swapped[2], swapped[3]);
        const std::string at_once = receipt_after(honest, 4, "ann");
        const std::string at_end = receipt_after(honest, honest.size(), "ann");
        for (const std::string& receipt : {at_once, at_end}) {
            const ProofReport report = verified_with(honest, receipt);
            CHECK(fault_in(report) == "it holds");
            CHECK(warnings_in(report).empty());
            const std::string dropped = fault_in(verified_with(changed(3, idle_entry()), receipt));
            CHECK_MESSAGE(dropped.find("dropped") != std::string::npos, dropped);
            for (const History& forged : {changed(3, format.offer("ann", 45)),
                                          changed(3, format.offer("cy", 50)), later, swapped}) {
                const std::string fault = fault_in(verified_with(forged, receipt));
                CHECK_MESSAGE(fault.starts_with("the house has signed"), fault);
            }
        }
        // A line covers the bids before it. A sealed bid has no line until the end.
        for (const History& forged :
             {changed(2, idle_entry()), changed(1, format.offer("cy", 20))}) {
            CHECK(verified_with(forged, at_once).holds() == is_sealed);
            CHECK_FALSE(verified_with(forged, at_end).holds());
        }
        if (format.end.empty()) continue;
        CHECK(fault_in(verified_with(changed(4, format.offer("cy", 90)), at_end))
                  .starts_with(R"(the house has signed that the lot was sold to "ann")"));
    }
}

TEST_CASE("dishonest house: a falling price and a called lot keep their winners") {
    const History dutch{with_seed(create(format_rules(Format::dutch), 100)), idle_entry(),
                        bid(only_lot, "ann", 120)};
    const std::string bought = receipt_after(dutch, 3, "ann");
    CHECK(verified_with(dutch, bought).holds());
    CHECK(fault_in(verified_with({dutch[0], bid(only_lot, "cy", 100)}, bought)) ==
          "the house has signed act 2, but the proof has no act with its index: it was dropped");
    CHECK(fault_in(verified_with({dutch[0], dutch[1], bid(only_lot, "cy", 120)}, bought)) ==
          "the house has signed act 2 with another hash: this act or an earlier one was changed");

    const auto called = [](const std::string& bidder, std::int64_t most) {
        LiveSale b;
        b.done(maximum(b.id, bidder, most));
        for (const LiveAct act : {LiveAct::open, LiveAct::sell, LiveAct::finish}) b.perform({act});
        return b.at(b.id);
    };
    const auto holds = [receipt = receipt_for(called("ann", 50), "ann")](const Auction& lot) {
        REQUIRE(check_proof(proof_of(lot, "log")).holds());
        return check_proof(proof_of(lot, "log"), std::nullopt, {receipt}).holds();
    };
    CHECK(holds(called("ann", 50)));
    CHECK_FALSE(holds(called("cy", 50)));
    CHECK_FALSE(holds(called("ann", 9'000)));
}

// Ann has bid 50 and Bob 30, and the house wants 9,000.
History vickrey_with(Command fourth, Command fifth = idle_entry()) {
    return {with_seed(create(format_rules(Format::vickrey), 10)),
            bid(only_lot, "ann", 50),
            bid(only_lot, "bob", 30),
            std::move(fourth),
            std::move(fifth),
            close(only_lot)};
}

// The proof of a history in which Ann's bid was high enough, with the commitment to her true one.
std::string with_true_commitment(const History& forged, const History& honest) {
    const auto commitment_in = [](const std::string& proof) {
        return proof.substr(proof.find(R"(mount":{"commitment":")") + 22, 64);
    };
    const std::string untouched = proof_of(book_after(forged).at(only_lot), "log");
    std::string proof = untouched;
    const auto replace = [&proof](const std::string& from, const std::string& to) {
        proof.replace(proof.find(from), from.size(), to);
    };
    const auto line_of = [](const std::string& text, int n) {
        const std::size_t begin = text.find("{\"n\":" + std::to_string(n) + ',');
        return begin == std::string::npos ? "" : text.substr(begin, text.find('\n', begin) - begin);
    };
    replace(commitment_in(proof), commitment_in(proof_of(book_after(honest).at(only_lot), "log")));
    for (int n = 1; !line_of(untouched, n).empty(); ++n) {
        replace(sha256_text(line_of(untouched, n)), sha256_text(line_of(proof, n)));
    }
    return proof;
}

TEST_CASE("dishonest house: a price above the bidder's true amount contradicts her receipt") {
    const History honest = vickrey_with(idle_entry());
    History forged = vickrey_with(bid(only_lot, "shill", 9'000));
    forged[1] = bid(only_lot, "ann", 9'999);
    std::string proof = with_true_commitment(forged, honest);
    REQUIRE(proof.find(R"("winner":"ann","price":9000)") != std::string::npos);
    REQUIRE(check_proof(proof).holds());
    CHECK(fault_in(check_proof(proof, std::nullopt, {receipt_after(honest, 2, "ann")})) ==
          "the proof contradicts the bidder's true amounts (50.0); "
          R"(act 5: by the rules the winner is "shill", )"
          R"(but by the proof the lot was sold to "ann" for 9000.0)");

    const History rising{with_seed(create(proxy_rules(), 10)), maximum(only_lot, "ann", 50),
                         close(only_lot)};
    proof = with_true_commitment({rising[0], maximum(only_lot, "ann", 9'999),
                                  bid(only_lot, "shill", 9'000), close(only_lot)},
                                 rising);
    REQUIRE(check_proof(proof).holds());
    CHECK(fault_in(check_proof(proof, std::nullopt, {receipt_after(rising, 2, "ann")})) ==
          "the proof contradicts the bidder's true amounts (50.0); "
          R"(act 3: by the rules the leader is "shill", )"
          R"(but by the proof the lot was sold to "ann" for 9005.0)");
}

TEST_CASE(
    "dishonest house: a secret bid in the bidder's name is listed, with the result without it") {
    const std::string sealed = receipt_after(vickrey_with(idle_entry()), 2, "ann");
    ProofReport report = verified_with(
        vickrey_with(bid(only_lot, "ann", 9'999), bid(only_lot, "shill", 9'000)), sealed);
    CHECK(report.holds());
    const std::string listed = "CHECK act 4, of 2023-11-14 22:13:23 UTC, is a secret bid";
    const std::string unopened = " in the bidder's name that the receipt does not open";
    CHECK(warnings_in(report) ==
          std::vector<std::string>{
              listed + unopened,
              R"(CHECK without that bid, the lot would have been sold to "shill" for 50.0)"});

    History first_price = vickrey_with(bid(only_lot, "ann", 9'000));
    first_price[0] = with_seed(create(format_rules(Format::sealed_first_price), 10));
    report = verified_with(first_price, receipt_after(first_price, 2, "ann"));
    CHECK(warnings_in(report) ==
          std::vector<std::string>{
              listed + " of 9000" + unopened,
              R"(CHECK without that bid, the lot would have been sold to "ann" for 50.0)"});

    const History rising{with_seed(create(proxy_rules(), 10)),
                         maximum(only_lot, "ann", 50),
                         bid(only_lot, "bob", 30),
                         maximum(only_lot, "ann", 9'999),
                         bid(only_lot, "cy", 9'000),
                         close(only_lot)};
    CHECK(warnings_in(verified_with(rising, receipt_after(rising, 2, "ann"))) ==
          std::vector<std::string>{
              listed + unopened,
              R"(CHECK without that bid, the lot would have been sold to "cy" for 9000.0)"});
}

TEST_CASE("dishonest house: the terms of a sealed lot are those that it had at the bid") {
    const History honest = vickrey_with(idle_entry());
    History forged = honest;
    forged[0] = with_seed(create(format_rules(Format::sealed_first_price), 10));
    CHECK(fault_in(verified_with(forged, receipt_after(honest, 2, "ann"))) ==
          "the lot had other terms when the house signed the sealed bid");
}

TEST_CASE("dishonest house: a signed result that the proof does not have fails") {
    const History honest = vickrey_with(idle_entry());
    std::string statement = statement_for(book_after(honest).at(only_lot), "ann");
    statement.replace(statement.find(R"("price":30)"), 10, R"("price":20)");
    CHECK(fault_in(verified_with(honest, signed_receipt(statement, house_key()))) ==
          R"(the house has signed that the lot was sold to "ann" for 20.0, )"
          R"(but by the proof it was sold to "ann" for 30.0)");
}

TEST_CASE("signed receipts: a file that the house has not signed proves nothing against it") {
    const History honest = vickrey_with(idle_entry());
    const nlohmann::json genuine = parse_json(receipt_after(honest, 2, "ann"));
    const auto fault_with = [&](const char* name, const nlohmann::json& value) {
        nlohmann::json file = genuine;
        file[name] = value;
        return fault_in(verified_with(honest, json_text(file)));
    };
    const std::string wrong = "the signature of the receipt is wrong";
    std::string statement = genuine["signed"];
    CHECK(fault_with("signed", statement) == "it holds");
    CHECK(fault_with("signed", statement.replace(statement.find("ann"), 3, "bob"))
              .starts_with(wrong));
    CHECK(fault_with("signature", "AAAA").starts_with(wrong));
    CHECK(
        fault_with("public_key", SigningKey(std::string(32, 'x')).public_key()).starts_with(wrong));
    CHECK(fault_with("public_key", "key") == "the receipt has no public key for Ed25519");
    CHECK(fault_with("openings", 5) == "`openings` in the receipt must be a list");
    nlohmann::json openings = genuine["openings"];
    openings[0]["value"] = 50.0;
    CHECK(fault_with("openings", openings) == "it holds");
    openings[0]["value"] = 49;
    CHECK(fault_with("openings", openings).starts_with("no bid of the proof has the amount 49.0"));
    openings[0]["salt"] = "00";
    CHECK(fault_with("openings", openings).starts_with("each opening needs `salt`"));
    CHECK(fault_in(verified_with(honest, "Gavel-Receipt: index=2"))
              .starts_with("the receipt's file is not a signed bid receipt"));
}

TEST_CASE("signed receipts: a later sale to another bidder is reported") {
    History history = vickrey_with(idle_entry());
    const std::string receipt = receipt_after(history, history.size(), "ann");
    history.push_back({.action = OfferLot{only_lot, "bob"}});
    history.push_back({.action = AnswerLotOffer{only_lot, "bob", true}});
    const ProofReport report = verified_with(history, receipt);
    CHECK(report.holds());
    CHECK(warnings_in(report) ==
          std::vector<std::string>{
              R"(CHECK when the receipt was signed, the lot was sold to "ann" for 30.0; )"
              "a later act has changed that"});
    CHECK(std::ranges::count(report.notes, R"(the lot was sold to "bob" for 30.0)") == 1);
}

TEST_CASE("signed receipts: a mistaken file is named, and does not read like a forgery") {
    const Auction lot = book_after(vickrey_with(idle_entry())).at(only_lot);
    const std::string proof = proof_of(lot, "log");
    const std::string receipt = receipt_for(lot, "ann");
    CHECK(fault_in(check_proof(receipt)).starts_with("the file is a bid receipt"));
    CHECK(fault_in(check_proof(receipt, std::nullopt, {proof}))
              .starts_with("the receipt's file is a proof"));
    CHECK(fault_in(check_proof(R"({"error":"auction not found"})")) ==
          R"(the file is not a proof, but this error of the server: "auction not found")");
    CHECK(fault_in(check_proof(proof + proof)).find("begins another proof") != std::string::npos);
}

TEST_CASE("signed receipts: one for a sealed lot is the same whatever the others have bid") {
    const Command lot = with_seed(create(format_rules(Format::vickrey), 10));
    const Command own = bid(only_lot, "ann", 50);
    const std::string alone = receipt_after({lot, idle_entry(), own, idle_entry()}, 4, "ann");
    CHECK(receipt_after({lot, bid(only_lot, "bob", 30), own, bid(only_lot, "cy", 70)}, 4, "ann") ==
          alone);
}

TEST_CASE("signed receipts: a bid with the index of a lost one has another salt") {
    const History before{with_seed(create(proxy_rules(), 10)), idle_entry()};
    const auto opening_after = [&before](std::int64_t seconds, std::uint8_t version) {
        TimedBook b;
        b.rules_version = version;
        for (const Command& command : before) b.apply(command);
        b.now_us += seconds * second_us;
        b.apply(maximum(only_lot, "ann", 50));
        check_snapshot(b.book);
        return openings_of(b.at(only_lot)).at("ann");
    };
    CHECK(opening_after(1, format_version) != opening_after(2, format_version));
    CHECK(opening_after(1, 25) == opening_after(2, 25));  // the hashed lines of older lots stay
}

}  // namespace
}  // namespace gavel::auction
