#include "services/auction/book/decisions/clock.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// Lots that were created from this log time on can keep their remaining time. The reversal of a
// step chooses the same lots as the step did, so that both together change nothing.
std::int64_t recent_since_us(const AuctionBook& book, const SetClockOffset& change,
                             std::int64_t now_us) {
    constexpr std::int64_t recent_us = 600 * 1'000'000;
    const auto last = book.public_clock().last_step();
    const bool reverses = book.rules_version() >= Command::rules_of_0_8 && last &&
                          last->from_offset_us == change.offset_us && !change.is_outage;
    return std::max(change.started_us, (reverses ? last->at_us : now_us) - recent_us);
}

bool keeps_remaining_time(const Auction& lot, std::int64_t recent_since_us) {
    const auto created_us = static_cast<std::int64_t>(lot.id) * 1000;
    return lot.status == AuctionStatus::open && !lot.has_exact_end && created_us >= recent_since_us;
}

}  // namespace

bool hastens_announced_times(const AuctionBook& book, const SetClockOffset& change,
                             std::int64_t now_us) {
    if (change.offset_us <= book.public_clock().offset_us()) return false;
    for (const auto& [id, sale] : book.sales().all()) {
        const SaleDetails& times = sale.details;
        const bool opens = sale.state == SaleState::preview && times.opens_at_us != 0;
        const bool ends = times.closes_at_us != 0 || times.ends_at_us != 0;
        if (sale.state != SaleState::closed && (opens || ends)) return true;
    }
    const std::int64_t since_us = recent_since_us(book, change, now_us);
    return std::ranges::any_of(book.auctions(), [since_us](const auto& lot) {
        return lot->is_timed() && !keeps_remaining_time(*lot, since_us);
    });
}

// Before format 36, a correction skipped lots whose end had passed, and put no end before now. Its
// reversal could therefore not restore those ends.
Outcome AuctionBook::decide(const SetClockOffset& change, const Command& command) {
    const bool is_reversible = command.rules_version >= Command::rules_of_0_8;
    const std::int64_t since_us = recent_since_us(*this, change, time_us_);
    const std::int64_t change_us = change.offset_us - clock_.offset_us();
    const PublicClock before = clock_;
    clock_.change(time_us_, change.offset_us);
    const bool disproves_outage =
        !outage_.moved.empty() && clock_.at(time_us_) < before.at(outage_.until_us);
    struct Stepped {
        Auction* lot;
        std::int64_t unix_end_us;                // before the step
        std::optional<std::int64_t> shift_us{};  // of its own clock
    };
    std::vector<Stepped> stepped;
    for (const auto& listed : auctions()) {
        if (is_over(is_reversible ? listed->status : effective_status(*listed))) continue;
        Auction& lot = auctions_.to_change(*listed);
        const std::int64_t end_us = lot.in_log_time(lot.closing_time_us);
        stepped.push_back({&lot, before.at(end_us)});
        const bool was_moved = disproves_outage && outage_.moved.contains(lot.id);
        if (!was_moved && keeps_remaining_time(lot, since_us)) continue;
        const bool stops_now = !is_reversible && end_us != 0 && !lot.waits_for_sale();
        const std::int64_t shift_us =
            stops_now ? std::min(change_us, end_us - time_us_) : change_us;
        shift_clock(lot, shift_us);
        stepped.back().shift_us = shift_us;
    }
    LotMoves moves;
    if (disproves_outage) {
        moves = take_time_back(-change_us);
    } else if (change.is_outage) {
        const std::int64_t skipped_from_us = std::max<std::int64_t>(time_us_ - change_us, 1);
        moves = give_time_back({skipped_from_us, skipped_from_us});
    }
    for (const auto& [lot, unix_end_us, shift_us] : stepped) {
        if (const auto move = moves.find(lot->id); move != moves.end()) {
            // A journal has at most one act for each entry, so the move includes the step.
            shift_clock(*lot, -shift_us.value_or(0));
            move_lot(*lot, move->second - shift_us.value_or(0));
            continue;
        }
        const bool has_times = lot->closing_time_us != 0 || lot->rule_state != nullptr;
        if (shift_us && has_times) add_act(*lot, SetClockOffset{*shift_us, time_us_});
        const bool moves_opening = is_reversible && !shift_us && lot->rules_or_plain().dutch;
        if (moves_opening || clock_.at(lot->in_log_time(lot->closing_time_us)) != unix_end_us) {
            add_end_event(*lot);
        }
    }
    return {.affected = change.is_outage ? static_cast<std::uint32_t>(moves.size()) : 0};
}

// All times in the rules move with the end: a soft close keeps its windows, and a falling price
// goes back to what it was `extension.seconds` ago.
Outcome AuctionBook::decide(const ExtendAuctions& extension, const Command& command) {
    if (restore_.is_waiting) restore_.extended_seconds += extension.seconds;
    Outcome outcome{.code = OutcomeCode::accepted};
    for (const auto& listed : auctions()) {
        if (is_over(listed->status) || listed->waits_for_sale()) continue;
        Auction* const auction = &auctions_.to_change(*listed);
        if (!is_locked(auction->id)) open_if_due(*auction);
        const bool has_times = command.rules_version >= Command::rules_of_0_8
                                   ? auction->is_timed()
                                   : auction->closing_time_us != 0;
        if (auction->status != AuctionStatus::open || !has_times) continue;
        const std::int64_t late_us = auction->time_is_over(time_us_)
                                         ? time_us_ - auction->in_log_time(auction->closing_time_us)
                                         : 0;
        shift_clock(*auction, -extension.seconds * 1'000'000 - late_us);
        add_act(*auction, extension);
        add_end_event(*auction);
        ++outcome.affected;
    }
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.state != SaleState::open || sale.details.closes_at_us == 0) continue;
        sales_.find_mutable(id)->details.closes_at_us += extension.seconds * 1'000'000;
        sales_.watch(id);
    }
    return outcome;
}

Outcome AuctionBook::decide(Auction& auction, const MoveLot& move, const Command&) {
    if (is_over(auction.status)) return outcome_for(auction, OutcomeCode::not_open);
    shift_clock(auction, -move.by_us);
    open_if_due(auction);
    if (auction.status == AuctionStatus::scheduled) {
        add_event(Event::Type::edited, auction);
    } else {
        add_end_event(auction);
    }
    return outcome_for(auction, OutcomeCode::accepted);
}

void AuctionBook::move_lot(Auction& auction, std::int64_t by_us, std::string entered_by) {
    const MoveLot move{auction.id, by_us};
    decide(auction, move, {});
    add_act(auction, move, std::move(entered_by));
}

void AuctionBook::shift_clock(Auction& auction, std::int64_t change_us) {
    const Change change(*this, auction);
    const auto price = purchase_price(auction, time_us_);
    auction.ahead_us += change_us;
    note_raised_price(auction, price, time_us_, rules_version_);
}

}  // namespace gavel::auction
