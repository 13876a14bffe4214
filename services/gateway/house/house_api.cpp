#include "services/gateway/house/house_api.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <ranges>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/http/client/forwarding.h"
#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "common/http/static_files.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/credentials.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::api {
const EmbeddedFiles& embedded_files();  // openapi.json
}  // namespace gavel::api

namespace gavel::gateway {

const EmbeddedFiles& embedded_files();  // the page that shows it: docs/

namespace {

Response house_answer(const Headers& known, const std::string& body) {
    return with_content_tag(known, JSONResponse::rendered(200, body));
}

Response see_other(const char* location) {
    Response response;
    response.status = 303;
    response.headers.set("Location", location);
    return response;
}

// The page may load only its own files, and connect only to this server. The API viewer creates its
// markup through lit's Trusted Types policy, and needs inline style attributes and a data: image.
constexpr const char* documentation_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; style-src-attr 'unsafe-inline'; "
    "img-src 'self' data:; connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; "
    "form-action 'none'; require-trusted-types-for 'script'; trusted-types lit-html";

}  // namespace

HouseAPI::HouseAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(std::move(parts)) {
    route("GET", "/api/house", &HouseAPI::read_profile);
    route("GET", "/api/codes", &HouseAPI::read_codes);
    route("GET", "/api/cluster", &HouseAPI::read_cluster);
    route("GET", "/api/health", &HouseAPI::read_health);
    route("GET", "/api/status", &HouseAPI::read_status);
    route("GET", "/api/activity", &HouseAPI::read_activity);
    route("GET", "/livez", &HouseAPI::read_liveness);
    route("GET", "/readyz", &HouseAPI::read_readiness);
    route("GET", "/openapi.json", &HouseAPI::read_documentation);
    // The page that shows the description is not an operation of it, and is just as public.
    const RoutePolicy& policy = public_route("GET", "/openapi.json").policy;
    JSONRequestHandler::route("GET", "/docs", policy, &HouseAPI::read_documentation);
    JSONRequestHandler::route("GET", "/docs/<file>", policy, &HouseAPI::read_documentation);
}

Task<Response> HouseAPI::read_profile(JSONRequest request) {
    co_await parts_.view.reach(parts_.writes.acknowledged_index());
    const std::uint64_t index = parts_.view.settings_index();
    House current{parts_.view.log_part_at(index), index, ""};
    if (house_.log_id != current.log_id || house_.settings_index != index) {
        Response answer = co_await pass_on(parts_.auctions, "auction service",
                                           forwarded(request, "/house?level=linearizable", ""));
        if (answer.status != 200) co_return answer;
        current.json = std::move(answer.body);
        house_ = std::move(current);
    }
    co_return house_answer(request.headers(), house_.json);
}

// The link in each QR code begins with the dashboard's URL, so a caller cannot create a code that
// leads to another site.
Task<Response> HouseAPI::read_codes(const JSONRequest& request) {
    const std::string paths = request.query("paths").value_or("");
    std::vector<nlohmann::json> codes;
    for (const auto part : std::views::split(paths, ',')) {
        const std::string path(part.begin(), part.end());
        codes.push_back({{"path", path}, {"link", parts_.public_url + path}});
    }
    return ready<Response>(answer_with_qr_codes(parts_.loop, "codes", std::move(codes)));
}

Task<Response> HouseAPI::read_cluster(JSONRequest request) {
    using Reader = HealthWatch::Reader;
    const ObserverLookup::Result caller = co_await observers_.find(request);
    Reader reader = caller.role ? Reader::staff : Reader::anybody;
    if (caller.role == Role::manager) reader = Reader::manager;
    co_await parts_.health.read();
    co_return JSONResponse(200, parts_.health.describe(reader));
}

Task<Response> HouseAPI::read_health(JSONRequest) {
    const Verdict verdict = co_await parts_.health.read();
    const nlohmann::json body{
        {"state", health_state_names.at(static_cast<std::size_t>(verdict.state))}};
    co_return JSONResponse(verdict.state == HealthState::ok ? 200 : 503, body);
}

Task<Response> HouseAPI::read_status(const JSONRequest&) {
    return response_of([this](const Responder& respond) { parts_.status.read(respond); });
}

Task<Response> HouseAPI::read_activity(const JSONRequest&) {
    return ready<Response>(parts_.activity.read());
}

Task<Response> HouseAPI::read_liveness(const JSONRequest&) {
    return ready<Response>(JSONResponse::rendered(200, R"({"status":"ok"})"));
}

Task<Response> HouseAPI::read_readiness(const JSONRequest&) {
    return ready<Response>(parts_.readiness());
}

Task<Response> HouseAPI::read_documentation(const JSONRequest& request) {
    static const StaticFiles files([] {
        EmbeddedFiles all = embedded_files();
        all.push_back(api::embedded_files().front());
        return all;
    }());
    const std::string_view path = request.path();
    if (path == "/docs/")
        return ready<Response>(see_other("../docs"));  // the page has relative URLs
    const StaticFile* file = files.find(path == "/docs" ? "/docs/index.html" : path);
    if (file == nullptr) throw HTTPError(404, "not found");
    return ready<Response>(serve(request, *file, documentation_policy));
}

}  // namespace gavel::gateway
