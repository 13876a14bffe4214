#pragma once

#include <functional>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/logging/logging.h"
#include "common/runtime/task.h"

namespace gavel {

// The response to the exception that is being handled. An HTTPError becomes its own response. Any
// other exception is logged, and becomes 500 without details.
Response response_to_exception(const Logger& logger, const JSONRequest& request);

// Makes a task of a function that takes a Responder. `start` runs at once, and may throw.
Task<Response> response_of(const std::function<void(const Responder&)>& start);

// Owns the tasks that answer requests, until they have responded. A task goes on if its client
// disconnects. Loop thread only; borrows the logger.
class RequestTasks {
  public:
    using Handler = std::function<Task<Response>(const JSONRequest&)>;

    explicit RequestTasks(const Logger& logger) : logger_(logger) {}

    // For a service whose handlers read the answers of other services: an exception of the JSON
    // library becomes 502 with this text, instead of 500. `message` must be a literal.
    void answer_unreadable_json_with(const char* message) { unreadable_ = message; }

    // Responds with the handler's result or exception, and with the headers that its steps have
    // passed to JSONRequest::set_response_header(). Keeps the handler until then.
    void answer(const JSONRequest& request, const Responder& respond, Handler handler);
    void clear() { tasks_.clear(); }

  private:
    Task<> run(JSONRequest request, Responder respond, Handler handler);
    Response response_to_failure(const JSONRequest& request) const;

    const Logger& logger_;
    const char* unreadable_ = nullptr;
    Tasks tasks_;
};

}  // namespace gavel
