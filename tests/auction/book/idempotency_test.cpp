#include <doctest/doctest.h>

#include <string>

#include "services/auction/book/keys/idempotency_table.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"

namespace gavel::auction {
namespace {

// ---- Idempotency keys ----

TEST_CASE("a repeated key has the first outcome and no second effect") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const auto first = b.apply(with_key(bid(id, "ann", 60), "k"));
    CHECK(first.events.size() == 1);
    b.apply(bid(id, "bob", 70));
    const auto again = b.apply(with_key(bid(id, "ann", 60), "k"));
    CHECK(again.outcome == first.outcome);
    CHECK(again.outcome.index == 2);
    CHECK(again.events.empty());
    CHECK(b.at(id).bids.size() == 2);
    CHECK(b.book.first_outcome(*with_key(bid(id, "ann", 60), "k").idempotency) == first.outcome);
}

TEST_CASE("creating with the same key twice makes one auction") {
    TimedBook b;
    const auto first = b.apply(with_key(create("Lamp", 50), "k"));
    const auto again = b.apply(with_key(create("Lamp", 50), "k"));
    CHECK(again.outcome.auction_id == first.outcome.auction_id);
    CHECK(b.book.auctions().size() == 1);
}

TEST_CASE("a repeated note of a request reads the first one, unless its credential differs") {
    TimedBook b;
    const auto note = [&b](const NoteRequest& request) {
        return b.apply(with_key({.action = request}, "k", fingerprint_of(request))).outcome;
    };
    const Outcome first = note({.note = 1'700'000'000'000, .credential = 7});
    CHECK(first.code == OutcomeCode::noted);
    CHECK(first.note == 1'700'000'000'000);
    CHECK(note({.note = 5, .credential = 7}) == first);
    CHECK(note({.note = 5, .credential = 8}).code == OutcomeCode::key_reused);
}

TEST_CASE("a key with another request is refused") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(with_key(bid(id, "ann", 60), "k", 1));
    const auto other = b.apply(with_key(bid(id, "ann", 99), "k", 2));
    CHECK(other.outcome.code == OutcomeCode::key_reused);
    CHECK(other.events.empty());
    CHECK(b.at(id).bids.size() == 1);
}

TEST_CASE("the same key in another scope is a different key") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(with_key(bid(id, "ann", 60), "k", 1, "POST /a"));
    CHECK(b.apply(with_key(bid(id, "ann", 70), "k", 1, "POST /b")).events.size() == 1);
    // The end of the scope and the beginning of the key are distinguished.
    CHECK(b.apply(with_key(bid(id, "ann", 80), "bk", 1, "POST /a")).events.size() == 1);
    CHECK(b.apply(with_key(bid(id, "ann", 90), "k", 1, "POST /ab")).events.size() == 1);
}

TEST_CASE("refusals are remembered, too") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    CHECK(b.apply(with_key(bid(id, "ann", 40), "low")).outcome.code == OutcomeCode::too_low);
    CHECK(b.apply(with_key(bid(7, "ann", 40), "none")).outcome.code == OutcomeCode::not_found);
    CHECK(b.apply(with_key(bid(id, "ann", 60), "high")).outcome.code == OutcomeCode::accepted);
    const auto again = b.apply(with_key(bid(id, "ann", 40), "low"));
    CHECK(again.outcome.code == OutcomeCode::too_low);
    CHECK(again.outcome.bid_count == 0);
    CHECK(again.outcome.index == 2);
    CHECK(b.apply(with_key(bid(7, "ann", 40), "none")).outcome.index == 3);
}

TEST_CASE("a command with a condition has no effect after its auction has changed") {
    TimedBook b;
    const auto lamp = b.make("Lamp", 50);
    const auto desk = b.make("Desk", 50);
    const std::uint64_t seen = b.book.last_index();
    b.apply(bid(desk, "ann", 60));
    b.apply(bid(lamp, "ann", 50));  // refused: no change
    CHECK(b.apply(if_unchanged(bid(lamp, "ann", 60), seen)).outcome.code == OutcomeCode::accepted);
    const Auction before = b.at(lamp);
    for (const Command& late :
         {bid(lamp, "bob", 90), bids(lamp, {{"bob", 90}}), close(lamp), prepare_close("t", lamp)}) {
        const Applied applied = b.apply(if_unchanged(late, seen));
        CHECK(applied.outcome.code == OutcomeCode::changed);
        CHECK(applied.outcome.auction_id == lamp);
        CHECK(applied.events.empty());
        CHECK_FALSE(applied.receipt);
    }
    CHECK(b.at(lamp) == before);
    CHECK_FALSE(b.book.is_locked(lamp));
    CHECK(b.apply(if_unchanged(bid(99, "bob", 90), seen)).outcome.code == OutcomeCode::not_found);
    CHECK(b.apply(if_unchanged(close(lamp), before.changed_index)).outcome.code ==
          OutcomeCode::accepted);
}

