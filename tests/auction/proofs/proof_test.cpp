#include "services/auction/proofs/proof.h"

#include <doctest/doctest.h>

#include <sstream>

#include "common/base/json.h"
#include "services/auction/house/live_book.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/auction/ruled_commands.h"

namespace gavel::auction {
namespace {

std::vector<std::string> lines_of(const std::string& text) {
    std::vector<std::string> lines;
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    return lines;
}

std::string joined(const std::vector<std::string>& lines) {
    std::string text;
    for (const auto& line : lines) text += line + "\n";
    return text;
}

std::string sha256_of(const std::string& line) {
    return to_hex(bytes_of(gavel::sha256_of({line})));
}

// Computes the hashes and the head of changed lines again, like a forger.
std::string chained_again(std::vector<std::string> lines) {
    std::string before(64, '0');
    auto header = nlohmann::ordered_json::parse(lines[0]);
    int entries = 0;
    for (auto& line : lines) {
        auto object = nlohmann::ordered_json::parse(line);
        if (!object.contains("before")) continue;
        object["n"] = ++entries;
        object["before"] = before;
        line = json_text(object);
        before = sha256_of(line);
    }
    header["acts"] = entries;
    header["head"] = before;
    lines[0] = json_text(header);
    return joined(lines);
}

std::string replaced(std::string text, const std::string& what, const std::string& with) {
    const auto at = text.find(what);
    REQUIRE(at != std::string::npos);
    return text.replace(at, what.size(), with);
}

// An auction with maximums, a reserve, soft close and retractions, and one command each second.
struct ProvedSale : TimedBook {
    ProvedSale() {
        AuctionRules rules = proxy_rules();
        rules.reserve = money(80);
        rules.retractions = true;
        rules.soft_close = SoftClose{3'600, 3'600, 100, 0};
        id = entry(with_seed(create(rules, 50))).outcome.auction_id;
        entry(maximum(id, "ann", 4'321));
        entry(bid(id, "bob", 90));
        entry(bids(id, {{"cy", 40}, {"cy", 100}}));
        entry(bid(id, "bob", 61));  // too low
        entry(maximum(id, "dan", 234));
        entry(retract(id, "cy"));
    }
    Applied entry(Command command) {
        now_us += second_us;
        return apply(std::move(command));
    }
    std::string proof() const { return proof_of(at(id), "log"); }
    AuctionId id = 0;
};

ProofReport::Fault fault_of(const std::string& proof) {
    const auto report = check_proof(proof);
    REQUIRE_FALSE(report.holds());
    return report.faults[0];
}

TEST_CASE("an accepted command has a receipt, and a refused one has none") {
    ProvedSale sale;
    std::vector<Receipt> receipts;
    for (const auto& command : {maximum(sale.id, "cy", 300), bid(sale.id, "cy", 310)}) {
        const Applied applied = sale.entry(command);
        REQUIRE(applied.receipt.has_value());
        CHECK(applied.receipt->index == applied.outcome.index);
        CHECK(applied.receipt->time_us == sale.now_us);
        receipts.push_back(*applied.receipt);
    }
    CHECK_FALSE(sale.entry(bid(sale.id, "dan", 60)).receipt);
    CHECK_FALSE(sale.entry(bid(7, "dan", 60)).receipt);
    CHECK_FALSE(sale.entry(expire(sale.id)).receipt);
    CHECK(sale.entry(close(sale.id)).receipt);
    CHECK_FALSE(sale.entry(close(sale.id)).receipt);
    std::size_t found = 0;
    for (const auto& line : lines_of(sale.proof())) {
        for (const auto& receipt : receipts) {
            if (sha256_of(line) == to_hex(bytes_of(receipt.hash))) ++found;
        }
    }
    CHECK(found == receipts.size());
}

TEST_CASE("a proof holds if any order of its secret maximums gives its prices, and only then") {
    TimedBook b;
    AuctionRules rules = proxy_rules();
    rules.retractions = true;
    const AuctionId id = b.apply(with_seed(create(rules, 10))).outcome.auction_id;
    const CorrectAuction paper{.auction_id = id,
                               .kind = CorrectionKind::award,
                               .bidder = "bob",
                               .price = money(50),
                               .competes = true};
    for (const Command& command : {maximum(id, "ann", 100), maximum(id, "ann", 200),
                                   retract(id, "ann"), Command{.action = paper}}) {
        REQUIRE(code_of(b.apply(command)) == OutcomeCode::accepted);
    }
    const std::string proof = proof_of(b.at(id), "log");
    check_holds(chained_again(lines_of(proof)));
    auto one_maximum = lines_of(proof);
    one_maximum.erase(one_maximum.begin() + 3);
    CHECK(fault_of(chained_again(one_maximum)).n == 3);
    for (const char* forged : {R"("ann","winning_bid":95)", R"("bob","winning_bid":55)"}) {
        CHECK(
            fault_of(chained_again(lines_of(replaced(proof, R"("ann","winning_bid":55)", forged))))
                .n == 5);
    }
}

TEST_CASE("a repeated command has its first receipt") {
    LiveBook live;
    Command made = create("Lamp", 50);
    live.apply(made);
    const AuctionId id = live.book().auctions()[0]->id;
    const Command first = with_key(bid(id, "ann", 60), "k");
    const auto outcome = live.apply(first);
    REQUIRE(live.receipt(outcome.index) != nullptr);
    const Digest hash = live.receipt(outcome.index)->hash;
    live.apply(bid(id, "bob", 70));
    CHECK(live.apply(first) == outcome);
    CHECK(live.receipt(outcome.index)->hash == hash);
    CHECK(live.receipt(99) == nullptr);
}

TEST_CASE("a plain auction has a proof that anyone can check with a hash tool") {
    TimedBook b;
    const auto id = b.make("Lamp \"\xc3\xa9\"", 50, 60);
    b.apply(bid(id, "ann", 60));
    b.apply(close(id));
    const auto lines = lines_of(proof_of(b.at(id), "log"));
    REQUIRE(lines.size() == 4);
    CHECK(lines[1] ==
          R"({"n":1,"before":")" + std::string(64, '0') +
              R"(","index":1,"time_us":1700000000000000,"act":"create","auction_id":")" +
              std::to_string(id) + R"(","name":"Lamp \")" +
              "\xc3\xa9"
              R"(\"","description":"","starting_bid":50,)"
              R"("duration_seconds":60})");
    CHECK(lines[2] == R"({"n":2,"before":")" + sha256_of(lines[1]) +
                          R"(","index":2,"time_us":1700000000000000,"act":"bid","bidder":"ann",)"
                          R"("amount":60})");
    CHECK(lines[3] == R"({"n":3,"before":")" + sha256_of(lines[2]) +
                          R"(","index":3,"time_us":1700000000000000,"act":"close",)"
                          R"("status":"CLOSED","winner":"ann","price":60})");
    CHECK(lines[0] == proof_header("log", std::to_string(id), 3, sha256_of(lines[3])));
    CHECK(check_proof(joined(lines)).holds());
}

