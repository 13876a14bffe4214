#pragma once

#include <string>

namespace gavel {

// The options that `gavel restore` and `gavel restore-volumes` have in common.
struct RestoreOptions {
    std::string backup;  // a folder, an archive or "-"
    bool waits = true;   // until an operator confirms the restore
    bool is_off_site = false;
    // Only for the off-site copy:
    bool lists = false;
    std::string at;        // a time; later snapshots are ignored
    std::string snapshot;  // the beginning of an id
};

}  // namespace gavel
