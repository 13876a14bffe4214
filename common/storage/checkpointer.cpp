#include "common/storage/checkpointer.h"

#include <sqlite3.h>

#include <filesystem>
#include <optional>
#include <string>
#include <system_error>

#include "common/logging/logging.h"
#include "common/storage/held_files.h"

namespace gavel {
namespace {

constexpr std::uint64_t page_bytes = 4'096;
constexpr std::uint64_t small_cache_pages = 10;
constexpr std::uint64_t min_free_factor = 16;  // the log grows only if the disk has so much space

// The number of pages that were written since the last call.
std::uint64_t take_pages_written(Database& database) {
    int pages = 0;
    int ignored = 0;
    constexpr int reset = 1;
    database.check(
        sqlite3_db_status(database.handle(), SQLITE_DBSTATUS_CACHE_WRITE, &pages, &ignored, reset),
        "status");
    return static_cast<std::uint64_t>(pages);
}

// Copies the log into the database file, as far as no reader needs an older state. True when all of
// it was copied.
bool copy_log(Database& database) {
    int pages = 0;
    int copied_pages = 0;
    database.check(sqlite3_wal_checkpoint_v2(database.handle(), nullptr, SQLITE_CHECKPOINT_PASSIVE,
                                             &pages, &copied_pages),
                   "checkpoint");
    return copied_pages == pages;
}

// Writes so many bytes to the log and rolls them back. A transaction that exceeds the cache is
// written to the log before its commit.
void extend_log(Database& database, std::uint64_t bytes) {
    database.execute("PRAGMA cache_size=" + std::to_string(small_cache_pages));
    const Transaction rolled_back(database);
    database.execute("CREATE TABLE padding(bytes BLOB)");
    Statement(database, "INSERT INTO padding VALUES(zeroblob(?))").bind(1, bytes).run();
}

// The row of `merge_state`, a name that existing databases have. The first checkpoint has a random
// number, so that the numbers of two databases differ. All numbers have the same length, so an
// update changes a few bytes of one sector.
struct CheckpointState {
    std::int64_t begun = 0;  // the last checkpoint that began
    std::int64_t done = 0;   // the last checkpoint that is certainly in the file
    bool whole = true;
};

// Nothing for a new database and for one of an older version.
std::optional<CheckpointState> read_state(Database& database) {
    if (database.query_text("SELECT 1 FROM sqlite_master WHERE name = 'merge_state'").empty()) {
        return std::nullopt;
    }
    Statement row(database, "SELECT begun, done, whole FROM merge_state");
    row.step();
    return CheckpointState{row.column_int(0), row.column_int(1), row.column_int(2) != 0};
}

[[noreturn]] void refuse_copy(const std::string& path, const std::string& of_the_log) {
    throw StorageError(StorageError::Kind::corrupt,
                       path +
                           ": it was copied while a server used it, and its newest changes are "
                           "missing: " +
                           path + "-wal " + of_the_log +
                           "; stop a server before you copy its files");
}

std::int64_t create_state(Database& database) {
    Transaction creation(database);
    database.execute(
        "CREATE TABLE merge_state(begun INTEGER NOT NULL, done INTEGER NOT NULL,"
        " whole INTEGER NOT NULL);"
        "INSERT INTO merge_state VALUES(1000000000 + abs(random() % 1000000000), 0, 1);"
        "UPDATE merge_state SET done = begun");
    creation.commit();
    return read_state(database)->done;
}

}  // namespace

Unsynced::Unsynced(Database& database)
    : database_(database), synchronous_(database.query_text("PRAGMA synchronous")) {
    constexpr const char* off = "0";
    if (synchronous_ != off) database_.execute("PRAGMA synchronous=NORMAL");
}

Unsynced::~Unsynced() {
    const std::string before = "PRAGMA synchronous=" + synchronous_;
    sqlite3_exec(database_.handle(), before.c_str(), nullptr, nullptr, nullptr);
}

void refuse_incomplete_copy(const std::string& path) {
    std::optional<CheckpointState> in_file;
    try {
        Database file(path, Database::Mode::file_alone);
        in_file = read_state(file);
    } catch (const StorageError&) {
        return;  // an unfinished checkpoint, or damage that is found when the database is opened
    }
    if (!in_file) return;
    if (!database_exists(path + "-wal")) {
        if (!in_file->whole) refuse_copy(path, "is not there");
        return;
    }
    bool fits = false;
    try {
        Database both(path, Database::Mode::read_only);
        const auto state = read_state(both);
        fits = state && state->done <= in_file->begun && in_file->begun <= state->begun;
    } catch (const StorageError& error) {
        fits = error.kind() != StorageError::Kind::corrupt;  // other errors say nothing about it
    }
    if (!fits) refuse_copy(path, "does not belong to it");
}

Checkpointer::Checkpointer(Database& database, std::uint64_t due_pages, std::uint64_t overdue_pages)
    : database_(database), due_pages_(due_pages), overdue_pages_(overdue_pages) {
    if (const auto state = read_state(database)) done_ = state->done;
    make_private(database.path());
    if (database.query_text("PRAGMA journal_mode=WAL") != "wal") {
        throw StorageError(
            StorageError::Kind::other,
            database.path() + ": SQLite cannot use a write-ahead log on this file system");
    }
    HeldFiles::hold(database);  // also turns off the checkpoints of SQLite
}

Checkpointer::~Checkpointer() {
    try {
        end_checkpoint();  // the disk was full at the last attempt
    } catch (const StorageError&) {
        // It still is. Then SQLite cannot run a checkpoint either.
    }
}

void Checkpointer::checkpoint_previous_log() {
    has_previous_log_ = true;
    try {
        finish_previous_log();
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;
        service_logger("storage")->warn(
            "{}: the disk is full; the data can be read, but not changed", database_.path());
    }
}

void Checkpointer::finish_previous_log() {
    if (!copy_log(database_)) {
        throw StorageError(
            StorageError::Kind::other,
            database_.path() +
                ": another process still reads an older state; stop it and start again");
    }
    try {
        checkpoint();  // writes `whole = 0` to the file
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;  // else the next checkpoint does it
    }
    has_previous_log_ = false;
}

void Checkpointer::grow_log() {
    const std::uint64_t wanted_bytes = overdue_pages_ * page_bytes;
    std::error_code absent;
    const auto present_bytes = std::filesystem::file_size(database_.path() + "-wal", absent);
    if (!absent && present_bytes >= wanted_bytes) return;
    const auto space = std::filesystem::space(database_.path(), absent);
    if (absent || space.available / wanted_bytes < min_free_factor) return;
    try {
        extend_log(database_, wanted_bytes + 2 * small_cache_pages * page_bytes);
        // This commit changes nothing, but its fsync makes the new length durable.
        const auto version = database_.query_text("PRAGMA user_version");
        database_.execute("PRAGMA user_version=" + version);
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;  // else the log stays as it is
    }
    database_.execute("PRAGMA cache_size=-2000");  // the default of SQLite
    take_pages_written(database_);
}

void Checkpointer::checkpoint_above(std::uint64_t pages) {
    new_pages_ += take_pages_written(database_);
    if (new_pages_ < pages) return;
    new_pages_ = 0;
    try {
        checkpoint();
    } catch (const StorageError& error) {
        if (error.kind() == StorageError::Kind::sync_failed) throw;
        service_logger("storage")->warn(
            "{}: a checkpoint failed, so the write-ahead log grows; trying again later: {}",
            database_.path(), error.what());
    }
}

void Checkpointer::checkpoint() {
    const Unsynced unsynced(database_);  // the checkpoint itself syncs
    try {
        if (done_ == 0) done_ = create_state(database_);
        write_state(done_ + 1, false);
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;
        copy_log(database_);  // frees space; until the next checkpoint `whole` is 1 in the file
        return;
    }
    begun_ = done_ + 1;
    try {
        if (copy_log(database_)) done_ = begun_;
    } catch (const StorageError& error) {
        if (error.kind() == StorageError::Kind::sync_failed) {
            begun_ = 0;  // no further writes
        } else {
            end_checkpoint();
        }
        throw;
    }
    end_checkpoint();
}

void Checkpointer::end_checkpoint() {
    if (begun_ == 0) return;
    write_state(begun_, true);
    begun_ = 0;
}

void Checkpointer::write_state(std::int64_t begun, bool whole) {
    database_.execute("UPDATE merge_state SET begun=" + std::to_string(begun) +
                      ", done=" + std::to_string(done_) + ", whole=" + (whole ? "1" : "0"));
}

}  // namespace gavel
