#include "services/auction/book/invariants/live_invariants.h"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

void check_live_state(const LiveState& state) {
    assert(state.leader.empty() == (state.price == 0));
    assert(state.maximum == 0 || state.maximum >= state.price);
    assert(state.maximum == 0 || (!state.leader.empty() && state.leader != room_bidder));
    assert(state.stage != LiveStage::knocked_down || !state.leader.empty());
}

// The lot's entries start from an upcoming lot without bids, and are consistent with its current
// stage and leader.
void check_live_entries(const LiveLot& lot) {
    assert((lot.entries.empty() ? lot.now : lot.entries.front().before) == LiveState());
    bool names_leader = lot.now.leader.empty();
    std::size_t copies = 0;
    for (const LiveLot::Entry& entry : lot.entries) {
        const LiveMove& move = entry.move;
        check_live_state(entry.before);
        assert(move.act != LiveAct::undo && move.act != LiveAct::name && move.voids.empty());
        assert(!entry.is_hidden || move.act == LiveAct::bid);
        assert(entry.before.stage != LiveStage::upcoming || move.act == LiveAct::open ||
               move.act == LiveAct::pass_out || move.is_maximum);
        if (move.act == LiveAct::pass_out) {
            ++copies;
        } else if (move.bidder == lot.now.leader) {
            names_leader = true;
        }
    }
    assert(names_leader);
    assert(copies == lot.passed_out.size());
}

// Clients and spending limits rely on the list of bids and on the rule state, so both must agree
// with the live state.
void check_public_lead(const Auction& auction) {
    const LiveState& state = auction.live()->now;
    assert(auction.closing_time_us == 0);
    assert(auction.highest_bidder() == state.leader);
    assert(hammer_of(auction).ask(state) > state.price);
    assert(current_result(auction).winner != room_bidder);
    if (state.leader.empty()) return;
    assert(auction.current_bid().units == state.price);
    assert(auction.rule_state->maximum.units == std::max(state.maximum, state.price));
}

void check_copies(const AuctionBook& book, const Auction& original) {
    for (const AuctionId id : original.live()->passed_out) {
        const Auction* const copy = book.find(id);
        if (copy == nullptr) continue;  // it has left for the archive
        assert(copy->sale_id() == original.sale_id() && copy->units() == original.units());
        assert(is_over(copy->status) && !copy->is_discarded() && copy->bids.empty());
    }
}

}  // namespace

void check_live_lots(const AuctionBook& book, const Sale& sale) {
    std::uint32_t unfinished = 0;
    bool has_current_lot = sale.on_block == 0;
    for (const Sale::Lot& lot : sale.lots) {
        const Auction* const auction = book.find(lot.id);
        if (auction == nullptr || auction->live() == nullptr) continue;
        const LiveState& state = auction->live()->now;
        assert(lot.is_skipped && !auction->is_discarded());
        check_live_state(state);
        check_live_entries(*auction->live());
        check_public_lead(*auction);
        check_copies(book, *auction);
        if (is_over(auction->status)) continue;
        ++unfinished;
        has_current_lot |= lot.id == sale.on_block && state.stage != LiveStage::upcoming;
        assert(state.stage != LiveStage::on_block || lot.id == sale.on_block);
    }
    assert(has_current_lot);
    assert(unfinished == book.sales().live_lots(sale.id));
    assert(unfinished == 0 || sale.state != SaleState::closed);
}

}  // namespace gavel::auction
