#include "services/backup/older_backups.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <vector>

#include "common/base/text.h"
#include "common/storage/files.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/backup_check.h"
#include "services/backup/backup_folder.h"
#include "services/backup/stored_people.h"

namespace gavel {
namespace {

// With the daily backup, erased people leave within the 35 days of the off-site copy.
constexpr std::int64_t older_backup_seconds = 30 * 86'400;
// Has the time of the first backup after the upgrade. The kept backup itself can be much older.
constexpr const char* kept_since_name = "kept-since";

bool is_upgrade_backup(const std::string& name) {
    return name.starts_with(before_upgrade_prefix);
}

// Nothing if the folder has no readable backup, or one that must still be kept.
std::optional<Backup> expired_backup(const BackupFolder& older, const BackupFolder& current,
                                     std::int64_t now_s) {
    std::optional<Backup> backup;
    try {
        backup = older.read();
    } catch (const std::runtime_error&) {
        return std::nullopt;
    }
    if (!backup) return std::nullopt;
    const std::int64_t since_s =
        parse_number<std::int64_t>(read_file(older.path_of(kept_since_name)).value_or(""))
            .value_or(backup->unix_seconds());
    if (now_s - since_s < older_backup_seconds) return std::nullopt;
    const Backup newest = current.read_existing();
    if (newest.log_id != backup->log_id) return std::nullopt;

    // Release 0.2 has its people in accounts.db, where they cannot be compared.
    const auto people = backup->copies.find("people");
    if (people == backup->copies.end() || !older.is_intact(people->second)) return backup;
    const PeopleRecords present = people_in(current, newest);
    const auto is_present = [&present](const auto& one) { return present.contains(one.first); };
    if (std::ranges::all_of(people_in(older, *backup), is_present)) return std::nullopt;
    return backup;
}

bool has_log_of(const BackupFolder& folder, const Backup& older) {
    const Backup backup = folder.read_existing();
    if (backup.state_index > 0 || older.state_index > 0) return false;
    LogPoint point{0, auction::HashChain::start(backup.log_id)};
    folder.read_log(backup, [&](const BackupEntry& entry) {
        if (entry.index <= older.end.index) point.pass(entry);
    });
    return point.hash == older.end.hash;
}

// The list goes last, so that the next call completes an interrupted one.
void remove_backup(const BackupFolder& folder) {
    const auto is_content = [](const std::string& name) {
        return name != "backup.json" && (is_part_of_backup(name) || is_upgrade_backup(name));
    };
    for (const std::string& name : names_in_folder(folder.path(), is_content)) {
        std::filesystem::remove_all(folder.path_of(name));
    }
    remove_file(folder.path_of("backup.json"));
}

}  // namespace

std::vector<std::string> names_in_folder(const std::string& folder,
                                         const std::function<bool(const std::string&)>& is_chosen) {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(folder)) {
        std::string name = entry.path().filename();
        if (is_chosen(name)) names.push_back(std::move(name));
    }
    return names;
}

std::string keep_backup_before_upgrade(const BackupFolder& folder, std::int64_t now_s) {
    const BackupFolder kept(
        folder.path_of(before_upgrade_prefix + std::to_string(folder.read_existing().number)));
    make_folder(kept.path());
    write_private_file(kept.path_of(kept_since_name), std::to_string(now_s));
    folder.clone_to(kept);
    return kept.path();
}

std::string remove_expired_upgrade_backups(const BackupFolder& folder, std::int64_t now_s) {
    std::string removed;
    for (const std::string& name : names_in_folder(folder.path(), is_upgrade_backup)) {
        const BackupFolder kept(folder.path_of(name));
        if (!expired_backup(kept, folder, now_s)) continue;
        remove_backup(kept);
        std::filesystem::remove_all(kept.path());
        removed += "; deleted " + kept.path() + ", which had erased personal data";
    }
    return removed;
}

bool remove_expired_backup(const BackupFolder& unused, const BackupFolder& current,
                           std::int64_t now_s) {
    const auto backup = expired_backup(unused, current, now_s);
    if (!backup || !has_log_of(current, *backup)) return false;
    remove_backup(unused);
    return true;
}

// The entries are collected under a fixed name, so that an interruption does not separate a
// database from its write-ahead log.
std::string set_entries_aside(const std::string& folder,
                              const std::function<bool(const std::string&)>& is_chosen) {
    const std::string prefix = folder + '/' + set_aside_prefix;
    const std::string collected = prefix + "part";
    std::vector<std::string> names = names_in_folder(folder, is_chosen);
    // While a backup's list is in place, the next backup is refused, and does not delete its files.
    std::ranges::stable_partition(names, [](const auto& name) { return name != "backup.json"; });
    for (const std::string& name : names) {
        make_folder(collected);
        rename_file(folder + '/' + name, collected + '/' + name);
    }
    if (!std::filesystem::exists(collected)) return "";
    int number = 1;
    while (std::filesystem::exists(prefix + std::to_string(number))) ++number;
    std::string aside = prefix + std::to_string(number);
    rename_file(collected, aside);
    return aside;
}

}  // namespace gavel
