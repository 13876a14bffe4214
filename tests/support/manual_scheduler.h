#pragma once

#include <atomic>
#include <deque>

#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"

namespace gavel::testing {

// A Scheduler without a thread. The test advances its time.
class ManualScheduler : public Scheduler {
  public:
    std::int64_t now_us() const override { return now_us_; }
    void post(Runnable task) override { posted_.push_back(std::move(task)); }
    TimerId call_at(std::int64_t due_us, Runnable task) override {
        return timers_.add(due_us, std::move(task));
    }
    void cancel(TimerId timer) override { timers_.remove(timer); }

    // Runs the posted tasks and the timers that are due, until there are none.
    void run_ready() {
        for (;;) {
            if (!posted_.empty()) {
                const Runnable task = std::move(posted_.front());
                posted_.pop_front();
                task();
            } else if (const Runnable timer = timers_.take_due(now_us_)) {
                timer();
            } else {
                return;
            }
        }
    }

    // Advances the time without running timers, like a slow task.
    void pass_ms(std::int64_t ms) { now_us_ += ms * 1000; }

    // Advances the time and runs each timer at its time.
    void advance_ms(std::int64_t ms) {
        const std::int64_t end_us = now_us_ + ms * 1000;
        run_ready();
        while (const auto due = timers_.next_due_us()) {
            if (*due > end_us) break;
            now_us_ = std::max(now_us_.load(), *due);
            run_ready();
        }
        now_us_ = end_us;
        run_ready();
    }

  private:
    std::atomic<std::int64_t> now_us_ = 1'000'000;
    std::deque<Runnable> posted_;
    Timers timers_;
};

// An Executor that runs each task in submit().
class InlineExecutor : public Executor {
  public:
    bool submit(Runnable task) override {
        task();
        return true;
    }
};

}  // namespace gavel::testing
