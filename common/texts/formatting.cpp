#include "common/texts/formatting.h"

#include <unicode/datefmt.h>
#include <unicode/localebuilder.h>
#include <unicode/messagepattern.h>
#include <unicode/msgfmt.h>
#include <unicode/numberformatter.h>
#include <unicode/timezone.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <stdexcept>
#include <vector>

#include "common/base/currency.h"
#include "common/limits.h"
#include "common/zones/time_zone.h"

namespace gavel {
namespace {

icu::UnicodeString unicode_of(std::string_view text) {
    return icu::UnicodeString::fromUTF8({text.data(), static_cast<std::int32_t>(text.size())});
}

std::string utf8_of(const icu::UnicodeString& text) {
    std::string bytes;
    return text.toUTF8String(bytes);
}

void require(UErrorCode status, std::string_view subject) {
    if (U_SUCCESS(status)) return;
    throw std::runtime_error("cannot format " + std::string(subject) + ": " + u_errorName(status));
}

// Returns the closest locale that ICU has data for. Given an unknown locale, ICU could combine
// German words with the 12-hour clock of another country, or fall back on the machine's locale.
icu::Locale locale_of(std::string_view tag) {
    UErrorCode status = U_ZERO_ERROR;
    const auto wanted = icu::Locale::forLanguageTag(std::string(tag), status);
    std::int32_t count = 0;
    const icu::Locale* const first = icu::Locale::getAvailableLocales(count);
    const std::span known(first, static_cast<std::size_t>(count));
    // Some locales are listed only with their script, like zh_Hant_TW.
    for (const char* country : {wanted.getCountry(), ""}) {
        const auto fits = [&](const icu::Locale& one) {
            return std::string_view(one.getLanguage()) == wanted.getLanguage() &&
                   std::string_view(one.getCountry()) == country;
        };
        if (std::none_of(known.begin(), known.end(), fits)) continue;
        return icu::LocaleBuilder().setLocale(wanted).setRegion(country).build(status);
    }
    return {Catalogue::source_language};
}

// Returns this thread's cached formatter for `key`. On a cache miss it calls `make`, which returns
// the formatter as a std::unique_ptr.
template <class Make>
const auto& kept(std::string_view key, Make make) {
    thread_local std::map<std::string, decltype(make()), std::less<>> formatters;
    if (const auto found = formatters.find(key); found != formatters.end()) return *found->second;
    if (formatters.size() >= limits::kept_formatters) formatters.clear();
    return *formatters.emplace(key, make()).first->second;
}

std::string format_calendar(const std::string& locale, const std::string& text, bool is_day) {
    const auto time_s = parse_utc_time(text, is_day ? "%E4Y-%m-%d" : "%H:%M");
    if (!time_s) return text;
    const icu::DateFormat& format = kept(locale + (is_day ? " day" : " time"), [&] {
        using icu::DateFormat;
        std::unique_ptr<DateFormat> made(
            is_day ? DateFormat::createDateInstance(DateFormat::kMedium, locale_of(locale))
                   : DateFormat::createTimeInstance(DateFormat::kShort, locale_of(locale)));
        if (made == nullptr) require(U_MISSING_RESOURCE_ERROR, locale);
        made->setTimeZone(*icu::TimeZone::getGMT());
        return made;
    });
    icu::UnicodeString written;
    return utf8_of(format.format(static_cast<UDate>(*time_s) * 1000, written));
}

// Returns the names of the pattern's arguments, or nothing if the pattern is invalid.
std::optional<std::set<std::string>> arguments_of(std::string_view pattern) {
    std::set<std::string> names;
    if (pattern.find('{') == std::string_view::npos) return names;
    UErrorCode status = U_ZERO_ERROR;
    const icu::MessagePattern parsed(unicode_of(pattern), nullptr, status);
    if (U_FAILURE(status)) return std::nullopt;
    for (std::int32_t i = 0; i < parsed.countParts(); ++i) {
        const UMessagePatternPartType type = parsed.getPartType(i);
        if (type == UMSGPAT_PART_TYPE_ARG_NAME || type == UMSGPAT_PART_TYPE_ARG_NUMBER) {
            names.insert(utf8_of(parsed.getSubstring(parsed.getPart(i))));
        }
    }
    return names;
}

}  // namespace

void require_valid_messages(const Catalogue& texts) {
    const std::vector<std::string> languages = texts.languages();
    for (const std::string& key : texts.keys()) {
        const auto english = arguments_of(texts.find(Catalogue::source_language, key).pattern);
        for (const std::string& language : languages) {
            const Catalogue::Message message = texts.find(language, key);
            const auto own = arguments_of(message.pattern);
            if (own && own == english) continue;
            throw std::runtime_error("the text " + key + " of the language " +
                                     std::string(message.language) + " in " + texts.folder() +
                                     (own ? " has other arguments than the English one"
                                          : " is not a valid ICU message"));
        }
    }
}

std::string format_message(const Catalogue::Message& message,
                           std::initializer_list<MessageArgument> arguments) {
    // Only these two characters have a meaning outside of an argument.
    if (message.pattern.find_first_of("{'") == std::string_view::npos) {
        return std::string(message.pattern);
    }
    UErrorCode status = U_ZERO_ERROR;
    const std::string key = std::string(message.language).append(" ").append(message.pattern);
    const icu::MessageFormat& format = kept(key, [&] {
        auto made = std::make_unique<icu::MessageFormat>(unicode_of(message.pattern),
                                                         locale_of(message.language), status);
        require(status, message.pattern);
        return made;
    });
    std::vector<icu::UnicodeString> names;
    std::vector<icu::Formattable> values;
    values.reserve(arguments.size());
    for (const auto& [name, value] : arguments) {
        names.push_back(unicode_of(name));
        if (const auto* const number = std::get_if<std::int64_t>(&value)) {
            values.emplace_back(*number);
        } else {
            values.emplace_back(unicode_of(std::get<std::string_view>(value)));
        }
    }
    icu::UnicodeString written;
    format.format(names.data(), values.data(), static_cast<std::int32_t>(names.size()), written,
                  status);
    require(status, message.pattern);
    return utf8_of(written);
}

std::string format_amount(const std::string& locale, Money amount, const std::string& currency,
                          WholeAmount whole) {
    namespace number = icu::number;
    UErrorCode status = U_ZERO_ERROR;
    const bool is_brief =
        whole == WholeAmount::without_decimals && amount.units % Money::units_per_whole == 0;
    const std::string key = locale + ' ' + currency + (is_brief ? " whole" : "");
    const number::LocalizedNumberFormatter& format = kept(key, [&] {
        const int decimals =
            is_brief ? 0 : find_currency(currency).value_or(Currency()).minor_digits;
        const icu::CurrencyUnit unit(icu::StringPiece(currency), status);
        require(status, currency);
        return number::NumberFormatter::withLocale(locale_of(locale))
            .unit(unit)
            .precision(number::Precision::minMaxFraction(decimals, Money::decimals))
            .clone();
    });
    // Pass the amount as a decimal string, because a double is not precise enough for large sums.
    const std::string digits =
        std::to_string(amount.units) + "E-" + std::to_string(Money::decimals);
    const icu::UnicodeString written = format.formatDecimal(digits, status).toString(status);
    require(status, digits);
    return utf8_of(written);
}

std::string format_number(const std::string& locale, double number) {
    const icu::number::LocalizedNumberFormatter& format = kept(locale, [&] {
        return icu::number::NumberFormatter::withLocale(locale_of(locale))
            .precision(icu::number::Precision::maxFraction(4))
            .clone();
    });
    UErrorCode status = U_ZERO_ERROR;
    const icu::UnicodeString written = format.formatDouble(number, status).toString(status);
    require(status, "a number");
    return utf8_of(written);
}

std::string format_day(const std::string& locale, const std::string& day) {
    return format_calendar(locale, day, true);
}

std::string format_time(const std::string& locale, const std::string& time) {
    return format_calendar(locale, time, false);
}

std::string region_of_zone(const std::string& zone) {
    if (zone.empty()) return "";
    return kept(zone, [&] {
        std::array<char, 4> code{};
        UErrorCode status = U_ZERO_ERROR;
        // A country code has two letters. A zone that belongs to no country has the code "001".
        const bool has_country =
            icu::TimeZone::getRegion(unicode_of(zone), code.data(), code.size(), status) == 2;
        return std::make_unique<std::string>(has_country ? code.data() : "");
    });
}

}  // namespace gavel
