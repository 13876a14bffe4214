#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <queue>
#include <random>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/runtime/scheduler.h"

namespace gavel::server_simulation {

class SimThread;

// Simulated time and random numbers. The tasks of all threads of all machines run here, one at a
// time and to their end, so a seed always gives the same run.
class EventQueue {
  public:
    explicit EventQueue(std::uint64_t seed) : random_(seed) {}
    EventQueue(const EventQueue&) = delete;
    EventQueue& operator=(const EventQueue&) = delete;

    // The true time in microseconds. The clocks of the machines deviate from it.
    std::int64_t now_us() const { return now_us_ + spent_us_; }
    // Called by a task that takes this long. Its thread is busy meanwhile.
    void spend_us(std::int64_t us) { spent_us_ += us; }

    std::uint64_t random() { return random_(); }
    // From [0, end).
    std::int64_t random(std::int64_t end) {
        return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(end));
    }
    // From [low, high).
    std::int64_t between(std::int64_t low, std::int64_t high) { return low + random(high - low); }
    // True with this probability.
    bool happens(double probability) {
        return static_cast<double>(random_() >> 11) < probability * static_cast<double>(1ULL << 53);
    }

    // Runs all tasks that are due by then.
    void run_until(std::int64_t end_us);
    std::uint64_t events() const { return events_; }
    // Equal for equal runs.
    std::uint64_t digest() const { return digest_; }

  private:
    friend class SimThread;
    struct Event {
        std::int64_t time_us = 0;
        std::uint64_t serial = 0;
        std::size_t thread = 0;
        bool operator>(const Event& other) const {
            return std::pair(time_us, serial) > std::pair(other.time_us, other.serial);
        }
    };

    std::mt19937_64 random_;
    std::int64_t now_us_ = 0;
    std::int64_t spent_us_ = 0;
    std::uint64_t last_serial_ = 0;
    std::uint64_t events_ = 0;
    std::uint64_t digest_ = 0xcbf29ce484222325ULL;
    std::priority_queue<Event, std::vector<Event>, std::greater<>> events_by_time_;
    std::vector<SimThread*> threads_;  // null for a thread that has ended
};

// Runs tasks one after the other: a thread, the loop of a process, or the network. Owns the tasks,
// and drops those that have not run when it is destroyed.
class SimThread {
  public:
    explicit SimThread(EventQueue& queue) : queue_(queue), number_(queue.threads_.size()) {
        queue.threads_.push_back(this);
    }
    ~SimThread() {
        drop_tasks();
        queue_.threads_[number_] = nullptr;
    }
    SimThread(const SimThread&) = delete;
    SimThread& operator=(const SimThread&) = delete;

    // Returns the number of the task, for cancel().
    std::uint64_t at(std::int64_t time_us, Runnable task) {
        const std::uint64_t serial = ++queue_.last_serial_;
        tasks_.emplace(serial, std::move(task));
        queue_.events_by_time_.push({std::max(time_us, queue_.now_us()), serial, number_});
        return serial;
    }
    std::uint64_t after(std::int64_t delay_us, Runnable task) {
        return at(queue_.now_us() + delay_us, std::move(task));
    }
    void cancel(std::uint64_t serial) { const auto cancelled = tasks_.extract(serial); }
    // The destruction of a task may add further tasks, which are dropped as well.
    void drop_tasks() {
        while (!tasks_.empty()) const auto dropped = std::exchange(tasks_, {});
    }
    std::size_t size() const { return tasks_.size(); }

  private:
    friend class EventQueue;
    EventQueue& queue_;
    const std::size_t number_;
    std::int64_t busy_until_us_ = 0;
    std::unordered_map<std::uint64_t, Runnable> tasks_;
};

inline void EventQueue::run_until(std::int64_t end_us) {
    while (!events_by_time_.empty() && events_by_time_.top().time_us <= end_us) {
        Event event = events_by_time_.top();
        events_by_time_.pop();
        SimThread* const thread = threads_[event.thread];
        if (thread == nullptr) continue;
        if (thread->busy_until_us_ > event.time_us) {
            event.time_us = thread->busy_until_us_;
            events_by_time_.push(event);
            continue;
        }
        auto found = thread->tasks_.extract(event.serial);
        if (found.empty()) continue;  // it was cancelled
        now_us_ = event.time_us;
        ++events_;
        digest_ = (digest_ ^ static_cast<std::uint64_t>(event.time_us) ^ (event.thread << 48)) *
                  0x100000001b3ULL;
        found.mapped()();
        found = {};
        if (spent_us_ > 0 && threads_[event.thread] != nullptr) {
            thread->busy_until_us_ = now_us();
        }
        spent_us_ = 0;
    }
    now_us_ = std::max(now_us_, end_us);
}

}  // namespace gavel::server_simulation
