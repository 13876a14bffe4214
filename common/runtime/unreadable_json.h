#pragma once

#include <functional>

#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

// No response of another process may end this one, but the JSON library throws wherever a member is
// missing or has another type. Code that reads a response should treat that as a failed call
// (common/http/client/json_response.h). If it does not, the exception is stopped where the work
// began: at the callback of the call, or at the Tasks that owns the coroutine.
//
// The event loop itself stops no exception. So a failure while the log is applied still ends the
// process, as does every other kind of exception.

namespace gavel {

// Logs the exception that is being handled if it is one of the JSON library. Rethrows any other.
// `work` is the subject of the log line.
void stop_unreadable_json(const char* work);

// Runs a background loop, and starts it again after a pause if it ends with an exception of the
// JSON library. Borrows the scheduler.
Task<> keep_running(Scheduler* loop, std::function<Task<>()> start);

}  // namespace gavel
