#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "services/contract/account.h"

namespace gavel::gateway {

// The account of a caller, as the auction service knows it.
struct CallerAccount {
    AccountNumber number = house_account;
    Role role = Role::manager;
    AccountState state = AccountState::active;
    bool has_token = false;          // the credential is an API token
    bool is_for_bidding = false;     // the account has more rights than this credential gives
    bool has_limit_in_sale = false;  // by a guest list, and above 0
    bool is_consignor = false;       // in a sale
    // Numbers for clients, as the auction service renders them.
    nlohmann::json limit = nullptr;  // null: any amount
    nlohmann::json committed = 0.0;
    // Those of `commitments`, `paddle`, `merged` and `guest_of` that the account has.
    nlohmann::json details = nlohmann::json::object();

    // Strangers can make accounts, whose limit is 0 until an operator admits them. Consignors do
    // not learn who buys.
    bool knows_others() const {
        return state == AccountState::active &&
               (role != Role::bidder || limit != 0 || has_limit_in_sale) &&
               (is_staff(role) || !is_consignor);
    }
    bool is_at_desk() const { return works_at_desk(role) && state == AccountState::active; }
    bool is_operator() const { return role == Role::manager && state == AccountState::active; }
};

// Finds the accounts of callers. Only the auction service knows which credentials are valid, so the
// gateway asks it for each request whose answer depends on the caller's role. Requests that write
// to the log need no lookup: the auction service checks them. Loop thread only; borrows the client,
// also for callbacks that run after this was destroyed.
class AccountLookup {
  public:
    // This `respond` adds the account to the answer (account_header).
    using Found =
        std::function<void(const std::optional<CallerAccount>& caller, const Responder& respond)>;

    explicit AccountLookup(ServiceClient& auctions) : auctions_(auctions) {}

    // Calls `then` with the caller's account, or with nothing if the request has no credential. An
    // invalid credential and a failure of the auction service are answered here. `then` may throw
    // HTTPError.
    void find(const JSONRequest& request, const Responder& respond, Found then) const;
    // For decisions that must not fail with the auction service: an unknown caller has no account.
    void guess(const JSONRequest& request,
               std::function<void(const std::optional<CallerAccount>&)> then) const;

  private:
    ServiceClient& auctions_;
};

// The work of a route, which runs once the route table has admitted the caller (routes/route.h).
// `caller` has a value unless the route admits guests. It may throw HTTPError.
using AfterCheck = AccountLookup::Found;

// A callback for a service's answer. `then` gets its JSON object, and must answer to the responder,
// which adds the account of the service's answer (account_header). Any answer but 2xx goes to the
// client. `then` may throw HTTPError.
using UseAnswer = std::function<void(const nlohmann::json& object, const Responder& respond)>;
std::function<void(Response)> with_object(const Responder& respond, UseAnswer then);

// Copies the headers for the ports from a service's answer: account_header and unlimited_header.
void name_account(const Headers& answer, Headers& headers);

}  // namespace gavel::gateway
