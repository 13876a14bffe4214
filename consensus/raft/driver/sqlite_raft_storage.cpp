#include "consensus/raft/driver/sqlite_raft_storage.h"

#include <algorithm>
#include <cassert>

#include "common/base/bytes.h"
#include "common/logging/logging.h"
#include "common/storage/compression.h"
#include "common/storage/schema.h"
#include "consensus/raft/driver/log_tables.h"
#include "consensus/raft/driver/snapshot_rows.h"

// The tables, beside those of log_tables.cpp and snapshot_rows.cpp:
//
//     snapshots       one row for each complete snapshot
//     snapshot_bytes  the bytes of small and of received ones, in rows of
//                     limits::raft_snapshot_row_bytes before they are compressed; `crc` is of the
//                     row as it is stored
//
// Rows of snapshot_bytes without a row in `snapshots` belong to a snapshot that is being received.

namespace gavel::raft {
namespace {

constexpr int snapshot_level = 1;
constexpr std::size_t max_snapshot_row_bytes = 64 * 1024 * 1024;

constexpr const char* hard_state_record = "hard_state";
constexpr const char* membership_record = "initial_membership";
constexpr const char* identity_prefix = "identity.";

// Runs `work`, which reads stored records. Throws StorageDamaged for everything that SQLite or a
// decoder cannot read, and passes other StorageErrors on.
template <class Work>
auto reading(const Database& database, Work work) {
    try {
        return work();
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::corrupt) throw;
        throw StorageDamaged(error.what() + std::string(after_damage));
    } catch (const UnknownSchema& error) {
        throw StorageDamaged(error.what());
    } catch (const MalformedBytes& error) {
        throw_damaged(database, error.what());
    }
}

// ---- snapshots ---------------------------------------------------------------------------------

struct StoredSnapshot {
    std::uint64_t number = 0;  // of its rows in snapshot_bytes
    SnapshotMeta meta;
};

// The checksum of a row with two numbers and some bytes.
std::uint64_t checksum_of(std::uint64_t first, std::uint64_t second, std::string_view bytes) {
    return crc32(bytes, crc32(two_numbers(first, second)));
}

std::string name_of_snapshot(Index last_index) {
    return "the snapshot at entry " + std::to_string(last_index);
}

// The snapshot at `last_index`, or the newest one.
std::optional<StoredSnapshot> find_snapshot(Database& database,
                                            std::optional<Index> last_index = std::nullopt) {
    Statement row(database,
                  "SELECT number, last_index, meta, crc FROM snapshots"
                  " WHERE ?1 IS NULL OR last_index = ?1 ORDER BY last_index DESC LIMIT 1");
    if (last_index) row.bind(1, *last_index);
    if (!row.step()) return std::nullopt;
    StoredSnapshot snapshot;
    snapshot.number = static_cast<std::uint64_t>(row.column_int(0));
    const auto index = static_cast<Index>(row.column_int(1));
    const auto meta = row.column_bytes(2);
    if (static_cast<std::uint64_t>(row.column_int(3)) !=
        checksum_of(snapshot.number, index, meta)) {
        throw_damaged(database,
                      "the checksum of the record of " + name_of_snapshot(index) + " is wrong");
    }
    ByteReader in(meta);
    snapshot.meta = decode_snapshot_meta(in);
    in.expect_end();
    return snapshot;
}

std::uint64_t unused_snapshot_number(Database& database) {
    Statement row(database,
                  "SELECT max(coalesce((SELECT max(number) FROM snapshots), 0),"
                  " coalesce((SELECT max(number) FROM snapshot_bytes), 0)) + 1");
    row.step();
    return static_cast<std::uint64_t>(row.column_int(0));
}

// The content of a row with the columns `data` and `is_compressed`, in this order.
std::string snapshot_row(const Statement& row, int first_column) {
    const auto data = row.column_bytes(first_column);
    if (row.column_int(first_column + 1) == 0) return std::string(data);
    return decompress(data, max_snapshot_row_bytes);
}

void add_snapshot_bytes(Database& database, std::uint64_t number, std::uint64_t offset,
                        std::string_view data) {
    Statement insert(database,
                     "INSERT INTO snapshot_bytes(number, first_byte, crc, data, is_compressed)"
                     " VALUES(?, ?, ?, ?, 1)");
    do {
        const auto row = data.substr(0, gavel::limits::raft_snapshot_row_bytes);
        const std::string packed = compress(row, snapshot_level);
        insert.bind(1, number)
            .bind(2, offset)
            .bind(3, checksum_of(number, offset, packed))
            .bind_blob(4, packed)
            .run();
        offset += row.size();
        data.remove_prefix(row.size());
    } while (!data.empty());
}

// At most `bytes` bytes from `offset` on; "" at the end.
std::string read_snapshot_bytes(Database& database, const StoredSnapshot& snapshot,
                                std::uint64_t offset, std::uint64_t bytes) {
    const auto name = name_of_snapshot(snapshot.meta.last.index);
    const auto size = snapshot.meta.size_bytes;
    bytes = offset < size ? std::min(bytes, size - offset) : 0;
    if (const auto listed = find_row_list(database, snapshot.number)) {
        return read_listed_rows(database, *listed, offset, bytes, name);
    }
    Statement rows(database,
                   "SELECT first_byte, crc, data, is_compressed FROM snapshot_bytes"
                   " WHERE number = ?1"
                   " AND first_byte >= (SELECT max(first_byte) FROM snapshot_bytes"
                   "  WHERE number = ?1 AND first_byte <= ?2) ORDER BY first_byte");
    rows.bind(1, snapshot.number).bind(2, offset);
    std::string read;
    read.reserve(bytes);
    while (read.size() < bytes) {
        const bool is_there = rows.step();
        const auto first = is_there ? static_cast<std::uint64_t>(rows.column_int(0)) : 0;
        if (is_there && static_cast<std::uint64_t>(rows.column_int(1)) !=
                            checksum_of(snapshot.number, first, rows.column_bytes(2))) {
            throw_damaged(database, "the checksum of a part of " + name + " is wrong");
        }
        const std::string data = is_there ? snapshot_row(rows, 2) : "";
        const auto next = offset + read.size();
        if (next < first || next - first >= data.size()) {
            throw_damaged(database, "bytes of " + name + " are missing");
        }
        read += data.substr(next - first, bytes - read.size());
    }
    return read;
}

void check_snapshot(Database& database, const StoredSnapshot& snapshot) {
    std::uint32_t checksum = 0;
    for (std::uint64_t offset = 0; offset < snapshot.meta.size_bytes;) {
        const auto data =
            read_snapshot_bytes(database, snapshot, offset, gavel::limits::raft_snapshot_row_bytes);
        checksum = crc32(data, checksum);
        offset += data.size();
    }
    if (checksum == snapshot.meta.crc) return;
    throw_damaged(database,
                  "the checksum of " + name_of_snapshot(snapshot.meta.last.index) + " is wrong");
}

std::string read_whole_snapshot(Database& database, const StoredSnapshot& snapshot) {
    std::string data = read_snapshot_bytes(database, snapshot, 0, snapshot.meta.size_bytes);
    if (crc32(data) == snapshot.meta.crc) return data;
    throw_damaged(database,
                  "the checksum of " + name_of_snapshot(snapshot.meta.last.index) + " is wrong");
}

// The bytes of the snapshot are stored already.
void add_snapshot(Database& database, const StoredSnapshot& snapshot) {
    ByteWriter meta;
    encode_snapshot_meta(meta, snapshot.meta);
    const auto last_index = snapshot.meta.last.index;
    Statement(database, "INSERT INTO snapshots(number, last_index, meta, crc) VALUES(?, ?, ?, ?)")
        .bind(1, snapshot.number)
        .bind(2, last_index)
        .bind_blob(3, meta.bytes())
        .bind(4, checksum_of(snapshot.number, last_index, meta.bytes()))
        .run();
}

// The newest snapshot, or only the initial members. `state`, unless it is null, gets its bytes.
SnapshotMeta load_snapshot(Database& database, std::string* state) {
    return reading(database, [&] {
        SnapshotMeta meta;
        if (const auto newest = find_snapshot(database)) {
            std::string data = read_whole_snapshot(database, *newest);
            if (state != nullptr) *state = std::move(data);
            meta = newest->meta;
        } else {
            meta.membership = Membership::decode(read_record(database, membership_record));
        }
        return meta;
    });
}

// True if the node needs no snapshot: it has all entries, and is the only voter. Any other node
// would need them all in memory, and can copy the state from its cluster. Throws if an entry is
// damaged.
bool can_replay_alone(Database& database, NodeId self) {
    if (log_start(database).index > 0) return false;
    const auto initial = Membership::decode(read_record(database, membership_record));
    if (find_membership(database, 0).value_or(initial).voters() != std::vector{self}) return false;
    visit_entries(database, 1, log_end(database).last.index, [](const Entry&) {});
    return true;
}

void delete_snapshots(Database& database) {
    Transaction transaction(database);
    database.execute(
        "DELETE FROM snapshots; DELETE FROM snapshot_bytes;"
        "DELETE FROM snapshot_lists; DELETE FROM snapshot_rows");
    transaction.commit();
}

// ---- the database ------------------------------------------------------------------------------

constexpr std::int64_t uncompressed_layout = 1;
constexpr std::int64_t layout_with_shared_rows = 4;

constexpr const char* to_layout_2 =
    "CREATE TABLE blocks(last_idx INTEGER PRIMARY KEY, first_idx INTEGER NOT NULL,"
    " term INTEGER NOT NULL, crc INTEGER NOT NULL, entries BLOB NOT NULL);"
    "ALTER TABLE snapshot_bytes ADD COLUMN is_compressed INTEGER NOT NULL DEFAULT 0";
constexpr const char* to_layout_3 = "";  // several entries can share a row

const Schema schema{.application_id = 0x4756'5231,  // "GVR1"
                    .migrations = {.oldest_version = uncompressed_layout,
                                   .steps = {to_layout_2, to_layout_3, snapshot_row_tables}}};

// Makes a file of an earlier layout look like one of today, for this connection only.
void upgrade_view(Database& database, std::int64_t layout) {
    database.execute("PRAGMA temp_store=MEMORY");
    database.execute("CREATE TEMP TABLE snapshot_lists(number, crc, list)");
    if (layout != uncompressed_layout) return;
    add_blocks(database, true);
    database.execute(
        "CREATE TEMP VIEW snapshot_bytes AS SELECT *, 0 AS is_compressed"
        " FROM main.snapshot_bytes");
}

void create_tables(Database& database, const Membership& initial) {
    Transaction transaction(database);
    schema.mark(database);
    create_log(database);
    database.execute(
        "CREATE TABLE snapshots(number INTEGER PRIMARY KEY, last_index INTEGER NOT NULL UNIQUE,"
        " meta BLOB NOT NULL, crc INTEGER NOT NULL);"
        "CREATE TABLE snapshot_bytes(number INTEGER NOT NULL, first_byte INTEGER NOT NULL,"
        " crc INTEGER NOT NULL, data BLOB NOT NULL, is_compressed INTEGER NOT NULL,"
        " PRIMARY KEY(number, first_byte))");
    database.execute(snapshot_row_tables);
    put_record(database, hard_state_record, two_numbers(0, no_node));
    put_record(database, membership_record, initial.encode());
    transaction.commit();
}

const std::string& checked(const std::string& path) {
    try {
        refuse_incomplete_copy(path);
        return path;
    } catch (const StorageError& error) {
        throw StorageDamaged(error.what() + std::string(after_damage));
    }
}

// Runs `work` with a connection of its own. It sees one state of the database, if it begins a
// transaction, which ends with the connection.
template <class Work>
auto reading_beside(const std::string& path, Work work) {
    Database database(path, Database::Mode::read_only);
    database.execute("PRAGMA cache_size = -64");  // KiB; such a reader reads each page once
    return reading(database, [&] {
        const std::int64_t layout = schema.check(database);
        if (layout == Schema::no_tables) throw StorageDamaged(path + ": it has no auction log");
        if (layout < layout_with_shared_rows) upgrade_view(database, layout);
        return work(database);
    });
}

}  // namespace

