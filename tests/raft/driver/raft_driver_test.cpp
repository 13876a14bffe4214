#include "consensus/raft/driver/raft_driver.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "tests/raft/driver/fake_storage.h"
#include "tests/raft/driver/node_cluster.h"
#include "tests/support/manual_executor.h"

namespace gavel::raft {
namespace {

using Result = RaftStorage::Result;

class SentMessages : public Transport {
  public:
    void send(Message message) override { waiting.push_back(std::move(message)); }
    void flush() override {
        for (auto& message : waiting) sent.push_back(std::move(message));
        waiting.clear();
    }
    std::vector<Message> waiting;
    std::vector<Message> sent;
};

class CountingDisk : public gavel::testing::ManualExecutor {
  public:
    bool submit_quick(Runnable task) override {
        ++quick_tasks;
        return submit(std::move(task));
    }
    std::size_t quick_tasks = 0;
};

// One node of a cluster. The test plays the other nodes.
struct Driving {
    gavel::testing::ManualScheduler scheduler;
    CountingDisk disk;
    gavel::testing::ManualExecutor background;
    testing::FakeStorage storage;
    testing::CommandList machine;
    SentMessages transport;
    std::vector<std::string> fatal;
    std::unique_ptr<RaftDriver> driver;

    explicit Driving(std::size_t nodes, std::uint64_t snapshot_interval_entries = 1'000,
                     Index on_disk = 0, RaftDriver::Options options = {}) {
        options.core.id = 1;
        options.snapshot_interval_entries = snapshot_interval_entries;
        options.keep_entries = 0;
        options.seed = 1;
        Restored restored;
        std::vector<NodeId> ids;
        for (NodeId id = 1; id <= nodes; ++id) ids.push_back(id);
        restored.snapshot.membership = Membership::of_voters(ids);
        if (on_disk > 0) {
            restored.hard_state = {1, 1};
            restored.on_disk = {{on_disk, 1}, restored.snapshot.membership};
        }
        driver = std::make_unique<RaftDriver>(
            options, RaftDriver::Parts{scheduler, disk, background, storage, machine, transport},
            std::move(restored));
        driver->on_fatal([this](const std::string& why) { fatal.push_back(why); });
        driver->start();
    }
    // Runs the tasks of the disk and of the loop until none is left.
    void settle() {
        for (int i = 0; i < 100; ++i) {
            scheduler.run_ready();
            disk.run_all();
        }
    }
    void lead() {
        for (int i = 0; i < 100 && driver->core().role() != Role::leader; ++i) {
            scheduler.advance_ms(100);
            settle();
        }
        REQUIRE(driver->core().role() == Role::leader);
    }
};

TEST_CASE("a command is applied only after it is on disk") {
    Driving d(1);
    d.lead();
    REQUIRE(d.driver->append({"a"}).error == AppendError::none);
    d.scheduler.run_ready();
    CHECK(d.machine.commands().empty());
    d.settle();
    CHECK(d.machine.commands() == std::vector<std::string>{"a"});
}

TEST_CASE("a single node drops entries when its disk is full, and continues later") {
    Driving d(1);
    d.lead();
    const auto term = d.driver->epoch();
    d.storage.results = {Result::full, Result::full};
    REQUIRE(d.driver->append({"a"}).error == AppendError::none);
    d.settle();
    CHECK(d.machine.withdrawals == 1);
    CHECK(d.driver->append({"b"}).error == AppendError::full);
    for (int i = 0; i < 2; ++i) {
        d.scheduler.advance_ms(200);
        d.settle();
    }
    CHECK(d.driver->is_owner());
    CHECK(d.driver->epoch() > term);
    REQUIRE(d.driver->append({"c"}).error == AppendError::none);
    d.settle();
    CHECK(d.machine.commands() == std::vector<std::string>{"c"});
    CHECK(d.fatal.empty());
}

TEST_CASE("after a failed fsync the node acknowledges nothing and ends") {
    Driving d(1);
    d.lead();
    d.storage.results = {Result::failed};
    REQUIRE(d.driver->append({"a"}).error == AppendError::none);
    d.settle();
    REQUIRE(d.fatal.size() == 1);
    CHECK(d.machine.commands().empty());
    CHECK(d.driver->append({"b"}).error == AppendError::not_owner);
    const auto sent = d.transport.sent.size();
    d.scheduler.advance_ms(10'000);
    d.settle();
    CHECK(d.transport.sent.size() == sent);
}

TEST_CASE("slow tasks of the disk get a limited number of lines, which count the others") {
    SlowDiskLog lines;
    CHECK_FALSE(lines.line_for("a sync", SlowDiskLog::slow_us - 1, 0));
    for (int i = 0; i < SlowDiskLog::lines_per_minute + 3; ++i) {
        const auto line = lines.line_for("a sync", 300'000, i * 1'000'000LL);
        CHECK(line.value_or("") == (i < SlowDiskLog::lines_per_minute
                                        ? "the disk of the log is slow: a sync took 300 ms"
                                        : ""));
    }
    CHECK(lines.line_for("a sync", 300'000, 60'000'000).value().ends_with("such line: 3"));
    CHECK(lines.line_for("a sync", 300'000, 61'000'000).value().ends_with("300 ms"));
}

TEST_CASE("a disk hangs when its oldest task has taken five seconds, also a quick one") {
    RaftDriver::Options options;
    SUBCASE("on the disk's thread") {}
    SUBCASE("on the loop's thread") {
        options.saves_on_loop = true;
    }
    Driving d(1, 1'000, 0, options);
    d.lead();
    d.scheduler.advance_ms(60'000);
    CHECK_FALSE(d.driver->disk_hangs());
    REQUIRE(d.driver->append({"a"}).error == AppendError::none);
    d.scheduler.run_ready();
    d.scheduler.advance_ms(4'900);
    CHECK_FALSE(d.driver->disk_hangs());
    d.scheduler.advance_ms(200);
    CHECK(d.driver->disk_hangs());
    d.settle();
    CHECK_FALSE(d.driver->disk_hangs());
}

TEST_CASE("a leader whose disk hangs hands over") {
    Driving d(3);
    const auto from_second = [&d](MessageType type, Term term) {
        Message message;
        message.type = type;
        message.from = 2;
        message.to = 1;
        message.term = term;
        message.log = d.driver->core().log().last();
        d.driver->step(message);
        d.scheduler.run_ready();
    };
    while (d.driver->core().role() != Role::pre_candidate) d.scheduler.advance_ms(100);
    from_second(MessageType::pre_vote_response, 1);
    d.settle();
    from_second(MessageType::vote_response, 1);  // the disk never finishes the first entry
    REQUIRE(d.driver->is_owner());
    const auto has_handed_over = [&d] {
        return std::ranges::count(d.transport.sent, MessageType::timeout_now, &Message::type) > 0;
    };
    for (int half_seconds = 1; half_seconds <= 11; ++half_seconds) {
        CHECK_FALSE(has_handed_over());
        from_second(MessageType::append_response, 1);
        d.scheduler.advance_ms(500);
    }
    CHECK(has_handed_over());
}

TEST_CASE("a follower acknowledges entries only after its disk has them") {
    Driving d(3);
    Message append;
    append.type = MessageType::append_request;
    append.from = 2;
    append.to = 1;
    append.term = 1;
    append.entries = {{1, 1, EntryKind::no_op, {}}};
    d.driver->step(append);
    d.scheduler.run_ready();
    CHECK(d.transport.sent.empty());
    d.settle();
    REQUIRE(d.transport.sent.size() == 1);
    CHECK(d.transport.sent[0].type == MessageType::append_response);
    CHECK(d.transport.sent[0].log.index == 1);
}

// How many of 20 entries a follower writes without the disk's thread.
std::size_t saves_on_loop(bool is_dedicated, std::int64_t save_ms) {
    RaftDriver::Options options;
    options.saves_on_loop = true;
    options.is_dedicated = is_dedicated;
    Driving d(3, 1'000, 0, options);
    d.storage.during_save = [&] { d.scheduler.pass_ms(save_ms); };
    Message append;
    append.type = MessageType::append_request;
    append.from = 2;
    append.to = 1;
    append.term = 1;
    for (Index index = 1; index <= 20; ++index) {
        append.entries = {{index, 1, EntryKind::no_op, {}}};
        d.driver->step(append);
        d.settle();
        append.log = {index, 1};
    }
    REQUIRE(d.storage.saved_entries == 20);
    return d.disk.quick_tasks;
}

TEST_CASE("only a dedicated follower keeps writing on the loop when a write takes a millisecond") {
    CHECK(saves_on_loop(true, 1) == 20);
    CHECK(saves_on_loop(false, 1) < 5);
    CHECK(saves_on_loop(true, 10) < 5);
}

// A message takes one millisecond.
struct FiveNodes {
    testing::NodeCluster cluster{5};
    NodeId leader = no_node;

    explicit FiveNodes(bool is_dedicated) {
        for (NodeId id = 1; id <= 5; ++id) cluster.settings(id).is_dedicated = is_dedicated;
        cluster.start_all();
        leader = cluster.wait_for_leader();
        cluster.run_ms(100);
    }
    // Proposes commands every 4 ms, 20 times, and returns the number of writes to all disks.
    int count_writes(int commands) {
        int writes = 0;
        for (int ms = 0; ms < 80; ++ms) {
            const auto before = stored();
            for (int i = 0; ms % 4 == 0 && i < commands; ++i) cluster.propose("a");
            cluster.run_ms(1);
            for (const auto& [id, index] : stored()) writes += index > before.at(id) ? 1 : 0;
        }
        return writes;
    }
    std::map<NodeId, Index> stored() {
        std::map<NodeId, Index> indexes;
        for (NodeId id = 1; id <= 5; ++id) indexes[id] = cluster[id].node->stored_index();
        return indexes;
    }
};

TEST_CASE("dedicated followers outside the majority write rarely, unless many entries wait") {
    constexpr int of_majority = 3 * 20;
    CHECK(FiveNodes(true).count_writes(1) <= of_majority + 6);
    CHECK(FiveNodes(false).count_writes(1) >= of_majority + 20);
    CHECK(FiveNodes(true).count_writes(600) >= of_majority + 20);
}

TEST_CASE("dedicated nodes spread a single write at once, and soon replace a failed follower") {
    FiveNodes five(true);
    auto& cluster = five.cluster;
    cluster.propose("a");
    cluster.run_ms(8);
    for (NodeId id = 1; id <= 5; ++id) CHECK(cluster[id].machine->commands().size() == 1);
    cluster.isolate(five.leader == 1 ? 2 : 1);  // of equal followers, the first ones are needed
    cluster.propose("b");
    cluster.run_ms(3);
    CHECK(cluster[five.leader].machine->commands().size() == 1);
    cluster.run_ms(10);
    CHECK(cluster[five.leader].machine->commands().size() == 2);
}

TEST_CASE("applied entries are compressed in the background, one block at a time with pauses") {
    constexpr Index block = gavel::limits::raft_block_entries;
    Driving d(1, 100 * block);
    d.lead();
    while (d.driver->core().applied_index() < 2 * block) {
        for (int i = 0; i < 100; ++i) REQUIRE(d.driver->append("a").error == AppendError::none);
        d.settle();
    }
    d.background.run_all();  // the first entry was too few
    d.settle();
    for (Index packed = block; packed <= 2 * block; packed += block) {
        d.background.run_all();
        d.settle();
        CHECK(d.storage.packed_index == packed);
        d.background.run_all();
        d.settle();
        CHECK(d.storage.packed_index == packed);
        d.scheduler.advance_ms(1'000);
        d.settle();
    }
}

TEST_CASE("after the interval a snapshot is stored, and earlier entries leave the memory") {
    Driving d(1, 10);
    d.lead();
    for (int i = 0; i < 9; ++i) {
        REQUIRE(d.driver->append({"x"}).error == AppendError::none);
        d.settle();
    }
    CHECK(d.storage.snapshot.last.index == 10);  // the leader's no-op is the first entry
    CHECK(d.driver->core().log().base().index == 10);
    CHECK(d.storage.dropped_before == 10);
}

TEST_CASE("a snapshot that does not fit on the disk is tried again after the next interval") {
    Driving d(1, 10);
    d.lead();
    for (int i = 0; i < 8; ++i) {
        REQUIRE(d.driver->append({"x"}).error == AppendError::none);
        d.settle();
    }
    d.storage.results = {Result::durable, Result::full};  // the entry, then the snapshot
    REQUIRE(d.driver->append({"x"}).error == AppendError::none);
    d.settle();
    d.background.run_all();  // it looks for rows that the snapshot has left behind
    CHECK(d.storage.snapshot.last.index == 0);
    for (int i = 0; i < 10; ++i) {
        REQUIRE(d.driver->append({"x"}).error == AppendError::none);
        d.settle();
    }
    CHECK(d.storage.snapshot.last.index == 20);
    CHECK(d.fatal.empty());
}

TEST_CASE("a follower drops its own snapshot if the leader's one overtakes it on a full disk") {
    Driving d(3, 10);
    d.storage.results.assign(1'000, Result::full);
    Message message;
    message.from = 2;
    message.to = 1;
    message.term = 1;
    Message append = message;
    append.type = MessageType::append_request;
    for (Index index = 1; index <= 10; ++index) {
        append.entries.push_back({index, 1, EntryKind::no_op, {}});
    }
    append.commit = 10;
    d.driver->step(append);
    d.settle();
    REQUIRE(d.driver->core().applied_index() == 10);

    Message install = message;
    install.type = MessageType::snapshot_request;
    install.snapshot = std::make_shared<const SnapshotMeta>(
        SnapshotMeta{{20, 1}, Membership::of_voters({1, 2, 3}), 1, crc32("x")});
    install.data = "x";
    d.driver->step(install);
    d.settle();
    REQUIRE(d.driver->core().snapshot().last.index == 20);
    d.storage.results = {};
    d.scheduler.advance_ms(20);  // the next write of the entries comes later
    d.settle();
    CHECK(d.storage.saved_entries == 0);
    CHECK(d.storage.snapshot.last.index == 0);
}

TEST_CASE("a node that is alone has applied its log when it starts") {
    Driving d(1, 100'000, 25'000);
    CHECK(d.machine.commands().size() == 25'000);
    d.lead();
    REQUIRE(d.driver->append("a").error == AppendError::none);
    d.settle();
    CHECK(d.machine.commands().back() == "a");
}

TEST_CASE("a long log is replayed while the loop runs, and waits for the room of its reader") {
    const Index entries = gavel::limits::raft_replayed_at_once + 1;
    Driving d(1, 20'000, entries);
    const auto applied = d.machine.commands().size();
    CHECK(applied < entries);
    CHECK_FALSE(d.driver->is_owner());
    d.machine.is_full = true;
    d.scheduler.advance_ms(1'000);
    CHECK(d.machine.commands().size() == applied);
    d.machine.is_full = false;
    d.scheduler.advance_ms(1'000);
    CHECK(d.machine.commands().size() == entries);
    for (int step = 0; step < 100 && d.storage.snapshot.last.index == 0; ++step) {
        d.background.run_all();
        d.settle();
    }
    CHECK(d.storage.snapshot.last == LogPosition{200'000, 1});  // for an interrupted replay
    d.lead();
}

TEST_CASE("a reader without room gets no further entries") {
    Driving d(1);
    d.lead();
    d.machine.is_full = true;
    for (const char* command : {"a", "b", "c"}) {
        REQUIRE(d.driver->append(command).error == AppendError::none);
        d.settle();
    }
    CHECK(d.machine.commands() == std::vector<std::string>{"a"});
    d.machine.is_full = false;
    d.scheduler.advance_ms(100);
    d.settle();
    CHECK(d.machine.commands() == std::vector<std::string>{"a", "b", "c"});
}

TEST_CASE("a read fails when no leader is known") {
    Driving d(3);
    std::vector<bool> results;
    d.driver->confirm([&](bool confirmed) { results.push_back(confirmed); });
    d.settle();
    CHECK(results == std::vector<bool>{false});  // no leader is known
}

}  // namespace
}  // namespace gavel::raft
