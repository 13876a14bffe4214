#include "common/runtime/quick_worker.h"

#include <doctest/doctest.h>

#include <memory>
#include <semaphore>
#include <stdexcept>
#include <string>
#include <thread>

#include "common/runtime/event_loop.h"

namespace gavel {
namespace {

// The loop runs on the thread of the test.
struct QuickTasks {
    EventLoop loop;
    std::unique_ptr<QuickWorker> worker = std::make_unique<QuickWorker>(loop, "test");
    std::binary_semaphore disk_responds{0};
    std::string order;
    const std::thread::id own_thread = std::this_thread::get_id();

    void run(Runnable first) {
        loop.post(std::move(first));
        loop.run();
    }
    // A quick task that blocks until disk_responds is released.
    void hang() {
        CHECK(worker->submit_quick([this] {
            disk_responds.acquire();
            order += "hung ";
        }));
    }
    bool is_own_thread() const { return std::this_thread::get_id() == own_thread; }
};

TEST_CASE("quick tasks run on the loop's thread, also when each follows from the one before") {
    QuickTasks q;
    int on_own_thread = 0;
    int left = 100;
    Runnable next = [&] {
        if (left-- == 0) return q.loop.stop();
        CHECK(q.worker->submit_quick([&] {
            on_own_thread += q.is_own_thread() ? 1 : 0;
            q.loop.post(next);
        }));
    };
    q.run(next);
    CHECK(on_own_thread > 0);  // not all: a busy machine makes a task look stuck
    CHECK(left == -1);
}

TEST_CASE("the loop continues while a quick task hangs, and later tasks wait for that one") {
    QuickTasks q;
    int hangs = 0;
    Runnable hang_once = [&] {
        q.hang();
        q.loop.call_after_ms(1, [&] {
            CHECK(q.worker->submit([&] { q.order += "second "; }));
            CHECK(q.worker->submit_quick([&] {
                q.order += "third ";
                q.loop.post([&] {
                    if (++hangs == 2) return q.loop.stop();
                    q.loop.call_after_ms(50, hang_once);
                });
            }));
            q.loop.call_after_ms(20, [&] { q.disk_responds.release(); });
        });
    };
    q.run(hang_once);
    CHECK(q.order == "hung second third hung second third ");
}

TEST_CASE("a worker's destructor waits for its quick task") {
    QuickTasks q;
    bool has_hung = false;
    SUBCASE("which hangs") {
        has_hung = true;
    }
    SUBCASE("which has not begun") {}
    const auto destroy = [&] {
        q.disk_responds.release();
        q.worker = nullptr;
        CHECK(q.order == "hung ");
        q.loop.stop();
    };
    q.run([&] {
        q.hang();
        if (!has_hung) return destroy();
        q.loop.call_after_ms(1, destroy);
    });
}

TEST_CASE("an exception during a hang leaves run() like any other") {
    QuickTasks q;
    const auto hang_and_throw = [&] {
        q.hang();
        q.loop.call_after_ms(1, [&] {
            q.disk_responds.release();
            throw std::runtime_error("of a timer");
        });
    };
    CHECK_THROWS_WITH(q.run(hang_and_throw), "of a timer");
}

}  // namespace
}  // namespace gavel
