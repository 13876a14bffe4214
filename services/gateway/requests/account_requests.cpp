#include "services/gateway/requests/account_requests.h"

#include <cmath>
#include <nlohmann/json.hpp>

#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/gateway/requests/attempt.h"

namespace gavel::gateway {

using nlohmann::json;

AccountNumber account_of(const JSONRequest& request) {
    const auto number = parse_account(request.path_parameter("account"));
    if (!number) throw HTTPError(404, "account not found");
    return *number;
}

std::string account_path(AccountNumber account) {
    return "/accounts/" + std::to_string(account);
}

std::int64_t read_lifetime(const JSONRequest& request, std::int64_t now_us, std::int64_t default_s,
                           std::int64_t max_s) {
    constexpr std::int64_t day_s = 86'400;
    const auto expiry = Fields(request.object()).find("expires_at");
    if (!expiry || is_done(request)) return default_s;
    const double seconds = expiry->value.get<double>() - static_cast<double>(now_us) / 1e6;
    if (!(seconds > 0 && seconds <= static_cast<double>(max_s))) {
        throw expiry->refusal("expires_at must be in the future, and at most " +
                              std::to_string(max_s / day_s) + " days from now");
    }
    return static_cast<std::int64_t>(std::ceil(seconds));
}

json members(const json& object, std::initializer_list<const char*> names) {
    json result = json::object();
    for (const char* name : names) {
        if (const auto found = object.find(name); found != object.end()) result[name] = *found;
    }
    return result;
}

}  // namespace gavel::gateway
