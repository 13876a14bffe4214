#include "services/runner/ports/metrics_handler.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/metrics/metrics_page.h"
#include "services/contract/account.h"
#include "services/contract/input.h"

namespace gavel {
namespace {

constexpr const char* metrics_path = "/metrics";
constexpr std::int64_t question_timeout_ms = 2'000;
// Above this number all are forgotten, and the auction service is asked again.
constexpr std::size_t max_readers = 1'000;

bool may_read(const nlohmann::json& caller) {
    const auto role = parse_role(text_member(caller, "role"));
    return (role == Role::manager || role == Role::auditor) &&
           parse_account_state(text_member(caller, "state")) == AccountState::active;
}

Response metrics_response(std::string text) {
    Response response;
    response.headers.set("Content-Type", MetricsPage::content_type);
    response.body = std::move(text);
    return response;
}

}  // namespace

MetricsHandler::MetricsHandler(const JSONRequestHandler& inner, ServiceClient& auctions,
                               std::function<std::string()> text)
    : JSONRequestHandler(inner.service()),
      inner_(inner),
      auctions_(auctions),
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
    ServiceRequest question = following(request, "GET", "/caller");
    question.timeout_ms = question_timeout_ms;
    const ServiceResult answer = co_await auctions_.call(std::move(question));
    check_caller(*caller.credential, answer);
    co_return metrics_response(text_());
}

void MetricsHandler::check_caller(const Digest& credential, const ServiceResult& answer) {
    const int status = answer.ok() ? answer.response.status : 503;
    if (status >= 500) {
        if (readers_.count(credential) > 0) return;
        throw HTTPError(503, "the auction service is needed to check the token, try again",
                        {{"Retry-After", "1"}});
    }
    readers_.erase(credential);
    if (status != 200) {
        throw HTTPError({401, "unknown_credential"}, "the token is not valid, or not any more");
    }
    const auto caller = try_parse_json(answer.response.body);
    if (!caller.is_object() || !may_read(caller)) {
        throw HTTPError(403, "metrics are for operators and auditors only");
    }
    if (readers_.size() >= max_readers) readers_.clear();
    readers_.insert(credential);
}

}  // namespace gavel
