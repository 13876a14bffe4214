#pragma once

#include <algorithm>
#include <cstdint>

namespace gavel::auction {

// Soft close: a bid that changes the price shortly before the end extends the auction, so that the
// other bidders can respond. Times are by the auction's own clock (book/auction.h).
struct SoftClose {
    // A bid that changes the price this close to the end extends the auction.
    std::int64_t window_seconds = 0;
    std::int64_t extension_seconds = 0;  // the auction lasts at least this long after such a bid
    std::uint32_t max_times = 0;         // how often the auction can be extended
    std::int64_t hard_end_us = 0;        // no extension goes beyond it; 0: no limit
    bool operator==(const SoftClose&) const = default;

    // The end of the auction after a bid that changed the price. Never earlier than `end_us`.
    std::int64_t end_after_bid(std::int64_t end_us, std::int64_t bid_us,
                               std::uint32_t times_extended) const {
        constexpr std::int64_t us_per_second = 1'000'000;
        const bool in_window = end_us != 0 && bid_us >= end_us - window_seconds * us_per_second;
        if (!in_window || times_extended >= max_times) return end_us;
        std::int64_t extended_us = bid_us + extension_seconds * us_per_second;
        if (hard_end_us != 0) extended_us = std::min(extended_us, hard_end_us);
        return std::max(end_us, extended_us);
    }
};

}  // namespace gavel::auction
