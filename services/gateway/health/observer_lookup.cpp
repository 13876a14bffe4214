#include "services/gateway/health/observer_lookup.h"

#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/gateway/health/limits.h"

namespace gavel::gateway {
namespace {

using Checked = ObserverLookup::Result::Credential;

std::optional<Role> staff_role_in(const nlohmann::json& caller) {
    const auto role = parse_role(text_member(caller, "role"));
    const bool is_active =
        parse_account_state(text_member(caller, "state")) == AccountState::active;
    return role && is_staff(*role) && is_active ? role : std::nullopt;
}

}  // namespace

Task<ObserverLookup::Result> ObserverLookup::find(JSONRequest request) {
    if (request.caller().is_house) co_return Result{Checked::valid, Role::manager};
    const std::optional<Digest> credential = request.caller().credential;
    if (!credential) co_return Result{};
    Result found = co_await ask(request, "/caller?bids=0");
    if (found.credential == Checked::unchecked) found = co_await ask(request, "/caller/last_known");
    if (found.credential == Checked::unchecked) co_return remembered(*credential);
    remember(*credential, found.role);
    co_return found;
}

Task<ObserverLookup::Result> ObserverLookup::ask(JSONRequest request, const char* target) {
    ServiceRequest question = following(request, "GET", target);
    question.timeout_ms = limits::guess_timeout_ms;
    const ServiceResult answer = co_await auctions_.call(std::move(question));
    const int status = answer.ok() ? answer.response.status : 503;
    if (status == 401 || status == 403) co_return Result{};
    if (status != 200) co_return Result{Checked::unchecked};
    co_return Result{Checked::valid, staff_role_in(try_parse_json(answer.response.body))};
}

ObserverLookup::Result ObserverLookup::remembered(const Digest& credential) {
    const auto known = staff_.find(credential);
    const std::int64_t now_us = loop_.now_us();
    if (known == staff_.end() || now_us >= known->second.used_us + limits::observer_ms * 1000) {
        return {Checked::unchecked};
    }
    known->second.used_us = now_us;
    return {Checked::valid, known->second.role};
}

void ObserverLookup::remember(const Digest& credential, std::optional<Role> role) {
    staff_.erase(credential);
    if (!role) return;
    if (staff_.size() >= limits::max_observers) staff_.clear();
    staff_.emplace(credential, Remembered{*role, loop_.now_us()});
}

}  // namespace gavel::gateway
