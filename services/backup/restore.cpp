#include <deque>
#include <filesystem>
#include <list>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/host/linux_host.h"
#include "common/logging/logging.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "common/storage/sqlite.h"
#include "consensus/table_log/driver/postgres_database.h"
#include "services/auction/book/command.h"
#include "services/backup/backup.h"
#include "services/backup/backup_check.h"
#include "services/backup/backup_choice.h"
#include "services/backup/backup_folder.h"
#include "services/backup/restored_log.h"
#include "services/backup/stored_log.h"

namespace gavel {
namespace {

// The databases that a restore creates. Holds the locks that a server takes, so that neither a
// server nor another restore uses the folder meanwhile. Removes them again unless it is completed.
class RestoredFiles {
  public:
    ~RestoredFiles() {
        for (const auto& path : paths_) {
            static_cast<void>(error_of([&path] { remove_database(path); }));
        }
    }
    // Throws if the file exists, or if a process uses it.
    void add(const std::string& path) {
        make_folder(std::filesystem::absolute(path).parent_path().string());
        locks_.emplace_back(path + ".lock");
        refuse_existing_database(path);
        paths_.push_back(path);
    }
    void complete() { paths_.clear(); }

  private:
    std::list<FileLock> locks_;
    std::vector<std::string> paths_;
};

// Creates the log in a new file.
void write_log(const BackupFolder& folder, const Backup& backup, const std::string& path,
               const RestoreTarget& target) {
    const raft::NodeSettings& node = target.node;
    SavedLog saved{backup.log_id, [&](const auto& visit) { folder.read_log(backup, visit); },
                   backup.state_index};
    saved.waits = target.waits;
    saved.backup_unix_s = backup.unix_seconds();
    if (backup.state_index > 0) saved.state = folder.read_checked(backup.copies.at("state"));
    // A node that is not alone loads all entries after its snapshot into memory. It can rebuild the
    // events before a snapshot only from a log that has its first entry.
    const bool is_long = backup.end.index > node.snapshot_interval_entries;
    if (node.peers.size() > 1 && is_long && backup.state_index == 0) {
        saved.final_state = replay_backup(folder, backup).serialize();
    }
    LinuxHost host;
    write_restored_log(host, std::move(saved), path, node);
}

void write_people(const PeopleRecords& records, const std::string& path) {
    if (records.empty()) return;
    const DraftDatabase draft(path + ".new");
    store_people(draft.path(), records);
    copy_database(draft.path(), path);  // the copy is complete without a write-ahead log
}

// Also for a backup without invoices: the first ones may have been issued after it.
std::string warning_about_invoices(const CheckedBackup& checked) {
    std::string text = "warning: ";
    text += checked.last_invoice_number == 0 ? "this state has no invoice number"
                                             : "the last invoice number of this state is " +
                                                   std::to_string(checked.last_invoice_number);
    if (checked.last_statement_number != 0) {
        text += "; its last statement is S" + std::to_string(checked.last_statement_number);
    }
    if (checked.last_receipt_number != 0) {
        text += "; its last gift receipt is G" + std::to_string(checked.last_receipt_number);
    }
    return text + ". " + invoice_numbers_warning;
}

// A line to append to the report; "" for a folder without defects.
std::string warning_about_copy(const BackupChoice& choice) {
    if (choice.defects.empty()) return "";
    return "\nwarning: this copy of the backup folder is incomplete: " + choice.defects +
           (choice.has_all_files ? ". Its newest complete backup was restored" : "") +
           ". If you have a complete copy, restore that one instead";
}

// The part of a restore that concerns PostgreSQL. Borrows the folder and the backup.
class DatabaseRestore {
  public:
    // Throws if the database can neither take the backup nor has its log.
    DatabaseRestore(const RestoreTarget& target, const BackupFolder& folder, const Backup& backup)
        : database_(target.database),
          folder_(folder),
          backup_(backup),
          has_log_(has_gavel_tables(target.database)),
          waits_(target.waits) {
        if (has_log_) {
            compare_log();
        } else if (backup.state_index > 0) {
            throw std::runtime_error(folder.path() +
                                     " lacks the first entries, and a log in PostgreSQL needs all "
                                     "of them; unset AUCTION_LOG to restore it to a file");
        }
    }

    // The database has the log, and so it has newer people and pictures than the backup.
    bool needs_nothing() const { return has_log_ && !is_unused_restore_; }

    void write(const std::set<Digest>& pictures) {
        if (!has_log_) write_entries();
        AttachmentTable& table = database_.attachments();
        store_people(table, people_in(folder_, backup_));
        const BackupImages images(folder_.path());
        for (const Digest& sha256 : pictures) table.add({{sha256, 0, images.read(sha256)}});
    }

  private:
    void compare_log() {
        const auto contents = database_.open("");
        const std::uint64_t last = contents.last.index;
        if (contents.log_id != backup_.log_id)
            refuse("contains the log of a different installation");
        if (last < backup_.end.index) refuse("has fewer entries than the backup");
        LogPoint point = backup_.before_last_command;
        database_.read(point.index + 1, backup_.end.index, [&point](const LogEntry& entry) {
            point.pass({entry.index, entry.record.view()});
        });
        if (point.hash != backup_.end.hash)
            refuse("contains log entries that differ from the backup's");
        if (last != backup_.end.index + 1) return;
        // Attachments follow in transactions of their own, so an interrupted restore may lack some.
        database_.read(last, last, [this](const LogEntry& entry) {
            if (entry.record.size() == 0) return;
            const auction::Command command = auction::decode(entry.record.view());
            const auto* const begin = std::get_if<auction::BeginGeneration>(&command.action);
            is_unused_restore_ = begin != nullptr;
            if (begin != nullptr && waits_ && !begin->waits) {
                refuse("was restored without the wait");
            }
        });
    }

