#include "services/backup/backup.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <set>
#include <stdexcept>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/clock.h"
#include "common/base/text.h"
#include "common/host/linux_host.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "services/auction/house/event_store.h"
#include "services/auction/house/live_book.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/backup_check.h"
#include "services/backup/backup_folder.h"
#include "services/backup/backup_refusal.h"
#include "services/backup/older_backups.h"
#include "services/backup/origin/backup_origin.h"
#include "services/backup/service_copies.h"
#include "services/contract/generations.h"

namespace gavel {
namespace {

constexpr int bids_first = 10;    // added to the nice value: a lower CPU priority
constexpr int max_attempts = 20;  // to copy a log whose first entries are being deleted

// A service's database can only be copied as a whole. Quick backups always copy a small one, and a
// larger one so rarely that they stay below this rate.
constexpr std::uint64_t small_database_bytes = 300'000;
constexpr std::uint64_t database_bytes_per_second = 20'000;
constexpr std::uint64_t max_database_age_seconds = 1'800;

// One backup of an installation. Borrows the origin.
class BackupRun {
  public:
    BackupRun(BackupOrigin& origin, const BackupOptions& options)
        : version_(options.version),
          setting_names_(options.setting_names),
          is_quick_(options.is_quick),
          folder_(options.folder),
          images_(options.folder),
          origin_(origin) {}

    // The log is copied after the databases, so it has everything that they refer to. It ends at
    // the entry at which the book names exactly the copied people.
    std::string run() {
        before_ = read_last_backup();
        backup_ = before_;
        ++backup_.number;
        backup_.written_by = version_;
        backup_.setting_names = setting_names_;
        backup_.time = utc_text(now_s_, "%Y-%m-%dT%H:%M:%SZ");
        find_log();
        check_kept_files();
        require_room_for_backup(folder_.path(), 0);
        if (std::ranges::count(setting_names_, "ACCESS") == 0 && origin_.requires_accounts()) {
            backup_.setting_names.emplace_back("ACCESS");
        }
        const bool keeps_accounts = keeps_database("accounts");
        if (!keeps_accounts) copy_accounts();
        if (!keeps_database("history")) copy_history();
        copy_people_and_log();
        if (!keeps_accounts) refuse_loss_of_older_names();
        std::string lost = keep_lost_records();
        const std::string kept = keep_backup_of_other_release();
        const std::set<Digest> surplus = copy_images(lost);
        folder_.complete(backup_);
        for (const Digest& sha256 : surplus) images_.remove(sha256);
        if (!lost.empty()) {
            throw std::runtime_error("the backup in " + folder_.path() + " was made" + lost + kept);
        }
        origin_.report_backup();
        const std::string removed =
            is_quick_ ? "" : remove_expired_upgrade_backups(folder_, now_s_);
        const bool has_gap = backup_.earlier.size() > before_.earlier.size();
        return "saved " + std::to_string(backup_.end.index - before_.end.index) +
               " new log entries, " + std::to_string(backup_.end.index) + " in all, " +
               std::to_string(new_images_) + " new pictures, accounts and posted events to " +
               folder_.path() +
               (has_gap ? "; no node had the next entries, so a snapshot replaces them, and the "
                          "older ones are in " +
                              folder_.path_of(backup_.earlier.back())
                        : "") +
               kept + removed;
    }

    // After run(): deletes the entries that the backup has from the log of each node.
    std::string prune() {
        // The entries before its state may be in another folder, or on one of the nodes only.
        if (backup_.state_index > 0) {
            throw std::runtime_error(
                "the backup is complete, but the server deleted no entries: " + folder_.path() +
                " does not contain the start of the log; use the backup folder that does");
        }
        for (const auto& file : backup_.log) folder_.check(file);  // also the new ones
        // The next backup begins with the last command, see copy_log().
        return origin_.drop_log(backup_.before_last_command.index);
    }

  private:
    // Without their list, the files of a backup would be deleted as those of an interrupted one.
    Backup read_last_backup() const {
        if (auto backup = folder_.read()) return std::move(*backup);
        if (folder_.read_numbered_lists().empty()) return {};
        throw BackupDamaged(folder_.path() +
                            " has a backup without its backup.json; keep it, and back up into "
                            "another folder");
    }

    // The files whose content the new backup takes over. It replaces the others.
    void check_kept_files() const {
        for (const auto& file : before_.log) check_kept(file);
        for (const auto& [role, file] : before_.copies) {
            if (role != "accounts" && role != "people") check_kept(file);
        }
        if (!is_quick_) folder_.check_earlier(before_);
    }

