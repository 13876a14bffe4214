#include "services/backup/off_site/repository.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/programs/programs.h"
#include "common/storage/files.h"
#include "services/backup/backup_choice.h"
#include "services/backup/backup_folder.h"
#include "services/backup/off_site/key_file.h"
#include "services/backup/off_site/limits.h"
#include "services/backup/off_site/retention.h"

namespace gavel::off_site {
namespace {

std::string work_folder_in(const std::string& data_dir) {
    return data_dir.empty() ? "" : std::filesystem::absolute(data_dir + "/off-site").string();
}

Restic::Call listing_without_lock() {
    return {{"snapshots", "--json", "--no-lock"}};
}

// A pattern of restic that matches only this path.
std::string pattern_for(const std::string& path) {
    std::string pattern;
    for (const char c : path) {
        if (c == '\\' || c == '*' || c == '?' || c == '[') pattern += '\\';
        pattern += c;
    }
    return pattern;
}

// Excludes all that backup.json does not list, because it may contain erased names. The subfolders
// until-N are listed: they have the only copy of old log entries, and no personal records.
Restic::Call upload_of(const BackupFolder& folder, const Backup& backup) {
    Restic::Call call{{"backup", ".", "--json", "--host", neutral_name}, folder.path()};
    const std::set<std::string> needed = entries_of(backup);
    for (const auto& entry : std::filesystem::directory_iterator(folder.path())) {
        if (needed.contains(entry.path().filename())) continue;
        call.arguments.push_back("--exclude=" + pattern_for(entry.path()));
    }
    call.arguments.push_back("--exclude=" + pattern_for(folder.path()) + "/*/*.part");
    return call;
}

// "" if the output of `restic backup --json` has none.
std::string new_snapshot_id(const std::string& output) {
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) {
        const nlohmann::json message = try_parse_json(line);
        if (message.contains("snapshot_id") && message["snapshot_id"].is_string()) {
            return message["snapshot_id"];
        }
    }
    return "";
}

Backup complete_backup_in(const BackupFolder& folder) {
    BackupChoice choice = choose_backup(folder);
    if (!choice.defects.empty()) throw Error("damaged", choice.defects);
    return std::move(choice.backup);
}

// It does not replay the log. If intact files cannot be replayed, this program is too old for
// them, which is no reason to return to an earlier snapshot.
void check_fetched(const BackupFolder& folder, const Snapshot& snapshot) {
    const Backup backup = complete_backup_in(folder);
    if (backup.log_id != snapshot.log_id || backup.end.index != snapshot.index) {
        throw Error("damaged", "its tags describe another backup");
    }
    for (const auto& file : backup.log) folder.check(file);
    for (const auto& [role, file] : backup.copies) folder.check(file);
    const BackupImages images(folder.path());
    for (const Digest& sha256 : images.list()) images.read(sha256);
}

Error damage_of(const Snapshot& snapshot, const std::string& finding) {
    return {"damaged", in_words(snapshot) + " is incomplete or damaged: " + finding};
}

}  // namespace

ScratchFolder::~ScratchFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
}

Repository::Repository(OffSiteSettings settings, const std::string& data_dir)
    : data_dir_(data_dir), restic_(std::move(settings), work_folder_in(data_dir)) {}

std::string Repository::trial_folder(const std::string& data_dir) {
    return work_folder_in(data_dir) + "/trial";
}

void Repository::read_snapshots(const Restic::Call& call, const std::stop_token& cancelled) {
    const Restic::Output output = restic_.run(call, cancelled);
    unlisted_ = output.unread;
    auto listed = snapshots_in(output.text);
    if (!listed) throw Error("other", "restic's list of snapshots cannot be read");
    known_ = std::move(*listed);
}

Snapshots Repository::list(const std::stop_token& cancelled) {
    Restic::Call listing = listing_without_lock();
    listing.needs_all_snapshots = true;
    read_snapshots(listing, cancelled);
    return known_;
}

void Repository::open(const Restic::Call& listing, bool may_create,
                      const std::stop_token& cancelled) {
    try {
        read_snapshots(listing, cancelled);
    } catch (const Error& error) {
        if (error.cause() != "no_repository" || !may_create) throw;
        restic_.run({.arguments = {"init"}, .is_awaited = listing.is_awaited}, cancelled);
        known_.clear();
    }
}

void Repository::refuse_other_house(const std::string& log_id) const {
    if (known_.empty() || !of_house(known_, log_id).empty()) return;
    throw Error("other_house",
                "this repository contains the copy of another house; choose another bucket, or "
                "restore that house with gavel restore --off-site");
}

// The write is restic's lock. The key file is left to the first copy, because replacing it takes
// four more starts of restic, and a browser waits for the test.
void Repository::test(const std::string& log_id, bool may_write, const std::stop_token& cancelled) {
    Restic::Call listing =
        may_write ? Restic::Call{{"snapshots", "--json"}} : listing_without_lock();
    listing.is_awaited = true;
    open(listing, may_write, cancelled);
    refuse_other_house(log_id);
}

