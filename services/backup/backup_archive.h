#pragma once

#include <memory>
#include <string>

// A backup as one file: a tar archive of its folder. All functions throw std::runtime_error with a
// sentence that says what to do.

namespace gavel {

// Makes the archive piece by piece, so that it needs neither memory nor disk space. One thread at a
// time.
class BackupPacker {
  public:
    // The files must not change until the last piece is made.
    explicit BackupPacker(const std::string& folder);
    ~BackupPacker();
    BackupPacker(const BackupPacker&) = delete;
    BackupPacker& operator=(const BackupPacker&) = delete;

    // Appends the next piece. Returns false if it was the last one.
    bool append_next(std::string& out);

  private:
    struct State;
    const std::unique_ptr<State> state_;
};

// The folder of a backup that the user has named: `path` itself, or a temporary folder in `parent`
// if the path is an archive or "-" for standard input.
//
// An archive may come from anybody. Only plain files with plain names are unpacked, and they cannot
// be larger than the archive, because compressed archives and sparse files are refused.
class OpenedBackup {
  public:
    OpenedBackup(const std::string& path, const std::string& parent);
    ~OpenedBackup();
    OpenedBackup(const OpenedBackup&) = delete;
    OpenedBackup& operator=(const OpenedBackup&) = delete;

    const std::string& folder() const { return folder_; }

  private:
    void remove_unpacked() const;

    std::string unpacked_;  // "": the path was a folder
    std::string folder_;
};

}  // namespace gavel