SqliteRaftStorage::SqliteRaftStorage(const Options& options)
    : options_(options), lock_(options.path + ".lock"), database_(checked(options.path)) {
    reading(database_, [this] { open(); });
}

void SqliteRaftStorage::open() {
    const bool is_new = schema.check(database_) == Schema::no_tables;
    write_ahead_.emplace(database_, options_.wal_pages, options_.overdue_wal_pages);
    database_.execute("PRAGMA synchronous=" + options_.synchronous);
    database_.execute("PRAGMA journal_size_limit=" + std::to_string(gavel::limits::raft_wal_bytes));
    if (is_new) create_tables(database_, options_.initial);
    write_ahead_->checkpoint_previous_log();
    schema.upgrade(database_);
    write_ahead_->grow_log();
    state_.log = log_end(database_);
    // load() checks the snapshot.
    if (Statement newest(database_, "SELECT max(last_index) FROM snapshots"); newest.step()) {
        state_.newest_snapshot = static_cast<Index>(newest.column_int(0));
    }
    Statement staged(database_,
                     "SELECT number, first_byte, data, is_compressed FROM snapshot_bytes"
                     " WHERE number NOT IN (SELECT number FROM snapshots)"
                     " ORDER BY number DESC, first_byte DESC LIMIT 1");
    if (staged.step()) {
        state_.staged_number = static_cast<std::uint64_t>(staged.column_int(0));
        state_.staged_bytes =
            static_cast<std::uint64_t>(staged.column_int(1)) + snapshot_row(staged, 2).size();
    }
}

