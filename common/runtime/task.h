#pragma once

#include <coroutine>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <type_traits>
#include <utility>
#include <variant>

#include "common/runtime/scheduler.h"

// Asynchronous steps that read in the order in which they run. docs/contributors/development.md has
// an example, and the rules for coroutines. Everything here is for the loop's thread only.

namespace gavel {

class Executor;

// What a Task shares with the coroutine or the callback that ends it. Only this file uses it.
class TaskState : public std::enable_shared_from_this<TaskState> {
  public:
    // The result is there, or the coroutine has thrown.
    bool has_ended = false;
    // The result will never come, because a callback was destroyed without a call.
    bool is_abandoned = false;
    std::exception_ptr error;
    std::coroutine_handle<> frame;  // null for a callback
    Runnable on_drop;               // cancels the work of a callback
    Runnable on_end;                // of the Tasks that owns it

    // The coroutine suspends until `step` has ended.
    void wait_for(TaskState& step);
    // Passes the end or the abandonment on: to the coroutines that wait, and then to their owner.
    void notify();
    // Neither this coroutine nor those that it waits for are resumed any more.
    void cut_off() noexcept;
    // The Task is destroyed.
    void drop() noexcept;
    void rethrow_error() const;

  private:
    void resume();
    void destroy_frame() noexcept;

    TaskState* waiter_ = nullptr;  // waiter_->awaited_ is this
    TaskState* awaited_ = nullptr;
    bool is_running_ = false;
    bool is_dropped_ = false;
};

template <class T>
struct TaskResult : TaskState {
    std::optional<std::conditional_t<std::is_void_v<T>, std::monostate, T>> value;
};

// The part of a Task that does not depend on its result, so that it is compiled once.
class TaskHandle {
  public:
    TaskHandle(TaskHandle&& other) noexcept;
    TaskHandle& operator=(TaskHandle&& other) noexcept;
    ~TaskHandle();

    bool has_ended() const { return state_->has_ended; }

  protected:
    explicit TaskHandle(std::shared_ptr<TaskState> state);

    std::shared_ptr<TaskState> state_;

    friend class Tasks;
};

struct TaskPromise {
    explicit TaskPromise(std::shared_ptr<TaskState> made);
    TaskPromise(const TaskPromise&) = delete;
    TaskPromise& operator=(const TaskPromise&) = delete;
    ~TaskPromise();

    std::suspend_never initial_suspend() noexcept { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void unhandled_exception() const noexcept;

    std::shared_ptr<TaskState> state;
};

template <class T>
struct ReturningPromise : TaskPromise {
    using TaskPromise::TaskPromise;
    void return_value(T value) {
        static_cast<TaskResult<T>&>(*state).value.emplace(std::move(value));
        state->has_ended = true;
    }
};

template <>
struct ReturningPromise<void> : TaskPromise {
    using TaskPromise::TaskPromise;
    void return_void() const { state->has_ended = true; }
};

// Work that has begun, and its result: a value or an exception. `co_await` gives that result, once.
//
// - A coroutine runs from its call until it must wait. So several tasks run at once if they are all
//   started before the first one is awaited.
// - A step that has ended already is passed without a turn of the loop, and without using stack.
// - Destroying a Task destroys its suspended coroutine with the tasks that it holds, and a late
//   answer does nothing. A coroutine that is running goes on until it must wait.
// - A Task is either awaited by the one coroutine that holds it, or added to a Tasks.
template <class T = void>
class [[nodiscard]] Task : public TaskHandle {
  public:
    explicit Task(std::shared_ptr<TaskResult<T>> state) : TaskHandle(std::move(state)) {}

    struct promise_type : ReturningPromise<T> {
        promise_type() : ReturningPromise<T>(std::make_shared<TaskResult<T>>()) {}
        Task get_return_object() {
            this->state->frame = std::coroutine_handle<promise_type>::from_promise(*this);
            return Task(std::static_pointer_cast<TaskResult<T>>(this->state));
        }
    };

