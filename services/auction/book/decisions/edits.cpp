#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/rules_engine.h"

// The part of AuctionBook that changes a lot's texts, rules and end.
namespace gavel::auction {

Outcome AuctionBook::decide(Auction& auction, const EditAuction& edit, const Command&) {
    open_if_due(auction);
    const AuctionStatus status = effective_status(auction);
    if (is_over(status)) return outcome_for(auction, OutcomeCode::not_open, status);
    if (!is_editable(auction)) return outcome_for(auction, OutcomeCode::has_bids);
    // A lot of another kind loses its end. If it is timed now, reorder() gives it that of its
    // place.
    const bool changes_kind = edit.kind && edit.kind->is_live != (auction.live() != nullptr);
    const bool sets_end = changes_kind || edit.closes_at_us;
    std::int64_t end_us = changes_kind ? 0 : auction.closing_time_us;
    if (edit.closes_at_us) {
        end_us =
            *edit.closes_at_us == 0 ? 0 : clock_.to_log_us(*edit.closes_at_us) + auction.ahead_us;
    }
    if (auction.edits && auction.edits->count >= limits::max_edits) {
        return outcome_for(auction, OutcomeCode::too_many_edits);
    }
    if (const auto refusal = refusal_of(*this, auction, edit, end_us)) {
        return outcome_for(auction, *refusal);
    }

    keep_lines(auction);
    ++auction.edits->count;
    auction.edits->last_us = time_us_;
    const auto price = purchase_price(auction, time_us_);
    change_lot(auction, edit);
    note_raised_price(auction, price, time_us_, rules_version_);
    if (sets_end) set_end(auction, end_us);
    if (auction.place && sets_end) {
        auction.place->has_own_end = end_us != 0 || auction.live() != nullptr;
    }
    add_event(Event::Type::edited, auction);
    if (auction.place && (edit.lot_number || sets_end)) {
        reorder(auction, edit.lot_number.value_or(auction.place->lot_number));
    }
    return outcome_for(auction, OutcomeCode::accepted);
}

void AuctionBook::change_lot(Auction& auction, const EditAuction& edit) {
    if (edit.name) auction.name = *edit.name;
    if (edit.description) auction.description = *edit.description;
    LotDetails details = details_after(edit, auction.details_or_empty());
    auction.details = details.is_empty() ? Boxed<LotDetails>() : std::move(details);
    if (edit.starting_bid) auction.starting_bid = *edit.starting_bid;
    AuctionRules rules = rules_after(edit, auction.rules_or_plain());
    if (!edit.changes_rules() || (!auction.rule_state && rules == AuctionRules())) return;

    const Change change(*this, auction);
    if (!auction.rule_state) {
        auction.rule_state = RuleState();
        auction.rule_state->opened_us = static_cast<std::int64_t>(auction.id) * 1000;
        auction.rule_state->first_end_us = auction.closing_time_us;
        if (auction.journal.is_kept()) auction.journal.seed = edit.seed;
    }
    auto& first_reserve = auction.edits->first_reserve;
    if (edit.reserve && !first_reserve) first_reserve.emplace(auction.rule_state->rules.reserve);
    if (rules.is_live != auction.rule_state->rules.is_live) {
        auction.rule_state->live = {};
        if (rules.is_live) auction.rule_state->live = LiveLot();
    }
    auction.rule_state->rules = std::move(rules);
    note_seller(auction);
}

// `end_us` is by the auction's own clock. REQUIRES: no bid has extended the auction.
void AuctionBook::set_end(Auction& auction, std::int64_t end_us) {
    const Change change(*this, auction);
    auction.closing_time_us = end_us;
    auto opened_us = static_cast<std::int64_t>(auction.id) * 1000;  // without rules: when created
    if (auction.rule_state) {
        auction.rule_state->first_end_us = end_us;
        opened_us = auction.rule_state->opened_us;
    }
    auction.duration_seconds = seconds_between(opened_us, end_us);
    auction.has_exact_end = end_us != 0;
}

// Moves the end to `log_us`. For a running auction this shifts the auction's own clock, so that its
// journal lines, extensions and hard end need no change. The end itself is changed instead if the
// auction has no end yet, or if shifting the clock would move its opening or its falling price.
void AuctionBook::move_end(Auction& auction, std::int64_t log_us, bool holds_price) {
    const AuctionRules* const rules = auction.rule_state ? &auction.rule_state->rules : nullptr;
    if (auction.is_paused()) {
        // Restart the pause now, so that resuming postpones the new end only by the rest of the
        // pause.
        if (holds_price) auction.ahead_us -= time_us_ - auction.place->paused_us;
        auction.place->paused_us = time_us_;
    }
    const bool keeps_clock =
        auction.status == AuctionStatus::scheduled || auction.closing_time_us == 0 ||
        (rules != nullptr && auction.bids.empty() && (rules->dutch || rules->opens_at_us != 0));
    if (!keeps_clock) {
        const Change change(*this, auction);
        auction.ahead_us += auction.in_log_time(auction.closing_time_us) - log_us;
        return;
    }
    keep_lines(auction, rules != nullptr && rules->soft_close ? UINT32_MAX : 1);
    const std::int64_t seconds = auction.duration_seconds;
    set_end(auction, log_us == 0 ? 0 : log_us + auction.ahead_us);
    // The event for a moved end does not carry a duration, so the old duration is kept.
    if (auction.status != AuctionStatus::scheduled) auction.duration_seconds = seconds;
}

std::optional<BidOutcome> AuctionBook::refusal_after_edit(Auction& auction,
                                                          const Command& command) {
    const bool is_recent = auction.edits && auction.edits->count > 0 &&
                           time_us_ < auction.edits->last_us + limits::bid_pause_after_edit_us;
    if (!is_recent || command.unchanged_since) return std::nullopt;
    open_if_due(auction);
    const AuctionStatus status = effective_status(auction);
    if (status != AuctionStatus::open) return std::nullopt;
    return BidOutcome{OutcomeCode::edited, status, static_cast<std::uint32_t>(auction.bids.size())};
}

}  // namespace gavel::auction
