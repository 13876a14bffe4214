#include "common/http/json_request_handler.h"

namespace gavel {

JSONRequestHandler::JSONRequestHandler(std::string service)
    : service_(std::move(service)),
      router_(service_),
      without_route_(fallback(AnsweredBy::receiver,
                              std::bind_front(&JSONRequestHandler::handle_without_route, this))),
      request_tasks_(request_logger()) {}

void JSONRequestHandler::handle(JSONRequest&& request, Responder respond) const {
    const Router::Route* const selected = router_.select(request);
    (selected != nullptr ? *selected : without_route_).answer(request, respond);
}

void JSONRequestHandler::route_task(std::string_view method, std::string_view pattern,
                                    const RoutePolicy& policy, RequestTasks::Handler handler) {
    router_.add(method, pattern, policy,
                [this, handler = std::move(handler)](const auto& request, const auto& respond) {
                    request_tasks_.answer(request, respond, handler);
                });
}

Router::Route JSONRequestHandler::fallback(AnsweredBy node, Router::Action action) const {
    return {"", "", internal(node), std::move(action), service_logger(service_)};
}

void JSONRequestHandler::add_health_routes(std::function<Response()> readiness) {
    constexpr RoutePolicy policy = internal(AnsweredBy::receiver);
    router_.add("GET", "/livez", policy, [](const JSONRequest&, const Responder& respond) {
        respond(JSONResponse::rendered(200, R"({"status":"ok"})"));
    });
    router_.add("GET", "/readyz", policy,
                [readiness = std::move(readiness)](const JSONRequest&, const Responder& respond) {
                    respond(readiness());
                });
}

Response JSONRequestHandler::ready_unless(std::string_view reason) {
    if (!reason.empty()) return JSONResponse::unavailable(reason);
    return JSONResponse::rendered(200, R"({"status":"ready"})");
}

void JSONRequestHandler::handle_without_route(const JSONRequest& request,
                                              const Responder& respond) const {
    if (!router_.answer_other_method(request, respond)) handle_unmatched(request, respond);
}

void JSONRequestHandler::handle_unmatched(const JSONRequest&, const Responder&) const {
    throw HTTPError(404, "not found");
}

}  // namespace gavel
