#include <optional>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "common/storage/checkpointer.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "consensus/raft/driver/node_identity.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "services/backup/backup_folder.h"
#include "services/backup/origin/backup_origin.h"
#include "services/backup/stored_people.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

FileLock lock_stopped_log(const std::string& path) {
    if (!database_exists(path)) {
        throw std::runtime_error(path +
                                 " does not exist; run this command with the DATA_DIR and "
                                 "the other settings of the stopped server");
    }
    return FileLock(path + ".lock");
}

// A stopped node does not know which of its last entries were committed, and any of them may have
// been acknowledged to a client. So the backup includes all stored entries.
class StoppedMachine : public BackupOrigin {
  public:
    explicit StoppedMachine(DataFiles files)
        : files_(std::move(files)), lock_(lock_stopped_log(files_.log)) {}

    std::string open_log() override {
        refuse_incomplete_copy(files_.log);
        log_id_ = raft::stored_cluster_id(files_.log);
        if (log_id_.empty()) {
            throw std::runtime_error(files_.log + ": no server has used this log yet");
        }
        std::tie(first_, last_) = raft::SqliteRaftStorage::stored_entries(files_.log);
        return log_id_;
    }

    bool copy_accounts(const std::string& path) override { return files_.copy_accounts(path); }
    bool copy_history(const std::string& path) override { return files_.copy_history(path); }

    People copy_people(const std::string& path) override {
        write_private_file(path, lines_of(read_people(files_.people)));
        return {.index = last_, .is_exact = false};
    }

    std::optional<Entries> entries_after(std::uint64_t index) override {
        if (index + 1 < first_) return std::nullopt;
        struct PageIsFull : std::exception {};
        ByteWriter page;
        const auto add = [&page](const raft::Entry& entry) {
            const bool is_command = entry.kind == raft::EntryKind::command;
            write_entry(page, {entry.index, is_command ? entry.payload.view() : ""});
            if (page.bytes().size() >= limits::backup_page_bytes) throw PageIsFull();
        };
        try {
            raft::SqliteRaftStorage::read_entries(files_.log, index + 1, last_, add);
        } catch (const PageIsFull&) {  // the next call continues
        }
        return Entries{page.take(), last_};
    }

    std::uint64_t copy_state(const std::string& path) override {
        const auto snapshot = raft::SqliteRaftStorage::read_newest_snapshot(files_.log);
        if (!snapshot) refuse_without("the snapshot that replaces them");
        write_private_file(path, snapshot->second);
        return snapshot->first.last.index;
    }

    void copy_events(const std::string& path, std::uint64_t through) override {
        if (files_.copy_events(path, log_id_, through)) return;
        refuse_without("their events in " + files_.events);
    }

    std::optional<std::set<Digest>> list_images() override { return std::nullopt; }

    std::optional<std::string> find_image(const Digest& sha256) override {
        if (!database_exists(files_.images)) return std::nullopt;
        if (!images_) images_.emplace(files_.images, Database::Mode::read_only);
        Statement row(*images_, "SELECT file FROM images WHERE sha256 = ?1");
        if (!row.bind_blob(1, bytes_of(sha256)).step()) return std::nullopt;
        if (sha256_of({row.column_bytes(0)}) != sha256) return std::nullopt;
        return std::string(row.column_bytes(0));
    }

    void report_backup() override {}
    std::string drop_log(std::uint64_t /*through*/) override {
        throw std::logic_error("only a running server prunes its log");
    }

  private:
    [[noreturn]] void refuse_without(const std::string& part) const {
        throw std::runtime_error(files_.log + " lacks the entries before " +
                                 std::to_string(first_) + ", and " + part +
                                 "; back up into a folder that has these entries");
    }

    const DataFiles files_;
    const FileLock lock_;
    std::string log_id_;
    raft::Index first_ = 0;  // the range of the stored entries
    raft::Index last_ = 0;
    std::optional<Database> images_;
};

}  // namespace

std::unique_ptr<BackupOrigin> stopped_machine(const DataFiles& files) {
    return std::make_unique<StoppedMachine>(files);
}

}  // namespace gavel
