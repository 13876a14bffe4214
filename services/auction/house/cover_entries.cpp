#include "services/auction/house/cover_entries.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace gavel::auction {
namespace {

constexpr std::int64_t largest_burst = 32;
constexpr std::int64_t shortest_pause_us = 20'000;
// The longest pause is a tenth of the time from the nearest opening or end of a sealed lot, within
// these bounds. So a short lot is covered well, and a long one does not fill the log.
constexpr std::int64_t pauses_in_distance = 10;
constexpr std::int64_t least_longest_pause_us = 3'000'000;
constexpr std::int64_t most_longest_pause_us = 300'000'000;

// No auction has the id 0, so every release refuses this command, and only notes its time.
Command without_effect() {
    return {.action = ExpireAuction{0}};
}

}  // namespace

CoverEntries::CoverEntries(Host& host, const AuctionBook& book, const LogClock& clock,
                           std::function<bool(Command)> append)
    : host_(host), book_(book), clock_(clock), append_(std::move(append)) {
    for (const auto& lot : book.auctions()) watch(*lot);
}

bool CoverEntries::is_sealed_bid(const Action& action) const {
    if (lots_.empty() ||
        (!std::holds_alternative<PlaceBid>(action) && !std::holds_alternative<PlaceBids>(action)))
        return false;
    return lots_.contains(auction_of(action));
}

void CoverEntries::note(const Outcome& outcome) {
    if (const Auction* const lot = book_.find(outcome.auction_id)) watch(*lot);
}

void CoverEntries::watch(const Auction& lot) {
    if (hides_its_bids(lot)) lots_.try_emplace(lot.id);
}

void CoverEntries::tick() {
    const auto longest_us = longest_pause_us();
    if (!longest_us) return;
    if (timer_ == TimerId() || burst_us_ > clock_.now_us() + *longest_us) schedule_burst();
}

std::optional<std::int64_t> CoverEntries::longest_pause_us() {
    std::erase_if(lots_, [this](const auto& entry) {
        const Auction* const lot = book_.find(entry.first);
        return lot == nullptr || !hides_its_bids(*lot);
    });
    const std::int64_t now_us = clock_.now_us();
    std::optional<std::int64_t> nearest_us;
    for (auto& [id, opened_us] : lots_) {
        const Auction& lot = *book_.find(id);
        if (lot.status != AuctionStatus::open || lot.is_paused()) continue;
        opened_us = opened_us.value_or(now_us);
        std::int64_t distance_us = now_us - *opened_us;
        if (lot.due_us() != 0) distance_us = std::min(distance_us, lot.due_us() - now_us);
        nearest_us = std::min(nearest_us.value_or(distance_us), distance_us);
    }
    if (!nearest_us) return std::nullopt;
    return std::clamp(*nearest_us / pauses_in_distance, least_longest_pause_us,
                      most_longest_pause_us);
}

void CoverEntries::schedule_burst() {
    host_.loop().cancel(std::exchange(timer_, {}));
    const auto longest_us = longest_pause_us();
    if (!longest_us) return;
    burst_us_ = clock_.now_us() + random_between(shortest_pause_us, *longest_us);
    timer_ = host_.loop().call_at(clock_.to_scheduler_us(burst_us_), [this] {
        timer_ = {};
        if (!longest_pause_us()) return;
        append_burst(0);
        schedule_burst();
    });
}

void CoverEntries::append_burst(std::int64_t appended) {
    const std::int64_t size = random_between(1, largest_burst);
    while (appended < size && append_(without_effect())) ++appended;
}

// Each order of magnitude is about equally likely. The sum of such numbers varies much more than
// that of uniform ones, so subtracting its mean tells little.
std::int64_t CoverEntries::random_between(std::int64_t least, std::int64_t most) {
    const auto doublings =
        std::max<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>((most - 1) / least)), 1);
    const std::int64_t low = least << (host_.random() % doublings);
    const auto range = static_cast<std::uint64_t>(std::min(2 * low, most) - low + 1);
    return low + static_cast<std::int64_t>(host_.random() % range);
}

}  // namespace gavel::auction
