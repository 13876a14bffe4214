#pragma once

#include <cstdint>

namespace gavel::limits {

// The processes of an installation start in any order, and its nodes must elect a leader first. So
// for this long after its start, a process does not warn that the auction service is unavailable.
inline constexpr std::int64_t quiet_start_ms = 15'000;

}  // namespace gavel::limits
