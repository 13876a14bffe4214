#include "services/auction/book/live_engine.h"

#include <algorithm>

#include "services/contract/names.h"

namespace gavel::auction {

std::optional<OutcomeCode> live_refusal(const Auction& auction, const LiveMove& move,
                                        Hammer::Edition edition) {
    const auto refusal = hammer_of(auction, edition).refusal_of(*auction.live(), move);
    if (!refusal) return std::nullopt;
    switch (*refusal) {
        case LiveRefusal::wrong_stage: return OutcomeCode::wrong_stage;
        case LiveRefusal::maximums_only: return OutcomeCode::maximums_only;
        case LiveRefusal::after_hammer: return OutcomeCode::after_hammer;
        case LiveRefusal::ask_too_low: return OutcomeCode::ask_too_low;
        case LiveRefusal::no_bid: return OutcomeCode::no_bid;
        case LiveRefusal::no_online_bid: return OutcomeCode::no_online_bid;
        case LiveRefusal::other_winner: return OutcomeCode::other_winner;
        case LiveRefusal::winner_unnamed: return OutcomeCode::winner_unnamed;
        case LiveRefusal::reserve_not_met: return OutcomeCode::reserve_not_met;
        case LiveRefusal::nothing_to_undo: return OutcomeCode::nothing_to_undo;
        case LiveRefusal::below_ask: break;
    }
    return move.act == LiveAct::bid ? OutcomeCode::too_low : OutcomeCode::below_ask;
}

void append_live_bids(Auction& auction, const std::vector<LiveBid>& shown, std::int64_t log_us) {
    for (const LiveBid& bid : shown) {
        auction.bids.push_back({bid.bidder,
                                {bid.amount, Money::Notation::decimal},
                                log_us,
                                bid.automatic,
                                bid.retracted_by});
    }
    const LiveState& state = auction.live()->now;
    auction.rule_state->maximum = {std::max(state.maximum, state.price)};
}

std::optional<OutcomeCode> refusal_to_close(const Auction& auction) {
    if (auction.live() == nullptr || is_over(auction.status)) return std::nullopt;
    const LiveState& state = auction.live()->now;
    if (state.stage == LiveStage::on_block) return OutcomeCode::on_block;
    const bool is_unnamed = state.stage == LiveStage::knocked_down && state.leader == room_bidder;
    return is_unnamed ? std::optional(OutcomeCode::winner_unnamed) : std::nullopt;
}

}  // namespace gavel::auction
