#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "common/http/client/forwarding.h"
#include "services/auction/book/keys/key_table.h"
#include "services/auction/house/archive.h"
#include "tests/auction/commands.h"
#include "tests/auction/service.h"

// Idempotency keys that have left the book for the disk.
namespace gavel::auction {
namespace {

// A book whose keys leave it in pairs.
struct BookWithBatches : TimedBook {
    BookWithBatches() { apply(set(SettingsTable::key_batch_setting, "2")); }

    // A refused command, which only uses up a key.
    Applied use(const std::string& key) { return apply(with_key(close(7), key)); }
};

TEST_CASE(
    "a key that has left the book has no second effect, and its batch has the first outcome") {
    BookWithBatches b;
    const Command first = with_key(if_unchanged(bid(b.make("Lamp", 50), "ann", 60), 2), "k");
    const Outcome taken = b.apply(first).outcome;
    const std::vector<LeftAuction> left = b.use("other").left;
    REQUIRE(left.size() == 1);
    CHECK(left[0].id == LeftAuction::id_of_keys(0));

    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.book.batches_to_search(first) == std::vector<std::uint64_t>{0});
    const Applied again = b.apply(first);
    CHECK(again.outcome.code == OutcomeCode::key_on_disk);
    CHECK(again.events.empty());

    IdempotencyKey key = *first.idempotency;
    CHECK(KeyTable::find_in(left[0].state, key, b.now_us) == taken);
    CHECK_FALSE(KeyTable::find_in(left[0].state, key, b.now_us + limits::idempotency_keep_us));
    key.fingerprint += 1;
    CHECK(KeyTable::find_in(left[0].state, key, b.now_us)->code == OutcomeCode::key_reused);
    key.key = "unknown";
    CHECK_FALSE(KeyTable::find_in(left[0].state, key, b.now_us));
}

TEST_CASE("a search counts only for the batches that had left the book before it") {
    BookWithBatches b;
    for (const char* key : {"a", "b", "c", "d"}) b.use(key);
    Command late = with_key(create("Lamp", 50), "c");
    late.searched_batches = 1;
    CHECK(decode(encode(late)) == late);
    CHECK(b.apply(late).outcome.code == OutcomeCode::key_on_disk);
    late.searched_batches = 2;
    CHECK(b.apply(late).outcome.code == OutcomeCode::accepted);
}

TEST_CASE("a key from before format 19 keeps its outcome after the upgrade") {
    BookWithBatches b;
    const Command first = with_key(create("Lamp", 50), "k");
    const Outcome taken = b.apply(under(Command::rules_with_short_journals, first)).outcome;
    for (const char* key : {"a", "b", "c"}) b.use(key);
    CHECK(b.apply(first).outcome == taken);
}

TEST_CASE("with too many batches of a day new keys are refused, until the oldest is forgotten") {
    TimedBook b;
    b.apply(set(SettingsTable::key_batch_setting, "1"));
    for (std::size_t i = 0; i < limits::max_key_batches; ++i) {
        b.now_us += 1;
        b.apply(with_key(close(7), std::to_string(i)));
    }
    const Command command = with_key(create("Lamp", 50), "new");
    CHECK(b.apply(command).outcome.code == OutcomeCode::keys_full);
    CHECK(b.apply(with_key(close(7), "0")).outcome.code == OutcomeCode::key_on_disk);
    b.now_us = start_us + 1 + limits::idempotency_keep_us;
    CHECK(b.apply(command).outcome.code == OutcomeCode::accepted);
    CHECK(b.book.batches_to_search(with_key(close(7), "0")).empty());
    CHECK(b.book.batches_to_search(with_key(close(7), "1")) == std::vector<std::uint64_t>{1});
}

TEST_CASE("the index finds exactly the batches of a mark, also after their numbers have wrapped") {
    std::mt19937_64 random(1);
    for (const std::int64_t kept : {std::int64_t{50}, std::int64_t{limits::max_key_batches}}) {
        CAPTURE(kept);
        KeyIndex index;
        std::map<KeyHash, std::vector<std::uint64_t>> reference;
        // Few buckets, few tags, and marks that differ only beyond their slot.
        const auto some_hash = [&] {
            return KeyHash{0, random() % 8 | random() % 64 << 16 | random() % 4 << 36};
        };
        for (std::int64_t time_us = 1; time_us < 20'000; ++time_us) {
            index.evict(time_us - kept);
            const KeyHash added = some_hash();
            reference[added].push_back(index.end());
            index.add({added}, time_us);
            const KeyHash wanted = some_hash();
            auto& expected = reference[wanted];
            std::erase_if(expected, [&](std::uint64_t batch) { return batch < index.first(); });
            REQUIRE(index.batches_with(wanted, 0) == expected);
        }
    }
}

TEST_CASE("a new batch removes the forgotten ones from the archive, and nothing else") {
    BookWithBatches b;
    Database database(":memory:");
    Archive archive(database);
    archive.add({{LeftAuction::id_of_heads(3), 1, "heads"}});
    const auto store_batch = [&](const std::string& name) {
        b.use(name + "1");
        archive.add(b.use(name + "2").left);
        b.now_us += limits::idempotency_keep_us * 2 / 3;
    };
    for (const char* name : {"a", "b", "c"}) store_batch(name);
    CHECK(archive.read(LeftAuction::id_of_keys(0)).empty());
    CHECK(archive.read(LeftAuction::id_of_keys(1)).size() == 1);
    CHECK(archive.read(LeftAuction::id_of_keys(2)).size() == 1);
    CHECK(archive.read(LeftAuction::id_of_heads(3)).size() == 1);
    CHECK_FALSE(archive.check(INT64_MIN, 10));
}

// ---- Through the API ----

struct ServiceWithBatches : Service {
    ServiceWithBatches() { apply(SetSetting{SettingsTable::key_batch_setting, "1"}); }

