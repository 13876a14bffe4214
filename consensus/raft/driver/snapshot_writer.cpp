#include "consensus/raft/driver/snapshot_writer.h"

#include <zlib.h>

#include <utility>

#include "common/limits.h"
#include "common/storage/compression.h"

namespace gavel::raft {

void SnapshotWriter::begin(const SnapshotMeta& meta, Pieces pieces) {
    meta_ = meta;
    meta_.size_bytes = 0;
    meta_.crc = 0;
    pieces_ = std::move(pieces);
    next_piece_ = next_byte_ = 0;
    is_stored_ = false;
}

void SnapshotWriter::list(SnapshotRow row, std::uint32_t checksum) {
    current_.rows.push_back(row);
    current_.checksums.push_back(checksum);
    meta_.size_bytes += row.size_bytes;
    meta_.crc = static_cast<std::uint32_t>(crc32_combine(meta_.crc, checksum, row.size_bytes));
}

void SnapshotWriter::pack() {
    constexpr std::size_t row_bytes = gavel::limits::raft_snapshot_row_bytes;
    constexpr int fastest_level = 1;
    for (std::size_t bytes = 0; next_piece_ < pieces_.size() && bytes < row_bytes;) {
        const Payload& piece = pieces_[next_piece_];
        const std::size_t rows_before = (next_byte_ + row_bytes - 1) / row_bytes;
        const std::size_t first = current_.rows.size() - rows_before;
        if (const auto known = before_.pieces.find(piece.identity());
            known != before_.pieces.end()) {
            for (std::size_t i = known->second.first, end = i + known->second.count; i < end; ++i) {
                list(before_.rows[i], before_.checksums[i]);
            }
        } else if (piece.size() > 0) {
            const std::string_view row = piece.view().substr(next_byte_, row_bytes);
            packed_places_.push_back(current_.rows.size());
            packed_.push_back(compress(row, fastest_level));
            list({0, static_cast<std::uint32_t>(row.size())}, crc32(row));
            bytes += row.size();
            next_byte_ += row.size();
            if (next_byte_ < piece.size()) continue;
        }
        current_.pieces.emplace(piece.identity(), Rows{first, current_.rows.size() - first});
        ++next_piece_;
        next_byte_ = 0;
    }
}

RaftStorage::Result SnapshotWriter::store(RaftStorage& storage) {
    std::vector<std::uint64_t> ids;
    auto result = storage.add_snapshot_rows(std::exchange(packed_, {}), ids);
    const auto places = std::exchange(packed_places_, {});
    if (result != RaftStorage::Result::durable) return result;
    for (std::size_t i = 0; i < places.size(); ++i) current_.rows[places[i]].id = ids[i];
    if (next_piece_ < pieces_.size()) return result;
    result = storage.save_snapshot_rows(meta_, current_.rows);
    is_stored_ = result == RaftStorage::Result::durable;
    return result;
}

void SnapshotWriter::end(bool is_kept) {
    before_ = is_kept && is_stored_ ? std::move(current_) : Listed();
    current_ = {};
    pieces_ = Pieces();
    is_stored_ = false;
}

}  // namespace gavel::raft
