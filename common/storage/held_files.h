#pragma once

#include <atomic>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/runtime/file_descriptor.h"

struct sqlite3;

namespace gavel {

class Database;
class WriteWitness;

// The files that a writing connection has open: the database, its write-ahead log, its shared
// memory and its lock.
//
// A file is *replaced* when its path no longer leads to it: the file or one of its folders was
// deleted or renamed, another file has taken its name, or a symbolic link has a new target. Writes
// to such a file still succeed, but the next start would not find them. So each commit is followed
// by a check of the paths, and fails with StorageError::Kind::sync_failed if a file is replaced.
// That commit is in the open files, and all later ones are rolled back.
//
// A file that another program has *overwritten* in place counts as replaced, too (see
// WriteWitness). But then the open files no longer have all commits.
//
// Like SQLite's own table of open files, the table of these objects belongs to the process. Any
// thread.
class HeldFiles {
  public:
    // Guards the connection until it is closed. Does nothing for files that are not the kernel's,
    // as in the simulator. With `checkpoint_pages`, a commit runs a checkpoint if the write-ahead
    // log is that long; PRAGMA wal_autocheckpoint would remove the guard.
    // REQUIRES: the database has a write-ahead log
    static void hold(Database& database, int checkpoint_pages = 0);
    // Must be called before any connection is closed. True if the path of its database leads to
    // another file or to none, or if a file is overwritten. Then the connection must neither run a
    // checkpoint nor delete a write-ahead log by its name.
    static bool release(sqlite3* connection);
    // The path of the replaced file that has stopped the commits of this connection.
    static std::optional<std::string> obstacle_of(sqlite3* connection);

    struct Replacement {
        std::string path;                                   // of one of the replaced files
        std::vector<std::shared_ptr<const HeldFiles>> all;  // also of the intact databases
    };
    // Checks the files of those of the databases that are open. Nothing if all files are in place.
    static std::optional<Replacement> find_replacement(const std::vector<std::string>& databases);

    HeldFiles(const Database& database, int checkpoint_pages);
    ~HeldFiles();

    // The name of the database without its folder.
    std::string name() const;
    std::uint64_t size_bytes() const;
    bool is_overwritten() const { return is_overwritten_; }
    // The database or its write-ahead log had left its path when the connection was closed.
    bool has_moved() const { return has_moved_; }
    // Writes the database and its write-ahead log to the folder, also if they were deleted. Throws
    // std::runtime_error. REQUIRES: the connection is closed
    void copy_to(const std::string& folder) const;

  private:
    struct File {
        explicit File(std::string name);
        bool is_replaced() const;
        // A path that leads to the open file, wherever it is.
        std::string open_path() const;

        std::string path;
        // Opened with O_PATH: closing any other descriptor would end SQLite's locks on the file.
        // Invalid if the file did not exist.
        FileDescriptor held;
        std::uint64_t device = 0;
        std::uint64_t inode = 0;
    };

    struct Contents;

    static int before_commit(void* self);
    static int after_commit(void* self, sqlite3* connection, const char* schema, int log_pages);
    // Sets `replaced_` if one of the files is replaced.
    void check(std::initializer_list<const File*> files);
    // Likewise for their contents. `ask` is a function of WriteWitness.
    void check_contents(bool (WriteWitness::*ask)());
    void check_shared_memory();
    void note_overwritten(const File& file);

    const std::string given_path_;
    const int checkpoint_pages_;
    const File database_;
    const File log_;
    const File shared_memory_;
    const File lock_;
    std::atomic<const File*> replaced_ = nullptr;  // stays set, even if the file returns
    std::atomic<bool> is_overwritten_ = false;
    std::atomic<bool> has_moved_ = false;
    std::unique_ptr<Contents> contents_;  // null after release()
};

}  // namespace gavel
