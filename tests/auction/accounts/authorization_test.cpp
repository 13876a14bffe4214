#include "services/auction/api/authorization.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "common/base/json.h"
#include "tests/auction/fake_log.h"
#include "tests/auction/service.h"

// The rights of callers, through the handler. tests/auction/rules/access_test.cpp has their table.
namespace gavel::auction {
namespace {

using nlohmann::json;

std::string error_of(const Answer& answer) {
    return answer->header(error_header);
}

std::string prepare_to_close(const std::string& path) {
    return R"({"transaction":{"id":"t","kind":"close","vote_time_ms":1000,"auction_id":")" +
           path.substr(std::string("/auctions/").size()) + R"("}})";
}

TEST_CASE("with accounts, a write without a credential is refused, and the log does not grow") {
    Service s{AccessMode::accounts};
    const auto made =
        s.post("/auctions", R"({"name":"Lamp","starting_bid":50})", s.sign_in(Role::seller));
    REQUIRE(made->status() == 201);
    const std::string path =
        "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
    const auto index = s.last_index();
    const std::pair<std::string, std::string> requests[] = {
        {path + "/bid", bid_of("ann", "60")},
        {path + "/bid", bid_of("#1", "60")},
        {path + "/bids/bulk", R"({"bids":[{"bidder":"ann","amount":60}]})"},
        {path + "/bids/bulk", R"({"bids":[{"amount":60}]})"},
        {path + "/buy_now", R"({"bidder":"ann"})"},
        {path + "/retract", R"({"bidder":"ann"})"},
        {path + "/close", ""},
        {path + "/cancel", ""},
        {path + "/offer", R"({"bidder":"ann"})"},
        {path + "/offer/accept", R"({"bidder":"ann"})"},
        {"/settlement", R"({"auctions":["7"],"paid":true})"},
        {"/auctions/extend", R"({"seconds":600})"},
        {"/auctions", R"({"name":"Lamp","starting_bid":50})"},
        {"/two_phase/vote_request", prepare_to_close(path)},
    };
    for (const auto& request : requests) {
        CAPTURE(request.first);
        for (const Headers& headers : {Headers(), Headers{{"Idempotency-Key", "k"}}}) {
            const auto refused = s.post(request.first, request.second, headers);
            CHECK(refused->status() == 401);
            CHECK(error_of(refused) == "no_credential");
        }
    }
    CHECK(s.last_index() == index);
}

