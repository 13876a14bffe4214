#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "consensus/raft/message.h"
#include "consensus/raft/types.h"

namespace gavel::raft {

// The stored state of a node at its start.
struct Restored {
    HardState hard_state;
    SnapshotMeta snapshot;       // with index 0: no snapshot, only the initial membership
    std::vector<Entry> entries;  // all entries after the snapshot, without a gap

    // Set on the only voter, where every stored entry is committed. Then `entries` is empty, and
    // the driver passes them from the disk to the state machine: the log can be long.
    struct OnDisk {
        LogPosition last;
        Membership membership;  // at the last entry
    };
    std::optional<OnDisk> on_disk = std::nullopt;

    LogPosition last_on_disk() const { return on_disk ? on_disk->last : snapshot.last; }
    const Membership& membership_on_disk() const {
        return on_disk ? on_disk->membership : snapshot.membership;
    }
};

// One write with one fsync. Its parts are stored in this order, so that a crash during the write
// leaves an earlier valid state.
struct PersistBatch {
    std::optional<HardState> hard_state;
    // Parts of a snapshot that is being received; the current snapshot stays.
    std::vector<SnapshotChunk> chunks;
    // The received snapshot is complete: it replaces the current one and the whole log.
    SharedSnapshotMeta install;
    // They replace all stored entries from entries.front().index on.
    std::vector<Entry> entries;

    std::vector<Message> then_send;  // votes and acknowledgements, to be sent after the fsync
};

// The answer to RaftCore::read(). If confirmed, the caller reads once `index` is applied.
struct ReadState {
    std::uint64_t context = 0;
    bool confirmed = false;
    Index index = 0;
};

// Compressed entries of the log.
struct PackedEntries {
    Index first = 0;
    LogPosition last;
    std::uint32_t checksum = 0;  // of the log up to the last one
    std::string bytes;
};

// A part of a snapshot that is stored by itself, so that later snapshots can have it too.
struct SnapshotRow {
    std::uint64_t id = 0;
    std::uint32_t size_bytes = 0;  // before it was compressed
};

// Work of the core for its driver. The parts may be done in any order.
struct Ready {
    std::vector<Message> messages;        // to be sent, also while the disk writes
    std::optional<PersistBatch> persist;  // afterwards the driver calls made_durable()
    // The installed snapshot replaces the state machine; then applied(its last index).
    SharedSnapshotMeta restore;
    std::vector<Entry> committed;  // to be applied in order; then applied(the last index)
    std::vector<ReadState> reads;
};

// Stored records are damaged. The node must not start, because votes or entries may be missing.
// With an empty disk it can join the cluster again under a new id.
class StorageDamaged : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

// The durable state of one node: hard state, log and snapshots. Guarantees of an implementation:
//
//   - The hard state is one record.
//   - A batch takes effect completely, or only its first parts, in the order of PersistBatch.
//   - Each record has a checksum. A last record that a crash has cut off is dropped; any other
//     damage is StorageDamaged.
//   - After a failed fsync every call returns `failed`: the data may be lost although the next
//     fsync succeeds (Rebello et al. 2020). The process ends, and its restart reads the disk.
//
// Used by one thread at a time, except the last two read functions.
class RaftStorage {
  public:
    enum class Result : std::uint8_t {
        durable,
        full,    // nothing was changed; the same batch can be tried again
        failed,  // the state of the disk is unknown: the process must end
    };

    virtual ~RaftStorage() = default;

    virtual Result save(const PersistBatch& batch) = 0;

    // Stores a snapshot of this node's own state machine. The log up to its last entry may be
    // dropped.
    virtual Result save_snapshot(const SnapshotMeta& meta, std::string data) = 0;
    // The same in short steps, for a long snapshot. The first function stores compressed rows,
    // without a sync, and appends their ids; the second a snapshot that consists of stored rows.
    virtual Result add_snapshot_rows(const std::vector<std::string>& /*compressed*/,
                                     std::vector<std::uint64_t>& /*ids*/) {
        return Result::failed;
    }
    virtual Result save_snapshot_rows(const SnapshotMeta& /*meta*/,
                                      const std::vector<SnapshotRow>& /*rows*/) {
        return Result::failed;
    }
    // The ids of the rows that are in no stored snapshot. Any thread. Throws like read_entries().
    virtual std::vector<std::uint64_t> unused_snapshot_rows() const { return {}; }
    // Deletes the last few of these rows, and removes their ids.
    virtual Result drop_snapshot_rows(std::vector<std::uint64_t>& /*ids*/) {
        return Result::failed;
    }
    // Part of a stored snapshot; "" if it was deleted.
    virtual std::string read_snapshot(Index last_index, std::uint64_t offset,
                                      std::uint64_t bytes) = 0;
    // See RaftCore::oldest_snapshot_in_use().
    virtual void drop_snapshots_before(Index last_index) = 0;

    // Passes the entries from `first` to `last`, which must be committed, to `visit` in order.
    // Throws StorageDamaged, or another exception when they are no longer stored. Any thread.
    using Visit = std::function<void(const Entry&)>;
    virtual void read_entries(Index first, Index last, const Visit& visit) const = 0;
    // Any thread.
    virtual std::optional<std::pair<SnapshotMeta, std::string>> read_newest_snapshot() const = 0;

    // Does maintenance that is due. The driver calls it while no message waits for the disk.
    virtual Result merge_when_due() { return Result::durable; }

    // Compresses the oldest entries that are not compressed yet, if there are enough of them up to
    // `through`, which must be applied. Any thread. Throws like read_entries().
    virtual std::optional<PackedEntries> pack_entries(Index /*through*/) const {
        return std::nullopt;
    }
    // Stores them in place of the entries.
    virtual Result replace_entries(const PackedEntries& /*packed*/) { return Result::durable; }

    // Deletes some of the oldest entries up to `through` that the newest snapshot replaces. Returns
    // the first entry that is left; 0 after a failure, which the next save() returns.
    virtual Index drop_entries(Index /*through*/) { return 1; }
};

}  // namespace gavel::raft
