#pragma once

#include <cstdint>
#include <set>
#include <stop_token>
#include <string>
#include <utility>

#include "services/backup/diagnosis.h"

// The folders into which the server backs up. All functions block.

namespace gavel {

class Executor;
class Host;

// The process runs under the package's systemd unit, which makes most folders read-only.
bool is_sandboxed();

// Where a house is backed up if nobody has chosen a folder: /var/backups/gavel for the package's
// service, and otherwise a subfolder of DATA_DIR.
std::string default_backup_folder(const std::string& data_dir);

// All folders into which this server may have backed up by itself. `chosen` is BACKUP_DIR, or "".
std::set<std::string> own_backup_folders(const std::string& data_dir, const std::string& chosen);
// The one that exists only for the off-site copy.
std::string off_site_backup_folder(const std::string& data_dir);

// The default folder is no longer updated once another one is chosen. Deletes its backup when that
// has expired (older_backups.h). Only logs a failure.
void remove_unused_default_backups(const std::string& data_dir, const std::string& current_folder,
                                   std::int64_t now_s);

bool is_temporary_folder(const std::string& folder);

// Creates the folder if necessary, and tries to write to it.
Diagnosis test_backup_folder(const std::string& folder);

// The same for a folder that the operator has just chosen. It must be empty, or have a backup of
// the log with this id.
Diagnosis test_new_backup_folder(const std::string& folder, const std::string& log_id);

// Fails if a copy of the file or folder `original` would fill the disk of DATA_DIR, which would
// stop the bids. A missing original counts as empty.
Diagnosis test_room_for_copy(const std::string& original, const std::string& data_dir);

enum class MountBoundary {
    // Where another device begins. It ignores the bind mounts of the service's sandbox.
    device,
    // What `umount` takes. It includes bind mounts, and ignores subvolumes of Btrfs.
    mount
};

// The folder at which the drive of an existing folder is mounted; "" if the folder is missing.
std::string mount_point_of(const std::string& folder,
                           MountBoundary boundary = MountBoundary::device);

// Runs `gavel backup` in a separate process, which has a low priority. The memory needed to replay
// the log is then not allocated in the server's process.
class BackupCommand {
  public:
    BackupCommand(std::string folder, std::stop_token cancelled)
        : folder_(std::move(folder)), cancelled_(std::move(cancelled)) {}

    // See BackupOptions::is_quick.
    // The cause `occupied` means that the folder has the backup of another history.
    Diagnosis back_up(bool is_quick);
    // Moves such a backup to a subfolder, and begins a new one.
    Diagnosis set_aside_and_back_up();
    Diagnosis verify();

    const std::string& folder() const { return folder_; }
    // Of all calls so far.
    std::int64_t cpu_us() const { return cpu_us_; }

  private:
    Diagnosis run(const char* option, const char* cause_of_failure);

    const std::string folder_;
    const std::stop_token cancelled_;
    std::int64_t cpu_us_ = 0;
};

// Backs up into a subfolder of DATA_DIR that exists only for the off-site copy. No operator looks
// after it, so it is begun anew if it is damaged or has another log. Throws std::runtime_error.
struct OwnBackup {
    Diagnosis failure;
    bool is_usable = false;  // also if the failure is a picture or a record that no node has
};
OwnBackup make_own_backup(BackupCommand& command, bool checks_everything);
void remove_own_backup(const std::string& folder);

// The files of backup_record.h. Both only log a failure, and the second blocks only `thread`.
std::string read_backup_record(Host& host, const std::string& path);
void write_backup_record(Host& host, Executor& thread, const std::string& path,
                         const std::string& text);

}  // namespace gavel