    void check_kept(const BackupFile& file) const {
        if (!is_quick_ || !has_its_size(file)) folder_.check(file);
    }

    bool has_its_size(const BackupFile& file) const {
        std::error_code missing;
        return std::filesystem::file_size(folder_.path_of(file.name), missing) == file.bytes;
    }

    bool keeps_database(const std::string& role) const {
        const auto copy = before_.copies.find(role);
        if (!is_quick_ || copy == before_.copies.end()) return false;
        const BackupFile& file = copy->second;
        if (file.bytes <= small_database_bytes || !has_its_size(file)) return false;
        const auto age = std::filesystem::file_time_type::clock::now() -
                         std::filesystem::last_write_time(folder_.path_of(file.name));
        return std::chrono::abs(age) <
               std::chrono::seconds(
                   std::min(file.bytes / database_bytes_per_second, max_database_age_seconds));
    }

    // Returns the end of a sentence.
    std::string keep_backup_of_other_release() const {
        if (before_.number == 0 || before_.written_by == version_) return "";
        return "; another release wrote the backup of " + before_.time +
               ", which stays unchanged in " + keep_backup_before_upgrade(folder_, now_s_) +
               " for at least 30 days";
    }

    // Checks that the log is the one in the folder.
    void find_log() {
        const std::string log_id = origin_.open_log();
        if (before_.number == 0) {
            backup_.log_id = log_id;
            backup_.end.hash = auction::HashChain::start(log_id);
            backup_.before_last_command = backup_.end;
        } else if (backup_.log_id != log_id) {
            refuse_folder("contains a backup of a different installation");
        }
    }

    std::string new_name(const std::string& role, const std::string& suffix) const {
        return role + "-" + std::to_string(backup_.number) + suffix;
    }

    std::string path_in(const Backup& backup, const std::string& role) const {
        return folder_.path_of(backup.copies.at(role).name);
    }

    // Without a new copy of these two databases, that of the last backup stays.
    void copy_accounts() {
        const std::string name = new_name("accounts", ".db");
        const auto saved = before_.copies.find("accounts");
        if (!origin_.copy_accounts(folder_.path_of(name))) {
            if (saved != before_.copies.end()) folder_.check(saved->second);
            return;
        }
        if (saved != before_.copies.end() && folder_.is_intact(saved->second)) {
            keep_audit_rows(path_in(before_, "accounts"), folder_.path_of(name), now_s_);
        }
        backup_.copies["accounts"] = folder_.describe(name);
    }

    void copy_history() {
        const std::string name = new_name("history", ".db");
        if (!origin_.copy_history(folder_.path_of(name))) return;
        if (before_.copies.contains("history")) {
            keep_posted_events(path_in(before_, "history"), folder_.path_of(name));
        }
        backup_.copies["history"] = folder_.describe(name);
    }

    // The state at the end of the new backup. REQUIRES: its log is copied
    const auction::AuctionBook& final_book() {
        if (!final_book_) final_book_ = replay_backup(folder_, backup_);
        return *final_book_;
    }

    void copy_people_and_log() {
        for (int round = 0; round < max_attempts; ++round) {
            // The list comes in pages, so it is of no certain entry.
            images_before_ = origin_.list_images();
            const auto last = copy_people();
            images_after_ = origin_.list_images();
            if (copy_log(last)) return;
            begin_with_state();
        }
        throw std::runtime_error("the server deletes entries during the backup; try again later");
    }

    // Returns the entry at which the book names them.
    std::uint64_t copy_people() {
        const std::string name = new_name("people", ".txt");
        const auto people = origin_.copy_people(folder_.path_of(name));
        backup_.copies["people"] = folder_.describe(name);
        has_exact_records_ = people.is_exact;
        return people.index;
    }

    // Copies the entries up to `last`. Begins with the last command that the backup has: it shows
    // whether the log is still the same. False if no node has the next entries.
    bool copy_log(std::uint64_t last) {
        LogPoint point = backup_.before_last_command;
        BackupLogWriter writer(folder_, backup_);
        const LogPoint old_end = backup_.end;
        do {
            const auto page = origin_.entries_after(point.index);
            if (!page) {
                writer.finish();
                return false;
            }
            if (std::min(last, page->last_index) < std::max(old_end.index, before_.end.index)) {
                refuse_folder("has entries that the server lacks");
            }
            read_entries(page->bytes, [&](const BackupEntry& entry) {
                if (entry.index > last) return;
                point.pass(entry);
                if (point.index == old_end.index && point.hash != old_end.hash) {
                    refuse_folder("contains log entries that differ from the server's");
                }
                if (point.index > backup_.end.index) writer.add(entry);
            });
        } while (point.index < last);
        writer.finish();
        return true;
    }

