#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/log/command_log.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/types.h"

// The log of a single machine of release 0.1. The idempotency keys of that release are matched in
// services/auction/api/idempotency.cpp.
//
// All functions throw std::runtime_error with a sentence that says what to do.
namespace gavel::release_0_1 {

// Throws if a process of release 0.1 uses this database. Its lock is of another kind than FileLock.
// REQUIRES: this process has not opened the database yet
void refuse_running(const std::string& path);

// True for the log of a single machine, which was no Raft node in that release.
bool is_log(const std::string& path);

// Reads such a log. Borrows the database.
class Log {
  public:
    explicit Log(Database& database);

    const std::string& id() const { return id_; }
    std::uint64_t last_index() const { return last_index_; }
    // Checks the hash of every entry and passes it to `visit`, in order.
    void read(const CommandLog::Visit& visit) const;

  private:
    Database& database_;
    std::string id_;
    std::uint64_t last_index_ = 0;
};

// Replaces such a log by that of a Raft group of one node. The id and the entries stay the same, so
// the files of events and views remain valid. The new file is renamed into place only when it is
// complete, so after a crash or a full disk the next call starts over. Does nothing for any other
// file. `peers`: RAFT_PEERS.
void upgrade_log(const std::string& path, const std::map<raft::NodeId, std::string>& peers);

}  // namespace gavel::release_0_1
