#include "consensus/raft/driver/snapshot_rows.h"

#include <algorithm>
#include <string_view>

#include "common/base/bytes.h"
#include "common/storage/compression.h"
#include "consensus/raft/driver/log_tables.h"

// The tables:
//
//     snapshot_rows   compressed parts of snapshots, each with its own checksum in its frame
//     snapshot_lists  for a snapshot, the id and the size of each of its rows
//
// The checksum of a whole snapshot verifies that the right rows were read. The index on the ids
// makes listing them cheap: it packs them into a few pages, whereas the table holds about one id
// per page.

namespace gavel::raft {

const char* const snapshot_row_tables =
    "CREATE TABLE IF NOT EXISTS snapshot_rows(id INTEGER PRIMARY KEY, data BLOB NOT NULL);"
    "CREATE INDEX IF NOT EXISTS snapshot_row_ids ON snapshot_rows(id);"
    "CREATE TABLE IF NOT EXISTS snapshot_lists(number INTEGER PRIMARY KEY,"
    " crc INTEGER NOT NULL, list BLOB NOT NULL)";

namespace {

// Decodes a snapshot's list of rows from a query result with the columns `number`, `crc` and
// `list`.
std::vector<SnapshotRow> list_in(const Database& database, const Statement& row) {
    const auto number = static_cast<std::uint64_t>(row.column_int(0));
    const std::string_view bytes = row.column_bytes(2);
    if (row.column_int(1) != crc32(bytes, crc32(two_numbers(number, 0)))) {
        throw_damaged(database, "the checksum of the list of a snapshot's rows is wrong");
    }
    std::vector<SnapshotRow> rows;
    std::int64_t id = 0;
    for (ByteReader in(bytes); !in.at_end();) {
        id = in.step(id);
        rows.push_back({static_cast<std::uint64_t>(id), static_cast<std::uint32_t>(in.varint())});
    }
    return rows;
}

}  // namespace

std::uint64_t add_snapshot_row(Database& database, const std::string& compressed) {
    Statement(database, "INSERT INTO snapshot_rows(data) VALUES(?)").bind_blob(1, compressed).run();
    Statement id(database, "SELECT last_insert_rowid()");
    id.step();
    return static_cast<std::uint64_t>(id.column_int(0));
}

std::uint64_t drop_snapshot_row(Database& database, std::uint64_t id) {
    std::int64_t bytes = 0;
    if (Statement size(database, "SELECT length(data) FROM snapshot_rows WHERE id = ?");
        size.bind(1, id).step()) {
        bytes = size.column_int(0);
    }
    Statement(database, "DELETE FROM snapshot_rows WHERE id = ?").bind(1, id).run();
    return static_cast<std::uint64_t>(bytes);
}

std::vector<std::uint64_t> unlisted_snapshot_rows(Database& database) {
    std::vector<std::uint64_t> listed;
    for (Statement lists(database, "SELECT number, crc, list FROM snapshot_lists"); lists.step();) {
        for (const SnapshotRow& row : list_in(database, lists)) listed.push_back(row.id);
    }
    std::sort(listed.begin(), listed.end());
    std::vector<std::uint64_t> unlisted;
    for (Statement ids(database, "SELECT id FROM snapshot_rows INDEXED BY snapshot_row_ids");
         ids.step();) {
        const auto id = static_cast<std::uint64_t>(ids.column_int(0));
        if (!std::binary_search(listed.begin(), listed.end(), id)) unlisted.push_back(id);
    }
    return unlisted;
}

void add_row_list(Database& database, std::uint64_t number, const std::vector<SnapshotRow>& rows) {
    ByteWriter list;
    std::int64_t before = 0;
    for (const SnapshotRow& row : rows) {
        const auto id = static_cast<std::int64_t>(row.id);
        list.step(before, id);
        list.varint(row.size_bytes);
        before = id;
    }
    Statement(database, "INSERT INTO snapshot_lists(number, crc, list) VALUES(?, ?, ?)")
        .bind(1, number)
        .bind(2, std::uint64_t{crc32(list.bytes(), crc32(two_numbers(number, 0)))})
        .bind_blob(3, list.bytes())
        .run();
}

std::optional<std::vector<SnapshotRow>> find_row_list(Database& database, std::uint64_t number) {
    Statement row(database, "SELECT number, crc, list FROM snapshot_lists WHERE number = ?");
    if (!row.bind(1, number).step()) return std::nullopt;
    return list_in(database, row);
}

std::string read_listed_rows(Database& database, const std::vector<SnapshotRow>& rows,
                             std::uint64_t offset, std::uint64_t bytes, const std::string& name) {
    std::string read;
    read.reserve(bytes);
    for (auto row = rows.begin(); row != rows.end() && read.size() < bytes; ++row) {
        if (offset >= row->size_bytes) {
            offset -= row->size_bytes;
            continue;
        }
        Statement stored(database, "SELECT data FROM snapshot_rows WHERE id = ?");
        if (!stored.bind(1, row->id).step()) break;
        std::string data;
        try {
            data = decompress(stored.column_bytes(0), row->size_bytes);
        } catch (const MalformedBytes&) {
            throw_damaged(database, "the checksum of a part of " + name + " is wrong");
        }
        if (data.size() != row->size_bytes) break;
        read += std::string_view(data).substr(offset, bytes - read.size());
        offset = 0;
    }
    if (read.size() < bytes) throw_damaged(database, "bytes of " + name + " are missing");
    return read;
}

}  // namespace gavel::raft