TEST_CASE(
    "a known key is checked before the condition, and a failed condition leaves the key free") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const Command first = with_key(if_unchanged(bid(id, "ann", 60), 1), "k");
    const Outcome taken = b.apply(first).outcome;
    CHECK(b.apply(first).outcome == taken);
    const Command late = with_key(if_unchanged(bid(id, "bob", 70), 1), "l");
    CHECK(b.apply(late).outcome.code == OutcomeCode::changed);
    CHECK(b.apply(late).outcome.code == OutcomeCode::changed);
    CHECK(b.apply(with_key(if_unchanged(bid(id, "bob", 70), 2), "l")).outcome.code ==
          OutcomeCode::accepted);
}

TEST_CASE("a condition is checked before the lock of a transaction") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(bid(id, "ann", 60));
    b.apply(prepare_close("t", id));
    CHECK(b.apply(if_unchanged(bid(id, "bob", 70), 1)).outcome.code == OutcomeCode::changed);
    CHECK(b.apply(if_unchanged(bid(id, "bob", 70), 2)).outcome.code == OutcomeCode::locked);
    CHECK(b.apply(if_unchanged(close(id), 1)).outcome.code == OutcomeCode::changed);
}

TEST_CASE("a key is remembered for a day of log time") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(with_key(bid(id, "ann", 60), "k"));
    b.now_us = start_us + limits::idempotency_keep_us - 1;
    CHECK(b.apply(with_key(bid(id, "ann", 60), "k")).outcome.code == OutcomeCode::accepted);
    b.now_us += 1;
    CHECK(b.apply(with_key(bid(id, "ann", 60), "k")).outcome.code == OutcomeCode::too_low);
}

TEST_CASE(
    "before format 19 a full table of keys refuses new keys, serves old ones, and is free a day "
    "later" *
    doctest::test_suite("slow")) {
    TimedBook b;
    b.rules_version = Command::rules_with_people;
    const auto id = b.make("Lamp", 50);
    for (std::size_t i = 0; i < limits::max_idempotency_keys; ++i) {
        b.apply(with_key(close(7), std::to_string(i)));
    }
    const auto refused = b.apply(with_key(bid(id, "ann", 60), "new"));
    CHECK(refused.outcome.code == OutcomeCode::keys_full);
    CHECK(refused.events.empty());
    CHECK_FALSE(b.book.first_outcome(*with_key(close(1), "new").idempotency));
    CHECK(b.apply(with_key(close(7), "0")).outcome.code == OutcomeCode::not_found);
    CHECK(b.apply(bid(id, "ann", 60)).outcome.code == OutcomeCode::accepted);
    b.now_us += limits::idempotency_keep_us;
    CHECK(b.apply(with_key(bid(id, "ann", 70), "new")).outcome.code == OutcomeCode::accepted);
}

// ---- Sessions ----

TEST_CASE("a repeated serial has its first outcome and no second effect") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const auto first = b.apply(with_session(bid(id, "ann", 60), 7, 1));
    CHECK(first.outcome.code == OutcomeCode::accepted);
    b.apply(bid(id, "bob", 70));
    const auto again = b.apply(with_session(bid(id, "ann", 60), 7, 1));
    CHECK(again.outcome == first.outcome);
    CHECK(again.events.empty());
    CHECK(b.at(id).bids.size() == 2);
    CHECK(b.book.first_outcome(SessionKey{7, 1, 1, 1}) == first.outcome);
    CHECK_FALSE(b.book.first_outcome(SessionKey{7, 2, 1, 1}));
}

TEST_CASE("a refusal is remembered under its serial") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    const auto refused = b.apply(with_session(bid(id, "ann", 50), 7, 1));
    CHECK(refused.outcome.code == OutcomeCode::too_low);
    b.apply(close(id));
    CHECK(b.apply(with_session(bid(id, "ann", 50), 7, 1)).outcome == refused.outcome);
}

TEST_CASE("each session has its own serials") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    CHECK(b.apply(with_session(bid(id, "ann", 60), 7, 1)).outcome.index == 2);
    CHECK(b.apply(with_session(bid(id, "bob", 70), 8, 1)).outcome.index == 3);
    CHECK(b.apply(with_session(bid(id, "bob", 70), 7, 2)).outcome.code == OutcomeCode::too_low);
    CHECK(b.at(id).bids.size() == 2);
}

