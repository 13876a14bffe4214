#include <algorithm>
#include <span>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/changes.h"
#include "services/auction/book/billing/invoices/paid_bills.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/schedules.h"
#include "services/auction/book/format/sale_fields.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/prefetch.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/rules/catalogue.h"

// The part of AuctionBook that runs sales. A lot stores everything that its bids depend on, except
// for the terms, so its proof can be checked without its sale.
namespace gavel::auction {
namespace {

Outcome sale_outcome(SaleId id, OutcomeCode code) {
    return {.code = code, .sale_id = id};
}

SaleState state_after(SaleStep step) {
    if (step == SaleStep::open || step == SaleStep::resume) return SaleState::open;
    return step == SaleStep::pause ? SaleState::paused : SaleState::closed;
}

bool has_bids(const AuctionBook& book, const Sale& sale) {
    return sale.archived_with_bids > 0 ||
           std::any_of(sale.lots.begin(), sale.lots.end(), [&book](const Sale::Lot& lot) {
               const Auction* const auction = book.find(lot.id);
               return auction != nullptr && may_have_bids(*auction);
           });
}

std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const SaleDetails& details,
                                      bool has_new_end) {
    if (!details.currency.can_express({details.fees.lot_fee_units}))
        return OutcomeCode::fee_too_fine;
    for (const std::int64_t units :
         {details.announcement.goal_units, details.screen.level_units, details.card_limit_units}) {
        if (!details.currency.can_express({units})) return OutcomeCode::too_fine;
    }
    const std::int64_t guest_limit = details.guest_limit_units.value_or(0);
    if (details.tickets_approve && (guest_limit == 0 || guest_limit == any_amount)) {
        return OutcomeCode::needs_guest_limit;
    }
    if (details.ends_at_us != 0 && details.ends_at_us <= details.announcement.starts_at_us) {
        return OutcomeCode::ends_before_start;
    }
    if (details.closes_at_us == 0) return std::nullopt;
    const std::int64_t end_us = book.public_clock().to_log_us(details.closes_at_us);
    if (details.closes_at_us <= details.opens_at_us || (has_new_end && end_us <= book.time_us())) {
        return OutcomeCode::ends_too_early;
    }
    if (end_us > book.time_us() + limits::max_time_to_end_us) return OutcomeCode::ends_too_late;
    return std::nullopt;
}

std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const Sale& sale, SaleStep step) {
    if (state_after(step) != SaleState::closed) {
        const SaleState needed = step == SaleStep::open    ? SaleState::preview
                                 : step == SaleStep::pause ? SaleState::open
                                                           : SaleState::paused;
        if (sale.state != needed) return OutcomeCode::sale_state;
        if (step != SaleStep::open) return std::nullopt;
        if (const auto refusal = refusal_of(book, sale.details, true)) return refusal;
        const bool loses_lots = book.rules_version() >= Command::rules_of_0_8 &&
                                !lots_ending_too_early(book, sale, opened_now(sale)).empty();
        return loses_lots ? std::optional(OutcomeCode::lots_end_too_early) : std::nullopt;
    }
    if (step == SaleStep::discard && !sale.details.is_rehearsal &&
        (has_bids(book, sale) || sale.ledger.has_entries())) {
        return OutcomeCode::sale_has_bids;
    }
    if (step == SaleStep::close && book.sales().live_lots(sale.id) > 0) {
        for (const Sale::Lot& lot : sale.lots) {
            const Auction* const auction = book.find(lot.id);
            if (auction != nullptr && refusal_to_close(*auction)) return refusal_to_close(*auction);
        }
    }
    return lock_on_sale(book, sale) == nullptr ? std::nullopt
                                               : std::optional(OutcomeCode::in_transaction);
}

// Returns the staggered end of a lot in log time, or 0 if the sale has no end.
std::int64_t end_in_sale(const AuctionBook& book, const Sale& sale, std::size_t ends_before) {
    return staggered_end_us(book.public_clock().to_log_us(sale.details.closes_at_us),
                            sale.details.interval_seconds, ends_before);
}

