#pragma once

#include <cstdint>
#include <optional>

namespace gavel {

// How often backups begin (docs/operators/backup.md, "The pace"). A run is a backup and its
// off-site copy. Pure; times are Unix times.
class BackupPace {
  public:
    // See HouseProgress::is_busy. The house stays busy for a while after this call, which covers
    // the last lot's result, and the time between two live lots.
    void note_busy(std::int64_t now_s) { busy_s_ = now_s; }
    bool is_busy(std::int64_t now_s) const;

    // From the beginning of one run to that of the next, while the house changes. `chosen_s` is
    // BACKUP_INTERVAL_SECONDS. `is_urgent` gives a quiet house the pace of a busy one.
    std::int64_t interval_s(std::optional<std::int64_t> chosen_s, bool is_urgent,
                            std::int64_t now_s) const;

    void note_run(std::int64_t began_s, std::int64_t cpu_us);
    // False while another run would raise the runs' share of one core above a tenth.
    bool has_rested(std::int64_t now_s) const;

  private:
    std::int64_t busy_s_ = 0;
    std::int64_t began_s_ = 0;  // of the last run
    std::int64_t cpu_us_ = 0;   // likewise
    std::int64_t rest_s_ = 0;   // from began_s_
};

// A `since_s` of 0 means never. A time in the future also counts as long ago, since the clock may
// have been wrong.
bool has_passed(std::int64_t seconds, std::int64_t since_s, std::int64_t now_s);

}  // namespace gavel
