#pragma once

#include <sqlite3.h>

#include <map>

namespace gavel::testing {

// Replaces the file system of SQLite by one whose files cannot be synced while `failing` is set.
// For one test at a time.
class FailingSync {
  public:
    FailingSync() {
        real() = sqlite3_vfs_find(nullptr);
        vfs_ = *real();
        vfs_.zName = "failing-sync";
        vfs_.xOpen = open;
        sqlite3_vfs_register(&vfs_, 1);
        failing = false;
    }
    ~FailingSync() {
        sqlite3_vfs_unregister(&vfs_);
        sqlite3_vfs_register(real(), 1);
    }
    FailingSync(const FailingSync&) = delete;
    FailingSync& operator=(const FailingSync&) = delete;

    static inline bool failing = false;

  private:
    static sqlite3_vfs*& real() {
        static sqlite3_vfs* vfs = nullptr;
        return vfs;
    }
    // A database and its log have tables of methods of their own; each is replaced by its copy.
    // Both have the same function for a sync.
    static inline int (*real_sync)(sqlite3_file*, int) = nullptr;
    static sqlite3_io_methods& replacement_of(const sqlite3_io_methods* real) {
        static std::map<const sqlite3_io_methods*, sqlite3_io_methods> replacements;
        sqlite3_io_methods& methods = replacements[real];
        methods = *real;
        real_sync = real->xSync;
        methods.xSync = sync;
        return methods;
    }

    static int open(sqlite3_vfs*, const char* path, sqlite3_file* file, int flags, int* out_flags) {
        const int result = real()->xOpen(real(), path, file, flags, out_flags);
        if (file->pMethods != nullptr) file->pMethods = &replacement_of(file->pMethods);
        return result;
    }

    static int sync(sqlite3_file* file, int flags) {
        if (failing) return SQLITE_IOERR_FSYNC;
        return real_sync(file, flags);
    }

    sqlite3_vfs vfs_;
};

}  // namespace gavel::testing
