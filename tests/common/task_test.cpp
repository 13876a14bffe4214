#include "common/runtime/task.h"

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

// Coroutines whose steps the test answers.
struct Steps {
    Task<int> ask() {
        return task_from<int>([this](const auto& done) { questions.emplace_back(done); });
    }
    Task<int> ask_positive(std::shared_ptr<int> held = nullptr) {
        const int number = co_await ask();
        if (number <= 0) throw std::range_error("not positive");
        if (before_return) before_return();
        co_return number + (held ? *held : 0);
    }
    Task<> note(Task<int> step) {
        try {
            notes.push_back(std::to_string(co_await step));
        } catch (const std::runtime_error& error) {
            notes.emplace_back(error.what());
        }
    }
    Task<int> ask_in_turn() {
        const int tens = co_await ask_positive();
        co_return 10 * tens + co_await ask_positive();
    }
    Task<int> ask_at_once() {
        std::vector<Task<int>> both;
        both.push_back(ask_positive());
        both.push_back(ask_positive());
        int sum = 0;
        for (const Task<int>& one : both) sum = 10 * sum + co_await one;
        co_return sum;
    }
    static Task<int> one() { co_return co_await ready(1); }
    static Task<int> count(int steps) {
        int sum = 0;
        while (sum < steps) sum += co_await one();
        co_return sum;
    }
    Task<> fail_after_answer() { co_await ask_positive(); }
    Task<> pause_and_note() {
        co_await pause_ms(loop, 1'000);
        notes.emplace_back("awake");
    }
    void answer(std::size_t question, int number) {
        const auto done = questions.at(question);
        done(number);
    }

    testing::ManualScheduler loop;
    testing::ManualExecutor thread;
    std::vector<std::function<void(int)>> questions;
    std::vector<std::string> notes;
    Runnable before_return;
    Tasks tasks;
};

using Notes = std::vector<std::string>;

TEST_CASE_FIXTURE(Steps, "the steps of a task run in the order in which they are written") {
    tasks.add(note(ask_in_turn()));
    CHECK(questions.size() == 1);
    answer(0, 4);
    answer(0, 5);  // only the first call of a callback counts
    CHECK(notes.empty());
    answer(1, 2);
    CHECK(notes == Notes{"42"});
    CHECK(tasks.empty());
}

TEST_CASE_FIXTURE(Steps, "tasks that start before the first is awaited run at once") {
    tasks.add(note(ask_at_once()));
    answer(1, 2);
    CHECK(notes.empty());
    answer(0, 4);
    CHECK(notes == Notes{"42"});
}

TEST_CASE_FIXTURE(Steps, "a long loop of steps that have ended needs no turn and no stack") {
    tasks.add(note(count(200'000)));
    CHECK(notes == Notes{"200000"});
    CHECK(tasks.empty());
}

TEST_CASE_FIXTURE(Steps, "an exception reaches the coroutine that waits, or else the resumer") {
    tasks.add(note(ask_in_turn()));
    answer(0, 0);
    CHECK(notes == Notes{"not positive"});

    tasks.add(fail_after_answer());
    CHECK_THROWS_AS(answer(1, 0), std::range_error);
    CHECK(tasks.empty());
}

TEST_CASE_FIXTURE(Steps, "an owner destroys its suspended tasks, and a late answer does nothing") {
    const auto held = std::make_shared<int>(0);
    tasks.add(note(ask_positive(held)));
    CHECK(held.use_count() == 2);
    tasks.clear();
    CHECK(held.use_count() == 1);
    answer(0, 1);
    CHECK(notes.empty());
}

TEST_CASE_FIXTURE(Steps, "destroying one task of an owner does not resume another one") {
    const std::shared_ptr<int> number = std::make_shared<int>(0);
    tasks.add(note(ask_positive({number.get(), [this](int*) { answer(1, 1); }})));
    tasks.add(note(ask_in_turn()));
    tasks.clear();
    CHECK(questions.size() == 2);
    CHECK(notes.empty());
}

TEST_CASE_FIXTURE(Steps, "a task that is destroyed while it runs keeps its variables until then") {
    const auto held = std::make_shared<int>(0);
    before_return = [&] {
        tasks.clear();
        CHECK(held.use_count() == 2);
    };
    tasks.add(note(ask_positive(held)));
    answer(0, 1);
    CHECK(held.use_count() == 1);
    CHECK(notes.empty());
}

TEST_CASE_FIXTURE(Steps, "a task is destroyed with a callback that was never called") {
    tasks.add(note(ask_in_turn()));
    questions.clear();
    CHECK(tasks.empty());

    tasks.add(note(ask_at_once()));
    questions.pop_back();  // of the step that is awaited second
    CHECK(!tasks.empty());
    answer(0, 1);
    CHECK(tasks.empty());
    CHECK(notes.empty());
}

TEST_CASE_FIXTURE(Steps, "a pause ends at its time, unless its task was destroyed") {
    tasks.add(pause_and_note());
    tasks.clear();
    tasks.add(pause_and_note());
    loop.advance_ms(999);
    CHECK(notes.empty());
    loop.advance_ms(1);
    CHECK(notes == Notes{"awake"});
}

TEST_CASE_FIXTURE(Steps, "work on a thread passes its result or its exception to the loop") {
    tasks.add(note(run_on(thread, loop, [] { return 7; })));
    tasks.add(note(run_on(thread, loop, []() -> int { throw std::runtime_error("no disk"); })));
    thread.run_all();
    CHECK(notes.empty());
    loop.run_ready();
    CHECK(notes == Notes{"7", "no disk"});
}

TEST_CASE_FIXTURE(Steps, "a thread with a full queue refuses work at once") {
    thread.full = true;
    tasks.add(note(run_on(thread, loop, [] { return 7; })));
    CHECK(notes == Notes{ThreadBusy().what()});
}

TEST_CASE_FIXTURE(Steps, "work on a thread goes on when its task is destroyed") {
    int runs = 0;
    tasks.add(note(run_on(thread, loop, [&runs] { return ++runs; })));
    tasks.clear();
    thread.run_all();
    loop.run_ready();
    CHECK(runs == 1);
    CHECK(notes.empty());
}

}  // namespace
}  // namespace gavel