Restored SqliteRaftStorage::load(NodeId self, std::string* state) {
    return reading(database_, [this, self, state] {
        Restored restored;
        const auto [term, vote] = read_two_numbers(read_record(database_, hard_state_record));
        restored.hard_state = {term, vote};
        auto& snapshot = restored.snapshot;
        try {
            snapshot = load_snapshot(database_, state);
        } catch (const StorageDamaged&) {
            if (!can_replay_alone(database_, self)) throw;
            delete_snapshots(database_);
            service_logger("raft")->warn(
                "{}: {} is damaged; the state is built again from the log, and nothing is lost. "
                "Check the disk",
                path(), name_of_snapshot(state_.newest_snapshot));
            state_ = {.log = state_.log};
            snapshot = load_snapshot(database_, state);
        }
        const auto after = snapshot.last.index;
        const auto start = log_start(database_).index;
        if (after < start) {
            throw_damaged(database_,
                          name_of_snapshot(start) + ", after which the log begins, is missing");
        }
        if (end_at(database_, after).last.term != snapshot.last.term) {
            throw_damaged(database_, "the log and the snapshot at entry " + std::to_string(after) +
                                         " are of different terms");
        }
        auto membership = find_membership(database_, after).value_or(snapshot.membership);
        if (self != no_node && membership.voters() == std::vector{self}) {
            restored.on_disk = {state_.log.last, std::move(membership)};
        } else {
            visit_entries(database_, after + 1, state_.log.last.index,
                          [&](const Entry& entry) { restored.entries.push_back(entry); });
        }
        if (restored.hard_state.term < state_.log.last.term) {
            throw_damaged(database_, "the stored term is older than the log: a vote was lost");
        }
        return restored;
    });
}

