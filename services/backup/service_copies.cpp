#include "services/backup/service_copies.h"

#include <algorithm>
#include <cstdint>
#include <functional>

#include "common/base/crypto.h"
#include "common/storage/sqlite.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

constexpr const char* posted_sql =
    "SELECT position, auction_id, event_type, payload, timestamp_us FROM posted_events"
    " ORDER BY position";

// An event keeps its position unless that position is taken, in which case SQLite assigns a new
// one.
constexpr const char* add_posted_sql =
    "INSERT INTO posted_events VALUES(iif(?1 IN (SELECT position FROM posted_events), NULL, ?1),"
    " ?2, ?3, ?4, ?5)";

// The position is left out of the hash, because it differs between machines. A line feed is a safe
// separator, because the JSON text contains none.
Digest identity_of_posted(const Statement& row) {
    return sha256_of({row.column_bytes(1), "\n", row.column_bytes(2), "\n", row.column_bytes(3),
                      "\n", std::to_string(row.column_int(4))});
}

// The audit log of release 0.2 lacks this column.
bool records_changes(Database& accounts) {
    return !accounts.query_text("SELECT 1 FROM pragma_table_info('audit') WHERE name = 'change'")
                .empty();
}

// Calls `visit` for each row of the earlier audit log from this minute on that the later one lacks,
// the newest first. The row has seq, time_us, count, and then the columns that identify it.
void for_missing_audit_rows(Database& earlier, Database& later, std::int64_t first_minute,
                            const std::function<void(const Statement&)>& visit) {
    Statement rows(earlier, std::string("SELECT seq, time_us, count, minute, account, status,"
                                        " address, action, target, ") +
                                (records_changes(earlier) ? "change" : "''") +
                                " FROM audit WHERE minute >= ?1 ORDER BY seq DESC");
    rows.bind(1, first_minute);
    const std::string find_sql =
        std::string(
            "SELECT 1 FROM audit WHERE minute = ?1 AND account = ?2 AND status = ?3"
            " AND address = ?4 AND action = ?5 AND target = ?6 AND ?7 = ") +
        (records_changes(later) ? "change" : "?7");
    const auto is_present = [&] {
        Statement found(later, find_sql);
        for (const int number : {1, 2, 3}) found.bind(number, rows.column_int(number + 2));
        for (const int text : {4, 5, 6, 7}) found.bind_text(text, rows.column_bytes(text + 2));
        return found.step();
    };
    while (rows.step()) {
        if (!is_present()) visit(rows);
    }
}

}  // namespace

void keep_posted_events(const std::string& earlier_copy, const std::string& new_copy) {
    Database earlier(earlier_copy, Database::Mode::file_alone);
    Statement rows(earlier, posted_sql);
    if (!rows.step()) return;
    Database added(new_copy);
    std::set<Digest> known;
    for (Statement own(added, posted_sql); own.step();) known.insert(identity_of_posted(own));
    Transaction transaction(added);
    do {
        if (known.contains(identity_of_posted(rows))) continue;
        Statement insert(added, add_posted_sql);
        insert.bind(1, rows.column_int(0)).bind(5, rows.column_int(4));
        for (const int text : {1, 2, 3}) insert.bind_text(text + 1, rows.column_bytes(text));
        insert.run();
    } while (rows.step());
    transaction.commit();
    added.query_text("PRAGMA wal_checkpoint(TRUNCATE)");  // unlike closing, this reports errors
}

void keep_audit_rows(const std::string& earlier_copy, const std::string& new_copy,
                     std::int64_t now_s) {
    const std::int64_t first_minute = (now_s - limits::audit_keep_us / 1'000'000) / 60;
    Database earlier(earlier_copy, Database::Mode::file_alone);
    std::int64_t last_missing = 0;
    {
        Database unchanged(new_copy, Database::Mode::file_alone);
        for_missing_audit_rows(earlier, unchanged, first_minute, [&](const Statement& row) {
            last_missing = std::max(last_missing, row.column_int(0));
        });
    }
    if (last_missing == 0) return;

    Database added(new_copy);
    const bool has_changes = records_changes(added);
    Transaction transaction(added);
    // The missing rows keep their numbers, and the server's rows follow them.
    Statement(added, "UPDATE audit SET seq = -seq").run();
    Statement(added, "UPDATE audit SET seq = ?1 - seq").bind(1, last_missing).run();
    // The server deletes the rows beyond its limit, and those must not pile up here.
    auto count = std::stoull(added.query_text("SELECT count(*) FROM audit"));
    const std::string insert_sql =
        std::string(
            "INSERT INTO audit(seq, time_us, count, minute, account, status, address,"
            " action, target") +
        (has_changes ? ", change) VALUES(?, " : ") VALUES(") + "?, ?, ?, ?, ?, ?, ?, ?, ?)";
    for_missing_audit_rows(earlier, added, first_minute, [&](const Statement& row) {
        if (++count > limits::max_audit_rows) return;
        Statement insert(added, insert_sql);
        for (const int number : {0, 1, 2, 3, 4, 5}) insert.bind(number + 1, row.column_int(number));
        for (const int text : {6, 7, 8}) insert.bind_text(text + 1, row.column_bytes(text));
        if (has_changes) insert.bind_text(10, row.column_bytes(9));
        insert.run();
    });
    transaction.commit();
    added.query_text("PRAGMA wal_checkpoint(TRUNCATE)");  // unlike closing, this reports errors
}

std::set<AccountNumber> accounts_with_names(const std::string& copy) {
    Database database(copy, Database::Mode::file_alone);
    std::set<AccountNumber> accounts;
    // An upgrade converts the table `names` to `older_people`, and empties that table once the
    // people have been moved to the log.
    const bool is_upgraded =
        database.query_text("SELECT 1 FROM sqlite_master WHERE name = 'names'").empty();
    const char* const sql = is_upgraded ? "SELECT account FROM older_people WHERE person <> '{}'"
                                        : "SELECT account FROM names";
    for (Statement rows(database, sql); rows.step();) {
        accounts.insert(static_cast<AccountNumber>(rows.column_int(0)));
    }
    return accounts;
}

}  // namespace gavel
