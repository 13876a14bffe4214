#include "consensus/raft/driver/snapshot_writer.h"

#include <doctest/doctest.h>

#include <memory>
#include <random>
#include <string>

#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "tests/support/temporary_directory.h"

namespace gavel::raft {
namespace {

constexpr std::size_t row_size = gavel::limits::raft_snapshot_row_bytes;

// A storage with ten entries, and its writer.
struct Writing {
    gavel::testing::TemporaryDirectory directory;
    std::string path = directory.file("raft.db");
    std::unique_ptr<SqliteRaftStorage> storage;
    SnapshotWriter writer;
    std::mt19937_64 random{1};

    Writing() {
        restart();
        PersistBatch batch;
        batch.hard_state = HardState{1, 1};
        for (Index i = 1; i <= 10; ++i) batch.entries.push_back({i, 1, EntryKind::no_op, {}});
        REQUIRE(storage->save(batch) == RaftStorage::Result::durable);
    }
    // Returns the bytes of the newest snapshot.
    std::string restart() {
        storage.reset();
        storage = std::make_unique<SqliteRaftStorage>(
            SqliteRaftStorage::Options{.path = path, .initial = Membership::of_voters({1})});
        writer = {};
        std::string state;
        storage->load(no_node, &state);
        return state;
    }
    Payload piece(std::size_t bytes) {
        std::string text(bytes, ' ');
        for (char& c : text) c = static_cast<char>(random());
        return Payload(std::move(text));
    }
    void begin(Index index, const Pieces& pieces) {
        writer.begin({.last = {index, 1}, .membership = Membership::of_voters({1})}, pieces);
    }
    void step() {
        writer.pack();
        REQUIRE(writer.store(*storage) == RaftStorage::Result::durable);
    }
    // Returns the number of steps.
    int store(Index index, const Pieces& pieces) {
        int steps = 0;
        for (begin(index, pieces); !writer.is_stored(); ++steps) step();
        writer.end(true);
        return steps;
    }
    void drop_before(Index index) {
        storage->drop_snapshots_before(index);
        for (auto unused = storage->unused_snapshot_rows(); !unused.empty();) {
            REQUIRE(storage->drop_snapshot_rows(unused) == RaftStorage::Result::durable);
        }
    }
    std::string rows() const {
        return Database(path).query_text("SELECT count(*) FROM snapshot_rows");
    }
};

TEST_CASE("a snapshot writes only the pieces that the one before did not have") {
    Writing w;
    const Payload lasting = w.piece(4 * row_size + 1);
    const Pieces first{w.piece(100), lasting, w.piece(100)};
    CHECK(w.store(3, first) == 5);
    CHECK(w.rows() == "7");
    const Pieces second{w.piece(50), {}, w.piece(50), lasting};
    CHECK(w.store(6, second) == 1);
    CHECK(w.rows() == "9");

    // A follower may still be receiving the first one.
    w.drop_before(3);
    const bool has_part =
        w.storage->read_snapshot(3, 90, row_size) == joined(first).substr(90, row_size);
    CHECK(has_part);
    w.drop_before(6);
    CHECK(w.rows() == "7");
    CHECK(w.store(9, {lasting}) == 1);
    w.drop_before(9);
    CHECK(w.rows() == "5");
    const bool is_whole = w.restart() == lasting.view();
    CHECK(is_whole);
}

TEST_CASE("a snapshot that a crash interrupts leaves the one before, and the next frees its rows") {
    Writing w;
    const Pieces first{w.piece(100), w.piece(100)};
    w.store(3, first);
    w.begin(6, {first[0], w.piece(3 * row_size)});
    w.step();
    CHECK(w.restart() == joined(first));
    CHECK(w.rows() == "3");
    w.store(9, {first[0]});
    w.drop_before(9);
    CHECK(w.rows() == "1");
    CHECK(SqliteRaftStorage::read_newest_snapshot(w.path)->second == first[0].view());
}

TEST_CASE("a snapshot relies on no row of one that was not kept") {
    Writing w;
    const Pieces pieces{w.piece(100)};
    w.store(6, {w.piece(100)});
    w.begin(3, pieces);  // the storage ignores it
    w.step();
    w.writer.end(false);
    w.drop_before(6);
    w.store(9, pieces);
    CHECK(w.restart() == joined(pieces));
}

TEST_CASE("an altered, missing or exchanged row of a snapshot is damage") {
    for (const char* change :
         {"UPDATE snapshot_rows SET data = substr(data, 1, 50) || 'x' || substr(data, 52)",
          "DELETE FROM snapshot_rows WHERE id = 2",
          "UPDATE snapshot_rows SET data = (SELECT data FROM snapshot_rows WHERE id = 1)",
          "UPDATE snapshot_lists SET list = x'0264'", "DELETE FROM snapshot_lists"}) {
        CAPTURE(change);
        Writing w;
        w.store(3, {w.piece(100), w.piece(100)});
        w.storage.reset();
        Database(w.path).execute(change);
        CHECK_THROWS_AS(w.restart(), StorageDamaged);
    }
}

}  // namespace
}  // namespace gavel::raft
