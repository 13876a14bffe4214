#pragma once

#include <cstdint>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel::gateway {

// Answers GetHistory of the Go dialect. The response has two halves. The first lists the newest
// events. The second lists them again, each followed by the update text that the Go platform sent
// to subscribers.
//
// A long history is read twice, a page at a time, and a page is requested when the client has taken
// the one before. So it needs the memory of one page, and never blocks the loop for long. The
// answer includes the log up to `min_index`. Loop thread only; borrows scheduler and client.
Task<Response> answer_go_history(Scheduler& scheduler, ServiceClient& history,
                                 const JSONRequest& request, std::uint64_t min_index);

}  // namespace gavel::gateway
