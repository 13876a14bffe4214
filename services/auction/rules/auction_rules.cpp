#include "services/auction/rules/auction_rules.h"

#include <initializer_list>
#include <utility>

#include "services/auction/rules/broken_rule.h"
#include "services/contract/limits.h"

namespace gavel::auction {

const char* to_string(Format format) {
    switch (format) {
        case Format::english: return "english";
        case Format::sealed_first_price: return "sealed_first_price";
        case Format::vickrey: return "vickrey";
        case Format::dutch: break;
    }
    return "dutch";
}

std::optional<Format> find_format(std::string_view name) {
    for (const auto format :
         {Format::english, Format::sealed_first_price, Format::vickrey, Format::dutch}) {
        if (name == to_string(format)) return format;
    }
    return std::nullopt;
}

const char* to_string(BuyNowPolicy policy) {
    return policy == BuyNowPolicy::always ? "always" : "until_first_bid";
}

std::optional<BuyNowPolicy> find_buy_now_policy(std::string_view name) {
    for (const auto policy : {BuyNowPolicy::until_first_bid, BuyNowPolicy::always}) {
        if (name == to_string(policy)) return policy;
    }
    return std::nullopt;
}

namespace {

struct Check {
    bool applies;
    const char* field;
    std::string text;
};

BrokenRule first_error(std::initializer_list<Check> checks) {
    for (const auto& [applies, field, text] : checks) {
        if (applies) return {field, text};
    }
    return {};
}

bool within(std::int64_t value, std::int64_t least, std::int64_t most) {
    return value >= least && value <= most;
}

BrokenRule format_error(const AuctionRules& rules, Money starting_bid) {
    const auto& dutch = rules.dutch;
    const bool is_dutch = rules.format == Format::dutch;
    if (dutch && !is_dutch) {
        return {"dutch", "the field dutch is allowed only if format is dutch: leave it out"};
    }
    if (rules.format == Format::english) return {};
    const std::string without_sense = std::string(" makes no sense with format ") +
                                      to_string(rules.format) + ", where " +
                                      (rules.is_sealed() ? "bids are sealed until the end"
                                                         : "the first to accept its price wins") +
                                      ": leave it out";
    return first_error({
        {rules.increments.kind != Increments::Kind::none, "increments",
         "increments" + without_sense},
        {rules.bids_on_steps, "bids_on_steps", "bids_on_steps" + without_sense},
        {rules.proxy, "proxy", "proxy" + without_sense},
        {rules.buy_now_price.has_value(), "buy_now_price", "buy_now_price" + without_sense},
        {rules.soft_close.has_value(), "soft_close", "soft_close" + without_sense},
        {rules.retractions, "retractions", "retractions" + without_sense},
        {is_dutch && rules.reserve, "reserve",
         "reserve makes no sense with format dutch, which has a floor: leave it out"},
        {is_dutch && !dutch, "dutch", "format dutch needs dutch: floor, step and interval_seconds"},
        {dutch && dutch->floor >= starting_bid, "dutch.floor",
         "floor of dutch must be below starting_bid"},
        {dutch && !within(dutch->interval_seconds, 1, limits::max_duration_seconds),
         "dutch.interval_seconds",
         "interval_seconds of dutch must be from 1 to " +
             std::to_string(limits::max_duration_seconds)},
    });
}

BrokenRule live_error(const AuctionRules& rules) {
    if (!rules.is_live) return first_error({{rules.units != 0, "units", "units needs live: true"}});
    const std::string without_sense = " makes no sense for a live lot: leave it out";
    return first_error({
        {rules.format != Format::english, "format", "format" + without_sense},
        {!rules.proxy, "proxy", "proxy: false" + without_sense},
        {rules.buy_now_price.has_value(), "buy_now_price", "buy_now_price" + without_sense},
        {rules.soft_close.has_value(), "soft_close", "soft_close" + without_sense},
        {rules.retractions, "retractions", "retractions" + without_sense},
    });
}

std::string increments_error(const std::vector<Increments::Row>& rows) {
    if (rows.size() > limits::max_increment_rows) {
        return "increments have at most " + std::to_string(limits::max_increment_rows) + " rows";
    }
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const bool last = i + 1 == rows.size();
        if (last != (rows[i].below_units == Increments::no_end)) {
            return "each row of increments must have the field below, except the last row, which "
                   "must not";
        }
        if (i == 0) continue;
        if (rows[i].below_units <= rows[i - 1].below_units) {
            return "increments must be in rising order of below";
        }
        if (rows[i].step_units < rows[i - 1].step_units) {
            return "the steps of increments must not fall as the price rises";
        }
    }
    return "";
}

BrokenRule soft_close_error(const SoftClose& soft_close, bool has_end) {
    constexpr std::int64_t most_seconds = limits::max_soft_close_seconds;
    return first_error({
        {!has_end, "soft_close",
         "soft_close needs a closing time to extend: send duration_seconds or closes_at"},
        {!within(soft_close.window_seconds, 1, most_seconds) ||
             !within(soft_close.extension_seconds, 1, most_seconds),
         "soft_close",
         "window_seconds and extension_seconds of soft_close must be from 1 to " +
             std::to_string(most_seconds)},
        {!within(soft_close.max_times, 1, limits::max_soft_close_times), "soft_close.max_times",
         "max_times of soft_close must be from 1 to " +
             std::to_string(limits::max_soft_close_times)},
    });
}

BrokenRule currency_error(const AuctionRules& rules, Money starting_bid) {
    const auto check = [&](const std::optional<Money>& amount, const char* field,
                           const char* name = nullptr) {
        return amount ? BrokenRule{field,
                                   amount_refusal(rules, *amount, name != nullptr ? name : field)}
                      : BrokenRule();
    };
    const auto& dutch = rules.dutch;
    for (const auto& error :
         {check(starting_bid, "starting_bid"), check(rules.reserve, "reserve"),
          check(rules.buy_now_price, "buy_now_price"),
          dutch ? check(dutch->floor, "dutch.floor", "floor of dutch") : BrokenRule(),
          dutch ? check(dutch->step, "dutch.step", "step of dutch") : BrokenRule()}) {
        if (!error.text.empty()) return error;
    }
    for (const auto& row : rules.increments.rows) {
        auto error = amount_refusal(rules, {row.step_units}, "a row of increments");
        if (error.empty() && row.below_units != Increments::no_end) {
            error = amount_refusal(rules, {row.below_units}, "a row of increments");
        }
        if (error.empty()) continue;
        if (rules.increments.kind != Increments::Kind::ebay) return {"increments", error};
        return {"increments",
                rules.currency->code +
                    " does not allow the steps of increments ebay: give a step or a table"};
    }
    return {};
}

}  // namespace

