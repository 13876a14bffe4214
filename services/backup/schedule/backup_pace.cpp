#include "services/backup/schedule/backup_pace.h"

#include <algorithm>

#include "services/backup/schedule/limits.h"

namespace gavel {

bool has_passed(std::int64_t seconds, std::int64_t since_s, std::int64_t now_s) {
    return since_s == 0 || now_s < since_s || now_s - since_s >= seconds;
}

bool BackupPace::is_busy(std::int64_t now_s) const {
    return !has_passed(limits::stays_busy_seconds, busy_s_, now_s);
}

std::int64_t BackupPace::interval_s(std::optional<std::int64_t> chosen_s, bool is_urgent,
                                    std::int64_t now_s) const {
    return chosen_s.value_or(is_urgent || is_busy(now_s) ? limits::fast_backup_seconds
                                                         : limits::slow_backup_seconds);
}

// One expensive run, such as the first or one with many new pictures, must not leave the next
// minutes without a backup. So a run counts as at most half as much again as the one before it.
void BackupPace::note_run(std::int64_t began_s, std::int64_t cpu_us) {
    const std::int64_t counted_us = std::min(cpu_us, cpu_us_ + cpu_us_ / 2);
    rest_s_ = counted_us / limits::backup_cpu_us_per_second + 1;
    began_s_ = began_s;
    cpu_us_ = cpu_us;
}

bool BackupPace::has_rested(std::int64_t now_s) const {
    return has_passed(rest_s_, began_s_, now_s);
}

}  // namespace gavel
