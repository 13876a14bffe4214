#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/money.h"
#include "services/auction/rules/rising_price.h"

namespace gavel::auction {

// The house offers the lot of an auction that is over to another bidder, by default for that
// bidder's own highest bid (a "second chance offer" at eBay). Times are log time.
struct LotOffer {
    enum class Answer : std::uint8_t { none, accepted, declined };

    std::string bidder;
    Money price;
    std::int64_t made_us = 0;
    std::int64_t seconds = 0;  // for which it can be answered
    Answer answer = Answer::none;

    bool is_open(std::int64_t now_us) const {
        return answer == Answer::none && now_us < made_us + seconds * 1'000'000;
    }
    bool operator==(const LotOffer&) const = default;
};

// What follows after the end of an auction: payment, collection, and offers to other bidders. Times
// are log time; 0: it has not happened.
struct Settlement {
    std::int64_t ended_us = 0;  // when the auction ended
    std::int64_t paid_us = 0;
    std::int64_t collected_us = 0;
    std::vector<LotOffer> offers = {};   // at most one for each bidder
    std::uint32_t overruled_offers = 0;  // the first ones, which were made before a correction
    // The marks are in no event and no journal, so they withdraw no offer either.
    bool has_private_marks = false;
    std::vector<std::uint64_t> relisted_as = {};  // the lots that sell the object again

    bool is_marked() const { return paid_us != 0 || collected_us != 0; }
    // The offer by which its bidder has become the winner. Null: the result of the auction counts,
    // or its correction.
    const LotOffer* accepted_offer() const {
        const auto end = offers.rend() - overruled_offers;
        const auto found = std::find_if(offers.rbegin(), end, [](const LotOffer& offer) {
            return offer.answer == LotOffer::Answer::accepted;
        });
        return found == end ? nullptr : &*found;
    }
    // A correction replaces the result: earlier offers no longer count, and an open one is
    // withdrawn.
    void overrule(std::int64_t now_us) {
        if (open_offer(now_us) != nullptr) offers.pop_back();
        overruled_offers = static_cast<std::uint32_t>(offers.size());
    }
    // Null when there is none.
    LotOffer* open_offer(std::int64_t now_us) {
        return offers.empty() || !offers.back().is_open(now_us) ? nullptr : &offers.back();
    }
    // Changes the given marks; returns false when they are so already. A public payment or
    // collection withdraws the open offer.
    bool mark(std::optional<bool> paid, std::optional<bool> collected, std::int64_t now_us) {
        const auto set = [now_us](std::int64_t& time_us, std::optional<bool> wanted) {
            if (!wanted || *wanted == (time_us != 0)) return false;
            time_us = *wanted ? now_us : 0;
            return true;
        };
        const bool is_payment = set(paid_us, paid);
        const bool is_collection = set(collected_us, collected);
        const bool is_taken = (is_payment && paid_us != 0) || (is_collection && collected_us != 0);
        if (is_taken && !has_private_marks && open_offer(now_us) != nullptr) offers.pop_back();
        return is_payment || is_collection;
    }
    bool operator==(const Settlement&) const = default;
};

// The offers that were not retracted, the best one last; of equal offers the earlier one is better.
// A leader's maximum above the price is secret, so it counts as the price.
inline std::vector<Offer> ranking_of(std::vector<Offer> offers, Money price) {
    for (Offer& offer : offers) offer.amount = std::min(offer.amount, price);
    std::reverse(offers.begin(), offers.end());
    std::stable_sort(offers.begin(), offers.end(),
                     [](const Offer& a, const Offer& b) { return a.amount < b.amount; });
    return offers;
}

// The best bid of a bidder for whom `fits` is true, as an offer of the lot. REQUIRES: the best bid
// is the last one.
template <class Bids, class Fits>
std::optional<LotOffer> best_bid(const Bids& ranking, Fits fits) {
    for (std::size_t i = ranking.size(); i > 0; --i) {
        const auto& bid = ranking[i - 1];
        if (fits(bid.bidder)) return LotOffer{bid.bidder, bid.amount};
    }
    return std::nullopt;
}

// The next offer that the house can make. It goes to the highest bidder who did not win the
// auction, was not awarded the lot, and has had no offer yet.
template <class Bids>
std::optional<LotOffer> next_offer(const Bids& ranking, const std::string& winner,
                                   const std::vector<LotOffer>& earlier,
                                   const std::vector<std::string>& awarded = {}) {
    return best_bid(ranking, [&](const std::string& bidder) {
        return bidder != winner && std::count(awarded.begin(), awarded.end(), bidder) == 0 &&
               std::none_of(earlier.begin(), earlier.end(),
                            [&](const LotOffer& offer) { return offer.bidder == bidder; });
    });
}

}  // namespace gavel::auction
