#include "services/auction/book/decisions/schedules.h"

#include <algorithm>

namespace gavel::auction {
namespace {

// 0 if the time is set for the first time, or removed.
std::int64_t change_of_time_us(std::int64_t before_us, std::int64_t after_us) {
    return before_us == 0 || after_us == 0 ? 0 : after_us - before_us;
}

bool has_own_time(const Auction* lot) {
    return lot != nullptr && !is_over(lot->status) && lot->place->has_own_end &&
           lot->closing_time_us != 0;
}

}  // namespace

std::int64_t move_of_own_ends_us(const Sale& sale, const SaleDetails& wanted) {
    const SaleDetails& now = sale.details;
    const std::int64_t of_opening_us = change_of_time_us(now.opens_at_us, wanted.opens_at_us);
    const std::int64_t of_beginning_us =
        of_opening_us != 0
            ? of_opening_us
            : change_of_time_us(now.announcement.starts_at_us, wanted.announcement.starts_at_us);
    std::int64_t of_end_us = change_of_time_us(now.closes_at_us, wanted.closes_at_us);
    if (now.closes_at_us == 0) of_end_us = change_of_time_us(now.ends_at_us, wanted.ends_at_us);
    if (now.closes_at_us == 0 && of_end_us == 0) of_end_us = of_opening_us;
    if (of_beginning_us > 0 && of_end_us > 0) return std::min(of_beginning_us, of_end_us);
    // Bidders rely on the ends of open lots.
    const bool is_earlier = of_beginning_us < 0 && of_end_us < 0;
    return is_earlier && sale.state == SaleState::preview ? std::max(of_beginning_us, of_end_us)
                                                          : 0;
}

std::vector<const Auction*> lots_ending_too_early(const AuctionBook& book, const Sale& sale,
                                                  const SaleDetails& wanted) {
    const std::int64_t by_us = move_of_own_ends_us(sale, wanted);
    const std::int64_t opening_us =
        std::max(book.time_us(), book.public_clock().to_log_us(wanted.opens_at_us));
    std::vector<const Auction*> lots;
    for (const Sale::Lot& listed : sale.lots) {
        const Auction* const lot = book.find(listed.id);
        // A duration begins at the opening.
        if (!has_own_time(lot) || lot->status != AuctionStatus::scheduled || !lot->has_exact_end) {
            continue;
        }
        if (lot->in_log_time(lot->closing_time_us) + by_us <= opening_us) lots.push_back(lot);
    }
    return lots;
}

std::int64_t rescheduled_end_us(const Auction& lot, std::int64_t old_us, std::int64_t new_us,
                                std::int64_t now_us) {
    if (lot.closing_time_us == 0) return new_us;
    const std::int64_t paused_for_us = lot.is_paused() ? now_us - lot.place->paused_us : 0;
    const std::int64_t end_us = lot.in_log_time(lot.closing_time_us) + paused_for_us;
    if (new_us >= end_us) return new_us;
    if (old_us != 0 && new_us >= old_us) return 0;
    const auto& soft_close = lot.rule_state->rules.soft_close;
    if (!soft_close || lot.rule_state->extensions.empty()) return new_us;
    // No bid has given more than this.
    const std::int64_t given_us = now_us + soft_close->extension_seconds * 1'000'000;
    return given_us >= end_us ? 0 : std::max(new_us, given_us);
}

void AuctionBook::move_own_ends(const Sale& sale, std::int64_t by_us, const Command& command) {
    for (const Sale::Lot& listed : sale.lots) {
        const Auction* const lot = find(listed.id);
        if (!has_own_time(lot) || lot->time_is_over(time_us_)) continue;
        move_lot(auctions_.to_change(*lot), by_us, command.caller.value_or(""));
    }
}

}  // namespace gavel::auction
