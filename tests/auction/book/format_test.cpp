#include <doctest/doctest.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/base/json.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/house/live_book.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/auction/ruled_commands.h"

// Numbered fields, and the first ones: the estimates and the donor of a lot.
namespace gavel::auction {
namespace {

// One type as an earlier and as a later release has it.
struct Crate {
    std::uint32_t size = 0;
    std::string label = {};
    friend void fields(Is<Crate> auto& crate, auto& codec) {
        codec(crate.size);
        codec.numbered(field<1, 17>(crate.label));
    }
};
struct LaterCrate {
    std::uint32_t size = 0;
    std::string label = {};
    bool is_fragile = false;
    friend void fields(Is<LaterCrate> auto& crate, auto& codec) {
        codec(crate.size);
        codec.numbered(field<1, 17>(crate.label), field<2, 17>(crate.is_fragile));
    }
};

std::string hex_of(const auto& value, std::uint8_t version) {
    Encoder out(version);
    out(value);
    return to_hex(out.take());
}

Crate crate_in(const std::string& hex, std::uint8_t version) {
    const std::string bytes = from_hex(hex).value();
    Decoder in(bytes);
    in.version = version;
    auto crate = in.next<Crate>();
    in.expect_end();
    return crate;
}

TEST_CASE("a numbered field is written after its number, and not with its default") {
    CHECK(hex_of(Crate{5}, 16) == "05000000");
    CHECK(hex_of(Crate{5}, 17) == "0500000000");
    CHECK(hex_of(Crate{5, "a"}, 17) == "0500000001010000006100");
    CHECK(hex_of(LaterCrate{5, "a"}, 17) == hex_of(Crate{5, "a"}, 17));
    CHECK(crate_in("05000000", 16).size == 5);
    CHECK(crate_in("0500000001010000006100", 17).label == "a");
}

TEST_CASE("an unknown, repeated or default field is refused, never skipped") {
    CHECK_THROWS_WITH_AS(crate_in(hex_of(LaterCrate{5, "a", true}, 17), 17),
                         "a field is unknown to this version, or out of order", MalformedBytes);
    CHECK_THROWS_AS(crate_in("0500000001010000006101010000006100", 17), MalformedBytes);
    CHECK_THROWS_AS(crate_in("05000000010000000000", 17), MalformedBytes);
}

Command donated(Command command) {
    LotDetails& details = std::get<CreateAuction>(command.action).details;
    details.estimate_low = money(80);
    details.estimate_high = money(120);
    details.donor = "Corner \"Bakery\"";
    return command;
}

Command edit_by(AuctionId id, const char* request) {
    EditAuction values = read_edit(parse_json(request));
    values.auction_id = id;
    return {.action = std::move(values)};
}

TEST_CASE("the version that a command needs follows from the fields that it uses") {
    const Command made = donated(with_seed(create(proxy_rules(), 50)));
    for (const Command& command :
         {made, prepare("t", made), donated(create("Cake", 5)), edit_by(7, R"({"donor":"Inn"})"),
          edit_by(7, R"({"donor":null})"), edit_by(7, R"({"estimate_high":null})")}) {
        CHECK(first_rules_version(command.action) == 17);
        CHECK(decode(encode(command)) == command);
    }
    CHECK(first_rules_version(edit_by(7, R"({"name":"Cake"})").action) == 10);
    CHECK(first_rules_version(create("Cake", 5).action) == 1);
}

TEST_CASE("no record has one of the versions that only snapshots had") {
    for (const int version : {14, 15, 16}) {
        Command command = close(7);
        command.rules_version = static_cast<std::uint8_t>(version);
        CHECK_THROWS_AS(decode(encode(command)), MalformedBytes);
    }
}

TEST_CASE("a fingerprint covers numbered fields, but not the notation of their amounts") {
    const auto of = [](const char* request) {
        return fingerprint_of(read_create(parse_json(request)));
    };
    const auto low = of(R"({"name":"Cake","starting_bid":5,"estimate_low":8})");
    CHECK(low == of(R"({"name":"Cake","starting_bid":5.0,"estimate_low":8.0})"));
    CHECK(low != of(R"({"name":"Cake","starting_bid":5,"estimate_low":9})"));
    CHECK(low != of(R"({"name":"Cake","starting_bid":5,"estimate_high":8})"));
    CHECK(low != of(R"({"name":"Cake","starting_bid":5})"));
}

TEST_CASE("a command without numbered fields has the fingerprint of version 5") {
    CreateAuction lot{"Cake", "", {50'000}};
    lot.details.category = "Food";
    EditAuction change{7, "Tart"};
    for (const Action& action : {Action(lot), Action(change), Action(PlaceBid{7, "ann", {1}})}) {
        CHECK(fingerprint_of(action) == fnv1a(encode(action, 5)));
    }
}

TEST_CASE("snapshots keep the previous layout until a command has the new version") {
    TimedBook b;
    b.rules_version = last_separate_rules;
    b.make("Lamp", 50);
    CHECK(b.book.serialize().front() == Layout::with_short_journals);
    b.rules_version = format_version;
    const AuctionId id = b.apply(donated(create("Cake", 5))).outcome.auction_id;
    std::string snapshot = b.book.serialize();
    CHECK(snapshot.front() == format_version);
    CHECK(*AuctionBook::deserialize(snapshot).find(id) == b.at(id));
    snapshot.front() = format_version + 1;
    CHECK_THROWS_AS(AuctionBook::deserialize(snapshot), MalformedBytes);
}

TEST_CASE("estimates and donor are public, can be edited, and are part of the proof") {
    LiveBook live;
    const auto apply = [&live](Command command) {
        command.time_us = start_us;
        return live.apply(command);
    };
    AuctionRules rules;
    rules.currency = find_currency("JPY");
    const AuctionId id = apply(donated(with_seed(create(rules, 50)))).auction_id;
    const auto shown = [&] {
        std::string text;
        live.document(id)->append_json(text, live.document(id)->current());
        return parse_json(text);
    };
    CHECK(shown()["estimate_low"] == 80);
    CHECK(shown()["estimate_high"] == 120);
    CHECK(shown()["donor"] == "Corner \"Bakery\"");

    CHECK(apply(edit_by(id, R"({"estimate_low":121})")).code == OutcomeCode::estimates_reversed);
    CHECK(apply(edit_by(id, R"({"estimate_low":90.5})")).code == OutcomeCode::too_fine);
    CHECK(shown()["estimate_low"] == 80);
    CHECK(apply(edit_by(id, R"({"estimate_low":130,"estimate_high":null,"donor":null})")).code ==
          OutcomeCode::accepted);
    CHECK(shown()["estimate_low"] == 130);
    CHECK_FALSE(shown().contains("estimate_high"));
    CHECK_FALSE(shown().contains("donor"));

    const std::string proof = proof_of(*live.book().find(id), "log");
    CHECK(proof.find(R"("estimate_low":80,"estimate_high":120,"donor":"Corner \"Bakery\"")") !=
          std::string::npos);
    CHECK(proof.find(R"("act":"edit","estimate_low":130,"estimate_high":null,"donor":"")") !=
          std::string::npos);
    CHECK(check_proof(proof, std::nullopt).holds());
}

TEST_CASE("a create names the estimate or donor that it cannot use") {
    const auto reason = [](const std::string& members) {
        const JSONRequest request(
            "POST", "/", R"({"name":"Cake","starting_bid":5,"currency":"JPY",)" + members + "}");
        const auto ignored = read_new_auction(request, request.object()).ignored;
        return ignored.empty() ? "" : ignored.front().advice;
    };
    CHECK(reason(R"("estimate_low":8,"estimate_high":8,"donor":"Inn")") == "");
    CHECK(reason(R"("estimate_low":9,"estimate_high":8)") ==
          "estimate_low must not be above estimate_high");
    CHECK(reason(R"("estimate_low":8.5)") == "estimate_low has too many decimals for JPY");
    CHECK(reason(R"("donor":5)") == "donor must be text");
    CHECK(reason(R"("donor":")" + std::string(201, 'x') + '"') ==
          "donor is longer than 200 characters");
}

}  // namespace
}  // namespace gavel::auction
