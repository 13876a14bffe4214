#include <algorithm>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/reserve_warning.h"
#include "services/auction/book/decisions/spending.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"

// The part of AuctionBook that decides the acts of a live sale's clerk. The rules for a single lot
// are in rules/live. This file adds those that involve the sale, the accounts and the other lots.
namespace gavel::auction {
namespace {

bool is_stopped_by_pause(LiveAct act) {
    return act == LiveAct::open || act == LiveAct::floor || act == LiveAct::overrule ||
           act == LiveAct::sell;
}

bool has_strict_acts(const Command& command) {
    return command.rules_version >= Command::rules_with_strict_live_acts;
}

std::optional<OutcomeCode> refusal_by_lot(const Auction& auction, const ActLive& act,
                                          const Command& command) {
    const LiveMove& move = act.move;
    if (auction.live() == nullptr) return OutcomeCode::not_live;
    if (move.act != LiveAct::open && act.sequence != auction.live()->sequence) {
        return OutcomeCode::stale;
    }
    if (move.act == LiveAct::pass_out && is_over(auction.status)) {
        if (current_result(auction).winner.empty()) return OutcomeCode::not_sold;
        return std::nullopt;
    }
    if (auction.status != AuctionStatus::open) return OutcomeCode::not_open;
    if (auction.is_paused() && is_stopped_by_pause(move.act)) return OutcomeCode::sale_paused;
    for (const std::int64_t amount : {move.amount, move.step}) {
        if (amount % auction.rule_state->rules.smallest_units() != 0) return OutcomeCode::too_fine;
        if (auction.amount_due({amount}).units > limits::max_money_units)
            return OutcomeCode::too_high;
    }
    return live_refusal(
        auction, move, has_strict_acts(command) ? Hammer::Edition::strict : Hammer::Edition::first);
}

std::optional<OutcomeCode> refusal_by_block(const AuctionBook& book, const Auction& auction,
                                            LiveAct act) {
    const Sale* const sale = book.sales().find(auction.sale_id());
    if (sale == nullptr) return OutcomeCode::not_open;
    if (act == LiveAct::pass_out) {
        if (has_lost_consignor(book, auction)) return OutcomeCode::consignor_deleted;
        const bool is_full = sale->lots.size() >= limits::max_sale_lots ||
                             auction.live()->passed_out.size() >= limits::max_passed_out;
        return is_full ? std::optional(OutcomeCode::too_many_copies) : std::nullopt;
    }
    const bool is_parked = auction.live()->now.stage == LiveStage::upcoming;
    if (act != LiveAct::open && (act != LiveAct::undo || is_parked)) return std::nullopt;
    const Auction* const other = sale->on_block == auction.id ? nullptr : book.find(sale->on_block);
    if (other != nullptr && refusal_to_close(*other) == OutcomeCode::on_block) {
        return OutcomeCode::block_taken;
    }
    const bool must_wait = act == LiveAct::open && lock_on_sale(book, *sale) != nullptr;
    return must_wait ? std::optional(OutcomeCode::in_transaction) : std::nullopt;
}

// The limit of a bidder in the room is not enforced until the hammer falls.
std::optional<Outcome> refusal_by_bidder(const AuctionBook& book, const Auction& auction,
                                         const LiveMove& move) {
    const auto* const live = auction.live();
    if (live == nullptr) return outcome_for(auction, OutcomeCode::not_live);
    const bool sells_to_leader = move.act == LiveAct::sell && move.bidder.empty();
    const std::string& bidder = sells_to_leader ? live->now.leader : move.bidder;
    const bool follows_hammer = move.act == LiveAct::finish || move.act == LiveAct::name;
    const bool was_checked = follows_hammer && bidder == live->now.leader;
    if (bidder.empty() || was_checked) return std::nullopt;
    if (const auto code = refusal_of_buyer(book, auction, bidder)) {
        return outcome_for(auction, *code);
    }
    const bool is_floor = move.act == LiveAct::floor;
    return refusal_by_limit(book, auction, bidder,
                            is_floor ? Money{move.amount} : hammer_price(auction),
                            move.act == LiveAct::pass_out ? Cost() : public_cost(auction),
                            move.force || is_floor || move.act == LiveAct::overrule);
}

// True if the last copy has since been sold to another buyer or at another price, or has been paid
// or collected. Also true if it is archived, since it cannot be changed then either.
bool has_changed_copy(const AuctionBook& book, const Sale& sale, const LiveLot& lot) {
    const Auction* const copy = book.find(lot.passed_out.back());
    if (copy == nullptr) return true;
    const AuctionResult result = current_result(*copy);
    if (result.winner.empty()) return false;
    const Correction& award = copy->corrections.front();
    return result.winner != award.bidder || award.price != result.price || is_taken(sale, copy->id);
}

// Adds to `move.voids` the bidders who have offers on the lot but may not buy it, because they are
// suspended, deleted or merged with its consignor.
LiveMove with_voids(const AuctionBook& book, const Auction& auction, LiveMove move) {
    if (!can_void_offers(*auction.live(), move.act)) return move;
    for (const Offer& offer : named_offers(*auction.live())) {
        if (!refusal_of_buyer(book, auction, offer.bidder)) continue;
        if (std::find(move.voids.begin(), move.voids.end(), offer.bidder) == move.voids.end()) {
            move.voids.push_back(offer.bidder);
        }
    }
    return move;
}

}  // namespace

Outcome AuctionBook::decide(Auction& auction, const ActLive& act, const Command& command) {
    auto refusal = refusal_by_lot(auction, act, command);
    if (!refusal) refusal = refusal_by_block(*this, auction, act.move.act);
    if (refusal) return outcome_for(auction, *refusal);
    if (auto refused = refusal_by_bidder(*this, auction, act.move)) return *std::move(refused);
    if (act.move.act == LiveAct::pass_out && !act.move.force &&
        needs_force_for_reserve(*this, auction, hammer_price(auction), command)) {
        return outcome_for(auction, OutcomeCode::below_reserve);
    }
    Sale& sale = *sales_.find_mutable(auction.sale_id());
    const bool voids_copy = undoes_copy(*auction.live(), act.move.act);
    if (voids_copy && has_strict_acts(command) && has_changed_copy(*this, sale, *auction.live())) {
        return outcome_for(auction, OutcomeCode::copy_changed);
    }

    const LiveMove move =
        has_strict_acts(command) ? with_voids(*this, auction, act.move) : act.move;
    excluded_bidders_ = move.voids;
    const std::string clerk = command.caller.value_or("");
    if (move.act == LiveAct::open) finish_called_lots(sale, clerk);
    if (move.act == LiveAct::pass_out) pass_out(sale, auction, move, clerk);
    if (voids_copy) void_last_copy(sale, auction, command);
    apply_live(auction, move);
    if (auction.live()->now.stage == LiveStage::on_block && !is_over(auction.status)) {
        sale.on_block = auction.id;
    }
    if (move.act == LiveAct::park) sale.on_block = 0;
    return outcome_for(auction, OutcomeCode::accepted);
}

void AuctionBook::apply_live(Auction& auction, const LiveMove& move) {
    LiveLot& lot = *auction.rule_state->live;
    const bool is_undo = move.act == LiveAct::undo;
    const LiveAct named = is_undo ? next_to_undo(lot)->move.act : move.act;
    const std::size_t first_new = auction.bids.size();
    const bool may_withdraw =
        (is_undo || !move.voids.empty()) && rules_version_ >= Command::rules_with_strict_live_acts;
    const std::vector<Offer> offers = may_withdraw ? named_offers(lot) : std::vector<Offer>();
    {
        const Change change(*this, auction);
        append_live_bids(auction, hammer_of(auction).apply(lot, move), time_us_);
    }
    if (may_withdraw) note_withdrawals(auction, offers, named_offers(lot), first_new);
    add_bid_events(auction, first_new);
    add_event(Event::Type::live, auction);
    events_.back().act = named;
    events_.back().is_undone = is_undo;
    if (move.act == LiveAct::finish) end_auction(auction, AuctionStatus::closed);
}

// Finishes the lots of the sale that were sold or passed. A lot whose winner in the room has not
// been identified yet stays knocked down.
void AuctionBook::finish_called_lots(const Sale& sale, const std::string& clerk) {
    const LiveMove finish{.act = LiveAct::finish};
    for (const Sale::Lot& lot : sale.lots) {
        const Auction* const called = find(lot.id);
        if (called == nullptr || called->live() == nullptr || is_over(called->status)) continue;
        if (live_refusal(*called, finish)) continue;
        Auction& auction = auctions_.to_change(*called);
        const ActLive act{auction.id, auction.live()->sequence, finish};
        apply_live(auction, finish);
        add_act(auction, act, clerk);
    }
}

}  // namespace gavel::auction
