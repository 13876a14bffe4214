#pragma once

#include <array>
#include <cstdint>

#include "common/metrics/metrics_page.h"
#include "services/auction/book/command.h"

namespace gavel::auction {

// Outcomes and durations of bids; repeated requests do not count. Loop thread only.
class BidMetrics {
  public:
    static bool counts(const Command& command);

    // REQUIRES: counts(command). `outcome` is null if the command has failed without an outcome.
    void note(const Outcome* outcome);
    // For a bid that was written to the log.
    void note_duration(std::int64_t duration_us) { durations_.add_us(duration_us); }

    void append_to(MetricsPage& page) const;

  private:
    std::array<std::uint64_t, static_cast<std::size_t>(last_outcome_code) + 1> by_code_{};
    std::uint64_t unavailable_ = 0;
    DurationHistogram durations_;
};

}  // namespace gavel::auction
