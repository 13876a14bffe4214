#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

namespace gavel {

inline constexpr const char* calendar_file_name = "event.ics";

// The calendar file for a sale as the API has it; "" if it has no `starts_at`. The download and
// the mails share it, so that either replaces an entry that came from the other.
std::string sale_calendar(const nlohmann::json& sale, const std::string& house,
                          const std::string& public_url, std::int64_t unix_us);

}  // namespace gavel
