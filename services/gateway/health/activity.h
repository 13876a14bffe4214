#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>

#include "common/host/host.h"
#include "common/http/response.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "services/contract/limits.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/stream/event_hub.h"

namespace gavel::gateway {

// The load of the last fifteen minutes, for the page of operators. /metrics has all measurements.
// Loop thread only; borrows everything.
class Activity {
  public:
    Activity(Host& host, const AuctionsView& view, const EventHub& hub)
        : host_(host), view_(view), hub_(hub) {}

    // Begins after a short delay, in which the view reads the earlier bids.
    void start() { tasks_.add(keep_sampling()); }

    // The times between bids at this gateway and their answers, without those on sealed auctions.
    // Stays valid without this object.
    std::shared_ptr<DurationHistogram> bid_durations() const { return bid_durations_; }

    // {"samples": […]}, the oldest first; the last one is still growing. `bids` counts those of all
    // gateways; the other values are of this one.
    Response read() const;

  private:
    struct Sample {
        std::int64_t unix_us = 0;
        std::int64_t duration_us = 0;
        std::uint64_t bids = 0;
        std::optional<double> median_s;  // nothing without bids at this gateway
        std::optional<double> slow_s;    // 99 % of the bids were faster
        std::size_t subscribers = 0;
    };

    Task<> keep_sampling();
    // Since the last sample; nothing if the view did not have all bids then.
    std::optional<Sample> current() const;

    Host& host_;
    const AuctionsView& view_;
    const EventHub& hub_;
    const std::shared_ptr<DurationHistogram> bid_durations_ = std::make_shared<DurationHistogram>();
    std::optional<std::uint64_t> bids_before_;  // total at the last sample
    std::int64_t sampled_us_ = 0;
    std::deque<Sample> samples_;
    Tasks tasks_;
};

}  // namespace gavel::gateway
