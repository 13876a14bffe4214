#pragma once

#include <memory>
#include <string>
#include <utility>

#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::testing {

// A host whose threads share one queue. The test runs its tasks.
class ManualHost : public TestHost {
  public:
    ManualHost(ManualScheduler& scheduler, std::int64_t time_us)
        : TestHost(scheduler, time_us), scheduler_(scheduler) {}

    std::unique_ptr<Executor> make_thread(const std::string&, const ThreadOptions&) override {
        struct Thread : Executor {
            explicit Thread(ManualExecutor& shared) : tasks(shared) {}
            bool submit(Runnable task) override { return tasks.submit(std::move(task)); }
            ManualExecutor& tasks;
        };
        return std::make_unique<Thread>(executor);
    }

    // Runs all tasks, and those that follow from them.
    void run() {
        while (executor.queued() > 0) {
            executor.run_next();
            scheduler_.run_ready();
        }
    }

    ManualExecutor executor;

  private:
    ManualScheduler& scheduler_;
};

}  // namespace gavel::testing
