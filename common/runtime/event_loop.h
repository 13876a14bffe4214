#pragma once

#include <sys/epoll.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "common/runtime/file_descriptor.h"
#include "common/runtime/scheduler.h"

namespace gavel {

class StandIn;

// Receives the events of a watched file descriptor, as bits of epoll.
class IOHandler {
  public:
    virtual ~IOHandler() = default;
    virtual void on_io(std::uint32_t events) = 0;
};

// An epoll loop that runs sockets, timers and posted tasks on the thread that calls run(). Other
// threads may call only post(), stop() and now_us(). While that thread is stuck in a call of
// run_between_turns(), a second one is the loop's thread in its place.
class EventLoop : public Scheduler {
  public:
    EventLoop();
    ~EventLoop() override;
    EventLoop(const EventLoop&) = delete;
    EventLoop& operator=(const EventLoop&) = delete;

    // Runs until stop(). Tasks posted before the stop are still run.
    void run();
    void stop();

    std::int64_t now_us() const override;
    void post(Runnable task) override;
    TimerId call_at(std::int64_t due_us, Runnable task) override;
    void cancel(TimerId timer) override;

    // Runs a blocking call on this thread after the present turn, which saves two thread switches.
    // If it takes more than a few milliseconds, the loop continues on a StandIn. So `call` must be
    // written as for another thread. Returns false, and drops it, if the loop is not running or
    // already has such a call.
    [[nodiscard]] bool run_between_turns(Runnable call);

    // Watches the descriptor, or changes its events. Borrows the descriptor and the handler until
    // unwatch(). Level-triggered. During a call, a handler may unwatch and destroy itself or any
    // other handler.
    void watch(int descriptor, std::uint32_t events, IOHandler& handler);
    void unwatch(int descriptor);

  private:
    struct Watch {
        IOHandler* handler = nullptr;
        std::uint32_t generation = 0;  // differs when the kernel reuses a descriptor's number
    };

    bool runs_here() const { return thread_.load() == std::this_thread::get_id(); }
    void take_turn();
    void run_blocking_call();
    bool has_posted();
    void run_posted();
    void run_timers();
    int wait_ms();

    FileDescriptor epoll_;
    FileDescriptor wake_;
    std::vector<Watch> watches_;  // by descriptor
    Timers timers_;
    std::atomic<bool> stopping_ = false;
    std::atomic<std::thread::id> thread_;  // set during run()
    Runnable blocking_call_;               // until it has returned
    std::unique_ptr<StandIn> stand_in_;    // starts with the first such call

    std::mutex mutex_;  // protects the next two members
    std::vector<Runnable> posted_;
    bool wake_pending_ = false;
};

// Watches one descriptor for a handler, and calls the kernel only when the events change. Loop
// thread only. Borrows the loop, the handler and the descriptor, which must stay open until stop()
// or the destructor.
class IOWatch {
  public:
    IOWatch(EventLoop& loop, IOHandler& handler) : loop_(loop), handler_(handler) {}
    ~IOWatch() { stop(); }
    IOWatch(const IOWatch&) = delete;
    IOWatch& operator=(const IOWatch&) = delete;

    // Sets the events to receive. Errors are always received.
    void want(int descriptor, std::uint32_t events) {
        if (events == 0) events = EPOLLERR;  // keeps the descriptor registered
        if (events == events_) return;
        loop_.watch(descriptor, events, handler_);
        descriptor_ = descriptor;
        events_ = events;
    }

    void stop() {
        if (events_ != 0) loop_.unwatch(descriptor_);
        events_ = 0;
    }

  private:
    EventLoop& loop_;
    IOHandler& handler_;
    int descriptor_ = -1;
    std::uint32_t events_ = 0;  // 0: not watched
};

}  // namespace gavel
