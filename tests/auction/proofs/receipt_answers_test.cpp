#include <doctest/doctest.h>

#include "services/auction/proofs/bid_receipt.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/auction/service.h"

// Salts, signed receipts and their keys as the auction service answers them.
namespace gavel::auction {
namespace {

using nlohmann::json;

struct SigningHouse : Service {
    std::string lot(const std::string& rules) {
        const auto made = post("/auctions", R"({"name":"Lamp","starting_bid":10,)" + rules + "}");
        REQUIRE(made->status() == 201);
        return "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
    }
    Answer receipt(const std::string& path, const Headers& caller) {
        auto answer = start("GET", path + "/receipt", {}, caller);
        for (int i = 0; i < 100 && !answer->arrived; ++i) scheduler.advance_ms(1);
        REQUIRE(answer->arrived);
        return answer;
    }
    ProofReport verify(const std::string& path, const json& file) {
        return check_proof(read(start("GET", path + "/proof")), std::nullopt, {json_text(file)});
    }
    json keys() { return parse_json(send("GET", "/log/keys")->body())["keys"]; }

    Headers ann = sign_in();
    Headers bob = sign_in();
};

bool has_salt(const Answer& answer) {
    return answer->response.headers.find("Gavel-Salt").has_value();
}

TEST_CASE("salts: only the response to a secret amount has one, and so has its repetition") {
    SigningHouse s;
    const std::string path = s.lot(R"("proxy":true,"increments":1)");
    Headers keyed = s.ann;
    keyed.add("Idempotency-Key", "k");
    const auto first = s.post(path + "/bid", R"({"max_amount":50})", keyed);
    REQUIRE(first->header("Gavel-Salt").size() == 32);
    CHECK_FALSE(has_salt(s.post(path + "/bid", R"({"amount":20})", s.bob)));
    CHECK_FALSE(has_salt(s.post(path + "/bid", R"({"max_amount":11})", s.bob)));  // too low
    CHECK(s.post(path + "/bid", R"({"max_amount":50})", keyed)->header("Gavel-Salt") ==
          first->header("Gavel-Salt"));
    CHECK_FALSE(has_salt(s.post(path + "/bid", R"({"max_amount":51})", keyed)));
    const auto receipt = s.receipt(path, s.ann);
    CHECK_FALSE(has_salt(receipt));
    CHECK(receipt->body().find(first->header("Gavel-Salt")) == std::string::npos);

    s.post(path + "/close");
    json file = parse_json(receipt->body());
    file["openings"] = {{{"salt", first->header("Gavel-Salt")}, {"value", 50}}};
    const ProofReport report = s.verify(path, file);
    CHECK(report.holds());
    CHECK(std::count(
              report.notes.begin(), report.notes.end(),
              "the receipt opens 1 secret amount, with which the rules give the same prices") == 1);
}

TEST_CASE("signed receipts: an id that is not a number is not found") {
    SigningHouse s;
    CHECK(s.receipt("/auctions/x", s.ann)->status() == 404);
}

TEST_CASE("salts: a list of bids gets one item for each accepted bid, up to a limit") {
    SigningHouse s;
    const std::string path = s.lot(R"("proxy":true,"increments":1)");
    const std::string salts =
        s.post(path + "/bids/bulk",
               R"({"bids":[{"amount":20},{"max_amount":5},{"max_amount":70}]})", s.ann)
            ->header("Gavel-Salt");
    REQUIRE(salts.starts_with("none, "));
    json file = parse_json(s.receipt(path, s.ann)->body());
    file["openings"] = {{{"salt", salts.substr(6)}, {"value", 70}}};
    CHECK(s.verify(path, file).holds());

    json many = json::array();
    while (many.size() < limits::max_salted_bids) many.push_back({{"max_amount", 80}});
    CHECK(has_salt(s.post(path + "/bids/bulk", json_text(json{{"bids", many}}), s.ann)));
    many.push_back({{"max_amount", 90}});
    const auto answer = s.post(path + "/bids/bulk", json_text(json{{"bids", many}}), s.ann);
    CHECK(answer->status() == 200);
    CHECK_FALSE(has_salt(answer));
}

TEST_CASE(
    "signed receipts: a caller gets only her own, and the staff learn nothing of sealed bids") {
    SigningHouse s;
    const std::string path = s.lot(R"("format":"vickrey")");
    const std::vector<Headers> others{s.bob, s.sign_in(Role::clerk), s.sign_in(Role::manager)};
    const std::string without_bids = s.receipt(path, s.bob)->body();
    s.post(path + "/bid", R"({"amount":987.25})", s.ann);
    for (const Headers& other : others) {
        const auto answer = s.send("GET", path + "/receipt?bidder=%231", {}, other);
        CHECK(answer->status() == 404);
        CHECK(answer->body() == without_bids);
    }
    CHECK(s.receipt(path, {})->status() == 401);
    const json own =
        parse_json(parse_json(s.receipt(path, s.ann)->body())["signed"].get<std::string>());
    std::string names;
    for (const auto& item : own.items()) names += item.key() + " ";
    CHECK(names == "auction_id bidders gavel generation log_id sealed_bids terms version ");
    REQUIRE(own["sealed_bids"].size() == 1);
    CHECK(own["sealed_bids"][0].size() == 3);
    CHECK(json_text(own).find("987.25") == std::string::npos);
}

TEST_CASE("signed receipts: a merged account has the bids of both numbers, and old receipts hold") {
    SigningHouse s;
    const std::string path = s.lot(R"("format":"sealed_first_price")");
    s.post(path + "/bid", R"({"amount":20})", s.ann);
    s.post(path + "/bid", R"({"amount":30})", s.bob);
    const json before = parse_json(s.receipt(path, s.bob)->body());
    s.apply(MergeAccounts{1, 2});
    const Headers& holder = s.accounts().holder_of(1) == 1 ? s.ann : s.bob;
    const std::string merged = s.receipt(path, holder)->body();
    CHECK(read_receipt(merged).bidders == std::vector<std::string>{"#1", "#2"});
    CHECK(read_receipt(merged).sealed_bids.size() == 2);
    s.post(path + "/close");
    CHECK(s.verify(path, before).holds());
    CHECK(s.verify(path, parse_json(merged)).holds());
}

TEST_CASE("signed receipts: a long journal is read in pieces, and gives the newest lines") {
    SigningHouse s;
    const std::string path = s.lot(R"("increments":0.01)");
    const int count = static_cast<int>(limits::max_receipt_lines) + 100;
    for (int i = 0; i < count; ++i) {
        s.post(path + "/bid", json_text(json{{"amount", (40 + i) / 4.0}}), s.ann);
    }
    CHECK_FALSE(s.start("GET", path + "/receipt", {}, s.ann)->arrived);
    const std::string file = s.receipt(path, s.ann)->body();
    const BidReceipt receipt = read_receipt(file);
    CHECK(receipt.lines.size() == limits::max_receipt_lines);
    CHECK(receipt.lines.back().n == static_cast<std::uint64_t>(count + 1));
    CHECK(s.verify(path, parse_json(file)).holds());
}

TEST_CASE("receipt keys: the first command brings one, and only an operator replaces it") {
    Service empty;
    CHECK(empty.send("GET", "/log/keys")->body() == R"({"keys":[]})");
    empty.make();
    CHECK(empty.last_index() == 1);
    CHECK(empty.service.house().live().book().receipt_keys().size() == 1);

    SigningHouse s;
    const std::string path = s.lot(R"("increments":1)");
    s.post(path + "/bid", R"({"amount":20})", s.ann);
    const std::string first = s.receipt(path, s.ann)->body();
    CHECK(s.post("/log/keys", {}, s.sign_in(Role::clerk))->status() == 403);
    Headers manager = s.sign_in(Role::manager);
    manager.add("Idempotency-Key", "k");
    CHECK(s.post("/log/keys", {}, manager)->status() == 201);
    CHECK(s.post("/log/keys", {}, manager)->status() == 201);
    const json keys = s.keys();
    REQUIRE(keys.size() == 2);
    CHECK(keys[0]["fingerprint"] == read_receipt(s.receipt(path, s.ann)->body()).fingerprint);
    CHECK(keys[1]["fingerprint"] == read_receipt(first).fingerprint);
    CHECK(keys[0]["public_key"] != keys[1]["public_key"]);
    CHECK(s.verify(path, parse_json(first)).holds());
}

}  // namespace
}  // namespace gavel::auction
