#include "services/auction/lot_json/public_auction.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/json_writer.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/lot_json/live_json.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/auction/lot_json/lot_values.h"
#include "services/auction/lot_json/uncounted_bids.h"
#include "services/auction/rules/buy_now.h"

namespace gavel::auction {
namespace {

void append_increments(std::string& out, const Increments& increments) {
    if (increments.kind == Increments::Kind::ebay) return append_json_string(out, "ebay");
    if (increments.kind == Increments::Kind::fixed) {
        return append_json_money(out, {increments.rows.front().step_units});
    }
    JSONList rows(out);
    for (const auto& row : increments.rows) {
        JSONObject members = rows.object();
        if (row.below_units != Increments::no_end) members.money("below", {row.below_units});
        members.money("step", {row.step_units});
    }
}

void append_soft_close(std::string& out, const SoftClose& soft_close, std::int64_t hard_end_us) {
    JSONObject members(out);
    members.number("window_seconds", soft_close.window_seconds);
    members.number("extension_seconds", soft_close.extension_seconds);
    members.number("max_times", soft_close.max_times);
    if (hard_end_us != 0) members.time("hard_end", hard_end_us);
}

void append_dutch(std::string& out, const DutchFall& dutch) {
    JSONObject members(out);
    members.money("floor", dutch.floor);
    members.money("step", dutch.step);
    members.number("interval_seconds", dutch.interval_seconds);
}

void append_offer(std::string& out, const LotOffer& offer, const PublicClock& clock) {
    JSONObject members(out);
    members.text("bidder", offer.bidder);
    members.money("price", offer.price);
    members.time("ends_at", clock.at(offer.made_us) + offer.seconds * 1'000'000);
    if (offer.answer == LotOffer::Answer::none) return;
    members.text("answer", offer.answer == LotOffer::Answer::accepted ? "ACCEPTED" : "DECLINED");
}

// The fields that an amendment has changed.
std::vector<const char*> changed_fields(const Correction& one) {
    std::vector<const char*> names;
    if (one.name) names.push_back("name");
    if (one.description) names.push_back("description");
    if (one.category) names.push_back("category");
    if (one.images) names.push_back("images");
    if (one.moves_end) names.push_back("closes_at");
    if (one.changes_reserve) names.push_back("reserve");
    return names;
}

void append_amendment(JSONMembers& members, const Correction& one) {
    {
        JSONList changed = members.list("changed");
        for (const char* name : changed_fields(one)) changed.text(name);
    }
    JSONObject earlier(members.begin("earlier"));
    if (one.name) earlier.text("name", *one.name);
    if (one.description && *one.description) earlier.text("description", **one.description);
    if (one.description && !*one.description) earlier.null("description");
    if (one.category) earlier.text("category", *one.category);
    if (one.images) append_images(earlier.begin("images"), *one.images);
}

void append_corrections(std::string& out, const Auction& auction, const PublicClock& clock) {
    JSONList list(out);
    for (const Correction& one : auction.corrections) {
        JSONObject members = list.object();
        members.text("kind", to_string(one.kind));
        members.text("reason", to_string(one.reason));
        members.text("by", one.by);
        members.time("time", clock.at(one.time_us));
        if (!one.bidder.empty()) members.text("bidder", one.bidder);
        if (one.price) members.money("price", *one.price);
        if (one.all) members.flag("all", true);
        if (one.kind == CorrectionKind::amend) append_amendment(members, one);
        if (one.kind != CorrectionKind::void_bid) continue;
        members.number("bid_number", one.bid_number);
        if (!one.affected.empty()) members.text("shown_maximum_of", one.affected);
    }
}

void append_uncounted(JSONMembers& members, const Auction& auction, std::size_t bid_count) {
    const std::uint32_t count = uncounted_bids(auction, static_cast<std::uint32_t>(bid_count));
    if (count != 0) members.number("uncounted_bids", count);
}

// "$60.0" as in the history's bids, but "EUR 60.0" for a lot in another currency.
std::string summary_amount(const Auction& auction, Money amount) {
    const std::optional<Currency> currency = auction.rules_or_plain().currency;
    return (currency && currency->code != "USD" ? currency->code + ' ' : "$") +
           format_decimal(amount);
}

}  // namespace

std::string correction_summary(const Auction& auction, const Correction& one) {
    std::string text = std::string(to_string(one.kind)) + " (" + to_string(one.reason) + ")";
    if (!one.bidder.empty()) text += ": " + one.bidder;
    if (one.price)
        text += " for " + summary_amount(auction, {one.price->units, Money::Notation::decimal});
    const char* before = ": ";
    for (const char* name : changed_fields(one)) (text += std::exchange(before, ", ")) += name;
    return text;
}

// AuctionDocument expects the sale first.
std::string public_details(const Auction& auction, const PublicClock& clock) {
    std::string out;
    JSONMembers members(out);
    if (auction.place) {
        members.text("sale_id", std::to_string(auction.place->sale_id));
        members.text("lot_number", auction.place->lot_number);
        if (auction.place->is_discarded) members.flag("discarded", true);
    }
    if (auction.relists != 0) members.text("relists", std::to_string(auction.relists));
    if (!auction.corrections.empty()) {
        append_corrections(members.begin("corrections"), auction, clock);
        // A lot with rules has the number in its rule state, since it also changes without a
        // correction.
        if (!auction.rule_state) append_uncounted(members, auction, auction.bids.size());
    }
    if (auction.details) append_details(members, *auction.details);
    return out;
}

void append_marks(JSONMembers& members, const Settlement& settlement, const PublicClock& clock) {
    if (settlement.paid_us != 0) members.time("paid_at", clock.at(settlement.paid_us));
    if (settlement.collected_us != 0) {
        members.time("collected_at", clock.at(settlement.collected_us));
    }
}

std::string public_settlement(const Auction& auction, const PublicClock& clock) {
    std::string out;
    if (!auction.settlement) return out;
    const Settlement& settlement = *auction.settlement;
    JSONMembers members(out);
    if (const LotOffer* const accepted = settlement.accepted_offer()) {
        members.text("winner", accepted->bidder);
        members.money("price", accepted->price);
    }
    if (!settlement.has_private_marks) append_marks(members, settlement, clock);
    if (settlement.offers.size() > settlement.overruled_offers) {
        append_offer(members.begin("offer"), settlement.offers.back(), clock);
    }
    if (!settlement.relisted_as.empty()) {
        JSONList ids = members.list("relisted_as");
        for (const AuctionId id : settlement.relisted_as) ids.text(std::to_string(id));
    }
    return out;
}

std::string settlement_summary(const Auction& auction) {
    const Settlement& settlement = *auction.settlement;
    const bool shows_marks = settlement.is_marked() && !settlement.has_private_marks;
    if (!shows_marks && settlement.offers.size() > settlement.overruled_offers) {
        const LotOffer& offer = settlement.offers.back();
        if (offer.answer == LotOffer::Answer::accepted) return offer.bidder + ": accepted the lot";
        if (offer.answer == LotOffer::Answer::declined) return offer.bidder + ": declined the lot";
        return offer.bidder + ": offered at " + summary_amount(auction, offer.price);
    }
    if (settlement.has_private_marks) return current_result(auction).winner;
    return current_result(auction).winner + (settlement.paid_us != 0 ? ": paid" : ": not paid") +
           (settlement.collected_us != 0 ? ", collected" : "");
}

std::string public_rules(const Auction& auction, const PublicClock& clock) {
    const auto time_of = [&](std::int64_t own_us) { return clock.at(auction.in_log_time(own_us)); };
    const AuctionRules& rules = auction.rule_state->rules;
    constexpr std::size_t usual_bytes = 191;
    std::string out;
    out.reserve(usual_bytes);
    JSONMembers members(out);
    members.text("format", to_string(rules.format));
    if (rules.currency) members.text("currency", rules.currency->code);
    if (!rules.seller.empty()) members.text("seller", rules.seller);
    if (rules.increments.kind != Increments::Kind::none) {
        append_increments(members.begin("increments"), rules.increments);
    }
    if (rules.bids_on_steps) members.flag("bids_on_steps", true);
    if (rules.proxy) members.flag("proxy", true);
    if (rules.buy_now_price) {
        members.money("buy_now_price", *rules.buy_now_price);
        members.text("buy_now_policy", to_string(rules.buy_now_policy));
    }
    if (rules.soft_close)
        append_soft_close(members.begin("soft_close"), *rules.soft_close,
                          time_of(rules.soft_close->hard_end_us));
    if (rules.dutch) {
        // Clients compute the price from the opening and their present time. So the opening follows
        // each correction of the clock until the end, unlike other past times.
        const std::int64_t last_us = auction.journal.last_us;
        const std::int64_t offset_us =
            is_over(auction.status) ? clock.at(last_us) - last_us : clock.offset_us();
        members.time("opens_at", auction.in_log_time(auction.rule_state->opened_us) + offset_us);
    } else if (rules.opens_at_us != 0) {
        members.time("opens_at", time_of(auction.rule_state->opened_us));
    }
    if (rules.dutch) append_dutch(members.begin("dutch"), *rules.dutch);
    if (rules.retractions) members.flag("retractions", true);
    if (rules.units != 0) members.number("units", rules.units);
    return out;
}

std::string public_rule_state(const Auction& auction, std::uint32_t bid_count) {
    const RuleState& rule_state = *auction.rule_state;
    const AuctionRules& rules = rule_state.rules;
    std::string out;
    JSONMembers members(out);
    if (rules.format == Format::dutch) return out;
    constexpr std::size_t usual_bytes = 60;
    out.reserve(usual_bytes);
    if (rules.is_sealed()) {
        members.money("min_next_bid", auction.starting_bid);
        return out;
    }
    const Lead lead = public_lead(auction, bid_count);
    if (rules.is_live) {
        append_live_state(members, auction, bid_count);
    } else {
        members.money("min_next_bid", RisingPrice(rules, auction.starting_bid).min_next_bid(lead));
    }
    if (rules.reserve) members.flag("reserve_met", reserve_met(rules, lead));
    if (rules.buy_now_price) members.flag("can_buy_now", can_buy_now(rules, lead));
    if (rules.soft_close) members.number("extensions", rule_state.extensions_after(bid_count));
    append_uncounted(members, auction, bid_count);
    return out;
}

std::string public_result(const Auction& auction) {
    const RuleState& rule_state = *auction.rule_state;
    const AuctionResult result = current_result(auction);
    std::string out;
    JSONMembers members(out);
    members.text("outcome", to_string(result.kind));
    if (result.kind == AuctionResult::Kind::sold) {
        members.text("winner", result.winner);
        members.money("price", result.price);
    }
    const auto bid_count = static_cast<std::uint32_t>(auction.bids.size());
    if (rule_state.rules.reserve && result.kind != AuctionResult::Kind::cancelled) {
        const bool is_sold = result.kind == AuctionResult::Kind::sold;
        const Lead lead = is_sold ? Lead{result.winner, result.price, result.price}
                                  : public_lead(auction, bid_count);
        members.flag("reserve_met", reserve_met(rule_state.rules, lead));
    }
    if (rule_state.live) append_live_result(members, auction);
    if (rule_state.rules.soft_close) {
        members.number("extensions", rule_state.extensions_after(bid_count));
    }
    append_uncounted(members, auction, bid_count);
    return out;
}

}  // namespace gavel::auction
