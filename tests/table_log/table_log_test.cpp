#include "consensus/table_log/driver/table_log.h"

#include <doctest/doctest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::table_log {
namespace {

constexpr Index page_entries = 1'000;

// Has entries of another process, which owns the log.
class FilledDatabase : public LogDatabase {
  public:
    explicit FilledDatabase(Index last) : last_(last) {}

    Result run(const Transaction& transaction, const Process& reader) override {
        const auto* const read = std::get_if<Read>(&transaction);
        if (read == nullptr) return {Result::Outcome::conflict, {}};
        Page page;
        page.owner = {1, {"owner", "http://a:8001"}};
        const std::string seen = std::to_string(++reads_);
        page.members = {{1, page.owner.process, seen}, {2, reader, seen}};
        for (Index index = read->after.index + 1; index <= last_; ++index) {
            if (page.entries.size() == page_entries) break;
            page.entries.push_back({index, 1, Payload("a bid")});
        }
        page.is_last = page.entries.size() < page_entries;
        return {Result::Outcome::committed, std::move(page)};
    }
    Contents open(const std::string&) override { return {}; }
    std::vector<Member> recent_members() override { return {}; }
    void read(Index, Index, const CommandLog::Visit&) override {}
    std::optional<CommandLog::Snapshot> read_snapshot() override { return std::nullopt; }
    void store_snapshot(Position, const std::string&) override {}
    Index store_events(Index, Index, const std::string&) override { return 0; }
    void store_ledgers(Index, const std::string&) override {}
    AttachmentTable& attachments() override { throw std::logic_error("a log needs none"); }
    void interrupt() override {}

  private:
    const Index last_;
    int reads_ = 0;
};

class Counter : public StateMachine {
  public:
    void apply(const std::vector<LogEntry>& entries) override { count += entries.size(); }
    bool has_room() const override { return count < room; }
    void restore(std::uint64_t, const std::string&) override {}
    void make_snapshot(std::uint64_t, SnapshotMade made) override { made(std::nullopt); }
    void owner_changed() override {}
    void withdrawn(std::uint64_t) override {}

    std::size_t count = 0;
    std::size_t room = 0;
};

TEST_CASE("a process reads a long log only as fast as it can store what follows from it") {
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<testing::InlineExecutor> host(scheduler);
    FilledDatabase database(10 * page_entries);
    Counter reader;
    reader.room = 3 * page_entries;
    TableLog log({.core = {.self = {"reader", "http://b:8001"}}, .start = {}},
                 {host, database, reader});
    log.start();
    scheduler.advance_ms(1'000);
    CHECK(reader.count >= reader.room);
    CHECK(reader.count <= reader.room + page_entries);  // one transaction was under way
    reader.room = 100 * page_entries;
    scheduler.advance_ms(1'000);
    CHECK(reader.count == 10 * page_entries);
}

}  // namespace
}  // namespace gavel::table_log
