#include "services/auction/house/auction_house.h"

#include <doctest/doctest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/contract/limits.h"
#include "tests/auction/commands.h"
#include "tests/auction/fake_log.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_host.h"

namespace gavel::auction {
namespace {

struct Answer {
    SubmitError refusal = SubmitError::none;
    std::optional<Outcome> outcome;
};
using Answers = std::shared_ptr<std::vector<Answer>>;

// A house that owns a log without entries but the first one of the epoch, which has index 1.
struct Owner {
    testing::ManualScheduler scheduler;
    testing::TestHost host;
    std::unique_ptr<AuctionHouse> house;
    FakeLog log;

    explicit Owner(std::int64_t unix_us = start_us, std::int64_t earlier_outage_end_us = 0)
        : host(scheduler, unix_us),
          house(std::make_unique<AuctionHouse>(
              host,
              AuctionHouse::Options{.log_id = "L", .earlier_outage_end_us = earlier_outage_end_us},
              std::nullopt)) {
        house->follow(log);
        log.start(*house);
        apply();
    }
    const AuctionBook& book() const { return house->live().book(); }

    Answers submit(Command command) {
        auto answers = std::make_shared<std::vector<Answer>>();
        house->submit(std::move(command), [answers](SubmitError refusal, const Outcome* outcome) {
            answers->push_back({refusal, outcome ? std::optional(*outcome) : std::nullopt});
        });
        return answers;
    }
    // Makes all submitted commands durable and applies them.
    void apply() {
        scheduler.run_ready();
        log.apply();
        scheduler.run_ready();
    }
    AuctionId make(std::int64_t duration_seconds = 0) {
        const auto made = submit(create("Lamp", 50, duration_seconds));
        apply();
        return made->at(0).outcome->auction_id;
    }
};

TEST_CASE("a caller gets the outcome once the command is durable and applied") {
    Owner o;
    const auto answers = o.submit(create("Lamp", 50));
    o.scheduler.run_ready();
    CHECK(o.log.records.size() == 1);
    CHECK(answers->empty());
    CHECK(o.book().auctions().empty());
    o.log.apply();
    REQUIRE(answers->size() == 1);
    CHECK(answers->at(0).outcome->index == 2);
    CHECK(o.book().auctions().size() == 1);
}

TEST_CASE("a command uses the newest rules that all nodes know") {
    Owner o;
    const auto rules_of_last = [&o] { return decode(o.log.records.back()).rules_version; };
    const Command new_account{.action = CreateAccounts{.count = 1, .rights = {}}};
    o.house->set_common_rules(Command::oldest_rules_in_cluster);
    o.make();
    CHECK(rules_of_last() == Command::oldest_rules_in_cluster);
    CHECK(o.submit(new_account)->at(0).refusal == SubmitError::old_node);

    o.house->set_common_rules(Command::current_rules_version);
    o.submit(new_account);
    o.apply();
    CHECK(rules_of_last() == Command::current_rules_version);
    o.house->set_common_rules(0);  // a node does not answer, but it can read this log
    o.make();
    CHECK(rules_of_last() == Command::current_rules_version);
}

TEST_CASE("a command has the time at which it was appended, which does not go back") {
    Owner o;
    o.submit(create("a", 1));
    o.apply();
    o.host.unix_us -= 3'600 * second_us;  // the wall clock is set back
    o.scheduler.advance_ms(1'500);
    o.submit(create("b", 1));
    o.apply();
    CHECK(decode(o.log.records[0]).time_us == start_us);
    CHECK(decode(o.log.records[1]).time_us == start_us + 1'500'000);
    o.log.own(2);
    o.submit(create("c", 1));
    o.apply();
    CHECK(decode(o.log.records[2]).time_us >= start_us + 1'500'000);
}

TEST_CASE("a caller may submit again from its callback") {
    Owner o;
    Answers second;
    o.house->submit(create("a", 1),
                    [&](SubmitError, const Outcome*) { second = o.submit(create("b", 1)); });
    o.apply();
    o.apply();
    CHECK(second->size() == 1);
}

TEST_CASE("of many bids that depend on the same state, one is accepted") {
    Owner o;
    const AuctionId lamp = o.make();
    const std::uint64_t seen = o.book().last_index();
    std::vector<Answers> all;
    for (int i = 0; i < 20; ++i) {
        all.push_back(o.submit(if_unchanged(bid(lamp, "b" + std::to_string(i), 60 + i), seen)));
    }
    o.apply();
    int accepted = 0;
    for (const auto& answers : all) {
        accepted += answers->at(0).outcome->code == OutcomeCode::accepted ? 1 : 0;
    }
    CHECK(accepted == 1);
}

// ---- Refusals ----

TEST_CASE("a command is refused at once when the log's queue is full") {
    Owner o;
    o.log.refuse(AppendError::overloaded);
    CHECK(o.submit(create("a", 1))->at(0).refusal == SubmitError::overloaded);
    o.log.refuse(AppendError::none);
    CHECK(o.submit(create("a", 1))->empty());
}

TEST_CASE("when the disk is full commands are refused at once and have no effect") {
    Owner o;
    const auto answers = o.submit(create("a", 1));
    o.scheduler.run_ready();
    o.log.withdraw();
    REQUIRE(answers->size() == 1);
    CHECK(answers->at(0).refusal == SubmitError::log_full);
    CHECK(o.book().auctions().empty());
    o.log.refuse(AppendError::full);
    const auto later = o.submit(create("b", 1));
    o.scheduler.run_ready();
    CHECK(later->at(0).refusal == SubmitError::log_full);
    o.log.refuse(AppendError::none);
    const auto last = o.submit(create("c", 1));
    o.apply();
    CHECK(last->at(0).outcome->code == OutcomeCode::accepted);
}

TEST_CASE(
    "a command whose entry is not applied in time gets SubmitError::lost, and may still take "
    "effect") {
    Owner o;
    const auto answers = o.submit(create("a", 1));
    o.scheduler.advance_ms(limits::command_timeout_ms - 1);
    CHECK(answers->empty());
    const auto second = o.submit(create("b", 1));
    o.scheduler.advance_ms(1);
    REQUIRE(answers->size() == 1);
    CHECK(answers->at(0).refusal == SubmitError::lost);
    CHECK(second->empty());
    o.log.apply();
    CHECK(answers->size() == 1);
    CHECK(o.book().auctions().size() == 2);
    CHECK(second->size() == 1);
}

TEST_CASE("a destroyed house calls no callbacks") {
    Owner o;
    const auto answers = o.submit(create("a", 1));
    o.house = nullptr;
    o.scheduler.advance_ms(limits::command_timeout_ms);
    CHECK(answers->empty());
}

// ---- Owners ----

TEST_CASE("a house that does not own the log refuses commands before they are appended") {
    Owner o;
    o.log.lose_ownership();
    CHECK(o.submit(create("a", 1))->at(0).refusal == SubmitError::no_leader);
    CHECK(o.log.records.empty());
}

TEST_CASE("appended commands of a former owner are decided by their own entries") {
    Owner o;
    const auto answers = o.submit(create("a", 1));
    o.scheduler.run_ready();
    o.log.lose_ownership();
    CHECK(answers->empty());
    o.log.apply();  // a majority had stored it
    CHECK(answers->at(0).outcome->code == OutcomeCode::accepted);
}

TEST_CASE("an entry of a later epoch refuses all pending commands of earlier ones") {
    Owner o;
    std::vector<Answers> all;
    for (int i = 0; i < 40; ++i) all.push_back(o.submit(create("a", 1)));
    o.scheduler.run_ready();
    o.log.replace_by_other(2);
    o.log.apply();
    for (const auto& answers : all) {
        REQUIRE(answers->size() == 1);
        CHECK(answers->at(0).refusal == SubmitError::no_leader);
    }
    // The same house owns the log again, without the lost commands.
    o.log.own(3);
    const auto next = o.submit(if_unchanged(create("b", 1), 1));
    o.apply();
    CHECK(next->at(0).refusal == SubmitError::none);
}

TEST_CASE("a snapshot answers commands by their keys; others may have taken effect") {
    Owner o;
    const auto keyed = o.submit(with_key(create("a", 1), "k"));
    const auto plain = o.submit(create("b", 1));
    o.scheduler.run_ready();
    Owner other;
    other.submit(with_key(create("a", 1), "k"));
    other.submit(create("b", 1));
    other.apply();
    o.log.restore(other.book().last_index(), other.book().serialize());
    REQUIRE(keyed->size() == 1);
    CHECK(keyed->at(0).outcome->code == OutcomeCode::accepted);
    REQUIRE(plain->size() == 1);
    CHECK(plain->at(0).refusal == SubmitError::lost);
}

TEST_CASE("after two restored snapshots the events and archive before the second are fetched") {
    testing::TemporaryDirectory directory;
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<testing::InlineExecutor> host{scheduler, start_us};
    testing::FakeServiceClient node;
    AuctionHouse house(host,
                       {.log_id = "L",
                        .events_path = directory.file("events"),
                        .next_node = [&node] { return &node; }},
                       std::nullopt);
    FakeLog log;
    house.follow(log);
    log.start(house);
    Owner other;
    for (int i = 0; i < 2; ++i) {
        other.make();
        log.restore(other.book().last_index(), other.book().serialize());
    }
    scheduler.run_ready();
    REQUIRE(node.requests().size() == 1);
    CHECK(node.last().target == "/feed?after=0&log_id=L");
    CHECK(house.feed().suspended());
    const std::uint64_t index = other.book().last_index();
    node.answer(200, testing::to_json_text(testing::page("L", index, {})));
    CHECK(node.last().target == "/archive?after=0&through=" + std::to_string(index));
    CHECK(house.feed().suspended());
    TimedBook archived;
    archived.now_us -= 30 * 86'400 * second_us;  // an id that the restored book does not have
    const AuctionId old = archived.make("Old", 50);
    archived.apply(close(old));
    archived.now_us += 8 * 86'400 * second_us;
    LeftAuction left = archived.apply(expire(old)).left.at(0);
    left.left_at = index;
    node.answer(200, to_json_text(ArchivePage{index, {left}}));
    scheduler.run_ready();
    CHECK_FALSE(house.feed().suspended());
    CHECK(node.requests().size() == 2);
    house.read_archived(old, [](auto read) { CHECK(read == AuctionHouse::ArchiveRead::kept); });
    scheduler.run_ready();
    CHECK(house.live().document(old) != nullptr);
}

TEST_CASE("commands are refused while too much that follows from the log is not stored") {
    testing::TemporaryDirectory directory;
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<testing::ManualExecutor> host{scheduler, start_us};
    AuctionHouse house(host, {.log_id = "L", .events_path = directory.file("events")},
                       std::nullopt);
    FakeLog log;
    house.follow(log);
    log.start(house);
    log.apply();
    Command lot = create("Lamp", 50);
    std::get<CreateAuction>(lot.action).description = std::string(100'000, 'x');
    SubmitError refusal = SubmitError::none;
    for (int lots = 0; refusal == SubmitError::none && lots < 1'000; ++lots) {
        house.submit(lot, [&](SubmitError why, const Outcome*) { refusal = why; });
        if (log.busy()) log.apply();
    }
    CHECK(refusal == SubmitError::overloaded);
    CHECK_FALSE(house.has_room());
}

TEST_CASE("decision records of earlier versions take an index each, and are left out") {
    Owner o;
    o.make(60);
    const std::string book = o.book().serialize();
    const auto text = [](const std::string& bytes) {
        ByteWriter out;
        out.text(bytes);
        return out.take();
    };
    AuctionBook read = read_snapshot("S" + text(book) + text("decisions"));
    CHECK(read.serialize() == book);
    const std::uint64_t next = read.last_index() + 1;
    replay(read, {next, 1, Payload(std::string("Ddecision"))});
    CHECK(read.last_index() == next);
}

TEST_CASE("a replayed book equals the one at the same index, also from a snapshot") {
    Owner o;
    const AuctionId lamp = o.make(60);
    o.submit(bid(lamp, "ann", 60));
    o.submit(close(lamp));
    o.apply();
    std::vector<LogEntry> entries{{1, 1, Payload()}};
    for (const auto& record : o.log.records) {
        entries.push_back({entries.size() + 1, 1, Payload(record)});
    }
    for (std::size_t cut = 0; cut <= entries.size(); ++cut) {
        AuctionBook book;
        for (std::size_t i = 0; i < cut; ++i) replay(book, entries[i]);
        AuctionBook next = read_snapshot(book.serialize());
        for (std::size_t i = cut; i < entries.size(); ++i) replay(next, entries[i]);
        CHECK(next.serialize() == o.book().serialize());
    }
}

// ---- Auctions that end ----

TEST_CASE("the owner appends one expire command at the closing time of an auction") {
    Owner o;
    const auto id = o.make(2);
    o.scheduler.advance_ms(1'999);
    CHECK_FALSE(o.log.busy());
    o.scheduler.advance_ms(1);
    REQUIRE(o.log.busy());
    const Command sent = decode(o.log.records.back());
    CHECK(std::get<ExpireAuction>(sent.action).auction_id == id);
    CHECK(sent.time_us >= o.book().find(id)->closing_time_us);
    o.log.apply();
    CHECK(o.book().find(id)->status == AuctionStatus::ended);
    o.scheduler.advance_ms(60'000);
    CHECK_FALSE(o.log.busy());
}

TEST_CASE("auctions that end at the same time each end once, even if the disk is slow") {
    Owner o;
    for (int i = 0; i < 3'000; ++i) o.submit(create("x", 1, 2));
    o.apply();
    o.scheduler.advance_ms(2'000);
    o.scheduler.advance_ms(5'000);
    while (o.log.busy()) o.apply();
    CHECK_FALSE(o.book().next_due_us());
    CHECK(o.book().last_index() == 6'001);
}

TEST_CASE("auctions end in the order of their closing times, and closed ones do not end") {
    Owner o;
    o.make(10);
    const auto early = o.make(2);
    const auto closed = o.make(3);
    o.submit(close(closed));
    o.apply();
    o.scheduler.advance_ms(2'000);
    o.log.apply();
    CHECK(o.book().find(early)->status == AuctionStatus::ended);
    o.scheduler.advance_ms(7'999);
    CHECK_FALSE(o.log.busy());
    o.scheduler.advance_ms(1);
    CHECK(o.log.busy());
}

TEST_CASE("a refused expire command is submitted again later") {
    Owner o;
    const auto id = o.make(2);
    o.log.refuse(AppendError::full);
    o.scheduler.advance_ms(2'500);
    CHECK(o.book().find(id)->status == AuctionStatus::open);
    o.log.refuse(AppendError::none);
    o.scheduler.advance_ms(100);
    o.apply();
    CHECK(o.book().find(id)->status == AuctionStatus::ended);
    CHECK(o.book().last_index() == 3);
}

// An owner that starts so long after the last entry of an earlier one, which has left an auction of
// 30 seconds.
struct Restarted : Owner {
    explicit Restarted(std::int64_t outage_us) : Owner(start_us + outage_us) {
        Owner before;
        id = before.make(30);
        log.restore(before.book().last_index(), before.book().serialize());
        log.own(2);
        advance_s(0);
    }
    // Follows one that has started at `outage_end_us`.
    Restarted(const Restarted& before, std::int64_t outage_end_us, std::int64_t unix_us)
        : Owner(unix_us, outage_end_us), id(before.id) {
        log.restore(before.book().last_index(), before.book().serialize());
        log.own(3);
        advance_s(0);
    }
    void advance_s(std::int64_t seconds) {
        scheduler.advance_ms(seconds * 1'000);
        for (int i = 0; i < 3; ++i) apply();
    }
    AuctionStatus status() const { return book().find(id)->status; }

    AuctionId id = 0;
};

TEST_CASE("an auction whose end has passed during an outage waits for the operator") {
    CHECK(Restarted(40 * second_us).status() == AuctionStatus::ended);  // a short interruption
    constexpr std::int64_t hold_s = limits::hold_after_outage_us / second_us;
    Restarted waiting(3'600 * second_us);
    waiting.advance_s(hold_s - 1);
    CHECK(waiting.status() == AuctionStatus::open);
    waiting.advance_s(1);
    CHECK(waiting.status() == AuctionStatus::ended);

    Restarted extended(3'600 * second_us);
    extended.submit({.action = ExtendAuctions{60}});
    extended.advance_s(59);
    CHECK(extended.status() == AuctionStatus::open);
    extended.advance_s(1);
    CHECK(extended.status() == AuctionStatus::ended);
}

TEST_CASE("a restart neither ends nor prolongs the wait after an outage") {
    constexpr std::int64_t outage_end_us = start_us + 3'600 * second_us;
    Restarted first(outage_end_us - start_us);
    const AuctionId later = first.make(10);
    Restarted second(first, outage_end_us, outage_end_us + 20 * second_us);
    CHECK(second.book().find(later)->status == AuctionStatus::ended);
    second.advance_s(limits::hold_after_outage_us / second_us - 21);
    CHECK(second.status() == AuctionStatus::open);
    second.advance_s(1);
    CHECK(second.status() == AuctionStatus::ended);
}

TEST_CASE("a node that has run through an outage holds its auctions once the log has the outage") {
    for (const bool is_logged : {false, true}) {
        Owner o;
        const AuctionId id = o.make(40);
        o.log.lose_ownership();
        o.scheduler.advance_ms(70'000);
        const auto status_after = [&](std::int64_t seconds) {
            o.apply();
            o.scheduler.advance_ms(seconds * 1'000);
            o.apply();
            return o.book().find(id)->status;
        };
        o.log.own(2);
        CHECK(status_after(1) == AuctionStatus::open);
        const HouseSetup setup{.outage_until_s = start_us / second_us + 71};
        if (is_logged) o.submit({.action = ChangeSetup{0, setup}});
        CHECK(status_after(10) == (is_logged ? AuctionStatus::open : AuctionStatus::ended));
        o.log.lose_ownership();
        o.log.own(3);
        CHECK(status_after(800) == (is_logged ? AuctionStatus::open : AuctionStatus::ended));
        CHECK(status_after(100) == AuctionStatus::ended);
    }
}

TEST_CASE("a new owner ends auctions only after it has applied an entry of its own epoch") {
    Owner o;
    o.make(2);
    o.log.lose_ownership();
    o.scheduler.advance_ms(5'000);
    CHECK_FALSE(o.log.busy());
    o.log.own(2);
    o.scheduler.advance_ms(1'000);
    CHECK(o.log.records.size() == 1);
    o.log.apply();
    o.scheduler.advance_ms(1);
    CHECK(o.log.records.size() == 2);
}

TEST_CASE("an owner that continues its epoch ends the auctions that are due") {
    Owner o;
    const AuctionId id = o.make(10);
    o.log.lose_ownership();
    o.scheduler.advance_ms(11'000);
    CHECK_FALSE(o.log.busy());
    o.log.continue_ownership();
    o.scheduler.advance_ms(100);
    o.apply();
    CHECK(o.book().find(id)->status == AuctionStatus::ended);
}

}  // namespace
}  // namespace gavel::auction
