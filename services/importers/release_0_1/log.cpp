#include "services/importers/release_0_1/log.h"

#include <filesystem>
#include <stdexcept>

#include "common/host/linux_host.h"
#include "common/logging/logging.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "common/storage/schema.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/stored_log.h"

namespace gavel::release_0_1 {
namespace {

constexpr int application_id = 0x4756'4c31;  // "GVL1"

[[noreturn]] void refuse_damaged(const Database& database, const std::string& damage) {
    throw std::runtime_error(database.path() + ": " + damage +
                             "; restore the data folder from a backup");
}

// The snapshots of release 0.1 only made startup faster, so deleting them loses no data.
void remove_snapshots(const std::string& path) {
    const auto log = std::filesystem::absolute(path);
    for (const auto& file : std::filesystem::directory_iterator(log.parent_path())) {
        const std::string name = file.path().string();
        if (name.starts_with(log.string() + ".snapshot-")) remove_file(name);
    }
}

void replace_log(const std::string& path, const std::map<raft::NodeId, std::string>& peers) {
    const std::string new_path = path + ".new";
    remove_database(new_path);  // left over if an earlier upgrade was killed
    Database database(path);
    const Log log(database);
    // Remove the write-ahead log, because SQLite would apply a leftover one to the new file. Then
    // take an exclusive lock, which keeps release 0.1 from appending entries during the upgrade.
    if (database.query_text("PRAGMA journal_mode=DELETE") != "delete") {
        throw std::runtime_error(path + ": another process uses it; stop it and start again");
    }
    database.execute("PRAGMA locking_mode=EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT");
    if (Log(database).last_index() != log.last_index()) {
        throw std::runtime_error(path + ": another process writes it; stop it and start again");
    }
    service_logger("gavel")->info("{}: upgrading the {} entries of release 0.1", path,
                                  log.last_index());
    LinuxHost host;
    LogWriter writer(host, new_path, peers);
    log.read([&writer](const LogEntry& entry) { writer.add(std::string(entry.record.view())); });
    writer.finish(log.id());
    remove_snapshots(path);
    rename_file(new_path, path);
}

}  // namespace

void refuse_running(const std::string& path) {
    if (!has_flock(path + ".lock")) return;
    throw std::runtime_error(path + " is locked: a process of release 0.1 is using this data; " +
                             "stop it, and start this version again");
}

bool is_log(const std::string& path) {
    if (!database_exists(path)) return false;
    try {
        // Try the file alone first. Reading through the write-ahead log needs free disk space, and
        // the application id is nearly always in the file itself.
        for (const auto mode : {Database::Mode::file_alone, Database::Mode::read_only}) {
            const auto owner = Database(path, mode).query_text("PRAGMA application_id");
            if (owner != "0") return owner == std::to_string(application_id);
        }
    } catch (const StorageError& error) {
        // Other errors are ignored here, because the server reports the damage when it opens the
        // log.
        if (error.kind() == StorageError::Kind::full) throw;
    }
    return false;
}

Log::Log(Database& database) : database_(database) {
    Schema{.application_id = application_id}.check(database);
    id_ = database.query_text("SELECT value FROM meta WHERE key = 'log_id'");
    if (id_.empty()) refuse_damaged(database, "it has no log id");
    last_index_ = std::stoull(database.query_text("SELECT coalesce(max(idx), 0) FROM entries"));
}

void Log::read(const CommandLog::Visit& visit) const {
    Statement rows(database_, "SELECT idx, record, hash FROM entries WHERE idx <= ? ORDER BY idx");
    rows.bind(1, last_index_);
    std::string hash = auction::HashChain::start(id_);
    for (std::uint64_t index = 1; index <= last_index_; ++index) {
        if (!rows.step() || static_cast<std::uint64_t>(rows.column_int(0)) != index) {
            refuse_damaged(database_, "entry " + std::to_string(index) + " is missing");
        }
        const std::string_view record = rows.column_bytes(1);
        hash = auction::HashChain::next(hash, index, record);
        if (hash != rows.column_bytes(2)) {
            refuse_damaged(database_, "the hash of entry " + std::to_string(index) +
                                          " is wrong: it, or one before it, was altered");
        }
        visit({index, 1, Payload(std::string(record))});
    }
}

void upgrade_log(const std::string& path, const std::map<raft::NodeId, std::string>& peers) {
    try {
        if (!is_log(path)) return;
        const FileLock lock(path + ".lock");
        if (!is_log(path)) return;  // another process has upgraded it meanwhile
        if (peers.size() > 1) {
            throw std::runtime_error(path + " has the auctions of a single machine; start it " +
                                     "without RAFT_PEERS, and let other machines JOIN it");
        }
        replace_log(path, peers);
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;
        throw StorageError(error.kind(),
                           std::string(error.what()) +
                               "; the upgrade needs room for a second copy of the "
                               "log. Nothing is lost: free some space and start again");
    }
}

}  // namespace gavel::release_0_1
