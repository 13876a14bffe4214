#include "consensus/raft/driver/sqlite_raft_storage.h"

#include <doctest/doctest.h>

#include <cerrno>
#include <filesystem>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "tests/raft/storage_batches.h"
#include "tests/support/power_loss_vfs.h"
#include "tests/support/temporary_directory.h"

namespace gavel::raft {
namespace {

using Result = RaftStorage::Result;
using Indexes = std::pair<Index, Index>;

const Membership three = Membership::of_voters({1, 2, 3});
const std::string nul_payload("a\0b", 3);

SqliteRaftStorage::Options at(const std::string& path) {
    SqliteRaftStorage::Options options;
    options.path = path;
    options.initial = three;
    options.wal_pages = 10;
    options.overdue_wal_pages = 20;
    options.block_entries = 10;
    return options;
}

bool contains(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

std::string name_of(Result result) {
    switch (result) {
        case Result::durable: return "durable";
        case Result::full: return "full";
        case Result::failed: return "failed";
    }
    return "?";
}

// A storage that a test can close and open again.
struct Node {
    testing::TemporaryDirectory directory;
    std::string path = directory.file("raft.db");
    std::unique_ptr<SqliteRaftStorage> storage = std::make_unique<SqliteRaftStorage>(at(path));

    SqliteRaftStorage* operator->() const { return storage.get(); }
    Restored restart() {
        storage.reset();
        storage = std::make_unique<SqliteRaftStorage>(at(path));
        return storage->load();
    }
    void save(const PersistBatch& batch) const {
        REQUIRE(name_of(storage->save(batch)) == "durable");
    }
    // Term 2, entries 1 to `last`, each in a row of its own: a write has at most `together`.
    void fill(Index last, Index together = 7) const {
        for (Index i = 1; i <= last;) {
            auto batch = batch_of(HardState{2, 3});
            for (const Index end = std::min(last, i + together - 1); i <= end; ++i) {
                batch.entries.push_back(entry(i, 2, "payload " + std::to_string(i)));
            }
            save(batch);
        }
    }
    Indexes stored() const { return SqliteRaftStorage::stored_entries(path); }
    std::vector<Entry> read(Index first, Index last) const {
        std::vector<Entry> entries;
        SqliteRaftStorage::read_entries(path, first, last,
                                        [&](const Entry& read) { entries.push_back(read); });
        return entries;
    }
    // Stores a snapshot with these bytes.
    SnapshotMeta snapshot(LogPosition last, const std::string& data) const {
        auto meta = meta_of(last, data);
        REQUIRE(name_of(storage->save_snapshot(meta, data)) == "durable");
        return meta;
    }
};

// ---- what is saved is there --------------------------------------------------------------------

TEST_CASE("a new node has term 0, no vote and the initial membership") {
    Node node;
    for (int i = 0; i < 2; ++i) {
        const auto restored = i == 0 ? node->load() : node.restart();
        CHECK(restored.hard_state == HardState{});
        CHECK(restored.snapshot.last == LogPosition{});
        CHECK(restored.snapshot.membership == three);
        CHECK(restored.entries.empty());
        CHECK(node.stored() == Indexes{1, 0});
    }
}

TEST_CASE("the initial membership is stored at the first start") {
    Node node;
    node.storage.reset();
    auto options = at(node.path);
    options.initial = Membership::of_voters({7});
    CHECK(SqliteRaftStorage(options).load().snapshot.membership == three);
}

TEST_CASE("entries of every kind survive a restart") {
    Node node;
    const std::vector<Entry> entries = {
        {1, 1, EntryKind::no_op, Payload()},
        {2, 1, EntryKind::membership, Payload(three.encode())},
        {3, 2, EntryKind::command, Payload(nul_payload)},
        {4, 2, EntryKind::command, Payload(std::string(3'000'000, 'x'))},
        {5, 9, EntryKind::command, Payload()},
    };
    node.save(batch_of({9, 1}, {entries[0], entries[1]}));
    node.save(batch_of(std::vector{entries[2], entries[3]}));
    node.save(batch_of(std::vector{entries[4]}));
    CHECK(node.restart().entries == entries);
    CHECK(node.stored() == Indexes{1, 5});
}

// ---- compressed entries ------------------------------------------------------------------------

// Compresses the oldest entries up to `through`, if there are enough of them.
bool pack(SqliteRaftStorage& storage, Index through) {
    const auto packed = storage.pack_entries(through);
    return packed && storage.replace_entries(*packed) == Result::durable;
}

std::string count_in(const Node& node, const std::string& table) {
    return Database(node.path).query_text("SELECT count(*) FROM " + table);
}

TEST_CASE("many commands of one write share a row, and are read like others") {
    Node node;
    node.fill(100, 100);
    CHECK(count_in(node, "entries") == "1");
    node.save(batch_of({2, 3}, {{101, 2, EntryKind::membership, Payload(three.encode())}}));
    const auto before = node.read(1, 101);
    REQUIRE(before.size() == 101);
    CHECK(before[49] == entry(50, 2, "payload 50"));
    CHECK(node.read(50, 60) == std::vector(before.begin() + 49, before.begin() + 60));
    CHECK(node.restart().entries == before);
    node.snapshot({70, 2}, "in the middle of a row");
    CHECK(node.restart().entries == std::vector(before.begin() + 70, before.end()));

    SUBCASE("they are compressed together") {
        CHECK(!pack(*node.storage, 99));  // the row is not applied completely
        CHECK(pack(*node.storage, 101));
        CHECK(count_in(node, "blocks") == "1");
        CHECK(node.read(1, 101) == before);
    }
    SUBCASE("a new leader replaces the last of them") {
        auto batch = batch_of(HardState{3, 1});
        for (Index i = 90; i <= 200; ++i) batch.entries.push_back(entry(i, 3, "other"));
        node.save(batch);
        auto after = std::vector(before.begin(), before.begin() + 89);
        after.insert(after.end(), batch.entries.begin(), batch.entries.end());
        CHECK(node.read(1, 200) == after);
        CHECK(node.restart().entries == std::vector(after.begin() + 70, after.end()));
    }
    SUBCASE("an altered one is reported") {
        node.storage.reset();
        Database(node.path).execute(
            "UPDATE entries SET payload = CAST(replace(payload, 'payload 80', 'payload 08')"
            " AS BLOB) WHERE idx = 100");
        CHECK_THROWS_WITH_AS(node.restart(), doctest::Contains("entry 100 does not match"),
                             StorageDamaged);
    }
}

TEST_CASE("compressed entries are read like others, also after a restart") {
    Node node;
    node.save(batch_of({1, 1}, {{1, 1, EntryKind::no_op, Payload()},
                                {2, 1, EntryKind::membership, Payload(three.encode())},
                                {3, 1, EntryKind::command, Payload(nul_payload)}}));
    auto batch = batch_of(HardState{2, 3});
    for (Index i = 4; i <= 35; ++i) {
        batch.entries.push_back(entry(i, 2, std::string(i % 3 * 100, 'x') + std::to_string(i)));
        if (i % 6 == 0) node.save(std::exchange(batch, {}));  // each has a row of its own
    }
    node.save(batch);
    const auto before = node.read(1, 35);

    CHECK(!pack(*node.storage, 9));  // too few
    for (int i = 0; i < 3; ++i) CHECK(pack(*node.storage, 32));
    CHECK(!pack(*node.storage, 35));
    CHECK(count_in(node, "blocks") == "3");
    CHECK(count_in(node, "entries") == "5");
    for (int i = 0; i < 2; ++i) {
        CHECK(node.read(1, 35) == before);
        CHECK(node.read(8, 23) == std::vector(before.begin() + 7, before.begin() + 23));
        CHECK(node.read(20, 20) == std::vector{before[19]});
        CHECK(node.stored() == Indexes{1, 35});
        if (i == 0) CHECK(node.restart().entries == before);
    }
    node.snapshot({14, 2}, "in the middle of a block");
    CHECK(node.restart().entries == std::vector(before.begin() + 14, before.end()));
    node.save(batch_of(std::vector{entry(36, 2, "more")}));
    CHECK(node.restart().entries.back() == entry(36, 2, "more"));
}

TEST_CASE("the only voter finds the newest membership, and leaves its entries on the disk") {
    Node node;
    const auto alone = Membership::of_voters({2});
    auto batch = batch_of(HardState{2, 2});
    for (Index i = 1; i <= 25; ++i) batch.entries.push_back(entry(i, 2, "x"));
    batch.entries[3] = {4, 2, EntryKind::membership, Payload(three.encode())};
    batch.entries[5] = {6, 2, EntryKind::membership, Payload(alone.encode())};
    for (const Index i : {12, 19}) batch.entries[i - 1] = {i, 2, EntryKind::no_op, Payload()};
    node.save(batch);
    for (int i = 0; i < 2; ++i) {
        const auto restored = node->load(2);
        CHECK(restored.entries.empty());
        REQUIRE(restored.on_disk);
        CHECK(restored.on_disk->last == LogPosition{25, 2});
        CHECK(restored.on_disk->membership == alone);
        CHECK(node->load(1).entries.size() == 25);
        CHECK(pack(*node.storage, 25));
    }
    node.snapshot({6, 2}, "with the membership of a test");
    CHECK_FALSE(node->load(2).on_disk);
}

TEST_CASE("a log whose last entry is compressed continues after it") {
    Node node;
    node.fill(10);
    CHECK(pack(*node.storage, 10));
    CHECK(count_in(node, "entries") == "0");
    CHECK(node.restart().entries.size() == 10);
    node.save(batch_of(std::vector{entry(11, 2, "next")}));
    CHECK(node.read(10, 11).back() == entry(11, 2, "next"));
    auto batch = install_of(meta_of({90, 2}, "data"));
    batch.chunks.push_back({0, "data"});
    node.save(batch);
    CHECK(count_in(node, "blocks") == "0");
    CHECK(node.stored() == Indexes{91, 90});
}

TEST_CASE("the oldest blocks can be dropped once a snapshot replaces them") {
    Node node;
    node.fill(45);
    while (pack(*node.storage, 45)) {
    }
    CHECK(node->drop_entries(45) == 1);
    node.snapshot({25, 2}, "in the third block");
    const auto rest = node.read(21, 45);
    CHECK(node->drop_entries(9) == 1);
    CHECK(node->drop_entries(19) == 11);
    CHECK(node->drop_entries(45) == 21);
    CHECK(node->drop_entries(45) == 21);
    for (int i = 0; i < 2; ++i) {
        CHECK(node.stored() == Indexes{21, 45});
        CHECK(node.read(21, 45) == rest);
        CHECK_THROWS_AS(node.read(20, 45), EntriesGone);
        CHECK(node.restart().entries == std::vector(rest.begin() + 5, rest.end()));
    }
    node.save(batch_of(std::vector{entry(46, 2, "more")}));
    CHECK(node.read(45, 46).back() == entry(46, 2, "more"));
}

TEST_CASE("all entries can be dropped, and the log continues after them") {
    Node node;
    node.fill(10);
    CHECK(pack(*node.storage, 10));
    node.snapshot({10, 2}, "all");
    CHECK(node->drop_entries(10) == 11);
    CHECK(node.stored() == Indexes{11, 10});
    CHECK(node.restart().entries.empty());
    node.save(batch_of(std::vector{entry(11, 2, "next")}));
    CHECK(node.restart().entries == std::vector{entry(11, 2, "next")});
}

TEST_CASE("a reader of entries that are dropped meanwhile fails with EntriesGone") {
    Node node;
    node.fill(100);
    while (pack(*node.storage, 100)) {
    }
    node.snapshot({90, 2}, "state");
    const auto drop_in_the_middle = [&](const Entry& read) {
        if (read.index == 10) CHECK(node->drop_entries(60) == 61);
    };
    CHECK_THROWS_AS(SqliteRaftStorage::read_entries(node.path, 1, 100, drop_in_the_middle),
                    EntriesGone);
}

TEST_CASE("compressed entries are dropped if a snapshot has replaced the log meanwhile") {
    Node node;
    node.fill(10);
    const auto packed = node->pack_entries(10);
    REQUIRE(packed);
    auto batch = install_of(meta_of({5, 2}, "data"));
    batch.chunks.push_back({0, "data"});
    for (Index i = 6; i <= 12; ++i) batch.entries.push_back(entry(i, 2, "other"));
    node.save(batch);
    CHECK(node->replace_entries(*packed) == Result::durable);
    CHECK(count_in(node, "blocks") == "0");
    CHECK(node.restart().entries == batch.entries);
}

TEST_CASE("a reader gets each entry once while entries are compressed") {
    Node node;
    node.fill(3'000);
    Index read = 0;
    SqliteRaftStorage::read_entries(node.path, 1, 3'000, [&](const Entry& entry_read) {
        CHECK(entry_read.index == ++read);
        if (read % 100 == 0 && read <= 1'500) CHECK(pack(*node.storage, 3'000));
        while (read == 1'500 && pack(*node.storage, 3'000)) {
        }
    });
    CHECK(read == 3'000);
    CHECK(count_in(node, "entries") == "0");
}

TEST_CASE("without room nothing is compressed, and nothing is lost") {
    const testing::TemporaryDirectory directory;
    testing::PowerLossVFS disk;
    SqliteRaftStorage storage(at(directory.file("raft.db")));
    auto batch = batch_of(HardState{1, 1});
    for (Index i = 1; i <= 25; ++i) batch.entries.push_back(entry(i, 1, std::to_string(i)));
    REQUIRE(storage.save(batch) == Result::durable);
    disk.set_full(true);
    CHECK(!pack(storage, 25));
    CHECK(storage.load().entries == batch.entries);
    disk.set_full(false);
    CHECK(pack(storage, 25));
    CHECK(storage.load().entries == batch.entries);
}

TEST_CASE("a file of the first layout is read as it is, and upgraded when a server opens it") {
    Node node;
    node.fill(25);
    const std::string data = "a snapshot";
    node.snapshot({2, 2}, data);
    node.storage.reset();
    {
        Database database(node.path);
        database.execute(
            "DROP TABLE blocks; ALTER TABLE snapshot_bytes DROP COLUMN is_compressed;"
            "PRAGMA user_version = 1");
        Statement(database, "UPDATE snapshot_bytes SET data = ?, crc = ?")
            .bind_blob(1, data)
            .bind(2, std::uint64_t{crc32(
                         data, crc32(std::string("\1\0\0\0\0\0\0\0", 8) + std::string(8, '\0')))})
            .run();
    }
    CHECK(SqliteRaftStorage::read_newest_snapshot(node.path)->second == data);
    CHECK(node.read(1, 25).size() == 25);
    CHECK(node.stored() == Indexes{1, 25});
    CHECK(Database(node.path).query_text("PRAGMA user_version") == "1");
    CHECK(node.restart().entries.size() == 23);
    CHECK(node->read_snapshot(2, 0, 100) == data);
    CHECK(pack(*node.storage, 25));
    CHECK(node.read(1, 25).size() == 25);
}

// ---- snapshots ---------------------------------------------------------------------------------

TEST_CASE("after an own snapshot only later entries are loaded, but all stay stored") {
    Node node;
    node.fill(10);
    const auto meta = node.snapshot({7, 2}, std::string(700'000, 's'));
    for (int i = 0; i < 2; ++i) {
        const auto restored = i == 0 ? node->load() : node.restart();
        CHECK(restored.snapshot == meta);
        REQUIRE(restored.entries.size() == 3);
        CHECK(restored.entries.front().index == 8);
        CHECK(node.read(1, 10).size() == 10);
    }
    node.save(batch_of(std::vector{entry(11, 2, "more")}));
    node.save(batch_of({3, 1}, {entry(8, 3, "conflict")}));  // the first entry after the snapshot
    const auto restored = node.restart();
    REQUIRE(restored.entries.size() == 1);
    CHECK(restored.entries[0] == entry(8, 3, "conflict"));
}

TEST_CASE("any part of a snapshot can be read") {
    Node node;
    node.fill(3);
    std::string data;
    for (int i = 0; data.size() < 900'000; ++i) data += std::to_string(i) + " ";
    node.snapshot({2, 2}, data);
    node.snapshot({3, 2}, "");
    const std::uint64_t offsets[] = {0, 1, 262'143, 262'144, 262'145, 600'000, data.size() - 1};
    for (const auto offset : offsets) {
        for (const std::uint64_t bytes :
             {0ULL, 1ULL, 100ULL, 262'144ULL, 300'000ULL, 2'000'000ULL}) {
            CAPTURE(offset);
            CAPTURE(bytes);
            CHECK((node->read_snapshot(2, offset, bytes) == data.substr(offset, bytes)));
        }
    }
    CHECK(node->read_snapshot(2, data.size(), 10) == "");
    CHECK(node->read_snapshot(2, data.size() + 1'000'000, 10) == "");
    CHECK(node->read_snapshot(3, 0, 10) == "");
    CHECK(node->read_snapshot(1, 0, 10) == "");  // there is none
    CHECK(node.restart().snapshot.size_bytes == 0);
}

TEST_CASE("old snapshots are deleted on request, the newest never") {
    Node node;
    node.fill(10);
    node.snapshot({3, 2}, "three");
    node.snapshot({6, 2}, "six");
    node.snapshot({9, 2}, "nine");
    node->drop_snapshots_before(6);
    CHECK(node->read_snapshot(3, 0, 10) == "");
    CHECK(node->read_snapshot(6, 0, 10) == "six");
    node.restart();
    node->drop_snapshots_before(100);
    CHECK(node->read_snapshot(6, 0, 10) == "");
    CHECK(node->read_snapshot(9, 0, 10) == "nine");
    CHECK(node.restart().snapshot.last.index == 9);
    Database database(node.path);
    CHECK(database.query_text("SELECT count(*) FROM snapshot_bytes") == "1");
}

TEST_CASE("a snapshot that is not newer than the stored one is ignored") {
    Node node;
    node.fill(10);
    const auto meta = node.snapshot({6, 2}, "six");
    node.snapshot({6, 2}, "SIX!");
    node.snapshot({5, 2}, "five");
    CHECK(node->read_snapshot(5, 0, 10) == "");
    CHECK(node->read_snapshot(6, 0, 10) == "six");
    CHECK(node.restart().snapshot == meta);
}

TEST_CASE("received chunks survive a restart, and replace the log when they are complete") {
    Node node;
    node.fill(5);
    const auto own = node.snapshot({4, 2}, "own");
    const std::string data = std::string(300'000, 'a') + std::string(5, 'b') + nul_payload;
    node.save(batch_of(SnapshotChunk{0, data.substr(0, 300'000)}));
    auto restored = node.restart();  // the received chunks change nothing yet
    CHECK(restored.snapshot == own);
    CHECK(restored.entries.size() == 1);
    node.save(batch_of(SnapshotChunk{300'000, data.substr(300'000, 5)}));

    const auto meta = meta_of({100, 7}, data);
    auto batch = install_of(meta, {entry(101, 7, "after")});
    batch.hard_state = HardState{7, no_node};
    batch.chunks.push_back({300'005, nul_payload});
    node.save(batch);
    for (int i = 0; i < 2; ++i) {
        restored = i == 0 ? node->load() : node.restart();
        CHECK(restored.snapshot == meta);
        REQUIRE(restored.entries.size() == 1);
        CHECK(restored.entries[0] == entry(101, 7, "after"));
        CHECK(restored.hard_state.term == 7);
        CHECK((node->read_snapshot(100, 0, 1'000'000) == data));
        CHECK(node->read_snapshot(4, 0, 10) == "own");
        CHECK(node.stored() == Indexes{101, 101});
    }
    node.save(batch_of({8, 1}, {entry(102, 8, "x")}));
    CHECK(node.restart().entries.size() == 2);
}

TEST_CASE("an own snapshot does not affect one that is being received") {
    Node node;
    node.fill(5);
    node.save(batch_of(SnapshotChunk{0, "recei"}));
    node.snapshot({4, 2}, "own");
    node.restart();
    auto batch = install_of(meta_of({9, 2}, "received"));
    batch.chunks.push_back({5, "ved"});
    node.save(batch);
    node.restart();
    CHECK(node->read_snapshot(9, 0, 100) == "received");
    CHECK(node->read_snapshot(4, 0, 100) == "own");
}

TEST_CASE("received bytes with a wrong checksum are not installed") {
    Node node;
    node.fill(2);
    node.save(batch_of(SnapshotChunk{0, "whole"}));
    CHECK(node->save(install_of(meta_of({9, 2}, "other"))) == Result::failed);
    CHECK(contains(node->reason(), "checksum of the snapshot at entry 9"));
    CHECK(node.restart().entries.size() == 2);
}

// ---- damage ------------------------------------------------------------------------------------

std::string damage_found(const std::string& path) {
    try {
        SqliteRaftStorage storage(at(path));
        storage.load();
        storage.identity("node");
    } catch (const StorageDamaged& error) {
        return error.what();
    }
    return "";
}

// A closed database with entries 1 to 10 and a snapshot at 4, or (installed) with a snapshot at 100
// and entries 101 and 102.
struct Closed {
    testing::TemporaryDirectory directory;
    std::string path = directory.file("raft.db");

    explicit Closed(bool installed) {
        SqliteRaftStorage storage(at(path));
        storage.set_identity("node", "7");
        auto batch = batch_of(
            {2, 3}, {entry(1, 1, "one"), {2, 1, EntryKind::membership, Payload(three.encode())}});
        for (Index i = 3; i <= 9; ++i) batch.entries.push_back(entry(i, 2, "same"));
        storage.save(batch);
        storage.save(batch_of(std::vector{entry(10, 2, "same")}));  // eight would share a row
        const std::string data(600'000, 's');
        if (installed) {
            storage.save(batch_of(SnapshotChunk{0, data}));
            storage.save(install_of(meta_of({100, 2}, data),
                                    {entry(101, 2, "same"), entry(102, 2, "same")}));
        } else {
            storage.save_snapshot(meta_of({4, 2}, data), data);
        }
    }
    void alter(const std::string& sql) const {
        Database database(path);
        database.execute(sql);
    }
    // Flips one bit of a blob.
    void flip(const std::string& table, const std::string& column, const std::string& where,
              std::size_t position) const {
        Database database(path);
        const auto from = " FROM " + table + " WHERE " + where;
        auto blob = database.query_text("SELECT " + column + from);
        REQUIRE(!blob.empty());
        blob[position % blob.size()] ^= 0x10;
        Statement update(database, "UPDATE " + table + " SET " + column + " = ? WHERE " + where);
        update.bind_blob(1, blob).run();
    }
};

TEST_CASE("a flipped bit is reported with its place and instructions") {
    struct Row {
        const char* table;
        const char* column;
        const char* where;
        const char* found;
    };
    const Row rows[] = {
        {"meta", "value", "name = 'hard_state'", "\"hard_state\""},
        {"meta", "value", "name = 'log_start'", "\"log_start\""},
        {"meta", "value", "name = 'identity.node'", "\"identity.node\""},
        {"entries", "payload", "idx = 5", "entry 5 does not match"},
        {"entries", "payload", "idx = 10", "entry 10 does not match"},
        {"snapshots", "meta", "last_index = 4", "the snapshot at entry 4"},
        {"snapshot_bytes", "data", "first_byte = 0", "the snapshot at entry 4"},
        {"snapshot_bytes", "data", "first_byte > 262144", "the snapshot at entry 4"},
    };
    for (const auto& row : rows) {
        for (const std::size_t position : {0, 3, 9, 15}) {
            CAPTURE(row.table);
            CAPTURE(row.where);
            CAPTURE(position);
            Closed closed(false);
            CHECK(damage_found(closed.path) == "");
            closed.flip(row.table, row.column, row.where, position);
            const auto reason = damage_found(closed.path);
            CHECK(contains(reason, closed.path));
            CHECK(contains(reason, row.found));
            CHECK(contains(reason, "move its data folder away and keep it"));
        }
    }
}

TEST_CASE("only a single voter with all entries starts without its damaged snapshot") {
    const auto with_voter_alone = [](const Closed& closed, Index index) {
        const Payload alone(Membership::of({{1, true, ""}}).encode());
        SqliteRaftStorage(at(closed.path))
            .save(batch_of({2, 3}, {{index, 2, EntryKind::membership, alone}}));
    };
    const auto load = [](const Closed& closed) {
        return SqliteRaftStorage(at(closed.path)).load(1);
    };
    for (const char* damage :
         {"UPDATE snapshots SET crc = crc + 1", "UPDATE snapshots SET last_index = 5",
          "UPDATE snapshot_bytes SET crc = crc + 1", "DELETE FROM snapshot_bytes"}) {
        CAPTURE(damage);
        const Closed whole(false);
        whole.alter(damage);
        CHECK_THROWS_AS(load(whole), StorageDamaged);
        with_voter_alone(whole, 11);
        whole.flip("entries", "payload", "idx = 1", 0);
        CHECK_THROWS_AS(load(whole), StorageDamaged);
        whole.flip("entries", "payload", "idx = 1", 0);
        CHECK(damage_found(whole.path) != "");
        CHECK(load(whole).snapshot.last.index == 0);
        CHECK(load(whole).last_on_disk().index == 11);

        const Closed shortened(true);
        with_voter_alone(shortened, 103);
        shortened.alter(damage);
        CHECK_THROWS_AS(load(shortened), StorageDamaged);
    }
}

TEST_CASE("altered, missing and swapped records are reported") {
    struct Row {
        bool installed;
        const char* sql;
        const char* found;
    };
    const Row rows[] = {
        {false, "UPDATE entries SET term = 1 WHERE idx = 6", "entry 6 does not match"},
        {false, "UPDATE entries SET kind = 1 WHERE idx = 6", "entry 6 does not match"},
        {false, "UPDATE entries SET kind = 256 WHERE idx = 6", "entry 6 does not match"},
        {false, "UPDATE entries SET crc = crc + 1 WHERE idx = 10", "entry 10 does not match"},
        {false, "UPDATE entries SET payload = payload || 'x' WHERE idx = 6",
         "entry 6 does not match"},
        {false, "DELETE FROM entries WHERE idx = 5", "entry 5 is missing"},
        {false, "DELETE FROM entries WHERE idx = 7", "entry 7 is missing"},
        {false, "DELETE FROM entries WHERE idx = 4", "entry 4 is missing"},
        {false, "DELETE FROM entries WHERE idx >= 4", "entry 4 is missing"},
        {false, "DELETE FROM entries", "entry 4 is missing"},
        // Two entries with the same bytes and term are swapped.
        {false,
         "UPDATE entries SET idx = -1 WHERE idx = 6; UPDATE entries SET idx = 6 WHERE idx = 7;"
         "UPDATE entries SET idx = 7 WHERE idx = -1",
         "entry 6 does not match"},
        {false, "DELETE FROM snapshot_bytes WHERE first_byte = 262144", "are missing"},
        {false, "DELETE FROM snapshot_bytes", "are missing"},
        {false, "UPDATE snapshots SET last_index = 5", "the snapshot at entry 5"},
        {false, "DELETE FROM meta WHERE name = 'hard_state'", "\"hard_state\" is missing"},
        {false, "DELETE FROM meta WHERE name = 'log_start'", "\"log_start\" is missing"},
        {false, "DELETE FROM snapshots; DELETE FROM meta WHERE name = 'initial_membership'",
         "\"initial_membership\" is missing"},
        {false,
         "UPDATE meta SET value = (SELECT value FROM meta WHERE name = 'log_start'),"
         " crc = (SELECT crc FROM meta WHERE name = 'log_start') WHERE name = 'hard_state'",
         "\"hard_state\" is wrong"},
        {true, "DELETE FROM snapshots", "the snapshot at entry 100, after which the log begins"},
        {true, "DELETE FROM entries WHERE idx = 101", "entry 101 is missing"},
        {true, "UPDATE entries SET term = 3 WHERE idx = 101", "entry 101 does not match"},
        {true, "DELETE FROM snapshot_bytes WHERE first_byte = 0", "are missing"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.sql);
        Closed closed(row.installed);
        CHECK(damage_found(closed.path) == "");
        closed.alter(row.sql);
        const auto reason = damage_found(closed.path);
        CHECK(contains(reason, closed.path));
        CHECK(contains(reason, row.found));
        CHECK(contains(reason, "move its data folder away and keep it"));
    }
}

TEST_CASE("an altered or missing block of entries is reported") {
    const auto altered = [](const std::function<void(const Closed&)>& alter) -> std::string {
        const Closed closed(false);
        {
            SqliteRaftStorage storage(at(closed.path));
            REQUIRE(pack(storage, 10));
        }
        alter(closed);
        try {
            SqliteRaftStorage::read_entries(closed.path, 1, 10, [](const Entry&) {});
        } catch (const StorageDamaged& error) {
            return error.what();
        }
        return "";
    };
    CHECK(altered([](const Closed&) {}) == "");
    constexpr std::size_t unused_bit = 4;  // of a frame's header (RFC 8878, section 3.1.1.1.1)
    for (std::size_t position = 0; position < 60; ++position) {
        if (position == unused_bit) continue;
        CAPTURE(position);
        const auto reason = altered([&](const Closed& closed) {
            closed.flip("blocks", "entries", "last_idx = 10", position);
        });
        CHECK(contains(reason, "the block with the entries 1 to 10 does not match its checksum"));
    }
    for (const char* sql : {"UPDATE blocks SET crc = crc + 1", "UPDATE blocks SET term = term + 1",
                            "UPDATE blocks SET last_idx = 11", "UPDATE blocks SET first_idx = 2",
                            "DELETE FROM blocks"}) {
        CAPTURE(sql);
        CHECK(altered([&](const Closed& closed) { closed.alter(sql); }) != "");
    }
}

TEST_CASE("an outdated term and vote are reported") {
    Closed closed(false);
    Database database(closed.path);
    const auto old = database.query_text("SELECT hex(value) FROM meta WHERE name = 'hard_state'");
    const auto crc = database.query_text("SELECT crc FROM meta WHERE name = 'hard_state'");
    {
        SqliteRaftStorage storage(at(closed.path));
        storage.load();
        REQUIRE(storage.save(batch_of({3, 1}, {entry(11, 3, "x")})) == Result::durable);
    }
    database.execute("UPDATE meta SET value = x'" + old + "', crc = " + crc +
                     " WHERE name = 'hard_state'");
    CHECK(contains(damage_found(closed.path), "the stored term is older than the log"));
}

TEST_CASE("an unusable file is refused with its name, the reason and instructions") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("raft.db");
    const auto reason = [&]() -> std::string {
        try {
            SqliteRaftStorage storage(at(path));
        } catch (const std::exception& error) {
            return error.what();
        }
        return "";
    };
    SUBCASE("it is no database") {
        directory.write("raft.db", std::string(5'000, 'x'));
        CHECK(contains(reason(), "not a database"));
        CHECK(contains(reason(), "join again under a new id"));
    }
    SUBCASE("it is another database, which stays as it was") {
        {
            Database other(path);
            other.execute("CREATE TABLE theirs(x)");
        }
        CHECK(contains(reason(), "it belongs to another program"));
        Database other(path);
        CHECK(other.query_text("PRAGMA journal_mode") == "delete");
    }
    SUBCASE("it has another layout") {
        { const SqliteRaftStorage storage(at(path)); }
        {
            Database database(path);
            database.execute("PRAGMA user_version = 5");
        }
        CHECK(contains(reason(), "its schema has version 5"));
    }
    SUBCASE("it was copied from a running node without its write-ahead log") {
        const Node running;
        std::filesystem::copy_file(running.path, path);
        CHECK(contains(reason(), "raft.db-wal"));
        CHECK(contains(reason(), "join again under a new id"));
    }
    SUBCASE("another process has it") {
        const SqliteRaftStorage storage(at(path));
        CHECK(contains(reason(), "another process is using this data"));
    }
    CHECK(contains(reason(), path) != reason().empty());
}

// ---- failures ----------------------------------------------------------------------------------

TEST_CASE("on a full disk a batch changes nothing, and succeeds later") {
    const testing::TemporaryDirectory directory;
    testing::PowerLossVFS disk;
    const auto path = directory.file("raft.db");
    auto batch = batch_of({2, 1}, {entry(1, 2, std::string(100'000, 'x'))});
    batch.chunks.push_back({0, "staged"});
    const std::string data(500'000, 's');
    {
        SqliteRaftStorage storage(at(path));
        REQUIRE(storage.save(batch_of(HardState{1, 3})) == Result::durable);
        for (int i = 0; i < 3; ++i) {
            disk.set_full(true);
            CHECK(storage.save(batch) == Result::full);
            CHECK(!storage.reason().empty());
            CHECK_THROWS_AS(storage.set_identity("node", "1"), StorageError);
            const auto restored = storage.load();
            CHECK(restored.hard_state == HardState{1, 3});
            CHECK(restored.entries.empty());
        }
        disk.set_full(false);
        CHECK(storage.save(batch) == Result::durable);
        const auto own = meta_of({1, 2}, data);
        disk.set_full(true);
        CHECK(storage.save_snapshot(own, data) == Result::full);
        CHECK(storage.load().snapshot.last.index == 0);
        disk.set_full(false);
        CHECK(storage.save_snapshot(own, data) == Result::durable);
        disk.set_full(true);
        CHECK(storage.save(install_of(meta_of({9, 2}, "staged"))) == Result::full);
        CHECK(storage.load().snapshot == own);
        disk.set_full(false);
        CHECK(storage.save(install_of(meta_of({9, 2}, "staged"))) == Result::durable);
        disk.set_full(true);
        storage.drop_snapshots_before(9);
        CHECK((storage.read_snapshot(1, 0, 1'000'000) == data));
        disk.set_full(false);
        storage.drop_snapshots_before(9);
        CHECK(storage.read_snapshot(1, 0, 1'000'000) == "");
    }
    SqliteRaftStorage storage(at(path));
    const auto restored = storage.load();
    CHECK(restored.hard_state == HardState{2, 1});
    CHECK(restored.snapshot.last == LogPosition{9, 2});
}

TEST_CASE("without room for a merge, batches are still saved") {
    const testing::TemporaryDirectory directory;
    testing::PowerLossVFS disk;
    SqliteRaftStorage storage(at(directory.file("raft.db")));
    REQUIRE(storage.save(batch_of(HardState{1, 1})) == Result::durable);
    for (Index i = 1; i <= 12; ++i) {
        REQUIRE(storage.save(batch_of(std::vector{entry(i, 1, "x")})) == Result::durable);
    }
    disk.set_full(true);
    CHECK(storage.merge_when_due() == Result::durable);
    disk.set_full(false);
    CHECK(storage.save(batch_of(std::vector{entry(13, 1, "x")})) == Result::durable);
    CHECK(storage.load().entries.size() == 13);
}

TEST_CASE("after a failed fsync every later save fails, although the next fsync would succeed") {
    const testing::TemporaryDirectory directory;
    testing::PowerLossVFS disk;
    SqliteRaftStorage storage(at(directory.file("raft.db")));
    REQUIRE(storage.save(batch_of({1, 1}, {entry(1, 1, "one")})) == Result::durable);
    SUBCASE("of a batch") {
        disk.set_failing_sync(EIO);
        CHECK(storage.save(batch_of(std::vector{entry(2, 1, "two")})) == Result::failed);
    }
    SUBCASE("of a batch, for want of room: still not one to be tried again") {
        disk.set_failing_sync(ENOSPC);
        CHECK(storage.save(batch_of(std::vector{entry(2, 1, "two")})) == Result::failed);
    }
    SUBCASE("of a snapshot") {
        disk.set_failing_sync(EIO);
        CHECK(storage.save_snapshot(meta_of({1, 1}, "s"), "s") == Result::failed);
    }
    SUBCASE("of a snapshot that is dropped") {
        REQUIRE(storage.save_snapshot(meta_of({1, 1}, "s"), "s") == Result::durable);
        REQUIRE(storage.save(batch_of(std::vector{entry(2, 1, "two")})) == Result::durable);
        REQUIRE(storage.save_snapshot(meta_of({2, 1}, "t"), "t") == Result::durable);
        disk.set_failing_sync(EIO);
        storage.drop_snapshots_before(2);
    }
    SUBCASE("of the identity") {
        disk.set_failing_sync(EIO);
        CHECK_THROWS_AS(storage.set_identity("node", "1"), StorageError);
    }
    SUBCASE("of a merge, which SQLite would keep to itself") {
        for (Index i = 2; i <= 12; ++i) {
            REQUIRE(storage.save(batch_of(std::vector{entry(i, 1, "x")})) == Result::durable);
        }
        disk.set_failing_sync(EIO);
        CHECK(storage.merge_when_due() == Result::failed);
    }
    disk.set_failing_sync(0);
    for (int i = 0; i < 2; ++i) {
        CHECK(storage.save(batch_of(HardState{9, 1})) == Result::failed);
        CHECK(storage.save_snapshot(meta_of({1, 1}, "s"), "s") == Result::failed);
        CHECK(storage.merge_when_due() == Result::failed);
        CHECK(!storage.reason().empty());
    }
    CHECK(storage.load().hard_state == HardState{1, 1});
}

// ---- the write-ahead log -----------------------------------------------------------------------

TEST_CASE("the write-ahead log has its full length from the start, and keeps it") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("raft.db");
    auto options = at(path);
    options.synchronous = "OFF";  // faster
    options.wal_pages = 100;
    options.overdue_wal_pages = 200;
    Index last = 0;
    for (int i = 0; i < 2; ++i) {
        SqliteRaftStorage storage(options);
        storage.load();
        const auto length = std::filesystem::file_size(path + "-wal");
        CHECK(length > 200 * 4'096);
        CHECK(std::filesystem::file_size(path) < 200'000);
        for (int j = 0; j < 1'000; ++j) {
            REQUIRE(storage.save(batch_of({1, 1}, {entry(++last, 1, "x")})) == Result::durable);
            if (i == 0) storage.merge_when_due();
        }
        CHECK(std::filesystem::file_size(path + "-wal") <= length + 5 * 4'120);
    }
}

TEST_CASE("a long write-ahead log is truncated") {
    Node node;
    node.fill(1);
    std::mt19937_64 random(1);
    ByteWriter data;  // that cannot be compressed
    while (data.bytes().size() < 2 * gavel::limits::raft_wal_bytes) data.u64(random());
    node.snapshot({1, 2}, data.bytes());
    CHECK(std::filesystem::file_size(node.path + "-wal") > 2 * gavel::limits::raft_wal_bytes);
    CHECK(node->merge_when_due() == Result::durable);
    node.save(batch_of(std::vector{entry(2, 2, "x")}));
    CHECK(std::filesystem::file_size(node.path + "-wal") == gavel::limits::raft_wal_bytes);
}

TEST_CASE("opening the database merges the write-ahead log of a killed process") {
    Node node;
    node.fill(5);
    // The files as after the end of the process now.
    const testing::TemporaryDirectory copy;
    std::filesystem::copy_file(node.path, copy.file("raft.db"));
    std::filesystem::copy_file(node.path + "-wal", copy.file("raft.db-wal"));
    const SqliteRaftStorage storage(at(copy.file("raft.db")));
    Database alone(copy.file("raft.db"), Database::Mode::file_alone);
    CHECK(alone.query_text("SELECT count(*) FROM entries") == "5");
}

TEST_CASE("a long read delays merges, and prevents the opening of the database") {
    Node node;
    node.fill(5);
    {
        Database reader(node.path, Database::Mode::read_only);
        reader.execute("BEGIN");
        CHECK(reader.query_text("SELECT count(*) FROM entries") == "5");
        for (Index i = 6; i <= 60; ++i) {
            node.save(batch_of(std::vector{entry(i, 2, "x")}));
            CHECK(node->merge_when_due() == Result::durable);
        }
        CHECK(reader.query_text("SELECT count(*) FROM entries") == "5");
        node.storage.reset();
        CHECK_THROWS_AS(SqliteRaftStorage{at(node.path)}, StorageError);
    }
    CHECK(node.restart().entries.size() == 60);
}

// ---- identity ----------------------------------------------------------------------------------

TEST_CASE("identity texts are stored by key") {
    Node node;
    CHECK(node->identity("disk") == "");
    node->set_identity("disk", "a1b2");
    node->set_identity("node", "4");
    node->set_identity("node", "5");
    node->set_identity("hard_state", "nobody's business");
    CHECK(node.restart().hard_state == HardState{});
    CHECK(node->identity("disk") == "a1b2");
    CHECK(node->identity("node") == "5");
}

// ---- reading beside it -------------------------------------------------------------------------

TEST_CASE("entries can be read while the storage is open, and after it") {
    Node node;
    node.fill(2'500);  // more than a page
    CHECK(node.read(1, 2'500).size() == 2'500);
    const auto some = node.read(990, 1'010);
    REQUIRE(some.size() == 21);
    CHECK(some.front() == entry(990, 2, "payload 990"));
    CHECK(some.back() == entry(1'010, 2, "payload 1010"));
    CHECK(node.read(5, 4).empty());
    CHECK_THROWS_AS(node.read(2'499, 2'501), StorageDamaged);
    CHECK_THROWS_AS(node.read(0, 5), EntriesGone);
    CHECK(node.stored() == Indexes{1, 2'500});

    node.storage.reset();
    CHECK(node.read(1, 2'500).size() == 2'500);
    CHECK(node.stored() == Indexes{1, 2'500});
}

TEST_CASE("entries can be read while the storage writes others") {
    Node node;
    node.fill(1'500);
    CHECK(node.read(1, 1'500).size() == 1'500);
    Index read = 0;
    const auto save_in_the_middle = [&](const Entry& entry_read) {
        read = entry_read.index;
        if (read != 10) return;
        node.save(batch_of({entry(1'501, 2, "while a reader is there")}));
    };
    SqliteRaftStorage::read_entries(node.path, 1, 1'500, save_in_the_middle);
    CHECK(read == 1'500);
    CHECK(node.read(1'501, 1'501).front() == entry(1'501, 2, "while a reader is there"));

    node.storage.reset();
    CHECK(node.read(1, 1'501).size() == 1'501);
    CHECK(node.restart().entries.size() == 1'501);
}

TEST_CASE("a reader reports damage in entries that the node no longer loads") {
    Closed closed(false);
    closed.flip("entries", "payload", "idx = 1", 0);
    CHECK(damage_found(closed.path) == "");
    const auto ignore = [](const Entry&) {};
    CHECK_THROWS_AS(SqliteRaftStorage::read_entries(closed.path, 1, 10, ignore), StorageDamaged);
}

TEST_CASE("reading entries fails with EntriesGone after a snapshot has replaced them") {
    Node node;
    node.fill(2'500);
    Index read = 0;
    const auto install_in_the_middle = [&](const Entry& entry_read) {
        read = entry_read.index;
        if (read != 10) return;
        auto batch = install_of(meta_of({3'000, 2}, "data"));
        batch.chunks.push_back({0, "data"});
        node.save(batch);
    };
    CHECK_THROWS_AS(SqliteRaftStorage::read_entries(node.path, 1, 2'500, install_in_the_middle),
                    EntriesGone);
    CHECK(read == 1'000);  // the first page was complete
    CHECK_THROWS_AS(node.read(1, 5), EntriesGone);
    CHECK(node.stored() == Indexes{3'001, 3'000});
}

TEST_CASE("the newest snapshot can be read while the storage is open, and is checked") {
    Node node;
    CHECK(!SqliteRaftStorage::read_newest_snapshot(node.path));
    node.fill(10);
    const std::string data(600'000, 's');
    node.snapshot({3, 2}, "old");
    const auto meta = node.snapshot({5, 2}, data);
    const auto read = SqliteRaftStorage::read_newest_snapshot(node.path);
    REQUIRE(read);
    CHECK(read->first == meta);
    CHECK((read->second == data));

    Closed closed(false);
    closed.flip("snapshot_bytes", "data", "first_byte = 0", 0);
    CHECK_THROWS_AS(SqliteRaftStorage::read_newest_snapshot(closed.path), StorageDamaged);
}

TEST_CASE("a reader refuses other databases") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("other.db");
    const auto ignore = [](const Entry&) {};
    CHECK_THROWS_AS(SqliteRaftStorage::read_entries(path, 1, 1, ignore), StorageError);
    {
        Database other(path);
        other.execute("CREATE TABLE theirs(x)");
    }
    CHECK_THROWS_AS(SqliteRaftStorage::read_entries(path, 1, 1, ignore), StorageDamaged);
}

}  // namespace
}  // namespace gavel::raft
