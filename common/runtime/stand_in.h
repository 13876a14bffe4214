#pragma once

#include <condition_variable>
#include <cstdint>
#include <exception>
#include <mutex>
#include <thread>

#include "common/runtime/scheduler.h"

namespace gavel {

// A thread that runs an event loop while the loop's own thread is stuck in a blocking call.
//
// A call that returns in time costs no thread switch, because the stand-in only checks every few
// milliseconds whether the same call is still running. The two threads never run the loop at the
// same time, and a mutex orders their turns, so the code on the loop needs no locks.
class StandIn {
  public:
    // The stand-in takes over after one to two times this long.
    static constexpr std::int64_t patience_ms = 10;

    // `take_turn` runs one turn of the loop. `interrupt` makes a turn end soon; it is called by the
    // other thread.
    StandIn(Runnable take_turn, Runnable interrupt);
    ~StandIn();
    StandIn(const StandIn&) = delete;
    StandIn& operator=(const StandIn&) = delete;

    // Runs `call`, and returns when the caller has the loop again. Throws what a turn of the
    // stand-in has thrown. REQUIRES: the caller is the loop's thread, between two turns; `call`
    // does not throw, and uses the loop only as other threads may
    void cover(const Runnable& call);

  private:
    enum class Phase : std::uint8_t {
        no_call,
        in_call,
        taken_over,  // the call continues, and the stand-in runs the loop
        recalled,    // the call has returned, and the stand-in finishes its turn
    };

    void watch();
    void take_over(std::unique_lock<std::mutex>& lock);

    const Runnable take_turn_;
    const Runnable interrupt_;
    std::mutex mutex_;  // protects the next five members
    Phase phase_ = Phase::no_call;
    std::uint64_t calls_ = 0;
    bool is_asleep_ = false;  // without calls, the stand-in does not check
    bool stopping_ = false;
    std::exception_ptr error_;
    std::condition_variable changed_;
    std::thread thread_;  // last, because it uses the members above
};

}  // namespace gavel
