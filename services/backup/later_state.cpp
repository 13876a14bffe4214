#include "services/backup/later_state.h"

#include <stdexcept>
#include <string_view>

#include "common/storage/sqlite.h"
#include "consensus/raft/driver/node_identity.h"
#include "services/auction/book/command.h"
#include "services/auction/house/live_book.h"
#include "services/backup/backup_folder.h"

namespace gavel {
namespace {

void note_generation(Generations& generations, std::uint64_t index, std::string_view record) {
    if (record.empty()) return;
    const auction::Command command = auction::decode(record);
    if (const auto* const begin = std::get_if<auction::BeginGeneration>(&command.action)) {
        generations.emplace(index, begin->id);
    }
}

}  // namespace

bool is_ahead_of(const LogProgress& other, const LogProgress& own) {
    if (other.log_id != own.log_id || other.index <= own.index) return false;
    const auto fork = first_difference(other.generations, own.generations);
    return !fork || *fork > own.index + 1;
}

std::optional<LogProgress> end_of_log(const std::string& path) {
    if (!database_exists(path)) return std::nullopt;
    try {
        return LogProgress{raft::stored_cluster_id(path),
                           raft::SqliteRaftStorage::stored_entries(path).second};
    } catch (const std::runtime_error&) {
        return std::nullopt;
    }
}

std::optional<LogProgress> end_of_backup(const std::string& folder) {
    try {
        return BackupFolder(folder).read().transform([](const Backup& backup) {
            return LogProgress{backup.log_id, backup.end.index};
        });
    } catch (const std::runtime_error&) {
        return std::nullopt;
    }
}

Generations generations_of_log(const std::string& path) {
    using Storage = raft::SqliteRaftStorage;
    Generations generations;
    try {
        auto [first, last] = Storage::stored_entries(path);
        if (const auto snapshot = Storage::read_newest_snapshot(path)) {
            generations = auction::read_snapshot(snapshot->second).generations();
            first = snapshot->first.last.index + 1;
        }
        if (first > last) return generations;
        Storage::read_entries(path, first, last, [&generations](const raft::Entry& entry) {
            if (entry.kind != raft::EntryKind::command) return;
            note_generation(generations, entry.index, entry.payload.view());
        });
    } catch (const std::runtime_error&) {
        // The damage is reported when somebody uses this log.
    }
    return generations;
}

Generations generations_of_backup(const std::string& folder) {
    Generations generations;
    try {
        const BackupFolder files(folder);
        const Backup backup = files.read_existing();
        if (const auto state = backup.copies.find("state"); state != backup.copies.end()) {
            generations = auction::read_snapshot(files.read_checked(state->second)).generations();
        }
        files.read_log(backup, [&generations](const BackupEntry& entry) {
            note_generation(generations, entry.index, entry.record);
        });
    } catch (const std::runtime_error&) {
        // The damage is reported when somebody uses this backup.
    }
    return generations;
}

bool is_backup_ahead_of(const std::string& folder, const LogProgress& own) {
    std::optional<LogProgress> backup = end_of_backup(folder);
    if (!backup || backup->log_id != own.log_id || backup->index <= own.index) return false;
    backup->generations = generations_of_backup(folder);
    return is_ahead_of(*backup, own);
}

}  // namespace gavel
