#include "services/auction/house/event_feed.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/storage/compression.h"
#include "common/storage/files.h"
#include "common/storage/migrations.h"
#include "services/auction/house/event_store.h"
#include "services/contract/limits.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/temporary_directory.h"

namespace gavel::auction {
namespace {

// Adds an entry whose events are named after it: "7a", "7b".
void add_entry(EventBatch& batch, std::uint64_t index, std::uint32_t count = 1) {
    for (std::uint32_t i = 0; i < count; ++i) {
        batch.next_event(index) +=
            '"' + std::to_string(index) + static_cast<char>('a' + i % 26) + '"';
    }
}

// Each of these entries with one event.
EventBatches entries(const std::vector<std::uint64_t>& indexes) {
    auto batch = std::make_shared<EventBatch>();
    for (const auto index : indexes) add_entry(*batch, index);
    return {batch};
}

// A copy of an EventFeed::Page.
struct Page {
    std::uint64_t index = 0;
    std::string events_json;
    bool unavailable = false;
};
using Answer = std::shared_ptr<std::optional<Page>>;

std::string events_of(const EventFeed::Page& page) {
    std::string events;
    page.append_events(events);
    return events;
}

Answer read(EventFeed& feed, std::uint64_t after, std::int64_t wait_ms = 0,
            std::size_t max_events = 100) {
    auto answer = std::make_shared<std::optional<Page>>();
    feed.read(after, max_events, wait_ms, [answer](const EventFeed::Page& page) {
        answer->emplace(Page{page.index, events_of(page), page.unavailable});
    });
    return answer;
}

// A feed without a store.
struct MemoryFeed {
    testing::ManualScheduler scheduler;
    EventFeed feed{scheduler, nullptr, nullptr, 0};

