#include "common/zones/time_zone.h"

#include <cctz/time_zone.h>

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

namespace gavel {
namespace {

// Browsers report these zones by their former names, for which Debian 13 has no files.
constexpr std::pair<std::string_view, const char*> renamed_zones[] = {
    {"Africa/Asmera", "Africa/Asmara"},
    {"America/Buenos_Aires", "America/Argentina/Buenos_Aires"},
    {"America/Catamarca", "America/Argentina/Catamarca"},
    {"America/Coral_Harbour", "America/Atikokan"},
    {"America/Cordoba", "America/Argentina/Cordoba"},
    {"America/Godthab", "America/Nuuk"},
    {"America/Indianapolis", "America/Indiana/Indianapolis"},
    {"America/Jujuy", "America/Argentina/Jujuy"},
    {"America/Louisville", "America/Kentucky/Louisville"},
    {"America/Mendoza", "America/Argentina/Mendoza"},
    {"Asia/Calcutta", "Asia/Kolkata"},
    {"Asia/Choibalsan", "Asia/Ulaanbaatar"},
    {"Asia/Katmandu", "Asia/Kathmandu"},
    {"Asia/Rangoon", "Asia/Yangon"},
    {"Asia/Saigon", "Asia/Ho_Chi_Minh"},
    {"Atlantic/Faeroe", "Atlantic/Faroe"},
    {"Europe/Kiev", "Europe/Kyiv"},
    {"Europe/Uzhgorod", "Europe/Kyiv"},
    {"Europe/Zaporozhye", "Europe/Kyiv"},
    {"Pacific/Enderbury", "Pacific/Kanton"},
    {"Pacific/Ponape", "Pacific/Pohnpei"},
    {"Pacific/Truk", "Pacific/Chuuk"},
};

// Accepts only plain zone names, because cctz would also open an arbitrary file path, or load the
// machine's own zone.
bool load_zone(const std::string& name, cctz::time_zone& zone) {
    for (const auto& [former, present] : renamed_zones) {
        if (name == former && cctz::load_time_zone(present, &zone)) return true;
    }
    constexpr std::size_t longest_name_bytes = 64;
    const auto is_plain = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               c == '/' || c == '_' || c == '+' || c == '-';
    };
    return !name.empty() && name.size() <= longest_name_bytes && name.front() >= 'A' &&
           name.front() <= 'Z' && std::all_of(name.begin(), name.end(), is_plain) &&
           cctz::load_time_zone(name, &zone);
}

}  // namespace

bool is_time_zone(const std::string& name) {
    cctz::time_zone zone;
    return load_zone(name, zone);
}

std::string local_time_text(std::int64_t unix_seconds, const std::string& zone,
                            const char* format) {
    cctz::time_zone loaded;
    if (!load_zone(zone, loaded)) loaded = cctz::utc_time_zone();
    return cctz::format(format, cctz::time_point<cctz::seconds>(cctz::seconds(unix_seconds)),
                        loaded);
}

std::optional<std::int64_t> parse_utc_time(const std::string& text, const char* format) {
    cctz::time_point<cctz::seconds> time;
    if (!cctz::parse(format, text, cctz::utc_time_zone(), &time)) return std::nullopt;
    return time.time_since_epoch().count();
}

std::optional<std::int64_t> noon_of_day(const std::string& day, const std::string& zone) {
    cctz::time_zone loaded;
    if (!load_zone(zone, loaded)) loaded = cctz::utc_time_zone();
    cctz::time_point<cctz::seconds> noon;
    if (!cctz::parse("%E4Y-%m-%d %H", day + " 12", loaded, &noon) ||
        cctz::format("%E4Y-%m-%d", noon, loaded) != day) {
        return std::nullopt;
    }
    return noon.time_since_epoch().count();
}

}  // namespace gavel
