#include "services/auction/house/lock_queue.h"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "services/auction/auction_service.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::auction {
namespace {

// A house over a log in memory, with an auction at 50 that a transaction can lock.
struct LockedHouse {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler};
    AuctionService service{host};
    AuctionHouse& house = service.house();
    AuctionId id = 0;

    struct Received {
        bool arrived = false;
        SubmitError refusal = SubmitError::none;
        Outcome outcome;
    };
    using Answer = std::shared_ptr<Received>;

    LockedHouse() { id = send(create("Lamp", 50, 60))->outcome.auction_id; }

    Answer start(Command command) {
        auto answer = std::make_shared<Received>();
        house.submit(std::move(command), [answer](SubmitError refusal, const Outcome* outcome) {
            CHECK_FALSE(answer->arrived);
            answer->arrived = true;
            answer->refusal = refusal;
            if (outcome != nullptr) answer->outcome = *outcome;
        });
        return answer;
    }
    Answer send(Command command) {
        auto answer = start(std::move(command));
        scheduler.run_ready();
        return answer;
    }
    const Auction& auction() const { return *house.live().book().find(id); }
};

TEST_CASE("a bid on a locked auction waits for the decision, and is accepted after an abort") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    const auto answer = h.send(bid(h.id, "ann", 60));
    CHECK_FALSE(answer->arrived);
    h.send(abort("t"));
    REQUIRE(answer->arrived);
    CHECK(answer->outcome.code == OutcomeCode::accepted);
    CHECK(h.auction().highest_bidder() == "ann");
}

TEST_CASE("bids that wait for a locked auction keep their condition and their key") {
    LockedHouse h;
    const std::uint64_t seen = h.house.live().book().last_index();
    h.send(prepare_close("t", h.id));
    const auto first = h.start(with_key(if_unchanged(bid(h.id, "ann", 60), seen), "k"));
    const auto second = h.start(if_unchanged(bid(h.id, "bob", 70), seen));
    const auto repeated = h.start(with_key(if_unchanged(bid(h.id, "ann", 60), seen), "k"));
    h.scheduler.run_ready();
    CHECK_FALSE(first->arrived);
    CHECK_FALSE(second->arrived);
    h.send(abort("t"));
    REQUIRE(second->arrived);
    CHECK(first->outcome.code == OutcomeCode::accepted);
    CHECK(second->outcome.code == OutcomeCode::changed);
    CHECK(repeated->outcome.index == first->outcome.index);
    CHECK(h.auction().bids.size() == 1);
}

TEST_CASE("after a commit a waiting bid is refused with the reason") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    const auto one = h.send(bid(h.id, "ann", 60));
    const auto many = h.send(bids(h.id, {{"bob", 61}, {"cy", 62}}));
    CHECK_FALSE(many->arrived);
    h.send(commit("t"));
    REQUIRE(one->arrived);
    CHECK(one->outcome.code == OutcomeCode::not_open);
    CHECK(one->outcome.status == AuctionStatus::closed);
    REQUIRE(many->arrived);
    CHECK(many->outcome.code == OutcomeCode::bulk);
    CHECK(many->outcome.bids.at(1).code == OutcomeCode::not_open);
}

TEST_CASE("a bid that is appended after the prepare but before it is applied waits, too") {
    LockedHouse h;
    const auto before = h.start(bid(h.id, "ann", 60));
    h.start(prepare_close("t", h.id));
    const auto first = h.start(bid(h.id, "bob", 61));
    const auto second = h.start(bid(h.id, "cy", 61));
    h.scheduler.run_ready();
    CHECK(before->arrived);
    CHECK_FALSE(first->arrived);
    CHECK_FALSE(second->arrived);
    h.send(abort("t"));
    CHECK(first->outcome.code == OutcomeCode::accepted);
    CHECK(second->outcome.code == OutcomeCode::too_low);
}

TEST_CASE("a lock that is released in the same batch delays no command") {
    LockedHouse h;
    h.start(close(999));  // its batch is being written; the next commands are in one batch
    h.start(prepare_close("t", h.id));
    const auto answer = h.start(bid(h.id, "ann", 60));
    h.start(abort("t"));
    h.scheduler.run_ready();
    REQUIRE(answer->arrived);
    CHECK(answer->outcome.code == OutcomeCode::accepted);
}

