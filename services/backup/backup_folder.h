#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/crypto.h"

namespace gavel {

// A file of a backup is missing, or has the wrong content. Only this justifies taking an earlier
// backup. Other errors, such as that of a failed read, say nothing about the backup.
struct BackupDamaged : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// An entry of the log in a backup. Its record is empty in an entry of Raft itself.
struct BackupEntry {
    std::uint64_t index = 0;
    std::string_view record;
};

void write_entry(ByteWriter& out, const BackupEntry& entry);
// Passes each written entry to `visit`. Throws MalformedBytes.
void read_entries(std::string_view bytes, const std::function<void(const BackupEntry&)>& visit);

// An entry, and the hash of the log up to it (services/auction/proofs/hash_chain.h).
struct LogPoint {
    std::uint64_t index = 0;
    std::string hash;

    void pass(const BackupEntry& entry);
};

// True for a name that a file or subfolder of a backup may have. It cannot lead out of its folder.
bool is_plain_file_name(std::string_view name);

// True if this file or subfolder of a backup folder belongs to its current backup.
bool is_part_of_backup(const std::string& name);

// Begins the name of a subfolder with the last backup of an earlier release.
inline constexpr const char* before_upgrade_prefix = "before-upgrade-";

struct BackupFile {
    std::string name;
    std::uint64_t bytes = 0;
    std::string sha256;  // in hex
};

// What a backup consists of: the content of backup.json.
struct Backup {
    std::uint64_t number = 0;  // of backups into this folder
    std::string time;          // RFC 3339
    std::string written_by;    // the output of `gavel --version`; "" up to release 0.3
    std::string log_id;
    LogPoint end;                  // the last entry
    LogPoint before_last_command;  // the entry before the last one that has a record
    std::uint64_t state_index =
        0;  // the file "state" replaces the entries up to it; 0: all are there
    std::vector<BackupFile> log;  // the entries, in order
    // By role: "accounts", "history", "people" unless the server is of release 0.2, and if
    // entries are missing, "state" and "events".
    std::map<std::string, BackupFile> copies;
    // Subfolders with the log that this folder had before it continued with a state.
    std::vector<std::string> earlier;
    // The settings that the operator must enter again after a restore. Their values are in no
    // backup. "ACCESS" means that the house requires accounts, which a restore sets by itself.
    std::vector<std::string> setting_names;

    // Of `time`; 0 if that is not a time.
    std::int64_t unix_seconds() const;
};

// The names of the files and subfolders that this backup consists of, including its lists.
std::set<std::string> entries_of(const Backup& backup);

// A folder with a backup. Files never change: a new backup adds files, then replaces backup.json,
// which names them, and then deletes those that it no longer names. So an interrupted backup leaves
// the last one intact. Each backup also stores its list as state-N.json. In a copy of the folder,
// this numbered list outlives the arrival of the next backup.json (backup_choice.h).
//
// All functions throw std::runtime_error with a sentence that says what to do.
class BackupFolder {
  public:
    explicit BackupFolder(std::string path) : path_(std::move(path)) {}

    const std::string& path() const { return path_; }
    std::string path_of(const std::string& name) const { return path_ + "/" + name; }

    // The last complete backup; nothing if there is none.
    std::optional<Backup> read() const;
    // Throws if there is none.
    Backup read_existing() const;
    // True if only the beginning of backup.json is there.
    bool has_truncated_list() const;
    // Leaves out those that are damaged. Their files may be missing.
    std::vector<Backup> read_numbered_lists() const;
    // Throws if it is damaged. Releases up to 0.5 wrote none, so it may be missing.
    void check_numbered_list(const Backup& backup) const;
    void complete(const Backup& backup) const;
    // Moves the log of the backup to a subfolder, where it is a backup of its own, without people
    // and pictures. Its files stay here, too, until complete().
    void set_log_aside(Backup& backup) const;
    // Gives another folder the last complete backup, byte for byte. Both share the files if the
    // file system has hard links.
    void clone_to(const BackupFolder& other) const;

    // Describes a file that was written.
    BackupFile describe(const std::string& name) const;
    bool is_intact(const BackupFile& file) const;
    // These throw if a file is missing or damaged.
    void check(const BackupFile& file) const;
    std::string read_checked(const BackupFile& file) const;
    // The same for all files of the subfolders.
    void check_earlier(const Backup& backup) const;
    // The entries of the backup after its state, in order.
    void read_log(const Backup& backup, const std::function<void(const BackupEntry&)>& visit) const;
    void read_log(const BackupFile& file,
                  const std::function<void(const BackupEntry&)>& visit) const;

  private:
    std::optional<Backup> read_list(const std::string& name) const;
    [[noreturn]] void throw_damaged(const std::string& name) const;

    const std::string path_;
};

// Adds entries to the log of a backup. A new file absorbs the files before it that are not full and
// at most twice its size. So frequent backups leave few files, and write each entry only a few
// times.
class BackupLogWriter {
  public:
    // Borrows both. finish() updates the list of files; add() updates the end of the log.
    BackupLogWriter(const BackupFolder& folder, Backup& backup)
        : folder_(folder), backup_(backup) {}

    void add(const BackupEntry& entry);
    void finish();

  private:
    void pack();
    void save();

    const BackupFolder& folder_;
    Backup& backup_;
    ByteWriter entries_;  // not compressed yet
    std::string file_;    // compressed
};

// The images in a backup: the folder `images`, whose files have the SHA-256 of their content as
// their names. All functions throw std::runtime_error with a sentence that says what to do.
class BackupImages {
  public:
    explicit BackupImages(const std::string& backup_folder) : folder_(backup_folder + "/images") {}

    std::set<Digest> list() const;
    void add(const Digest& sha256, const std::string& bytes) const;
    void remove(const Digest& sha256) const;
    bool is_intact(const Digest& sha256) const;
    // Throws if the file is damaged.
    std::string read(const Digest& sha256) const;
    void clone_to(const BackupImages& other) const;

    // Creates the database of the auction service with these images; none if there are no images.
    void restore_to(const std::string& database, const std::set<Digest>& all) const;

  private:
    void write_all(const std::set<Digest>& all, const std::string& database) const;
    std::string path_of(const Digest& sha256) const;

    const std::string folder_;
};

// Creates the folder of `to`. The copy is durable on return.
void copy_durably(const std::string& from, const std::string& to);

// A database that is removed again.
class DraftDatabase {
  public:
    explicit DraftDatabase(std::string path) : path_(std::move(path)) { remove(); }
    ~DraftDatabase();
    DraftDatabase(const DraftDatabase&) = delete;
    DraftDatabase& operator=(const DraftDatabase&) = delete;

    const std::string& path() const { return path_; }

  private:
    void remove() const;

    const std::string path_;
};

}  // namespace gavel
