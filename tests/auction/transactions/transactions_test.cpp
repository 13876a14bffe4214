#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/house/live_book.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"

// Two-phase commit in the book.
namespace gavel::auction {
namespace {

using Code = OutcomeCode;
using State = TransactionTable::State;
using Type = Event::Type;

// ---- Creating ----

TEST_CASE("a prepared create reserves an id, and the commit creates the auction") {
    TimedBook b;
    const auto vote = b.apply(prepare_create("t", "Lamp", 50, 60));
    CHECK(vote.outcome.code == Code::prepared);
    CHECK(vote.events.empty());
    CHECK(b.book.auctions().empty());
    CHECK(b.book.find(vote.outcome.auction_id) == nullptr);
    CHECK(b.apply(bid(vote.outcome.auction_id, "ann", 60)).outcome.code == Code::not_found);
    const auto made = b.apply(commit("t"));
    CHECK(made.outcome.code == Code::accepted);
    CHECK(made.outcome.auction_id == vote.outcome.auction_id);
    REQUIRE(made.events.size() == 1);
    CHECK(made.events[0].type == Type::created);
    CHECK(b.at(vote.outcome.auction_id).name == "Lamp");
    CHECK(b.apply(bid(vote.outcome.auction_id, "ann", 60)).outcome.code == Code::accepted);
}

TEST_CASE("the duration of an auction counts from its commit") {
    TimedBook b;
    const auto id = b.apply(prepare_create("t", "Lamp", 50, 60)).outcome.auction_id;
    CHECK_FALSE(b.book.next_due_us());
    b.now_us += 5 * second_us;
    CHECK(b.apply(commit("t")).events.at(0).time_us == start_us + 5 * second_us);
    CHECK(b.at(id).closing_time_us == start_us + 65 * second_us);
    CHECK(b.book.next_due_us() == start_us + 65 * second_us);
}

TEST_CASE("an aborted create creates no auction, and its id is not used again") {
    TimedBook b;
    const auto id = b.apply(prepare_create("t", "Lamp", 50)).outcome.auction_id;
    const auto aborted = b.apply(abort("t"));
    CHECK(aborted.outcome.code == Code::aborted);
    CHECK(aborted.outcome.auction_id == id);
    CHECK(aborted.events.empty());
    CHECK(b.book.auctions().empty());
    CHECK(b.make("Desk", 5) == id + 1);
}

TEST_CASE("ids rise with the prepares, and auctions are in the order of their commits") {
    TimedBook b;
    const auto first = b.apply(prepare_create("t-1", "a", 1)).outcome.auction_id;
    const auto second = b.apply(prepare_create("t-2", "b", 1)).outcome.auction_id;
    const auto third = b.make("c", 1);
    CHECK(second == first + 1);
    CHECK(third == first + 2);
    b.apply(commit("t-2"));
    b.apply(commit("t-1"));
    std::vector<AuctionId> order;
    for (const auto& auction : b.book.auctions()) order.push_back(auction->id);
    CHECK(order == std::vector{third, second, first});
    // Also after the book was stored, and the next id is a new one.
    TimedBook read{AuctionBook::deserialize(b.book.serialize())};
    for (std::size_t i = 0; i < order.size(); ++i) {
        CHECK(read.book.auctions()[i]->id == order[i]);
    }
    CHECK(read.make("d", 1) == first + 3);
}

// ---- Closing ----

TEST_CASE("a prepared close locks the auction, and the commit closes it") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 60);
    b.apply(bid(id, "ann", 60));
    const auto vote = b.apply(prepare_close("t", id));
    CHECK(vote.outcome.code == Code::prepared);
    CHECK(vote.outcome.bid_count == 1);
    CHECK(vote.events.empty());
    CHECK(b.book.is_locked(id));
    const auto before = b.at(id);
    const auto locked = b.apply(bid(id, "bob", 99));
    CHECK(locked.outcome.code == Code::locked);
    CHECK(locked.events.empty());
    CHECK(b.apply(bids(id, {{"bob", 99}, {"cy", 100}})).outcome.code == Code::locked);
    CHECK(b.at(id) == before);
    const auto closed = b.apply(commit("t"));
    CHECK(closed.outcome.code == Code::accepted);
    CHECK(closed.outcome.status == AuctionStatus::closed);
    CHECK(closed.outcome.bid_count == 1);
    REQUIRE(closed.events.size() == 1);
    CHECK(closed.events[0].type == Type::closed);
    CHECK_FALSE(b.book.is_locked(id));
    CHECK(b.at(id).highest_bidder() == "ann");
    CHECK(b.apply(bid(id, "bob", 99)).outcome.status == AuctionStatus::closed);
}

