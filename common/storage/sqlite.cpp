#include "common/storage/sqlite.h"

#include <sqlite3.h>

#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <system_error>

#include "common/storage/held_files.h"

namespace gavel {
namespace {

constexpr int busy_timeout_ms = 5'000;
constexpr std::size_t max_unused_statements = 64;

// SQLite binds a null pointer as NULL, but an empty std::string_view may contain one.
const char* bytes_of(std::string_view value) {
    return value.data() == nullptr ? "" : value.data();
}

StorageError::Kind kind_of(int extended_code) {
    switch (extended_code) {
        case SQLITE_IOERR_FSYNC:
        case SQLITE_IOERR_DIR_FSYNC: return StorageError::Kind::sync_failed;
        default: break;
    }
    switch (extended_code & 0xff) {
        case SQLITE_FULL: return StorageError::Kind::full;
        case SQLITE_CORRUPT:
        case SQLITE_NOTADB: return StorageError::Kind::corrupt;
        default: return StorageError::Kind::other;
    }
}

// A URI that makes SQLite read the file without its write-ahead log and without locks.
std::string immutable_uri(const std::string& path) {
    std::string uri = "file:";
    for (const char c : std::filesystem::absolute(path).lexically_normal().string()) {
        switch (c) {
            case '%': uri += "%25"; break;
            case '?': uri += "%3f"; break;
            case '#': uri += "%23"; break;
            default: uri += c;
        }
    }
    return uri + "?immutable=1";
}

}  // namespace

void configure_sqlite() {
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

bool database_exists(const std::string& path) {
    sqlite3_vfs* const files = sqlite3_vfs_find(nullptr);
    int exists = 0;
    return files->xAccess(files, path.c_str(), SQLITE_ACCESS_EXISTS, &exists) == SQLITE_OK &&
           exists != 0;
}

void remove_database(const std::string& path) {
    sqlite3_vfs* const files = sqlite3_vfs_find(nullptr);
    constexpr int and_sync_folder = 1;
    for (const char* suffix : {"", "-wal", "-shm"}) {
        const int result = files->xDelete(files, (path + suffix).c_str(), and_sync_folder);
        if (result != SQLITE_OK && result != SQLITE_IOERR_DELETE_NOENT) {
            throw StorageError(kind_of(result),
                               path + suffix + ": delete failed: " + sqlite3_errstr(result));
        }
    }
}

void copy_database(const std::string& path, const std::string& copy, CopySync sync) {
    Database(path, Database::Mode::read_only).copy_to(copy, sync);
}

void Database::copy_to(const std::string& copy, CopySync sync) {
    if (sync == CopySync::off)
        execute("PRAGMA synchronous = OFF");  // VACUUM applies it to the copy
    Statement(*this, "VACUUM INTO ?").bind_text(1, copy).run();
}

void make_private(const std::string& path) {
    using std::filesystem::perms;
    for (const char* suffix : {"", "-wal", "-shm", ".lock"}) {
        std::error_code ignored;
        std::filesystem::permissions(path + suffix, perms::group_all | perms::others_all,
                                     std::filesystem::perm_options::remove, ignored);
    }
}

void Database::Close::operator()(sqlite3* handle) const {
    if (HeldFiles::release(handle)) {
        sqlite3_db_config(handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    }
    sqlite3_close_v2(handle);
}

Database::Database(const std::string& path, Mode mode) : path_(path) {
    const int flags = SQLITE_OPEN_NOMUTEX |
                      (mode == Mode::read_write_create ? SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
                                                       : SQLITE_OPEN_READONLY);
    const bool alone = mode == Mode::file_alone;
    sqlite3* handle = nullptr;
    const int result = sqlite3_open_v2((alone ? immutable_uri(path) : path).c_str(), &handle,
                                       alone ? flags | SQLITE_OPEN_URI : flags, nullptr);
    handle_.reset(handle);
    check(result, "open");
    sqlite3_extended_result_codes(handle, 1);
    sqlite3_busy_timeout(handle, busy_timeout_ms);
    // After a crash the write-ahead log may look empty. A reader would delete it when it closes.
    if (mode == Mode::read_only) keep_log_on_close();
}

void Database::check(int result, const char* what) const {
    if (result == SQLITE_OK || result == SQLITE_ROW || result == SQLITE_DONE) return;
    if (const auto replaced = HeldFiles::obstacle_of(handle_.get())) {
        throw StorageError(StorageError::Kind::sync_failed,
                           *replaced + " was deleted, moved or replaced while it was in use");
    }
    const int code = handle_ ? sqlite3_extended_errcode(handle_.get()) : result;
    if (handle_ && kind_of(code) == StorageError::Kind::sync_failed) {
        // The kernel may return bytes that are not on the disk (Rebello et al. 2020).
        keep_log_on_close();
    }
    const char* reason = handle_ ? sqlite3_errmsg(handle_.get()) : sqlite3_errstr(result);
    // Some operations, such as growing the shared memory, report a full disk only by errno. For a
    // failed sync the errno does not count: it may be an old one, and a sync is never repeated.
    const bool no_room = handle_ && (code & 0xff) == SQLITE_IOERR &&
                         kind_of(code) != StorageError::Kind::sync_failed &&
                         sqlite3_system_errno(handle_.get()) == ENOSPC;
    if (no_room) {
        throw StorageError(StorageError::Kind::full,
                           path_ + ": " + what + " failed: no space left on the device");
    }
    throw StorageError(kind_of(code), path_ + ": " + what + " failed: " + reason);
}

void Database::keep_log_on_close() const {
    sqlite3_db_config(handle_.get(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
}

void Database::execute(const std::string& sql) {
    check(sqlite3_exec(handle_.get(), sql.c_str(), nullptr, nullptr, nullptr), "statement");
}

std::string Database::query_text(const std::string& sql) {
    Statement statement(*this, sql);
    if (!statement.step()) return {};
    return std::string(statement.column_bytes(0));
}

void Database::Finalize::operator()(sqlite3_stmt* statement) const {
    sqlite3_finalize(statement);
}

Database::PreparedStatement Database::prepare(std::string_view sql) {
    if (auto found = unused_.extract(sql)) return found;
    sqlite3_stmt* statement = nullptr;
    check(sqlite3_prepare_v3(handle(), sql.data(), static_cast<int>(sql.size()),
                             SQLITE_PREPARE_PERSISTENT, &statement, nullptr),
          "prepare");
    StatementsByText::mapped_type owned(statement);
    return unused_.extract(unused_.try_emplace(sqlite3_sql(statement), std::move(owned)).first);
}

void Database::keep(PreparedStatement statement) {
    sqlite3_reset(statement.mapped().get());
    sqlite3_clear_bindings(statement.mapped().get());
    if (unused_.size() == max_unused_statements) unused_.clear();
    unused_.insert(std::move(statement));
}

Statement::Statement(Database& database, std::string_view sql)
    : database_(&database), statement_(database.prepare(sql)) {}

Statement::~Statement() {
    if (statement_) database_->keep(std::move(statement_));
}

Statement& Statement::bind(int parameter, std::int64_t value) {
    database_->check(sqlite3_bind_int64(handle(), parameter, value), "bind");
    return *this;
}

Statement& Statement::bind_text(int parameter, std::string_view value) {
    database_->check(sqlite3_bind_text64(handle(), parameter, bytes_of(value), value.size(),
                                         SQLITE_STATIC, SQLITE_UTF8),
                     "bind");
    return *this;
}

Statement& Statement::bind_blob(int parameter, std::string_view value) {
    database_->check(
        sqlite3_bind_blob64(handle(), parameter, bytes_of(value), value.size(), SQLITE_STATIC),
        "bind");
    return *this;
}

Statement& Statement::bind_null(int parameter) {
    database_->check(sqlite3_bind_null(handle(), parameter), "bind");
    return *this;
}

bool Statement::step() {
    const int result = sqlite3_step(handle());
    if (result != SQLITE_ROW && result != SQLITE_DONE) {
        // The reset would replace the error message.
        try {
            database_->check(result, "statement");
        } catch (...) {
            sqlite3_reset(handle());
            throw;
        }
    }
    return result == SQLITE_ROW;
}

void Statement::run() {
    step();
    reset();
}

void Statement::reset() {
    sqlite3_reset(handle());
}

std::int64_t Statement::column_int(int column) const {
    return sqlite3_column_int64(handle(), column);
}

std::string_view Statement::column_bytes(int column) const {
    const void* bytes = sqlite3_column_blob(handle(), column);
    const int size = sqlite3_column_bytes(handle(), column);
    if (bytes == nullptr || size == 0) return {};
    return {static_cast<const char*>(bytes), static_cast<std::size_t>(size)};
}

bool Statement::column_is_null(int column) const {
    return sqlite3_column_type(handle(), column) == SQLITE_NULL;
}

Transaction::Transaction(Database& database) : database_(database) {
    Statement(database_, "BEGIN IMMEDIATE").run();
}

Transaction::~Transaction() {
    if (open_ && sqlite3_get_autocommit(database_.handle()) == 0) {
        sqlite3_exec(database_.handle(), "ROLLBACK", nullptr, nullptr, nullptr);
    }
}

void Transaction::commit() {
    Statement(database_, "COMMIT").run();
    open_ = false;
}

}  // namespace gavel
