#include "common/runtime/event_loop.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <time.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

#include "common/runtime/stand_in.h"

namespace gavel {
namespace {

// A write of the log begins at the end of a turn. With short turns it runs while the loop reads
// further requests.
constexpr int max_events_per_turn = 32;
constexpr std::uint64_t wake_tag = ~0ULL;
// The timeout of epoll does not count the time while the machine is suspended. So timers fire at
// most this late after a suspension.
constexpr std::int64_t max_wait_ms = 1'000;

[[noreturn]] void throw_errno(const char* what) {
    throw std::system_error(errno, std::generic_category(), what);
}

}  // namespace

EventLoop::EventLoop()
    : epoll_(::epoll_create1(EPOLL_CLOEXEC)), wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    if (!epoll_.valid()) throw_errno("epoll_create1");
    if (!wake_.valid()) throw_errno("eventfd");
    epoll_event event{};
    // Edge-triggered: each write wakes the loop once, so it never has to read the 64-bit counter.
    event.events = EPOLLIN | EPOLLET;
    event.data.u64 = wake_tag;
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, wake_.get(), &event) != 0) {
        throw_errno("epoll_ctl");
    }
}

// Destroying a task may post tasks and set or cancel timers: a Responder answers 500 in its
// destructor. So the remaining tasks are destroyed while all members of the loop still exist.
EventLoop::~EventLoop() {
    for (;;) {
        std::vector<Runnable> tasks;
        {
            const std::lock_guard lock(mutex_);
            tasks.swap(posted_);
        }
        if (tasks.empty() && timers_.empty()) return;
        const Timers timers = std::exchange(timers_, {});
    }
}

std::int64_t EventLoop::now_us() const {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);  // counts suspension
    return static_cast<std::int64_t>(time.tv_sec) * 1'000'000 + time.tv_nsec / 1000;
}

void EventLoop::post(Runnable task) {
    bool wake = false;
    {
        const std::lock_guard lock(mutex_);
        posted_.push_back(std::move(task));
        // The loop's own thread checks for tasks before it waits.
        wake = !std::exchange(wake_pending_, true) && !runs_here();
    }
    if (wake) {
        const std::uint64_t one = 1;
        [[maybe_unused]] const auto written = ::write(wake_.get(), &one, sizeof one);
    }
}

TimerId EventLoop::call_at(std::int64_t due_us, Runnable task) {
    return timers_.add(due_us, std::move(task));
}

void EventLoop::cancel(TimerId timer) {
    timers_.remove(timer);
}

void EventLoop::watch(int descriptor, std::uint32_t events, IOHandler& handler) {
    const auto slot = static_cast<std::size_t>(descriptor);
    if (slot >= watches_.size()) watches_.resize(std::max(slot + 1, watches_.size() * 2));
    auto& watch = watches_[slot];
    epoll_event event{};
    event.events = events;
    event.data.u64 = std::uint64_t{watch.generation} << 32 | slot;
    const int operation = watch.handler == nullptr ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
    if (::epoll_ctl(epoll_.get(), operation, descriptor, &event) != 0) throw_errno("epoll_ctl");
    watch.handler = &handler;
}

void EventLoop::unwatch(int descriptor) {
    auto& watch = watches_[static_cast<std::size_t>(descriptor)];
    watch.handler = nullptr;
    ++watch.generation;
    epoll_event ignored{};
    ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, descriptor, &ignored);
}

void EventLoop::stop() {
    stopping_ = true;
    post([] {});
}

void EventLoop::run() {
    thread_ = std::this_thread::get_id();
    while (!stopping_) {
        take_turn();
        if (blocking_call_) run_blocking_call();
        // The next call has to follow a turn, which must not wait for an event.
        if (blocking_call_) post([] {});
    }
    run_posted();
    thread_ = std::thread::id();
    if (blocking_call_) std::exchange(blocking_call_, nullptr)();
}

void EventLoop::take_turn() {
    std::array<epoll_event, max_events_per_turn> events;
    const int ready = ::epoll_wait(epoll_.get(), events.data(), max_events_per_turn, wait_ms());
    if (ready < 0 && errno != EINTR) throw_errno("epoll_wait");
    // Timers run before the requests that arrived after their time, so an auction ends before a
    // late bid is handled.
    run_timers();
    for (int i = 0; i < ready; ++i) {
        const auto& event = events[static_cast<std::size_t>(i)];
        if (event.data.u64 == wake_tag) continue;
        const auto slot = static_cast<std::size_t>(event.data.u64 & 0xffffffffU);
        const auto generation = static_cast<std::uint32_t>(event.data.u64 >> 32);
        const Watch watch = watches_[slot];
        if (watch.handler != nullptr && watch.generation == generation) {
            watch.handler->on_io(event.events);
        }
    }
    run_posted();
}

bool EventLoop::run_between_turns(Runnable call) {
    if (blocking_call_ || !runs_here()) return false;
    blocking_call_ = std::move(call);
    return true;
}

// The call's result is a posted task, which runs at once: a response may wait for it.
void EventLoop::run_blocking_call() {
    if (stand_in_ == nullptr) {
        stand_in_ = std::make_unique<StandIn>(
            [this] {
                thread_ = std::this_thread::get_id();
                take_turn();
            },
            [this] { post([] {}); });
    }
    stand_in_->cover(blocking_call_);
    thread_ = std::this_thread::get_id();
    blocking_call_ = nullptr;
    run_timers();
    run_posted();
}

void EventLoop::run_posted() {
    std::vector<Runnable> tasks;
    {
        const std::lock_guard lock(mutex_);
        if (!wake_pending_) return;
        wake_pending_ = false;
        tasks.swap(posted_);
    }
    for (auto& task : tasks) task();
}

void EventLoop::run_timers() {
    const std::int64_t now = now_us();
    while (Runnable task = timers_.take_due(now)) task();
}

bool EventLoop::has_posted() {
    const std::lock_guard lock(mutex_);
    return wake_pending_;
}

int EventLoop::wait_ms() {
    if (has_posted()) return 0;
    const auto due_us = timers_.next_due_us();
    if (!due_us) return -1;
    const std::int64_t left_us = std::max<std::int64_t>(0, *due_us - now_us());
    return static_cast<int>(std::min<std::int64_t>((left_us + 999) / 1000, max_wait_ms));
}

}  // namespace gavel
