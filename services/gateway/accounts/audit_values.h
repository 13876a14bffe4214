#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "services/contract/account.h"

// Reads from the body of a request what its row in the audit log needs. Any bytes are allowed.

namespace gavel::gateway {

// The members of the body as a JSON object; "" if there are none. Those in `shown` (see
// Audit::values) have their values, and the others are "set" or null. Rows outlive a deleted
// account, so a person appears only as an account's number.
std::string change_in(const std::string& body, std::string_view shown);

// False only if names_other_bidder() is false for every caller. It does not parse the body.
bool may_name_bidder(std::string_view body);
// The body, or one of its `bids`, has a `bidder` that is not the caller's account.
bool names_other_bidder(const std::string& body, std::optional<AccountNumber> caller);

}  // namespace gavel::gateway
