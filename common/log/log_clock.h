#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/runtime/scheduler.h"

namespace gavel {

// Log time: the time of the entries of the log. It runs with the steady clock, so it neither jumps
// nor goes back when somebody sets the wall clock. Clients see Unix time, which is log time plus an
// offset. The offset is part of the log's state; offset_to_record() returns a new one when the wall
// clock was changed.
//
// Every node has a LogClock. The nodes that do not own the log follow the clock of the owner, so
// log time does not jump when the owner changes. Loop thread only.
class LogClock {
  public:
    using Voter = std::uint64_t;

    // `wall_clock_us` returns the Unix time of this node. Borrows the scheduler.
    LogClock(const Scheduler& scheduler, std::function<std::int64_t()> wall_clock_us);

    std::int64_t now_us() const;
    // Convert between log time and the scheduler's time.
    std::int64_t to_scheduler_us(std::int64_t log_us) const { return log_us - base_us_; }
    std::int64_t to_log_us(std::int64_t scheduler_us) const { return scheduler_us + base_us_; }
    // The log time at the start of this process.
    std::int64_t started_us() const;

    // The time of the last applied entry or of a snapshot, and the offset after it.
    void saw_stamp(std::int64_t stamp_us, std::int64_t offset_us);
    // now_us() of the owner, from its heartbeat, or of another node whose clock is running.
    void follow(std::int64_t owner_now_us);
    // This node became the owner. Until a node becomes the owner or hears from one, its log time
    // follows the wall clocks.
    void own();
    // Log time comes from an owner. Before that it is a guess, as wrong as the wall clocks.
    bool is_running() const { return is_running_; }

    // If the first owner had two clocks that disagree, log time follows the earlier one. This is
    // the Unix time that the later one showed then; 0: there is no dispute, or it is settled.
    std::int64_t disputed_unix_us() const { return disputed_unix_us_; }
    void set_disputed_unix_us(std::int64_t unix_us) { disputed_unix_us_ = unix_us; }
    // The clocks of the voters decide, and agree with the recorded offset.
    bool is_confirmed() const;

    // The other voters of the cluster; empty for a single node.
    void set_voters(const std::vector<Voter>& others);
    // A measurement of another voter's wall clock: its difference from the wall clock of this node,
    // and the possible error.
    void saw_clock(Voter voter, std::int64_t offset_us, std::int64_t error_us);

    // The correct offset, when the recorded one has been wrong by more than a second for ten
    // seconds. Nothing otherwise, and while the clocks of the voters disagree. The owner calls it
    // about once a second.
    std::optional<std::int64_t> offset_to_record();
    // What the last call of offset_to_record() has seen, also before those ten seconds are over.
    struct Step {
        std::int64_t offset_us = 0;  // the correct offset
        std::int64_t lasted_us = 0;
    };
    std::optional<Step> difference() const;

  private:
    struct WallClock {
        std::int64_t base_us = 0;  // its time at 0 of the steady clock
        std::int64_t seen_us = 0;  // time of the measurement, on the steady clock
    };
    struct Difference {
        std::int64_t offset_us = 0;  // the correct offset
        std::int64_t since_us = 0;   // on the steady clock
    };

    std::int64_t own_wall_base_us() const;
    std::optional<std::int64_t> median_wall_base_us() const;
    void read_wall_clocks();
    void set_now(std::int64_t log_us);

    const Scheduler& scheduler_;
    const std::function<std::int64_t()> wall_clock_us_;
    const std::int64_t start_us_;  // on the steady clock
    std::int64_t base_us_ = 0;     // log time at 0 of the steady clock
    bool is_running_ = false;
    std::int64_t last_stamp_us_ = 0;
    std::int64_t offset_us_ = 0;
    std::int64_t disputed_unix_us_ = 0;
    std::set<Voter> others_;
    std::map<Voter, WallClock> clocks_;
    std::optional<Difference> difference_;
};

}  // namespace gavel
