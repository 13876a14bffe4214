#include "services/auction/rules/rising_price.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "services/auction/rules/steps.h"

namespace gavel::auction {

Money RisingPrice::one_step_above(Money amount) const {
    if (rules_.bids_on_steps) {
        return {Steps(rules_, starting_bid_).above(amount.units), Money::Notation::decimal};
    }
    const std::int64_t step =
        std::max(rules_.increments.step_units_at(amount), rules_.smallest_units());
    return {amount.units + step, Money::Notation::decimal};
}

Money RisingPrice::min_next_bid(const Lead& lead) const {
    if (!lead.bidder.empty()) return one_step_above(lead.price);
    if (rules_.increments.kind != Increments::Kind::none) return starting_bid_;
    return {starting_bid_.units + rules_.smallest_units(), Money::Notation::decimal};
}

Lead RisingPrice::lifted_to_reserve(Lead lead) const {
    if (rules_.reserve && lead.maximum >= *rules_.reserve && lead.price < *rules_.reserve) {
        const std::int64_t step = Steps(rules_, starting_bid_).for_reserve();
        lead.price = {std::min(step, lead.maximum.units), Money::Notation::decimal};
    }
    return lead;
}

Ruling RisingPrice::rule(const Lead& lead, const Offer& offer) const {
    Ruling ruling{Ruling::Kind::too_low, std::nullopt, lead};
    if (offer.bidder == lead.bidder && offer.is_maximum) {
        ruling = raise_own_maximum(lead, offer);
    } else if (offer.amount >= min_next_bid(lead)) {
        ruling = outbid(lead, offer);
    }
    assert(ruling.lead.price <= ruling.lead.maximum || ruling.lead.bidder.empty());
    assert(ruling.lead.price >= lead.price);
    return ruling;
}

Ruling RisingPrice::raise_own_maximum(const Lead& lead, const Offer& offer) const {
    if (offer.amount <= lead.price) return {Ruling::Kind::too_low, std::nullopt, lead};
    // The answer does not depend on the current maximum. Otherwise anybody could find it out by
    // bidding in the leader's name.
    if (offer.amount <= lead.maximum) return {Ruling::Kind::no_change, std::nullopt, lead};
    const Lead raised = lifted_to_reserve({lead.bidder, lead.price, offer.amount});
    const bool lifted = raised.price > lead.price;
    return {lifted ? Ruling::Kind::moved : Ruling::Kind::raised, std::nullopt, raised};
}

// The first bid, a bid against another leader, or a leader's own bid that is no maximum.
Ruling RisingPrice::outbid(const Lead& lead, const Offer& offer) const {
    const bool against_other = !lead.bidder.empty() && offer.bidder != lead.bidder;
    if (against_other && offer.amount <= lead.maximum) {
        const Money price = std::min(lead.maximum, one_step_above(offer.amount));
        return {Ruling::Kind::moved, offer.amount, {lead.bidder, price, lead.maximum}};
    }
    Money price = offer.amount;
    if (offer.is_maximum) {
        price = std::min(against_other ? one_step_above(lead.maximum) : min_next_bid(lead), price);
    }
    Ruling ruling{Ruling::Kind::moved, std::nullopt, {offer.bidder, price, offer.amount}};
    if (against_other && lead.maximum > lead.price) ruling.revealed_bid = lead.maximum;
    if (offer.bidder == lead.bidder) {
        ruling.lead.maximum = std::max(lead.maximum, offer.amount);
    }
    ruling.lead = lifted_to_reserve(std::move(ruling.lead));
    return ruling;
}

Lead RisingPrice::replay(const std::vector<Offer>& offers) const {
    Lead lead = initial_lead();
    for (const auto& offer : offers) lead = rule(lead, offer).lead;
    return lead;
}

Lead RisingPrice::replay_all(const std::vector<Offer>& offers) const {
    Lead lead = initial_lead();
    for (const auto& offer : offers) {
        Ruling ruling = rule(lead, offer);
        const bool raises_own_maximum = offer.bidder == lead.bidder && offer.is_maximum;
        if (ruling.kind == Ruling::Kind::too_low && !raises_own_maximum) {
            ruling = outbid(lead, offer);
            ruling.lead.price = std::max(ruling.lead.price, lead.price);
        }
        lead = std::move(ruling.lead);
    }
    return lead;
}

}  // namespace gavel::auction