    struct Awaiter {
        bool await_ready() const noexcept { return step->has_ended; }
        template <class Promise>
        void await_suspend(std::coroutine_handle<Promise> waiter) const {
            waiter.promise().state->wait_for(*step);
        }
        T await_resume() const {
            step->rethrow_error();
            if constexpr (!std::is_void_v<T>) return std::move(*step->value);
        }

        TaskResult<T>* step;
    };
    Awaiter operator co_await() const { return {static_cast<TaskResult<T>*>(state_.get())}; }
};

// The copies of a Completion share this. Its destructor abandons a task that was not ended.
class PendingTask {
  public:
    explicit PendingTask(std::shared_ptr<TaskState> state);
    PendingTask(const PendingTask&) = delete;
    PendingTask& operator=(const PendingTask&) = delete;
    ~PendingTask();

    // Null after end().
    TaskState* state() const { return state_.get(); }
    void end();

  private:
    std::shared_ptr<TaskState> state_;
};

// The callback that ends a task_from(). Only its first call counts. If all copies are destroyed
// without a call, the coroutines that wait for it are destroyed, as a chain of callbacks would be.
template <class T = void>
class Completion {
  public:
    explicit Completion(std::shared_ptr<TaskResult<T>> state)
        : pending_(std::make_shared<PendingTask>(std::move(state))) {}

    // The arguments are those of T's constructor.
    template <class... Arguments>
    void operator()(Arguments&&... arguments) const {
        auto* const result = static_cast<TaskResult<T>*>(pending_->state());
        if (result == nullptr) return;
        result->value.emplace(std::forward<Arguments>(arguments)...);
        pending_->end();
    }

  private:
    std::shared_ptr<PendingTask> pending_;
};

// Makes a task of a function that takes a callback. `start` runs at once.
//
//     return task_from<ServiceResult>([&](auto done) { client.send(std::move(request), done); });
template <class T = void, class Start>
Task<T> task_from(const Start& start) {
    const auto state = std::make_shared<TaskResult<T>>();
    Task<T> task(state);
    start(Completion<T>(state));
    return task;
}

// A task that has ended, for a function that has nothing to wait for this time.
template <class T>
Task<T> ready(T value) {
    return task_from<T>([&](const Completion<T>& done) { done(std::move(value)); });
}

// Owns tasks that nobody awaits, until they end. Its destructor destroys the suspended ones, so it
// is the last member of its owner. An exception of a task is thrown at the code that has resumed
// it, like that of a callback, unless it is one of the JSON library (unreadable_json.h).
class Tasks {
  public:
    Tasks();
    Tasks(const Tasks&) = delete;
    Tasks& operator=(const Tasks&) = delete;
    ~Tasks();

    void add(Task<> task);
    bool empty() const { return tasks_.empty(); }
    // Destroys the tasks, in the order in which they were added.
    void clear();

  private:
    void remove(std::uint64_t number);

    std::map<std::uint64_t, Task<>> tasks_;
    std::uint64_t last_number_ = 0;
};

// Ends after this time. Borrows the loop.
Task<> pause_ms(Scheduler& loop, std::int64_t delay_ms);
// Ends after everything that was posted before it.
Task<> next_turn(Scheduler& loop);

// Thrown by the task of run_on() if the thread's queue is full. The work has not run.
struct ThreadBusy : std::runtime_error {
    ThreadBusy() : std::runtime_error("too many tasks wait for the thread") {}
};

// For run_on(): runs `work` on the thread, and then ends the task on the loop.
void run_and_end(Executor& thread, Scheduler& loop, std::shared_ptr<TaskState> state,
                 Runnable work);

// Runs `work` on the thread. The task has its result or its exception. The work goes on if the task
// is destroyed, so it owns its data, and refers to no variable of a coroutine.
template <class Work, class T = std::invoke_result_t<Work&>>
Task<T> run_on(Executor& thread, Scheduler& loop, Work work) {
    const auto state = std::make_shared<TaskResult<T>>();
    Task<T> task(state);
    if constexpr (std::is_void_v<T>) {
        run_and_end(thread, loop, state, std::move(work));
    } else {
        run_and_end(thread, loop, state, [&value = state->value, work = std::move(work)]() mutable {
            value.emplace(work());
        });
    }
    return task;
}

}  // namespace gavel
