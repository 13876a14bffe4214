#include "services/gateway/accounts/accounts_api.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/formats/qr_code.h"
#include "common/http/routing/request_tasks.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/routes/deadline.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/platform.h"

// One test for each rule of the public API of accounts, with all services.

namespace gavel::gateway {
namespace {

using nlohmann::json;

const Headers house{{caller_header, "house"}};

struct Site {
    Platform platform;

    explicit Site(AccessMode access = AccessMode::accounts) : platform(access) {}

    Platform::Answer send(const std::string& method, const std::string& path, const json& body,
                          const Headers& headers) {
        return platform.send("gateway", method, path, body.is_null() ? "" : json_text(body),
                             headers);
    }
    // The JSON answer to a request that must get this status.
    json ask(int status, const std::string& method, const std::string& path, const json& body,
             const Headers& headers) {
        const auto answer = send(method, path, body, headers);
        std::string text = answer->body();
        if (answer->response.stream) {
            const auto sink = std::make_shared<FakeSink>();
            answer->response.stream(sink);
            platform.scheduler.run_ready();
            CHECK_FALSE(sink->discarded);
            text = sink->text();
        }
        INFO(method << " " << path << ": " << text);
        CHECK(answer->status() == status);
        return text.empty() ? json() : parse_json(text);
    }
    // Creates an account with a limit of 100, signs in with its link, and returns the cookie.
    Headers join(const std::string& name, const std::string& role = "bidder") {
        const json card = ask(201, "POST", "/api/accounts", {{"role", role}, {"limit", 100}},
                              house)["accounts"][0];
        return sign_in(card["link"], name);
    }
    Headers sign_in(const std::string& link, const std::string& name) {
        const auto answer = send("POST", "/api/sign_in", {{"link", link}, {"name", name}}, {});
        REQUIRE(answer->status() == 201);
        const std::string cookie = answer->header("Set-Cookie");
        return {{"Cookie", cookie.substr(0, cookie.find(';'))}};
    }
    // As operators see the account.
    json me(const Headers& headers) {
        json account = ask(200, "GET", "/api/me", nullptr, headers)["account"];
        if (account.is_null()) return account;
        for (const char* own : {"email", "messages", "passkeys"}) account.erase(own);
        return account;
    }
    std::string make_auction() {
        const json created =
            ask(201, "POST", "/api/auctions", {{"name", "Lamp"}, {"starting_bid", 50}}, house);
        return "/api/auctions/" + created["auction"]["id"].get<std::string>();
    }
};

TEST_CASE("an account that no operator has admitted reads no names of others") {
    Site site;
    const json ann = site.me(site.join("Ann"))["number"];
    const json card = site.ask(201, "POST", "/api/accounts", {{"limit", 0}}, house)["accounts"][0];
    const Headers stranger = site.sign_in(card["link"], "Eve");
    const std::string path =
        "/api/accounts?numbers=" + json_text(ann) + ',' + json_text(card["number"]);
    const json own = json::array({{{"name", "Eve"}, {"number", card["number"]}}});
    CHECK(site.ask(200, "GET", path, nullptr, stranger)["accounts"] == own);
    site.ask(200, "PATCH", "/api/accounts/" + json_text(card["number"]), {{"limit", 10}}, house);
    CHECK(site.ask(200, "GET", path, nullptr, stranger)["accounts"].size() == 2);
}

TEST_CASE("a card's link signs a guest in, once, and the name is normalised") {
    Site site;
    const json cards =
        site.ask(201, "POST", "/api/accounts", {{"count", 20}, {"limit", 100}}, house)["accounts"];
    REQUIRE(cards.size() == 20);
    const std::string link = cards[4]["link"];
    CHECK(cards[4]["number"] == cards[0]["number"].get<int>() + 4);
    CHECK(link.starts_with("http://localhost:8080/#/in/"));
    const auto answer =
        site.send("POST", "/api/sign_in", {{"link", link}, {"name", "  Ann  Lee "}}, {});
    CHECK(answer->status() == 201);
    CHECK(parse_json(answer->body())["account"] ==
          json{{"number", cards[4]["number"]}, {"name", "Ann Lee"}, {"role", "bidder"}});
    const std::string cookie = answer->header("Set-Cookie");
    CHECK(cookie.ends_with("; Path=/; Max-Age=2592000; HttpOnly; SameSite=Strict"));
    CHECK(site.me({{"Cookie", cookie.substr(0, cookie.find(';'))}}) ==
          json{{"number", cards[4]["number"]},
               {"name", "Ann Lee"},
               {"role", "bidder"},
               {"state", "active"},
               {"limit", 100.0},
               {"paddle", cards[4]["paddle"]}});
    const auto again = site.send("POST", "/api/sign_in", {{"link", link}}, {});
    CHECK(again->status() == 410);
    CHECK(again->header("Gavel-Error") == "link_used");
}

TEST_CASE("a guest whose answer was lost repeats the request, and is signed in") {
    Site site;
    const json card = site.ask(201, "POST", "/api/accounts", {{"limit", 1}}, house)["accounts"][0];
    const auto sign_in = [&](const char* key) {
        return site.send("POST", "/api/sign_in", {{"link", card["link"]}, {"name", "Ann"}},
                         {{"Idempotency-Key", key}});
    };
    const auto lost = sign_in("0f0a5a9c-9f6e-4a55-8a4e-1f2b3c4d5e6f");
    const auto repeated = sign_in("0f0a5a9c-9f6e-4a55-8a4e-1f2b3c4d5e6f");
    CHECK(repeated->status() == 201);
    CHECK(repeated->header("Set-Cookie") == lost->header("Set-Cookie"));
    CHECK(sign_in("another guest who has this card")->status() == 410);
}

TEST_CASE("a slow check of the caller shortens the time that a change of an account may take") {
    testing::ManualScheduler scheduler;
    Deadline deadline(scheduler);
    std::vector<Completion<Response>> waiting;
    const auto work = [&, began_us = scheduler.now_us()](const JSONRequest&) {
        return deadline.limit(
            task_from<Response>([&](const auto& done) { waiting.push_back(done); }), began_us);
    };
    scheduler.advance_ms(2'000);
    std::vector<int> statuses;
    RequestTasks tasks(*service_logger("gateway"));
    for (int i = 0; i < 2; ++i) {
        tasks.answer({}, Responder([&](const Response& one) { statuses.push_back(one.status); }),
                     work);
    }
    scheduler.advance_ms(gavel::limits::behind_cluster_timeout_ms - 2'001);
    waiting.at(0)(no_content());
    CHECK(statuses == std::vector{204});
    scheduler.advance_ms(1);
    waiting.at(1)(no_content());
    CHECK(statuses == std::vector{204, 504});
}

TEST_CASE("an invalid name does not use the link up") {
    Site site;
    const json card = site.ask(201, "POST", "/api/accounts", {{"limit", 1}}, house)["accounts"][0];
    site.ask(400, "POST", "/api/sign_in", {{"link", card["link"]}, {"name", "#7"}}, {});
    // The part behind the last slash is enough.
    const std::string secret(secret_in(card["link"].get_ref<const std::string&>()));
    const json signed_in = site.ask(201, "POST", "/api/sign_in", {{"link", secret + "\n"}}, {});
    CHECK(signed_in["account"]["name"] == nullptr);
}

TEST_CASE("with HTTPS the cookie belongs to the whole host, unless the site has a path") {
    CHECK(set_cookie("s", Role::bidder, "https://example.org") ==
          "__Host-gavel=s; Path=/; Max-Age=2592000; HttpOnly; SameSite=Strict; Secure");
    CHECK(set_cookie("s", Role::manager, "https://example.org:8443/gavel") ==
          "__Secure-gavel=s; Path=/gavel; Max-Age=43200; HttpOnly; SameSite=Strict; Secure");
    CHECK(set_cookie("s", Role::auditor, "http://localhost:8080") ==
          "gavel=s; Path=/; Max-Age=43200; HttpOnly; SameSite=Strict");
}

TEST_CASE("a QR code is square, with its three marks in the corners") {
    const auto rows = qr_code("http://localhost:8080/#/in/3q2-7wEjK0aT5xYbN8pLcg");
    for (const auto& row : rows) CHECK(row.size() == rows.size());
    for (const auto* row : {&rows.front(), &rows[6]}) {
        CHECK(row->starts_with("11111110"));
        CHECK(row->ends_with("01111111"));
    }
    CHECK(rows.back().starts_with("11111110"));
}

TEST_CASE("signing out revokes the cookie, and a browser forgets an invalid one") {
    Site site;
    const Headers ann = site.join("Ann");
    const auto out = site.send("POST", "/api/sign_out", nullptr, ann);
    CHECK(out->status() == 204);
    CHECK(out->header("Set-Cookie").starts_with("gavel=; Path=/; Max-Age=0;"));
    const auto me = site.send("GET", "/api/me", nullptr, ann);
    CHECK(me->body() == R"({"access":"accounts","account":null,"sign_in":["link"]})");
    CHECK(me->header("Set-Cookie").find("Max-Age=0") != std::string::npos);
    CHECK(site.send("GET", "/api/accounts?numbers=1", nullptr, ann)->header("Gavel-Error") ==
          "unknown_credential");
    CHECK(site.send("POST", "/api/sign_out", nullptr, ann)->status() == 204);
    CHECK(site.send("POST", "/api/sign_out", nullptr, {})->status() == 204);
    site.ask(400, "POST", "/api/sign_out", {{"everywhere", 1}}, ann);
}

TEST_CASE("signing out everywhere revokes all credentials of the account") {
    Site site;
    const Headers phone = site.join("Ann");
    const json number = site.me(phone)["number"];
    const json link = site.ask(201, "POST", "/api/links", {{"account", number}}, house);
    const Headers laptop = site.sign_in(link["link"], "");
    CHECK(site.me(laptop)["name"] == "Ann");
    CHECK(site.send("POST", "/api/sign_out", {{"everywhere", true}}, laptop)->status() == 204);
    CHECK(site.me(phone) == nullptr);
}

TEST_CASE("accounts see names, operators everything, and strangers nothing") {
    Site site;
    const Headers ann = site.join("Ann");
    const Headers bob = site.join("Bob", "operator");
    const std::string both = "/api/accounts?numbers=999," + json_text(site.me(bob)["number"]) +
                             "," + json_text(site.me(ann)["number"]);
    site.ask(401, "GET", both, nullptr, {});
    CHECK(site.ask(200, "GET", both, nullptr, ann)["accounts"][1]["name"].is_null());
    site.ask(200, "POST", site.make_auction() + "/bid", {{"amount", 60}}, bob);
    const json seen = site.ask(200, "GET", both, nullptr, ann)["accounts"];
    CHECK(seen[1] == json{{"number", site.me(bob)["number"]}, {"name", "Bob"}});
    site.ask(403, "GET", "/api/accounts", nullptr, ann);
    const json known = site.ask(200, "GET", both, nullptr, bob)["accounts"];
    REQUIRE(known.size() == 2);
    json with_address = site.me(ann);
    with_address["email"] = nullptr;
    CHECK(known[1] == with_address);
    const json page = site.ask(200, "GET", "/api/accounts?limit=1", nullptr, bob);
    CHECK(page["accounts"] == json::array({with_address}));
    const std::string next = "/api/accounts?limit=1&after=" + json_text(page["next"]);
    CHECK(site.ask(200, "GET", next, nullptr, bob)["accounts"][0]["name"] == "Bob");
}

TEST_CASE("people change their own name, and operators everything") {
    Site site;
    Headers ann = site.join("Ann");
    const Headers bob = site.join("Bob");
    const std::string path = "/api/accounts/" + json_text(site.me(ann)["number"]);
    CHECK(site.ask(200, "PATCH", path, {{"name", "Anna"}}, ann)["account"]["name"] == "Anna");
    for (const json& change : {json{{"name", "Bobby"}}, json{{"limit", 500}}}) {
        CHECK(site.ask(403, "PATCH", path, change, bob)["code"] == "other_account");
    }
    site.ask(403, "PATCH", path, {{"limit", 500}}, ann);
    site.ask(400, "PATCH", path, json::object(), ann);
    const json changed =
        site.ask(200, "PATCH", path, {{"limit", 500}, {"state", "suspended"}}, house)["account"];
    const json link = site.ask(201, "POST", "/api/links", {{"account", changed["number"]}}, house);
    ann = site.sign_in(link["link"], "");
    CHECK(changed == site.me(ann));
    CHECK(changed["limit"] == 500.0);
    CHECK(changed["name"] == "Anna");
    CHECK(site.ask(403, "PATCH", path, {{"name", "Ann"}}, ann)["code"] == "suspended");
    const json names =
        site.ask(200, "GET", "/api/accounts?numbers=" + path.substr(14), nullptr, ann);
    CHECK(names["accounts"][0]["name"] == "Anna");
}

TEST_CASE("a deleted account has no name and no credentials") {
    Site site;
    const Headers ann = site.join("Ann");
    const Headers bob = site.join("Bob");
    const std::string number = json_text(site.me(ann)["number"]);
    site.ask(403, "DELETE", "/api/accounts/" + number, nullptr, bob);
    CHECK(site.send("DELETE", "/api/accounts/" + number, nullptr, ann)->status() == 204);
    CHECK(site.me(ann) == nullptr);
    const json left =
        site.ask(200, "GET", "/api/accounts?numbers=" + number, nullptr, house)["accounts"][0];
    CHECK(left["name"] == nullptr);
    CHECK(left["state"] == "deleted");
}

TEST_CASE("only existing accounts have names") {
    Site site;
    const std::string path = "/api/accounts/" + json_text(site.me(site.join("Ann"))["number"]);
    site.ask(400, "PATCH", path, {{"state", "deleted"}}, house);  // it would keep the name
    CHECK(site.send("DELETE", path, nullptr, house)->status() == 204);
    site.ask(409, "PATCH", path, {{"name", "Ann"}}, house);
    for (const char* number : {"0", "999"}) {
        site.ask(404, "PATCH", std::string("/api/accounts/") + number, {{"name", "Ann"}}, house);
    }
}

TEST_CASE("a name that was not erased is erased by the next deletion") {
    Site site;
    const std::string number = json_text(site.me(site.join("Ann"))["number"]);
    const std::string deletion = R"({"state":"deleted"})";
    site.platform.send("auction_service", "PATCH", "/accounts/" + number, deletion, house);
    CHECK(site.send("DELETE", "/api/accounts/" + number, nullptr, house)->status() == 204);
    const std::string path = "/api/accounts?numbers=" + number;
    CHECK(site.ask(200, "GET", path, nullptr, house)["accounts"][0]["name"] == nullptr);
}

TEST_CASE("a poster's link creates an account at each use") {
    Site site;
    const json link = site.ask(201, "POST", "/api/links",
                               {{"uses", 2}, {"limit", 20}, {"expires_at", 1'700'003'600}}, house);
    CHECK(link["expires_at"] == 1'700'003'600);
    const json first = site.me(site.sign_in(link["link"], "Ann"));
    const json second = site.me(site.sign_in(link["link"], "Bob"));
    CHECK(first["number"] != second["number"]);
    CHECK(second["limit"] == 20.0);
    site.ask(410, "POST", "/api/sign_in", {{"link", link["link"]}}, {});
    site.ask(403, "POST", "/api/links", {{"uses", 2}}, site.join("Cem"));
}

TEST_CASE("operators see and revoke the links that create accounts") {
    Site site;
    const Headers ann = site.join("Ann");
    const json poster = site.ask(201, "POST", "/api/links", {{"uses", 3}, {"limit", 20}}, house);
    site.sign_in(poster["link"], "Bob");
    site.ask(201, "POST", "/api/links", {{"account", 1}}, house);  // belongs to the account
    site.ask(403, "GET", "/api/links", nullptr, ann);
    const json links = site.ask(200, "GET", "/api/links", nullptr, house)["links"];
    // The gateway has made the other one, for the first operator.
    const auto is_poster = [&](const json& link) { return link["id"] == poster["id"]; };
    const auto found = std::find_if(links.begin(), links.end(), is_poster);
    REQUIRE((found != links.end()));
    CHECK((*found)["uses"] == 2);
    CHECK((*found)["limit"] == 20.0);
    CHECK((*found)["role"] == "bidder");
    const std::string path = "/api/links/" + poster["id"].get<std::string>();
    site.ask(403, "DELETE", path, nullptr, ann);
    CHECK(site.send("DELETE", path, nullptr, house)->status() == 204);
    site.ask(410, "POST", "/api/sign_in", {{"link", poster["link"]}}, {});
}

TEST_CASE("a link is refused if it cannot be as requested") {
    Site site;
    site.join("Ann");
    const char* const wrong_time = "expires_at must be in the future, and at most 30 days from now";
    const std::pair<const char*, const char*> rows[] = {
        {R"({"expires_at":1600000000})", wrong_time},
        {R"({"expires_at":1800000000})", wrong_time},
        {R"({"account":1,"uses":5})",
         "role, limit, sale_id and uses are not allowed in a link to an existing account: leave "
         "them out"},
        {R"({"account":0})", "account must be at least 1"},
    };
    for (const auto& row : rows) {
        const json refused = site.ask(400, "POST", "/api/links", parse_json(row.first), house);
        CHECK(refused["error"] == row.second);
    }
}

TEST_CASE("without a credential, a write gets 401, whatever else is wrong with it") {
    Site site;
    const std::string auction = site.make_auction();
    for (const char* route : {"", "/bid", "/bids/bulk", "/buy_now", "/retract", "/close"}) {
        const std::string path = *route == '\0' ? "/api/auctions" : auction + route;
        CAPTURE(path);
        CHECK(site.ask(401, "POST", path, json::object(), {})["code"] == "no_credential");
    }
    const Headers unknown{{"Authorization", "Bearer gavel_x"}};
    site.ask(401, "POST", auction + "/bid", {{"amount", 1}}, unknown);
}

TEST_CASE("a token bids for its account until it is revoked, and creates no tokens") {
    Site site;
    const Headers ann = site.join("Ann");
    const json made = site.ask(201, "POST", "/api/tokens", nullptr, ann);
    const Headers token{{"Authorization", "Bearer " + made["token"].get<std::string>()}};
    const std::string auction = site.make_auction();
    const json bid = site.ask(200, "POST", auction + "/bid", {{"amount", 60}}, token);
    CHECK(bid["auction"]["highest_bidder"] == "#" + json_text(site.me(ann)["number"]));
    site.ask(403, "POST", "/api/tokens", nullptr, token);
    const json tokens = site.ask(200, "GET", "/api/tokens", nullptr, ann)["tokens"];
    REQUIRE(tokens.size() == 1);
    CHECK(tokens[0]["id"] == made["id"]);
    const std::string path = "/api/tokens/" + made["id"].get<std::string>();
    CHECK(site.send("DELETE", path, nullptr, ann)->status() == 204);
    site.ask(401, "POST", auction + "/bid", {{"amount", 70}}, token);
    site.ask(404, "DELETE", path, nullptr, ann);
    site.ask(404, "DELETE", "/api/tokens/..%2Faccounts", nullptr, ann);
}

TEST_CASE("the Go dialect refuses with a message") {
    Site site;
    const std::string auction = site.make_auction();
    const json id = auction.substr(auction.rfind('/') + 1);
    const auto bid = [&](int amount, const Headers& headers) {
        return site.ask(
            200, "POST", "/auction.AuctionGateway/Execute",
            {{"command", "place_bid"}, {"auction", {{"id", id}}}, {"bid_amount", amount}}, headers);
    };
    const Headers ann = site.join("Ann");
    CHECK(bid(60, ann)["ok"] == true);
    const json strangers = site.ask(
        200, "POST", "/auction.AuctionGateway/Execute",
        {{"command", "place_bid"}, {"auction", {{"id", id}}}, {"bid_amount", 70}, {"bidder", "x"}},
        {});
    CHECK(strangers.size() == 1);
    CHECK(strangers.contains("message"));
    CHECK(bid(101, ann)["message"].get<std::string>().starts_with("This bid exceeds your limit"));
}

TEST_CASE("without the accounts service, people have no names, and go on bidding") {
    Platform platform;
    const auto ask = [&](const std::string& method, const std::string& path, const json& body,
                         const Headers& headers) {
        return platform.send("gateway", method, path, json_text(body), headers);
    };
    const json cards = parse_json(ask("POST", "/api/accounts", {{"limit", 100}}, house)->body());
    const json link = cards["accounts"][0]["link"];
    const auto signed_in = ask("POST", "/api/sign_in", {{"link", link}, {"name", "Ann"}}, {});
    CHECK(parse_json(signed_in->body())["account"]["name"] == nullptr);
    const std::string cookie = signed_in->header("Set-Cookie");
    const Headers ann{{"Cookie", cookie.substr(0, cookie.find(';'))}};
    const auto created = ask("POST", "/api/auctions", {{"name", "Lamp"}, {"starting_bid", 50}}, {});
    const std::string id = parse_json(created->body())["auction"]["id"];
    CHECK(ask("POST", "/api/auctions/" + id + "/bid", {{"amount", 60}}, ann)->status() == 200);
    CHECK(ask("DELETE", "/api/accounts/1", json::object(), ann)->status() == 404);
}

TEST_CASE("operators and auditors read the audit log") {
    Site site;
    const Headers ann = site.join("Ann");
    site.ask(403, "GET", "/api/webhooks", nullptr, ann);
    site.ask(200, "POST", "/auction.AuctionGateway/Execute",
             {{"command", "close"}, {"auction", {{"id", site.make_auction().substr(14)}}}}, ann);
    site.ask(403, "GET", "/api/audit", nullptr, ann);
    site.platform.scheduler.advance_ms(limits::audit_delay_ms);
    const Headers eve = site.join("Eve", "auditor");
    const std::string of_ann = "/api/audit?account=" + json_text(site.me(ann)["number"]);
    const json rows = site.ask(200, "GET", of_ann, nullptr, eve)["rows"];
    std::string actions;
    for (const auto& row : rows) {
        actions += row["target"].get<std::string>() + ' ' + json_text(row["status"]) + '\n';
    }
    for (const char* action :
         {"/api/webhooks 403\n", "/api/sign_in 201\n", "/auction.AuctionGateway/Execute 403\n"}) {
        CAPTURE(action);
        CHECK(actions.find(action) != std::string::npos);
    }
}

}  // namespace
}  // namespace gavel::gateway
