#pragma once

#include <string>
#include <vector>

#include "common/http/tls/tls_mode.h"
#include "common/http/url.h"
#include "consensus/raft/driver/raft_node.h"
#include "services/backup/origin/data_files.h"

namespace gavel {

class BackupFolder;
class FileLock;
struct BackupChoice;

// The commands `gavel backup` and `gavel restore` (docs/operators/backup.md,
// docs/operators/restore.md). All return a sentence on what they did, and throw std::runtime_error
// with one that says what to do.

// Ends the report of each way back to an older state.
inline constexpr const char* notice_of_wait =
    "The house waits, and takes no bids, until you confirm the restore. Start it, and then either "
    "open the link that `gavel link --setup` prints, or run `gavel confirm-restore` "
    "(docs/operators/restore.md, \"Confirming the restore\")";

// Ends its warning instead, if the house does not wait.
inline constexpr const char* invoice_numbers_warning =
    "Later numbers may have been issued, and would be given out again; before the next invoice "
    "or payment, see docs/operators/restore.md, \"Numbers after a restore\"";

// For a log that was restored with the tools of PostgreSQL: logs what to do, and returns the entry
// that begins a generation.
std::string mark_of_restored_database(bool waits);

// The services of a running installation that store data.
struct BackupSource {
    std::vector<ServiceURL> auction_urls;  // one, or nodes of a cluster
    ServiceURL accounts_url;
    ServiceURL history_url;
    std::string cluster_token;
    TLSMode tls_mode = default_tls_mode;
};

struct BackupOptions {
    std::string folder;
    std::string version;  // of this program. The last backup of another one stays in a subfolder
    // Then deletes the log entries that the backup has from the installation, as far as it can run
    // without them.
    bool prunes = false;
    std::vector<std::string> setting_names = {};  // see Backup
    // Trusts the files that are already in the folder, and keeps recent copies of large databases.
    bool is_quick = false;
};

// Copies the data of a running installation to a folder, or adds what is new to the backup there.
// Also throws, after completing the backup, if no node has a picture or a record that the log
// names.
std::string back_up(const BackupSource& source, const DataFiles& files,
                    const BackupOptions& options);
// The same from the files of a stopped machine, which stay as they are. It cannot prune.
std::string back_up_offline(const DataFiles& files, const BackupOptions& options);

// While the result exists, no other backup changes the folder. Throws LockHeld if one is running.
FileLock lock_backup(const std::string& folder);

// Checks that everything in a backup can be restored. Needs no server, and changes nothing.
std::string verify_backup(const std::string& folder);

// The data that one process stores, and where.
struct RestoreTarget {
    std::string data_dir;
    bool has_log = false;
    bool has_accounts = false;
    bool has_history = false;
    raft::NodeSettings node;    // with a log: its path; it belongs to the first of the peers
    std::string database = {};  // the URL of PostgreSQL, if the log belongs there
    std::string name = {};      // of the target in the returned sentence; "": data_dir
    bool waits = true;          // the house waits until an operator confirms the restore
};

// Throws if a restore cannot create this file.
void refuse_existing_database(const std::string& path);

// Creates the data of a process from a backup, after checking all of its files. A node of a cluster
// becomes the first one of a new cluster. The log gets one more entry, which begins a generation
// (services/contract/generations.h).
std::string restore_backup(const RestoreTarget& target, const BackupFolder& folder,
                           const BackupChoice& choice);

}  // namespace gavel
