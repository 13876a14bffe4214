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

// ---- The pace of backups (docs/backup.md) ------------------------------------------------------
inline constexpr std::int64_t fast_backup_seconds = 15;
inline constexpr std::int64_t slow_backup_seconds = 3'600;
inline constexpr std::int64_t backup_cpu_us_per_second = 100'000;
inline constexpr std::uint64_t fast_backup_retries = 3;  // then backup_retry_seconds applies
inline constexpr std::int64_t stays_busy_seconds = 600;
// How long checks, clean-ups and trial restores wait while the house is busy.
inline constexpr std::int64_t busy_delay_seconds = 6 * 3'600;
// Each copy adds an index file, which restic reads at every start until the next clean-up.
inline constexpr std::uint64_t snapshots_for_clean_up = 480;
inline constexpr std::uint64_t max_new_snapshots = 1'440;  // then also in a busy house
inline constexpr std::int64_t clean_up_retry_seconds = 3'600;
inline constexpr std::int64_t first_trial_seconds = 3'600;
inline constexpr std::int64_t trial_retry_seconds = 6 * 3'600;
inline constexpr std::int64_t snapshot_listing_seconds = 900;
inline constexpr std::int64_t unused_backup_seconds = 3'600;  // then the one in DATA_DIR is deleted

}  // namespace gavel::limits