TEST_CASE("an aborted close unlocks the auction unchanged") {
    TimedBook b;
    const auto id = b.make("Lamp", 50, 60);
    b.apply(prepare_close("t", id));
    const auto unlocked = b.apply(abort("t"));
    CHECK(unlocked.outcome.code == Code::aborted);
    CHECK(unlocked.events.empty());
    CHECK_FALSE(b.book.is_locked(id));
    CHECK(b.apply(bid(id, "bob", 99)).outcome.code == Code::accepted);
    CHECK(b.book.next_due_us() == start_us + 60 * second_us);
    b.now_us += 60 * second_us;
    CHECK(b.apply(expire(id)).outcome.status == AuctionStatus::ended);
}

TEST_CASE("a locked auction does not end by itself: the abort ends it, the commit closes it") {
    for (const bool committed : {false, true}) {
        TimedBook b;
        const auto id = b.make("Lamp", 50, 60);
        b.apply(bid(id, "ann", 60));
        b.apply(prepare_close("t", id));
        CHECK_FALSE(b.book.next_due_us());
        b.now_us += 60 * second_us;
        CHECK(b.book.due_auctions(b.now_us, 9).empty());
        CHECK(b.apply(expire(id)).outcome.code == Code::ignored);
        // Its time is over, so the bid is refused at once.
        const auto late = b.apply(bid(id, "bob", 99)).outcome;
        CHECK(late.code == Code::not_open);
        CHECK(late.status == AuctionStatus::ended);
        const auto decided = b.apply(committed ? commit("t") : abort("t"));
        REQUIRE(decided.events.size() == 1);
        CHECK(decided.events[0].type == (committed ? Type::closed : Type::ended));
        CHECK(b.at(id).status == (committed ? AuctionStatus::closed : AuctionStatus::ended));
        CHECK(b.at(id).highest_bidder() == "ann");
        CHECK(b.apply(expire(id)).events.empty());
    }
}

TEST_CASE("a prepared close of an auction that is over has its outcome at once and locks nothing") {
    TimedBook b;
    const auto closed = b.make("Lamp", 50);
    b.apply(close(closed));
    const auto due = b.make("Desk", 50, 60);
    b.now_us += 60 * second_us;
    const auto vote = b.apply(prepare_close("t-1", closed));
    CHECK(vote.outcome.code == Code::accepted);
    CHECK(vote.outcome.status == AuctionStatus::closed);
    CHECK(vote.events.empty());
    // Its time is over, so the close ends it.
    const auto ended = b.apply(prepare_close("t-2", due));
    CHECK(ended.outcome.code == Code::accepted);
    CHECK(ended.outcome.status == AuctionStatus::ended);
    CHECK(ended.events.at(0).type == Type::ended);
    for (const char* transaction : {"t-1", "t-2"}) {
        CHECK(b.book.transactions().find(transaction)->state == State::aborted);
        CHECK(b.apply(abort(transaction)).outcome.code == Code::aborted);
        CHECK(b.apply(commit(transaction)).outcome.code == Code::contradicts);
    }
}

TEST_CASE("a prepared close of an unknown auction is refused") {
    TimedBook b;
    CHECK(b.apply(prepare_close("t", 7)).outcome.code == Code::not_found);
    CHECK(b.apply(commit("t")).outcome.code == Code::contradicts);
}

TEST_CASE("an auction is in one transaction at a time, and a second one is repeated later") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_close("t-1", id));
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == Code::locked);
    CHECK(b.apply(prepare_close("t-2", id)).outcome.code == Code::in_transaction);
    CHECK(b.apply(close(id)).outcome.code == Code::in_transaction);
    b.apply(abort("t-1"));
    CHECK(b.apply(prepare_close("t-2", id)).outcome.code == Code::prepared);
}

TEST_CASE("a transaction without a decision is overdue at its deadline") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    CHECK_FALSE(b.book.transactions().next_deadline_us());
    b.apply(prepare_close("t", id));
    CHECK(b.book.transactions().next_deadline_us() == start_us + vote_time_us);
    CHECK(b.book.transactions().overdue(start_us + vote_time_us - 1, 9).empty());
    const AuctionBook stored = AuctionBook::deserialize(b.book.serialize());
    CHECK(stored.transactions().overdue(start_us + vote_time_us, 9) ==
          std::vector<std::string>{"t"});
    b.apply(abort("t"));
    CHECK(b.book.transactions().overdue(start_us + vote_time_us, 9).empty());
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == Code::accepted);
}