struct FoundLot {
    AuctionId id = 0;
    bool is_skipped = false;
    const Auction* auction = nullptr;  // null: it has left the book
};

// Looks up all lots before any is changed. In this short loop, the CPU waits for the memory of
// several look-ups at the same time.
std::vector<FoundLot> find_lots(const AuctionBook& book, std::span<const Sale::Lot> lots) {
    std::vector<FoundLot> found;
    found.reserve(lots.size());
    for (const Sale::Lot& lot : lots) found.push_back({lot.id, lot.is_skipped, book.find(lot.id)});
    return found;
}

}  // namespace

// ---- Sales -------------------------------------------------------------------------------------

Outcome AuctionBook::decide(const CreateSale& create, const Command&) {
    if (sales_.all().size() >= limits::max_sales) return {.code = OutcomeCode::sale_full};
    if (const auto refusal = refusal_of(*this, create.details, true)) return {.code = *refusal};
    Sale& sale = sales_.add({.id = next_id(), .details = create.details});
    expire(sale);
    return sale_outcome(sale.id, OutcomeCode::accepted);
}

Outcome AuctionBook::decide(const EditSale& edit, const Command& command) {
    Sale* const sale = sales_.find_mutable(edit.sale_id);
    if (sale == nullptr) return sale_outcome(edit.sale_id, OutcomeCode::no_such_sale);
    const bool shows_item = edit.screen && edit.screen->show == ScreenChoice::Show::item;
    if (shows_item && !sale->items.contains(edit.screen->item)) {
        return sale_outcome(sale->id, OutcomeCode::no_such_item);
    }
    const SaleDetails& now = sale->details;
    SaleDetails details = sale_after(edit, now);
    const bool moves_ends = details.closes_at_us != now.closes_at_us ||
                            details.interval_seconds != now.interval_seconds;
    const bool loses_end = details.closes_at_us == 0 && now.closes_at_us != 0;
    const bool needs_preview = loses_end || details.opens_at_us != now.opens_at_us;
    if ((needs_preview && sale->state != SaleState::preview) ||
        (moves_ends && sale->state == SaleState::closed)) {
        return sale_outcome(sale->id, OutcomeCode::sale_state);
    }
    if (details.currency != now.currency && (!sale->card_consents.empty() || !sale->lots.empty() ||
                                             !sale->items.empty() || sale->ledger.has_entries())) {
        return sale_outcome(sale->id, OutcomeCode::sale_has_lots);
    }
    const bool follows_lots = command.rules_version >= Command::rules_of_0_8;
    const std::int64_t own_ends_us = follows_lots ? move_of_own_ends_us(*sale, details) : 0;
    if (follows_lots && moves_ends && sale->state == SaleState::paused && now.closes_at_us != 0 &&
        details.closes_at_us >= now.closes_at_us) {
        // The new end counts from now, but must not take back what the pause has added so far.
        details.closes_at_us =
            std::max(details.closes_at_us, now.closes_at_us + time_us_ - sale->paused_us);
    }
    if (const auto refusal = refusal_of(*this, details, moves_ends))
        return sale_outcome(sale->id, *refusal);
    if (costs_buyers_more(details.fees, now.fees, limits::max_money_units) &&
        has_bids(*this, *sale)) {
        return sale_outcome(sale->id, OutcomeCode::fees_rise);
    }
    const bool has_new_opening = details.opens_at_us != 0 && details.opens_at_us != now.opens_at_us;
    if (follows_lots && (has_new_opening || own_ends_us < 0) &&
        !lots_ending_too_early(*this, *sale, details).empty()) {
        return sale_outcome(sale->id, OutcomeCode::lots_end_too_early);
    }
    const SaleDetails before = now;
    change_details(*sale, std::move(details), last_index_, command.rules_version);
    if (moves_ends && sale->state == SaleState::paused) sale->paused_us = time_us_;
    if (moves_ends) {
        schedule(*sale, 0, sale->lots.size(), command, follows_lots ? &before : nullptr);
    }
    if (own_ends_us != 0) move_own_ends(*sale, own_ends_us, command);
    sales_.watch(sale->id);
    return sale_outcome(sale->id, OutcomeCode::accepted);
}

