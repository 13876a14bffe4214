#include "services/accounts/accounts_service.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/accounts/served_accounts.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

TEST_CASE("only services of the installation get an answer") {
    ServedAccounts s;
    for (const auto* target : {"/names?numbers=1", "/audit", "/nothing"}) {
        const auto refused = testing::ask(*s.service, "GET", target);
        CHECK(refused->status() == 401);
    }
    CHECK(testing::ask(*s.service, "GET", "/livez")->status() == 200);
}

TEST_CASE("with a mail server the service is ready once the log has the outbox") {
    ServedAccounts s;
    const auto readiness = [&s] { return testing::ask(*s.service, "GET", "/readyz")->status(); };
    CHECK(readiness() == 503);
    s.service->start();
    s.scheduler.run_until([&] { return readiness() == 200; });
    const auto settings =
        testing::ask(s.auctions.handler(), "GET", "/settings", "", {{caller_header, "house"}});
    CHECK(settings->body().find("outbox-mail") != std::string::npos);
}

TEST_CASE("names are stored as RFC 8266 normalises them") {
    ServedAccounts s;
    const auto stored = s.send("PUT", "/names/42", R"({"name":"  Ann \u200b  Lee "})");
    CHECK(stored->status() == 200);
    CHECK(stored->body() == R"({"name":"Ann Lee"})");
    CHECK(s.send("GET", "/names?numbers=7,42")->body() == R"({"names":{"42":"Ann Lee"}})");
    CHECK(s.send("DELETE", "/names/42")->status() == 409);  // only with its account
    s.apply(auction::SetAccount{42, std::nullopt, AccountState::deleted});
    CHECK(s.send("DELETE", "/names/42")->status() == 204);
    CHECK(s.send("GET", "/names?numbers=42")->body() == R"({"names":{}})");
}

TEST_CASE("names outlast the file of the service, and accounts without one are left out") {
    ServedAccounts s;
    s.ask(200, "PUT", "/names/42", {{"name", "Ann"}});
    s.ask(200, "PUT", "/names/17", {{"name", "Bob"}});
    s.ask(200, "PUT", "/names/42", {{"name", "Anna"}});
    s.restart(":memory:");
    CHECK(s.ask(200, "GET", "/names?numbers=17,7,42")["names"] ==
          json{{"17", "Bob"}, {"42", "Anna"}});
}

TEST_CASE("invalid requests are refused with the reason") {
    ServedAccounts s;
    std::string too_many = "/names?numbers=1";
    for (std::size_t i = 0; i < limits::max_names; ++i) too_many += ",1";
    struct Row {
        const char* method;
        std::string target;
        std::string body;
        int status;
        const char* error;
    };
    const Row rows[] = {
        {"PUT", "/names/42", R"({"name":" "})", 400, "name is required"},
        {"PUT", "/names/42", R"({"name":7})", 400, "name is required"},
        {"PUT", "/names/42", R"({"name":"#7"})", 400, "name must not contain #"},
        {"PUT", "/names/42", R"({"name":"Olga \uff037"})", 400, "name must not contain #"},
        {"PUT", "/names/42", json_text(json{{"name", std::string(256, 'x')}}), 400,
         "name is longer than 255 bytes"},
        {"PUT", "/names/ann", R"({"name":"Ann"})", 404, "account not found"},
        {"GET", "/names?numbers=1,x", "", 400, "numbers must be accounts"},
        {"GET", too_many, "", 400, "numbers must be at most 1000"},
        {"POST", "/audit", R"({"rows":[{"account":1}]})", 400, "rows must be a list of requests"},
        {"GET", "/audit?limit=x", "", 400, "limit must be a number from 0 to 10000"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.target);
        const auto answer = s.send(row.method, row.target, row.body);
        CHECK(answer->status() == row.status);
        CHECK(parse_json(answer->body())["error"] == row.error);
    }
}

TEST_CASE("the audit log has the time at which its rows arrived") {
    ServedAccounts s;
    const std::string row =
        R"("account":null,"address":"192.0.2.7","action":"POST","target":"/api/auctions",)"
        R"("status":401)";
    CHECK(s.send("POST", "/audit", R"({"rows":[{)" + row + "}]}")->status() == 204);
    CHECK(s.send("GET", "/audit")->body() ==
          R"({"rows":[{"time":1700000000.0,)" + row + R"(,"count":1}],"next":null})");
}

TEST_CASE("expired rows are deleted while no new ones arrive, but not just after a clock's jump") {
    ServedAccounts s;
    s.service->start();
    s.send("POST", "/audit",
           R"({"rows":[{"account":1,"address":"","action":"","target":"","status":403}]})");
    s.host.unix_us += limits::audit_keep_us + 60'000'000;
    s.scheduler.advance_ms(limits::audit_cleaning_ms);
    s.send("POST", "/audit", R"({"rows":[]})");
    CHECK(s.send("GET", "/audit")->body().find(R"("status":403)") != std::string::npos);
    s.host.unix_us += RetentionClock::doubted_s * 1'000'000;
    s.scheduler.advance_ms(limits::audit_cleaning_ms);
    CHECK(s.send("GET", "/audit")->body() == R"({"rows":[],"next":null})");
}

TEST_CASE("requests are answered when the service is destroyed") {
    ServedAccounts s;
    s.service->start();
    const auto answer = testing::ask(*s.service, "GET", "/audit", "", {{caller_header, "house"}});
    const auto names =
        testing::ask(*s.service, "GET", "/names?numbers=1", "", {{caller_header, "house"}});
    s.service.reset();
    s.scheduler.advance_ms(2 * limits::audit_cleaning_ms);
    CHECK(answer->arrived);
    CHECK(names->arrived);
}

}  // namespace
}  // namespace gavel::accounts
