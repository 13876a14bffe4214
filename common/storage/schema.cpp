#include "common/storage/schema.h"

#include <sqlite3.h>

#include <string>

#include "common/logging/logging.h"

namespace gavel {

std::int64_t Schema::check(Database& database) const {
    const auto owner = std::stoll(database.query_text("PRAGMA application_id"));
    const auto version = std::stoll(database.query_text("PRAGMA user_version"));
    const bool is_empty = database.query_text("SELECT count(*) FROM sqlite_master") == "0";
    if (is_empty && owner == 0 && version == 0) return no_tables;
    try {
        if (owner != application_id) {
            throw UnknownSchema(database.path() +
                                ": it belongs to another program, or contains a different kind of "
                                "Gavel data. It was not changed; choose another DATA_DIR");
        }
        migrations.require_known(version, database.path());
    } catch (const UnknownSchema&) {
        // The file must stay unchanged, but by default closing the connection would checkpoint the
        // write-ahead log into it.
        const int has_log = database_exists(database.path() + "-wal") ? 1 : 0;
        sqlite3_db_config(database.handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, has_log, nullptr);
        throw;
    }
    return version;
}

void Schema::mark(Database& database) const {
    database.execute("PRAGMA application_id=" + std::to_string(application_id) +
                     "; PRAGMA user_version=" + std::to_string(migrations.current_version()));
}

void Schema::upgrade(Database& database) const {
    const std::int64_t version = check(database);
    if (version == no_tables || version == migrations.current_version()) return;
    try {
        Transaction transaction(database);
        database.execute(migrations.script_from(version));
        mark(database);
        transaction.commit();
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;
        throw StorageError(error.kind(), std::string(error.what()) +
                                             "; the upgrade of this file needs more room. Nothing "
                                             "is lost: free some space and start again");
    }
    service_logger("storage")->info("{}: upgraded its schema from version {} to {}",
                                    database.path(), version, migrations.current_version());
}

}  // namespace gavel
