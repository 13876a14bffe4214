#pragma once

// The limits of a trace, in the form of common/limits.h.

#include <cstddef>

namespace gavel::limits {

// The entries of Server-Timing behind that of the service itself. The entry `truncated` replaces
// further ones. By default, nginx refuses a response whose head exceeds 4 KiB.
inline constexpr std::size_t max_timing_bytes = 2'000;

}  // namespace gavel::limits
