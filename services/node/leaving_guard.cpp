#include "services/node/leaving_guard.h"

#include <utility>

#include "common/http/client/forwarding.h"

namespace gavel {

Task<> remove_after_copies(std::vector<ServiceClient*> staying, JSONRequest request,
                           Responder respond, const Router::Route* removal) {
    std::vector<Task<ServiceResult>> calls;
    for (ServiceClient* const node : staying) {
        ServiceRequest copy = by_house("POST", "/attachments/copy");
        copy.timeout_ms = limits::cluster_try_timeout_ms;
        calls.push_back(node->call(std::move(copy)));
    }
    bool is_copying = false;
    for (const Task<ServiceResult>& call : calls) {
        const ServiceResult result = co_await call;
        is_copying |= result.ok() && result.response.status == 503;
    }
    if (is_copying) {
        respond(JSONResponse::unavailable(
            "another node is still copying pictures and people, try again"));
    } else {
        removal->answer(request, respond);
    }
}

}  // namespace gavel
