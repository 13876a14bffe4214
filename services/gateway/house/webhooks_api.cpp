#include "services/gateway/house/webhooks_api.h"

#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

constexpr const char* notifier_name = "notifier service";
constexpr std::size_t webhook_secret_bytes = 24;

std::uint64_t webhook_id_of(const JSONRequest& request) {
    return parse_id(request.path_parameter("webhook_id")).value_or(0);
}

}  // namespace

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void WebhooksAPI::add(const JSONRequest& request, const Responder& respond) {
    const Attempt* const attempt = attempt_of(request);
    if (attempt == nullptr) return send(request, "", respond);
    const auto id = static_cast<std::uint64_t>(attempt->began_ms);
    const std::string query = "&id=" + std::to_string(id);
    if (attempt->is_first) return send(request, query, respond);
    const std::string secret = text_member(with_secret(request), "secret");
    const auto add_if_missing = [this, request, query, respond](Response found) {
        if (found.status != 404 || is_done(request)) return respond(std::move(found));
        answering_refusals(respond, [&] { send(request, query, respond); });
    };
    const Responder next(lifetime_.guard(add_if_missing));
    answering_refusals(next, [&] { answer_with(request, id, 201, secret, next); });
}

void WebhooksAPI::replace_secret(const JSONRequest& request, const Responder& respond) {
    if (!is_done(request)) return send(request, "", respond);
    answer_with(request, webhook_id_of(request), 200, text_member(with_secret(request), "secret"),
                respond);
}

void WebhooksAPI::show(const JSONRequest& request, const Responder& respond) {
    answer_with(request, webhook_id_of(request), 200, "", respond);
}

void WebhooksAPI::send(const JSONRequest& request, const std::string& query,
                       const Responder& respond) {
    std::string body =
        attempt_of(request) == nullptr ? request.body() : json_text(with_secret(request));
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const std::string target =
        path_after_api(request) + "?min_index=" + std::to_string(min_index) + query;
    pass_on(notifier(), notifier_name, following(request, "POST", target, std::move(body)),
            respond);
}

void WebhooksAPI::answer_with(const JSONRequest& request, std::uint64_t id, int status,
                              const std::string& secret, const Responder& respond) {
    const auto pick = [id, status, secret](const nlohmann::json& list, const Responder& answer) {
        for (nlohmann::json webhook : list.at("webhooks")) {
            if (webhook.at("id") != id) continue;
            if (!secret.empty()) webhook["secret"] = secret;
            Response response = JSONResponse(status, {{"webhook", std::move(webhook)}});
            if (status == 201) response.headers.set("Location", "/webhooks/" + std::to_string(id));
            return answer(std::move(response));
        }
        throw HTTPError(404, "webhook not found");
    };
    pass_on(notifier(), notifier_name, following(request, "GET", "/webhooks"),
            with_object(respond, pick));
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

ServiceClient& WebhooksAPI::notifier() const {
    if (ServiceClient* const client = client_named(listed_, notifier_name)) return *client;
    throw HTTPError(404, std::string("there is no ") + notifier_name);
}

nlohmann::json WebhooksAPI::with_secret(const JSONRequest& request) const {
    nlohmann::json body = request.object();
    nlohmann::json& secret = body["secret"];
    if (secret.is_null() || secret == "") {
        secret = "whsec_" + base64(secret_bytes_for(host_, request, webhook_secret_bytes));
    }
    return body;
}

}  // namespace gavel::gateway
