#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/crypto.h"
#include "common/http/headers.h"

namespace gavel {

// Who sent a request, as far as a secret in the request proves it. A port determines this once
// (identify_caller()), and services pass it on with the requests that follow from it. Rights never
// depend on a name in a body or on a network address.
struct Caller {
    // The caller has the cluster's secret and acts for the installation, for example `gavel link`.
    // The house may do everything.
    bool is_house = false;
    // The SHA-256 of the caller's credential: a token or the secret in a cookie. Only the book of
    // the auction service knows whether it is valid, and whose it is.
    std::optional<Digest> credential = std::nullopt;
    // The name that a signed token proves for a caller without an account; "": there is none.
    std::string name = {};

    // True for the house, and for a caller who claims to have an account.
    bool has_credential() const { return is_house || credential.has_value(); }
    bool is_anonymous() const { return !has_credential() && name.empty(); }
    bool operator==(const Caller&) const = default;
};

// Tokens begin with this, so that scanners for leaked secrets recognise them.
inline constexpr std::string_view token_prefix = "gavel_";
// The cookie that signs a browser in. Over HTTPS it has the second name: browsers let only this
// host set such a cookie, and no other host of its domain (RFC 6265bis, section 4.1.3.2).
inline constexpr const char* sign_in_cookie = "gavel";
inline constexpr const char* sign_in_cookie_of_host = "__Host-gavel";
// Over HTTPS below a path, which that prefix does not allow. Only HTTPS can set it (4.1.3.1).
inline constexpr const char* sign_in_cookie_of_path = "__Secure-gavel";

// The secret of a browser that signs in through an OpenID Connect provider. The browser also sends
// it when the provider's page leads back here. It is no credential.
inline constexpr const char* provider_cookie = "gavel-provider";

// The value of caller_header, by which services tell each other the caller of the request that they
// work on: "house", the hex digits of the credential's SHA-256, "name:" with the hex digits of a
// proved name, or "" for an anonymous caller. A service ignores the header unless the request has
// the cluster's secret.
std::string to_header(const Caller& caller);
Caller caller_from_header(std::string_view value);

// In answers to a caller with a valid credential: the number of its account, "42". Ports count the
// requests of each account by it, and remove it from answers to clients.
inline constexpr const char* account_header = "Gavel-Account";
// Likewise, "1" for an operator's token: no port limits its requests.
inline constexpr const char* unlimited_header = "Gavel-Unlimited";

// The caller of a request with these headers. A client is known by its `Authorization: Bearer
// gavel_…`, or else by its cookie; another service of this installation names its caller.
Caller caller_of(const Headers& headers, bool is_from_service);

}  // namespace gavel
