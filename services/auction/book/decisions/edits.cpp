#include <algorithm>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/rules/catalogue.h"

// The part of AuctionBook that changes a lot's texts, rules and end.
namespace gavel::auction {
namespace {

std::optional<OutcomeCode> refusal_in_sale(const Sale* sale, const Auction& auction,
                                           const EditAuction& edit) {
    if (sale == nullptr) {
        const bool needs_sale = edit.lot_number || edit.hammer_tax;
        return needs_sale ? std::optional(OutcomeCode::breaks_sale) : std::nullopt;
    }
    if (edit.currency && *edit.currency != sale->details.currency) return OutcomeCode::breaks_sale;
    // Only in the preview can a lot return to the end that its place gives.
    if (edit.closes_at_us == 0 && auction.status != AuctionStatus::scheduled) {
        return OutcomeCode::breaks_sale;
    }
    const bool is_taken =
        edit.lot_number && sale->has_lot(*edit.lot_number) &&
        std::is_neq(compare_lot_numbers(*edit.lot_number, auction.place->lot_number));
    return is_taken ? std::optional(OutcomeCode::lot_number_taken) : std::nullopt;
}

}  // namespace

Outcome AuctionBook::decide(Auction& auction, const EditAuction& edit, const Command&) {
    open_if_due(auction);
    const AuctionStatus status = effective_status(auction);
    if (is_over(status)) return outcome_for(auction, OutcomeCode::not_open, status);
    if (!is_editable(auction)) return outcome_for(auction, OutcomeCode::has_bids);
    std::int64_t end_us = auction.closing_time_us;
    if (edit.closes_at_us) {
        end_us =
            *edit.closes_at_us == 0 ? 0 : clock_.to_log_us(*edit.closes_at_us) + auction.ahead_us;
    }
    if (auction.edits && auction.edits->count >= limits::max_edits) {
        return outcome_for(auction, OutcomeCode::too_many_edits);
    }
    if (const auto refusal = refusal_of(auction, edit, end_us)) {
        return outcome_for(auction, *refusal);
    }

    keep_lines(auction);
    ++auction.edits->count;
    auction.edits->last_us = time_us_;
    change_lot(auction, edit);
    if (edit.closes_at_us) set_end(auction, end_us);
    if (auction.place && edit.closes_at_us) auction.place->has_own_end = end_us != 0;
    add_event(Event::Type::edited, auction);
    if (auction.place && (edit.lot_number || edit.closes_at_us)) {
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
    auction.rule_state->rules = std::move(rules);
    note_seller(auction);
}

// `end_us` is by the auction's own clock.
std::optional<OutcomeCode> AuctionBook::refusal_of(const Auction& auction, const EditAuction& edit,
                                                   std::int64_t end_us) const {
    if (const auto refusal = refusal_in_sale(sales_.find(auction.sale_id()), auction, edit)) {
        return refusal;
    }
    const std::int64_t opened_us = auction.rule_state ? auction.rule_state->opened_us : 0;
    const std::int64_t earliest_us = std::max(time_us_ + auction.ahead_us, opened_us);
    if (edit.closes_at_us && end_us != 0 && end_us <= earliest_us) {
        return OutcomeCode::ends_too_early;
    }
    const LotDetails details = details_after(edit, auction.details_or_empty());
    if (details.has_reversed_estimates()) return OutcomeCode::estimates_reversed;
    if (!auction.rule_state && !edit.changes_rules()) return std::nullopt;
    const AuctionRules rules = rules_after(edit, auction.rules_or_plain());
    const bool has_new_owner =
        edit.seller && !(auction.rule_state && auction.rule_state->rules.seller == *edit.seller);
    if (has_new_owner && accounts_.open_auctions(account_named(rules.seller)) >=
                             limits::max_open_auctions_by_house) {
        return OutcomeCode::too_many_auctions;
    }
    for (const auto& estimate : {details.estimate_low, details.estimate_high}) {
        if (estimate && !amount_refusal(rules, *estimate, "").empty()) return OutcomeCode::too_fine;
    }
    const Money starting_bid = edit.starting_bid.value_or(auction.starting_bid);
    if (!amount_refusal(rules, starting_bid, "").empty()) return OutcomeCode::too_fine;
    if (!auction::refusal_of(rules, starting_bid, end_us != 0 || auction.place).empty()) {
        return OutcomeCode::breaks_rules;
    }
    const std::int64_t hard_end_us = rules.soft_close ? rules.soft_close->hard_end_us : 0;
    const bool is_too_late = edit.closes_at_us && hard_end_us != 0 && hard_end_us < end_us;
    return is_too_late ? std::optional(OutcomeCode::hard_end_before_end) : std::nullopt;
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

// The own clock of a running auction moves with its end, so its lines, its extensions and its hard
// end need no change. That is impossible without an end, and would move an opening or a falling
// price.
void AuctionBook::move_end(Auction& auction, std::int64_t log_us) {
    const AuctionRules* const rules = auction.rule_state ? &auction.rule_state->rules : nullptr;
    if (auction.is_paused()) auction.place->paused_us = time_us_;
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
    // The event of a moved end has no duration.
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
