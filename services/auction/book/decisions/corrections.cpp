#include <algorithm>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/own_papers.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/relisting.h"
#include "services/auction/book/decisions/reserve_warning.h"
#include "services/auction/book/decisions/spending.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/names.h"

// The part of AuctionBook that corrects mistakes (rules/correction.h). No refusal depends on a
// secret that the caller cannot read.
namespace gavel::auction {
namespace {

// The price that everybody sees.
Money shown_price(const Auction& auction, std::int64_t now_us) {
    if (!auction.rules_or_plain().dutch || is_over(auction.status)) return auction.current_bid();
    return purchase_price(auction, now_us).value_or(Money());
}

// True if the leader's maximum has already been exposed: Gavel placed an automatic bid for the
// leader that is above the current price.
bool has_shown_maximum(const Auction& auction) {
    return std::any_of(auction.bids.begin(), auction.bids.end(), [&auction](const Bid& bid) {
        return bid.automatic && bid.amount > auction.current_bid() &&
               bid.bidder == auction.highest_bidder();
    });
}

void note_earlier_values(Correction& made, const Auction& auction, const EditAuction& amendment) {
    const LotDetails details = auction.details_or_empty();
    if (amendment.name) made.name = auction.name;
    if (amendment.description) made.description.emplace(auction.description);
    if (amendment.category) made.category = details.category;
    if (amendment.images) made.images = details.images;
    made.moves_end = amendment.closes_at_us.has_value();
    made.changes_reserve = amendment.reserve.has_value();
}

// True if the correction voids a bid on a live lot whose bidder may not buy it, so that the lot
// could not be sold while the bid leads.
bool unblocks_live_lot(const AuctionBook& book, const Auction& auction,
                       const CorrectAuction& correct) {
    return book.rules_version() >= Command::rules_with_strict_live_acts &&
           auction.live() != nullptr && correct.kind == CorrectionKind::void_bid &&
           refusal_of_buyer(book, auction, correct.bidder);
}

// True if the correction undoes the clerk's own last entry for this lot, and that entry is recent.
// The entry must be the bidder's latest bid, or the act that gave the lot its result.
bool is_own_last_entry(const AuctionBook& book, const Auction& auction,
                       const CorrectAuction& correct, const std::string& clerk) {
    bool is_own = false;
    for (JournalPlace place; place.n < auction.journal.acts;) {
        const JournalAct act = read_act(auction, place);
        if (!act.action) continue;
        const auto* const bid = std::get_if<PlaceBid>(&*act.action);
        const auto* const other = std::get_if<CorrectAuction>(&*act.action);
        bool is_undone = false;  // `correct` would undo this act if it is the last one
        bool is_later = act.entered_by == clerk;
        if (correct.kind == CorrectionKind::void_bid) {
            is_undone = bid != nullptr && bid->bidder == correct.bidder && !correct.all;
            is_later = is_later || names_bidder(*act.action, correct.bidder);
        } else if (correct.kind == CorrectionKind::void_result) {
            is_undone = other != nullptr
                            ? other->kind == CorrectionKind::award
                            : act.status == AuctionStatus::bought &&
                                  (bid != nullptr || std::holds_alternative<BuyNow>(*act.action));
            is_later = true;
        }
        if (!is_later) continue;
        is_own = is_undone && act.entered_by == clerk &&
                 book.time_us() - act.time_us <= limits::clerk_undo_us;
    }
    return is_own;
}

}  // namespace

// A correction is refused if the lot's time is over but its end is not logged yet. The end needs
// its own log entry, which follows at once, because each entry adds only one line to a journal.
Outcome AuctionBook::decide(Auction& auction, const CorrectAuction& correct,
                            const Command& command) {
    if (!auction.journal.is_kept()) return outcome_for(auction, OutcomeCode::no_journal);
    if (auction.is_discarded()) {
        const bool has_sale = sales_.find(auction.sale_id()) != nullptr;
        return outcome_for(auction, has_sale ? OutcomeCode::not_found : OutcomeCode::no_such_sale);
    }
    if (effective_status(auction) != auction.status) {
        return outcome_for(auction, OutcomeCode::not_open, AuctionStatus::ended);
    }
    if (auction.corrections.size() >= limits::max_corrections) {
        return outcome_for(auction, OutcomeCode::too_many_corrections);
    }
    const std::string by = command.caller.value_or("");
    const bool is_undo = is_clerk(accounts_, by) && correct.kind != CorrectionKind::award;
    if (is_undo && !unblocks_live_lot(*this, auction, correct) &&
        !is_own_last_entry(*this, auction, correct, by)) {
        return outcome_for(auction, OutcomeCode::not_own_entry);
    }
    Correction made{.kind = correct.kind,
                    .reason = correct.reason,
                    .by = by,
                    .time_us = time_us_,
                    .bidder = correct.bidder,
                    .all = correct.all,
                    .price = correct.price};
    switch (correct.kind) {
        case CorrectionKind::void_bid: return void_bid(auction, made);
        case CorrectionKind::award: return award(auction, made, correct, command);
        case CorrectionKind::void_result: return void_result(auction, made);
        case CorrectionKind::amend: break;
    }
    return amend(auction, made, *correct.amendment, holds_falling_price(auction, command));
}

Outcome AuctionBook::void_bid(Auction& auction, Correction& made) {
    if (auction.status != AuctionStatus::open) return outcome_for(auction, OutcomeCode::not_open);
    if (hides_its_bids(auction)) return outcome_for(auction, OutcomeCode::sealed);
    const bool is_strict = rules_version_ >= Command::rules_with_strict_live_acts;
    const bool voids_hammer =
        is_strict && auction.live() != nullptr && is_knocked_down_to(*auction.live(), made.bidder);
    if (auction.live() != nullptr && !auction.live()->now.takes_bids() && !voids_hammer) {
        return outcome_for(auction, OutcomeCode::wrong_stage);
    }
    const std::vector<Offer> before = standing_offers(auction);
    std::vector<Offer> offers = before;
    if (!void_offers(offers, made.bidder, made.all) && !voids_hammer) {
        return outcome_for(auction, OutcomeCode::nothing_to_void);
    }
    const std::int64_t end_us = auction.closing_time_us;
    const bool has_led = auction.highest_bidder() == made.bidder;
    made.bid_number = static_cast<std::uint32_t>(auction.bids.size());
    const Change change(*this, auction);
    if (auction.rule_state) {
        if (is_strict) note_withdrawals(auction, before, offers, made.bid_number);
        if (const auto& live = auction.rule_state->live) {
            append_live_bids(auction, hammer_of(auction).void_offers(*live, made.bidder, made.all),
                             time_us_);
        } else {
            RulesEngine(auction, time_us_).keep_only(std::move(offers), made.bidder);
        }
        const bool is_overtaken = has_led && auction.highest_bidder() != made.bidder;
        if (is_overtaken && has_shown_maximum(auction)) made.affected = auction.highest_bidder();
    } else if (offers.empty()) {
        auction.bids.push_back({"", auction.starting_bid, time_us_, false, made.bidder});
    } else {
        auction.bids.push_back(
            {offers.back().bidder, offers.back().amount, time_us_, false, made.bidder});
    }
    auction.corrections.push_back(made);
    add_bid_events(auction, made.bid_number);
    if (auction.closing_time_us != end_us) add_end_event(auction);
    add_event(Event::Type::corrected, auction);
    return outcome_for(auction, OutcomeCode::accepted);
}

Outcome AuctionBook::award(Auction& auction, Correction& made, const CorrectAuction& correct,
                           const Command& command) {
    const bool force = correct.force;
    if (auction.status == AuctionStatus::scheduled || auction.status == AuctionStatus::cancelled) {
        return outcome_for(auction, OutcomeCode::not_open);
    }
    if (hides_its_bids(auction)) return outcome_for(auction, OutcomeCode::sealed);
    if (is_unsold_copy(auction) && has_lost_consignor(*this, auction)) {
        return outcome_for(auction, OutcomeCode::consignor_deleted);
    }
    const AuctionRules& rules = auction.rules_or_plain();
    const Money price = made.price.value_or(Money());
    const auto of_buyer = refusal_of_buyer(*this, auction, made.bidder);
    if (of_buyer == OutcomeCode::seller_bids) return outcome_for(auction, *of_buyer);
    if (!amount_refusal(rules, price, "").empty())
        return outcome_for(auction, OutcomeCode::too_fine);
    if (of_buyer) return outcome_for(auction, *of_buyer);
    const std::string leader = is_over(auction.status) ? "" : auction.highest_bidder();
    const bool competes = correct.competes && !leader.empty();
    if (competes && auction.live() != nullptr)
        return outcome_for(auction, OutcomeCode::wrong_stage);
    if (competes && accounts_.is_one_person(leader, made.by) && is_clerk(accounts_, made.by)) {
        return outcome_for(auction, OutcomeCode::own_invoice);
    }
    if (!correct.sells_twice && is_over(auction.status) && may_sell_twice(*this, auction)) {
        return outcome_for(auction, OutcomeCode::sold_twice);
    }
    if (!force && price < shown_price(auction, time_us_)) {
        return outcome_for(auction, OutcomeCode::below_price);
    }
    const Lead lead = public_lead(auction, static_cast<std::uint32_t>(auction.bids.size()));
    if (!force && rules.reserve && !reserve_met(rules, lead)) {
        return outcome_for(auction, OutcomeCode::reserve_not_met);
    }
    const bool is_copy = auction.place && auction.place->is_copy;  // its rules have no reserve
    if (!force && is_copy && needs_force_for_reserve(*this, auction, price, command)) {
        return outcome_for(auction, OutcomeCode::below_reserve);
    }
    const Cost shown = is_over(auction.status) ? cost_to_leader(auction) : public_cost(auction);
    if (auto refused = refusal_by_limit(*this, auction, made.bidder, price, shown, force)) {
        return *std::move(refused);
    }
    if (competes) compete(auction, made);
    if (rules_version_ >= Command::rules_with_strict_corrections && leader != made.bidder &&
        leader != room_bidder) {
        made.affected = leader;
    }
    replace_result(auction, made);
    return outcome_for(auction, OutcomeCode::accepted);
}

void AuctionBook::compete(Auction& auction, Correction& made) {
    const Offer sheet{made.bidder, made.price.value_or(Money())};
    const std::size_t first_new = auction.bids.size();
    const Change change(*this, auction);
    if (auction.rule_state) {
        RulesEngine(auction, time_us_).bid_last(sheet);
    } else if (sheet.amount > auction.current_bid()) {
        auction.bids.push_back({sheet.bidder, sheet.amount, time_us_});
    }
    add_bid_events(auction, first_new);
    made.bidder = auction.highest_bidder();
    made.price = auction.current_bid();
}

Outcome AuctionBook::void_result(Auction& auction, Correction& made) {
    if (current_result(auction).kind != AuctionResult::Kind::sold) {
        return outcome_for(auction, OutcomeCode::not_sold);
    }
    replace_result(auction, made);
    return outcome_for(auction, OutcomeCode::accepted);
}

// The mark "paid" applies to one winner and one price, so it is cleared if either changes.
void AuctionBook::replace_result(Auction& auction, Correction& made) {
    const bool was_over = is_over(auction.status);
    const AuctionResult before = current_result(auction);
    if (was_over) made.affected = before.winner;
    const bool has_new_winner = made.bidder != before.winner;
    if (!was_over) end_auction(auction, AuctionStatus::closed);
    const Change change(*this, auction);
    if (was_over) {
        Settlement& settlement = settlement_of(auction);
        settlement.overrule(time_us_);
        if (has_new_winner || made.price != before.price) settlement.paid_us = 0;
        if (has_new_winner) settlement.collected_us = 0;
    }
    auction.corrections.push_back(made);
    add_event(Event::Type::corrected, auction);
    events_.back().has_new_winner = was_over && has_new_winner && !made.bidder.empty();
}

Outcome AuctionBook::amend(Auction& auction, Correction& made, const EditAuction& amendment,
                           bool holds_price) {
    const bool is_ended = is_over(auction.status);
    if (is_ended && (amendment.closes_at_us || amendment.reserve)) {
        return outcome_for(auction, OutcomeCode::not_open);
    }
    const std::int64_t end_us = clock_.to_log_us(amendment.closes_at_us.value_or(0));
    if (amendment.closes_at_us) {
        if (auction.live() != nullptr) return outcome_for(auction, OutcomeCode::has_no_end);
        const bool opens_later = auction.status == AuctionStatus::scheduled;
        const std::int64_t opens_us =
            opens_later ? auction.in_log_time(auction.rule_state->opened_us) : 0;
        if (end_us <= std::max(time_us_, opens_us))
            return outcome_for(auction, OutcomeCode::ends_too_early);
        if (end_us > time_us_ + limits::max_time_to_end_us)
            return outcome_for(auction, OutcomeCode::ends_too_late);
    }
    if (amendment.reserve) {
        const Money now =
            auction.rule_state ? auction.rule_state->rules.reserve.value_or(Money()) : Money();
        if (may_have_bids(auction) && amendment.reserve->value_or(Money()) > now) {
            return outcome_for(auction, OutcomeCode::reserve_rises);
        }
        const auto refusal = refusal_of(*this, auction, EditAuction{.reserve = amendment.reserve},
                                        auction.closing_time_us);
        if (refusal) return outcome_for(auction, *refusal);
    }

    note_earlier_values(made, auction, amendment);
    if (is_ended) settlement_of(auction);
    // Adding rules to an auction that had none changes how all of its journal lines are written, so
    // in that case all lines are stored first.
    keep_lines(auction,
               !auction.rule_state && amendment.reserve && *amendment.reserve ? UINT32_MAX : 1);
    change_lot(auction, amendment);
    const std::int64_t before_us = auction.in_log_time(auction.closing_time_us);
    if (amendment.closes_at_us) {
        move_end(auction, end_us, holds_price);
        if (auction.place) auction.place->has_own_end = true;
    }
    if (amendment.reserve && auction.rule_state && auction.status == AuctionStatus::open) {
        const std::size_t first_new = auction.bids.size();
        const Change change(*this, auction);
        RulesEngine(auction, time_us_).lift_to_reserve();
        add_bid_events(auction, first_new);
    }
    auction.corrections.push_back(made);
    add_event(Event::Type::corrected, auction);
    if (auction.in_log_time(auction.closing_time_us) != before_us) add_end_event(auction);
    return outcome_for(auction, OutcomeCode::accepted);
}

}  // namespace gavel::auction
