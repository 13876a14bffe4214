#include "services/gateway/health/activity.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/base/json.h"

namespace gavel::gateway {
namespace {

nlohmann::json milliseconds(const std::optional<double>& seconds) {
    return seconds ? nlohmann::json(*seconds * 1e3) : nlohmann::json();
}

}  // namespace

Task<> Activity::keep_sampling() {
    co_await pause_ms(host_.loop(), limits::activity_start_ms);
    while (true) {
        if (const auto sample = current()) samples_.push_back(*sample);
        if (samples_.size() > limits::activity_samples) samples_.pop_front();
        bids_before_ = view_.caught_up() ? std::optional(view_.bids_total()) : std::nullopt;
        *bid_durations_ = {};
        sampled_us_ = host_.loop().now_us();
        co_await pause_ms(host_.loop(), limits::activity_sample_ms);
    }
}

std::optional<Activity::Sample> Activity::current() const {
    // Another log has other bids.
    if (!bids_before_ || view_.bids_total() < *bids_before_) return std::nullopt;
    return Sample{host_.wall_clock_us(),
                  host_.loop().now_us() - sampled_us_,
                  view_.bids_total() - *bids_before_,
                  bid_durations_->quantile(0.5),
                  bid_durations_->quantile(0.99),
                  hub_.counters().subscribers};
}

Response Activity::read() const {
    nlohmann::json samples = nlohmann::json::array();
    const auto add = [&samples](const Sample& sample) {
        samples.push_back({{"time", static_cast<double>(sample.unix_us) / 1e6},
                           {"seconds", static_cast<double>(sample.duration_us) / 1e6},
                           {"bids", sample.bids},
                           {"median_ms", milliseconds(sample.median_s)},
                           {"slow_ms", milliseconds(sample.slow_s)},
                           {"subscribers", sample.subscribers}});
    };
    for (const Sample& sample : samples_) add(sample);
    if (const auto sample = current()) add(*sample);
    return JSONResponse(200, {{"samples", std::move(samples)}});
}

}  // namespace gavel::gateway