// If the sale is already in the state that the step leads to, the step is accepted and changes
// nothing.
Outcome AuctionBook::decide(const SteerSale& change, const Command& command) {
    Sale* const sale = sales_.find_mutable(change.sale_id);
    if (sale == nullptr) return sale_outcome(change.sale_id, OutcomeCode::no_such_sale);
    if (change.is_of_timed_lots) return sale_outcome(sale->id, end_timed_lots(*sale, command));
    if (change.removed_lot != 0) {
        return sale_outcome(sale->id, remove_lot(*sale, change.removed_lot, command));
    }
    if (change.step == SaleStep::discard || state_after(change.step) != sale->state) {
        if (const auto refusal = refusal_of(*this, *sale, change.step))
            return sale_outcome(sale->id, *refusal);
        steer(*sale, change.step, command);
    }
    return sale_outcome(change.sale_id, OutcomeCode::accepted);
}

// Each lot ends as it does when the sale closes. The sale keeps `closes_at` for later lots.
OutcomeCode AuctionBook::end_timed_lots(const Sale& sale, const Command& command) {
    if (sale.state == SaleState::preview) return OutcomeCode::sale_state;
    if (lock_on_sale(*this, sale) != nullptr) return OutcomeCode::in_transaction;
    const auto lots = find_lots(*this, sale.lots);
    for (const FoundLot& lot : lots) {
        prefetch_lots_after(lot, lots);
        if (lot.auction == nullptr) continue;
        Auction* const auction = &auctions_.to_change(*lot.auction);
        if (is_over(auction->status) || auction->live() != nullptr) continue;
        decide(*auction, CloseAuction{lot.id}, command);
        add_act(*auction, CloseAuction{lot.id}, command.caller.value_or(""));
    }
    return OutcomeCode::accepted;
}

// No lot of a sale in preview has had a bid, but the house can have closed and awarded one. The
// lot's journal gets the same act as when the whole sale is discarded, so its proof stays valid.
OutcomeCode AuctionBook::remove_lot(Sale& sale, AuctionId id, const Command& command) {
    Auction* const lot = auctions_.find_mutable(id);
    if (lot == nullptr || lot->sale_id() != sale.id) return OutcomeCode::not_found;
    if (lot->is_discarded()) return OutcomeCode::accepted;
    const bool is_sold = is_over(lot->status) && !current_result(*lot).winner.empty();
    if (sale.state != SaleState::preview || is_sold) return OutcomeCode::sale_state;
    if (is_locked(id)) return OutcomeCode::in_transaction;
    const SteerLot act{id, SaleStep::discard};
    steer(*lot, act);
    events_.back().is_removed = true;
    add_act(*lot, act, command.caller.value_or(""));
    const std::size_t position = sale.position_of(lot->place->lot_number);
    sale.lots.erase(sale.lots.begin() + static_cast<std::ptrdiff_t>(position));
    displace(sale, position);
    return OutcomeCode::accepted;
}

Outcome AuctionBook::expire(Sale& sale) {
    const std::int64_t due_us = clock_.to_log_us(sales_.due_us(sale.id));
    if (due_us == 0 || due_us > time_us_) return sale_outcome(sale.id, OutcomeCode::ignored);
    if (sale.burst.has_old_ends) {
        end_burst(sale);
    } else {
        steer(sale, sale.state == SaleState::preview ? SaleStep::open : SaleStep::close, {});
    }
    return sale_outcome(sale.id, OutcomeCode::accepted);
}

