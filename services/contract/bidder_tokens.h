#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/http/caller.h"
#include "common/http/response.h"

// BIDDER_TOKEN_KEY and `gavel token`: a signed token proves a free name, without an account. The
// port at which a request arrives checks the token, and sets Caller::name. Other programs make
// tokens, too, so their form is fixed:
//
//     HEX(name).EXPIRES.HEX(HMAC-SHA256(key, "gavel bidder " + HEX(name) + "." + EXPIRES))

namespace gavel {

// `expires_s`: Unix time. Throws std::runtime_error for a name that no bidder can have.
std::string make_bidder_token(std::string_view key, const std::string& name,
                              std::int64_t expires_s);

// Returns the normalised name. Throws HTTPError 401 if the signature is wrong, if the token has
// expired, or if no bidder can have its name.
std::string name_in_bidder_token(std::string_view token, std::string_view key, std::int64_t now_s);

// For a caller who lacks the token that a request needs: 401, or 403 if she has another one.
HTTPError token_refusal(const Caller& caller);

}  // namespace gavel
