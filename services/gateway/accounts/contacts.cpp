#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/contract/fields.h"
#include "services/gateway/accounts/accounts_api.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/answers.h"

// The part of AccountsAPI that stores the names and addresses of several guests in one request.
namespace gavel::gateway {

using nlohmann::json;

Task<Response> AccountsAPI::change_contacts(JSONRequest request) {
    const Field list = Fields(request.object()).at("accounts");
    std::vector<AccountNumber> numbers;
    for (const Field& entry : list.entries()) {
        const AccountNumber number = Fields(entry).at("account").account();
        if (std::ranges::count(numbers, number) != 0)
            throw entry.refusal(entry.name + " repeats an earlier account");
        numbers.push_back(number);
    }
    // All changes begin at once, so that they share entries of the log.
    std::vector<Task<Response>> changes;
    changes.reserve(numbers.size());
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        changes.push_back(or_refusal(change_contact(request, numbers[i], list.value[i])));
    }
    json refused = json::array();
    for (std::size_t i = 0; i < changes.size(); ++i) {
        const Response answer = co_await changes[i];
        if (answer.status >= 500) co_return answer;
        if (answer.status < 400) continue;
        refused.push_back({{"account", numbers[i]},
                           {"status", answer.status},
                           {"error", text_member(try_parse_json(answer.body), "error")}});
    }
    const json body{{"refused", std::move(refused)}};
    co_return JSONResponse(200, body);
}

Task<Response> AccountsAPI::change_contact(JSONRequest request, AccountNumber number, json entry) {
    const std::string name = entry.contains("name") ? read_account_name(entry) : "";
    const json account = co_await parts_.people.read_account(request, number, false);
    if (text_member(account, "role") != to_string(Role::bidder)) {
        throw HTTPError(403, "only the accounts of bidders can be changed together");
    }
    if (!name.empty())
        object_for(request, co_await parts_.people.set_name(request, number, name, false));
    const std::vector<std::pair<const char*, std::string>> paths{
        {"address", name_path(number) + "/address"}, {"email", sign_in_path(number) + "/email"}};
    for (const auto& path : paths) {
        if (!entry.contains(path.first)) continue;
        const ServiceRequest change = patient(
            following(request, "PUT", path.second, json_text(members(entry, {path.first}))));
        const Response answer = co_await parts_.people.ask(change);
        if (answer.status >= 400) co_return answer;
    }
    co_return no_content();
}

}  // namespace gavel::gateway
