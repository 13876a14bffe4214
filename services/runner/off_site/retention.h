#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/runner/off_site/snapshots.h"

namespace gavel::off_site {

// The ids of the snapshots of this house that are no longer kept (docs/backup.md). The clock may be
// wrong, so `now_s` is compared with its earlier readings, which are the times of the snapshots.
std::vector<std::string> expired_ids(const Snapshots& all, const std::string& log_id,
                                     std::int64_t now_s);

// The time for expired_ids(). The snapshots cannot tell a jump of the clock from an outage, but a
// running process can, by its steady clock. It ignores such a jump for as long as a gap is in
// doubt.
class RetentionClock {
  public:
    // Call it every second, with the Unix time and the time of the steady clock.
    void follow(std::int64_t wall_s, std::int64_t steady_s);
    std::int64_t now_s() const { return now_s_; }

  private:
    std::optional<std::int64_t> offset_s_;  // from the steady clock to the trusted time
    std::optional<std::int64_t> jumped_to_s_;
    std::int64_t now_s_ = 0;
};

}  // namespace gavel::off_site
