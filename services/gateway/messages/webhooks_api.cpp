#include "services/gateway/messages/webhooks_api.h"

#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

constexpr std::size_t webhook_secret_bytes = 24;

std::uint64_t webhook_id_of(const JSONRequest& request) {
    return parse_id(request.path_parameter("webhook_id")).value_or(0);
}

}  // namespace

WebhooksAPI::WebhooksAPI(RouteGate& gate, Host& host, Relay& relay)
    : PublicHandler(gate), host_(host), relay_(relay) {
    const std::string webhook = "/api/webhooks/<webhook_id>";
    route("POST", "/api/webhooks", &WebhooksAPI::add, {with_secret()});
    route("DELETE", webhook, &WebhooksAPI::ask_notifier, {without_content()});
    const Repetition shows_webhook = showing(&WebhooksAPI::show);
    route("PATCH", webhook, &WebhooksAPI::ask_notifier, {shows_webhook});
    route("POST", webhook + "/secret", &WebhooksAPI::replace_secret, {with_secret()});
    route("POST", webhook + "/test", &WebhooksAPI::ask_notifier, {delivered()});
    route("POST", webhook + "/retry", &WebhooksAPI::ask_notifier, {queued()});
    route("GET", webhook + "/deliveries", &WebhooksAPI::list_deliveries);
    route("POST", webhook + "/deliveries/<delivery_id>/retry", &WebhooksAPI::ask_notifier,
          {queued()});
}

Task<Response> WebhooksAPI::ask_notifier(const JSONRequest& request) {
    return relay_.ask_listed(notifier_name, request);
}

Task<Response> WebhooksAPI::list_deliveries(const JSONRequest& request) {
    return ask_notifier(with_after_as_before(request));
}

Task<Response> WebhooksAPI::add(JSONRequest request) {
    const Attempt* const attempt = attempt_of(request);
    if (attempt == nullptr) co_return co_await send(request, "");
    const auto id = static_cast<std::uint64_t>(attempt->began_ms);
    if (!attempt->is_first) {
        const std::string secret = text_member(body_with_secret(request), "secret");
        Response found = co_await or_refusal(describe(request, id, 201, secret));
        if (found.status != 404 || is_done(request)) co_return found;
    }
    co_return co_await send(request, "&id=" + std::to_string(id));
}

Task<Response> WebhooksAPI::replace_secret(const JSONRequest& request) {
    if (!is_done(request)) return send(request, "");
    return describe(request, webhook_id_of(request), 200,
                    text_member(body_with_secret(request), "secret"));
}

Task<Response> WebhooksAPI::show(const JSONRequest& request) {
    return describe(request, webhook_id_of(request), 200, "");
}

Task<Response> WebhooksAPI::send(const JSONRequest& request, const std::string& query) {
    std::string body =
        attempt_of(request) == nullptr ? request.body() : json_text(body_with_secret(request));
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const std::string target =
        path_after_api(request) + "?min_index=" + std::to_string(min_index) + query;
    return pass_on(relay_.listed(notifier_name), notifier_name,
                   following(request, "POST", target, std::move(body)));
}

Task<Response> WebhooksAPI::describe(JSONRequest request, std::uint64_t id, int status,
                                     std::string secret) {
    const nlohmann::json list =
        object_for(request, co_await pass_on(relay_.listed(notifier_name), notifier_name,
                                             following(request, "GET", "/webhooks")));
    for (nlohmann::json webhook : list.at("webhooks")) {
        if (webhook.at("id") != id) continue;
        if (!secret.empty()) webhook["secret"] = secret;
        Response response = JSONResponse(status, {{"webhook", std::move(webhook)}});
        if (status == 201) response.headers.set("Location", "/webhooks/" + std::to_string(id));
        co_return response;
    }
    throw HTTPError(404, "webhook not found");
}

nlohmann::json WebhooksAPI::body_with_secret(const JSONRequest& request) const {
    nlohmann::json body = request.object();
    nlohmann::json& secret = body["secret"];
    if (secret.is_null() || secret == "") {
        secret = "whsec_" + base64(secret_bytes_for(host_, request, webhook_secret_bytes));
    }
    return body;
}

}  // namespace gavel::gateway
