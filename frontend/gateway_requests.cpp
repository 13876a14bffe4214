#include "frontend/gateway_requests.h"

#include <utility>

#include "common/http/headers.h"
#include "common/http/server/request_guard.h"

namespace gavel::frontend {

void name_client(const JSONRequest& request, Headers& headers) {
    headers.set(request.caller().is_house ? house_client_header : "X-Forwarded-For",
                request.client());
}

ServiceRequest question_for(const JSONRequest& request, std::string target,
                            std::int64_t timeout_ms) {
    ServiceRequest question{"GET", std::move(target)};
    name_client(request, question.headers);
    question.client = request.client();
    question.caller = request.caller();
    question.request_id = request.request_id();
    question.timeout_ms = timeout_ms;
    question.idempotent = true;
    return question;
}

Response answer_for_failure(ServiceFailure failure) {
    if (failure == ServiceFailure::unreachable) {
        return JSONResponse::error(502, "the gateway cannot be reached");
    }
    if (failure == ServiceFailure::lost) {
        return JSONResponse::error(
            502, "the connection to the gateway was lost; the request may have taken effect");
    }
    return response_for(failure, "gateway");
}

}  // namespace gavel::frontend
