#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <mutex>
#include <string>

#include "common/runtime/event_loop.h"
#include "common/runtime/worker.h"

namespace gavel {

// A Worker whose quick tasks run on the loop's thread, between two turns. If such a task hangs, the
// loop continues without it (EventLoop::run_between_turns()). All tasks still run one after the
// other, in their order. Borrows the loop.
class QuickWorker : public Executor {
  public:
    QuickWorker(EventLoop& loop, const std::string& name, const ThreadOptions& options = {})
        : loop_(loop), worker_(name, options) {}
    ~QuickWorker() override { shared_->finish_quick_task(); }
    QuickWorker(const QuickWorker&) = delete;
    QuickWorker& operator=(const QuickWorker&) = delete;

    [[nodiscard]] bool submit(Runnable task) override;
    [[nodiscard]] bool submit_quick(Runnable task) override;

  private:
    struct Shared {
        // Runs the quick task, or waits for the thread that has begun it. Any thread.
        void finish_quick_task();

        std::atomic<std::size_t> unfinished = 0;  // tasks of both kinds
        std::mutex mutex;                         // is held while the quick task runs
        Runnable quick_task;
    };

    EventLoop& loop_;
    const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();  // the loop may outlive it
    Worker worker_;
};

}  // namespace gavel
