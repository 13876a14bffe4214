#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/auction/sale_commands.h"

namespace gavel::auction {
namespace {

// A closed sale without fees, in which ann owes 50.
struct ClosedSale : SaleBook {
    ClosedSale() : id(sale()) {
        done(steer(id, SaleStep::open));
        done(award(done(lot_of(id)), "ann", 50));
        done(steer(id, SaleStep::close));
    }
    Command pay(std::int64_t amount) const {
        return {.action = RecordPayment{id, "ann", amount * Money::units_per_whole}};
    }
    // Returns whether the ledger is in the archive afterwards.
    bool wait_days(std::int64_t days) {
        now_us += days * 86'400 * second_us;
        for (const LeftAuction& left : apply(set("any", "command")).left) {
            if (!left.is_heads()) (left.is_auction() ? left_lot : left_ledger) = left;
        }
        book = AuctionBook::deserialize(book.serialize());
        return sale_at(id).has_archived_ledger();
    }
    Command piece(std::size_t offset, std::size_t size = std::string::npos) const {
        return decode(encode({.action = RecallLedger{id, left_ledger.left_at, offset,
                                                     left_ledger.state.substr(offset, size)}}));
    }

    SaleId id;
    LeftAuction left_lot;
    LeftAuction left_ledger;
};

TEST_CASE("ledger archive: a ledger leaves a week after its last balance has become zero") {
    ClosedSale b;
    CHECK_FALSE(b.wait_days(30));
    b.done(b.pay(50));
    const Ledger settled = b.sale_at(b.id).ledger;
    CHECK_FALSE(b.wait_days(6));
    REQUIRE(b.wait_days(2));
    CHECK(b.sale_at(b.id).ledger.parties.empty());
    CHECK(read_ledger(b.left_ledger.state) == settled);
    CHECK(b.total(b.id) == 50);
}

TEST_CASE("ledger archive: no command is decided without the ledger, and its key stays unused") {
    ClosedSale b;
    b.done(b.pay(50));
    REQUIRE(b.wait_days(8));
    const std::vector<Command> commands{with_key(b.pay(-10), "refund"),
                                        {.action = IssueInvoices{b.id, ""}},
                                        {.action = EditSale{.sale_id = b.id, .name = "Other"}},
                                        {.action = RecallAuction{b.left_lot.state}}};
    for (const Command& command : commands) CHECK(b.code(command) == OutcomeCode::ledger_on_disk);
    b.done(b.piece(0));
    for (const Command& command : commands) b.done(command);
}

TEST_CASE("ledger archive: repeated, early and outdated pieces of a recall change nothing") {
    ClosedSale b;
    b.done(b.pay(50));
    const Ledger settled = b.sale_at(b.id).ledger;
    REQUIRE(b.wait_days(8));
    CHECK(b.code(b.piece(20)) == OutcomeCode::ignored);
    b.done(b.piece(0, 20));
    CHECK(b.code(b.piece(0, 20)) == OutcomeCode::ignored);
    REQUIRE(b.wait_days(0));
    b.done(b.piece(20));
    CHECK(b.sale_at(b.id).ledger == settled);
    const Command outdated = b.piece(0);
    CHECK(b.code(outdated) == OutcomeCode::ignored);
    CHECK_FALSE(b.wait_days(6));
    REQUIRE(b.wait_days(2));
    CHECK(b.code(outdated) == OutcomeCode::ignored);
}

}  // namespace
}  // namespace gavel::auction
