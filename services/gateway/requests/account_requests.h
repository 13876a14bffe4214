#pragma once

#include <cstdint>
#include <initializer_list>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/json_request.h"
#include "services/contract/account.h"
#include "services/gateway/requests/service_names.h"

// What requests about accounts and about credentials have in common.

namespace gavel::gateway {

// The `<account>` of the route. Throws HTTPError 404 if it is no number.
AccountNumber account_of(const JSONRequest& request);

// At the auction service.
std::string account_path(AccountNumber account);

// The seconds until `expires_at`, or the default if it is missing. Throws HTTPError 400. A
// repetition gets the default, which has no effect, since the time may have passed since the first
// attempt.
std::int64_t read_lifetime(const JSONRequest& request, std::int64_t now_us, std::int64_t default_s,
                           std::int64_t max_s);

// The members of `object` with these names.
nlohmann::json members(const nlohmann::json& object, std::initializer_list<const char*> names);

}  // namespace gavel::gateway
