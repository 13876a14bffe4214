#pragma once

#include <algorithm>

#include "services/auction/book/format/ledger_fields.h"
#include "services/auction/rules/live/live_lot.h"

// The acts and the state of a live lot as bytes (codec.h).
namespace gavel::auction {

void fields(Is<LiveMove> auto& move, auto& codec) {
    codec(move.act);
    codec.numbered(field<1, 21>(move.bidder),      //
                   field<2, 21>(move.amount),      //
                   field<3, 21>(move.step),        //
                   field<4, 21>(move.call),        //
                   field<5, 21>(move.is_maximum),  //
                   field<6, 21>(move.force),       //
                   field<7, 22>(move.voids));
    codec.require(move.act <= LiveAct::name && move.call <= LiveCall::last_call &&
                      move.bidder.size() <= limits::max_bidder_bytes,
                  "a live act has an unknown value");
    require_units(move.amount, 0, codec);
    require_units(move.step, 0, codec);
}

void fields(Is<LiveState> auto& state, auto& codec) {
    codec(state.stage, state.leader, state.price, state.source);
    codec.numbered(field<1, 21>(state.maximum),  //
                   field<2, 21>(state.ask),      //
                   field<3, 21>(state.step),     //
                   field<4, 21>(state.call));
    codec.require(state.stage <= LiveStage::passed && state.source <= BidSource::room &&
                      state.call <= LiveCall::last_call,
                  "the state of a live lot has an unknown value");
    // The ask can be a step above the highest possible price.
    for (const std::int64_t units : {state.price, state.maximum, state.ask / 2, state.step}) {
        require_units(units, 0, codec);
    }
}

void fields(Is<LiveLot::Entry> auto& entry, auto& codec) {
    codec(entry.move, entry.before, entry.is_hidden);
}

template <class Codec>
void fields(Is<LiveLot> auto& lot, Codec& codec) {
    codec(lot.now, lot.sequence, lot.entries);
    codec.numbered(field<1, 21>(lot.passed_out));
    if constexpr (Codec::reads) {
        const auto is_copy = [](const auto& entry) { return entry.move.act == LiveAct::pass_out; };
        codec.require(std::count_if(lot.entries.begin(), lot.entries.end(), is_copy) ==
                          std::ssize(lot.passed_out),
                      "a live lot does not have the copies that it has passed out");
    }
}

}  // namespace gavel::auction
