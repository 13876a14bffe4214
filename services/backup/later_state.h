#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/contract/generations.h"

// Finds out whether a backup, or another copy of a log, has entries that the log has lost.

namespace gavel {

// How far one history of a log has come.
struct LogProgress {
    std::string log_id;
    std::uint64_t index = 0;  // of the last entry
    Generations generations = {};
};

// True if `other` has continued the present generation of `own` beyond its last entry. A restore
// begins a generation, so nothing that was written before it is ahead of the restored log.
bool is_ahead_of(const LogProgress& other, const LogProgress& own);

// The progress of a Raft node's log, and that of the backup in a folder. Both leave out the
// generations, which are slow to read. Nothing if there is no such log or backup, or if it cannot
// be read.
std::optional<LogProgress> end_of_log(const std::string& path);
std::optional<LogProgress> end_of_backup(const std::string& folder);

// Their generations, as far as they can be read.
Generations generations_of_log(const std::string& path);
Generations generations_of_backup(const std::string& folder);

bool is_backup_ahead_of(const std::string& folder, const LogProgress& own);

}  // namespace gavel