BrokenRule broken_rule(const AuctionRules& rules, Money starting_bid, bool has_end) {
    // The format comes first, since it excludes some of the other rules.
    for (auto& error : {live_error(rules), format_error(rules, starting_bid),
                        BrokenRule{"increments", increments_error(rules.increments.rows)}}) {
        if (!error.text.empty()) return error;
    }
    const auto& buy_now_price = rules.buy_now_price;
    const BrokenRule soft_close =
        rules.soft_close ? soft_close_error(*rules.soft_close, has_end) : BrokenRule();
    const BrokenRule currency = currency_error(rules, starting_bid);
    return first_error({
        {rules.proxy && !rules.currency && rules.increments.kind == Increments::Kind::none, "proxy",
         "proxy needs increments or a currency, which determine the step of automatic bids"},
        {rules.bids_on_steps && rules.increments.kind == Increments::Kind::none, "bids_on_steps",
         "bids_on_steps needs increments"},
        {rules.reserve && *rules.reserve <= starting_bid, "reserve",
         "reserve must be above starting_bid"},
        {!buy_now_price && rules.buy_now_policy != BuyNowPolicy::until_first_bid, "buy_now_policy",
         "buy_now_policy needs a buy_now_price"},
        {buy_now_price && *buy_now_price <= starting_bid, "buy_now_price",
         "buy_now_price must be above starting_bid"},
        {buy_now_price && rules.reserve && *buy_now_price < *rules.reserve, "buy_now_price",
         "buy_now_price must not be below the reserve"},
        {!soft_close.text.empty(), soft_close.field, soft_close.text},
        {!within(rules.opens_at_us, 0, limits::max_opens_at_us), "opens_at",
         "opens_at must be a time in Unix seconds, at most " +
             std::to_string(limits::max_opens_at_us / 1'000'000)},
        {!currency.text.empty(), currency.field, currency.text},
    });
}

std::string refusal_of(const AuctionRules& rules, Money starting_bid, bool has_end) {
    return broken_rule(rules, starting_bid, has_end).text;
}

std::string amount_refusal(const AuctionRules& rules, Money amount, const std::string& name) {
    if (!rules.currency || rules.currency->can_express(amount)) return "";
    return name + " has too many decimals for " + rules.currency->code;
}

}  // namespace gavel::auction
