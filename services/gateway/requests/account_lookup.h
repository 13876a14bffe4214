#pragma once

#include <functional>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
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
    std::uint64_t origin = 0;        // of the credential; see contract/person.h
    // A number for clients, as the auction service renders it.
    nlohmann::json limit = nullptr;  // null: any amount
    // Those of `commitments`, `paddle`, `merged` and `guest_of` that the account has.
    nlohmann::json details = nlohmann::json::object();
    nlohmann::json secret_bids = nullptr;  // for GET /api/me; null if there are none

    // Strangers can make accounts, whose limit is 0 until an operator admits them. Consignors do
    // not learn who buys.
    bool knows_others() const {
        return state == AccountState::active &&
               (role != Role::bidder || limit != 0 || has_limit_in_sale) &&
               (is_staff(role) || !is_consignor);
    }
    bool is_at_desk() const { return works_at_desk(role) && state == AccountState::active; }
    bool is_operator() const { return role == Role::manager && state == AccountState::active; }
    // As the caller reads it, without the name.
    nlohmann::json to_json() const;
};

// Finds the accounts of callers. Only the auction service knows which credentials are valid, so the
// gateway asks it for each request whose answer depends on the caller's role. Requests that write
// to the log need no lookup: the auction service checks them. Loop thread only; borrows the client.
class AccountLookup {
  public:
    explicit AccountLookup(ServiceClient& auctions, AccessMode access = AccessMode::open)
        : auctions_(auctions), access_(access) {}

    // The caller's account, which the response then names; nothing if the request has no
    // credential. Throws HTTPError for an invalid credential, or if the auction service fails.
    // Her commitments and secret bids take a search of all lots, so they come only `with_bids`.
    Task<std::optional<CallerAccount>> find(JSONRequest request, bool with_bids = false) const;
    // CallerAccount::secret_bids for the free name in the request's `?bidder=`.
    Task<nlohmann::json> find_maximums(JSONRequest request) const;
    // For a read of what is private to this user. With bidder tokens, throws HTTPError 401 or 403
    // unless the caller has her token, or is of the staff. "" stands for all users. Accounts have
    // no such protection.
    Task<> require_token_of(std::string name, JSONRequest request) const;
    // For decisions that must not fail with the auction service: an unknown caller has no account.
    Task<std::optional<CallerAccount>> guess(const JSONRequest& request) const;
    // The same for an event stream. `then` may run after this object was destroyed.
    void guess(const JSONRequest& request,
               std::function<void(const std::optional<CallerAccount>&)> then) const;

  private:
    ServiceClient& auctions_;
    const AccessMode access_;
};

}  // namespace gavel::gateway
