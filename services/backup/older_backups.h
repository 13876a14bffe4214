#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace gavel {

class BackupFolder;

// The backups that Gavel keeps beside the current one. Nothing updates them, so they keep the data
// of people who are erased later. All functions throw std::runtime_error. Times are Unix times, and
// the caller holds the lock of each folder that is changed.

// An earlier release cannot read what this one adds, and its last backup is the way back from an
// upgrade. Gives that backup a subfolder before-upgrade-N, and returns its path.
std::string keep_backup_before_upgrade(const BackupFolder& folder, std::int64_t now_s);

// Deletes each such subfolder that was kept for 30 days, if it has personal data that the current
// backup no longer has. Returns the end of a sentence. REQUIRES: the current backup lacks nothing
std::string remove_expired_upgrade_backups(const BackupFolder& folder, std::int64_t now_s);

// Deletes the backup of a folder that is no longer used, by the same rule, but only if `current`
// has all of its log entries. True if it was deleted.
bool remove_expired_backup(const BackupFolder& unused, const BackupFolder& current,
                           std::int64_t now_s);

// The names of the chosen entries of a folder.
std::vector<std::string> names_in_folder(const std::string& folder,
                                         const std::function<bool(const std::string&)>& is_chosen);

// Moves the chosen entries of a folder to its new subfolder set-aside-N, together with those of an
// interrupted call. Returns the subfolder's path; "" if there was nothing to move. Gavel never
// deletes it, because it may be the only copy.
std::string set_entries_aside(const std::string& folder,
                              const std::function<bool(const std::string& name)>& is_chosen);
inline constexpr const char* set_aside_prefix = "set-aside-";

}  // namespace gavel
