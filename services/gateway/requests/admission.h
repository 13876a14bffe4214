#pragma once

#include <cstdint>
#include <optional>

#include "common/http/json_request.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// What the RouteGate attaches to a request whose caller it has checked.
struct Admission : RequestContext {
    // Only a route for guests can be called without an account.
    std::optional<CallerAccount> caller;
    std::int64_t began_us = 0;  // the time of the loop from which the route's deadline counts
};

// Both throw std::logic_error in a route whose callers the gateway does not check.
const Admission& admission_of(const JSONRequest& request);
// REQUIRES: the route is not for guests
const CallerAccount& caller_account(const JSONRequest& request);

}  // namespace gavel::gateway