TEST_CASE("other auctions do not wait; a second close waits, and finds it closed") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    const auto other = h.send(create("Desk", 5))->outcome.auction_id;
    CHECK(h.send(bid(other, "ann", 6))->outcome.code == OutcomeCode::accepted);
    CHECK(h.send(bid(999, "ann", 6))->outcome.code == OutcomeCode::not_found);
    const auto second = h.send(close(h.id));
    CHECK_FALSE(second->arrived);
    h.send(commit("t"));
    REQUIRE(second->arrived);
    CHECK(second->outcome.status == AuctionStatus::closed);
}

TEST_CASE("a bid waits for limits::lock_wait_ms, then it gets SubmitError::locked") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    const auto early = h.send(bid(h.id, "ann", 60));
    h.scheduler.advance_ms(limits::lock_wait_ms - 1);
    const auto late = h.send(bid(h.id, "bob", 61));
    CHECK_FALSE(early->arrived);
    h.scheduler.advance_ms(1);
    REQUIRE(early->arrived);
    CHECK(early->refusal == SubmitError::locked);
    CHECK_FALSE(late->arrived);
    h.send(abort("t"));
    CHECK(late->outcome.code == OutcomeCode::accepted);
    CHECK(h.auction().bids.size() == 1);  // the refused bid is not submitted again
    h.scheduler.advance_ms(limits::lock_wait_ms);
}

TEST_CASE("a bid whose time is over does not wait for a decision") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    h.scheduler.advance_ms(59'000);
    const auto answer = h.send(bid(h.id, "ann", 60));
    CHECK_FALSE(answer->arrived);
    h.scheduler.advance_ms(1'000);
    h.send(abort("t"));
    REQUIRE(answer->arrived);
    CHECK(answer->outcome.code == OutcomeCode::not_open);
    CHECK(answer->outcome.status == AuctionStatus::ended);
}

TEST_CASE("beyond limits::max_waiting_for_locks a bid is refused at once") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    for (std::size_t i = 0; i < limits::max_waiting_for_locks; ++i) h.start(bid(h.id, "ann", 60));
    const auto more = h.send(bid(h.id, "bob", 61));
    REQUIRE(more->arrived);
    CHECK(more->refusal == SubmitError::locked);
    h.send(abort("t"));
    CHECK(h.auction().highest_bidder() == "ann");
    CHECK(h.send(bid(h.id, "bob", 61))->outcome.code == OutcomeCode::accepted);
}

TEST_CASE("a request that is repeated while its transaction is undecided has its outcome") {
    LockedHouse h;
    h.send(with_key(prepare_create("t-1", "Desk", 5), "k"));
    const auto plain = h.send(with_key(create("Desk", 5), "k"));
    const auto prepared = h.send(with_key(prepare_create("t-2", "Desk", 5), "k"));
    CHECK_FALSE(plain->arrived);
    const auto made = h.send(commit("t-1"));
    CHECK(plain->outcome.index == made->outcome.index);
    CHECK(prepared->outcome.index == made->outcome.index);
    CHECK(h.house.live().book().auctions().size() == 2);
}

TEST_CASE("the owner aborts a transaction at its deadline, and waiting commands continue") {
    LockedHouse h;
    Command prepare = prepare_close("t", h.id);
    std::get<PrepareTransaction>(prepare.action).vote_time_us = 2 * second_us;
    h.send(prepare);
    const auto answer = h.send(bid(h.id, "ann", 60));
    h.scheduler.advance_ms(1'999);
    CHECK_FALSE(answer->arrived);
    h.scheduler.advance_ms(1);
    REQUIRE(answer->arrived);
    CHECK(answer->outcome.code == OutcomeCode::accepted);
    CHECK(h.send(commit("t"))->outcome.code == OutcomeCode::contradicts);
}

TEST_CASE("a command that is repeated while it waits has one effect, and both get its outcome") {
    LockedHouse h;
    h.send(prepare_close("t", h.id));
    const auto first = h.send(with_key(bid(h.id, "ann", 60), "k"));
    const auto again = h.send(with_key(bid(h.id, "ann", 60), "k"));
    h.send(abort("t"));
    CHECK(first->outcome.index == again->outcome.index);
    CHECK(h.auction().bids.size() == 1);
}

}  // namespace
}  // namespace gavel::auction
