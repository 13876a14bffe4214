#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/contract/api/request_check.h"

// How the steps of a task use the answers of other services, and of each other.

namespace gavel::gateway {

// The text of the 502 for an answer that is not the expected JSON.
inline constexpr const char* unreadable_message = "a service gave an answer that cannot be read";
// Logs a warning, and returns that 502.
Response unreadable_answer();

// Like object_of(), but first copies the account headers of the service's answer to the response of
// `request`, where the port and the audit log read them.
nlohmann::json object_for(const JSONRequest& request, Response answer);

// Copies the headers for the ports from a service's answer: account_header and unlimited_header.
void name_account(const Headers& answer, Headers& headers);

// The response of `work`, or the one that the client would get for its HTTPError or for an
// unreadable answer. This is for a step that goes on after a refusal.
Task<Response> or_refusal(Task<Response> work);

// The response with `Cache-Control: no-store`.
Response not_to_be_stored(Response response);

// or_refusal(), with a warning about these names of the request.
Task<Response> with_warnings(std::vector<api::Ignored> ignored, Task<Response> work);

}  // namespace gavel::gateway
