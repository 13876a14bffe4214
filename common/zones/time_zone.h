#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace gavel {

// True for a name of the IANA time zone database, like Europe/Berlin. May read a file of tzdata.
bool is_time_zone(const std::string& name);

// A Unix time in this zone, formatted as by std::strftime(). In UTC for an unknown zone.
std::string local_time_text(std::int64_t unix_seconds, const std::string& zone, const char* format);

// The Unix time of a text in a format of cctz::parse(), in UTC unless the format reads an offset.
// Nothing if the text has another form, or the calendar has no such day.
std::optional<std::int64_t> parse_utc_time(const std::string& text, const char* format);

// The Unix time of 12:00 on a day like 2026-12-31, in UTC for an unknown zone. Nothing if the text
// has another form, or the calendar has no such day.
std::optional<std::int64_t> noon_of_day(const std::string& day, const std::string& zone);

}  // namespace gavel