TEST_CASE(
    "a proof has no secrets before the end, and then all but the amounts that no price reached") {
    ProvedSale sale;
    std::string proof = sale.proof();
    for (const char* secret : {":4321", ":234", "\"reserve\":80", "value", "salt"}) {
        CAPTURE(secret);
        CHECK(proof.find(secret) == std::string::npos);
    }
    CHECK(check_proof(proof).holds());
    sale.entry(close(sale.id));
    proof = sale.proof();
    CHECK(proof.find(":4321") == std::string::npos);
    CHECK(proof.find(R"("field":"max_amount","offer":0,"salt":)") != std::string::npos);
    CHECK(proof.find(R"("value":234})") != std::string::npos);
    CHECK(proof.find(R"("value":80})") != std::string::npos);
    const auto report = check_proof(proof);
    CHECK(report.holds());
    CHECK(report.notes.size() == 4);
    CHECK(report.notes[2] == R"(the lot was sold to "ann" for 239.0)");
}

TEST_CASE("one altered byte is found, wherever it is") {
    ProvedSale sale;
    sale.entry(close(sale.id));
    const std::string proof = sale.proof();
    const auto acts_begin = proof.find('\n') + 1;
    std::size_t placed = 0;
    for (std::size_t at = acts_begin; at < proof.size(); at += 7) {
        CAPTURE(at);
        std::string altered = proof;
        altered[at] = altered[at] == '1' ? '2' : '1';
        const auto report = check_proof(altered);
        REQUIRE_FALSE(report.holds());
        const auto entry = std::count(proof.begin(), proof.begin() + static_cast<long>(at), '\n');
        if (report.faults[0].n == static_cast<std::uint64_t>(entry)) ++placed;
    }
    CHECK(placed > proof.size() / 7 / 3);  // the others name the previous entry, or the line
    const auto fault = fault_of(replaced(proof, R"("amount":90)", R"("amount":91)"));
    CHECK(fault.n == 3);
    CHECK(fault.index == 3);
    CHECK(fault.what == "act 3 was altered, or the hash that act 4 records for it was altered");
}

