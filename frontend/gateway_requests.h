#pragma once

#include <cstdint>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"

// What the frontend's requests to the gateway have in common.

namespace gavel::frontend {

// Tells the gateway who the client of this request is.
void name_client(const JSONRequest& request, Headers& headers);

// Builds a GET request to the gateway on behalf of the client of `request`.
ServiceRequest question_for(const JSONRequest& request, std::string target,
                            std::int64_t timeout_ms);

Response answer_for_failure(ServiceFailure failure);

}  // namespace gavel::frontend