void AuctionBook::steer(Sale& sale, SaleStep step, const Command& command) {
    if (step == SaleStep::resume && sale.details.closes_at_us != 0) {
        sale.details.closes_at_us += time_us_ - sale.paused_us;
    }
    end_burst(sale);
    sale.state = state_after(step);
    sale.paused_us = step == SaleStep::pause ? time_us_ : 0;
    if (sale.state == SaleState::closed) sale.accepted.clear();
    if (sale.state == SaleState::closed && rules_version_ >= Command::rules_of_0_8) {
        // An appeal that the desk has left on the projectors must not hide the thanks.
        if (sale.details.screen.show == ScreenChoice::Show::item) sale.details.screen = {};
        note_close(sale.ledger, last_index_);
    }
    const std::string by = command.caller.value_or("");
    std::size_t ends_before = 0;
    events_.reserve(events_.size() + sale.lots.size());
    const auto lots = find_lots(*this, sale.lots);
    for (const FoundLot& lot : lots) {
        prefetch_lots_after(lot, lots);
        const std::int64_t end_us = end_in_sale(*this, sale, ends_before);
        ends_before += lot.is_skipped ? 0 : 1;
        if (lot.auction == nullptr) continue;
        Auction* const auction = &auctions_.to_change(*lot.auction);
        if (is_over(auction->status) && step != SaleStep::discard) continue;
        SteerLot act{lot.id, step};
        if (step == SaleStep::close) {
            decide(*auction, CloseAuction{lot.id}, command);
            add_act(*auction, CloseAuction{lot.id}, by);
            continue;
        }
        // A lot that was added during a pause opens when the sale resumes.
        if (sale.state == SaleState::open && auction->status == AuctionStatus::scheduled) {
            const bool has_duration = !auction->has_exact_end && auction->duration_seconds > 0;
            act.step = SaleStep::open;
            act.end_us = !auction->place->has_own_end ? end_us
                         : has_duration ? time_us_ + auction->duration_seconds * 1'000'000
                                        : auction->in_log_time(auction->closing_time_us);
            // A sale that opens by itself cannot ask its operator about an end that has passed.
            // After a restore, the confirmation gives the lot its time.
            const bool has_missed_end = act.end_us != 0 && act.end_us <= time_us_ &&
                                        rules_version_ >= Command::rules_of_0_8 &&
                                        !restore_.is_waiting;
            if (has_missed_end) {
                auction->place->has_own_end = false;
                act.end_us = end_us == 0 || end_us > time_us_
                                 ? end_us
                                 : time_us_ + limits::least_given_back_us;
            }
        }
        if (decide(*auction, act, command).code == OutcomeCode::accepted)
            add_act(*auction, act, by);
    }
    if (step != SaleStep::discard) return sales_.watch(sale.id);
    release_orders(sale, accounts_);
    if (sale.details.is_rehearsal && rules_version_ >= Command::rules_of_0_8) {
        billing_.cards().forget_sale(sale.id);
    }
    sales_.remove(sale.id);
}

Outcome AuctionBook::decide(const AcceptTerms& accept, const Command&) {
    Sale* const sale = sales_.find_mutable(accept.sale_id);
    if (sale == nullptr) return sale_outcome(accept.sale_id, OutcomeCode::no_such_sale);
    if (sale->state == SaleState::closed) return sale_outcome(sale->id, OutcomeCode::sale_state);
    if (accept.terms != sha256_of({sale->details.terms})) {
        return sale_outcome(sale->id, OutcomeCode::changed);
    }
    if (sale->accepted.size() >= limits::max_sale_bidders &&
        !sale->accepted.contains(accept.bidder)) {
        return sale_outcome(sale->id, OutcomeCode::sale_full);
    }
    if (!sale->details.terms.empty()) sale->accepted[accept.bidder] = accept.terms;
    return sale_outcome(sale->id, OutcomeCode::accepted);
}

// ---- Lots --------------------------------------------------------------------------------------

