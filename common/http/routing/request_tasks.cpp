#include "common/http/routing/request_tasks.h"

#include <nlohmann/json.hpp>

namespace gavel {

Response response_to_exception(const Logger& logger, const JSONRequest& request) {
    std::string reason = "no std::exception";
    try {
        throw;
    } catch (const HTTPError& error) {
        return JSONResponse::error(error);
    } catch (const std::exception& failure) {
        reason = failure.what();
    } catch (...) {
        // The reason stays unknown.
    }
    logger.error("request {} {} {} failed: {}", request.request_id(), request.method(),
                 request.path(), reason);
    return JSONResponse::error(500, "internal error");
}

Task<Response> response_of(const std::function<void(const Responder&)>& start) {
    return task_from<Response>([&](const auto& done) {
        const Responder respond(done);
        try {
            start(respond);
        } catch (...) {
            respond(Response());  // nobody awaits it, but an unused Responder is logged as a defect
            throw;
        }
    });
}

void RequestTasks::answer(const JSONRequest& request, const Responder& respond, Handler handler) {
    tasks_.add(run(request, respond, std::move(handler)));
}

Task<> RequestTasks::run(JSONRequest request, Responder respond, Handler handler) {
    const std::shared_ptr<const Headers> headers = request.collect_response_headers();
    Response response;
    try {
        response = co_await handler(request);
    } catch (...) {
        response = response_to_failure(request);
    }
    for (const auto& [name, value] : *headers) response.headers.set(name, value);
    respond(std::move(response));
}

Response RequestTasks::response_to_failure(const JSONRequest& request) const {
    try {
        throw;
    } catch (const nlohmann::json::exception&) {
        if (unreadable_ != nullptr) {
            // Not the exception's text, which can quote personal data.
            logger_.warn("request {} {} {} failed: {}", request.request_id(), request.method(),
                         request.path(), unreadable_);
            return JSONResponse::error(502, unreadable_);
        }
    } catch (...) {
        // It is handled below.
    }
    return response_to_exception(logger_, request);
}

}  // namespace gavel
