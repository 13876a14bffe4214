#include "services/gateway/requests/answers.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/caller.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"

namespace gavel::gateway {

Response unreadable_answer() {
    service_logger("gateway")->warn("a request failed: {}", unreadable_message);
    return JSONResponse::error(502, unreadable_message);
}

nlohmann::json object_for(const JSONRequest& request, Response answer) {
    Headers account;
    name_account(answer.headers, account);
    for (const auto& [name, value] : account) request.set_response_header(name, value);
    return object_of(std::move(answer));
}

void name_account(const Headers& answer, Headers& headers) {
    for (const char* name : {account_header, unlimited_header}) {
        if (const auto value = answer.find(name)) headers.set(name, *value);
    }
}

Task<Response> or_refusal(Task<Response> work) {
    try {
        co_return co_await work;
    } catch (const HTTPError& error) {
        co_return JSONResponse::error(error);
    } catch (const nlohmann::json::exception&) {
        co_return unreadable_answer();
    }
}

Response not_to_be_stored(Response response) {
    response.headers.set("Cache-Control", "no-store");
    return response;
}

Task<Response> with_warnings(std::vector<api::Ignored> ignored, Task<Response> work) {
    Response response = co_await or_refusal(std::move(work));
    api::add_warnings(response.headers, ignored);
    co_return response;
}

}  // namespace gavel::gateway
