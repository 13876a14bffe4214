#include "services/auction/rules/live/hammer.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "services/auction/rules/steps.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

bool is_live_offer(const LiveMove& move) {
    return move.act == LiveAct::bid || move.act == LiveAct::floor || move.act == LiveAct::overrule;
}

bool raises_own(const LiveState& state, const LiveMove& move) {
    return move.is_maximum && move.bidder == state.leader;
}

// True if the leader has sent a maximum since taking the lead. The lot's proof shows this too, so
// the result does not depend on a secret amount.
bool leads_with_maximum(const LiveLot& lot) {
    for (auto entry = lot.entries.rbegin(); entry != lot.entries.rend(); ++entry) {
        if (entry->move.is_maximum && entry->move.bidder == lot.now.leader) return true;
        if (entry->before.leader != lot.now.leader) break;
    }
    return false;
}

std::optional<LiveRefusal> refusal_if(bool applies, LiveRefusal refusal) {
    return applies ? std::optional(refusal) : std::nullopt;
}

// A new price or leader moves the ask, and ends the auctioneer's call.
void set_price(LiveState& state, std::int64_t price, BidSource source) {
    state.price = std::max(state.price, price);
    state.source = source;
    state.ask = 0;
    state.call = LiveCall::none;
}

std::vector<LiveBid> name_winner(LiveState& state, const std::string& bidder) {
    if (bidder.empty() || bidder == state.leader) return {};
    state.leader = bidder;
    state.maximum = 0;
    return {{bidder, state.price}};
}

// Stores the winner's name in the entry of the hammer, as if the clerk had sent it with `sell`, so
// that an undo or a voided bid takes back both. The only entries that can follow the hammer are
// `pass_out` acts. Passing `room_bidder` removes the name again.
std::vector<LiveBid> add_name_to_hammer(LiveLot& lot, const std::string& bidder) {
    if (bidder == lot.now.leader) return {};
    auto entry = lot.entries.rbegin();
    for (; entry->move.act != LiveAct::sell; ++entry) name_winner(entry->before, bidder);
    entry->move.bidder = bidder;
    const std::string former = lot.now.leader;
    std::vector<LiveBid> shown = name_winner(lot.now, bidder);
    // A winner who was named by mistake must not count as a bidder afterwards.
    if (former != room_bidder) shown.front().retracted_by = former;
    return shown;
}

}  // namespace

std::int64_t Hammer::step_at(const LiveState& state, std::int64_t amount) const {
    if (state.step != 0) return state.step;
    return std::max(rules_.increments.step_units_at({amount}), rules_.smallest_units());
}

std::int64_t Hammer::ask(const LiveState& state) const {
    if (state.ask > state.price) return state.ask;
    return state.leader.empty() ? starting_bid_ : state.price + step_at(state, state.price);
}

// ---- Refusals ----------------------------------------------------------------------------------

std::optional<LiveRefusal> Hammer::refusal_of(const LiveLot& lot, const LiveMove& move) const {
    using enum LiveRefusal;
    const LiveState& state = lot.now;
    const bool is_upcoming = state.stage == LiveStage::upcoming;
    if (!move.voids.empty() && !can_void_offers(lot, move.act)) return wrong_stage;
    switch (move.act) {
        case LiveAct::bid:
            if (!state.takes_bids()) return after_hammer;
            if (is_upcoming && !move.is_maximum) return maximums_only;
            if (raises_own(state, move)) return refusal_if(move.amount <= state.price, below_ask);
            return refusal_if(move.amount < ask(state), below_ask);
        case LiveAct::open: return is_upcoming ? refusal_on_block(lot, move) : wrong_stage;
        case LiveAct::finish:
            if (state.takes_bids()) return wrong_stage;
            if (state.stage == LiveStage::passed)
                return refusal_if(!move.bidder.empty(), wrong_stage);
            if (names_other_winner(lot, move)) return other_winner;
            return refusal_if(move.bidder.empty() && state.leader == room_bidder, winner_unnamed);
        case LiveAct::name:
            if (state.stage != LiveStage::knocked_down) return wrong_stage;
            return refusal_if(names_other_winner(lot, move), other_winner);
        case LiveAct::pass_out:
            return refusal_if(state.stage != LiveStage::knocked_down, wrong_stage);
        case LiveAct::undo: return refusal_if(!can_undo(lot), nothing_to_undo);
        default:
            return state.stage == LiveStage::on_block ? refusal_on_block(lot, move) : wrong_stage;
    }
}

// True if the act names a winner other than the leader where that is not allowed. Only a winner in
// the room can be named or renamed. In the strict edition, that winner must also have no maximum,
// because the maximum would have bid against the other bidder.
bool Hammer::names_other_winner(const LiveLot& lot, const LiveMove& move) const {
    if (move.bidder.empty() || move.bidder == lot.now.leader) return false;
    return lot.now.source != BidSource::room ||
           (edition_ == Edition::strict && leads_with_maximum(lot));
}