TEST_CASE("a write without a bidder is by the caller's own account") {
    Service s{AccessMode::accounts};
    const Headers seller = s.sign_in(Role::seller);
    const Headers ann = s.sign_in();
    const auto make = [&](const std::string& rules) {
        const auto made =
            s.post("/auctions", R"({"name":"Lamp","starting_bid":50)" + rules + "}", seller);
        const json auction = parse_json(made->body())["auction"];
        CHECK(auction["seller"] == "#1");
        return "/auctions/" + auction["id"].get<std::string>();
    };
    const std::string path = make("");
    const auto bidder_after = [&](const std::string& target, const std::string& body) {
        const auto accepted = s.post(target, body, ann);
        REQUIRE(accepted->status() == 200);
        return parse_json(s.send("GET", target.substr(0, target.rfind("/b")))
                              ->body())["auction"]["highest_bidder"];
    };
    CHECK(bidder_after(path + "/bid", R"({"amount":60})") == "#2");
    CHECK(bidder_after(path + "/bid", R"({"bidder":"#2","amount":70})") == "#2");
    CHECK(bidder_after(make(R"(,"buy_now_price":90)") + "/buy_now", "{}") == "#2");
    const auto list = s.post(path + "/bids/bulk", R"({"bids":[{"amount":80}]})", ann);
    CHECK(list->status() == 200);
    const auto by_house = s.post(path + "/bid", R"({"amount":90})", testing::as_operator());
    CHECK(by_house->status() == 400);
}

TEST_CASE("nobody but an operator acts for another account") {
    for (const AccessMode mode : {AccessMode::open, AccessMode::accounts}) {
        Service s{mode};
        const Headers seller = s.sign_in(Role::seller);
        const Headers ann = s.sign_in();
        const Headers other = s.sign_in(Role::seller);
        const Headers desk = s.sign_in(Role::manager);
        const auto made = s.post("/auctions", R"({"name":"Lamp","starting_bid":50})", seller);
        const std::string path =
            "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
        const auto index = s.last_index();
        const auto as_other = s.post(path + "/bid", bid_of("#1", "60"), ann);
        CHECK(as_other->status() == 403);
        CHECK(error_of(as_other) == "other_account");
        CHECK(s.post(path + "/bids/bulk", R"({"bids":[{"amount":60},{"bidder":"#1","amount":70}]})",
                     ann)
                  ->status() == 403);
        for (const Headers& caller : {ann, other}) {
            const auto close = s.post(path + "/close", "", caller);
            CHECK(close->status() == 403);
            CHECK(error_of(close) == "not_owner");
            CHECK(s.post("/two_phase/vote_request", prepare_to_close(path), caller)->status() ==
                  403);
            CHECK(s.post(path + "/cancel", "", caller)->status() == 403);
            CHECK(s.post(path + "/offer", R"({"bidder":"#2"})", caller)->status() == 403);
            CHECK(s.post(path + "/offer/accept", R"({"bidder":"#1"})", caller)->status() == 403);
            CHECK(s.post("/settlement", R"({"auctions":["7"],"paid":true})", caller)->status() ==
                  403);
        }
        CHECK(s.last_index() == index);
        CHECK(s.post(path + "/bid", bid_of("#2", "60"), desk)->status() == 200);
        CHECK(s.post(path + "/bid", bid_of("#99", "70"), desk)->status() == 400);
        const auto by_name = s.post(path + "/bid", bid_of("ann", "70"), desk);
        CHECK(by_name->status() == (mode == AccessMode::open ? 200 : 400));
        CHECK(s.post(path + "/close", "", seller)->status() == 200);
    }
}

TEST_CASE("in open mode, a caller without a credential has the rights of the recorded contract") {
    Service s;
    const Headers seller = s.sign_in(Role::seller);
    const auto made = s.post("/auctions", R"({"name":"Lamp","starting_bid":50})", seller);
    const std::string owned =
        "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
    const std::string free = s.make();
    const auto check = [&](const std::string& target, const std::string& body, int status,
                           const std::string& code) {
        CAPTURE(target);
        CAPTURE(body);
        const auto answer = s.post(target, body);
        CHECK(answer->status() == status);
        CHECK(error_of(answer) == code);
    };
    check(owned + "/bid", bid_of("ann", "60"), 200, "");
    check(owned + "/close", "", 401, "no_credential");
    check("/two_phase/vote_request", prepare_to_close(owned), 401, "no_credential");
    check(owned + "/retract", R"({"bidder":"ann"})", 401, "no_credential");
    check(owned + "/cancel", "", 401, "no_credential");
    check(owned + "/bid", bid_of("#1", "70"), 403, "reserved_name");
    check(owned + "/bid", bid_of(" \\uff0342", "70"), 403, "reserved_name");  // a wide #
    check("/auctions", R"({"name":"Lamp","starting_bid":50,"seller":"sue"})", 403, "reserved_name");
    check(free + "/close", "", 200, "");
    // A signed-in bidder has the same rights.
    CHECK(s.post(s.make() + "/close", "", s.sign_in())->status() == 200);
}

TEST_CASE("a credential that is unknown, revoked or expired is refused, not ignored") {
    Service s;
    const std::string path = s.make();
    const Headers ann = s.sign_in();
    const auto status_of = [&](const Headers& headers) {
        const auto answer = s.post(path + "/bid", bid_of("ann", "60"), headers);
        if (answer->status() == 401) CHECK(error_of(answer) == "unknown_credential");
        return answer->status();
    };
    CHECK(status_of({{caller_header, std::string(64, 'a')}}) == 401);
    CHECK(status_of(ann) == 200);
    s.apply(RevokeCredentials{1});
    CHECK(status_of(ann) == 401);
    const Headers bob = s.sign_in();
    s.scheduler.pass_ms(limits::cookie_seconds * 1'000);
    CHECK(status_of(bob) == 401);
    // A link must be redeemed.
    const Digest link = sha256_of({"link"});
    s.apply(AddCredential{link, CredentialKind::link, 1, {}, 1, 3'600 * second_us});
    CHECK(status_of({{caller_header, to_hex(bytes_of(link))}}) == 401);
}

TEST_CASE("a node that has not applied the whole log refuses no credential as unknown") {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler};
    AuctionHouse house(host, {.log_id = "L"}, std::nullopt);
    FakeLog log;
    house.follow(log);
    log.start(house);
    Attachments attachments(house, {});
    const AuctionHandler handler(attachments, AccessMode::open, 0);
    const Headers caller{{caller_header, std::string(64, 'a')}};
    const auto status = [&] {
        return testing::ask(handler, "POST", "/auctions/7/bid", bid_of("ann", "60"), caller)
            ->status();
    };
    CHECK(status() == 503);
    CHECK(testing::ask(handler, "GET", "/caller", "", caller)->status() == 503);
    log.apply();
    CHECK(status() == 401);
    CHECK(testing::ask(handler, "GET", "/caller", "", caller)->status() == 401);
}

TEST_CASE("a suspended account can only read and sign out") {
    Service s;
    const std::string path = s.make();
    const Headers ann = s.sign_in(Role::seller, 1'000, CredentialKind::token);
    SetAccount suspend{1};
    suspend.state = AccountState::suspended;
    s.apply(suspend);
    const std::pair<std::string, const char*> writes[] = {
        {path + "/bid", R"({"amount":60})"},
        {path + "/close", "{}"},
        {"/auctions", R"({"name":"Lamp","starting_bid":5})"}};
    for (const auto& [target, body] : writes) {
        const auto refused = s.post(target, body, ann);
        CHECK(refused->status() == 403);
        CHECK(error_of(refused) == "suspended");
    }
    CHECK(s.send("GET", path, "", ann)->status() == 200);
    CHECK(s.send("DELETE", "/accounts/1/credentials", "", ann)->status() == 204);
}

TEST_CASE("of ten parallel bids, a limit for one lets one pass") {
    Service s{AccessMode::accounts};
    const Headers seller = s.sign_in(Role::seller);
    const Headers ann = s.sign_in(Role::bidder, 120);
    std::vector<std::string> paths;
    for (int i = 0; i < 10; ++i) {
        const auto made = s.post("/auctions", R"({"name":"Lamp","starting_bid":50})", seller);
        paths.push_back("/auctions/" +
                        parse_json(made->body())["auction"]["id"].get<std::string>());
    }
    std::vector<Answer> answers;
    for (const auto& path : paths) {
        answers.push_back(s.start("POST", path + "/bid", R"({"amount":100})", ann));
    }
    s.scheduler.run_ready();
    CHECK(answers[0]->status() == 200);
    for (std::size_t i = 1; i < answers.size(); ++i) {
        CHECK(answers[i]->status() == 409);
        CHECK(error_of(answers[i]) == "over_limit");
        CHECK(answers[i]->body() ==
              R"({"ok":false,"message":"This bid exceeds your limit: 20.00 is left","left":20.0})");
    }
}

TEST_CASE("a free name gets the spelling that the auction has for the same person") {
    Service s;
    const auto leader = [&](const std::string& path) {
        return parse_json(s.send("GET", path)->body())["auction"]["highest_bidder"]
            .get<std::string>();
    };
    const std::string path = s.make();
    CHECK(s.post(path + "/bid", bid_of("  Zoe\\u0308  Lee ", "60"))->status() == 200);
    CHECK(leader(path) == "Zo\u00eb Lee");
    CHECK(s.post(path + "/bid", bid_of("ZO\\u00cb LEE", "70"))->status() == 200);
    CHECK(leader(path) == "Zo\u00eb Lee");
    CHECK(s.post(path + "/bid", bid_of("\\u200b", "80"))->status() == 400);
    const auto list = s.post(
        path + "/bids/bulk",
        R"({"bids":[{"bidder":"\u200b","amount":80},{"bidder":"ann","amount":90}]})", s.sign_in());
    const json results = parse_json(list->body())["results"];
    CHECK(results[0]["status"] == 400);
    CHECK(results[1]["status"] == 200);
    const auto made =
        s.post("/auctions", R"({"name":"Lamp","starting_bid":50,"format":"vickrey"})");
    const auto id = parse_json(made->body())["auction"]["id"].get<std::string>();
    for (const char* name : {"Ann", "bob", "ANN"}) {
        REQUIRE(s.post("/auctions/" + id + "/bid", bid_of(name, "60"))->status() == 200);
    }
    const auto& auction = *s.service.house().live().book().find(std::stoull(id));
    CHECK(auction.rule_state->sealed.size() == 2);
    s.post("/auctions/" + id + "/bids/bulk", R"({"bids":[)" + bid_of("BOB", "70") + ',' +
                                                 bid_of("Cy", "70") + ',' +
                                                 bid_of("\\uff21nn", "70") + "]}");
    CHECK(auction.rule_state->sealed.size() == 3);
}

TEST_CASE("a repeated request keeps its key, although the auction has another spelling by then") {
    Service s;
    const std::string path = s.make();
    s.post(path + "/bid", bid_of("ann", "60"));
    const Headers key{{"Idempotency-Key", "k"}};
    const auto first = s.post(path + "/bid", bid_of("ANN", "70"), key);
    s.post(path + "/bid", bid_of("bob", "80"));
    const auto again = s.post(path + "/bid", bid_of("ANN", "70"), key);
    CHECK(first->status() == 200);
    CHECK(again->body() == first->body());
}

TEST_CASE("an account has its own idempotency keys, and a limited number of them a day") {
    Service s;
    const std::string path = s.make();
    const auto with_key = [](Headers headers, const std::string& value) {
        headers.set("Idempotency-Key", value);
        return headers;
    };
    const Headers ann = s.sign_in();
    const Headers bob = s.sign_in();
    const auto first = s.post(path + "/bid", R"({"amount":60})", with_key(ann, "k"));
    CHECK(s.post(path + "/bid", R"({"amount":70})", with_key(bob, "k"))->status() == 200);
    CHECK(s.post(path + "/bid", R"({"amount":60})", with_key(ann, "k"))->body() == first->body());
    auto& quota = s.service.key_quota();
    const std::int64_t now_us = s.scheduler.now_us();
    CHECK(KeyQuota::seconds_to_next_day(86'400'000'000 + 400'500'000) == 86'000);
    CHECK(quota.take(AccountNumber{1}, now_us, limits::max_account_keys_a_day - 1));
    CHECK(s.post(path + "/bid", R"({"amount":80})", with_key(ann, "new"))->status() == 429);
    CHECK(s.post(path + "/bid", R"({"amount":80})", with_key(bob, "new"))->status() == 200);
    CHECK(quota.take(AccountNumber{1}, now_us + 24 * 3'600 * second_us));
}

TEST_CASE("the answers to a valid credential name its account, and an operator's token") {
    Service s;
    const std::string path = s.make();
    const auto account_in = [](const Answer& answer) {
        return answer->header(account_header) + answer->header(unlimited_header);
    };
    const Headers bidder = s.sign_in();
    CHECK(account_in(s.post(path + "/bid", R"({"amount":60})", bidder)) == "1");
    CHECK(account_in(s.post(path + "/bid", R"({"amount":60})", bidder)) == "1");
    CHECK(account_in(s.send("GET", "/caller", "", bidder)) == "1");
    CHECK(account_in(s.post(path + "/cancel", "", bidder)) == "1");  // refused
    CHECK(account_in(s.send("GET", "/caller", "", s.sign_in(Role::manager))) == "2");
    const Headers token = s.sign_in(Role::manager, 0, CredentialKind::token);
    CHECK(account_in(s.send("GET", "/caller", "", token)) == "31");  // 3, and unlimited
    CHECK(account_in(s.post(path + "/bid", bid_of("ann", "70"))).empty());
}

}  // namespace
}  // namespace gavel::auction
