#pragma once

#include <cstdint>

// The limits and times of scheduled and downloaded backups.

namespace gavel::limits {

// It is shorter than the frontend's timeout. Then 503; the backup continues.
inline constexpr std::int64_t download_wait_ms = 25'000;
inline constexpr std::int64_t download_keep_ms = 60'000;   // a backup that nobody has fetched
inline constexpr std::int64_t backup_retry_seconds = 300;  // after a failure

// ---- The pace of backups (docs/operators/backup.md) --------------------------------------------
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
// The repository is listed once in the time of so many copies, and at least every quarter hour.
inline constexpr std::int64_t copies_per_listing = 60;
inline constexpr std::int64_t copies_per_listing_in_wait = 4;
inline constexpr std::int64_t snapshot_listing_seconds = 900;
inline constexpr std::int64_t listing_retry_seconds = 120;
inline constexpr std::int64_t wanted_listing_retry_seconds = 5;  // while the house waits for it
// How much longer than the interval a change may stay uncopied while no copy fails.
inline constexpr std::int64_t slow_copy_seconds = 600;
inline constexpr std::int64_t unused_backup_seconds = 3'600;  // then the one in DATA_DIR is deleted

}  // namespace gavel::limits