bool Hammer::can_undo(const LiveLot& lot) const {
    const LiveLot::Entry* const entry = next_to_undo(lot);
    if (entry == nullptr || edition_ == Edition::strict) return entry != nullptr;
    return std::none_of(entry, &lot.entries.back() + 1, [](const LiveLot::Entry& later) {
        return later.move.act == LiveAct::park;
    });
}

std::optional<LiveRefusal> Hammer::refusal_on_block(const LiveLot& lot,
                                                    const LiveMove& move) const {
    using enum LiveRefusal;
    const LiveState& state = lot.now;
    switch (move.act) {
        case LiveAct::open:
        case LiveAct::ask:
            return refusal_if(move.amount != 0 && move.amount <= state.price, ask_too_low);
        case LiveAct::floor: return refusal_if(move.amount < ask(state), below_ask);
        case LiveAct::overrule:
            return refusal_if(state.leader.empty() || state.source == BidSource::room,
                              no_online_bid);
        case LiveAct::sell:
            if (state.leader.empty()) return no_bid;
            if (names_other_winner(lot, move)) return other_winner;
            return refusal_if(!move.force && state.price < rules_.reserve.value_or(Money()).units,
                              reserve_not_met);
        default: return std::nullopt;
    }
}

// ---- Effects -----------------------------------------------------------------------------------

std::vector<LiveBid> Hammer::apply(LiveLot& lot, LiveMove move) const {
    if (is_live_offer(move) && move.bidder.empty()) move.bidder = room_bidder;
    if (move.act == LiveAct::overrule) move.amount = lot.now.price;
    std::vector<LiveBid> shown;
    if (move.act == LiveAct::undo) shown = undo(lot);
    for (const std::string& bidder : std::exchange(move.voids, {})) {
        if (remove_offers(lot, bidder, true)) shown.push_back(lead_without(lot.now, bidder));
    }
    if (move.act == LiveAct::name) {
        shown = add_name_to_hammer(lot, move.bidder);
    } else if (move.act != LiveAct::undo) {
        for (LiveBid& bid : record(lot, move)) shown.push_back(std::move(bid));
    }
    if (move.act != LiveAct::bid || !shown.empty()) ++lot.sequence;
    return shown;
}

std::vector<LiveBid> Hammer::record(LiveLot& lot, const LiveMove& move) const {
    LiveLot::Entry entry{move, lot.now};
    std::vector<LiveBid> shown = change(lot.now, move);
    entry.is_hidden = move.act == LiveAct::bid && shown.empty();
    lot.entries.push_back(std::move(entry));
    return shown;
}

std::vector<LiveBid> Hammer::change(LiveState& state, const LiveMove& move) const {
    const auto enter = [&state](LiveStage stage) {
        state.stage = stage;
        state.call = LiveCall::none;
    };
    switch (move.act) {
        case LiveAct::bid:
        case LiveAct::floor:
        case LiveAct::overrule: return compete(state, move);
        case LiveAct::open: enter(LiveStage::on_block); [[fallthrough]];
        case LiveAct::ask:
            state.ask = move.amount != 0 ? move.amount : ask(state);
            if (move.step != 0) state.step = move.step;
            break;
        case LiveAct::call: state.call = move.call; break;
        case LiveAct::sell: enter(LiveStage::knocked_down); [[fallthrough]];
        case LiveAct::finish: return name_winner(state, move.bidder);
        case LiveAct::pass: enter(LiveStage::passed); break;
        case LiveAct::park:
            enter(LiveStage::upcoming);
            state.ask = state.step = 0;
            break;
        case LiveAct::pass_out:
        case LiveAct::undo:
        case LiveAct::name: break;
    }
    return {};
}

std::vector<LiveBid> Hammer::compete(LiveState& state, const LiveMove& offer) const {
    if (raises_own(state, offer)) {
        state.maximum = std::max(state.maximum, offer.amount);
        if (!lift(state)) return {};
        return {{state.leader, state.price}};
    }
    const auto above = [&](std::int64_t amount) { return amount + step_at(state, amount); };
    const bool is_other = offer.bidder != state.leader;
    if (is_other && offer.amount <= state.maximum) {
        set_price(state, std::min(state.maximum, above(offer.amount)), BidSource::absentee);
        return {{offer.bidder, offer.amount}, {state.leader, state.price, true}};
    }
    std::vector<LiveBid> shown;
    std::int64_t least = ask(state);
    if (is_other && state.maximum > state.price) {
        shown.push_back({state.leader, state.maximum, true});
        least = std::max(least, above(state.maximum));
    }
    state.leader = offer.bidder;
    if (offer.is_maximum) {
        state.maximum = offer.amount;
        set_price(state, std::min(least, offer.amount), BidSource::absentee);
        lift(state);
    } else {
        if (state.maximum < offer.amount) state.maximum = 0;
        set_price(state, offer.amount,
                  offer.act == LiveAct::bid ? BidSource::online : BidSource::room);
    }
    shown.push_back({state.leader, state.price});
    return shown;
}

