#include "common/storage/exclusive_database.h"

#include <sqlite3.h>

#include <stdexcept>
#include <utility>

#include "common/logging/logging.h"

namespace gavel {
namespace {

Database open_lock(const std::string& path) {
    try {
        return Database(path);
    } catch (const StorageError& error) {
        throw std::runtime_error(std::string("cannot write ") + error.what() +
                                 "; check that the folder exists and belongs to this user");
    }
}

const std::string& complete(const std::string& path) {
    refuse_incomplete_copy(path);
    return path;
}

}  // namespace

FileLock::FileLock(const std::string& path) : file_(open_lock(path)) {
    try {
        // The transaction has no writes, so the file stays empty.
        file_.execute("PRAGMA busy_timeout=0; PRAGMA journal_mode=OFF; BEGIN EXCLUSIVE");
    } catch (const StorageError&) {
        if ((sqlite3_errcode(file_.handle()) & 0xff) != SQLITE_BUSY) throw;
        throw LockHeld(path +
                       " is locked: another process is using this data; stop it, "
                       "or choose another DATA_DIR");
    }
}

ExclusiveDatabase::ExclusiveDatabase(const std::string& path, const Options& options)
    : in_memory_(path.empty() || path == ":memory:"),
      lock_(in_memory_ ? std::optional<FileLock>() : std::optional<FileLock>(path + ".lock")),
      database_(in_memory_ ? ":memory:" : complete(path)) {
    options.prepare(database_);
    database_.execute("PRAGMA synchronous = FULL");
    if (in_memory_) return;
    checkpointer_.emplace(database_, options.checkpoint_pages);
    checkpointer_->checkpoint_previous_log();
}

void ExclusiveDatabase::write(const std::function<void()>& work) {
    if (sync_failed_) {
        throw StorageError(StorageError::Kind::sync_failed,
                           database_.path() + ": an earlier sync failed");
    }
    try {
        if (checkpointer_) checkpointer_->expect_write();
        Transaction transaction(database_);
        work();
        transaction.commit();
        if (checkpointer_) checkpointer_->checkpoint_if_due();
    } catch (const StorageError& error) {
        sync_failed_ = error.kind() == StorageError::Kind::sync_failed;
        throw;
    }
}

std::optional<StorageError> error_of(const std::function<void()>& write) {
    try {
        write();
    } catch (const StorageError& error) {
        return error;
    } catch (const std::exception& error) {
        return StorageError(StorageError::Kind::other, error.what());
    }
    return std::nullopt;
}

void WriteErrorReporter::report(const std::optional<StorageError>& error) {
    const auto logger = service_logger(service_);
    if (error && error->kind() == StorageError::Kind::sync_failed) {
        if (std::exchange(is_fatal_, true)) return;
        logger->critical("a write was not durable, so the service stops: {}", error->what());
        if (on_fatal_) on_fatal_(error->what());
        return;
    }
    if (std::exchange(is_failing_, error.has_value()) == error.has_value()) return;
    if (!error) {
        logger->info("the {} can be written again", what_);
    } else if (error->kind() == StorageError::Kind::full) {
        logger->warn("the disk is full; trying again to write the {}: {}", what_, error->what());
    } else if (error->kind() == StorageError::Kind::corrupt) {
        logger->error(
            "the {} file is damaged: {}. Stop the service, then restore the file from a backup, or "
            "move it away with its -wal and -shm files and keep it: it may have data that the "
            "service cannot make again",
            what_, error->what());
    } else {
        logger->error("cannot write the {}, trying again: {}", what_, error->what());
    }
}

}  // namespace gavel