// REQUIRES: the times in `create` are in log time.
Outcome AuctionBook::add_to_sale(CreateAuction create, const Command& command) {
    Sale* const sale = sales_.find_mutable(create.sale_id);
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale};
    if (sale->state == SaleState::closed) return {.code = OutcomeCode::sale_state};
    if (sale->lots.size() >= limits::max_sale_lots) return {.code = OutcomeCode::sale_full};
    if (create.rules->currency != sale->details.currency) return {.code = OutcomeCode::breaks_sale};
    if (create.lot_number.empty()) {
        create.lot_number = sale->next_lot_number();
        // Numbers sort before letters, so the next number may fall in the middle of the catalogue.
        // A consignor's lot must not move other lots, so it is numbered to come last.
        const bool is_by_consignor =
            command.rules_version >= Command::rules_with_strict_corrections &&
            bidding_caller(command) != nullptr;
        if (is_by_consignor && sale->position_of(create.lot_number) < sale->lots.size()) {
            create.lot_number = lot_number_after(sale->lots.back().number);
        }
        if (create.lot_number.size() > limits::max_lot_number_bytes)
            return {.code = OutcomeCode::sale_full};
    }
    if (!sale->details.currency.can_express({create.details.value.value_or(0)})) {
        return {.code = OutcomeCode::too_fine};
    }
    if (sale->has_lot(create.lot_number)) return {.code = OutcomeCode::lot_number_taken};
    const std::size_t position = sale->position_of(create.lot_number);
    const bool names_end = create.closes_at_us != 0 || create.duration_seconds > 0;
    if (create.rules->is_live && names_end) return {.code = OutcomeCode::has_no_end};
    const bool has_own_end = names_end || create.rules->is_live;
    if (!has_own_end) create.closes_at_us = end_in_sale(*this, *sale, sale->ends_before(position));
    if (const auto refusal = refusal_of(*this, create, command)) return {.code = *refusal};
    if (ends_before_opening(*this, sale, create.closes_at_us)) {
        return {.code = OutcomeCode::ends_too_early};
    }
    Outcome outcome = make_auction(next_id(), create, sale, has_own_end);
    sale->add_lot({create.lot_number, outcome.auction_id, create.rules->is_live});
    if (sale->state == SaleState::preview) displace(*sale, position + 1);
    return outcome;
}

// Gives the lots at the positions from `first` up to `end` their staggered ends. For a lot that has
// not opened, this adds no line to its journal, since each new lot can move all the others. The
// line for its opening records the end.
void AuctionBook::schedule(const Sale& sale, std::size_t first, std::size_t end,
                           const Command& command, const SaleDetails* before) {
    if (first == end) return;
    std::size_t ends_before = sale.ends_before(first);
    const auto lots = find_lots(*this, std::span(sale.lots).subspan(first, end - first));
    for (const FoundLot& lot : lots) {
        prefetch_lots_after(lot, lots);
        if (lot.is_skipped) continue;
        SteerLot act{lot.id, SaleStep::move_end, end_in_sale(*this, sale, ends_before++)};
        if (lot.auction == nullptr) continue;
        Auction* const auction = &auctions_.to_change(*lot.auction);
        if (is_over(auction->status) || auction->place->has_own_end) continue;
        if (auction->status == AuctionStatus::open) {
            if (before != nullptr) {
                const std::int64_t old_us =
                    staggered_end_us(clock_.to_log_us(before->closes_at_us),
                                     before->interval_seconds, ends_before - 1);
                act.end_us = rescheduled_end_us(*auction, old_us, act.end_us, time_us_);
                if (act.end_us == 0) continue;
            }
            act.holds_price = holds_falling_price(*auction, command);
            if (decide(*auction, act, command).code != OutcomeCode::accepted) continue;
            add_act(*auction, act, command.caller.value_or(""));
        } else if (auction->in_log_time(auction->closing_time_us) != act.end_us) {
            move_end(*auction, act.end_us);
            add_event(Event::Type::edited, *auction);
        }
    }
}

