#include <doctest/doctest.h>

#include <string>

#include "services/auction/book/decisions/transactions.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"

// Transactions whose commit is the write itself, and added participants.
namespace gavel::auction {
namespace {

struct BallotBook : TimedBook {
    using State = TransactionTable::State;

    // The commit of a transaction on which the auction service votes now.
    Command voted(std::string id, Command write) const {
        const Auction* const lot = book.find(auction_of(write.action));
        write.ballot = Ballot{.transaction = std::move(id),
                              .kind = voted_kind(write.action).value_or(Ballot::Kind::close),
                              .lot = auction_of(write.action),
                              .participants = {"auction_service", "fraud_check"},
                              .began_us = now_us,
                              .deadline_us = now_us + 2 * second_us,
                              .edits = lot != nullptr ? edit_count(*lot) : 0,
                              .key_hash = TransactionTable::key_hash(write)};
        return write;
    }
    OutcomeCode code(Command command) { return apply(std::move(command)).outcome.code; }
    OutcomeCode begin(const Command& write) {
        return code({.action = BeginTransaction{*write.ballot}});
    }
    const TransactionTable::Entry& record(const std::string& id) const {
        REQUIRE(book.transactions().find(id) != nullptr);
        return *book.transactions().find(id);
    }
    void add_participant(const std::string& name) {
        apply(set(added_participants_setting, R"({"c":[")" + name + R"("]})"));
    }
};

Command rename_lot(AuctionId id) {
    return {.action = EditAuction{id, "Vase"}};
}

TEST_CASE(
    "ballots: one entry records a transaction and carries it out, and a repetition does not") {
    BallotBook b;
    const Command write = b.voted("t", create("Lamp", 50));
    const Outcome first = b.apply(write).outcome;
    CHECK(b.at(first.auction_id).name == "Lamp");
    CHECK(b.record("t").state == BallotBook::State::committed);
    CHECK(b.record("t").vote.auction_id == first.auction_id);
    b.now_us += 60 * second_us;
    CHECK(b.apply(write).outcome == first);
    CHECK(b.book.auctions().size() == 1);
    CHECK(b.code(abort("t")) == OutcomeCode::contradicts);
}

TEST_CASE("ballots: a commit after the deadline, an edit or an abort has no effect") {
    BallotBook b;
    const AuctionId id = b.make("Lamp", 50);
    const Command late = b.voted("late", close(id));
    b.now_us += 2 * second_us + 1;
    const Command edited = b.voted("edited", close(id));
    b.apply(rename_lot(id));
    const Command aborted = b.voted("aborted", close(id));
    b.apply(abort("aborted"));
    for (const Command& write : {late, edited, aborted}) {
        CHECK(b.code(write) == OutcomeCode::aborted);
        CHECK(b.record(write.ballot->transaction).state == BallotBook::State::aborted);
    }
    CHECK(b.record("edited").details.reason == "the lot was edited after the vote");
    CHECK(b.at(id).status == AuctionStatus::open);
}

TEST_CASE("ballots: of two transactions with one key, the second aborts with the first outcome") {
    BallotBook b;
    const Command write = with_key(create("Lamp", 50), "k");
    const Command second = b.voted("second", write);
    const AuctionId id = b.apply(b.voted("first", write)).outcome.auction_id;
    CHECK(b.apply(second).outcome.auction_id == id);
    CHECK(b.record("second").state == BallotBook::State::aborted);
    CHECK(b.book.auctions().size() == 1);
}

TEST_CASE("ballots: a pending close locks nothing, so a bid before its commit counts") {
    BallotBook b;
    const AuctionId id = b.make("Lamp", 50, 60);
    const Command write = b.voted("t", close(id));
    CHECK(b.begin(write) == OutcomeCode::prepared);
    CHECK(b.book.next_due_us() == start_us + 60 * second_us);
    CHECK(b.code(bid(id, "ann", 60)) == OutcomeCode::accepted);
    CHECK(b.code(commit("t")) == OutcomeCode::not_prepared);
    CHECK(b.code(write) == OutcomeCode::accepted);
    CHECK(b.at(id).highest_bidder() == "ann");
    CHECK(b.at(id).status == AuctionStatus::closed);
}

TEST_CASE("ballots: a repeated request begins only after the decision of its first transaction") {
    BallotBook b;
    const Command write = with_key(create("Lamp", 50), "k");
    CHECK(b.begin(b.voted("first", write)) == OutcomeCode::prepared);
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.begin(b.voted("second", write)) == OutcomeCode::aborted);
    b.apply(abort("first"));
    CHECK(b.begin(b.voted("third", write)) == OutcomeCode::prepared);
}

TEST_CASE("ballots: an abort is kept until the added participant has acknowledged it") {
    BallotBook b;
    b.begin(b.voted("t", create("Lamp", 50)));
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.book.transactions().next_deadline_us() == start_us + 2 * second_us);
    b.apply(abort("t"));
    b.now_us += 2 * limits::transaction_keep_us;
    b.make("Desk", 5);
    b.book = AuctionBook::deserialize(b.book.serialize());
    CHECK(b.book.transactions().unfinished(10).size() == 1);
    b.apply(finish("t", {"fraud_check"}));
    b.make("Chair", 5);
    CHECK(b.book.transactions().find("t") == nullptr);
}

TEST_CASE("ballots: while there is an added participant, nothing changes a lot without its vote") {
    BallotBook b;
    const AuctionId id = b.make("Lamp", 50);
    b.add_participant("fraud_check");
    const Command amend{.action =
                            CorrectAuction{.auction_id = id, .amendment = EditAuction{0, "Urn"}}};
    for (const Command& write : {create("Desk", 5), rename_lot(id), amend, close(id),
                                 prepare_create("p", "Desk", 5), prepare_close("q", id)}) {
        CHECK(b.code(write) == OutcomeCode::needs_transaction);
    }
    CHECK(b.code(b.voted("edit", rename_lot(id))) == OutcomeCode::accepted);
    CHECK(b.code(b.voted("amend", amend)) == OutcomeCode::accepted);
    CHECK(edit_count(b.at(id)) == 2);
    b.add_participant("stock");
    CHECK(b.code(b.voted("close", close(id))) == OutcomeCode::aborted);
    b.apply({.action = BeginGeneration{std::string(limits::generation_digits, 'a')}});
    CHECK(b.code(close(id)) == OutcomeCode::accepted);
}

}  // namespace
}  // namespace gavel::auction
