#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <stdexcept>
#include <utility>
#include <vector>

#include "tests/support/manual_scheduler.h"

namespace gavel::testing {

// A ManualScheduler that accepts tasks from other threads, for services with a disk thread. The
// test waits for these tasks, never for a time. Only post() may be called from other threads.
class WaitingScheduler : public Scheduler {
  public:
    std::int64_t now_us() const override { return inner_.now_us(); }
    void post(Runnable task) override {
        {
            const std::lock_guard lock(mutex_);
            posted_.push_back(std::move(task));
        }
        changed_.notify_one();
    }
    TimerId call_at(std::int64_t due_us, Runnable task) override {
        return inner_.call_at(due_us, std::move(task));
    }
    void cancel(TimerId timer) override { inner_.cancel(timer); }

    // Advances the time, and runs timers and posted tasks.
    void advance_ms(std::int64_t ms) {
        inner_.advance_ms(ms);
        run_ready();
    }

    // The same, then runs the tasks that other threads post within 200 µs.
    void advance_with_threads_ms(std::int64_t ms) {
        advance_ms(ms);
        for (const auto& task : take(std::chrono::microseconds(200))) task();
    }

    // Runs the posted tasks until there are none.
    void run_ready() {
        for (;;) {
            inner_.run_ready();
            const auto tasks = take(std::chrono::seconds(0));
            if (tasks.empty()) return;
            for (const auto& task : tasks) task();
        }
    }

    // Runs tasks and waits for further ones until the condition is true.
    void run_until(const std::function<bool()>& condition) {
        while (!condition()) {
            const auto tasks = take(std::chrono::seconds(30));
            if (tasks.empty()) throw std::runtime_error("no task was posted for 30 seconds");
            for (const auto& task : tasks) task();
            inner_.run_ready();
        }
    }

  private:
    std::vector<Runnable> take(std::chrono::microseconds timeout) {
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, timeout, [this] { return !posted_.empty(); });
        return std::exchange(posted_, {});
    }

    ManualScheduler inner_;
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<Runnable> posted_;
};

}  // namespace gavel::testing