TEST_CASE("a dropped bid is found, with its place") {
    ProvedSale sale;
    sale.entry(close(sale.id));
    auto lines = lines_of(sale.proof());
    lines.erase(lines.begin() + 3);
    const auto fault = fault_of(joined(lines));
    CHECK(fault.n == 3);
    CHECK(fault.what == "act 3 was dropped, after index 2");
    lines = lines_of(sale.proof());
    lines.erase(lines.begin() + 7);
    CHECK(fault_of(joined(lines)).what ==
          "act 7 and all later acts were dropped: the number of acts should be 7");
}

TEST_CASE("two swapped bids are found, with their place") {
    ProvedSale sale;
    sale.entry(close(sale.id));
    auto lines = lines_of(sale.proof());
    std::swap(lines[3], lines[5]);
    const auto fault = fault_of(joined(lines));
    CHECK(fault.n == 3);
    CHECK(fault.index == 6);
    CHECK(fault.what == "act 3 was moved: act 5, of index 6, stands in its place");
}

TEST_CASE("a forged chain breaks the rules or differs from the published heads") {
    ProvedSale sale;
    sale.entry(close(sale.id));
    const std::string proof = sale.proof();
    const std::string heads = heads_of(sale.book, "log").rest();
    CHECK(check_proof(chained_again(lines_of(proof))).holds());
    CHECK(check_proof(proof, heads).holds());

    // Another winner, another price, a bid that is too low.
    auto lines = lines_of(proof);
    lines[7] = replaced(lines[7], R"("winner":"ann")", R"("winner":"bob")");
    CHECK(fault_of(chained_again(lines)).what == R"(act 7: by the rules the winner is "ann")");
    lines = lines_of(proof);
    lines[4] = replaced(lines[4], R"("price":105.0)", R"("price":110.0)");
    CHECK(fault_of(chained_again(lines)).n == 4);
    lines = lines_of(proof);
    lines[3] = replaced(lines[3], R"("amount":90)", R"("amount":52)");
    CHECK(fault_of(chained_again(lines)).what == "act 3: the rules refuse it");

    // The rules allow that the last bid is missing; only the published heads show it.
    ProvedSale open;
    open.entry(bid(open.id, "bob", 300));
    const std::string later_heads = heads_of(open.book, "log").rest();
    lines = lines_of(open.proof());
    lines.pop_back();
    const std::string shorter = chained_again(lines);
    CHECK(check_proof(shorter).holds());
    const auto report = check_proof(shorter, later_heads);
    REQUIRE_FALSE(report.holds());
    CHECK(report.faults[0].what == "the published heads include act 7, which is missing here");
    CHECK_FALSE(check_proof(open.proof(), heads_of(open.book, "another log").rest()).holds());
    CHECK_FALSE(check_proof(open.proof(), heads_of(AuctionBook(), "log").rest()).holds());
}

TEST_CASE("a forged offer of the lot breaks the rules") {
    ProvedSale sale;
    sale.entry(close(sale.id));
    sale.entry({.action = OfferLot{sale.id, "dan"}});
    sale.entry({.action = AnswerLotOffer{sale.id, "dan", true}});
    const auto lines = lines_of(sale.proof());
    CHECK(check_proof(chained_again(lines)).holds());
    const auto forged = [&lines](const std::string& what, const std::string& with) {
        auto changed = lines;
        changed[8] = replaced(changed[8], what, with);
        return fault_of(chained_again(changed)).what;
    };
    CHECK(forged(R"("amount":234)", R"("amount":200)") ==
          "act 8: by the rules the lot is offered at 234.0");
    CHECK(forged(R"("bidder":"dan")", R"("bidder":"bob")") == "act 8: the rules refuse it");
}

TEST_CASE("earlier heads cover the acts up to then") {
    ProvedSale sale;
    sale.entry(bid(7, "bob", 300));  // of another auction
    const std::string heads = heads_of(sale.book, "log").rest();
    sale.entry(bid(sale.id, "bob", 300));
    CHECK(check_proof(sale.proof(), heads).holds());
    // The bid has an index that the heads cover.
    auto lines = lines_of(sale.proof());
    lines.back() = replaced(lines.back(), R"("index":9)", R"("index":8)");
    const auto report = check_proof(chained_again(lines), heads);
    REQUIRE_FALSE(report.holds());
    CHECK(report.faults[0].what == "act 7 is not in the published heads");
}

