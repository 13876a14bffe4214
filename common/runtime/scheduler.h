#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

namespace gavel {

using Runnable = std::function<void()>;

// Identifies a pending timer.
struct TimerId {
    std::int64_t due_us = 0;
    std::uint64_t serial = 0;  // 0: no timer
    auto operator<=>(const TimerId&) const = default;
};

// The interface of an event loop for code that runs on it: time, tasks and timers. EventLoop
// implements it in production, ManualScheduler in unit tests.
class Scheduler {
  public:
    virtual ~Scheduler() = default;

    // The time of a steady clock with an arbitrary origin, in microseconds. Any thread.
    virtual std::int64_t now_us() const = 0;

    // Runs the task on the loop, after everything posted before it. Any thread.
    virtual void post(Runnable task) = 0;

    // Runs the task on the loop once `now_us() >= due_us`. Loop thread only.
    virtual TimerId call_at(std::int64_t due_us, Runnable task) = 0;

    // Does nothing for a timer that has fired or was never set. Loop thread only.
    virtual void cancel(TimerId timer) = 0;

    TimerId call_after_ms(std::int64_t delay_ms, Runnable task) {
        return call_at(now_us() + delay_ms * 1000, std::move(task));
    }
};

// Pending timers, sorted by their time. Timers with equal times fire in the order they were set.
// Not thread-safe.
class Timers {
  public:
    TimerId add(std::int64_t due_us, Runnable task) {
        const TimerId id{due_us, ++last_serial_};
        tasks_.emplace(id, std::move(task));
        return id;
    }

    // Destroys the task after it was removed from the map: its destructor may use the timers.
    void remove(TimerId id) { const auto removed = tasks_.extract(id); }

    bool empty() const { return tasks_.empty(); }

    std::optional<std::int64_t> next_due_us() const {
        if (tasks_.empty()) return std::nullopt;
        return tasks_.begin()->first.due_us;
    }

    // Removes and returns the first task that is due at `now_us`, or an empty task.
    Runnable take_due(std::int64_t now_us) {
        if (tasks_.empty() || tasks_.begin()->first.due_us > now_us) return {};
        Runnable task = std::move(tasks_.begin()->second);
        tasks_.erase(tasks_.begin());
        return task;
    }

  private:
    std::map<TimerId, Runnable> tasks_;
    std::uint64_t last_serial_ = 0;
};

}  // namespace gavel
