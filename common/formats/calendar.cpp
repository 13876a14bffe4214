#include "common/formats/calendar.h"

#include <libical/ical.h>

#include <algorithm>
#include <climits>
#include <memory>
#include <new>

#include "common/base/clock.h"

namespace gavel {
namespace {

icaltimetype calendar_time(std::int64_t unix_seconds) {
    return icaltime_from_string(utc_text(unix_seconds, "%Y%m%dT%H%M%SZ").c_str());
}

// A calendar takes a new version of an entry only if its SEQUENCE is higher. Counting the seconds
// since 2025 gives such a number without a stored counter, and fits into its 31 bits until 2093.
int calendar_sequence(std::int64_t written_at) {
    constexpr std::int64_t year_2025 = 1'735'689'600;
    return static_cast<int>(std::clamp<std::int64_t>(written_at - year_2025, 0, INT_MAX));
}

// RFC 5546, section 3.2.1, requires it for METHOD:PUBLISH. A parameter cannot contain a quote.
icalproperty* organizer_of(const CalendarEntry& entry) {
    icalproperty* const organizer =
        icalproperty_new_organizer(("mailto:" + entry.organizer_email).c_str());
    std::string name = entry.organizer;
    std::erase(name, '"');
    if (!name.empty()) icalproperty_add_parameter(organizer, icalparameter_new_cn(name.c_str()));
    return organizer;
}

}  // namespace

std::string calendar_file(const CalendarEntry& entry) {
    const std::unique_ptr<icalcomponent, decltype(&icalcomponent_free)> calendar(
        icalcomponent_new_vcalendar(), &icalcomponent_free);
    icalcomponent_add_property(calendar.get(), icalproperty_new_version("2.0"));
    icalcomponent_add_property(calendar.get(), icalproperty_new_prodid("-//Gavel//Gavel//EN"));
    icalcomponent_set_method(calendar.get(), ICAL_METHOD_PUBLISH);

    icalcomponent* const event = icalcomponent_new_vevent();
    icalcomponent_add_component(calendar.get(), event);  // the calendar owns it from here on
    icalcomponent_set_uid(event, entry.uid.c_str());
    icalcomponent_set_sequence(event, calendar_sequence(entry.written_at));
    icalcomponent_set_dtstamp(event, calendar_time(entry.written_at));
    icalcomponent_set_dtstart(event, calendar_time(entry.starts_at));
    if (entry.ends_at > entry.starts_at)
        icalcomponent_set_dtend(event, calendar_time(entry.ends_at));
    icalcomponent_add_property(event, organizer_of(entry));
    icalcomponent_set_summary(event, entry.title.c_str());
    if (!entry.place.empty()) icalcomponent_set_location(event, entry.place.c_str());
    icalcomponent_add_property(event, icalproperty_new_url(entry.url.c_str()));

    const std::unique_ptr<char, decltype(&icalmemory_free_buffer)> text(
        icalcomponent_as_ical_string_r(calendar.get()), &icalmemory_free_buffer);
    if (text == nullptr) throw std::bad_alloc();
    return text.get();
}

}  // namespace gavel
