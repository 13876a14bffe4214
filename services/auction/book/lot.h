#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/money.h"
#include "services/auction/rules/auction_rules.h"
#include "services/auction/rules/invoice_sums.h"

// The details of a lot, and its edits. lot_json/lot_fields.cpp has their names in requests.
namespace gavel::auction {

// Log time of creation in milliseconds, or the next free number.
using AuctionId = std::uint64_t;

// An image of a lot in two sizes. Each file is named by its SHA-256.
struct LotImage {
    Digest large{};
    Digest small{};
    bool operator==(const LotImage&) const = default;
};

// What a catalogue has besides the name and the description of a lot.
struct LotDetails {
    std::string category;
    std::vector<LotImage> images;
    // The price that the house expects. They have no effect on bids.
    std::optional<Money> estimate_low = {};
    std::optional<Money> estimate_high = {};
    std::string donor = {};                  // public text, which the log cannot forget
    std::optional<Percent> hammer_tax = {};  // in a sale; no value: that of its fees
    std::optional<std::int64_t> value = {};  // in units of Money, for gift receipts; it can be 0
    std::string reference = {};  // the seller's own id; not public, so it is in no journal line
    bool has_reversed_estimates() const {
        return estimate_low && estimate_high && *estimate_low > *estimate_high;
    }
    bool is_empty() const { return *this == LotDetails(); }
    bool operator==(const LotDetails&) const = default;
};

// Whether a lot is live or timed, with the rules that its sale gives to a new lot of that kind.
struct LotKind {
    bool is_live = false;
    Format format = Format::english;  // not dutch
    Increments increments = {};
    bool proxy = false;
    std::optional<SoftClose> soft_close = {};  // without a hard end
    bool retractions = false;
    bool bids_on_steps = false;
    bool operator==(const LotKind&) const = default;
};

inline LotKind kind_of(const AuctionRules& rules) {
    LotKind kind{rules.is_live,    rules.format,      rules.increments,   rules.proxy,
                 rules.soft_close, rules.retractions, rules.bids_on_steps};
    if (kind.soft_close) kind.soft_close->hard_end_us = 0;
    return kind;
}

// The lot keeps its currency, seller and reserve, and its steps if the new format has steps.
inline AuctionRules with_kind(const AuctionRules& before, const LotKind& kind) {
    AuctionRules rules;
    rules.currency = before.currency;
    rules.seller = before.seller;
    rules.reserve = before.reserve;
    const bool keeps_steps =
        kind.format == Format::english && before.increments.kind != Increments::Kind::none;
    rules.increments = keeps_steps ? before.increments : kind.increments;
    rules.bids_on_steps = keeps_steps ? before.bids_on_steps : kind.bids_on_steps;
    rules.is_live = kind.is_live;
    rules.format = kind.format;
    rules.proxy = kind.proxy;
    rules.soft_close = kind.soft_close;
    rules.new_leaders_extend = kind.soft_close.has_value();
    rules.retractions = kind.retractions;
    return rules;
}

// Changes an auction that has no bids yet. Values that are absent stay.
struct EditAuction {
    AuctionId auction_id = 0;
    std::optional<std::string> name = {};
    std::optional<std::optional<std::string>> description = {};
    std::optional<std::string> category = {};
    std::optional<std::vector<LotImage>> images = {};
    std::optional<Money> starting_bid = {};
    std::optional<std::int64_t> closes_at_us = {};  // Unix time; 0: it does not end by itself
    std::optional<std::optional<Money>> estimate_low = {};
    std::optional<std::optional<Money>> estimate_high = {};
    std::optional<std::string> donor = {};
    std::optional<std::optional<Money>> reserve = {};
    std::optional<std::string> seller = {};
    std::optional<std::optional<Currency>> currency = {};
    std::optional<std::string> lot_number = {};  // in its sale
    // Set by the log's owner if the edit changes rules, because a plain auction has no seed yet
    // (see CreateAuction).
    std::string seed = {};
    std::optional<Increments> increments = {};
    std::optional<std::optional<Money>> buy_now_price = {};
    std::optional<BuyNowPolicy> buy_now_policy = {};
    std::optional<std::optional<Percent>> hammer_tax = {};
    std::optional<std::optional<std::int64_t>> value = {};
    std::optional<LotKind> kind = {};  // has no effect on a lot that is of this kind already
    std::optional<bool> bids_on_steps = {};

    bool changes_rules() const {
        return reserve || seller || currency || increments || buy_now_price || buy_now_policy ||
               kind || bids_on_steps;
    }
    bool operator==(const EditAuction&) const = default;
};

inline LotDetails details_after(const EditAuction& edit, LotDetails details) {
    if (edit.category) details.category = *edit.category;
    if (edit.images) details.images = *edit.images;
    if (edit.estimate_low) details.estimate_low = *edit.estimate_low;
    if (edit.estimate_high) details.estimate_high = *edit.estimate_high;
    if (edit.donor) details.donor = *edit.donor;
    if (edit.hammer_tax) details.hammer_tax = *edit.hammer_tax;
    if (edit.value) details.value = *edit.value;
    return details;
}

inline AuctionRules rules_after(const EditAuction& edit, AuctionRules rules) {
    if (edit.kind && edit.kind->is_live != rules.is_live) rules = with_kind(rules, *edit.kind);
    if (edit.reserve) rules.reserve = *edit.reserve;
    if (edit.seller) rules.seller = *edit.seller;
    if (edit.currency) rules.currency = *edit.currency;
    if (edit.increments) rules.increments = *edit.increments;
    if (rules.increments.kind == Increments::Kind::none) rules.bids_on_steps = false;
    if (edit.bids_on_steps) rules.bids_on_steps = *edit.bids_on_steps;
    if (edit.buy_now_price) rules.buy_now_price = *edit.buy_now_price;
    if (!rules.buy_now_price) rules.buy_now_policy = BuyNowPolicy::until_first_bid;
    if (edit.buy_now_policy) rules.buy_now_policy = *edit.buy_now_policy;
    return rules;
}

}  // namespace gavel::auction
