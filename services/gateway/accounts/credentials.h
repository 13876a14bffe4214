#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "services/contract/account.h"

// The secrets of clients: sign-in links, cookies and tokens. The gateway makes them and forgets
// them. The auction service knows only their SHA-256.

namespace gavel::gateway {

// 128 random bits as text.
std::string new_secret(Host& host);
// Like new_secret(), but the same in all attempts of a request with an Idempotency-Key. `number`
// distinguishes the secrets of one request.
std::string secret_for(Host& host, const JSONRequest& request, std::size_t number = 0);
// The secret for the cookie of a person who signs in with a link. A repeated request, with the same
// Idempotency-Key, gets the same one. Without a key, or with a short one that others may use, too,
// it is random.
std::string cookie_secret(Host& host, std::string_view link_secret,
                          std::optional<std::string_view> idempotency_key);

// `public_url` is the dashboard's, without a slash at its end. Browsers do not send the part behind
// the # to servers, so the secret is in no log of a proxy.
std::string link_with(std::string_view secret, const std::string& public_url);
// The secret in a link; the text itself if it is no link. Borrows the text.
std::string_view secret_in(std::string_view link);

// A setup link signs a browser in like any link, and also lets it change the settings
// (docs/organisers/setup.md). It ends with a tag that only a holder of the cluster's secret can
// compute. No route returns a tag, so neither an operator nor ADMIN_TOKEN can make such a link.
std::string setup_link_with(std::string_view secret, const std::string& dashboard_url,
                            const std::string& cluster_secret);
bool is_setup_link(std::string_view link, const std::string& cluster_secret);

// {NAME: […]} with the items, each with the QR code of its `link` as `qr`. REQUIRES: there are
// items
Response answer_with_qr_codes(Scheduler& loop, const std::string& name,
                              std::vector<nlohmann::json> items);

// The values of Set-Cookie that sign a browser in and out. Scripts cannot read the cookie, and
// browsers send it only from pages of this server.
std::string set_cookie(std::string_view secret, Role role, const std::string& public_url);
std::string delete_cookie(const std::string& public_url);

// The value of Set-Cookie with which a browser begins to sign in through the provider.
std::string set_provider_cookie(std::string_view secret, const std::string& public_url);

}  // namespace gavel::gateway