    std::string lot = make();
    const Headers key = {{"Idempotency-Key", "k"}};
};

TEST_CASE("a repeated request gets its first response from the disk, whatever has changed since") {
    ServiceWithBatches s;
    const Answer first = s.post(s.lot + "/bid", bid_of("ann", "60"), s.key);
    s.post(s.lot + "/bid", bid_of("bob", "70"));
    s.post(s.lot + "/close");
    const std::uint64_t index = s.last_index();
    const Answer again = s.post(s.lot + "/bid", bid_of("ann", "60"), s.key);
    CHECK(again->status() == 200);
    CHECK(again->body() == first->body());
    CHECK(again->response.headers.find("Gavel-Receipt") ==
          first->response.headers.find("Gavel-Receipt"));
    CHECK(again->response.headers.find(replayed_header) == "true");
    CHECK(s.post(s.lot + "/bid", bid_of("ann", "61"), s.key)->status() == 422);
    CHECK(s.last_index() == index);
}

TEST_CASE("a repeat whose first copy leaves the book while both are on their way has no effect") {
    ServiceWithBatches s;
    const std::string body = R"({"name":"Desk","starting_bid":5})";
    const Answer first = s.start("POST", "/auctions", body, s.key);
    const Answer again = s.post("/auctions", body, s.key);
    CHECK(first->status() == 201);
    CHECK(again->body() == first->body());
    CHECK(again->response.headers.find(replayed_header) == "true");
    CHECK(s.service.house().live().book().auctions().size() == 2);
}

TEST_CASE("a key on disk is new after a day, though its batch has younger ones") {
    Service s;
    s.apply(SetSetting{SettingsTable::key_batch_setting, "2"});
    const std::string lot = s.make();
    const Headers key = {{"Idempotency-Key", "k"}};
    CHECK(s.post(lot + "/bid", bid_of("ann", "60"), key)->status() == 200);
    const auto pass_hours = [&s](std::int64_t hours) { s.scheduler.advance_ms(hours * 3'600'000); };
    pass_hours(23);
    s.post(lot + "/bid", bid_of("bob", "70"), key);
    pass_hours(2);
    s.post(lot + "/bid", bid_of("cid", "80"));
    CHECK(s.post(lot + "/bid", bid_of("ann", "90"), key)->status() == 200);
    CHECK(s.service.house().live().book().auctions().front()->highest_bidder() == "ann");
}

}  // namespace
}  // namespace gavel::auction