    // No node has the next entries: snapshots have replaced them.
    void begin_with_state() {
        const std::uint64_t old_end = backup_.end.index;
        Generations known;
        if (old_end > 0) known = replay_backup(folder_, backup_).generations();
        Backup older = backup_;
        // An earlier round of this run may have a state with the usual name.
        const std::string suffix = "." + std::to_string(old_end);
        const std::string state_name = new_name("state", suffix + ".bin");
        const std::uint64_t index = origin_.copy_state(folder_.path_of(state_name));
        backup_.copies["state"] = folder_.describe(state_name);
        const std::string state = folder_.read_checked(backup_.copies.at("state"));
        const auto differs = first_difference(known, auction::read_snapshot(state).generations());
        if (differs && *differs <= old_end)
            refuse_folder("contains log entries that differ from the server's");
        const std::string events_name = new_name("events", suffix + ".db");
        origin_.copy_events(folder_.path_of(events_name), index);
        backup_.copies["events"] = folder_.describe(events_name);
        const auto contents = auction::EventStore::look_into(path_in(backup_, "events"));
        if (!contents || contents->reached_index < index) {
            throw std::runtime_error("the server is still fetching old events; try again later");
        }
        if (old_end > 0) folder_.set_log_aside(older);
        backup_.earlier = older.earlier;
        backup_.log.clear();
        backup_.state_index = index;
        backup_.end = {index, auction::HashChain::next(auction::HashChain::start(backup_.log_id),
                                                       index, state)};
        backup_.before_last_command = backup_.end;
    }

    // The folder's accounts.db may have the only copy of the people of release 0.2. A few may have
    // removed their names; if most are gone, the server has lost its file.
    void refuse_loss_of_older_names() {
        const auto file = before_.copies.find("accounts");
        if (file == before_.copies.end() || !folder_.is_intact(file->second)) return;
        std::set<AccountNumber> named = accounts_with_names(path_in(before_, "accounts"));
        const std::size_t count = named.size();
        for (const auto number : accounts_with_names(path_in(backup_, "accounts"))) {
            named.erase(number);
        }
        if (named.size() <= count / 2) return;
        const auction::AuctionBook& book = final_book();
        std::size_t deleted = 0;
        std::size_t lost = 0;
        for (const auto number : named) {
            const auction::Account* const account = book.accounts().find(number);
            if (account == nullptr || account->state == AccountState::deleted) {
                ++deleted;
            } else if (!account->has_record()) {
                ++lost;
            }
        }
        if (lost <= (count - deleted) / 2) return;
        throw std::runtime_error(folder_.path() + " has the names of " + std::to_string(lost) +
                                 " accounts that the server has lost, and stays as it is; back up "
                                 "into another folder. " +
                                 path_in(before_, "accounts") +
                                 " is the server's accounts.db with these names");
    }

    // Drops the records that the book does not name, and takes those that no node has from the last
    // backup. Returns the end of a sentence on the latter; "" if there are none.
    std::string keep_lost_records() {
        if (has_exact_records_) return "";
        const auction::AuctionBook& book = final_book();
        PeopleRecords records = records_named_by(book, people_in(folder_, backup_));
        const auto lost = accounts_without(book, records);
        const auto file = before_.copies.find("people");
        if (file != before_.copies.end()) {
            // The intact lines of a damaged file count, too.
            auto older = records_in_lines(read_file(path_in(before_, "people")).value_or(""));
            for (const auto number : lost) {
                records.insert(older.extract(book.accounts().find(number)->record));
            }
        }
        write_private_file(path_in(backup_, "people"), lines_of(records));
        backup_.copies["people"] = folder_.describe(new_name("people", ".txt"));
        if (lost.empty()) return "";
        const auto nowhere = accounts_without(book, records);
        const std::string found = ", but no node has " + records_in_words(lost);
        if (nowhere.empty()) return found + "; the backup has kept its copy: restore it";
        return found + ", and the backup lacks " + records_in_words(nowhere) +
               ": start the machine that has people.db, or delete these accounts";
    }