TEST_CASE("sealed bids are not in proofs and heads before the end") {
    for (const Format format : {Format::sealed_first_price, Format::vickrey}) {
        TimedBook b;
        AuctionRules rules = format_rules(format);
        rules.reserve = money(60);
        const auto id = b.apply(with_seed(create(rules, 50))).outcome.auction_id;
        b.apply(bid(id, "ann", 4'321));
        b.apply(bid(id, "bob", 234));
        b.apply(bids(id, {{"cy", 40}, {"cy", 345}}));
        CHECK(hides_its_bids(b.at(id)));
        CHECK(heads_of(b.book, "log").rest().find("auction_id") == std::string::npos);
        b.apply(close(id));
        CHECK_FALSE(hides_its_bids(b.at(id)));
        const std::string proof = proof_of(b.at(id), "log");
        const bool pays_its_bid = format == Format::sealed_first_price;
        CHECK((proof.find(":4321") != std::string::npos) == pays_its_bid);
        CHECK(proof.find("\"value\":345") != std::string::npos);
        CHECK(check_proof(proof).holds());
        auto lines = lines_of(proof);
        lines[2] = replaced(lines[2], "commitment\":\"", "commitment\":\"f");
        CHECK_FALSE(check_proof(chained_again(lines)).holds());
    }
}

TEST_CASE("the proof of a cancelled auction holds and opens no secrets") {
    ProvedSale sale;
    sale.entry(cancel(sale.id));
    CHECK(sale.proof().find("opens") == std::string::npos);
    const auto report = check_proof(sale.proof());
    CHECK(report.holds());
    CHECK(report.notes.back() ==
          "it was cancelled, so it has no winner and its secrets stay closed");
}

TEST_CASE("the proof of an auction that was created and closed by transactions holds") {
    TimedBook b;
    b.apply(with_seed(prepare("t-1", create(proxy_rules(), 50, 60))));
    b.now_us += second_us;
    const auto id = b.apply(commit("t-1")).outcome.auction_id;
    b.apply(maximum(id, "ann", 100));
    b.now_us += 59 * second_us;
    b.apply(prepare_close("t-2", id));
    b.now_us += 59 * second_us;  // its time is over
    CHECK(b.apply(commit("t-2")).receipt);
    CHECK(b.at(id).status == AuctionStatus::closed);
    CHECK(check_proof(proof_of(b.at(id), "log")).holds());

    // An auction that an abort unlocks ends by itself.
    b.apply(prepare("t-3", create(AuctionRules(proxy_rules()), 50, 60)));
    const auto plain = b.make("Lamp", 50, 60);
    b.apply(prepare_close("t-4", plain));
    b.now_us += 99 * second_us;
    CHECK(b.apply(abort("t-4")).receipt);
    CHECK(check_proof(proof_of(b.at(plain), "log")).holds());
}

TEST_CASE("a proof continues in a book that was restored meanwhile") {
    ProvedSale sale;
    for (int i = 0; i < 3'000; ++i) sale.entry(maximum(sale.id, "ann", 5'000 + i));
    const AuctionBook restored = AuctionBook::deserialize(sale.book.serialize());
    ProofWriter writer(sale.at(sale.id), "log");
    std::string proof;
    for (int i = 0; !writer.finished(); ++i) {
        std::string piece;
        writer.append_piece(i % 2 == 0 ? sale.at(sale.id) : *restored.find(sale.id), piece);
        proof += piece;
    }
    CHECK(proof == sale.proof());
}

TEST_CASE("a text that is no proof is refused") {
    ProvedSale sale;
    const std::string proof = sale.proof();
    const std::string lines[] = {
        "",
        "\n",
        "{}",
        "[1]\n",
        R"({"gavel":"proof","version":2})",
        "\xff\xfe",
        proof + "{",
        proof + "{}\n",
        proof + R"({"opens":1})",
        proof + proof,
        heads_of(sale.book, "log").rest(),
        proof.substr(0, proof.find('\n') + 1),
    };
    for (const auto& text : lines) {
        CAPTURE(text);
        const auto report = check_proof(text);
        REQUIRE_FALSE(report.holds());
        CHECK_FALSE(report.faults[0].what.empty());
    }
}

}  // namespace
}  // namespace gavel::auction
