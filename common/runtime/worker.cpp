#include "common/runtime/worker.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

namespace gavel {

Worker::Worker(const std::string& name, const ThreadOptions& options)
    : options_(options), thread_([this] { run(); }) {
    ::pthread_setname_np(thread_.native_handle(), name.substr(0, 15).c_str());
}

Worker::~Worker() {
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_one();
    thread_.join();
}

bool Worker::submit(Runnable task) {
    {
        const std::lock_guard lock(mutex_);
        if (stopping_ || tasks_.size() >= options_.max_queued) return false;
        tasks_.push_back(std::move(task));
    }
    changed_.notify_one();
    return true;
}

void Worker::run() {
    if (options_.background) {
        constexpr int niceness = 10;  // on Linux each thread has its own
        ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), niceness);
    }
    for (;;) {
        Runnable task;
        {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return !tasks_.empty() || stopping_; });
            if (tasks_.empty()) return;
            task = std::move(tasks_.front());
            tasks_.pop_front();
        }
        task();
    }
}

}  // namespace gavel
