#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/host/host.h"
#include "consensus/raft/driver/raft_node.h"
#include "services/backup/backup_folder.h"

namespace gavel {

// The log in a backup, wherever its bytes are.
struct SavedLog {
    std::string log_id;
    // Passes the entries after the state, in order.
    std::function<void(const std::function<void(const BackupEntry&)>&)> read;
    std::uint64_t state_index = 0;  // `state` replaces the entries up to it
    std::string state = {};
    std::string final_state = {};    // a snapshot after the last entry; "": none
    bool waits = true;               // the restored house waits for an operator's confirmation
    std::int64_t backup_unix_s = 0;  // 0: unknown
};

// The log entry that begins a generation with a new id (services/contract/generations.h). The
// other arguments are as in SavedLog.
std::string record_of_new_generation(Host& host, bool waits, std::int64_t backup_unix_s = 0);

// Creates the log of this node in a new file, and begins a generation. It uses only the host and
// SQLite, so the simulator runs it, too.
void write_restored_log(Host& host, SavedLog saved, const std::string& path,
                        const raft::NodeSettings& node);

// Begins a generation in an existing log, without the wait. Throws std::runtime_error.
// REQUIRES: `restored` is the result of storage.load() for the only voter
void append_new_generation(Host& host, raft::SqliteRaftStorage& storage,
                           const raft::Restored& restored);

}  // namespace gavel