TEST_CASE("a snapshot keeps the deadline of a decided transaction") {
    for (const Command& decision : {commit("t"), abort("t")}) {
        TimedBook b;
        b.apply(prepare_close("t", b.make("Lamp", 50)));
        b.book = AuctionBook::deserialize(b.book.serialize());
        b.apply(decision);
        const AuctionBook stored = AuctionBook::deserialize(b.book.serialize());
        CHECK(stored.transactions().find("t")->deadline_us == start_us + vote_time_us);
    }
}

TEST_CASE("replicas have equal snapshots, although an older one lacked a transaction's deadline") {
    TimedBook replayed;
    replayed.rules_version = Command::rules_with_kept_deadlines - 1;
    replayed.apply(prepare_close("t", replayed.make("Lamp", 50)));
    replayed.apply(commit("t"));
    TimedBook restored{.book = AuctionBook::deserialize(replayed.book.serialize())};
    replayed.rules_version = format_version;
    for (TimedBook* replica : {&replayed, &restored}) replica->make("Vase", 50);
    CHECK(restored.book.serialize() == replayed.book.serialize());
}

TEST_CASE("transactions are listed the newest first, and commits until all have acknowledged") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_create("t-1", "Desk", 5));
    b.apply(commit("t-1"));
    b.apply(prepare_close("t-2", id));
    Command refused = abort("t-2");
    refused.action = AbortTransaction{"t-2", "too late", "history_service", {"auction_service"}};
    b.apply(refused);
    b.apply(abort("never-prepared"));
    const auto check = [](const AuctionBook& book, std::size_t unfinished) {
        const auto& table = book.transactions();
        const auto newest = table.newest(~0ULL, 9);
        REQUIRE(newest.size() == 2);
        CHECK(newest[0].first == "t-2");
        CHECK(newest[0].second->details.name == "Lamp");
        CHECK(newest[0].second->details.refused_by == "history_service");
        CHECK(newest[1].second->details.name == "Desk");
        const auto next_page = table.newest(newest[0].second->vote.index, 9);
        REQUIRE(next_page.size() == 1);
        CHECK(next_page[0].first == "t-1");
        CHECK(table.unfinished(9).size() == unfinished);
    };
    check(b.book, 1);
    check(AuctionBook::deserialize(b.book.serialize()), 1);
    b.apply(finish("t-1", {"auction_service"}));
    b.apply(finish("t-2", {"auction_service"}));  // ignored for an abort
    check(b.book, 0);
    check(AuctionBook::deserialize(b.book.serialize()), 0);
}

// ---- Repeated and wrong commands ----

TEST_CASE("a repeated prepare, commit or abort has the first outcome and no second effect") {
    TimedBook b;
    const auto vote = b.apply(prepare_create("t", "Lamp", 50)).outcome;
    CHECK(b.apply(prepare_create("t", "Lamp", 50)).outcome == vote);
    const auto made = b.apply(commit("t")).outcome;
    b.apply(bid(made.auction_id, "ann", 60));
    const auto again = b.apply(commit("t"));
    CHECK(again.outcome == made);
    CHECK(again.events.empty());
    CHECK(b.apply(prepare_create("t", "Lamp", 50)).outcome == vote);
    CHECK(b.book.auctions().size() == 1);

    b.apply(prepare_close("u", made.auction_id));
    const auto aborted = b.apply(abort("u")).outcome;
    CHECK(b.apply(abort("u")).outcome == aborted);
    // An aborted transaction is not prepared again.
    CHECK(b.apply(prepare_close("u", made.auction_id)).outcome == aborted);
    CHECK_FALSE(b.book.is_locked(made.auction_id));
}

TEST_CASE("an abort that comes before its prepare aborts it") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const auto aborted = b.apply(abort("t")).outcome;
    CHECK(aborted.code == Code::aborted);
    CHECK(b.apply(prepare_close("t", id)).outcome == aborted);
    CHECK_FALSE(b.book.is_locked(id));
}

TEST_CASE("a decision that contradicts the first one is refused") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_close("t-1", id));
    const auto closed = b.apply(commit("t-1")).outcome;
    const auto refused = b.apply(abort("t-1"));
    CHECK(refused.outcome.code == Code::contradicts);
    CHECK(refused.outcome.index == closed.index);
    CHECK(b.at(id).status == AuctionStatus::closed);

    b.apply(prepare_create("t-2", "Desk", 5));
    b.apply(abort("t-2"));
    CHECK(b.apply(commit("t-2")).outcome.code == Code::contradicts);
    CHECK(b.book.auctions().size() == 1);
    // The first decision is unchanged.
    CHECK(b.apply(commit("t-1")).outcome == closed);
}

