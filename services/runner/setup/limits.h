#pragma once

#include <cstddef>
#include <cstdint>

// The limits and times of the page Setup and of scheduled backups.

namespace gavel::limits {

inline constexpr std::size_t max_setting_bytes = 4'000;  // a longer value: 400
// Trial settings are dropped after the process has died with them this many times.
inline constexpr int max_trial_starts = 3;
// These two are shorter than the frontend's timeout.
inline constexpr std::int64_t connection_test_ms = 20'000;  // then the test has failed
inline constexpr std::int64_t download_wait_ms = 25'000;    // then 503; the backup continues
inline constexpr std::int64_t download_keep_ms = 60'000;    // a backup that nobody has fetched
inline constexpr std::int64_t backup_retry_seconds = 300;   // after a failure
// A failed backup on a disk with less free space is reported as a full disk.
inline constexpr std::uintmax_t backup_room_bytes = 64'000'000;
inline constexpr std::size_t max_program_output_bytes = 4'000;  // its end is kept
inline constexpr std::int64_t settings_poll_ms = 1'000;
// Then a process's settings are unknown. It is shorter than the probes for the verdict on health.
inline constexpr std::int64_t report_timeout_ms = 800;
inline constexpr int max_settings_conflicts = 5;  // with other changes; then 503
inline constexpr std::int64_t outage_check_ms = 250;
inline constexpr std::int64_t alive_mark_ms = 10'000;
inline constexpr std::int64_t outage_notice_seconds = 3'600;

}  // namespace gavel::limits
