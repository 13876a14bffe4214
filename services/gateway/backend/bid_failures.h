#pragma once

#include <algorithm>
#include <cstdint>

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
        excess_ = std::min(excess_ + 1, max_excess);
        last_us_ = now_us;
    }
    // The bid was decided: accepted or refused.
    void note_decision() { excess_ = std::max(excess_ - 1, 0); }
    // The failures so far have a known cause, and must not count once that has ended.
    void forget() { excess_ = 0; }

    bool persist(std::int64_t now_us) const {
        return excess_ >= min_excess && !is_quiet(now_us) && last_us_ - first_us_ >= persist_us;
    }

  private:
    // Longer than the probes need to find an outage, so that a short one leaves no trace here.
    static constexpr std::int64_t persist_us = 6'000'000;
    static constexpr std::int64_t memory_us = 15'000'000;  // from the last failure
    static constexpr int min_excess = 3;
    static constexpr int max_excess = 6;  // so that a few decided bids end the problem

    bool is_quiet(std::int64_t now_us) const { return now_us - last_us_ > memory_us; }

    int excess_ = 0;  // of failures over decisions
    std::int64_t first_us_ = 0;
    std::int64_t last_us_ = 0;
};

}  // namespace gavel::gateway
