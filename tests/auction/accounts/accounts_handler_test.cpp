#include <doctest/doctest.h>

#include <string>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "tests/auction/service.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

const Headers nobody{{caller_header, ""}};

TEST_CASE("a service can ask for the account of a caller") {
    Service s;
    const Headers ann = s.sign_in(Role::bidder, 120);
    s.post(s.make() + "/bid", R"({"amount":60})", ann);
    CHECK(s.send("GET", "/caller", "", ann)->body() ==
          R"({"access":"open","account":1,"role":"bidder","state":"active","limit":120.0,)"
          R"("paddle":"1","commitments":[{"currency":"","committed":60.0}]})");
    CHECK(s.send("GET", "/caller", "", nobody)->body() == R"({"access":"open","account":null})");
    CHECK(s.send("GET", "/caller", "", testing::as_operator())->body() ==
          R"({"access":"open","account":0,"role":"operator","state":"active","limit":null,)"
          R"("paddle":null})");
    const Headers wrong{{caller_header, std::string(64, '0')}};
    CHECK(s.send("GET", "/caller", "", wrong)->header(error_header) == "unknown_credential");
    Service closed{AccessMode::accounts};
    CHECK(closed.send("GET", "/caller", "", nobody)->body() ==
          R"({"access":"accounts","account":null})");
}

TEST_CASE("only services reach the routes for accounts") {
    Service s;
    const std::pair<const char*, const char*> routes[] = {
        {"GET", "/caller"},        {"GET", "/accounts"},     {"POST", "/accounts"},
        {"GET", "/accounts/1"},    {"PATCH", "/accounts/1"}, {"DELETE", "/accounts/1/credentials"},
        {"GET", "/credentials"},   {"POST", "/credentials"}, {"DELETE", "/credentials/0"},
        {"POST", "/links/redeem"},
    };
    for (const auto& route : routes) {
        CAPTURE(route.second);
        CHECK(s.send(route.first, route.second)->status() == 401);
    }
}

