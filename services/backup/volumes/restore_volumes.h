#pragma once

#include <string>

#include "services/backup/restore/restore_options.h"

namespace gavel {

struct VolumeRestore {
    std::string root;       // has the data folder of each service, under its name in compose
    RestoreOptions source;  // without a backup: BACKUP_DIR
    std::string only;       // the one service to restore; "": all
    bool replaces = false;  // the folders may contain data, which is set aside
};

// `gavel restore-volumes` (docs/operators/restore.md, "Docker Compose"). The nodes of RAFT_PEERS
// all get the same log, and form a new Raft group with their usual settings. If AUCTION_SERVICE_URL
// is set to a single URL, the auction service gets the log instead.
//
// Returns a report, and throws std::runtime_error with a sentence that says what to do.
std::string restore_volumes(const VolumeRestore& options);

}  // namespace gavel
