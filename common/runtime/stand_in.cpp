#include "common/runtime/stand_in.h"

#include <pthread.h>

#include <chrono>
#include <utility>

namespace gavel {

StandIn::StandIn(Runnable take_turn, Runnable interrupt)
    : take_turn_(std::move(take_turn)),
      interrupt_(std::move(interrupt)),
      thread_([this] { watch(); }) {
    ::pthread_setname_np(thread_.native_handle(), "stand-in");
}

StandIn::~StandIn() {
    {
        const std::lock_guard lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
}

void StandIn::cover(const Runnable& call) {
    std::unique_lock lock(mutex_);
    phase_ = Phase::in_call;
    ++calls_;
    const bool must_wake = std::exchange(is_asleep_, false);
    lock.unlock();
    if (must_wake) changed_.notify_all();

    call();

    lock.lock();
    if (phase_ == Phase::taken_over) {
        phase_ = Phase::recalled;
        interrupt_();
        changed_.wait(lock, [this] { return phase_ == Phase::no_call; });
    }
    phase_ = Phase::no_call;
    if (error_) std::rethrow_exception(std::exchange(error_, nullptr));
}

void StandIn::watch() {
    std::unique_lock lock(mutex_);
    while (!stopping_) {
        const std::uint64_t calls_before = calls_;
        changed_.wait_for(lock, std::chrono::milliseconds(patience_ms),
                          [this] { return stopping_; });
        if (calls_ != calls_before) continue;
        if (phase_ == Phase::in_call) take_over(lock);
        is_asleep_ = true;
        changed_.wait(lock, [this] { return stopping_ || !is_asleep_; });
    }
}

void StandIn::take_over(std::unique_lock<std::mutex>& lock) {
    phase_ = Phase::taken_over;
    while (phase_ == Phase::taken_over && !error_) {
        lock.unlock();
        std::exception_ptr error;
        try {
            take_turn_();
        } catch (...) {
            error = std::current_exception();
        }
        lock.lock();
        error_ = std::move(error);
    }
    phase_ = Phase::no_call;
    changed_.notify_all();
}

}  // namespace gavel
