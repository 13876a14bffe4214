#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// The public API of links, tokens and sessions (docs/accounts.md). It makes their secrets; the
// auction service has their hashes, and checks each request. Loop thread only; borrows all parts.
class CredentialsAPI {
  public:
    struct Parts {
        Host& host;
        ServiceClient& auctions;
        WritePath& writes;
        const AccountLookup& lookup;
        std::string public_url = {};  // of the dashboard, without a slash at its end
    };

    explicit CredentialsAPI(Parts parts) : parts_(std::move(parts)) {}

    void list_links(const JSONRequest& request, const Responder& respond);
    void create_link(const JSONRequest& request, const Responder& respond);
    void delete_link(const JSONRequest& request, const Responder& respond);
    // Reports whether a link, other than a mailed one, still works. Does not use the link up.
    void check_link(const JSONRequest& request, const Responder& respond);
    // Links to the caller's own account: for a second device, and for an operator to print.
    AfterCheck create_device_link(const JSONRequest& request);
    AfterCheck create_recovery_link(const JSONRequest& request);

    void list_tokens(const JSONRequest& request, const Responder& respond);
    AfterCheck create_token(const JSONRequest& request);
    void delete_token(const JSONRequest& request, const Responder& respond);

    void list_sessions(const JSONRequest& request, const Responder& respond);
    void end_session(const JSONRequest& request, const Responder& respond);
    void sign_out(const JSONRequest& request, const Responder& respond);
    // Ends all sessions, links and tokens of the account.
    void sign_account_out(const JSONRequest& request, const Responder& respond);

  private:
    // `credential` lacks its secret; `query` follows the secret in the link.
    void send_link(const JSONRequest& request, nlohmann::json credential, std::int64_t lifetime_s,
                   const std::string& query, const Responder& respond);
    void revoke(const JSONRequest& request, std::string_view credential_id,
                const Responder& respond);

    const Parts parts_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
