#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The public API of links, tokens and sessions (docs/api/accounts.md). It makes their secrets; the
// auction service has their hashes, and checks each request. Loop thread only; borrows all parts.
class CredentialsAPI : public PublicHandler {
  public:
    struct Parts {
        Host& host;
        ServiceClient& auctions;
        WritePath& writes;
        const AccountLookup& lookup;
        std::string public_url = {};  // of the dashboard, without a slash at its end
    };

    CredentialsAPI(RouteGate& gate, Parts parts);

  private:
    Task<Response> list_links(JSONRequest request);
    Task<Response> create_link(const JSONRequest& request);
    Task<Response> delete_link(const JSONRequest& request);
    // Reports whether a link, other than a mailed one, still works. Does not use the link up.
    Task<Response> check_link(const JSONRequest& request);
    // Links to the caller's own account: for a second device, and for an operator to print.
    Task<Response> create_device_link(JSONRequest request);
    Task<Response> create_recovery_link(JSONRequest request);

    Task<Response> list_tokens(JSONRequest request);
    Task<Response> create_token(JSONRequest request);
    Task<Response> delete_token(const JSONRequest& request);

    Task<Response> list_sessions(JSONRequest request);
    Task<Response> end_session(const JSONRequest& request);
    Task<Response> sign_out(JSONRequest request);
    // Ends all sessions, links and tokens of the account.
    Task<Response> sign_account_out(const JSONRequest& request);

    // `credential` lacks its secret; `query` follows the secret in the link.
    Task<Response> send_link(JSONRequest request, nlohmann::json credential,
                             std::int64_t lifetime_s, std::string query);
    // The page of credentials that the client wants. `query` selects the list.
    Task<nlohmann::json> read_credentials(JSONRequest request, std::string query);
    // Revokes the caller's credential, or all those of its account.
    Task<Response> revoke_own(JSONRequest request, bool is_everywhere);
    Task<Response> revoke(const JSONRequest& request, std::string_view credential_id);

    const Parts parts_;
};

}  // namespace gavel::gateway
