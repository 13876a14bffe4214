#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "common/log/log_clock.h"
#include "common/runtime/lifetime.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/house/outage_watch.h"

namespace gavel::auction {

// On the owner of the log: decides when the book follows a step of the wall clocks
// (docs/operators/cluster.md, "Clocks").
//
// A step back only gives lots time, so it is recorded once it has lasted ten seconds. A step ahead
// could end lots and open sales, which its reversal cannot undo. Such a step is on probation for
// limits::clock_probation_us, while lots run by the time that really passes. If it lasts, the time
// that it has skipped counts as an outage.
//
// Loop thread only. Borrows all parts.
class ClockWatch {
  public:
    struct Parts {
        const AuctionBook& book;
        LogClock& clock;
        OutageWatch& outages;
        std::function<void(Command, Done)> submit;
    };
    explicit ClockWatch(Parts parts) : parts_(std::move(parts)) {}

    // Call it when this process has become the owner, and check() every second from then on.
    void begin();
    void check();
    // The clocks are no longer in dispute; `how` is for the process's log.
    void settle_dispute(const char* how);

    // The first owner had two clocks, and by the later one this lot has ended.
    bool disputes_end_of(const Auction& lot) const {
        return disputed_us() != 0 && lot.time_is_over(disputed_us());
    }
    // The clock is so far ahead that there was an outage, if it is right.
    bool may_have_skipped() const { return may_have_skipped_; }

  private:
    // LogClock::disputed_unix_us() in log time; 0: there is no dispute.
    std::int64_t disputed_us() const;
    // Nothing while the step is on probation.
    std::optional<SetClockOffset> correction_for(std::int64_t offset_us) const;

    const Parts parts_;
    bool may_have_skipped_ = false;
    bool has_reported_step_ = false;
    bool is_correcting_ = false;
    Lifetime lifetime_;
};

}  // namespace gavel::auction
