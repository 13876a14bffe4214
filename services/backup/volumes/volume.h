#pragma once

#include <memory>
#include <string>

#include "services/backup/older_backups.h"

// All functions throw std::runtime_error with a sentence that says what to do.

namespace gavel {

class FileLock;

// The data folder of a stopped service, whose content a command replaces. The folder is a mount
// point, so it cannot be exchanged by one rename. Instead, the command takes these steps:
//
// 1. It writes the new files to draft(). If it is interrupted, the old data is still in use.
// 2. block() keeps the service from starting.
// 3. install() sets the old files aside, and moves the new ones in.
// 4. unblock() lets the service start again.
//
// With several volumes, it completes each step for all of them before the next one, so that old and
// new data never run together. After an interruption, the command begins again with the first step.
class Volume {
  public:
    // Holds the lock of the service's database, such as "raft.db"; "" if it has none. Throws if the
    // service runs.
    Volume(std::string folder, const std::string& database);
    ~Volume();
    Volume(const Volume&) = delete;
    Volume& operator=(const Volume&) = delete;

    const std::string& folder() const { return folder_; }
    std::string draft() const;
    // Has files with which the service could start.
    bool has_data() const;

    // `command` is what the operator must repeat after an interruption.
    void block(const std::string& command) const;
    // Returns the folder with the old files; "" if there were none.
    std::string install() const;
    void unblock() const;

  private:
    const std::string folder_;
    std::unique_ptr<FileLock> lock_;
};

// Throws if the folder is blocked. A server calls it before it opens any data.
void refuse_unfinished_volume(const std::string& folder);

// True for the entries of a data folder that are set aside when its content is replaced.
bool is_volume_data(const std::string& name);

}  // namespace gavel