    void publish(std::uint64_t index, std::uint32_t count = 1) {
        add_entry(feed.next_batch(), index, count);
        feed.publish(index);
    }
};

TEST_CASE("a reader gets the events after its index, in order") {
    MemoryFeed f;
    f.publish(1);
    f.publish(2, 2);
    f.publish(3, 0);  // an entry without events still moves the index
    auto page = *read(f.feed, 0);
    CHECK(page->events_json == R"("1a","2a","2b")");
    CHECK(page->index == 3);
    page = *read(f.feed, 1);
    CHECK(page->events_json == R"("2a","2b")");
    page = *read(f.feed, 2);
    CHECK(page->events_json.empty());
    CHECK(page->index == 3);
}

TEST_CASE("a page may begin and end within entries that were published together") {
    MemoryFeed f;
    for (std::uint64_t i = 1; i <= 4; ++i) add_entry(f.feed.next_batch(), i);
    f.feed.publish(4);
    f.publish(5);
    CHECK((*read(f.feed, 0))->events_json == R"("1a","2a","3a","4a","5a")");
    const auto page = *read(f.feed, 1, 0, 2);
    CHECK(page->events_json == R"("2a","3a")");
    CHECK(page->index == 3);
    CHECK((*read(f.feed, 3))->events_json == R"("4a","5a")");
}

TEST_CASE("a page ends after so many events, but never within an entry") {
    MemoryFeed f;
    for (std::uint64_t i = 1; i <= 5; ++i) f.publish(i, 3);
    auto page = *read(f.feed, 0, 0, 4);
    CHECK(page->events_json == R"("1a","1b","1c","2a","2b","2c")");
    CHECK(page->index == 2);
    page = *read(f.feed, 2, 0, 1);
    CHECK(page->events_json == R"("3a","3b","3c")");
    CHECK(page->index == 3);
}

TEST_CASE("an entry that is not urgent reaches waiting readers with the next one, or soon") {
    MemoryFeed f;
    auto answer = read(f.feed, 0, 5'000);
    f.feed.publish(1, EventFeed::Wake::with_next_entry);
    CHECK_FALSE(answer->has_value());
    f.publish(2);
    CHECK(answer->value().index == 2);
    answer = read(f.feed, 2, 5'000);
    f.feed.publish(3, EventFeed::Wake::with_next_entry);
    f.scheduler.advance_ms(10);
    CHECK(answer->value().index == 3);
}

TEST_CASE("readers see added events only after publish()") {
    MemoryFeed f;
    add_entry(f.feed.next_batch(), 1);
    CHECK((*read(f.feed, 0))->events_json.empty());
    CHECK((*read(f.feed, 0))->index == 0);
    f.feed.publish(1);
    CHECK((*read(f.feed, 0))->events_json == R"("1a")");
}

TEST_CASE("a reader that has all events waits for the next one, until its timeout") {
    MemoryFeed f;
    f.publish(1);
    const auto first = read(f.feed, 1, 500);
    const auto second = read(f.feed, 1, 900);
    CHECK_FALSE(*first);
    f.scheduler.advance_ms(499);
    CHECK_FALSE(*first);
    f.scheduler.advance_ms(1);
    REQUIRE(*first);
    CHECK((*first)->events_json.empty());
    CHECK((*first)->index == 1);
    f.publish(2);
    REQUIRE(*second);
    CHECK((*second)->events_json == R"("2a")");
    f.scheduler.advance_ms(10'000);
}

TEST_CASE("waiting readers get a long entry after a pause") {
    MemoryFeed memory;
    const Answer answer = read(memory.feed, 0, 1'000);
    memory.publish(1, limits::long_entry_events + 1);
    CHECK_FALSE(answer->has_value());
    memory.scheduler.advance_ms(limits::long_entry_pause_us / 1'000);
    CHECK(answer->value().index == 1);
}

TEST_CASE("a reader may read again from its callback, and then waits for the next event") {
    MemoryFeed f;
    std::vector<std::string> pages;
    std::function<void(std::uint64_t)> follow = [&](std::uint64_t after) {
        f.feed.read(after, 10, 1'000, [&](const EventFeed::Page& page) {
            pages.push_back(events_of(page));
            if (pages.size() < 4) follow(page.index);
        });
    };
    follow(0);
    for (std::uint64_t i = 1; i <= 4; ++i) f.publish(i);
    CHECK(pages == std::vector<std::string>{R"("1a")", R"("2a")", R"("3a")", R"("4a")"});
}

TEST_CASE("a reader that is ahead of the feed waits, and its index never decreases") {
    MemoryFeed f;
    f.publish(1);
    const auto at_once = read(f.feed, 3);
    REQUIRE(*at_once);
    CHECK((*at_once)->index == 3);
    CHECK((*at_once)->events_json.empty());

    const auto late = read(f.feed, 5, 1'000);
    f.publish(2);
    const auto waiting = read(f.feed, 3, 2'000);
    f.publish(3);
    CHECK_FALSE(*waiting);
    f.scheduler.advance_ms(1'000);
    REQUIRE(*late);
    CHECK((*late)->index == 5);
    CHECK((*late)->events_json.empty());
    CHECK_FALSE(*waiting);
    f.publish(4);
    REQUIRE(*waiting);
    CHECK((*waiting)->index == 4);
    CHECK((*waiting)->events_json == R"("4a")");

    const auto released = read(f.feed, 9, 1'000);
    f.feed.release_waiters();
    REQUIRE(*released);
    CHECK((*released)->index == 9);
}

TEST_CASE("waiting readers can be released, and their number is limited") {
    MemoryFeed f;
    std::vector<Answer> waiting;
    for (std::size_t i = 0; i < limits::max_feed_waiters; ++i) {
        waiting.push_back(read(f.feed, 0, 1'000));
    }
    CHECK((*read(f.feed, 0, 1'000))->unavailable);
    f.feed.release_waiters();
    for (const auto& answer : waiting) {
        REQUIRE(*answer);
        CHECK_FALSE((*answer)->unavailable);
    }
}

TEST_CASE("many readers get the events of a short time together, which depends on their number") {
    for (const std::size_t readers : {limits::feed_readers_at_once, std::size_t{50}}) {
        CAPTURE(readers);
        MemoryFeed f;
        std::vector<std::string> pages(readers);
        std::vector<std::function<void(std::uint64_t)>> follow(readers);
        for (std::size_t i = 0; i < readers; ++i) {
            follow[i] = [&f, &pages, &follow, i](std::uint64_t after) {
                f.feed.read(after, 10, 1'000, [&, i](const EventFeed::Page& page) {
                    pages[i] += events_of(page) + ';';
                    if (page.index < 4) follow[i](page.index);
                });
            };
            follow[i](0);
        }
        for (std::uint64_t i = 1; i <= 3; ++i) f.publish(i);
        const bool are_many = readers > limits::feed_readers_at_once;
        const std::string first = are_many ? R"("1a";)" : R"("1a";"2a";"3a";)";
        CHECK(pages == std::vector<std::string>(readers, first));
        f.scheduler.advance_ms(4);
        CHECK(pages == std::vector<std::string>(readers, first));
        f.scheduler.advance_ms(1);
        const std::string rest = are_many ? R"("2a","3a";)" : "";
        CHECK(pages == std::vector<std::string>(readers, first + rest));
        f.scheduler.advance_ms(5);
        f.publish(4);
        CHECK(pages == std::vector<std::string>(readers, first + rest + R"("4a";)"));
    }
}

// A feed with a store on disk. Disk tasks run in work().
struct StoredFeed {
    testing::TemporaryDirectory directory;
    testing::ManualScheduler scheduler;
    testing::ManualExecutor executor;
    std::string path = directory.file("auction.db.events");
    EventStore store{path, "L"};
    std::unique_ptr<EventFeed> feed = std::make_unique<EventFeed>(scheduler, &store, &executor, 0);

    void publish(std::uint64_t index, std::uint32_t count = 1) {
        add_entry(feed->next_batch(), index, count);
        feed->publish(index);
    }
    void work() {
        // Twice: entries that arrive during a write are in the next batch.
        for (int round = 0; round < 2; ++round) {
            while (executor.queued() > 0) {
                executor.run_next();
                scheduler.run_ready();
            }
            scheduler.advance_ms(limits::feed_store_delay_ms);
        }
        while (executor.queued() > 0) {
            executor.run_next();
            scheduler.run_ready();
        }
    }
};

constexpr std::uint32_t large_entry = 1'000;

TEST_CASE("only stored entries leave the window, and readers get them from the store") {
    StoredFeed f;
    const std::uint64_t entries = limits::feed_window_events / large_entry + 10;
    for (std::uint64_t i = 1; i <= entries; ++i) f.publish(i, large_entry);
    // Nothing is stored yet, so all events are in memory.
    const auto from_memory = *read(*f.feed, 0, 0, 1);
    REQUIRE(from_memory);
    CHECK(from_memory->index == 1);
    f.work();
    CHECK(f.store.reached_index() == entries);
    const auto from_store = read(*f.feed, 0, 0, 1);
    CHECK_FALSE(*from_store);  // it waits for a disk task
    f.work();
    REQUIRE(*from_store);
    CHECK((*from_store)->events_json == from_memory->events_json);
    CHECK((*from_store)->index == 1);
    // All pages together have each event once, from memory or from the store.
    std::uint64_t after = 0;
    std::uint64_t expected = 1;
    while (after < entries) {
        const auto page = read(*f.feed, after, 0, 2 * large_entry);
        f.work();
        REQUIRE(*page);
        REQUIRE((*page)->index > after);
        for (; expected <= (*page)->index; ++expected) {
            CHECK((*page)->events_json.find('"' + std::to_string(expected) + "a\"") !=
                  std::string::npos);
        }
        after = (*page)->index;
    }
}

TEST_CASE("a feed that starts behind a store gives all of it") {
    const testing::TemporaryDirectory directory;
    testing::ManualScheduler scheduler;
    testing::ManualExecutor executor;
    EventStore store(directory.file("events"), "L");
    store.append(entries({1, 2, 2, 5}), 6);
    EventFeed feed(scheduler, &store, &executor, 6);
    const auto page = read(feed, 0);
    executor.run_all();
    scheduler.run_ready();
    CHECK((*page)->events_json == R"("1a","2a","2a","5a")");
    CHECK((*page)->index == 6);
    add_entry(feed.next_batch(), 7);
    feed.publish(7);
    CHECK((*read(feed, 6))->events_json == R"("7a")");
}

TEST_CASE("auctions that have left the book are in memory until they are stored, the newest last") {
    StoredFeed f;
    for (std::uint64_t i = 1; i <= 2; ++i) {  // the same one twice
        f.feed->next_batch().add({i, {{LeftAuction::id_of_heads(7), i, "state"}}});
        f.feed->publish(i);
    }
    const auto unstored = f.feed->unstored_archive();
    REQUIRE(unstored.size() == 2);
    CHECK(unstored.back().left_at == 2);
    f.scheduler.advance_ms(limits::feed_store_delay_ms);
    f.work();
    CHECK(f.feed->unstored_archive().empty());
}

TEST_CASE("readers get all events around an entry that only changed the archive") {
    StoredFeed f;
    f.publish(1);
    f.feed->next_batch().add({2, {}, 7});
    f.feed->publish(2);
    f.publish(3);
    for (const bool is_stored : {false, true}) {
        CAPTURE(is_stored);
        CHECK(f.store.reached_index() == (is_stored ? 3 : 0));
        CHECK((*read(*f.feed, 0))->events_json == R"("1a","3a")");
        CHECK((*read(*f.feed, 1))->events_json == R"("3a")");
        f.scheduler.advance_ms(limits::feed_store_delay_ms);
        f.work();
    }
}

TEST_CASE("entries of a short time are stored in one batch") {
    StoredFeed f;
    f.publish(1);
    f.publish(2);
    f.publish(3, 0);
    CHECK(f.executor.queued() == 0);
    f.scheduler.advance_ms(limits::feed_store_delay_ms);
    CHECK(f.executor.queued() == 1);
    f.work();
    CHECK(f.store.reached_index() == 3);
    CHECK(f.store.read(0, 9, 99).events_json == R"("1a","2a")");
}

TEST_CASE("a full window does not cause a separate write for each entry") {
    StoredFeed f;
    const std::uint64_t entries = limits::feed_window_events / large_entry + 10;
    for (std::uint64_t i = 1; i <= entries; ++i) f.publish(i, large_entry);
    f.work();
    REQUIRE(f.store.reached_index() == entries);
    f.publish(entries + 1);
    CHECK(f.executor.queued() == 0);
    f.scheduler.advance_ms(limits::feed_store_delay_ms);
    CHECK(f.executor.queued() == 1);
}

TEST_CASE("while the store fails the window keeps everything, and it is stored afterwards") {
    StoredFeed f;
    Database other(f.path);
    other.execute("ALTER TABLE blocks RENAME TO hidden");  // appending fails
    const std::uint64_t entries = limits::feed_window_events / large_entry + 10;
    for (std::uint64_t i = 1; i <= entries; ++i) {
        f.publish(i, large_entry);
        f.work();
    }
    CHECK(f.store.reached_index() == 0);
    CHECK((*read(*f.feed, 0, 0, 1))->index == 1);  // from memory, at once
    other.execute("ALTER TABLE hidden RENAME TO blocks");
    f.scheduler.advance_ms(1'000);
    f.work();
    CHECK(f.store.reached_index() == entries);
    const auto stored = f.store.read(0, entries, entries * large_entry).events_json;
    CHECK(std::count(stored.begin(), stored.end(), ',') + 1 ==
          static_cast<std::ptrdiff_t>(entries * large_entry));
}

// Publishes large events until the feed has no room; returns their number.
std::uint64_t fill(EventFeed& feed) {
    std::uint64_t index = 0;
    while (feed.has_room()) {
        REQUIRE(index < 100);
        feed.next_batch().next_event(++index) += '"' + std::string(1024 * 1024, 'x') + '"';
        feed.publish(index);
    }
    return index;
}

TEST_CASE("a feed whose store is behind takes no more than its limit") {
    StoredFeed f;
    const std::uint64_t index = fill(*f.feed);
    CHECK(index * 1024 * 1024 >= limits::max_unstored_bytes - 1024 * 1024);
    f.work();
    CHECK(f.store.reached_index() == index);
    CHECK(f.feed->has_room());
}

TEST_CASE("the process must end when events can neither be stored nor kept") {
    StoredFeed f;
    Database(f.path).execute("ALTER TABLE blocks RENAME TO hidden");  // appending fails
    int ends = 0;
    EventFeed feed(f.scheduler, &f.store, &f.executor, 0, [&ends](const std::string&) { ++ends; });
    add_entry(feed.next_batch(), 1);
    feed.publish(1);
    f.scheduler.advance_ms(1'000);
    f.work();
    CHECK(ends == 0);
    fill(feed);
    f.scheduler.advance_ms(5'000);
    f.work();
    f.scheduler.advance_ms(5'000);
    f.work();
    CHECK(ends == 1);
}

TEST_CASE("a page is unavailable if the store cannot be read") {
    StoredFeed f;
    f.store.append(entries({1}), 1);
    EventFeed feed(f.scheduler, &f.store, &f.executor, 1);
    {
        Database other(f.path);
        other.execute("DROP TABLE blocks");
    }
    const auto page = read(feed, 0);
    f.work();
    CHECK((*page)->unavailable);
    f.executor.full = true;
    CHECK((*read(feed, 0))->unavailable);
}

TEST_CASE("a feed that is destroyed during a disk task gets no callback") {
    StoredFeed f;
    f.publish(1);
    const auto page = [&] {
        f.store.append(EventBatches(), 1);
        EventFeed other(f.scheduler, &f.store, &f.executor, 1);
        return read(other, 0);
    }();
    f.feed = nullptr;
    f.executor.run_all();
    f.scheduler.run_ready();
    f.scheduler.advance_ms(1'000);
    CHECK_FALSE(*page);
}

// ---- The store ----

TEST_CASE("stored events survive a restart, and are stored once") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    {
        EventStore store(path, "L");
        CHECK(store.reached_index() == 0);
        store.append(entries({1, 2}), 2);
        store.append(entries({2, 3}), 4);
    }
    EventStore store(path, "L");
    CHECK(store.reached_index() == 4);
    const auto all = store.read(0, 4, 100);
    CHECK(all.events_json == R"("1a","2a","3a")");
    CHECK(all.index == 4);
    CHECK(store.read(1, 2, 100).events_json == R"("2a")");
    CHECK(store.read(1, 2, 100).index == 2);
}

TEST_CASE("entries of many blocks are read from anywhere to anywhere, each once") {
    const testing::TemporaryDirectory directory;
    EventStore store(directory.file("events"), "L");
    constexpr std::uint64_t last = 400;
    const auto first = std::make_shared<EventBatch>();
    const auto all = std::make_shared<EventBatch>();
    for (std::uint64_t i = 1; i <= last; ++i) {
        // Entry 100 is larger than a block.
        const std::string event =
            std::to_string(i) + std::string(i == 100 ? 500'000 : i % 7 * 1'000, ' ');
        if (i <= 250) first->next_event(i) += event;
        all->next_event(i) += event;
    }
    store.append({first}, 250);
    store.append({all}, last);
    for (const std::uint64_t after : {0, 1, 98, 99, 100, 249, 250, 399}) {
        for (const std::uint64_t through : {after, after + 1, last}) {
            const auto some = store.read(after, through, 1'000);
            CHECK(some.index == through);
            std::uint64_t next = after;
            std::istringstream numbers(some.events_json);
            for (std::string number; std::getline(numbers, number, ',');) {
                CHECK(std::stoull(number) == ++next);
            }
            CHECK(next == through);
        }
    }
    CHECK(store.read(90, last, 25).index == 115);
}

TEST_CASE("a damaged block is refused") {
    EventBatch batch;
    batch.next_event(1) += R"("1a")";
    batch.next_event(2) += R"("2a")";
    const std::string packed = pack_events(batch);
    CHECK(unpack_events(packed).last_index() == 2);
    CHECK_THROWS_AS(unpack_events(packed.substr(0, packed.size() - 1)), MalformedBytes);
    CHECK_THROWS_AS(unpack_events("no block at all"), MalformedBytes);
    CHECK_THROWS_AS(unpack_events(""), MalformedBytes);
}

TEST_CASE("a block grows until it is full, also after a restart") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    std::string expected;
    for (std::uint64_t i = 1; i <= 50; ++i) {
        const std::string event = std::to_string(i) + std::string(10'000, ' ');
        (expected += i == 1 ? "" : ",") += event;
        const auto batch = std::make_shared<EventBatch>();
        batch->next_event(i) += event;
        EventStore(path, "L").append({batch}, i);
    }
    CHECK(Database(path).query_text("SELECT count(*) FROM blocks") == "4");
    CHECK(EventStore(path, "L").read(0, 50, 99).events_json == expected);
}

TEST_CASE("a store of the layout before is read, and continues") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    { EventStore(path, "L").append(EventBatches(), 2); }
    ByteWriter block;
    for (std::uint64_t i = 1; i <= 2; ++i) {
        block.u64(i);
        block.u32(1);
        block.text('"' + std::to_string(i) + "a\"");
    }
    {
        Database database(path);
        const std::string packed = compress(block.bytes(), 1);
        Statement(database, "INSERT INTO blocks VALUES(2, ?)").bind_blob(1, packed).run();
        database.execute("PRAGMA user_version = 2");
    }
    EventStore store(path, "L");
    CHECK(store.read(0, 2, 9).events_json == R"("1a","2a")");
    store.append(entries({3}), 3);
    CHECK(store.read(0, 3, 9).events_json == R"("1a","2a","3a")");
}

TEST_CASE("a store of another log is set aside") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    { EventStore(path, "L").append(entries({1}), 1); }
    {
        EventStore store(path, "M");
        CHECK(store.reached_index() == 0);
        CHECK(store.read(0, 9, 9).events_json.empty());
    }
    CHECK(EventStore(path, "L").reached_index() == 0);
    CHECK(EventStore(path + ".set-aside-1", "L").reached_index() == 1);
}

TEST_CASE("a store of an unknown layout is refused, and keeps its events") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    { EventStore(path, "L").append(entries({1}), 1); }
    Database(path).execute("PRAGMA user_version = 9");
    CHECK_THROWS_AS(EventStore(path, "L"), UnknownSchema);
    Database(path).execute("PRAGMA user_version = 3");
    CHECK(EventStore(path, "L").read(0, 1, 9).events_json == R"("1a")");
}

TEST_CASE("a flipped bit in any page is found, or changes nothing") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    {
        const auto heads = std::make_shared<EventBatch>();
        heads->add({3, {{LeftAuction::id_of_heads(7), 3, "heads"}}});
        EventStore store(path, "L");
        store.append(entries({1, 2}), 2);
        store.append({heads}, 35);
    }
    const auto content_of = [](EventStore& store) {
        std::string all = std::to_string(store.reached_index()) + store.read(0, 35, 9).events_json;
        const auto left = [](Archive& archive) { return archive.left_between(2, 3, 99); };
        for (const auto& one : store.read_archive(left)) all += std::to_string(one.id) + one.state;
        return all;
    };
    const std::string intact = read_file(path).value();
    const std::string expected = [&] {
        EventStore store(path, "L");
        return content_of(store);
    }();
    constexpr std::size_t header_bytes = 100;  // its versions look like those of another release
    constexpr std::size_t page_bytes = 4'096;
    const std::atomic<bool> stopping = false;
    int found = 0;
    for (std::size_t at = header_bytes; at < intact.size(); ++at) {
        const bool is_schema = at < page_bytes;
        if (intact[at] == 0 || (is_schema && at % 7 != 0)) continue;
        INFO("byte " << at);
        std::string altered = intact;
        altered[at] = static_cast<char>(altered[at] ^ (1 << (at % 3)));
        remove_database(path);
        directory.write("events", altered);
        EventStore store(path, "L");
        std::string damage;
        store.on_damage([&damage](const std::string& reported) { damage = reported; });
        if (store.reached_index() == 0) {
            REQUIRE(std::filesystem::remove(path + ".set-aside-1"));
            ++found;
            continue;
        }
        try {
            store.check(stopping);
            CHECK(content_of(store) == expected);
        } catch (const StorageError& error) {
            INFO(error.what());
            CHECK(damage.starts_with(path));
            ++found;
        }
    }
    CHECK(found > 100);
}

TEST_CASE("a store that is replaced keeps the entries that came during the repair") {
    const testing::TemporaryDirectory directory;
    EventStore store(directory.file("events"), "L");
    const auto heads = std::make_shared<EventBatch>();
    heads->add({4, {{LeftAuction::id_of_heads(7), 4, "heads"}}});
    store.append(entries({1, 2, 3}), 3);
    store.append({heads}, 5);
    auto other = std::make_unique<EventStore>(directory.file("other"), "L");
    other->append(entries({1, 2}), 2);
    CHECK(store.replace_by(std::move(other)) == directory.file("events.set-aside-1"));
    CHECK(store.reached_index() == 5);
    store.append(entries({6}), 6);
    CHECK(store.read(0, 6, 9).events_json == R"("1a","2a","3a","6a")");
    const auto left = [](Archive& archive) { return archive.left_between(0, 6, 99); };
    CHECK(store.read_archive(left).size() == 1);
}

TEST_CASE("a damaged store is set aside for an empty one") {
    const testing::TemporaryDirectory directory;
    const auto path = directory.file("events");
    SUBCASE("it is no database") {
        directory.write("events", std::string(9'000, 'x'));
    }
    SUBCASE("its pages are damaged") {
        { EventStore(path, "L").append(entries(std::vector<std::uint64_t>(20'000, 1)), 1); }
        const auto size = std::filesystem::file_size(path);
        directory.write("events", std::string(size, '\xff'));
    }
    SUBCASE("it has no reached index") {
        { EventStore(path, "L").append(entries({1}), 1); }
        Database database(path);
        database.execute("DELETE FROM meta WHERE key = 'reached_index'");
    }
    EventStore store(path, "L");
    CHECK(store.reached_index() == 0);
    CHECK(std::filesystem::exists(path + ".set-aside-1"));
    store.append(entries({1}), 1);
    CHECK(store.read(0, 1, 9).events_json == R"("1a")");
}

TEST_CASE("a block of any size is read, and refused if it is cut or altered") {
    EventBatch batch;
    batch.next_event(7).append(70'000'000, 'x');
    std::string packed = pack_events(batch);
    CHECK((unpack_events(packed).json(0, 1) == batch.json(0, 1)));
    CHECK_THROWS_AS(unpack_events(packed.substr(0, packed.size() - 1)), MalformedBytes);
    CHECK_THROWS_AS(unpack_events(packed + 'x'), MalformedBytes);
    packed.back() ^= 1;
    CHECK_THROWS_AS(unpack_events(packed), MalformedBytes);
}

TEST_CASE("a page of long events ends at its size, in memory and on disk") {
    const testing::TemporaryDirectory directory;
    EventStore store(directory.file("events"), "log");
    MemoryFeed f;
    for (std::uint64_t index = 1; index <= 5; ++index) {
        f.feed.next_batch().next_event(index).append(limits::feed_page_bytes / 2, '1');
        const auto batch = std::make_shared<EventBatch>();
        batch->next_event(index).append(limits::feed_page_bytes / 2, '1');
        store.append({batch}, index);
    }
    f.feed.publish(5);
    for (const auto& [after, through] : {std::pair(0U, 2U), {2U, 4U}, {4U, 5U}}) {
        CHECK((*read(f.feed, after))->index == through);
        CHECK(store.read(after, 5, 100).index == through);
    }
}

}  // namespace
}  // namespace gavel::auction
