#include "services/runner/ports/bidder_token_handler.h"

#include <string>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"

namespace gavel {
namespace {

Responder announcing_tokens(Responder respond) {
    return Responder([respond = std::move(respond)](Response answer) {
        auto status = try_parse_json(answer.body);
        if (answer.status == 200 && status.is_object()) {
            status["bidder_tokens"] = true;
            answer.body = json_text(status);
        }
        respond(std::move(answer));
    });
}

}  // namespace

void BidderTokenHandler::handle(JSONRequest&& request, Responder respond) const {
    std::string_view path = request.path();
    if (path.ends_with('/')) path.remove_suffix(1);
    const bool is_post = request.method() == "POST";
    const auto token = is_post || has_tokens_ ? bearer_token(request.headers()) : std::nullopt;
    if (token && !token->starts_with(token_prefix) && !request.caller().is_house) {
        request.headers().set(bidder_token_header, std::string(*token));
    }
    if (!is_post && has_tokens_ && path == "/api/status") {
        request.headers().remove("Accept-Encoding");
        respond = announcing_tokens(std::move(respond));
    }
    inner_.handle(std::move(request), std::move(respond));
}

}  // namespace gavel