TEST_CASE("a commit without a prepare is refused, and the transaction can still be prepared") {
    TimedBook b;
    const auto refused = b.apply(commit("t"));
    CHECK(refused.outcome.code == Code::not_prepared);
    CHECK(refused.events.empty());
    CHECK(b.apply(prepare_create("t", "Lamp", 50)).outcome.code == Code::prepared);
}

TEST_CASE("the id of a transaction cannot be used for another action") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_create("t", "Desk", 5));
    CHECK(b.apply(prepare_create("t", "Desk", 6)).outcome.code == Code::contradicts);
    CHECK(b.apply(prepare_close("t", id)).outcome.code == Code::contradicts);
    CHECK_FALSE(b.book.is_locked(id));
}

TEST_CASE("a prepare that is repeated with another seed has its first vote") {
    TimedBook b;
    const auto prepared = [](char seed) {
        Command command = prepare_create("t", "Lamp", 50);
        auto& create = std::get<CreateAuction>(std::get<PrepareTransaction>(command.action).action);
        create.rules = AuctionRules();
        create.rules->seller = "sue";
        create.seed = std::string(limits::seed_bytes, seed);
        return command;
    };
    const auto vote = b.apply(prepared('a')).outcome;
    CHECK(vote.code == Code::prepared);
    CHECK(b.apply(prepared('b')).outcome == vote);
}

TEST_CASE("a transaction is remembered for a day of log time") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_create("t-1", "Desk", 5));
    b.apply(commit("t-1"));
    b.apply(abort("t-2"));
    b.apply(prepare_close("t-3", id));
    b.now_us += limits::transaction_keep_us - 1;
    CHECK(b.apply(commit("t-1")).outcome.code == Code::accepted);
    CHECK(b.apply(commit("t-2")).outcome.code == Code::contradicts);
    b.now_us += 1;
    CHECK(b.apply(commit("t-1")).outcome.code == Code::not_prepared);
    CHECK(b.apply(commit("t-2")).outcome.code == Code::not_prepared);
    // A prepared transaction is kept until its decision.
    CHECK(b.apply(commit("t-3")).outcome.code == Code::accepted);
}

TEST_CASE("a full table refuses new transactions and accepts decisions") {
    TimedBook b;
    for (std::size_t i = 0; i < limits::max_prepared_transactions; ++i) {
        b.apply(prepare_create("t-" + std::to_string(i), "Lamp", 50));
    }
    CHECK(b.apply(prepare_create("more", "Lamp", 50)).outcome.code == Code::transactions_full);
    CHECK(b.apply(commit("t-0")).outcome.code == Code::accepted);
    // The refusal was temporary.
    CHECK(b.apply(prepare_create("more", "Lamp", 50)).outcome.code == Code::prepared);
}

TEST_CASE("a full table forgets the oldest decision, and refuses its old prepare by its age" *
          doctest::test_suite("slow")) {
    TimedBook b;
    b.rules_version = Command::rules_with_conditions;
    const auto began = [](Command command, std::int64_t began_us) {
        std::get<PrepareTransaction>(command.action).began_us = began_us;
        return command;
    };
    for (std::size_t i = 0; i < limits::max_decided_transactions; ++i) {
        const auto name = "t-" + std::to_string(i);
        b.apply(began(prepare_create(name, "Desk", 5), start_us));
        b.apply(commit(name));
    }
    CHECK(b.apply(commit("t-0")).outcome.code == Code::accepted);
    b.apply(began(prepare_create("u", "Desk", 5), start_us + 1));
    b.apply(commit("u"));
    CHECK(b.apply(commit("t-0")).outcome.code == Code::not_prepared);
    CHECK(b.apply(commit("t-1")).outcome.code == Code::accepted);
    CHECK(b.apply(began(prepare_create("t-0", "Desk", 5), start_us)).outcome.code == Code::aborted);
    CHECK(b.book.auctions().size() == limits::max_decided_transactions + 1);
}

