#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "common/log/log_clock.h"
#include "common/runtime/lifetime.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/house/served_times.h"

namespace gavel::auction {

// Measures outages, and appends the command that gives their time back (book/decisions/outages.h).
//
// A quiet house writes no entries, so the log does not show when an outage began. Instead, the
// owner of the log notes every second that it serves, and each gateway reports to it every second.
// The nodes exchange these times (ClusterAgreement), and each keeps them on its disk. A node that
// knows less than the others overestimates an outage, which costs no bidder any time.
//
// Loop thread only. Borrows the book and the clock.
class OutageWatch {
  public:
    struct Parts {
        const AuctionBook& book;
        const LogClock& clock;
        std::function<void(Command, Done)> submit;
        // Stores the times for the next process. It may fail.
        std::function<void(const ServedTimes&)> keep;
        // This process has a gateway, which therefore need not report.
        bool has_own_gateway = false;
    };
    // `earlier_served_us` is the Unix time until which an earlier release has served, or 0.
    OutageWatch(Parts parts, const ServedTimes& stored, std::int64_t earlier_served_us)
        : parts_(std::move(parts)), served_(stored), earlier_served_us_(earlier_served_us) {}

    const ServedTimes& served() const { return served_; }
    // Takes what another node knows.
    void learn(const ServedTimes& other);

    // Notes that the house serves now. If that ends an outage, it first appends the command that
    // gives the time back, and returns false if the log refuses it. The owner calls this every
    // second and before each command, so no command sees a lot as ended by an outage.
    // REQUIRES: the book has every entry of earlier owners
    enum class Gateway : std::uint8_t { unknown, present };
    bool note_service(Gateway gateway = Gateway::unknown);
    // Notes that the log takes entries but commits none, so that nobody learns of a bid. These
    // entries are no sign of service, and an outage is measured from the last note_service().
    void note_stall() { has_stalled_ = true; }
    // Treats the time since this log time as an outage, although the house has served.
    // REQUIRES: !is_giving_back()
    void give_back_since(std::int64_t since_us);
    // False if note_service() would find no outage, whatever the book says.
    bool may_be_outage() const { return is_outage_since(served_.direct_us); }
    // A command that gives time back is on its way.
    bool is_giving_back() const { return is_giving_back_; }

    // No gateway has reported since this log time, so an outage may have begun before it.
    bool lacks_gateway_since(std::int64_t log_us) const {
        return !parts_.has_own_gateway && served_.gateway_us != 0 && served_.gateway_us < log_us;
    }
    bool is_gateway_outage() const {
        return lacks_gateway_since(parts_.clock.now_us() - limits::least_outage_us);
    }

  private:
    bool is_outage_since(std::int64_t log_us) const {
        return parts_.clock.now_us() - log_us >= limits::least_outage_us;
    }
    void learn_from_book();
    void give_back(const GiveTimeBack& outage, const ServedTimes& then);
    void advance(const ServedTimes& times);

    const Parts parts_;
    ServedTimes served_;
    std::int64_t earlier_served_us_;  // 0 once it is part of `served_`
    std::int64_t kept_us_ = 0;        // `direct_us` of the times that were stored last
    bool is_giving_back_ = false;
    bool has_stalled_ = false;  // since the times last advanced
    Lifetime lifetime_;
};

}  // namespace gavel::auction
