#pragma once

#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "common/limits.h"
#include "common/storage/compression.h"
#include "consensus/raft/raft_storage.h"

namespace gavel::raft::testing {

// A disk in memory. The test sets the next results; the default is `durable`.
class FakeStorage : public RaftStorage {
  public:
    Result save(const PersistBatch& batch) override {
        if (during_save) during_save();
        const auto result = next_result();
        if (result == Result::durable) saved_entries += batch.entries.size();
        return result;
    }
    Result save_snapshot(const SnapshotMeta& meta, std::string data) override {
        const auto result = next_result();
        if (result != Result::durable) return result;
        snapshot = meta;
        snapshot_data = std::move(data);
        return result;
    }
    Result add_snapshot_rows(const std::vector<std::string>& compressed,
                             std::vector<std::uint64_t>& ids) override {
        for (const std::string& row : compressed) {
            ids.push_back(rows.size());
            rows.push_back(row);
        }
        return Result::durable;
    }
    Result save_snapshot_rows(const SnapshotMeta& meta,
                              const std::vector<SnapshotRow>& listed) override {
        std::string data;
        for (const SnapshotRow& row : listed) data += decompress(rows.at(row.id), row.size_bytes);
        return save_snapshot(meta, std::move(data));
    }
    std::string read_snapshot(Index last_index, std::uint64_t offset,
                              std::uint64_t bytes) override {
        if (last_index != snapshot.last.index) return "";
        return snapshot_data.substr(offset, bytes);
    }
    void read_entries(Index first, Index last, const Visit& visit) const override {
        for (Index index = first; index <= last; ++index) {
            visit({index, 1, EntryKind::command, Payload(std::to_string(index))});
        }
    }
    std::optional<std::pair<SnapshotMeta, std::string>> read_newest_snapshot() const override {
        return std::nullopt;
    }
    void drop_snapshots_before(Index last_index) override { dropped_before = last_index; }

    std::optional<PackedEntries> pack_entries(Index through) const override {
        const Index last = packed_index + gavel::limits::raft_block_entries;
        if (through < last) return std::nullopt;
        return PackedEntries{packed_index + 1, {last, 1}, 0, ""};
    }
    Result replace_entries(const PackedEntries& packed) override {
        packed_index = packed.last.index;
        return Result::durable;
    }

    std::deque<Result> results;
    std::function<void()> during_save;
    Index packed_index = 0;
    std::size_t saved_entries = 0;
    SnapshotMeta snapshot;
    std::string snapshot_data;
    std::vector<std::string> rows;  // by id
    Index dropped_before = 0;

  private:
    Result next_result() {
        if (results.empty()) return Result::durable;
        const auto result = results.front();
        results.pop_front();
        return result;
    }
};

}  // namespace gavel::raft::testing
