#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>

#include "common/storage/checkpointer.h"
#include "common/storage/sqlite.h"

namespace gavel {

// Another process has the lock, so a later attempt can succeed.
struct LockHeld : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Prevents a second process from using the same data. The kernel releases the lock when the process
// dies. The lock is an open SQLite transaction, so that it also works in the simulator's VFS.
class FileLock {
  public:
    // Throws LockHeld, or another std::runtime_error when the file cannot be opened or created.
    explicit FileLock(const std::string& path);

  private:
    Database file_;
};

// An SQLite database that only one process can use, with a write-ahead log.
//
// Used by one thread at a time. Every failure is a StorageError that names the file. A failed write
// changes nothing. After a failed sync all later writes fail, since the content of the disk is
// unknown.
class ExclusiveDatabase {
  public:
    struct Options {
        std::uint64_t checkpoint_pages = 0;  // see Checkpointer
        // Creates the tables in a new database, and checks an existing one.
        std::function<void(Database&)> prepare;
    };

    // With the path "" or ":memory:" the database is in memory. Passes on exceptions of `prepare`.
    // Throws std::runtime_error when another process uses the file.
    ExclusiveDatabase(const std::string& path, const Options& options);

    // Runs `work` in a transaction.
    void write(const std::function<void()>& work);

    bool in_memory() const { return in_memory_; }
    Database& database() { return database_; }

  private:
    const bool in_memory_;
    std::optional<FileLock> lock_;  // nothing in memory
    Database database_;
    std::optional<Checkpointer> checkpointer_;  // nothing in memory
    bool sync_failed_ = false;
};

// Runs a write and returns its error. Any thread.
std::optional<StorageError> error_of(const std::function<void()>& write);

// Logs errors of writes to the disk: the first one, and the first success after it. After a failed
// sync it requests the end of the process. Loop thread only.
class WriteErrorReporter {
  public:
    // `service` is the name of the logger, `what` the name of the data in its lines, such as
    // "history". `on_fatal` is called at most once, with the reason why the process must end.
    WriteErrorReporter(std::string service, std::string what,
                       std::function<void(const std::string&)> on_fatal)
        : service_(std::move(service)), what_(std::move(what)), on_fatal_(std::move(on_fatal)) {}

    // The result of each write.
    void report(const std::optional<StorageError>& error);

  private:
    const std::string service_;
    const std::string what_;
    std::function<void(const std::string&)> on_fatal_;
    bool is_failing_ = false;
    bool is_fatal_ = false;
};

}  // namespace gavel
