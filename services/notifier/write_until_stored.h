#pragma once

#include <cstdint>
#include <functional>
#include <type_traits>
#include <utility>

#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/store_tasks.h"

namespace gavel::notifier {

inline constexpr std::int64_t write_again_ms = 1'000;

// Runs `write(store)` on the disk's thread until it succeeds. The task has its result. Senders
// store the result of an attempt this way: until then the file says that the message is due, so a
// sender that went on would repeat it for as long as the disk is full.
// REQUIRES: the loop and the disk outlive the task
template <class Value, class Store>
Task<Value> write_until_stored(Scheduler* loop, StoreThread<Store>* disk,
                               std::type_identity_t<std::function<Value(Store&)>> write) {
    for (;;) {
        const auto writing = run_on(*disk, write);
        auto written = co_await writing;
        if (written.ok()) co_return std::move(written.value);
        co_await pause_ms(*loop, write_again_ms);
    }
}

}  // namespace gavel::notifier