TEST_CASE("serials can come in any order, and with gaps") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    for (const std::uint64_t serial : {9, 3, 5}) {
        const auto amount = static_cast<std::int64_t>(60 + b.book.last_index());
        CHECK(b.apply(with_session(bid(id, "ann", amount), 7, serial, 3)).outcome.code ==
              OutcomeCode::accepted);
    }
    CHECK(b.book.first_outcome(SessionKey{7, 9, 3, 1})->index == 2);
    CHECK(b.book.first_outcome(SessionKey{7, 3, 3, 1})->index == 3);
    CHECK_FALSE(b.book.first_outcome(SessionKey{7, 4, 3, 1}));
}

TEST_CASE("an answered request is forgotten, and a late repetition has no effect") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(with_session(bid(id, "ann", 60), 7, 1, 1));
    b.apply(with_session(bid(id, "ann", 70), 7, 2, 1));
    b.apply(with_session(bid(id, "ann", 80), 7, 3, 2));
    const auto stray = b.apply(with_session(bid(id, "ann", 90), 7, 1, 1));
    CHECK(stray.outcome.code == OutcomeCode::session_expired);
    CHECK(stray.events.empty());
    CHECK(b.at(id).current_bid() == money(80));
    CHECK(b.book.first_outcome(SessionKey{7, 1, 1, 1})->code == OutcomeCode::session_expired);
    CHECK(b.book.first_outcome(SessionKey{7, 2, 1, 1})->index == 3);
    // An earlier request that arrives late does not move the window back.
    b.apply(with_session(bid(id, "ann", 90), 7, 4, 1));
    CHECK(b.apply(with_session(close(id), 7, 1, 1)).outcome.code == OutcomeCode::session_expired);
    CHECK(b.at(id).status == AuctionStatus::open);
}

TEST_CASE("a serial that comes with another request is refused") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    b.apply(with_session(bid(id, "ann", 60), 7, 1, 1, 11));
    const auto reused = b.apply(with_session(close(id), 7, 1, 1, 12));
    CHECK(reused.outcome.code == OutcomeCode::key_reused);
    CHECK(reused.outcome.index == 2);
    CHECK(b.at(id).status == AuctionStatus::open);
}

TEST_CASE("a full window refuses new serials until it moves") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    for (std::size_t i = 1; i <= limits::max_session_outcomes; ++i) {
        b.apply(with_session(close(7), 7, i, 1));
    }
    const auto next = limits::max_session_outcomes + 1;
    const auto refused = b.apply(with_session(bid(id, "ann", 60), 7, next, 1));
    CHECK(refused.outcome.code == OutcomeCode::keys_full);
    CHECK(refused.events.empty());
    CHECK(b.apply(with_session(close(7), 7, 1, 1)).outcome.code == OutcomeCode::not_found);
    CHECK(b.apply(with_session(bid(id, "ann", 60), 8, 1, 1)).outcome.code == OutcomeCode::accepted);
    CHECK(b.apply(with_session(bid(id, "ann", 70), 7, next, 2)).outcome.code ==
          OutcomeCode::accepted);
}

TEST_CASE("a new session replaces those without a command for an hour, if there are too many") {
    TimedBook b;
    const auto id = b.make("Lamp", 50);
    for (std::size_t i = 0; i < limits::max_sessions; ++i) {
        b.apply(with_session(close(7), i, 1));
    }
    const Command command = with_session(bid(id, "ann", 60), limits::max_sessions, 1);
    b.now_us += limits::session_keep_us - 1;
    CHECK(b.apply(command).outcome.code == OutcomeCode::keys_full);
    b.apply(with_session(close(7), 3, 2));
    b.now_us += 1;
    CHECK(b.apply(command).outcome.code == OutcomeCode::accepted);
    CHECK(b.book.first_outcome(SessionKey{3, 2, 1, 1}));
    CHECK_FALSE(b.book.first_outcome(SessionKey{4, 1, 1, 1}));
}

TEST_CASE("old sessions are kept while there is room") {
    TimedBook b;
    b.apply(with_session(close(7), 7, 1));
    b.now_us += 100 * limits::session_keep_us;
    b.apply(with_session(close(7), 8, 1));
    CHECK(b.book.first_outcome(SessionKey{7, 1, 1, 1}));
}

}  // namespace
}  // namespace gavel::auction
