#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/storage/sqlite.h"
#include "consensus/raft/raft_storage.h"

// The tables of SqliteRaftStorage for snapshots that share rows. Functions throw StorageError, or
// StorageDamaged for rows that are altered or missing. Those that write need a transaction.
namespace gavel::raft {

// SQL that creates them.
extern const char* const snapshot_row_tables;

// Returns the id of the row.
std::uint64_t add_snapshot_row(Database& database, const std::string& compressed);
// Returns the number of bytes that were freed.
std::uint64_t drop_snapshot_row(Database& database, std::uint64_t id);
std::vector<std::uint64_t> unlisted_snapshot_rows(Database& database);

// Records which rows make up the snapshot with this number, in order.
void add_row_list(Database& database, std::uint64_t number, const std::vector<SnapshotRow>& rows);
// Nothing if the snapshot is not stored as a list of shared rows.
std::optional<std::vector<SnapshotRow>> find_row_list(Database& database, std::uint64_t number);

// Reads `bytes` bytes of the rows' uncompressed content, starting at `offset`. `name` identifies
// the snapshot in error messages.
std::string read_listed_rows(Database& database, const std::vector<SnapshotRow>& rows,
                             std::uint64_t offset, std::uint64_t bytes, const std::string& name);

}  // namespace gavel::raft