TEST_CASE("an operator creates accounts with links, changes them, and reads them by page") {
    Service s;
    const Headers house = testing::as_operator();
    const json create = {{"count", 2},
                         {"role", "bidder"},
                         {"limit", 100},
                         {"links", {sha256_text("card 1"), sha256_text("card 2")}},
                         {"lifetime_s", 3'600}};
    const auto made = s.post("/accounts", json_text(create), house);
    CHECK(made->status() == 201);
    CHECK(made->body() ==
          R"({"accounts":[{"number":1,"role":"bidder","state":"active","limit":100.0,)"
          R"("paddle":"1"},)"
          R"({"number":2,"role":"bidder","state":"active","limit":100.0,)"
          R"("paddle":"2"}]})");
    const auto changed = s.send("PATCH", "/accounts/2", R"({"role":"seller","limit":null})", house);
    CHECK(changed->body() ==
          R"({"number":2,"role":"seller","state":"active","limit":null,"paddle":"2"})");
    CHECK(s.send("PATCH", "/accounts/2", R"({"limit":0})", house)->status() == 200);
    CHECK(s.send("PATCH", "/accounts/3", "{}", house)->status() == 404);
    CHECK(s.post("/accounts", R"({"count":501})", house)->status() == 400);

    const json page = parse_json(s.send("GET", "/accounts?limit=1", "", house)->body());
    CHECK(page["accounts"].size() == 1);
    CHECK(page["next"] == 1);
    const json rest = parse_json(s.send("GET", "/accounts?after=1", "", house)->body());
    CHECK(rest["accounts"][0]["number"] == 2);
    CHECK(rest["accounts"][0]["limit"] == 0.0);
    CHECK(rest["next"].is_null());
}

TEST_CASE("a link is redeemed for a cookie once") {
    Service s;
    const json link = {{"sha256", sha256_text("link")}, {"kind", "link"}, {"limit", 50}};
    CHECK(s.post("/credentials", json_text(link), testing::as_operator())->body() ==
          R"({"id":")" + sha256_text("link").substr(0, 16) + "\"}");
    const auto redeem = [&](const std::string& cookie) {
        const json body = {{"link", sha256_text("link")}, {"cookie", sha256_text(cookie)}};
        return s.post("/links/redeem", json_text(body), nobody);
    };
    const auto first = redeem("a");
    CHECK(first->status() == 201);
    CHECK(first->body() == R"({"account":1,"role":"bidder"})");
    const auto index = s.last_index();
    const auto second = redeem("b");
    CHECK(second->status() == 410);
    CHECK(redeem("a")->body() == first->body());  // the first answer was lost
    CHECK(s.last_index() == index);               // anybody could fill the log otherwise
    CHECK(second->header(error_header) == "link_used");
    const Headers caller{{caller_header, sha256_text("a")}};
    CHECK(parse_json(s.send("GET", "/caller", "", caller)->body())["account"] == 1);
}

TEST_CASE("an account reads, adds and revokes its own credentials, and no others") {
    Service s;
    const Headers ann = s.sign_in();
    const Headers bob = s.sign_in();
    const auto add = [&](const char* kind, int account, const std::string& secret,
                         const Headers& caller) {
        const json body = {{"sha256", sha256_text(secret)}, {"kind", kind}, {"account", account}};
        return s.post("/credentials", json_text(body), caller)->status();
    };
    CHECK(add("token", 1, "t", ann) == 201);
    CHECK(add("token", 2, "u", ann) == 403);
    CHECK(add("link", 2, "v", ann) == 403);
    CHECK(add("link", 2, "for a second device", bob) == 201);
    const Headers token{{caller_header, sha256_text("t")}};
    CHECK(add("link", 1, "v", token) == 403);
    CHECK(add("token", 1, "w", token) == 403);
    const auto list = s.send("GET", "/credentials", "", ann);
    const json credentials = parse_json(list->body())["credentials"];
    REQUIRE(credentials.size() == 2);
    CHECK(credentials[0]["kind"] == "cookie");
    CHECK(credentials[1]["kind"] == "token");
    CHECK(credentials[1]["created_at"] == 1'700'000'000.0);
    CHECK(credentials[1]["expires_at"] == 1'700'000'000.0 + limits::max_token_seconds);
    CHECK(s.send("GET", "/credentials?account=1", "", bob)->status() == 403);
    const std::string id = credentials[1]["id"];
    CHECK(s.send("DELETE", "/credentials/" + id, "", bob)->status() == 403);
    CHECK(s.send("DELETE", "/credentials/" + id, "", ann)->status() == 204);
    CHECK(s.send("DELETE", "/credentials/" + id, "", ann)->status() == 404);
    // After a lost response the call is repeated, also by a token that has revoked itself.
    for (Headers repeating : {ann, token}) {
        repeating.set("Gavel-Repeat", "1");
        CHECK(s.send("DELETE", "/credentials/" + id, "", repeating)->status() == 204);
    }
    CHECK(s.send("DELETE", "/accounts/1/credentials", "", bob)->status() == 403);
    CHECK(s.send("DELETE", "/accounts/1/credentials", "", ann)->status() == 204);
    CHECK(s.send("GET", "/caller", "", ann)->status() == 401);
}

TEST_CASE("an operator's token gives only the role bidder") {
    Service s;
    const Headers token = s.sign_in(Role::manager, 0, CredentialKind::token);
    CHECK(s.post("/accounts", R"({"role":"bidder"})", token)->status() == 201);
    CHECK(s.post("/accounts", R"({"role":"operator"})", token)->status() == 403);
    CHECK(s.send("PATCH", "/accounts/2", R"({"role":"operator"})", token)->status() == 403);
    const json link = {{"sha256", sha256_text("x")}, {"kind", "link"}, {"account", 1}};
    CHECK(s.post("/credentials", json_text(link), token)->status() == 403);
}

TEST_CASE("an account can delete itself, unless it leads an auction or has won one lately") {
    Service s;
    const Headers ann = s.sign_in();
    const std::string path = s.make();
    s.post(path + "/bid", R"({"amount":60})", ann);
    const auto remove = [&] {
        return s.send("PATCH", "/accounts/1", R"({"state":"deleted"})", ann)->status();
    };
    CHECK(s.send("PATCH", "/accounts/1", R"({"limit":5000})", ann)->status() == 403);
    CHECK(remove() == 409);
    s.post(path + "/close");
    const json paid = {{"auctions", json::array({path.substr(path.rfind('/') + 1)})},
                       {"paid", true}};
    CHECK(s.post("/settlement", json_text(paid), testing::as_operator())->status() == 200);
    s.scheduler.pass_ms(29LL * 24 * 3'600'000);
    s.make();  // so that log time advances
    CHECK(remove() == 409);
    s.scheduler.pass_ms(1LL * 24 * 3'600'000 - 1);
    s.make();
    CHECK(remove() == 409);
    CHECK(s.send("PATCH", "/accounts/1", R"({"state":"deleted"})", testing::as_operator())
              ->status() == 200);
    CHECK(s.send("GET", "/caller", "", ann)->status() == 401);
}

TEST_CASE("a payment long after the end does not bind the winner's account again") {
    Service s;
    const std::string path = s.make();
    s.post(path + "/bid", R"({"amount":60})", s.sign_in());
    s.post(path + "/close");
    s.scheduler.pass_ms(31LL * 24 * 3'600'000);
    const json paid = {{"auctions", json::array({path.substr(path.rfind('/') + 1)})},
                       {"paid", true}};
    CHECK(s.post("/settlement", json_text(paid), testing::as_operator())->status() == 200);
    const Digest token = sha256_of({"token"});
    s.apply(AddCredential{token, CredentialKind::token, 1, {}, 1, 3'600 * second_us});
    CHECK(s.send("PATCH", "/accounts/1", R"({"state":"deleted"})",
                 {{caller_header, to_hex(bytes_of(token))}})
              ->status() == 200);
}

TEST_CASE("a debt binds the winner's account also after its lot has left the book") {
    Service s;
    const std::string path = s.make();
    s.post(path + "/bid", R"({"amount":60})", s.sign_in());
    s.post(path + "/close");
    s.scheduler.pass_ms(31LL * 24 * 3'600'000);
    s.make();
    REQUIRE(s.service.house().live().book().some_have_left());
    const Digest token = sha256_of({"token"});
    s.apply(AddCredential{token, CredentialKind::token, 1, {}, 1, 3'600 * second_us});
    const Headers ann{{caller_header, to_hex(bytes_of(token))}};
    CHECK(s.send("PATCH", "/accounts/1", R"({"state":"deleted"})", ann)->status() == 409);
    CHECK(parse_json(s.send("GET", "/accounts/1?business=1", "", ann)->body())
              .at("has_open_business") == true);
}

TEST_CASE("a request that follows the correction of an address in the log gets no credential") {
    Service s;
    Headers caller = s.sign_in();
    json wanted{{"sha256", sha256_text("late")}, {"kind", "link"}, {"account", 1}};
    int status = 401;
    SUBCASE("a link for another device") {}
    SUBCASE("a token") {
        wanted["kind"] = "token";
    }
    SUBCASE("a sign-in") {
        wanted.update({{"proof", "mail"}, {"revocations", 0}});
        caller = {{caller_header, "house"}};
        status = 410;
    }
    const std::uint64_t index = s.last_index();
    s.service.house().submit({.action = ChangePeople{0, {{.account = 1, .ends_access = true}}}},
                             [](SubmitError, const Outcome*) {});
    // The first attempt arrives before the correction is applied, and so enters the log.
    for (int attempt = 0; attempt < 2; ++attempt) {
        CHECK(s.post("/credentials", json_text(wanted), caller)->status() == status);
        CHECK(s.last_index() == index + 2);
    }
    CHECK(s.accounts().find(1)->credentials.empty());
}

TEST_CASE("no credential that follows from a code is proved, or gets the rights of the staff") {
    Service s;
    s.sign_in();
    const auto add = [&s](const std::string& maker, const char* kind, const char* secret,
                          const char* proof) {
        const json wanted{
            {"sha256", sha256_text(secret)}, {"kind", kind}, {"account", 1}, {"proof", proof}};
        REQUIRE(s.post("/credentials", json_text(wanted), {{caller_header, maker}})->status() ==
                201);
    };
    add("house", "link", "link", "code");
    s.apply(RedeemLink{sha256_of({"link"}), sha256_of({"phone"})});
    add(sha256_text("phone"), "token", "token", "mail");
    add(sha256_text("phone"), "link", "device", "mail");
    s.apply(RedeemLink{sha256_of({"device"}), sha256_of({"laptop"})});
    s.apply(SetAccount{1, Role::manager});
    const auto restarted = AuctionBook::deserialize(s.service.house().live().book().serialize());
    for (const char* secret : {"phone", "token", "laptop"}) {
        const CallingAccount caller =
            find_account({.credential = sha256_of({secret})}, restarted.accounts(), 0);
        CHECK(caller.is_from_code);
        CHECK_FALSE(caller.is_proved);
        CHECK(caller.role == Role::bidder);
    }
}

TEST_CASE("the only operator cannot resign") {
    Service s;
    const Headers olga = s.sign_in(Role::manager);
    const Headers ann = s.sign_in();
    const auto change = [&](const char* number, const char* body) {
        const auto answer = s.send("PATCH", std::string("/accounts/") + number, body, olga);
        return std::to_string(answer->status()) + answer->header(error_header);
    };
    for (const char* body :
         {R"({"role":"seller"})", R"({"state":"suspended"})", R"({"state":"deleted"})"}) {
        CHECK(change("1", body) == "409last_operator");
    }
    CHECK(change("1", R"({"limit":5})") == "200");
    CHECK(s.send("PATCH", "/accounts/1", R"({"role":"seller"})", ann)->status() == 403);
    CHECK(change("2", R"({"role":"operator"})") == "200");
    CHECK(change("1", R"({"role":"seller"})") == "200");
}

TEST_CASE("a deletion can be repeated") {
    Service s;
    const Headers ann = s.sign_in();
    const Headers bob = s.sign_in();
    const auto remove = [&](const Headers& caller) {
        return s.send("PATCH", "/accounts/1", R"({"state":"deleted"})", caller)->status();
    };
    CHECK(remove(ann) == 200);
    CHECK(remove(testing::as_operator()) == 200);
    CHECK(remove(bob) == 403);
}

TEST_CASE("proofs contain no credentials") {
    Service s;
    const Headers ann = s.sign_in();
    const std::string path = s.make();
    s.post(path + "/bid", R"({"amount":60})", ann);
    const std::string proof = s.read(s.send("GET", path + "/proof"));
    CHECK(proof.find("#1") != std::string::npos);
    CHECK(proof.find(std::string(*ann.find(caller_header)).substr(0, 16)) == std::string::npos);
}

}  // namespace
}  // namespace gavel::auction
