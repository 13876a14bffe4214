#include "services/auction/house/auction_house.h"

#include <doctest/doctest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/contract/limits.h"
#include "tests/auction/fake_log.h"
#include "tests/auction/sale_commands.h"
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

    enum class Start : std::uint8_t { now, later };
    explicit Owner(std::int64_t unix_us = start_us, std::int64_t earlier_served_us = 0,
                   Start start = Start::now)
        : host(scheduler, unix_us),
          house(std::make_unique<AuctionHouse>(
              host, AuctionHouse::Options{.log_id = "L", .earlier_served_us = earlier_served_us},
              std::nullopt)) {
        house->follow(log);
        if (start == Start::later) return;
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
    // Returns the id of the command's lot or sale.
    AuctionId make(Command command) {
        const auto made = submit(std::move(command));
        apply();
        const Outcome& outcome = made->at(0).outcome.value();
        return outcome.sale_id != 0 ? outcome.sale_id : outcome.auction_id;
    }
    AuctionId make(std::int64_t duration_seconds = 0) {
        return make(create("Lamp", 50, duration_seconds));
    }
    void pass_s(std::int64_t seconds, bool has_gateway = false) {
        for (std::int64_t i = 0; i < seconds; ++i) {
            scheduler.advance_ms(1'000);
            if (has_gateway) house->note_gateway_ms();
            apply();
            apply();
        }
    }
    AuctionStatus status(AuctionId id) const { return book().find(id)->status; }
    std::int64_t left_s(AuctionId id) const {
        const Auction& lot = *book().find(id);
        return (lot.in_log_time(lot.closing_time_us) - house->clock().now_us()) / second_us;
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
    o.house->set_common_rules(Command::oldest_rules_in_cluster);
    o.make();
    CHECK(rules_of_last() == Command::oldest_rules_in_cluster);

    o.house->set_common_rules(Command::current_rules_version);
    o.make();
    CHECK(rules_of_last() == Command::current_rules_version);
    o.house->set_common_rules(0);  // a node does not answer, but it can read this log
    o.make();
    CHECK(rules_of_last() == Command::current_rules_version);
}

TEST_CASE("an owner gives the book of an older release a newer format before it serves") {
    Owner o(start_us, 0, Owner::Start::later);
    TimedBook older;
    older.apply(under(Command::oldest_rules_in_cluster - 1, create("Lamp", 50)));
    o.log.attach(*o.house);
    o.log.restore(older.book.last_index(), older.book.serialize());
    o.log.own(1);
    o.log.apply();
    CHECK_FALSE(o.house->is_current());
    o.log.apply();
    CHECK(o.house->is_current());
    CHECK(o.book().rules_version() == Command::current_rules_version);
    CHECK(o.book().auctions().size() == 1);
}

TEST_CASE("an owner decides a transaction that release 0.7 has left prepared") {
    constexpr std::uint8_t rules_of_0_7 = 35;
    Owner o(start_us, 0, Owner::Start::later);
    TimedBook older;
    const AuctionId id = older.apply(under(rules_of_0_7, create("Lamp", 50))).outcome.auction_id;
    Command prepare = prepare_close("t", id);
    std::get<PrepareTransaction>(prepare.action).vote_time_us = 2 * second_us;
    older.apply(under(rules_of_0_7, prepare));
    o.log.attach(*o.house);
    o.log.restore(older.book.last_index(), older.book.serialize());
    o.log.own(1);
    o.log.apply();
    const auto code_of_bid = [&] {
        const auto answers = o.submit(bid(id, "ann", 60));
        o.apply();
        return answers->at(0).outcome->code;
    };
    CHECK(code_of_bid() == OutcomeCode::locked);

    o.pass_s(3);
    CHECK(o.book().transactions().find("t")->state == TransactionTable::State::aborted);
    CHECK(code_of_bid() == OutcomeCode::accepted);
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

// ---- Outages and the clock ----

// An owner that starts so long after the last entry of an earlier one, which has left an auction of
// five minutes.
struct Restarted : Owner {
    explicit Restarted(std::int64_t after_s, const ServedTimes& known = {},
                       std::int64_t earlier_served_us = 0)
        : Owner(start_us + after_s * second_us, earlier_served_us, Start::later) {
        Owner before;
        id = before.make(300);
        log.attach(*house);
        log.restore(before.book().last_index(), before.book().serialize());
        house->outages().learn(known);
        log.own(2);
    }

    AuctionId id = 0;
};

TEST_CASE("a bid just after an outage is accepted, because the time is given back before it") {
    Restarted o(600);
    CHECK(o.submit(bid(o.id, "ann", 60))->at(0).refusal == SubmitError::no_leader);
    o.log.apply();  // it has caught up
    const auto answers = o.submit(bid(o.id, "ann", 60));
    o.apply();
    CHECK(answers->at(0).outcome->code == OutcomeCode::accepted);
    CHECK(o.left_s(o.id) == 300);
    CHECK(o.log.records.size() == 2);
}

TEST_CASE("an outage begins when the house has last served, and not at its last entry") {
    const std::int64_t served_us = start_us + 290 * second_us;
    for (const bool is_from_release_0_7 : {false, true}) {
        const ServedTimes known{is_from_release_0_7 ? 0 : served_us};
        Restarted soon(298, known, is_from_release_0_7 ? served_us : 0);
        soon.pass_s(2);
        CHECK(soon.status(soon.id) == AuctionStatus::ended);
        Restarted later(330, known, is_from_release_0_7 ? served_us : 0);
        later.apply();
        later.apply();
        CHECK(later.left_s(later.id) == 120);
    }
}

TEST_CASE("the time without a leader or with a full disk is given back, also if an entry is lost") {
    Owner o;
    const AuctionId id = o.make(600);
    o.pass_s(590);
    SUBCASE("leader") {
        o.log.lose_ownership();
        o.scheduler.advance_ms(200'000);
        o.log.own(2);
        o.log.apply();
        REQUIRE(o.log.busy());
        o.log.replace_by_other(3);
        o.log.apply();
        o.log.own(4);
    }
    SUBCASE("disk") {
        o.log.refuse(AppendError::full);
        o.scheduler.advance_ms(200'000);
        o.log.refuse(AppendError::none);
    }
    o.pass_s(1);
    CHECK(o.status(id) == AuctionStatus::open);
    CHECK(std::abs(o.left_s(id) - 200) <= 2);
}

TEST_CASE("the time in which the log commits nothing is given back, although it takes bids") {
    Owner o;
    const AuctionId id = o.make(600);
    const AuctionId other = o.make(3'600);
    o.pass_s(595);
    o.submit(bid(id, "ann", 60));
    o.scheduler.advance_ms(7'000);
    CHECK(o.house->hold_on(bid(id, "bob", 70)) == SubmitError::end_undecided);
    o.submit(bid(other, "bob", 70));
    o.scheduler.advance_ms(6'000);
    CHECK(o.submit(bid(other, "cy", 80))->at(0).refusal == SubmitError::no_leader);
    o.apply();
    o.pass_s(1);
    CHECK(o.status(id) == AuctionStatus::open);
    CHECK(std::abs(o.left_s(id) - 120) <= 2);
}

TEST_CASE("a log that is slow, or stalls for a few seconds, causes no outage") {
    Owner o;
    const AuctionId id = o.make(30);
    for (int i = 0; i < 10; ++i) {
        o.submit(bid(id, "ann", 60 + i));
        o.scheduler.advance_ms(4'000);
        o.apply();
    }
    o.pass_s(1);
    CHECK(o.status(id) == AuctionStatus::ended);
}

TEST_CASE("an owner that has lost its majority ends no lot, also before it notices that") {
    Owner o;
    const AuctionId id = o.make(300);
    o.pass_s(299);
    o.log.is_cut_off = true;
    o.pass_s(2);
    CHECK(o.log.records.size() == 1);
    o.log.lose_ownership();
    o.scheduler.advance_ms(40'000);
    o.log.is_cut_off = false;
    o.log.continue_ownership();
    o.apply();
    CHECK(o.left_s(id) == 120);
}

TEST_CASE("without a gateway only anonymous lots without rules end, and the others get the time") {
    Owner o;
    const AuctionId plain = o.make(200);
    const AuctionId ruled = o.make(create(proxy_rules(), 50, 200));
    o.pass_s(199, true);
    o.pass_s(75);
    CHECK(o.status(plain) == AuctionStatus::ended);
    CHECK(o.status(ruled) == AuctionStatus::open);
    CHECK(o.house->hold_on(bid(ruled, "ann", 60)) == SubmitError::end_undecided);
    CHECK(o.house->hold_on(close(ruled)) == SubmitError::end_undecided);
    o.pass_s(1, true);
    CHECK(o.left_s(ruled) == 120);
    CHECK(o.house->hold_on(bid(ruled, "ann", 60)) == SubmitError::none);
}

TEST_CASE("a lot ends with the first report of a gateway after its end, which is asked for then") {
    Owner o;
    const AuctionId id = o.make(create(proxy_rules(), 50, 5));
    o.pass_s(4, true);
    o.scheduler.advance_ms(700);
    CHECK(o.house->note_gateway_ms() == 301);
    o.pass_s(5);
    CHECK(o.status(id) == AuctionStatus::open);
    o.pass_s(1, true);
    CHECK(o.status(id) == AuctionStatus::ended);
}

TEST_CASE("a house that has never had a gateway waits for none") {
    Owner o;
    const AuctionId id = o.make(create(proxy_rules(), 50, 20));
    o.pass_s(20);
    CHECK(o.status(id) == AuctionStatus::ended);
}

// A sale that opens next week, and an open one whose lot ends in an hour.
struct TwoSales : Owner {
    TwoSales() {
        SaleDetails details = evening(start_us + 7 * 86'400 * second_us);
        details.opens_at_us = details.closes_at_us - second_us;
        next_week = make({.action = CreateSale{details}});
        const SaleId today = make({.action = CreateSale{evening()}});
        lot = make(lot_of(today));
        make(steer(today, SaleStep::open));
    }
    SaleId next_week = 0;
    AuctionId lot = 0;
};

TEST_CASE("a clock that jumps ahead and returns changes nothing, and a later outage counts") {
    for (const std::int64_t step_s : {3'600, 30 * 86'400}) {
        CAPTURE(step_s);
        TwoSales o;
        const std::string before = o.book().serialize();
        o.host.unix_us += step_s * second_us;
        o.pass_s(14 * 60);
        CHECK(o.house->hold_on(bid(o.lot, "ann", 60)) == SubmitError::none);
        o.host.unix_us -= step_s * second_us;
        o.pass_s(36 * 60);
        CHECK(o.book().serialize() == before);

        o.log.lose_ownership();
        o.scheduler.advance_ms(600'000);
        o.log.own(2);
        o.apply();
        o.apply();
        CHECK(o.left_s(o.lot) == 600);
    }
}

TEST_CASE("a clock that jumps back and returns changes no end") {
    TwoSales o;
    o.host.unix_us -= 3'600 * second_us;
    o.pass_s(15);
    CHECK(o.left_s(o.lot) == 7'200 - 15);
    o.host.unix_us += 3'600 * second_us + 1'000;
    o.pass_s(15);
    CHECK(o.left_s(o.lot) == 3'600 - 30);
    CHECK(o.book().public_clock().offset_us() == 0);
}

TEST_CASE("a clock that was behind at a start returns at once, and the hidden time is a new step") {
    TwoSales o;
    o.host.unix_us -= 3'600 * second_us;
    o.pass_s(15);
    o.host.unix_us += (3'600 + 30) * second_us;
    o.pass_s(15);
    CHECK(o.book().public_clock().offset_us() == 0);
    CHECK(o.left_s(o.lot) == 3'600 - 30);
    o.pass_s(15 * 60);
    CHECK(o.book().public_clock().offset_us() == 30 * second_us);
}

TEST_CASE("no lot ends while a step ahead is on probation, and a step that lasts is an outage") {
    TwoSales o;
    o.pass_s(3'500);
    o.host.unix_us += 1'000 * second_us;
    o.pass_s(15 * 60);
    CHECK(o.status(o.lot) == AuctionStatus::open);
    CHECK(o.house->hold_on(bid(o.lot, "ann", 60)) == SubmitError::end_undecided);
    o.pass_s(2);
    CHECK(o.book().public_clock().offset_us() == 1'000 * second_us);
    CHECK(o.left_s(o.lot) == 999);
    CHECK(o.house->hold_on(bid(o.lot, "ann", 60)) == SubmitError::none);
}

TEST_CASE("a step that concerns no announced time is followed after ten seconds") {
    Owner o;
    const AuctionId id = o.make(60);
    o.host.unix_us += 3'600 * second_us;
    o.pass_s(12);
    CHECK(o.book().public_clock().offset_us() == 3'600 * second_us);
    CHECK(o.left_s(id) == 48);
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
    const AuctionId id = o.make(5);
    o.log.lose_ownership();
    o.scheduler.advance_ms(6'000);
    CHECK_FALSE(o.log.busy());
    o.log.continue_ownership();
    o.scheduler.advance_ms(100);
    o.apply();
    CHECK(o.book().find(id)->status == AuctionStatus::ended);
}

}  // namespace
}  // namespace gavel::auction
