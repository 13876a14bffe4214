#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <thread>
#include <utility>

#include "common/runtime/scheduler.h"

namespace gavel {

// Runs blocking tasks (disk, name resolution) outside an event loop, one after the other. The
// destructor waits until all queued tasks have run.
class Executor {
  public:
    virtual ~Executor() = default;
    // Returns false, and drops the task, when the queue is full. Any thread.
    [[nodiscard]] virtual bool submit(Runnable task) = 0;
    // Like submit(), for a task that usually takes no longer than passing it to a thread and back.
    // The loop may wait a moment for it. Loop thread only.
    [[nodiscard]] virtual bool submit_quick(Runnable task) { return submit(std::move(task)); }
};

struct ThreadOptions {
    std::size_t max_queued = 65'536;  // tasks
    bool background = false;          // with a lower CPU priority
    bool has_quick_tasks = false;     // without it, submit_quick() is the same as submit()
};

// An Executor with one thread.
class Worker : public Executor {
  public:
    // `name` is the name of the thread in debuggers, cut to 15 characters.
    explicit Worker(const std::string& name, const ThreadOptions& options = {});
    ~Worker() override;
    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;

    [[nodiscard]] bool submit(Runnable task) override;

  private:
    void run();

    const ThreadOptions options_;
    std::mutex mutex_;  // protects the next two members
    std::deque<Runnable> tasks_;
    bool stopping_ = false;
    std::condition_variable changed_;
    std::thread thread_;  // last, because it uses the members above
};

// Yields the CPU every 64 steps of a long background task.
//
// Without it, a thread that wakes up on the same CPU (for example to answer a bid) waits until the
// next tick of the kernel's scheduler, up to 4 ms, even with a higher priority. Used by one thread.
class PeriodicYield {
  public:
    // With `is_behind` it never yields: on a busy machine each yield takes time, and a task that is
    // behind must catch up.
    explicit PeriodicYield(bool is_behind) : is_behind_(is_behind) {}

    // Call it after each step. A step takes some microseconds.
    void step() {
        if (!is_behind_ && ++steps_ % 64 == 0) std::this_thread::yield();
    }

  private:
    const bool is_behind_;
    std::uint32_t steps_ = 0;
};

}  // namespace gavel
