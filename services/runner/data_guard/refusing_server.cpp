#include "services/runner/data_guard/refusing_server.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/limits.h"
#include "services/gateway/health/verdict.h"
#include "services/runner/machine.h"

namespace gavel {
namespace {

using nlohmann::json;

Response refusal() {
    return JSONResponse::error(
        {503, gateway::data_replaced_code},
        "the data files of this server were deleted, moved or replaced while it was running, so it "
        "has stopped its services; its log says what to do");
}

}  // namespace

RefusingServer::RefusingServer(const Settings& settings, ClusterTLS& tls,
                               const std::vector<ServingHost::Port>& ports, std::string path)
    : JSONRequestHandler("gavel"), path_(std::move(path)), guard_(settings.guard), host_(tls) {
    add_health_routes(refusal);
    route("GET", "/api/health", internal(AnsweredBy::receiver), &RefusingServer::read_health);
    route("GET", "/api/cluster", internal(AnsweredBy::receiver), &RefusingServer::read_verdict);
    for (const ServingHost::Port& port : ports) {
        Middleware& middleware = middlewares_.emplace_back(
            Middleware::Parts{.service = port.service,
                              .unix_us = [this] { return host_.wall_clock_us(); },
                              .guard = guard_,
                              .secrets = settings.secrets,
                              .path_prefix = settings.path_prefix,
                              .serves_frontends = port.serves_processes,
                              // The other processes of a cluster call many times a second.
                              .is_starting = [] { return true; }});
        listeners_.push_back(
            host_.listen({port.address, port.number, limits::max_connections, &middleware}, *this));
    }
}

void RefusingServer::run() {
    const Signals signals(host_.event_loop(), [this] { host_.event_loop().stop(); });
    host_.event_loop().run();
}

Response RefusingServer::read_health(const JSONRequest&) {
    return JSONResponse(503, json{{"state", "down"}});
}

// Each refusal shows the code, so only the path is private. Without the log, only the cluster's
// secret can be checked.
Response RefusingServer::read_verdict(const JSONRequest& request) {
    json health{{"state", "down"}};
    health["problems"].push_back(json{{"code", gateway::data_replaced_code},
                                      {"subject", request.caller().is_house ? path_ : ""}});
    return JSONResponse(
        200, json{{"health", health}, {"nodes", json::array()}, {"events", json::array()}});
}

void RefusingServer::handle_without_route(const JSONRequest&, const Responder& respond) const {
    respond(refusal());
}

}  // namespace gavel
