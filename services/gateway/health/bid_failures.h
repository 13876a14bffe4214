#pragma once

#include <algorithm>
#include <cstdint>

#include "services/gateway/health/limits.h"

namespace gavel::gateway {

// Notices that most bids of this gateway's clients fail with a server error. The probes of the
// verdict cannot see every such fault, because they use other connections and paths than bids.
class BidFailures {
  public:
    void note_failure(std::int64_t now_us) {
        if (excess_ == 0 || is_quiet(now_us)) {
            excess_ = 0;
            first_us_ = now_us;
        }
        excess_ = std::min(excess_ + 1, limits::max_excess_bid_failures);
        last_us_ = now_us;
    }
    // The bid was decided: accepted or refused.
    void note_decision() { excess_ = std::max(excess_ - 1, 0); }
    // The failures so far have a known cause, and must not count once that has ended.
    void forget() { excess_ = 0; }

    bool persist(std::int64_t now_us) const {
        return excess_ >= limits::min_excess_bid_failures && !is_quiet(now_us) &&
               last_us_ - first_us_ >= limits::bid_failures_persist_ms * 1000;
    }

  private:
    bool is_quiet(std::int64_t now_us) const {
        return now_us - last_us_ > limits::bid_failures_memory_ms * 1000;
    }

    int excess_ = 0;  // of failures over decisions
    std::int64_t first_us_ = 0;
    std::int64_t last_us_ = 0;
};

}  // namespace gavel::gateway
