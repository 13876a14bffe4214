#include "services/backup/service_copies.h"

#include <cstdint>

#include "common/base/crypto.h"
#include "common/storage/sqlite.h"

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
