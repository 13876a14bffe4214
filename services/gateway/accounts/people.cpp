#include "services/gateway/accounts/people.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {

using nlohmann::json;

std::string sign_in_path(AccountNumber account) {
    return "/sign_in/" + std::to_string(account);
}

std::string name_path(AccountNumber account) {
    return "/names/" + std::to_string(account);
}

ServiceRequest patient(ServiceRequest request) {
    request.timeout_ms = limits::behind_cluster_timeout_ms;
    return request;
}

ServiceClient& People::service() const {
    if (accounts_ == nullptr) throw HTTPError(404, "there is no accounts service");
    return *accounts_;
}

Task<Response> People::ask(ServiceRequest request) const {
    return pass_on(service(), accounts_service_name, std::move(request));
}

Task<json> People::try_to_read(JSONRequest request, std::string target) const {
    if (accounts_ == nullptr) co_return json();
    ServiceRequest outgoing = following(request, "GET", std::move(target));
    outgoing.timeout_ms = limits::names_timeout_ms;
    const Response answer = co_await ask(std::move(outgoing));
    json object = answer.status == 200 ? try_parse_json(answer.body) : json();
    co_return object.is_object() ? std::move(object) : json();
}

Task<json> People::find(JSONRequest request, std::vector<AccountNumber> accounts,
                        Sight sight) const {
    json people{{"names", json::object()}, {"emails", json::object()}};
    if (accounts.empty()) co_return people;
    std::string target = "/names?numbers=" + account_numbers_text(accounts);
    if (sight == Sight::public_names) target += "&public=1";
    if (sight == Sight::contacts) target += "&emails=1";
    const json known = co_await try_to_read(request, target);
    if (!known.is_null()) people.update(known);
    co_return people;
}

Task<json> People::with_names(JSONRequest request, json accounts, Sight sight) const {
    std::vector<AccountNumber> numbers;
    for (const auto& account : accounts) numbers.push_back(account.at("number"));
    const json people = co_await find(request, numbers, sight);
    for (auto& account : accounts) {
        const std::string number = json_text(account["number"]);
        account["name"] = people.at("names").value(number, json());
        if (sight != Sight::contacts) continue;
        account["email"] = people.at("emails").value(number, json());
        if (people.contains("from_desk") && people.at("from_desk").contains(number))
            account["email_from_desk"] = true;
    }
    co_return accounts;
}

Task<json> People::with_name(JSONRequest request, json account, Sight sight) const {
    json accounts = json::array({std::move(account)});
    const json named = co_await with_names(request, std::move(accounts), sight);
    co_return named[0];
}

Task<Response> People::set_name(const JSONRequest& request, AccountNumber account,
                                const std::string& name, bool keeps_name) const {
    json named{{"name", name}};
    if (keeps_name) named["keeps_name"] = true;
    return ask(patient(following(request, "PUT", name_path(account), json_text(named))));
}

Task<json> People::read_account(JSONRequest request, AccountNumber account,
                                bool with_business) const {
    const std::string target =
        account_path(account) + "?level=linearizable" + (with_business ? "&business=1" : "");
    co_return object_for(request, co_await pass_on(auctions_, auction_service_name,
                                                   following(request, "GET", target)));
}

}  // namespace gavel::gateway