    [[noreturn]] static void refuse(const std::string& why) {
        throw std::runtime_error("the database of AUCTION_LOG " + why +
                                 "; use an empty database to restore the backup");
    }

    // Has the entries of one file in memory at a time.
    void write_entries() {
        std::deque<std::string> records;
        std::size_t next_file = 0;
        database_.import(backup_.log_id, [&]() -> std::optional<std::string> {
            for (; records.empty() && next_file <= backup_.log.size(); ++next_file) {
                if (next_file == backup_.log.size()) {
                    LinuxHost host;
                    records.push_back(
                        record_of_new_generation(host, waits_, backup_.unix_seconds()));
                    continue;
                }
                folder_.read_log(backup_.log[next_file], [&records](const BackupEntry& entry) {
                    records.emplace_back(entry.record);
                });
            }
            if (records.empty()) return std::nullopt;
            std::string record = std::move(records.front());
            records.pop_front();
            return record;
        });
    }

    table_log::PostgresDatabase database_;
    const BackupFolder& folder_;
    const Backup& backup_;
    const bool has_log_;
    const bool waits_;
    bool is_unused_restore_ = false;
};

}  // namespace

// SQLite would apply a write-ahead log that an earlier database has left to the restored one.
void refuse_existing_database(const std::string& path) {
    for (const char* suffix : {"", "-wal"}) {
        if (!database_exists(path + suffix)) continue;
        throw std::runtime_error(path + suffix +
                                 " exists; a backup is restored into an empty folder: choose "
                                 "another DATA_DIR, or move the data away");
    }
}

std::string restore_backup(const RestoreTarget& target, const BackupFolder& folder,
                           const BackupChoice& choice) {
    if (target.has_log) choice.require_all_files(folder);  // other services need only their own
    const Backup& backup = choice.backup;
    std::optional<DatabaseRestore> database;
    if (target.has_log && !target.database.empty()) {
        database.emplace(target, folder, backup);
    }
    const bool has_log_file = target.has_log && !database;
    const bool keeps_log = database && database->needs_nothing();
    const std::string& log_path = target.node.log_path;
    const std::string images_path = target.data_dir + "/images.db";
    const std::string people_path = target.data_dir + "/people.db";

    // Each file of the backup with the file that it becomes.
    std::vector<std::pair<BackupFile, std::string>> copies;
    std::vector<std::string> paths;
    const auto add_copy = [&](const std::string& role, const std::string& path) {
        if (backup.copies.contains(role)) copies.emplace_back(backup.copies.at(role), path);
        paths.push_back(path);
    };
    if (target.has_accounts) add_copy("accounts", target.data_dir + "/accounts.db");
    if (target.has_history) add_copy("history", target.data_dir + "/history.db");
    if (has_log_file) {
        paths.push_back(log_path);
        if (backup.state_index > 0) add_copy("events", log_path + ".events");
    }
    if (target.has_log) paths.insert(paths.end(), {images_path, people_path});

    for (const auto& path : paths) refuse_existing_database(path);
    // It may have events after the end of the backup.
    if (target.has_log) refuse_existing_database(log_path + ".events");
    for (const auto& [file, path] : copies) folder.check(file);
    // No list has the lengths of pictures, so a truncated one looks like any other damaged one. It
    // is no reason to return to an earlier backup, which has fewer bids.
    const auto damaged =
        choice.is_among_several ? DamagedPictures::count_as_missing : DamagedPictures::refuse;
    const CheckedBackup checked =
        target.has_log ? check_backup(folder, backup, damaged) : CheckedBackup();

    RestoredFiles restored;
    for (const auto& path : paths) restored.add(path);
    // The log comes last: without it, no server uses an incomplete restore.
    const std::string new_log = log_path + ".new";
    if (has_log_file) {
        remove_database(new_log);  // of a restore that was killed
        write_log(folder, backup, new_log, target);
        write_people(people_in(folder, backup), people_path);
    }
    for (const auto& [file, path] : copies) copy_durably(folder.path_of(file.name), path);
    // Release 0.2 has pictures only on the machines, also with PostgreSQL.
    if (has_log_file || keeps_log) {
        BackupImages(folder.path()).restore_to(images_path, checked.pictures);
    }
    if (has_log_file) rename_file(new_log, log_path);
    if (database && !keeps_log) database->write(checked.pictures);
    restored.complete();

    if (keeps_log) {
        return "the database still has the log, so this machine needs only its own files; restored "
               "those of the backup of " +
               backup.time + " to " + target.data_dir +
               (target.waits ? ". The log is unchanged, so no wait begins" : "") +
               warning_about_copy(choice);
    }
    const std::string next_step = target.waits ? notice_of_wait : warning_about_invoices(checked);
    return "restored " + backup_in_words(backup) + " to " + (database ? "the database and " : "") +
           (target.name.empty() ? target.data_dir : target.name) +
           (database ? "; start other machines with empty data folders" : "") +
           (checked.missing.empty() ? "" : "; the backup lacks " + checked.missing) +
           warning_about_copy(choice) + (target.has_log ? "\n" + next_step : "");
}

std::string mark_of_restored_database(bool waits) {
    service_logger("log")->warn("a restored database lacks what has happened since its backup. {}",
                                waits ? notice_of_wait : invoice_numbers_warning);
    LinuxHost host;
    return record_of_new_generation(host, waits);
}

}  // namespace gavel
