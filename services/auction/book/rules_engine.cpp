#include "services/auction/book/rules_engine.h"

#include <set>
#include <string_view>
#include <utility>

#include "services/auction/book/journal/journal.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/rules/buy_now.h"
#include "services/auction/rules/retraction.h"
#include "services/auction/rules/steps.h"

namespace gavel::auction {
namespace {

// The refusals that do not depend on the price.
std::optional<OutcomeCode> refusal_of(const AuctionRules& rules, const Offer& offer,
                                      const std::string* caller) {
    const bool is_seller =
        offer.bidder == rules.seller || (caller != nullptr && *caller == rules.seller);
    if (!rules.seller.empty() && is_seller) return OutcomeCode::seller_bids;
    if (offer.is_maximum && !rules.proxy) return OutcomeCode::no_maximums;
    if (rules.currency && !rules.currency->can_express(offer.amount)) return OutcomeCode::too_fine;
    if (offer.amount.units * rules.units > limits::max_money_units) return OutcomeCode::too_high;
    return std::nullopt;
}

// The current lead, with the leader's secret maximum.
Lead lead_of(const Auction& auction) {
    Lead lead = public_lead(auction, static_cast<std::uint32_t>(auction.bids.size()));
    if (!lead.bidder.empty()) lead.maximum = auction.rule_state->maximum;
    return lead;
}

// The lowest price that the auction can still have: retractions can undo all bids.
Lead lowest_lead(const Auction& auction) {
    return auction.rule_state->rules.retractions ? public_lead(auction, 0) : lead_of(auction);
}

// Refuses an offer that is high enough, but lies between the steps of a lot with `bids_on_steps`.
// The auctioneer of a live lot can ask for any amount, so the ask is always valid, except as the
// leader's next maximum.
std::optional<RulesEngine::Decision> refusal_by_steps(const Auction& auction, const Offer& offer) {
    const AuctionRules& rules = auction.rule_state->rules;
    const Steps steps(rules, auction.starting_bid);
    const std::int64_t units = offer.amount.units;
    if (!rules.bids_on_steps || steps.has(units)) return std::nullopt;
    NearestSteps nearest{steps.below(units), steps.above(units)};
    const bool raises_own = offer.is_maximum && offer.bidder == auction.highest_bidder();
    if (auction.live() != nullptr && !raises_own) {
        const std::int64_t ask = hammer_of(auction).ask(auction.live()->now);
        if (units == ask) return std::nullopt;
        nearest.below = std::max(nearest.below, ask);
    }
    if (raises_own && nearest.below <= auction.current_bid().units) nearest.below = 0;
    if (nearest.above > limits::max_money_units / auction.units()) nearest.above = 0;
    return RulesEngine::Decision{.code = OutcomeCode::off_step, .nearest = nearest};
}

}  // namespace

RulesEngine::Decision RulesEngine::bid(const Offer& offer, const std::string* caller) {
    if (const auto refusal = refusal_of(rules(), offer, caller)) return {*refusal};
    if (rules().is_sealed()) return bid_sealed(offer);
    if (rules().format == Format::dutch) return accept_falling_price(offer);
    return rules().is_live ? bid_live(offer) : bid_rising(offer);
}

RulesEngine::Decision RulesEngine::bid_live(const Offer& offer) {
    const LiveMove move = move_of(offer);
    if (const auto refusal = live_refusal(auction_, move)) return {*refusal};
    if (const auto refusal = refusal_by_steps(auction_, offer)) return *refusal;
    if (offer.amount.units > affordable_units_) return {OutcomeCode::over_limit};
    append_live_bids(auction_, hammer_of(auction_).apply(*rule_state().live, move), log_us_);
    return {OutcomeCode::accepted};
}

// Each bidder has one bid and can raise it. A lower bid gets the same answer as a higher one.
// Otherwise anybody could find out a bid by bidding in the bidder's name.
RulesEngine::Decision RulesEngine::bid_sealed(const Offer& offer) {
    if (offer.amount < auction_.starting_bid) return {OutcomeCode::too_low};
    if (offer.amount.units > affordable_units_) return {OutcomeCode::over_limit};
    auto& sealed = rule_state().sealed;
    const auto [place, is_new] = rule_state().sealed_of.try_emplace(offer.bidder, sealed.size());
    if (is_new) {
        sealed.push_back({offer.bidder, offer.amount, now_us_});
    } else if (SealedBid& bid = sealed[place->second]; offer.amount > bid.amount) {
        bid = {offer.bidder, offer.amount, now_us_};
    }
    return {OutcomeCode::accepted};
}

RulesEngine::Decision RulesEngine::accept_falling_price(const Offer& offer) {
    const Money price = purchase_price(auction_, log_us_).value_or(Money());
    if (offer.amount < price) return {OutcomeCode::too_low};
    return buy(offer.bidder, price);
}

RulesEngine::Decision RulesEngine::bid_rising(const Offer& offer) {
    const Lead before = lead_of(auction_);
    if (can_buy_now(rules(), before) && bid_buys_now(rules(), offer.amount)) {
        return buy(offer.bidder, *rules().buy_now_price);
    }
    const RisingPrice rising(rules(), auction_.starting_bid);
    const Ruling ruling = rising.rule(before, offer);
    if (ruling.kind == Ruling::Kind::too_low) return {OutcomeCode::too_low};
    if (const auto refusal = refusal_by_steps(auction_, offer)) return *refusal;
    // Also if another maximum is higher: the answer must not reveal that.
    if (offer.amount.units > affordable_units_) return {OutcomeCode::over_limit};
    // The house voids the latest offer, whatever its effect was: a proof cannot show that.
    const bool is_idle = ruling.kind == Ruling::Kind::no_change;
    if (rules().retractions && (!is_idle || rules_version_ >= Command::rules_with_sales)) {
        rule_state().offers.push_back(
            {offer.bidder, offer.amount, offer.is_maximum, now_us_, is_idle});
    }
    if (is_idle) return {OutcomeCode::accepted};
    if (ruling.kind == Ruling::Kind::moved) append(ruling, before, offer);
    rule_state().maximum = ruling.lead.maximum;
    const bool has_new_leader = rules().new_leaders_extend && ruling.lead.bidder != before.bidder;
    if (ruling.lead.price > before.price || has_new_leader) extend();
    return {OutcomeCode::accepted};
}

void RulesEngine::bid_last(const Offer& offer) {
    if (rules().retractions)
        rule_state().offers.push_back({offer.bidder, offer.amount, false, now_us_});
    const Lead before = lead_of(auction_);
    if (offer.amount <= before.price) return;
    const Ruling ruling = RisingPrice(rules(), auction_.starting_bid).outbid(before, offer);
    append(ruling, before, offer);
    rule_state().maximum = ruling.lead.maximum;
}

void RulesEngine::append(const Ruling& ruling, const Lead& before, const Offer& offer) {
    const bool lost = ruling.lead.bidder != offer.bidder;
    if (ruling.revealed_bid && lost) append(offer.bidder, *ruling.revealed_bid, false);
    if (ruling.revealed_bid && !lost) append(before.bidder, *ruling.revealed_bid, true);
    append(ruling.lead.bidder, ruling.lead.price, lost);
}

RulesEngine::Decision RulesEngine::buy_now(const BuyNow& purchase, const std::string* caller) {
    // There is no bid to check. The starting bid passes, since it was checked before.
    const auto refusal = refusal_of(rules(), {purchase.bidder, auction_.starting_bid}, caller);
    if (refusal) return {*refusal};
    const auto price = purchase_price(auction_, log_us_);
    const bool is_for_sale = rules().dutch || can_buy_now(rules(), lead_of(auction_));
    if (!price || !is_for_sale) return {OutcomeCode::not_for_sale};
    const Money ceiling =
        purchase.ceiling.value_or(rule_state().price_before_raise.value_or(*price));
    if (*price > ceiling) return {OutcomeCode::price_changed};
    return buy(purchase.bidder, *price);
}

RulesEngine::Decision RulesEngine::buy(const std::string& bidder, Money price) {
    if (price.units > affordable_units_) return {OutcomeCode::over_limit};
    append(bidder, price, false);
    rule_state().maximum = price;
    return {OutcomeCode::accepted, true};
}

RulesEngine::Decision RulesEngine::retract(const std::string& bidder) {
    if (!rules().retractions) return {OutcomeCode::no_retractions};
    auto& offers = rule_state().offers;
    Retraction retraction = auction::retract(offers, bidder, now_us_, auction_.closing_time_us);
    if (retraction.kind == Retraction::Kind::nothing) return {OutcomeCode::nothing_to_retract};
    if (retraction.kind == Retraction::Kind::too_late) return {OutcomeCode::too_late_to_retract};
    if (rules_version_ >= Command::rules_with_strict_live_acts) {
        note_withdrawals(auction_, offers, retraction.left, auction_.bids.size());
    }
    offers = std::move(retraction.left);
    const std::string leader = auction_.highest_bidder();
    const RisingPrice rising(rules(), auction_.starting_bid);
    replace_lead(auction_.corrections.empty() ? rising.replay(offers) : rising.replay_all(offers),
                 bidder);
    if (rules().new_leaders_extend && auction_.highest_bidder() != leader) extend();
    return {OutcomeCode::accepted};
}

void RulesEngine::keep_only(std::vector<Offer> offers, const std::string& bidder) {
    replace_lead(RisingPrice(rules(), auction_.starting_bid).replay_all(offers), bidder);
    if (rules().retractions) rule_state().offers = std::move(offers);
    extend();
}

void RulesEngine::lift_to_reserve() {
    if (const auto& live = rule_state().live) {
        return append_live_bids(auction_, hammer_of(auction_).lift_to_reserve(*live), log_us_);
    }
    const Lead before = lead_of(auction_);
    if (before.bidder.empty()) return;
    const Lead after = RisingPrice(rules(), auction_.starting_bid).lifted_to_reserve(before);
    if (after.price == before.price) return;
    append(after.bidder, after.price, true);
    extend();
}

// Adds the leader and the price, now that the bidder has fewer offers.
void RulesEngine::replace_lead(const Lead& after, const std::string& bidder) {
    auction_.bids.push_back({after.bidder, after.price, log_us_, false, bidder});
    rule_state().maximum = after.maximum;
}

void RulesEngine::open_sealed() {
    if (!rules().is_sealed()) return;
    const SealedResult result =
        open_sealed_bids(rule_state().sealed, rules(), auction_.starting_bid);
    for (std::size_t i = 0; i < result.ranking.size(); ++i) {
        const bool best = i + 1 == result.ranking.size();
        const SealedBid& bid = result.ranking[i];
        append(bid.bidder, best ? result.price.value_or(bid.amount) : bid.amount, false);
    }
}

void RulesEngine::append(const std::string& bidder, Money amount, bool automatic) {
    auction_.bids.push_back({bidder, amount, log_us_, automatic});
}

void RulesEngine::extend() {
    if (!rules().soft_close) return;
    auto& extensions = rule_state().extensions;
    const std::int64_t end_us = rules().soft_close->end_after_bid(
        auction_.closing_time_us, now_us_, static_cast<std::uint32_t>(extensions.size()));
    if (end_us == auction_.closing_time_us) return;
    auction_.closing_time_us = end_us;
    extensions.push_back({static_cast<std::uint32_t>(auction_.bids.size() - 1), end_us});
}

std::optional<OutcomeCode> final_refusal(const Auction& auction, const Offer& offer,
                                         const std::string* caller) {
    if (auction.rule_state == nullptr) {
        if (offer.is_maximum) return OutcomeCode::no_maximums;
        if (offer.amount <= auction.current_bid()) return OutcomeCode::too_low;
        return std::nullopt;
    }
    const AuctionRules& rules = auction.rule_state->rules;
    if (const auto refusal = refusal_of(rules, offer, caller)) return refusal;
    bool is_too_low = false;
    if (rules.format == Format::dutch) {
        is_too_low = offer.amount < rules.dutch->floor;
    } else if (rules.is_sealed()) {
        is_too_low = offer.amount < auction.starting_bid;
    } else if (!rules.is_live) {  // a live price can fall again
        const Lead lead = lowest_lead(auction);
        const bool buys = can_buy_now(rules, lead) && bid_buys_now(rules, offer.amount);
        const Ruling ruling = RisingPrice(rules, auction.starting_bid).rule(lead, offer);
        is_too_low = !buys && ruling.kind == Ruling::Kind::too_low;
    }
    return is_too_low ? std::optional(OutcomeCode::too_low) : std::nullopt;
}

std::optional<OutcomeCode> final_refusal(const Auction& auction, const BuyNow& purchase,
                                         const std::string* caller) {
    if (auction.rule_state == nullptr) return OutcomeCode::not_for_sale;
    const AuctionRules& rules = auction.rule_state->rules;
    const auto refusal = refusal_of(rules, {purchase.bidder, auction.starting_bid}, caller);
    if (refusal || rules.format == Format::dutch) return refusal;
    if (!can_buy_now(rules, lowest_lead(auction))) return OutcomeCode::not_for_sale;
    return std::nullopt;
}

void note_withdrawals(Auction& auction, const std::vector<Offer>& before,
                      const std::vector<Offer>& left, std::size_t bid_number) {
    std::set<std::pair<std::string_view, std::int64_t>> known;
    const auto is_new_maximum = [&known](const Offer& offer) {
        return offer.is_maximum && known.emplace(offer.bidder, offer.amount.units).second;
    };
    for (const Offer& offer : left) is_new_maximum(offer);
    for (const Offer& offer : before) {
        if (!is_new_maximum(offer)) continue;
        auction.rule_state->withdrawals.push_back(
            {offer.bidder, offer.amount, static_cast<std::uint32_t>(bid_number)});
    }
}

Lead public_lead(const Auction& auction, std::uint32_t bid_count) {
    if (bid_count == 0) return {"", auction.starting_bid, auction.starting_bid};
    const BidView last = auction.bids.view(bid_count - 1);
    return {std::string(last.bidder), last.amount, last.amount};
}

AuctionResult result_of(const Auction& auction) {
    if (!is_over(auction.status)) return {};
    if (auction.status == AuctionStatus::cancelled) {
        return {AuctionResult::Kind::cancelled, "", {}};
    }
    const Lead lead = public_lead(auction, static_cast<std::uint32_t>(auction.bids.size()));
    if (const LiveLot* const live = auction.live()) {
        if (live->now.stage != LiveStage::knocked_down)
            return {AuctionResult::Kind::unsold, "", {}};
        return {AuctionResult::Kind::sold, lead.bidder, lead.price};
    }
    return result_of(auction.rules_or_plain(), lead);
}

AuctionResult current_result(const Auction& auction) {
    using Kind = AuctionResult::Kind;
    if (auction.is_discarded()) return {Kind::cancelled, "", {}};
    const LotOffer* const accepted =
        auction.settlement ? auction.settlement->accepted_offer() : nullptr;
    if (accepted != nullptr) return {Kind::sold, accepted->bidder, accepted->price};
    const Correction* const corrected = auction.corrected_result();
    if (corrected == nullptr) return result_of(auction);
    return {corrected->price ? Kind::sold : Kind::unsold, corrected->bidder,
            corrected->price.value_or(Money())};
}

std::optional<Money> purchase_price(const Auction& auction, std::int64_t log_us) {
    const AuctionRules& rules = auction.rules_or_plain();
    if (!rules.dutch) return rules.buy_now_price;
    if (auction.status == AuctionStatus::scheduled) return auction.starting_bid;
    return rules.dutch->price_at(auction.starting_bid, auction.rule_state->opened_us,
                                 rules_time_us(auction, log_us) + auction.ahead_us);
}

void note_raised_price(Auction& auction, std::optional<Money> before, std::int64_t log_us,
                       std::uint8_t rules_version) {
    if (!before || rules_version < Command::rules_of_0_8) return;
    const auto after = purchase_price(auction, log_us);
    if (after && *after <= *before) return;
    auto& lowest = auction.rule_state->price_before_raise;
    lowest = std::min(lowest.value_or(*before), *before);
}

bool is_unsold_copy(const Auction& auction) {
    return auction.place && auction.place->is_copy && current_result(auction).winner.empty();
}

std::optional<Money> agreed_reserve(const Auction& auction) {
    if (auction.place && auction.place->is_copy) return auction.place->reserve_of_original;
    return auction.rules_or_plain().reserve;
}

std::int64_t sold_units(const Auction& auction) {
    return auction.amount_due(current_result(auction).price).units;
}

namespace {

// Passes the bids that were neither retracted nor voided to `search`, the best one last.
auto search_ranking(const Auction& auction, auto search) {
    if (!auction.price_may_have_fallen()) return search(auction.bids);
    return search(ranking_of(standing_offers(auction), auction.current_bid()));
}

}  // namespace

// Marks and offers are later acts of the auction.
Money hammer_price(const Auction& auction) {
    return is_over(auction.status) ? current_result(auction).price : auction.current_bid();
}

std::int64_t won_us(const Auction& auction) {
    if (!auction.settlement) return auction.journal.last_us;
    const LotOffer* const accepted = auction.settlement->accepted_offer();
    if (accepted != nullptr) return accepted->made_us;
    const Correction* const corrected = auction.corrected_result();
    return corrected != nullptr ? corrected->time_us : auction.settlement->ended_us;
}

std::optional<LotOffer> next_lot_offer(const Auction& auction,
                                       std::vector<std::string> passed_over) {
    const AuctionResult result = result_of(auction);
    const bool has_result =
        result.kind == AuctionResult::Kind::sold || result.kind == AuctionResult::Kind::unsold;
    if (!has_result || auction.is_discarded()) return std::nullopt;
    for (const Correction& one : auction.corrections) {
        if (one.kind == CorrectionKind::award) passed_over.push_back(one.bidder);
    }
    static const std::vector<LotOffer> none;
    const auto& earlier = auction.settlement ? auction.settlement->offers : none;
    return search_ranking(auction, [&](const auto& ranking) {
        return next_offer(ranking, result.winner, earlier, passed_over);
    });
}

std::optional<LotOffer> best_bid_of(const Auction& auction, const Person& bidder) {
    return search_ranking(auction, [&](const auto& ranking) {
        return best_bid(ranking, [&](const std::string& name) { return bidder.is(name); });
    });
}

LimitScope scope_of(const Auction& auction) {
    if (auction.place) return auction.place->sale_id;
    const bool has_currency = auction.rule_state && auction.rule_state->rules.currency;
    return scope_of_currency(
        has_currency ? std::string_view(auction.rule_state->rules.currency->code) : "");
}

Cost cost_to_leader(const Auction& auction) {
    if (is_over(auction.status)) {
        const AuctionResult result = current_result(auction);
        const bool is_paid =
            !auction.place && auction.settlement && auction.settlement->paid_us != 0;
        return {account_named(result.winner), auction.amount_due(result.price).units,
                scope_of(auction) | (is_paid ? paid_lots : 0)};
    }
    if (auction.bids.empty()) return {};
    const Bid& last = auction.bids.back();
    const AccountNumber account = account_named(last.bidder);
    if (account == 0) return {};
    const Money highest = auction.rule_state ? auction.rule_state->maximum : last.amount;
    return {account, auction.amount_due(highest).units, scope_of(auction)};
}

Cost public_cost(const Auction& auction) {
    if (auction.bids.empty()) return {};
    return {account_named(auction.bids.back().bidder),
            auction.amount_due(auction.bids.back().amount).units, scope_of(auction)};
}

Cost cost_changed_by(const std::string& bidder, const Auction& auction) {
    if (!hides_its_bids(auction)) return cost_to_leader(auction);
    const AccountNumber account = account_named(bidder);
    const RuleState& state = *auction.rule_state;
    const auto own = account == 0 ? state.sealed_of.end() : state.sealed_of.find(bidder);
    return {account, own == state.sealed_of.end() ? 0 : state.sealed[own->second].amount.units,
            scope_of(auction)};
}

}  // namespace gavel::auction
