#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "consensus/raft/raft_storage.h"

namespace gavel::raft {

// Stores large snapshots in short steps, so that writes to the log can run between the steps and
// hardly wait. A piece that was also in the previous snapshot reuses its rows, so the work is
// proportional to what has changed. The first snapshot after the process starts writes every piece.
//
// One thread at a time: pack() needs the CPU, and store() the disk.
class SnapshotWriter {
  public:
    // Ignores the size and the checksum in `meta`; the writer computes them.
    void begin(const SnapshotMeta& meta, Pieces pieces);
    // Compresses the next rows that are not stored yet.
    void pack();
    // Stores the rows from pack(), and after the last rows the snapshot itself. After a failure,
    // call begin() again.
    RaftStorage::Result store(RaftStorage& storage);
    bool is_stored() const { return is_stored_; }
    const SnapshotMeta& meta() const { return meta_; }

    // Releases the pieces. `is_kept`: the storage keeps the snapshot until the next one is stored.
    void end(bool is_kept);

  private:
    struct Rows {
        std::size_t first = 0;  // in the list of its snapshot
        std::size_t count = 0;
    };
    struct Listed {
        std::vector<SnapshotRow> rows;
        std::vector<std::uint32_t> checksums;  // of each row
        std::map<std::weak_ptr<const void>, Rows, std::owner_less<>> pieces;
    };

    void list(SnapshotRow row, std::uint32_t checksum);

    Listed before_;
    Listed current_;
    SnapshotMeta meta_;
    Pieces pieces_;
    std::size_t next_piece_ = 0;
    std::size_t next_byte_ = 0;               // in that piece
    std::vector<std::string> packed_;         // rows without an id
    std::vector<std::size_t> packed_places_;  // in current_.rows
    bool is_stored_ = false;
};

}  // namespace gavel::raft
