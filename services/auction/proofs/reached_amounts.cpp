#include "services/auction/proofs/reached_amounts.h"

#include <algorithm>

namespace gavel::auction {

ReachedAmounts::ReachedAmounts(const Auction& auction) {
    if (!auction.price_may_have_fallen()) return;
    std::uint32_t number = 0;
    Money before;
    for (const auto& bid : auction.bids) {
        if (bid.amount < before) peaks_.push_back({number - 1, before});
        before = bid.amount;
        ++number;
    }
    for (const RuleState::Withdrawal& one : auction.rule_state->withdrawals) {
        withdrawals_[{one.bidder, one.maximum.units}].push_back(one.bid_number);
    }
}

// The highest bid in a range of bids is either a peak or the last bid of the range, so only those
// are compared.
bool ReachedAmounts::contains(const Auction& auction, const Offer& offer,
                              std::uint32_t bid_count) const {
    auto end = static_cast<std::uint32_t>(auction.bids.size());
    const auto withdrawn = withdrawals_.find({offer.bidder, offer.amount.units});
    if (offer.is_maximum && withdrawn != withdrawals_.end()) {
        const std::vector<std::uint32_t>& numbers = withdrawn->second;
        const auto next = std::lower_bound(numbers.begin(), numbers.end(), bid_count);
        if (next != numbers.end()) end = std::min(end, *next);
    }
    if (end <= bid_count) return false;
    if (auction.bids[end - 1].amount >= offer.amount) return true;
    auto peak = std::partition_point(peaks_.begin(), peaks_.end(), [bid_count](const Peak& one) {
        return one.bid_number < bid_count;
    });
    for (; peak != peaks_.end() && peak->bid_number < end; ++peak) {
        if (peak->amount >= offer.amount) return true;
    }
    return false;
}

}  // namespace gavel::auction