    // Copies the named images of which the folder has no intact file, and returns the files that
    // nothing names any more. Adds the end of a sentence to `lost` if no node has an image.
    std::set<Digest> copy_images(std::string& lost) {
        std::set<Digest> surplus = images_.list();
        std::set<Digest> named =
            images_after_ ? *images_after_ : pictures_without(final_book(), {});
        if (images_before_) named.merge(*images_before_);
        std::set<Digest> nowhere;
        for (const Digest& sha256 : named) {
            if (is_quick_ ? !surplus.contains(sha256) : !images_.is_intact(sha256)) {
                const auto bytes = origin_.find_image(sha256);
                if (!bytes) {
                    nowhere.insert(sha256);
                    continue;  // a damaged file is deleted: it would prevent a restore
                }
                images_.add(sha256, *bytes);
                ++new_images_;
            }
            surplus.erase(sha256);
        }
        if (nowhere.empty()) return surplus;
        // An operator may have removed one meanwhile.
        const std::set<Digest> now = origin_.list_images().value_or(named);
        std::erase_if(nowhere, [&now](const Digest& sha256) { return !now.contains(sha256); });
        if (nowhere.empty()) return surplus;
        lost += (lost.empty() ? ", but no node has " : "; and no node has ") +
                pictures_in_words(nowhere) +
                ": upload the same file again, or remove it with DELETE /api/images/HASH";
        return surplus;
    }

    [[noreturn]] void refuse_folder(const std::string& why) const {
        throw BackupRefused(
            BackupRefused::Reason::other_history,
            folder_.path() + " " + why + "; keep it, and back up into another folder");
    }

    const std::string version_;
    const std::vector<std::string> setting_names_;
    const bool is_quick_;
    const std::int64_t now_s_ = LinuxHost().wall_clock_us() / 1'000'000;
    const BackupFolder folder_;
    const BackupImages images_;
    std::size_t new_images_ = 0;
    BackupOrigin& origin_;
    Backup before_;  // the last one in the folder; empty if there is none
    Backup backup_;
    std::optional<auction::AuctionBook> final_book_;
    std::optional<std::set<Digest>> images_before_;  // named before the people were copied
    std::optional<std::set<Digest>> images_after_;
    bool has_exact_records_ = true;
};

// Scheduled backups and their copies take the lock every few seconds, so a command must wait for
// it.
FileLock wait_for_backup_lock(const std::string& folder) {
    constexpr std::chrono::milliseconds pause{100};
    constexpr auto attempts = std::chrono::minutes(10) / pause;
    make_folder(folder);
    for (int attempt = 1;; ++attempt) {
        try {
            return lock_backup(folder);
        } catch (const LockHeld&) {
            if (attempt == attempts) throw;
        }
        std::this_thread::sleep_for(pause);
    }
}

std::set<std::filesystem::path> files_of_backup(const std::string& folder) {
    std::set<std::filesystem::path> files;
    for (const std::string& place : {folder, folder + "/images"}) {
        std::error_code missing;
        for (const auto& entry : std::filesystem::directory_iterator(place, missing)) {
            if (place != folder || is_part_of_backup(entry.path().filename())) {
                files.insert(entry.path());
            }
        }
    }
    return files;
}

std::string run_backup(BackupOrigin& origin, const BackupOptions& options) {
    const FileLock lock = wait_for_backup_lock(options.folder);
    [[maybe_unused]] const int priority = ::nice(bids_first);
    BackupRun backup(origin, options);
    const auto present = files_of_backup(options.folder);
    try {
        const std::string done = backup.run();
        return options.prunes ? done + backup.prune() : done;
    } catch (const BackupRefused&) {
        // The files of the unfinished backup would occupy the room that the server has left.
        for (const auto& file : files_of_backup(options.folder)) {
            if (!present.contains(file)) std::filesystem::remove_all(file);
        }
        throw;
    }
}

}  // namespace

FileLock lock_backup(const std::string& folder) {
    try {
        return FileLock(folder + "/backup.lock");
    } catch (const LockHeld&) {
        throw LockHeld("another backup into " + folder + " is running");
    }
}

std::string back_up(const BackupSource& source, const DataFiles& files,
                    const BackupOptions& options) {
    return run_backup(*running_services(source, files), options);
}

std::string back_up_offline(const DataFiles& files, const BackupOptions& options) {
    return run_backup(*stopped_machine(files), options);
}

}  // namespace gavel