Snapshot Repository::copy(const Copy& wanted, const std::stop_token& cancelled) {
    const BackupFolder folder(std::filesystem::canonical(wanted.folder));
    const Backup backup = complete_backup_in(folder);
    const bool was_open = std::exchange(is_open_, false);
    if (!was_open) {
        restic_.repair_cache(cancelled);
        open(listing_without_lock(), wanted.may_create, cancelled);
    }
    refuse_other_house(backup.log_id);
    if (known_.empty()) remove_names_from_key_files(restic_, cancelled);

    Snapshot snapshot{.time_s = backup.unix_seconds(),
                      .log_id = backup.log_id,
                      .generations = {wanted.generations.begin(),
                                      wanted.generations.upper_bound(backup.end.index)},
                      .index = backup.end.index};
    snapshot.began_s = wanted.began_s == 0 ? snapshot.time_s : wanted.began_s;
    for (const Snapshot& one : known_) {
        if (one.log_id != snapshot.log_id || one.generations != snapshot.generations) continue;
        snapshot.began_s = std::min(snapshot.began_s, one.began_s);
    }
    try {
        snapshot.id = upload(upload_of(folder, backup), snapshot, cancelled);
    } catch (const Error& error) {
        // Another machine may have led meanwhile, and forgotten the parent. Or its cached copy is
        // spoiled.
        const bool may_lack_parent = error.cause() == "other" || error.cause() == "damaged";
        if (!was_open || !may_lack_parent || cancelled.stop_requested()) throw;
        return copy(wanted, cancelled);
    }
    known_.push_back(snapshot);
    is_open_ = true;
    return snapshot;
}

std::string Repository::upload(Restic::Call call, const Snapshot& snapshot,
                               const std::stop_token& cancelled) {
    call.arguments.push_back("--time=" + utc_text(snapshot.time_s, "%Y-%m-%d %H:%M:%S"));
    for (const std::string& tag : tags_of(snapshot)) call.arguments.push_back("--tag=" + tag);
    // Otherwise restic would read all snapshots to find the parent.
    if (!known_.empty()) call.arguments.push_back("--parent=" + known_.back().id);
    const Restic::Output output = restic_.run(call, cancelled);
    std::string id = new_snapshot_id(output.text);
    if (id.empty()) throw Error("other", "restic has not reported a new snapshot");
    if (output.unread.empty()) return id;
    // A clean-up would keep the incomplete snapshot in place of a good one.
    restic_.run({{"forget", id}}, cancelled);
    throw Error("damaged", "a file in " + call.folder + " cannot be read; " + output.unread);
}

// It prunes even if nothing has expired, because the last clean-up may have been interrupted.
void Repository::clean_up(const std::string& log_id, std::int64_t now_s,
                          const std::stop_token& cancelled) {
    std::vector<std::string> expired = expired_ids(list(cancelled), log_id, now_s);
    refuse_other_house(log_id);
    while (!expired.empty()) {
        Restic::Call forget{{"forget"}};
        while (!expired.empty() && forget.arguments.size() <= limits::snapshots_forgotten_at_once) {
            forget.arguments.push_back(expired.back());
            expired.pop_back();
        }
        restic_.run(forget, cancelled);
        std::erase_if(known_, [&forget](const Snapshot& one) {
            return std::ranges::count(forget.arguments, one.id) > 0;
        });
    }
    restic_.run({{"prune", "--max-unused", "0"}}, cancelled);
}

// The cache would hide that the storage has lost a file.
void Repository::fetch(const Snapshot& snapshot, const std::string& folder,
                       const std::stop_token& cancelled) {
    std::filesystem::remove_all(folder);
    make_folder(folder);
    try {
        restic_.run({{"restore", snapshot.id, "--target=.", "--no-lock", "--no-cache"}, folder},
                    cancelled);
        check_fetched(BackupFolder(folder), snapshot);
    } catch (const Error& error) {
        if (error.cause() != "damaged") throw;
        throw damage_of(snapshot, error.what());
    } catch (const BackupDamaged& error) {
        throw damage_of(snapshot, error.what());
    }
}

void Repository::verify(const std::string& log_id, const std::stop_token& cancelled) {
    const Snapshots ends = ends_of(of_house(list(cancelled), log_id));
    if (ends.empty()) throw Error("damaged", "the repository has no snapshot of this house");
    const ScratchFolder scratch(trial_folder(data_dir_));
    fetch(ends.front(), scratch.path(), cancelled);
    const ProgramResult result =
        run_program({own_executable, "backup", "--verify", scratch.path()}, cancelled);
    if (result.exit_status == 1) throw damage_of(ends.front(), result.output);
    if (!result.has_succeeded) throw Error("other", "the check has not ended: " + result.output);
}

}  // namespace gavel::off_site