TEST_CASE("the oldest aborted transactions are forgotten first, and no committed one" *
          doctest::test_suite("slow")) {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_create("t", "Desk", 5));
    const auto made = b.apply(commit("t")).outcome;
    for (std::size_t i = 0; i <= limits::max_decided_transactions; ++i) {
        b.apply(abort("a-" + std::to_string(i)));
    }
    CHECK(b.book.transactions().find("a-0") == nullptr);
    CHECK(b.book.transactions().find("a-1") != nullptr);
    CHECK(b.apply(commit("t")).outcome == made);
    CHECK(b.apply(prepare_close("a-0", id)).outcome.code == Code::prepared);
}

// ---- Keys ----

TEST_CASE("the key of a prepare has the outcome of the commit") {
    TimedBook b;
    const auto key = with_key(create("Lamp", 50), "k").idempotency;
    b.apply(with_key(prepare_create("t", "Lamp", 50), "k"));
    CHECK_FALSE(b.book.first_outcome(*key));
    const auto made = b.apply(commit("t")).outcome;
    CHECK(b.book.first_outcome(*key) == made);
    // A plain create with the key, and a prepare of another transaction, make no second auction.
    CHECK(b.apply(with_key(create("Lamp", 50), "k")).outcome == made);
    CHECK(b.apply(with_key(prepare_create("t-2", "Lamp", 50), "k")).outcome == made);
    CHECK(b.book.auctions().size() == 1);
    CHECK(b.apply(with_key(prepare_create("t-3", "Desk", 50), "k", 2)).outcome.code ==
          Code::key_reused);
}

TEST_CASE("a key whose transaction was aborted can be used again") {
    TimedBook b;
    b.apply(with_key(prepare_create("t-1", "Lamp", 50), "k"));
    b.apply(abort("t-1"));
    b.apply(with_key(prepare_create("t-2", "Lamp", 50), "k"));
    CHECK(b.apply(commit("t-2")).outcome.code == Code::accepted);
    CHECK(b.book.auctions().size() == 1);
}

TEST_CASE("a temporary refusal is not remembered under a key") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(prepare_close("t", id));
    CHECK(b.apply(with_key(bid(id, "ann", 60), "bid")).outcome.code == Code::locked);
    CHECK(b.apply(with_session(bid(id, "bob", 61), 7, 1)).outcome.code == Code::locked);
    CHECK(b.apply(with_key(close(id), "close")).outcome.code == Code::in_transaction);
    b.apply(abort("t"));
    CHECK(b.apply(with_key(bid(id, "ann", 60), "bid")).outcome.code == Code::accepted);
    CHECK(b.apply(with_session(bid(id, "bob", 61), 7, 1)).outcome.code == Code::accepted);
    CHECK(b.apply(with_key(close(id), "close")).outcome.code == Code::accepted);
}

TEST_CASE("a key or serial belongs to its transaction until the decision") {
    for (const bool in_session : {false, true}) {
        TimedBook b;
        const auto keyed = [in_session](Command command) {
            return in_session ? with_session(std::move(command), 7, 1)
                              : with_key(std::move(command), "k");
        };
        b.apply(keyed(prepare_create("t-1", "Lamp", 50)));
        for (const auto& command : {create("Lamp", 50), prepare_create("t-2", "Lamp", 50)}) {
            CHECK(b.apply(keyed(command)).outcome.code == Code::in_transaction);
        }
        const AuctionBook stored = AuctionBook::deserialize(b.book.serialize());
        CHECK(stored.transactions().holds_key_of(keyed(create("Lamp", 50))) != nullptr);
        const auto made = b.apply(commit("t-1")).outcome;
        CHECK(b.apply(keyed(create("Lamp", 50))).outcome == made);
        CHECK(b.apply(keyed(prepare_create("t-2", "Lamp", 50))).outcome == made);
        CHECK(b.book.auctions().size() == 1);
    }
}

// ---- Events ----

TEST_CASE("a committed transaction has the events of any other command") {
    LiveBook live;
    live.apply(prepare_create("t-1", "Lamp", 50, 60));
    CHECK(live.book().auctions().empty());
    EventBatch events;
    const auto made = live.apply(commit("t-1"), &events);
    CHECK(events.event_count() == 1);
    const auto document = live.document(made.auction_id);
    REQUIRE(document != nullptr);
    live.apply(bid(made.auction_id, "ann", 60));
    live.apply(prepare_close("t-2", made.auction_id), &events);
    CHECK(events.event_count() == 1);
    CHECK(document->current().status == AuctionStatus::open);
    live.apply(commit("t-2"), &events);
    CHECK(events.json(1, 2).find(R"("type":"closed")") != std::string::npos);
    CHECK(document->current().status == AuctionStatus::closed);
}

}  // namespace
}  // namespace gavel::auction
