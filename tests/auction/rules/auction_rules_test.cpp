#include "services/auction/rules/auction_rules.h"

#include <doctest/doctest.h>

#include <functional>

#include "services/contract/limits.h"
#include "tests/auction/rules/amounts.h"

namespace gavel::auction {
namespace {

using Change = std::function<void(AuctionRules&)>;

// Checks rules for a starting bid of 50.
std::string error_of(const Change& change, std::int64_t duration_seconds = 3'600) {
    AuctionRules rules;
    change(rules);
    return refusal_of(rules, amount_of(50), duration_seconds != 0);
}

Change with_rows(std::vector<Increments::Row> rows) {
    return [rows = std::move(rows)](AuctionRules& rules) {
        rules.increments = {Increments::Kind::table, rows};
    };
}

Change in_format(Format format, const Change& change) {
    return [format, change](AuctionRules& rules) {
        rules.format = format;
        if (format == Format::dutch) rules.dutch = DutchFall{amount_of(10), amount_of(5), 60};
        change(rules);
    };
}

void with_everything_english(AuctionRules& rules) {
    rules.currency = find_currency("EUR");
    rules.seller = "anna";
    rules.increments = Increments::ebay();
    rules.proxy = true;
    rules.reserve = amount_of(80);
    rules.buy_now_price = amount_of(200);
    rules.buy_now_policy = BuyNowPolicy::always;
    rules.soft_close = SoftClose{120, 120, 10, 0};
    rules.opens_at_us = 1'700'000'000'000'000;
    rules.retractions = true;
}

TEST_CASE("rules can be combined") {
    const Change good[] = {
        [](AuctionRules&) {},
        [](AuctionRules& rules) { rules.seller = "anna"; },
        [](AuctionRules& rules) { rules.increments = Increments::ebay(); },
        [](AuctionRules& rules) { rules.increments = Increments::fixed(amount_of(5)); },
        with_rows({{10'000, 100}, {Increments::no_end, 100}}),
        [](AuctionRules& rules) { rules.reserve = amount_of(50.0001); },
        [](AuctionRules& rules) {
            rules.reserve = amount_of(80);
            rules.buy_now_price = amount_of(80);
        },
        [](AuctionRules& rules) { rules.retractions = true; },
        [](AuctionRules& rules) {
            rules.soft_close = SoftClose{1, 1, 1, 0};
        },
        with_everything_english,
        in_format(Format::dutch, [](AuctionRules& rules) { rules.seller = "anna"; }),
        in_format(Format::vickrey, [](AuctionRules& rules) { rules.reserve = amount_of(80); }),
        in_format(Format::sealed_first_price,
                  [](AuctionRules& rules) { rules.opens_at_us = limits::max_opens_at_us; }),
    };
    for (const auto& change : good) CHECK(error_of(change) == "");
}

TEST_CASE("rules that make no sense are refused with the field to change") {
    struct Row {
        Change change;
        const char* refusal;
    };
    const Row rows[] = {
        // reserve
        {[](auto& rules) { rules.reserve = amount_of(50); }, "reserve must be above starting_bid"},
        {[](auto& rules) { rules.reserve = amount_of(49); }, "reserve must be above starting_bid"},
        // buy it now
        {[](auto& rules) { rules.buy_now_policy = BuyNowPolicy::always; },
         "buy_now_policy needs a buy_now_price"},
        {[](auto& rules) { rules.buy_now_price = amount_of(50); },
         "buy_now_price must be above starting_bid"},
        {[](auto& rules) {
             rules.buy_now_price = amount_of(79);
             rules.reserve = amount_of(80);
         },
         "buy_now_price must not be below the reserve"},
        // increments
        {with_rows({{10'000, 100}, {20'000, 200}}),
         "each row of increments must have the field below, except the last row, which must not"},
        {with_rows({{Increments::no_end, 100}, {Increments::no_end, 200}}),
         "each row of increments must have the field below, except the last row, which must not"},
        {with_rows({{20'000, 100}, {10'000, 200}, {Increments::no_end, 300}}),
         "increments must be in rising order of below"},
        {with_rows({{20'000, 100}, {20'000, 200}, {Increments::no_end, 300}}),
         "increments must be in rising order of below"},
        {with_rows({{10'000, 200}, {Increments::no_end, 100}}),
         "the steps of increments must not fall as the price rises"},
        {with_rows(std::vector<Increments::Row>(51)), "increments have at most 50 rows"},
        // maximum bids
        {[](auto& rules) { rules.proxy = true; },
         "proxy needs increments or a currency, which determine the step of automatic bids"},
        // soft close
        {[](auto& rules) {
             rules.soft_close = SoftClose{0, 60, 1, 0};
         },
         "window_seconds and extension_seconds of soft_close must be from 1 to 86400"},
        {[](auto& rules) {
             rules.soft_close = SoftClose{60, 86'401, 1, 0};
         },
         "window_seconds and extension_seconds of soft_close must be from 1 to 86400"},
        {[](auto& rules) {
             rules.soft_close = SoftClose{60, 60, 0, 0};
         },
         "max_times of soft_close must be from 1 to 10000"},
        {[](auto& rules) {
             rules.soft_close = SoftClose{60, 60, 10'001, 0};
         },
         "max_times of soft_close must be from 1 to 10000"},
        // opening
        {[](auto& rules) { rules.opens_at_us = -1; },
         "opens_at must be a time in Unix seconds, at most 8589934592"},
        {[](auto& rules) { rules.opens_at_us = limits::max_opens_at_us + 1; },
         "opens_at must be a time in Unix seconds, at most 8589934592"},
        // Dutch
        {[](auto& rules) {
             rules.dutch = DutchFall{amount_of(10), amount_of(5), 60};
         },
         "the field dutch is allowed only if format is dutch: leave it out"},
        {[](auto& rules) { rules.format = Format::dutch; },
         "format dutch needs dutch: floor, step and interval_seconds"},
        {in_format(Format::dutch, [](auto& rules) { rules.dutch->floor = amount_of(50); }),
         "floor of dutch must be below starting_bid"},
        {in_format(Format::dutch, [](auto& rules) { rules.dutch->interval_seconds = 0; }),
         "interval_seconds of dutch must be from 1 to 3155760000"},
        {in_format(Format::dutch, [](auto& rules) { rules.reserve = amount_of(60); }),
         "reserve makes no sense with format dutch, which has a floor: leave it out"},
        {in_format(Format::dutch, [](auto& rules) { rules.increments = Increments::ebay(); }),
         "increments makes no sense with format dutch, where the first to accept its price wins: "
         "leave it out"},
        {in_format(Format::dutch, [](auto& rules) { rules.buy_now_price = amount_of(60); }),
         "buy_now_price makes no sense with format dutch, where the first to accept its price "
         "wins: leave it out"},
        // sealed bids
        {in_format(Format::vickrey, [](auto& rules) { rules.proxy = true; }),
         "proxy makes no sense with format vickrey, where bids are sealed until the end: "
         "leave it out"},
        {in_format(Format::sealed_first_price,
                   [](auto& rules) {
                       rules.soft_close = SoftClose{60, 60, 1, 0};
                   }),
         "soft_close makes no sense with format sealed_first_price, where bids are sealed "
         "until the end: leave it out"},
        {in_format(Format::vickrey, [](auto& rules) { rules.retractions = true; }),
         "retractions makes no sense with format vickrey, where bids are sealed until the "
         "end: leave it out"},
        {in_format(Format::vickrey, [](auto& rules) { rules.dutch = DutchFall{}; }),
         "the field dutch is allowed only if format is dutch: leave it out"},
        // currency
        {[](auto& rules) {
             rules.currency = find_currency("JPY");
             rules.reserve = amount_of(80.5);
         },
         "reserve has too many decimals for JPY"},
        {[](auto& rules) {
             rules.currency = find_currency("EUR");
             rules.buy_now_price = amount_of(80.505);
         },
         "buy_now_price has too many decimals for EUR"},
        {in_format(Format::dutch,
                   [](auto& rules) {
                       rules.currency = find_currency("KWD");
                       rules.dutch->step = amount_of(0.0005);
                   }),
         "step of dutch has too many decimals for KWD"},
        {[](auto& rules) {
             rules.currency = find_currency("JPY");
             rules.increments = Increments::ebay();
         },
         "JPY does not allow the steps of increments ebay: give a step or a table"},
        {[](auto& rules) {
             rules.currency = find_currency("JPY");
             rules.increments = Increments::fixed(amount_of(0.5));
         },
         "a row of increments has too many decimals for JPY"},
    };
    for (const auto& row : rows) CHECK(error_of(row.change) == row.refusal);
}

TEST_CASE("a soft close needs a duration") {
    const Change change = [](AuctionRules& rules) { rules.soft_close = SoftClose{60, 60, 1, 0}; };
    CHECK(error_of(change, 0) ==
          "soft_close needs a closing time to extend: send duration_seconds or closes_at");
    CHECK(error_of(change, 1) == "");
}

TEST_CASE("an amount with more decimals than the currency is refused, with the name of its field") {
    AuctionRules rules;
    CHECK(amount_refusal(rules, amount_of(60.0001), "amount") == "");
    rules.currency = find_currency("EUR");
    CHECK(refusal_of(rules, amount_of(50.001), false) ==
          "starting_bid has too many decimals for EUR");
    CHECK(amount_refusal(rules, amount_of(60.001), "max_amount") ==
          "max_amount has too many decimals for EUR");
    CHECK(amount_refusal(rules, amount_of(60.01), "amount") == "");
}

TEST_CASE("names of formats and policies are read as they are written") {
    for (const char* name : {"english", "sealed_first_price", "vickrey", "dutch"}) {
        const auto format = find_format(name);
        REQUIRE(format);
        CHECK(std::string(to_string(*format)) == name);
    }
    for (const char* name : {"until_first_bid", "always"}) {
        const auto policy = find_buy_now_policy(name);
        REQUIRE(policy);
        CHECK(std::string(to_string(*policy)) == name);
    }
    for (const char* name : {"", "English", "japanese", "ALWAYS"}) {
        CHECK_FALSE(find_format(name));
        CHECK_FALSE(find_buy_now_policy(name));
    }
}

}  // namespace
}  // namespace gavel::auction