// Reschedules the lots from position `first` on. An import in random order would reschedule half of
// the catalogue for each lot, so during a long burst of changes this is postponed until the burst
// ends. A single change reschedules the lots at once.
void AuctionBook::displace(Sale& sale, std::size_t first) {
    if (first == sale.lots.size()) return;
    if (rules_version_ >= Command::rules_with_large_sales) {
        Sale::Burst& burst = sale.burst;
        const std::int64_t now_us = clock_.at(time_us_);
        if (now_us >= burst.ends_at_us) end_burst(sale);
        burst.ends_at_us = now_us + limits::burst_pause_us;
        burst.has_old_ends = burst.displaced >= limits::displaced_in_burst;
        if (burst.has_old_ends) return sales_.watch(sale.id);
        burst.displaced += sale.lots.size() - first;
    }
    schedule(sale, first, sale.lots.size(), {});
}

void AuctionBook::end_burst(Sale& sale) {
    if (!std::exchange(sale.burst, {}).has_old_ends) return;
    schedule(sale, 0, sale.lots.size(), {});
    sales_.watch(sale.id);
}

void AuctionBook::reorder(Auction& auction, const std::string& lot_number) {
    Sale* const sale = sales_.find_mutable(auction.sale_id());
    if (sale == nullptr) return;
    const bool is_preview = sale->state == SaleState::preview;
    const std::size_t before = sale->position_of(auction.place->lot_number);
    std::size_t after = before;
    if (lot_number != auction.place->lot_number) {
        sale->lots.erase(sale->lots.begin() + static_cast<std::ptrdiff_t>(before));
        after = sale->position_of(lot_number);
        sale->add_lot({lot_number, auction.id, auction.live() != nullptr});
        auction.place->lot_number = lot_number;
    }
    if (!is_preview) return;
    sale->lots[after].is_skipped = is_over(auction.status) || auction.live() != nullptr;
    displace(*sale, std::min(before, after));
    if (sale->burst.has_old_ends) schedule(*sale, after, after + 1, {});
}

Outcome AuctionBook::decide(Auction& auction, const SteerLot& act, const Command&) {
    if (!auction.place) return outcome_for(auction, OutcomeCode::no_such_sale);
    const bool is_open = effective_status(auction) == AuctionStatus::open;
    bool fits = !auction.is_discarded();
    if (act.step == SaleStep::open) fits = auction.status == AuctionStatus::scheduled;
    if (act.step == SaleStep::pause) fits = is_open && !auction.is_paused();
    if (act.step == SaleStep::resume) fits = auction.is_paused();
    if (act.step == SaleStep::move_end) fits = is_open && act.end_us > time_us_;
    if (!fits) return outcome_for(auction, OutcomeCode::sale_state);
    steer(auction, act);
    return outcome_for(auction, OutcomeCode::accepted);
}

void AuctionBook::steer(Auction& auction, const SteerLot& act) {
    const bool falls = auction.rule_state->rules.dutch.has_value();
    switch (act.step) {
        case SaleStep::open: {
            if (falls || act.end_us != auction.in_log_time(auction.closing_time_us)) {
                keep_lines(auction, 1);
                auction.rule_state->opened_us = time_us_ + auction.ahead_us;
                move_end(auction, act.end_us);
                add_event(Event::Type::edited, auction);
            }
            const Change change(*this, auction);
            auction.status = AuctionStatus::open;
            return add_event(Event::Type::opened, auction);
        }
        case SaleStep::pause: {
            const Change change(*this, auction);
            auction.place->paused_us = time_us_;
            return add_event(Event::Type::paused, auction);
        }
        case SaleStep::resume: {
            const Change change(*this, auction);
            auction.ahead_us -= time_us_ - auction.place->paused_us;
            auction.place->paused_us = 0;
            add_event(Event::Type::opened, auction);
            if (falls || auction.closing_time_us != 0) add_end_event(auction);
            return;
        }
        case SaleStep::move_end:
            move_end(auction, act.end_us, act.holds_price);
            return add_end_event(auction);
        case SaleStep::close:
        case SaleStep::discard: break;
    }
    if (is_over(auction.status)) {
        const Change of_result(*this, auction);
        settlement_of(auction).overrule(time_us_);
    } else {
        end_auction(auction, AuctionStatus::cancelled);
    }
    const Change change(*this, auction);
    auction.place->is_discarded = true;
    add_event(Event::Type::corrected, auction);
}

}  // namespace gavel::auction
