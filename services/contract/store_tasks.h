#pragma once

#include <optional>
#include <type_traits>
#include <utility>

#include "common/runtime/task.h"
#include "services/contract/stored_view.h"

namespace gavel {

// The result of work on the thread of a store.
template <class Value>
struct StoreResult {
    bool was_queued = false;  // false: the thread's queue was full, and the work has not run
    std::optional<StorageError> error = {};
    Value value = {};  // stays like this unless ok()

    bool ok() const { return was_queued && !error; }
};

// StoreThread::run() as a task. The work goes on if the task is destroyed, so it owns its data.
template <class Store, class Work, class Value = std::invoke_result_t<Work&, Store&>>
Task<StoreResult<Value>> run_on(StoreThread<Store>& store, Work work) {
    return task_from<StoreResult<Value>>([&](const Completion<StoreResult<Value>>& done) {
        auto finish = [end = done](const std::optional<StorageError>& error, Value value) {
            end(StoreResult<Value>{true, error, std::move(value)});
        };
        if (!store.run(std::move(work), std::move(finish))) done(StoreResult<Value>());
    });
}

}  // namespace gavel