// Raises the price to the reserve if the leader's maximum reaches it. Returns true if the price
// rose.
bool Hammer::lift(LiveState& state) const {
    const std::int64_t reserve = rules_.reserve.value_or(Money()).units;
    if (!state.takes_bids() || state.maximum < reserve || state.price >= reserve) return false;
    const std::int64_t step = Steps(rules_, {starting_bid_}).for_reserve();
    set_price(state, std::min(step, state.maximum), BidSource::absentee);
    return true;
}

std::vector<LiveBid> Hammer::lift_to_reserve(LiveLot& lot) const {
    if (!lift(lot.now)) return {};
    ++lot.sequence;
    return {{lot.now.leader, lot.now.price, true}};
}

// ---- Taking back -------------------------------------------------------------------------------

LiveBid Hammer::lead_without(const LiveState& state, const std::string& bidder) const {
    return {state.leader, state.leader.empty() ? starting_bid_ : state.price, false, bidder};
}

// The entries that next_to_undo() has skipped are applied again, with two exceptions. A hidden
// raise of a maximum on the block is kept only if its bidder still leads, since otherwise it would
// repeat the undone bid at once. And a later `open` loses its ask, which was meant for the former
// price.
std::vector<LiveBid> Hammer::undo(LiveLot& lot) const {
    const auto first = lot.entries.begin() + (next_to_undo(lot) - lot.entries.data());
    const LiveMove undone = first->move;
    const LiveState after = std::exchange(lot.now, first->before);
    std::vector<LiveLot::Entry> skipped(std::next(first), lot.entries.end());
    lot.entries.erase(first, lot.entries.end());
    for (LiveLot::Entry& later : skipped) {
        const bool is_raise_on_block = later.is_hidden && later.before.stage != LiveStage::upcoming;
        if (is_raise_on_block && !raises_own(lot.now, later.move)) continue;
        if (later.move.act == LiveAct::open) later.move.amount = 0;
        record(lot, later.move);
    }
    lift(lot.now);
    if (is_live_offer(undone)) return {lead_without(lot.now, undone.bidder)};
    if (lot.now.leader != after.leader) return {lead_without(lot.now, after.leader)};
    if (lot.now.price != after.price) return {{lot.now.leader, lot.now.price, true}};
    return {};
}

std::vector<LiveBid> Hammer::void_offers(LiveLot& lot, const std::string& bidder, bool all) const {
    if (!remove_offers(lot, bidder, all)) return {};
    ++lot.sequence;
    return {lead_without(lot.now, bidder)};
}

// Removes the bidder's latest offer, or all of them, and recomputes the state from the remaining
// entries. Returns false if there was nothing to remove.
bool Hammer::remove_offers(LiveLot& lot, const std::string& bidder, bool all) const {
    const auto is_voided = [&bidder](const LiveLot::Entry& entry) {
        return is_live_offer(entry.move) && entry.move.bidder == bidder;
    };
    const bool has_won = is_knocked_down_to(lot, bidder);
    const auto latest = std::find_if(lot.entries.rbegin(), lot.entries.rend(), is_voided);
    if (latest == lot.entries.rend() && !has_won) return false;
    if (latest != lot.entries.rend()) lot.entries.erase(std::next(latest).base());
    if (all) std::erase_if(lot.entries, is_voided);
    lot.now = {};
    for (const LiveLot::Entry& entry : std::exchange(lot.entries, {})) {
        const bool is_lost_hammer = has_won && entry.move.act == LiveAct::sell;
        record(lot, is_lost_hammer ? LiveMove{.act = LiveAct::pass} : entry.move);
    }
    return true;
}

const LiveLot::Entry* next_to_undo(const LiveLot& lot) {
    bool is_before_park = false;
    for (auto entry = lot.entries.rbegin(); entry != lot.entries.rend(); ++entry) {
        is_before_park = is_before_park || entry->move.act == LiveAct::park;
        if (entry->is_hidden || entry->before.stage == LiveStage::upcoming) continue;
        if (!is_before_park || is_live_offer(entry->move)) return &*entry;
    }
    return nullptr;
}

bool undoes_copy(const LiveLot& lot, LiveAct act) {
    const LiveLot::Entry* const entry = act == LiveAct::undo ? next_to_undo(lot) : nullptr;
    return entry != nullptr && entry->move.act == LiveAct::pass_out;
}

bool can_void_offers(const LiveLot& lot, LiveAct act) {
    if (act == LiveAct::undo) return !undoes_copy(lot, act);
    return act == LiveAct::open || act == LiveAct::floor;
}

std::vector<Offer> named_offers(const LiveLot& lot) {
    std::vector<Offer> offers;
    for (const LiveLot::Entry& entry : lot.entries) {
        const LiveMove& move = entry.move;
        if (!is_live_offer(move) || move.bidder == room_bidder) continue;
        offers.push_back({move.bidder, {move.amount, Money::Notation::decimal}, move.is_maximum});
    }
    return offers;
}

}  // namespace gavel::auction