// ---- writing -----------------------------------------------------------------------------------

template <class Work>
RaftStorage::Result SqliteRaftStorage::error_of(Work work) {
    if (failed_) return Result::failed;
    try {
        work();
        return Result::durable;
    } catch (const StorageError& error) {
        reason_ = error.what();
        if (error.kind() == StorageError::Kind::full) return Result::full;
    } catch (const std::runtime_error& error) {  // StorageDamaged, MalformedBytes
        reason_ = error.what();
    }
    failed_ = true;
    return Result::failed;
}

RaftStorage::Result SqliteRaftStorage::save(const PersistBatch& batch) {
    const auto result = error_of([&] {
        auto next = state_;
        write_ahead_->expect_write();
        Transaction transaction(database_);
        if (batch.hard_state) {
            put_record(database_, hard_state_record,
                       two_numbers(batch.hard_state->term, batch.hard_state->vote));
        }
        for (const auto& chunk : batch.chunks) stage(next, chunk);
        if (batch.install) install(next, *batch.install);
        if (!batch.entries.empty()) {
            assert(batch.entries.front().index > next.newest_snapshot);
            next.log = append_entries(database_, next.log, batch.entries);
        }
        transaction.commit();
        state_ = next;
    });
    if (result != Result::durable) return result;
    return error_of([this] { write_ahead_->checkpoint_if_overdue(); });
}

