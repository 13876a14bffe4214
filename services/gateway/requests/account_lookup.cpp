#include "services/gateway/requests/account_lookup.h"

#include <string>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"
#include "services/gateway/requests/account_requests.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

std::optional<CallerAccount> parse_caller(const json& answer) {
    const json& number = answer.at("account");
    if (number.is_null()) return std::nullopt;
    CallerAccount caller;
    number.get_to(caller.number);
    caller.role = parse_role(answer.at("role").get<std::string>()).value_or(Role::bidder);
    caller.state = parse_account_state(answer.at("state").get<std::string>())
                       .value_or(AccountState::suspended);
    caller.has_token = answer.value("has_token", false);
    caller.is_for_bidding = answer.value("for_bidding", false);
    caller.is_consignor = answer.value("is_consignor", false);
    caller.origin = answer.value("origin", std::uint64_t{0});
    caller.limit = answer.at("limit");
    caller.secret_bids = answer.value("secret_bids", json());
    caller.details = members(
        answer, {"commitments", "paddle", "merged", "guest_of", "card", "may_consent",
                 "card_consents", "held_order", "from_code", "sale_limits", "limit_sale_id"});
    for (const auto& entry : answer.value("guest_of", nlohmann::json::array())) {
        const bool is_automatic =
            entry.contains("limit_by_card") || entry.contains("limit_by_ticket");
        if (entry.at("limit") != 0 && !is_automatic) caller.has_limit_in_sale = true;
    }
    return caller;
}

// The house and callers without a credential need no lookup.
bool is_known(const Caller& caller) {
    return caller.is_house || !caller.has_credential();
}

std::optional<CallerAccount> known_account(const Caller& caller) {
    return caller.is_house ? std::optional<CallerAccount>(CallerAccount()) : std::nullopt;
}

}  // namespace

json CallerAccount::to_json() const {
    json account{{"number", number},
                 {"role", to_string(role)},
                 {"state", to_string(state)},
                 {"limit", limit}};
    account.update(details);
    if (is_for_bidding) account["for_bidding"] = true;
    return account;
}

Task<std::optional<CallerAccount>> AccountLookup::find(JSONRequest request, bool with_bids) const {
    if (is_known(request.caller())) co_return known_account(request.caller());
    const std::string target =
        with_bids ? "/caller?level=linearizable" : "/caller?level=linearizable&bids=0";
    Response answer =
        co_await pass_on(auctions_, auction_service_name, following(request, "GET", target));
    co_return parse_caller(object_for(request, std::move(answer)));
}

Task<json> AccountLookup::find_maximums(JSONRequest request) const {
    const std::string target =
        "/maximums?level=linearizable&" + request.target().substr(request.target().find('?') + 1);
    Response answer =
        co_await pass_on(auctions_, auction_service_name, following(request, "GET", target));
    co_return object_for(request, std::move(answer)).value("secret_bids", json());
}

Task<> AccountLookup::require_token_of(std::string name, JSONRequest request) const {
    if (access_ != AccessMode::tokens || parse_account_name(name)) co_return;
    if (!name.empty() && normalize_input(name) == request.caller().name) co_return;
    const auto caller = co_await find(request);
    if (!caller) throw token_refusal(request.caller());
    if (is_staff(caller->role) && caller->state == AccountState::active) co_return;
    throw HTTPError(403, "only the staff can read this about other users");
}

Task<std::optional<CallerAccount>> AccountLookup::guess(const JSONRequest& request) const {
    return task_from<std::optional<CallerAccount>>([&](const auto& done) { guess(request, done); });
}

void AccountLookup::guess(const JSONRequest& request,
                          std::function<void(const std::optional<CallerAccount>&)> then) const {
    if (is_known(request.caller())) return then(known_account(request.caller()));
    ServiceRequest outgoing = following(request, "GET", "/caller");
    outgoing.timeout_ms = limits::guess_timeout_ms;
    auctions_.send(std::move(outgoing), [then = std::move(then)](const ServiceResult& result) {
        std::optional<CallerAccount> caller;
        try {
            if (result.ok() && result.response.status == 200) {
                caller = parse_caller(parse_json(result.response.body));
            }
        } catch (const json::exception&) {
            // The caller remains unknown.
        }
        then(caller);
    });
}

}  // namespace gavel::gateway
