#include "common/log/log_clock.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace gavel {
namespace {

constexpr std::int64_t tolerance_us = 1'000'000;
constexpr std::int64_t lasting_us = 10'000'000;
constexpr std::int64_t measurement_keep_us = 30'000'000;  // older measurements are ignored
constexpr std::int64_t max_error_us = tolerance_us / 4;

bool differ(std::int64_t a_us, std::int64_t b_us) {
    return std::abs(a_us - b_us) > tolerance_us;
}

// The own wall clock and the recently measured ones, in ascending order.
std::vector<std::int64_t> recent_bases(std::int64_t own_us, const auto& clocks,
                                       std::int64_t steady_us) {
    std::vector<std::int64_t> bases = {own_us};
    for (const auto& [voter, clock] : clocks) {
        if (clock.seen_us + measurement_keep_us > steady_us) bases.push_back(clock.base_us);
    }
    std::sort(bases.begin(), bases.end());
    return bases;
}

}  // namespace

LogClock::LogClock(const Scheduler& scheduler, std::function<std::int64_t()> wall_clock_us)
    : scheduler_(scheduler),
      wall_clock_us_(std::move(wall_clock_us)),
      start_us_(scheduler.now_us()) {
    read_wall_clocks();
}

std::int64_t LogClock::now_us() const {
    return to_log_us(scheduler_.now_us());
}

std::int64_t LogClock::started_us() const {
    return start_us_ + base_us_;
}

// Log time is never before the last entry.
void LogClock::set_now(std::int64_t log_us) {
    base_us_ = std::max(log_us, last_stamp_us_) - scheduler_.now_us();
}

void LogClock::read_wall_clocks() {
    if (is_running_) return;
    const std::int64_t own_us = own_wall_base_us();
    // If the two clocks in the middle disagree, the earlier one counts: a correction can still end
    // an auction, but it cannot open one again.
    const auto bases = recent_bases(own_us, clocks_, scheduler_.now_us());
    const std::int64_t median_us = median_wall_base_us().value_or(bases[(bases.size() - 1) / 2]);
    // A smaller difference may be the error of a measurement.
    const bool is_own_wrong = std::abs(own_us - median_us) > max_error_us;
    set_now(scheduler_.now_us() + (is_own_wrong ? median_us : own_us) - offset_us_);
}

void LogClock::saw_stamp(std::int64_t stamp_us, std::int64_t offset_us) {
    last_stamp_us_ = std::max(last_stamp_us_, stamp_us);
    offset_us_ = offset_us;
    if (now_us() < last_stamp_us_) set_now(last_stamp_us_);
    read_wall_clocks();
}

void LogClock::follow(std::int64_t owner_now_us) {
    is_running_ = true;
    set_now(owner_now_us);
}

void LogClock::own() {
    if (!is_running_ && !median_wall_base_us()) {
        const auto bases = recent_bases(own_wall_base_us(), clocks_, scheduler_.now_us());
        if (bases.size() > 1) disputed_unix_us_ = scheduler_.now_us() + bases[bases.size() / 2];
    }
    read_wall_clocks();
    is_running_ = true;
    difference_.reset();
}

void LogClock::set_voters(const std::vector<Voter>& others) {
    others_ = {others.begin(), others.end()};
    std::erase_if(clocks_, [this](const auto& clock) { return others_.count(clock.first) == 0; });
    read_wall_clocks();
}

void LogClock::saw_clock(Voter voter, std::int64_t offset_us, std::int64_t error_us) {
    // Machines are slow while they start, and a rough measurement still shows a large difference.
    const bool corrects_guess = !is_running_ && std::abs(offset_us) > error_us + tolerance_us;
    if (others_.count(voter) == 0 || (error_us > max_error_us && !corrects_guess)) return;
    // Stored relative to the steady clock, since the wall clock of this node may jump.
    clocks_[voter] = {own_wall_base_us() + offset_us, scheduler_.now_us()};
    read_wall_clocks();
}

std::int64_t LogClock::own_wall_base_us() const {
    return wall_clock_us_() - scheduler_.now_us();
}

// The median of this wall clock and the recently measured ones. With an even number the two clocks
// in the middle must agree, because either of them may be wrong.
std::optional<std::int64_t> LogClock::median_wall_base_us() const {
    const auto bases = recent_bases(own_wall_base_us(), clocks_, scheduler_.now_us());
    if (bases.size() == 1 && !others_.empty()) return std::nullopt;
    const std::int64_t low_us = bases[(bases.size() - 1) / 2];
    const std::int64_t high_us = bases[bases.size() / 2];
    if (differ(low_us, high_us)) return std::nullopt;
    return low_us + (high_us - low_us) / 2;
}

bool LogClock::is_confirmed() const {
    const auto wall_base_us = median_wall_base_us();
    return wall_base_us && !differ(*wall_base_us - base_us_, offset_us_);
}

std::optional<std::int64_t> LogClock::offset_to_record() {
    const auto wall_base_us = median_wall_base_us();
    const std::int64_t wanted_us = wall_base_us.value_or(0) - base_us_;
    if (!wall_base_us || !differ(wanted_us, offset_us_)) {
        difference_.reset();
        return std::nullopt;
    }
    const std::int64_t steady_us = scheduler_.now_us();
    if (!difference_ || differ(difference_->offset_us, wanted_us)) {
        difference_ = {wanted_us, steady_us};
    }
    if (steady_us - difference_->since_us < lasting_us) return std::nullopt;
    return wanted_us;
}

std::optional<LogClock::Step> LogClock::difference() const {
    if (!difference_) return std::nullopt;
    return Step{difference_->offset_us, scheduler_.now_us() - difference_->since_us};
}

}  // namespace gavel