void SqliteRaftStorage::stage(State& next, const SnapshotChunk& chunk) {
    if (chunk.offset == 0) {
        Statement(database_, "DELETE FROM snapshot_bytes WHERE number = ?")
            .bind(1, next.staged_number)
            .run();
        next.staged_number = unused_snapshot_number(database_);
        next.staged_bytes = 0;
    }
    assert(next.staged_number > 0 && chunk.offset == next.staged_bytes);
    add_snapshot_bytes(database_, next.staged_number, chunk.offset, chunk.data);
    next.staged_bytes += chunk.data.size();
}

void SqliteRaftStorage::install(State& next, const SnapshotMeta& meta) {
    assert(next.staged_number > 0 && next.staged_bytes == meta.size_bytes);
    assert(meta.last.index > next.newest_snapshot);
    const StoredSnapshot snapshot{next.staged_number, meta};
    check_snapshot(database_, snapshot);
    add_snapshot(database_, snapshot);
    next = {restart_log(database_, meta.last), meta.last.index, 0, 0};
}

RaftStorage::Result SqliteRaftStorage::merge_when_due() {
    return error_of([this] { write_ahead_->checkpoint_if_due(); });
}

std::optional<PackedEntries> SqliteRaftStorage::pack_entries(Index through) const {
    return reading_beside(options_.path, [&](Database& database) {
        return raft::pack_entries(database, through, options_.block_entries);
    });
}

RaftStorage::Result SqliteRaftStorage::replace_entries(const PackedEntries& packed) {
    return error_of([&] {
        write_ahead_->expect_write();
        const Unsynced unsynced(database_);
        Transaction transaction(database_);
        store_block(database_, packed);
        transaction.commit();
    });
}

Index SqliteRaftStorage::drop_entries(Index through) {
    Index first = 0;
    error_of([&] {
        write_ahead_->expect_write();
        const Unsynced unsynced(database_);
        Transaction transaction(database_);
        drop_blocks(database_, std::min(through, state_.newest_snapshot),
                    gavel::limits::raft_dropped_blocks);
        const Index start = log_start(database_).index;
        transaction.commit();
        first = start + 1;
    });
    return first;
}

RaftStorage::Result SqliteRaftStorage::save_snapshot(const SnapshotMeta& meta, std::string data) {
    assert(meta.size_bytes == data.size() && meta.crc == crc32(data));
    assert(meta.last.index <= state_.log.last.index);
    return error_of([&] {
        if (meta.last.index <= state_.newest_snapshot) return;
        Transaction transaction(database_);
        const StoredSnapshot snapshot{unused_snapshot_number(database_), meta};
        if (!data.empty()) add_snapshot_bytes(database_, snapshot.number, 0, data);
        add_snapshot(database_, snapshot);
        transaction.commit();
        state_.newest_snapshot = meta.last.index;
    });
}

RaftStorage::Result SqliteRaftStorage::add_snapshot_rows(const std::vector<std::string>& compressed,
                                                         std::vector<std::uint64_t>& ids) {
    return write_unsynced([&] {
        for (const std::string& row : compressed) ids.push_back(add_snapshot_row(database_, row));
    });
}

// The sync of this transaction includes the rows, which precede it in the write-ahead log.
RaftStorage::Result SqliteRaftStorage::save_snapshot_rows(const SnapshotMeta& meta,
                                                          const std::vector<SnapshotRow>& rows) {
    assert(meta.last.index <= state_.log.last.index);
    return error_of([&] {
        if (meta.last.index <= state_.newest_snapshot) return;
        Transaction transaction(database_);
        const StoredSnapshot snapshot{unused_snapshot_number(database_), meta};
        add_row_list(database_, snapshot.number, rows);
        add_snapshot(database_, snapshot);
        transaction.commit();
        state_.newest_snapshot = meta.last.index;
    });
}

std::vector<std::uint64_t> SqliteRaftStorage::unused_snapshot_rows() const {
    return reading_beside(options_.path, [](Database& database) {
        database.execute("BEGIN");
        return unlisted_snapshot_rows(database);
    });
}

