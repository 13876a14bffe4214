#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include "services/auction/rules/rising_price.h"

namespace gavel::auction {

// Retraction, by eBay's rule: more than twelve hours before the end, all bids of the bidder are
// retracted; later only the latest one, and only within an hour after it was placed.
struct Retraction {
    enum class Kind : std::uint8_t {
        nothing,   // the bidder has no bid here
        too_late,  // twelve hours or less are left, and the latest bid is older than an hour
        retracted,
    };
    Kind kind = Kind::nothing;
    std::vector<Offer> left;  // the remaining offers, in their order
};

inline constexpr std::int64_t retraction_hour_us = 3'600'000'000;

// True if a retraction at this time removes all bids of the bidder.
inline bool retracts_all(std::int64_t now_us, std::int64_t closing_time_us) {
    return closing_time_us == 0 || closing_time_us - now_us > 12 * retraction_hour_us;
}

// Times are by the auction's own clock (book/auction.h). `closing_time_us` is the current end; 0:
// none, so all bids of the bidder are retracted.
inline Retraction retract(std::vector<Offer> offers, const std::string& bidder, std::int64_t now_us,
                          std::int64_t closing_time_us) {
    const auto is_by_bidder = [&](const Offer& offer) { return offer.bidder == bidder; };
    // A maximum that had no effect is not the latest bid.
    std::erase_if(offers, [&](const Offer& offer) { return offer.is_idle && is_by_bidder(offer); });
    const auto latest = std::find_if(offers.rbegin(), offers.rend(), is_by_bidder);
    if (latest == offers.rend()) return {};
    Retraction retraction{Retraction::Kind::retracted, offers};
    if (retracts_all(now_us, closing_time_us)) {
        std::erase_if(retraction.left, is_by_bidder);
        return retraction;
    }
    if (now_us - latest->time_us > retraction_hour_us) return {Retraction::Kind::too_late, {}};
    retraction.left.erase(retraction.left.begin() + (std::distance(latest, offers.rend()) - 1));
    return retraction;
}

}  // namespace gavel::auction
