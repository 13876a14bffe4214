#include "services/auction/lot_json/uncounted_bids.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/rules/retraction.h"

namespace gavel::auction {
namespace {

// Removes a bidder's latest offer from `standing`, or all of them. `lead` is the entry that records
// this, with the new leader and price.
void take_back(std::vector<Bid>& standing, const Bid& lead, bool all) {
    const std::string& bidder = lead.retracted_by;
    const bool still_leads = lead.bidder == bidder;
    // The latest offer is the last bid that the bidder placed, and the automatic ones after it.
    const auto placed = std::find_if(standing.rbegin(), standing.rend(), [&](const Bid& bid) {
        return bid.bidder == bidder && !bid.automatic;
    });
    const auto first =
        all || placed == standing.rend() ? standing.begin() : std::prev(placed.base());
    const auto is_taken_back = [&](const Bid& bid) {
        return bid.bidder == bidder && (!still_leads || bid.amount > lead.amount);
    };
    standing.erase(std::remove_if(first, standing.end(), is_taken_back), standing.end());
    // These were answers to a bid that no longer stands.
    std::erase_if(standing,
                  [&](const Bid& bid) { return bid.automatic && bid.amount > lead.amount; });
}

// True if the entry with this number took back all offers of its bidder. A retraction does not
// record that, so it is derived from the end as it was planned, without pauses and later moves.
bool takes_back_all(const Auction& auction, std::uint32_t number, const Bid& lead) {
    for (const Correction& one : auction.corrections) {
        if (one.kind == CorrectionKind::void_bid && one.bid_number == number) return one.all;
    }
    if (lead.bidder.empty()) return true;
    return auction.rules_or_plain().retractions &&
           retracts_all(lead.time_us, auction.rule_state->closing_time_after(number));
}

std::uint32_t count_uncounted(const Auction& auction, std::uint32_t end) {
    std::vector<Bid> standing;
    for (std::uint32_t number = 0; number < end; ++number) {
        Bid bid = auction.bids[number];
        if (!bid.retracted_by.empty()) {
            take_back(standing, bid, takes_back_all(auction, number, bid));
            // The entry counts if it is the leader's only one, as when the clerk renames a winner.
            const auto is_leaders = [&](const Bid& one) { return one.bidder == bid.bidder; };
            if (bid.bidder.empty() || std::any_of(standing.begin(), standing.end(), is_leaders)) {
                continue;
            }
        }
        standing.push_back(std::move(bid));
    }
    return static_cast<std::uint32_t>(end - standing.size());
}

}  // namespace

std::uint32_t uncounted_bids(const Auction& auction, std::uint32_t bid_count) {
    const auto end = static_cast<std::uint32_t>(
        std::min<std::size_t>(bid_count, auction.bids.end_of_retractions()));
    if (end == 0) return 0;
    const std::int64_t closing_time_us =
        auction.rule_state ? auction.rule_state->closing_time_after(end - 1) : 0;
    UncountedBids& last = auction.uncounted;
    if (last.end != end || last.closing_time_us != closing_time_us) {
        last = {closing_time_us, end, count_uncounted(auction, end)};
    }
    return last.count;
}

}  // namespace gavel::auction