RaftStorage::Result SqliteRaftStorage::drop_snapshot_rows(std::vector<std::uint64_t>& ids) {
    constexpr std::uint64_t least_row_bytes = 4 * 1024;  // a page is written for it
    return write_unsynced([&] {
        for (std::uint64_t bytes = 0;
             !ids.empty() && bytes < gavel::limits::raft_snapshot_row_bytes; ids.pop_back()) {
            bytes += std::max(drop_snapshot_row(database_, ids.back()), least_row_bytes);
        }
    });
}

// Without saves in between, nothing else would merge the write-ahead log.
template <class Work>
RaftStorage::Result SqliteRaftStorage::write_unsynced(Work work) {
    const auto result = error_of([&] {
        write_ahead_->expect_write();
        const Unsynced unsynced(database_);
        Transaction transaction(database_);
        work();
        transaction.commit();
    });
    return result == Result::durable ? merge_when_due() : result;
}

std::string SqliteRaftStorage::read_snapshot(Index last_index, std::uint64_t offset,
                                             std::uint64_t bytes) {
    return reading(database_, [&] {
        const auto snapshot = find_snapshot(database_, last_index);
        return snapshot ? read_snapshot_bytes(database_, *snapshot, offset, bytes) : "";
    });
}

void SqliteRaftStorage::drop_snapshots_before(Index last_index) {
    last_index = std::min(last_index, state_.newest_snapshot);
    error_of([&] {
        if (!Statement(database_, "SELECT 1 FROM snapshots WHERE last_index < ?")
                 .bind(1, last_index)
                 .step()) {
            return;
        }
        Transaction transaction(database_);
        for (const auto* sql : {"DELETE FROM snapshot_bytes WHERE number IN"
                                " (SELECT number FROM snapshots WHERE last_index < ?)",
                                "DELETE FROM snapshot_lists WHERE number IN"
                                " (SELECT number FROM snapshots WHERE last_index < ?)",
                                "DELETE FROM snapshots WHERE last_index < ?"}) {
            Statement(database_, sql).bind(1, last_index).run();
        }
        transaction.commit();
    });
}

// Every database has the first record. The second one, which has the same value, shows that the log
// has begun.
void SqliteRaftStorage::begin_cluster(const Membership& initial) {
    put(membership_record, initial.encode());
    set_identity(membership_record, initial.encode());
}

std::optional<Membership> SqliteRaftStorage::initial_members() {
    const auto stored = identity(membership_record);
    if (stored.empty()) return std::nullopt;
    return reading(database_, [&] { return Membership::decode(stored); });
}

std::string SqliteRaftStorage::identity(const std::string& key) {
    return reading(database_,
                   [&] { return find_record(database_, identity_prefix + key).value_or(""); });
}

void SqliteRaftStorage::set_identity(const std::string& key, std::string_view value) {
    put(identity_prefix + key, value);
}

void SqliteRaftStorage::put(const std::string& name, std::string_view value) {
    const auto result = error_of([&] { put_record(database_, name, value); });
    if (result == Result::durable) return;
    throw StorageError(
        result == Result::full ? StorageError::Kind::full : StorageError::Kind::sync_failed,
        reason_);
}

// ---- reading beside the storage ----------------------------------------------------------------

std::pair<Index, Index> SqliteRaftStorage::stored_entries(const std::string& path) {
    return reading_beside(path, [](Database& database) {
        database.execute("BEGIN");
        return std::pair{log_start(database).index + 1, log_end(database).last.index};
    });
}

std::string SqliteRaftStorage::read_identity(const std::string& path, const std::string& key) {
    return reading_beside(path, [&](Database& database) {
        return find_record(database, identity_prefix + key).value_or("");
    });
}

void SqliteRaftStorage::read_entries(const std::string& path, Index first, Index last,
                                     const Visit& visit) {
    reading_beside(path, [&](Database& database) { visit_entries(database, first, last, visit); });
}

std::optional<std::pair<SnapshotMeta, std::string>> SqliteRaftStorage::read_newest_snapshot(
    const std::string& path) {
    using Read = std::optional<std::pair<SnapshotMeta, std::string>>;
    return reading_beside(path, [](Database& database) -> Read {
        database.execute("BEGIN");
        const auto newest = find_snapshot(database);
        if (!newest) return std::nullopt;
        return std::pair{newest->meta, read_whole_snapshot(database, *newest)};
    });
}

}  // namespace gavel::raft
