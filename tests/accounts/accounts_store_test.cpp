#include "services/accounts/records/accounts_store.h"

#include <doctest/doctest.h>

#include <string>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/support/temporary_directory.h"

namespace gavel::accounts {
namespace {

using nlohmann::json;

constexpr std::int64_t noon_us = 1'700'049'600'000'000;
constexpr std::int64_t minute_us = 60'000'000;

AuditRow refusal(AccountNumber account, const std::string& target = "/api/auctions/7/close") {
    return {account, "192.0.2.7", "POST", target, 403};
}

json rows_of(AccountsStore& store) {
    return parse_json(store.audit_page({.account = {}, .before = {}, .limit = 100}))["rows"];
}

// A file as a build before release 0.2 wrote it. tests/releases opens the files of the releases.
TEST_CASE("a file of version 1 keeps its names and its audit log, and gets the new tables") {
    const testing::TemporaryDirectory directory;
    Database(directory.file("accounts.db")).execute(R"(
        PRAGMA application_id = 0x47564c41;
        PRAGMA user_version = 1;
        CREATE TABLE meta(id INTEGER PRIMARY KEY CHECK(id = 1), log_id TEXT, idx INTEGER);
        INSERT INTO meta VALUES(1, '', 0);
        CREATE TABLE names(account INTEGER PRIMARY KEY, name TEXT NOT NULL);
        CREATE TABLE audit(seq INTEGER PRIMARY KEY, time_us INTEGER NOT NULL,
            minute INTEGER NOT NULL, account INTEGER NOT NULL, address TEXT NOT NULL,
            action TEXT NOT NULL, target TEXT NOT NULL, status INTEGER NOT NULL,
            count INTEGER NOT NULL, UNIQUE(minute, account, address, action, target, status));
        CREATE INDEX audit_by_account ON audit(account, seq);
        INSERT INTO names VALUES(41, 'Ann'), (42, 'Zacharias');
        INSERT INTO audit VALUES(1, 0, 0, 41, '192.0.2.7', 'POST', '/api/auctions', 403, 3);
    )");
    AccountsStore store(directory.file("accounts.db"));
    CHECK(store.file().database().query_text(
              "SELECT person FROM older_people WHERE account = 41") == R"({"name":"Ann"})");
    CHECK(rows_of(store)[0]["count"] == 3);
    CHECK(store.mails().take_quota("ann", "192.0.2.7", noon_us) == MailStore::Quota::granted);
}

TEST_CASE("equal requests of one minute are one row with a count") {
    AccountsStore store(":memory:");
    store.add_to_audit_log({refusal(42), refusal(42), refusal(57)}, noon_us);
    AuditRow several = refusal(42);
    several.count = 5;
    store.add_to_audit_log({several}, noon_us + minute_us - 1);
    store.add_to_audit_log({refusal(42)}, noon_us + minute_us);
    const json rows = rows_of(store);
    REQUIRE(rows.size() == 3);
    CHECK(rows[0]["count"] == 1);
    CHECK(rows[2] == parse_json(R"({"time":1700049600.0,"account":42,"address":"192.0.2.7",
        "action":"POST","target":"/api/auctions/7/close","status":403,"count":7})"));
}

TEST_CASE("a caller without an account is null, and its requests are counted, too") {
    AccountsStore store(":memory:");
    const AuditRow row{std::nullopt, "192.0.2.7", "POST", "/api/auctions", 401};
    store.add_to_audit_log({row, row}, noon_us);
    CHECK(rows_of(store)[0]["account"] == nullptr);
    CHECK(rows_of(store)[0]["count"] == 2);
}

TEST_CASE("a new address is stored once for each account") {
    AccountsStore store(":memory:");
    for (const AccountNumber account : {42, 57, 42}) {
        store.add_to_audit_log({refusal(account), {account, "192.0.2.7", "new_address", "", 200}},
                               noon_us);
        store.add_to_audit_log({{account, "192.0.2.8", "new_address", "", 200}},
                               noon_us + minute_us);
    }
    std::size_t count = 0;
    for (const auto& row : rows_of(store)) count += row["action"] == "new_address" ? 1 : 0;
    CHECK(count == 4);
}

TEST_CASE("pages have the newest rows first, of one account if requested") {
    AccountsStore store(":memory:");
    for (int i = 0; i < 5; ++i) {
        store.add_to_audit_log({refusal(42, std::to_string(i)), refusal(57)}, noon_us);
    }
    std::string targets;
    AuditQuery query{.account = 42, .before = {}, .limit = 2};
    for (;;) {
        const json page = parse_json(store.audit_page(query));
        for (const auto& row : page["rows"]) targets += row["target"].get<std::string>();
        targets += '|';
        if (page["next"].is_null()) break;
        query.before = page["next"].get<std::uint64_t>();
    }
    CHECK(targets == "43|21|0|");
}

TEST_CASE("rows are deleted after 90 days") {
    AccountsStore store(":memory:");
    store.add_to_audit_log({refusal(42, "old")}, noon_us);
    store.add_to_audit_log({refusal(42, "new")}, noon_us + minute_us);
    store.add_to_audit_log({}, noon_us + limits::audit_keep_us);
    CHECK(rows_of(store).size() == 2);
    store.add_to_audit_log({}, noon_us + limits::audit_keep_us + minute_us);
    REQUIRE(rows_of(store).size() == 1);
    CHECK(rows_of(store)[0]["target"] == "new");
}

TEST_CASE("beyond the largest number of rows, the account with the most loses its oldest") {
    AccountsStore store(":memory:", 5);
    const auto targets = [&] {
        std::string text;
        for (const auto& row : rows_of(store)) text += row["target"].get<std::string>() + ' ';
        return text;
    };
    store.add_to_audit_log({refusal(7, "a")}, noon_us);
    for (const char* target : {"1", "2", "3", "4", "5", "6"}) {
        store.add_to_audit_log({{std::nullopt, "192.0.2.8", "POST", target, 401}}, noon_us);
    }
    CHECK(targets() == "6 5 4 3 a ");
    store.add_to_audit_log({refusal(7, "b"), refusal(7, "c")}, noon_us);
    CHECK(targets() == "c b 6 5 a ");
}

}  // namespace
}  // namespace gavel::accounts
