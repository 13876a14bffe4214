#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/currency.h"
#include "common/base/money.h"
#include "services/auction/rules/dutch_price.h"
#include "services/auction/rules/increments.h"
#include "services/auction/rules/soft_close.h"

namespace gavel::auction {

enum class Format : std::uint8_t {
    english,             // public bids, the price rises
    sealed_first_price,  // secret bids; the highest one wins and is the price
    vickrey,             // secret bids; the highest one wins and the second highest is the price
    dutch,               // the price falls; the first bidder to accept it wins
};

// When an auction can no longer be bought at its buy_now_price.
enum class BuyNowPolicy : std::uint8_t {
    until_first_bid,  // after the first bid (eBay)
    always,           // after the price has reached it (Yahoo)
};

// The rules that a seller can choose: the optional fields of a create request. By default all are
// off, and the auction is a plain one.
//
// In a create command, `opens_at_us` and the hard end of `soft_close` are Unix times. When the book
// creates the auction, it converts them to the auction's own clock (book/auction.h).
struct AuctionRules {
    std::optional<Currency> currency;
    std::string seller;  // cannot bid; "": not given
    Increments increments;
    std::optional<Money> reserve;  // secret until the end; `reserve_met` is public
    std::optional<Money> buy_now_price;
    std::optional<SoftClose> soft_close;
    std::int64_t opens_at_us = 0;  // 0: at once
    std::optional<DutchFall> dutch;
    // Of a live lot: bids are for one unit, and the buyer pays for all. 0 is 1.
    std::int64_t units = 0;
    Format format = Format::english;
    BuyNowPolicy buy_now_policy = BuyNowPolicy::until_first_bid;
    bool proxy = false;        // bidders can give a maximum
    bool retractions = false;  // bids can be retracted
    // Each change of the leader extends a soft close, also if the price does not rise. The log's
    // owner sets it for new lots; older ones keep their rule.
    bool new_leaders_extend = false;
    bool is_live = false;        // an auctioneer calls it (live/hammer.h); only in a sale
    bool bids_on_steps = false;  // bids and maximums must lie on the steps (steps.h)
    bool operator==(const AuctionRules&) const = default;

    bool is_sealed() const {
        return format == Format::sealed_first_price || format == Format::vickrey;
    }
    // The smallest difference between two prices.
    std::int64_t smallest_units() const { return currency ? currency->smallest_units() : 1; }
};

// The names in JSON: "english", "sealed_first_price", "vickrey", "dutch".
const char* to_string(Format format);
std::optional<Format> find_format(std::string_view name);

// "until_first_bid", "always".
const char* to_string(BuyNowPolicy policy);
std::optional<BuyNowPolicy> find_buy_now_policy(std::string_view name);

// Checks rules that a seller chose. Returns an error text for the client, which names the field to
// change, or "". Does not check what depends on the time of the create: the book does. `has_end`:
// the auction ends by itself. The book also decides edits with this function, so a stricter check
// needs a new version of the rules (Command::current_rules_version).
std::string refusal_of(const AuctionRules& rules, Money starting_bid, bool has_end);

// Returns an error text when the amount has more decimals than the currency, or "". `name` is the
// name of its field.
std::string amount_refusal(const AuctionRules& rules, Money amount, const std::string& name);

}  // namespace gavel::auction
