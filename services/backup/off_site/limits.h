#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "common/runtime/retention_clock.h"

// The limits and times of the off-site repository.

namespace gavel::limits {

inline constexpr std::int64_t keep_all_snapshots_seconds = 3'600;
inline constexpr std::int64_t keep_hourly_snapshots_seconds = 2 * 86'400;
inline constexpr std::int64_t keep_daily_snapshots_seconds = 30 * 86'400;
// A running server copies daily, so a longer gap is an outage, or a jump of the clock.
inline constexpr std::int64_t snapshot_gap_seconds = 30 * 3'600;
inline constexpr std::int64_t gap_doubted_seconds = RetentionClock::doubted_s;
// An erased name leaves the repository within this time. Clean-ups can be 30 hours apart, so no
// doubt keeps a snapshot beyond the second one.
inline constexpr std::int64_t erasure_seconds = 35 * 86'400;
inline constexpr std::int64_t keep_doubted_snapshots_seconds = 33 * 86'400;
inline constexpr std::size_t snapshots_forgotten_at_once = 1'000;  // their ids are arguments
inline constexpr std::size_t max_snapshots_tried = 20;             // by a restore, which then fails
inline constexpr std::array restore_pauses_seconds{2, 4, 8, 16};   // between the attempts of a step

// restic is stopped if it neither transfers these bytes nor uses this CPU time for a while.
inline constexpr std::int64_t restic_progress_bytes = 2'000;
inline constexpr std::int64_t restic_progress_cpu_ms = 200;
inline constexpr std::int64_t restic_silence_seconds = 30;
inline constexpr std::int64_t awaited_restic_silence_seconds = 15;  // below connection_test_ms
// Written bytes may still wait in a socket's buffer, so they extend that while at this rate.
inline constexpr std::int64_t slowest_upload_bytes_per_second = 50'000;
inline constexpr std::int64_t max_restic_silence_seconds = 300;
inline constexpr std::int64_t max_restic_run_seconds = 86'400;  // even with progress
// restic is stopped when one request has failed this often. It would go on for up to 15 minutes.
inline constexpr int max_restic_failures = 3;
inline constexpr std::size_t max_restic_output_bytes = 64'000'000;  // about 80,000 snapshots
inline constexpr std::size_t max_restic_quote_bytes = 400;          // in a message; the rest is cut

}  // namespace gavel::limits
