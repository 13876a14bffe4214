#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <variant>

#include "common/base/money.h"
#include "common/texts/catalogue.h"

// Writes messages, amounts and dates with ICU. A `locale` is a tag of BCP 47, like "de-AT". Any
// thread; each keeps the formatters that it has made, since making one takes up to a millisecond.

namespace gavel {

struct MessageArgument {
    const char* name;
    std::variant<std::string_view, std::int64_t> value;  // a number for `plural`
};

// Throws std::runtime_error for a message that is invalid, or has other arguments than the English
// one. Call it at the start, so that a slip in a translation does not fail the first reader.
void require_valid_messages(const Catalogue& texts);

// Throws std::runtime_error if the pattern is invalid.
std::string format_message(const Catalogue::Message& message,
                           std::initializer_list<MessageArgument> arguments);

enum class WholeAmount : std::uint8_t { with_decimals, without_decimals };
// With the currency's decimals by ISO 4217, and further ones if the amount has them.
std::string format_amount(const std::string& locale, Money amount, const std::string& currency,
                          WholeAmount whole = WholeAmount::with_decimals);
// With up to four decimals.
std::string format_number(const std::string& locale, double number);

// `day` is like "2026-12-28", and `time` like "18:30". Other texts are returned unchanged.
std::string format_day(const std::string& locale, const std::string& day);
std::string format_time(const std::string& locale, const std::string& time);

// The country of a time zone, like "DE" of "Europe/Berlin"; "" if it has none.
std::string region_of_zone(const std::string& zone);

}  // namespace gavel
