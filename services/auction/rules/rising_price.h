#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/rules/auction_rules.h"

namespace gavel::auction {

// An offer of one bidder in an auction with rising prices.
struct Offer {
    std::string bidder;
    Money amount;
    // The amount is the bidder's secret maximum, and Gavel bids for him up to it (a proxy bid).
    // Otherwise the amount is the bid itself.
    bool is_maximum = false;
    std::int64_t time_us = 0;  // by the auction's own clock; set where bids can be retracted
    bool is_idle = false;      // likewise: a leader's maximum that was not above the one before
    bool operator==(const Offer&) const = default;
};

// The leading bidder and the current price.
struct Lead {
    std::string bidder;  // "": there is no bid
    Money price;         // the starting bid when there is no bid
    Money maximum;       // secret: the leader's maximum, at least the price
    bool operator==(const Lead&) const = default;
};

// The effect of an offer.
struct Ruling {
    enum class Kind : std::uint8_t {
        too_low,    // below the least next bid
        no_change,  // the leader's own maximum, not above his current one
        raised,     // the leader's own maximum rose, the price did not
        moved,      // the price or the leader changed
    };
    Kind kind = Kind::too_low;
    // The highest amount of the bidder who lost, unless it is public already. The price has reached
    // it, so it becomes a public bid.
    std::optional<Money> revealed_bid;
    Lead lead;  // after the offer
};

// English auction with proxy bids, as on eBay:
//
// - The price is one increment above the second highest maximum, but never above the highest one.
// - Of equal maximums the earlier one leads.
// - A leader who raises his own maximum does not raise the price.
// - A maximum that reaches the reserve raises the price to the reserve.
// - With `bids_on_steps`, Gavel's own bids lie on the steps too, also the one for the reserve.
class RisingPrice {
  public:
    // Borrows the rules.
    RisingPrice(const AuctionRules& rules, Money starting_bid)
        : rules_(rules), starting_bid_(starting_bid) {}

    // The lead before the first bid.
    Lead initial_lead() const { return {"", starting_bid_, starting_bid_}; }

    // The least amount that another bidder must offer. With increments the first bid may equal the
    // starting bid, as on eBay; without them every bid must be above the price.
    Money min_next_bid(const Lead& lead) const;

    Ruling rule(const Lead& lead, const Offer& offer) const;
    // The same without the check of min_next_bid(). REQUIRES: it is no maximum of the leader
    Ruling outbid(const Lead& lead, const Offer& offer) const;

    // The lead after these offers in this order. After a retraction it gives the price that the
    // remaining offers alone would have led to. REQUIRES: each of them was accepted once.
    Lead replay(const std::vector<Offer>& offers) const;

    // The same after a correction. An offer also counts if it is now less than a step above the
    // price before it, which a lower reserve can cause.
    Lead replay_all(const std::vector<Offer>& offers) const;

    // A maximum that reaches the reserve raises the price to it.
    Lead lifted_to_reserve(Lead lead) const;

  private:
    Ruling raise_own_maximum(const Lead& lead, const Offer& offer) const;
    Money one_step_above(Money amount) const;

    const AuctionRules& rules_;
    Money starting_bid_;
};

}  // namespace gavel::auction
