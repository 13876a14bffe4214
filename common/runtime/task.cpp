#include "common/runtime/task.h"

#include "common/runtime/unreadable_json.h"
#include "common/runtime/worker.h"

namespace gavel {
namespace {

void report_error_of(const TaskState& ended) {
    try {
        ended.rethrow_error();
    } catch (...) {
        stop_unreadable_json("a background task");
    }
}

}  // namespace

void TaskState::wait_for(TaskState& step) {
    if (step.is_abandoned) {
        is_abandoned = true;
        return;
    }
    awaited_ = &step;
    step.waiter_ = this;
}

// A coroutine only ever returns to this loop, so no chain of tasks makes the stack grow.
void TaskState::notify() {
    std::shared_ptr<TaskState> step = shared_from_this();
    while (!step->is_dropped_ && (step->has_ended || step->is_abandoned)) {
        if (step->waiter_ == nullptr) {
            if (const Runnable tell_owner = std::exchange(step->on_end, nullptr)) tell_owner();
            return;
        }
        std::shared_ptr<TaskState> waiter =
            std::exchange(step->waiter_, nullptr)->shared_from_this();
        waiter->awaited_ = nullptr;
        if (step->has_ended) {
            waiter->resume();
        } else {
            waiter->is_abandoned = true;
        }
        step = std::move(waiter);
    }
}

void TaskState::resume() {
    is_running_ = true;
    frame.resume();
    is_running_ = false;
    if (is_dropped_) destroy_frame();
}

void TaskState::cut_off() noexcept {
    for (TaskState* step = this; step != nullptr; step = step->awaited_) step->is_dropped_ = true;
}

void TaskState::drop() noexcept {
    cut_off();
    if (waiter_ != nullptr) std::exchange(waiter_, nullptr)->awaited_ = nullptr;
    if (const Runnable cancel = std::exchange(on_drop, nullptr); cancel && !has_ended) cancel();
    if (!is_running_) destroy_frame();
}

void TaskState::destroy_frame() noexcept {
    if (awaited_ != nullptr) std::exchange(awaited_, nullptr)->waiter_ = nullptr;
    if (frame) std::exchange(frame, nullptr).destroy();
}

void TaskState::rethrow_error() const {
    if (error) std::rethrow_exception(error);
}

TaskHandle::TaskHandle(std::shared_ptr<TaskState> state) : state_(std::move(state)) {}

TaskHandle::TaskHandle(TaskHandle&& other) noexcept = default;

TaskHandle& TaskHandle::operator=(TaskHandle&& other) noexcept {
    const TaskHandle replaced(std::exchange(state_, std::move(other.state_)));
    return *this;
}

TaskHandle::~TaskHandle() {
    if (state_) state_->drop();
}

TaskPromise::TaskPromise(std::shared_ptr<TaskState> made) : state(std::move(made)) {}

TaskPromise::~TaskPromise() = default;

void TaskPromise::unhandled_exception() const noexcept {
    state->error = std::current_exception();
    state->has_ended = true;
}

PendingTask::PendingTask(std::shared_ptr<TaskState> state) : state_(std::move(state)) {}

PendingTask::~PendingTask() {
    if (!state_) return;
    state_->is_abandoned = true;
    state_->on_drop = nullptr;
    state_->notify();
}

void PendingTask::end() {
    const std::shared_ptr<TaskState> state = std::move(state_);
    state->has_ended = true;
    state->notify();
}

Tasks::Tasks() = default;

Tasks::~Tasks() {
    clear();
}

void Tasks::add(Task<> task) {
    TaskState& state = *task.state_;
    if (state.has_ended || state.is_abandoned) return report_error_of(state);
    const std::uint64_t number = ++last_number_;
    state.on_end = [this, number] { remove(number); };
    tasks_.emplace(number, std::move(task));
}

// Destroying one task can send a response, which must not resume another one.
void Tasks::clear() {
    auto tasks = std::exchange(tasks_, {});
    for (const auto& [number, task] : tasks) task.state_->cut_off();
    while (!tasks.empty()) tasks.erase(tasks.begin());
}

void Tasks::remove(std::uint64_t number) {
    const auto removed = tasks_.extract(number);
    report_error_of(*removed.mapped().state_);
}

Task<> pause_ms(Scheduler& loop, std::int64_t delay_ms) {
    const auto state = std::make_shared<TaskResult<void>>();
    const TimerId timer = loop.call_after_ms(delay_ms, Completion<>(state));
    state->on_drop = [&loop, timer] { loop.cancel(timer); };
    return Task<>(state);
}

Task<> next_turn(Scheduler& loop) {
    return task_from([&](const Completion<>& done) { loop.post(done); });
}

void run_and_end(Executor& thread, Scheduler& loop, std::shared_ptr<TaskState> state,
                 Runnable work) {
    // The thread only stores the result, and passes its PendingTask on to the loop.
    auto run = [&loop, pending = std::make_shared<PendingTask>(state),
                work = std::move(work)]() mutable {
        try {
            work();
        } catch (...) {
            pending->state()->error = std::current_exception();
        }
        loop.post([done = std::move(pending)] { done->end(); });
    };
    if (thread.submit(std::move(run))) return;
    state->is_abandoned = false;
    state->error = std::make_exception_ptr(ThreadBusy());
    state->has_ended = true;
}

}  // namespace gavel
