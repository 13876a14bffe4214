#pragma once

#include <cstdint>
#include <string>

namespace gavel {

inline constexpr const char* calendar_type = "text/calendar; charset=utf-8; method=PUBLISH";

// Its texts have no control characters, and its times are in Unix seconds.
struct CalendarEntry {
    std::string uid;  // an entry replaces an older one that has the same
    std::string title;
    std::string place;  // "": none
    std::string url;
    std::string organizer;  // a name; "": none
    std::string organizer_email;
    std::int64_t starts_at = 0;
    std::int64_t ends_at = 0;  // 0: not known
    std::int64_t written_at = 0;
};

// An iCalendar file (RFC 5545). Its times are in UTC, which calendars show in the reader's zone.
std::string calendar_file(const CalendarEntry& entry);

}  // namespace gavel
