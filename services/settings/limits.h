#pragma once

#include <cstddef>
#include <cstdint>

// The limits and times of the settings of the house.

namespace gavel::limits {

inline constexpr std::size_t max_setting_bytes = 4'000;  // a longer value: 400
inline constexpr std::int64_t settings_poll_ms = 1'000;
// A process that has not read the settings after so many polls uses its copy of the mail settings.
inline constexpr std::int64_t polls_before_mail_copy = 10;
inline constexpr int max_settings_conflicts = 5;  // with other changes; then 503

}  // namespace gavel::limits
