#include "common/runtime/quick_worker.h"

#include <utility>

namespace gavel {

bool QuickWorker::submit(Runnable task) {
    ++shared_->unfinished;
    const bool is_queued = worker_.submit([&shared = *shared_, task = std::move(task)] {
        shared.finish_quick_task();
        task();
        --shared.unfinished;
    });
    if (!is_queued) --shared_->unfinished;
    return is_queued;
}

// A task is quick only if no other precedes it, so the tasks of the thread all come after it.
bool QuickWorker::submit_quick(Runnable task) {
    if (shared_->unfinished > 0 ||
        !loop_.run_between_turns([shared = shared_] { shared->finish_quick_task(); })) {
        return submit(std::move(task));
    }
    ++shared_->unfinished;
    const std::lock_guard lock(shared_->mutex);
    shared_->quick_task = std::move(task);
    return true;
}

void QuickWorker::Shared::finish_quick_task() {
    const std::lock_guard lock(mutex);
    if (!quick_task) return;
    std::exchange(quick_task, nullptr)();
    --unfinished;
}

}  // namespace gavel
