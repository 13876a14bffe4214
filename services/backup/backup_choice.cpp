#include "services/backup/backup_choice.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <tuple>
#include <vector>

#include "services/backup/backup_check.h"

namespace gavel {
namespace {

std::vector<std::string> unfinished_files(const BackupFolder& folder, const Backup& backup) {
    std::vector<std::string> names;
    const auto look_at = [&](const BackupFile& file) {
        // Both calls throw for an error of the disk, which does not mean that the file is missing.
        const std::string path = folder.path_of(file.name);
        if (!std::filesystem::exists(path) || std::filesystem::file_size(path) < file.bytes) {
            names.push_back(file.name);
        }
    };
    for (const auto& file : backup.log) look_at(file);
    for (const auto& [role, file] : backup.copies) look_at(file);
    return names;
}

// A copy may contain the remains of another folder, whose backups were numbered separately.
bool is_of_same_series(const Backup& one, const Backup& other) {
    if (one.log_id != other.log_id) return false;
    if (one.number == other.number) return false;
    return one.number < other.number ? one.time <= other.time : one.time >= other.time;
}

// `current` is the content of backup.json.
std::vector<Backup> backups_newest_first(const BackupFolder& folder,
                                         const std::optional<Backup>& current) {
    const auto is_newer = [](const Backup& one, const Backup& other) {
        return std::tie(one.time, one.number) > std::tie(other.time, other.number);
    };
    std::vector<Backup> backups = folder.read_numbered_lists();
    if (backups.empty()) return {folder.read_existing()};
    const Backup anchor =
        current ? *current : *std::min_element(backups.begin(), backups.end(), is_newer);
    std::erase_if(backups,
                  [&anchor](const Backup& one) { return !is_of_same_series(one, anchor); });
    backups.push_back(anchor);
    std::sort(backups.begin(), backups.end(), is_newer);
    return backups;
}

}  // namespace

void BackupChoice::require_all_files(const BackupFolder& folder) const {
    if (has_all_files) return;
    throw std::runtime_error(folder.path() + " has no complete backup: " + defects +
                             "; copy the folder again, or use another copy");
}

BackupChoice choose_backup(const BackupFolder& folder) {
    std::optional<Backup> current;
    if (!folder.has_truncated_list()) current = folder.read();
    const std::vector<Backup> backups = backups_newest_first(folder, current);
    const Backup& newest = backups.front();

    std::string defects;
    if (!current) {
        defects = "backup.json is missing or damaged, so a later backup may have existed";
    } else if (current->number != newest.number) {
        defects = "backup.json still describes " + backup_in_words(*current);
    }
    if (const auto names = unfinished_files(folder, newest); !names.empty()) {
        if (!defects.empty()) defects += "; ";
        defects += damaged_files_in_words(names) + " in " + backup_in_words(newest);
    }
    const auto complete = std::find_if(
        backups.begin(), backups.end(),
        [&folder](const Backup& one) { return unfinished_files(folder, one).empty(); });
    const bool is_found = complete != backups.end();
    return {is_found ? *complete : newest, is_found, backups.size() > 1, defects};
}

}  // namespace gavel
