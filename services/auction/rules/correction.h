#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include "services/auction/rules/rising_price.h"

// The ways in which the house corrects a mistake. The log stores the numbers of these values.
namespace gavel::auction {

enum class CorrectionKind : std::uint8_t {
    void_bid,     // removes offers of a bidder from an open lot
    award,        // sells the lot to a bidder at a price
    void_result,  // makes a sold lot unsold
    amend,        // changes texts, pictures, the end or the reserve
};
inline constexpr std::array correction_kinds = {"void_bid", "award", "void_result", "amend"};

// Reasons are fixed codes, because free text could never be erased from the log.
enum class CorrectionReason : std::uint8_t {
    typing_error,
    bidder_request,
    not_paid,
    item_problem,
    paper_bid,
    misconduct,
    other,
};
inline constexpr std::array correction_reasons = {"typing_error", "bidder_request", "not_paid",
                                                  "item_problem", "paper_bid",      "misconduct",
                                                  "other"};

inline const char* to_string(CorrectionKind kind) {
    return correction_kinds.at(static_cast<std::size_t>(kind));
}
inline const char* to_string(CorrectionReason reason) {
    return correction_reasons.at(static_cast<std::size_t>(reason));
}

// Removes the bidder's latest offer, or all of them. False if there is none.
inline bool void_offers(std::vector<Offer>& offers, const std::string& bidder, bool all) {
    const auto is_by_bidder = [&bidder](const Offer& offer) { return offer.bidder == bidder; };
    if (all) return std::erase_if(offers, is_by_bidder) > 0;
    const auto latest = std::find_if(offers.rbegin(), offers.rend(), is_by_bidder);
    if (latest == offers.rend()) return false;
    offers.erase(std::next(latest).base());
    return true;
}

}  // namespace gavel::auction
