#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/host/host.h"
#include "services/auction/api/authorization.h"

// BIDDER_TOKEN_KEY and `gavel token`: a signed token proves a free name, without an account. Other
// programs make tokens, too, so their form is fixed:
//
//     HEX(name).EXPIRES.HEX(HMAC-SHA256(key, "gavel bidder " + HEX(name) + "." + EXPIRES))

namespace gavel::auction {

// `expires_s`: Unix time. Throws std::runtime_error for a name that no bidder can have.
std::string make_bidder_token(std::string_view key, const std::string& name,
                              std::int64_t expires_s);

// Requires the bidder's token for a maximum bid, a hidden bid and a retraction, and the seller's
// token to create or close an auction with a seller. Other bids need none, but a token that is sent
// must be the bidder's. Operators need none. Returns no checks if `key` is empty. Borrows the host.
NameCheck bidder_token_check(const std::string& key, Host& host);

}  // namespace gavel::auction
