#pragma once

#include <cstdint>

// The limits and times of the page Setup.

namespace gavel::limits {

// Trial settings are dropped after the process has died with them this many times.
inline constexpr int max_trial_starts = 3;
// Then the test has failed. It is shorter than the frontend's timeout.
inline constexpr std::int64_t connection_test_ms = 20'000;
// Then a process's settings are unknown. It is shorter than the probes for the verdict on health.
inline constexpr std::int64_t report_timeout_ms = 800;

}  // namespace gavel::limits
