#pragma once

#include <algorithm>
#include <cstdint>

#include "services/contract/limits.h"

namespace gavel::auction {

// Spaces all calls to Stripe evenly, to stay within Stripe's limit of calls per second. Times are
// from the steady clock.
class CallBudget {
  public:
    // No call may begin before this time.
    std::int64_t free_us() const { return free_us_; }
    // One interval of idle time counts as credit, so that a late timer loses no call.
    void spend(std::int64_t now_us, std::int64_t calls) {
        free_us_ = std::max(free_us_, now_us - interval_us) + calls * interval_us;
    }
    // After a 429: another program of the house may use the same account.
    void back_off(std::int64_t now_us) { free_us_ = std::max(free_us_, now_us + back_off_us); }

  private:
    static constexpr std::int64_t interval_us = 1'000'000 / limits::stripe_calls_a_second;
    static constexpr std::int64_t back_off_us = 250'000;

    std::int64_t free_us_ = 0;
};

}  // namespace gavel::auction
