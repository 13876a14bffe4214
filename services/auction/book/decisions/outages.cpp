#include "services/auction/book/decisions/outages.h"

#include <algorithm>
#include <map>
#include <utility>

#include "services/auction/book/decisions/restores.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t us_per_second = 1'000'000;

// A lot moves with its sale.
AuctionId moving_unit(const Auction& lot) {
    return lot.place ? lot.sale_id() : lot.id;
}

// The lot takes bids, or would do so if it had opened on time.
bool should_be_running(const AuctionBook& book, const Auction& lot, std::int64_t now_us) {
    if (!lot.is_timed() || lot.is_paused()) return false;
    if (lot.status == AuctionStatus::open) return true;
    const Sale* const sale = book.sales().find(lot.sale_id());
    if (sale == nullptr) return lot.due_us() <= now_us;
    // A duration and a falling price begin only when the sale opens.
    return sale->state == SaleState::preview && sale->details.opens_at_us != 0 &&
           book.public_clock().to_log_us(sale->details.opens_at_us) <= now_us && lot.has_exact_end;
}

// How far the lot must move after an outage that began at `since_us`; 0 or less: it can stay.
std::int64_t needed_move_us(const Auction& lot, std::int64_t since_us, std::int64_t now_us) {
    std::int64_t by_us = 0;
    if (lot.closing_time_us != 0) {
        std::int64_t given_us = time_given_back_us(now_us - since_us);
        if (lot.duration_seconds > 0) {
            given_us = std::min(given_us, lot.duration_seconds * us_per_second);
        }
        by_us = now_us + given_us - lot.in_log_time(lot.closing_time_us);
    }
    const auto& fall = lot.rules_or_plain().dutch;
    if (fall && !lot.waits_for_sale()) {
        const std::int64_t opened_us = lot.rule_state->opened_us;
        const std::int64_t unseen_from_us = std::max(since_us + lot.ahead_us, opened_us);
        if (fall->price_at(lot.starting_bid, opened_us, unseen_from_us) > fall->floor) {
            by_us = std::max(by_us, now_us + lot.ahead_us - unseen_from_us);
        }
    }
    return by_us;
}

// How far each sale, and each lot without a sale, must move. A sale moves by whole seconds.
std::map<AuctionId, std::int64_t> needed_moves(const AuctionBook& book, const GiveTimeBack& outage,
                                               std::int64_t now_us) {
    std::map<AuctionId, std::int64_t> moves;
    if (waits_for_operator(book)) return moves;
    for (const auto& lot : book.auctions()) {
        const std::int64_t since_us =
            needs_gateway(*lot) ? outage.gateway_since_us : outage.direct_since_us;
        if (since_us == 0 || now_us - since_us < limits::least_outage_us) continue;
        if (!should_be_running(book, *lot, now_us)) continue;
        std::int64_t by_us = needed_move_us(*lot, since_us, now_us);
        if (by_us <= 0) continue;
        if (lot->place) by_us = (by_us + us_per_second - 1) / us_per_second * us_per_second;
        std::int64_t& move_us = moves[moving_unit(*lot)];
        move_us = std::max(move_us, by_us);
    }
    return moves;
}

// A new owner of the log may report an outage that the previous one has already dealt with.
GiveTimeBack not_given_yet(GiveTimeBack outage, const LastOutage& last) {
    if (outage.direct_since_us != 0) {
        outage.direct_since_us = std::max(outage.direct_since_us, last.direct_until_us);
    }
    if (outage.gateway_since_us != 0) {
        outage.gateway_since_us = std::max(outage.gateway_since_us, last.gateway_until_us);
    }
    return outage;
}

}  // namespace

std::int64_t time_given_back_us(std::int64_t outage_us) {
    constexpr std::int64_t day_us = 86'400 * us_per_second;
    return std::clamp(outage_us, limits::least_given_back_us, day_us);
}

bool moves_lots(const AuctionBook& book, const GiveTimeBack& outage, std::int64_t now_us) {
    return !needed_moves(book, not_given_yet(outage, book.last_outage()), now_us).empty();
}

Outcome AuctionBook::decide(const GiveTimeBack& outage, const Command&) {
    const LotMoves moves = give_time_back(not_given_yet(outage, outage_));
    for (const auto& [id, by_us] : moves) move_lot(*auctions_.find_mutable(id), by_us);
    return {.affected = static_cast<std::uint32_t>(moves.size())};
}

AuctionBook::LotMoves AuctionBook::give_time_back(const GiveTimeBack& outage) {
    const auto moves = needed_moves(*this, outage, time_us_);
    if (moves.empty()) return {};
    const std::int64_t since_us =
        outage.gateway_since_us != 0 ? outage.gateway_since_us : outage.direct_since_us;
    // If the gateway returns after the server, two commands belong to one outage.
    if (since_us < outage_.until_us) {
        outage_.from_us = std::min(outage_.from_us, since_us);
    } else {
        outage_.from_us = since_us;
        // The operator may still want to close the lots that an earlier outage has kept open.
        std::erase_if(outage_.moved, [this](const auto& entry) {
            const Auction* const lot = find(entry.first);
            return !entry.second.was_overdue || lot == nullptr || is_over(lot->status);
        });
        for (auto& [id, move] : outage_.moved) move.by_us = 0;
    }
    outage_.until_us = time_us_;
    if (outage.direct_since_us != 0) outage_.direct_until_us = time_us_;
    if (outage.gateway_since_us != 0) outage_.gateway_until_us = time_us_;

    LotMoves of_lots;
    for (const auto& lot : auctions()) {
        const auto move = moves.find(moving_unit(*lot));
        if (move == moves.end() || !lot->is_timed()) continue;
        of_lots[lot->id] = move->second;
        LastOutage::Move& noted = outage_.moved[lot->id];
        noted.by_us += move->second;
        noted.was_overdue |= should_be_running(*this, *lot, time_us_) &&
                             lot->closing_time_us != 0 &&
                             lot->in_log_time(lot->closing_time_us) <= time_us_;
    }
    for (const auto& [id, by_us] : moves) {
        Sale* const sale = sales_.find_mutable(id);
        if (sale == nullptr || sale->details.closes_at_us == 0) continue;
        sale->details.closes_at_us += by_us;
        outage_.moved[id].by_us += by_us;
        sales_.watch(id);
    }
    return of_lots;
}

// The outage was shorter by `step_us` than the wrong clock made it look. If that leaves no outage,
// the lots return to their earlier ends. Either way, bidders keep the least time after an outage.
AuctionBook::LotMoves AuctionBook::take_time_back(std::int64_t step_us) {
    LotMoves of_lots;
    const bool was_none = outage_.until_us - outage_.from_us - step_us < limits::least_outage_us;
    for (const auto& [id, move] : std::exchange(outage_.moved, {})) {
        std::int64_t by_us = was_none ? move.by_us : std::min(move.by_us, step_us);
        if (Sale* const sale = sales_.find_mutable(id)) {
            if (sale->state == SaleState::closed || sale->details.closes_at_us <= by_us) continue;
            sale->details.closes_at_us -= by_us;
            sales_.watch(id);
        }
        const Auction* const lot = find(id);
        if (lot == nullptr || !lot->is_timed()) continue;
        if (lot->closing_time_us != 0) {
            const std::int64_t left_us = lot->in_log_time(lot->closing_time_us) - time_us_;
            by_us = std::min(by_us, left_us - limits::least_given_back_us);
        }
        if (by_us > 0) of_lots[id] = -by_us;
    }
    return of_lots;
}

}  // namespace gavel::auction
