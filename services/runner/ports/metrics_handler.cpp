#include "services/runner/ports/metrics_handler.h"

#include <utility>

#include "common/metrics/metrics_page.h"
#include "services/contract/account.h"
#include "services/contract/input.h"

namespace gavel {
namespace {

constexpr const char* metrics_path = "/metrics";

Response metrics_response(std::string text) {
    Response response;
    response.headers.set("Content-Type", MetricsPage::content_type);
    response.body = std::move(text);
    return response;
}

}  // namespace

MetricsHandler::MetricsHandler(const JSONRequestHandler& inner, Scheduler& loop,
                               ServiceClient& auctions, std::function<std::string()> text)
    : JSONRequestHandler(inner.service()),
      inner_(inner),
      observers_(loop, auctions),
      text_(std::move(text)) {
    route("GET", metrics_path, internal(AnsweredBy::receiver), &MetricsHandler::read);
}

void MetricsHandler::handle(JSONRequest&& request, Responder respond) const {
    if (request.path() == metrics_path) {
        JSONRequestHandler::handle(std::move(request), std::move(respond));
    } else {
        inner_.handle(std::move(request), std::move(respond));
    }
}

Task<Response> MetricsHandler::read(JSONRequest request) {
    const Caller& caller = request.caller();
    if (request.is_from_service() || caller.is_house) co_return metrics_response(text_());
    if (!caller.credential) {
        throw unauthorized("metrics need an operator's or auditor's token");
    }
    using Credential = gateway::ObserverLookup::Result::Credential;
    const gateway::ObserverLookup::Result found = co_await observers_.find(request);
    if (found.credential == Credential::unchecked) {
        throw HTTPError(503,
                        "a node of the auction service is needed to check the token, try again",
                        {{"Retry-After", "1"}});
    }
    if (found.credential == Credential::invalid) {
        throw HTTPError({401, "unknown_credential"}, "the token is not valid, or not any more");
    }
    if (found.role != Role::manager && found.role != Role::auditor) {
        throw HTTPError(403, "metrics are for operators and auditors only");
    }
    co_return metrics_response(text_());
}

}  // namespace gavel
