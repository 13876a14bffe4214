#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/limits.h"
#include "common/storage/checkpointer.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/driver/log_tables.h"
#include "consensus/raft/raft_storage.h"

namespace gavel::raft {

// RaftStorage in one SQLite database. A batch is one transaction with one fsync (WAL,
// synchronous=FULL). Every record is checked against its checksum when it is read.
//
// A snapshot that this node made deletes no entries; they are the audit trail, which is compressed,
// until drop_entries(). A snapshot from the leader replaces all of them.
//
// One process at a time can use the file. One thread at a time; the static functions and the
// functions that call them run on any thread.
class SqliteRaftStorage : public RaftStorage {
  public:
    struct Options {
        std::string path;
        Membership initial = {};           // stored in a new database, ignored for an old one
        std::string synchronous = "FULL";  // for tests: other values lose data in a power failure
        std::size_t wal_pages = gavel::limits::raft_wal_pages;
        std::size_t overdue_wal_pages = gavel::limits::raft_overdue_wal_pages;
        std::uint64_t block_entries = gavel::limits::raft_block_entries;
    };

    // Opens or creates the database, and syncs what an earlier process left in the write-ahead log.
    // Throws StorageDamaged; StorageError when there is no room or no access; std::runtime_error
    // when another process uses the file.
    explicit SqliteRaftStorage(const Options& options);

    // Leaves the entries on the disk if `self` is the only voter, see Restored::on_disk. Throws
    // StorageDamaged, also when the stored parts do not fit together. `state`, unless it is null,
    // gets the bytes of the snapshot. The only voter deletes a damaged one if it has all entries.
    Restored load(NodeId self = no_node, std::string* state = nullptr);
    Result save(const PersistBatch& batch) override;
    // Ignores a snapshot that is not newer than the stored one. REQUIRES: the entries up to its
    // last one are stored.
    Result save_snapshot(const SnapshotMeta& meta, std::string data) override;
    Result add_snapshot_rows(const std::vector<std::string>& compressed,
                             std::vector<std::uint64_t>& ids) override;
    // Like save_snapshot().
    Result save_snapshot_rows(const SnapshotMeta& meta,
                              const std::vector<SnapshotRow>& rows) override;
    std::vector<std::uint64_t> unused_snapshot_rows() const override;
    Result drop_snapshot_rows(std::vector<std::uint64_t>& ids) override;
    // Throws StorageDamaged, or StorageError when the disk cannot be read: the process must end.
    std::string read_snapshot(Index last_index, std::uint64_t offset, std::uint64_t bytes) override;
    // Never deletes the newest. On a full disk the old ones stay until the next call.
    void drop_snapshots_before(Index last_index) override;
    // Merges the write-ahead log into the database when that is due, which takes about a
    // millisecond. If it is not called for long, save() does the same.
    Result merge_when_due() override;
    std::optional<PackedEntries> pack_entries(Index through) const override;
    // Not synced, since a power loss may undo it.
    Result replace_entries(const PackedEntries& packed) override;
    Index drop_entries(Index through) override;

    // Sets the initial members of a log without entries. Durable on return.
    void begin_cluster(const Membership& initial);
    // Nothing before begin_cluster(). Throws like identity().
    std::optional<Membership> initial_members();
    // Merges the write-ahead log into the database now.
    void merge() { write_ahead_->checkpoint_previous_log(); }
    const std::string& path() const { return options_.path; }

    // Texts by key about the identity of this node; "" for an unknown key. Durable on return. Both
    // throw StorageDamaged or StorageError.
    std::string identity(const std::string& key);
    void set_identity(const std::string& key, std::string_view value);

    // The reason of the last `full` or `failed`.
    const std::string& reason() const { return reason_; }

    void read_entries(Index first, Index last, const Visit& visit) const override {
        read_entries(options_.path, first, last, visit);
    }
    std::optional<std::pair<SnapshotMeta, std::string>> read_newest_snapshot() const override {
        return read_newest_snapshot(options_.path);
    }

    // These open a connection of their own, also while the storage is in use. They throw
    // StorageDamaged or StorageError.

    // The first and the last stored entry, the audit trail included; {n + 1, n} without entries.
    static std::pair<Index, Index> stored_entries(const std::string& path);
    static std::string read_identity(const std::string& path, const std::string& key);
    // While the storage is in use, `last` must be committed. Also throws EntriesGone.
    static void read_entries(const std::string& path, Index first, Index last, const Visit& visit);
    static std::optional<std::pair<SnapshotMeta, std::string>> read_newest_snapshot(
        const std::string& path);

  private:
    // What save() knows without reading the disk. A transaction changes a copy, which replaces this
    // one after the commit.
    struct State {
        LogEnd log;
        Index newest_snapshot = 0;
        // Of the snapshot that is being received; number 0: none is.
        std::uint64_t staged_number = 0;
        std::uint64_t staged_bytes = 0;
    };

    void open();
    void stage(State& next, const SnapshotChunk& chunk);
    void install(State& next, const SnapshotMeta& meta);
    void put(const std::string& name, std::string_view value);
    template <class Work>
    Result error_of(Work work);
    template <class Work>
    Result write_unsynced(Work work);

    const Options options_;
    FileLock lock_;
    Database database_;
    std::optional<Checkpointer> write_ahead_;
    State state_;
    bool failed_ = false;
    std::string reason_;
};

}  // namespace gavel::raft
