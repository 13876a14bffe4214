#pragma once

#include <cstdint>

#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "services/contract/stored_view.h"

namespace gavel::notifier {

inline constexpr std::int64_t write_again_ms = 1'000;

// Runs `write(store)` on the disk's thread until it succeeds, and then `then(result)` on the loop.
// Senders store the result of an attempt this way: until then the file says that the message is
// due, so a sender that went on would repeat it for as long as the disk is full.
// REQUIRES: the loop and the disk outlive `lifetime`
template <class Store, class Write, class Then>
void write_until_stored(Scheduler& loop, StoreThread<Store>& disk, const Lifetime& lifetime,
                        const Write& write, const Then& then) {
    const auto again = [&loop, &disk, &lifetime, write, then] {
        loop.call_after_ms(write_again_ms, lifetime.guard([&loop, &disk, &lifetime, write, then] {
            write_until_stored(loop, disk, lifetime, write, then);
        }));
    };
    const auto finish = [again, then](const auto& error, const auto& result) {
        if (error) {
            again();
        } else {
            then(result);
        }
    };
    if (!disk.run(write, lifetime.guard(finish))) again();
}

}  // namespace gavel::notifier
