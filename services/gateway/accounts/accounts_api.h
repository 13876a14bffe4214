#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/people.h"
#include "services/gateway/accounts/sign_in_api.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The public API of accounts (docs/api/accounts.md). It joins what two services know: the auction
// service has rights and credentials, and checks every change; the accounts service reads and
// changes people. Loop thread only; borrows all parts.
class AccountsAPI : public PublicHandler {
  public:
    struct Parts {
        Host& host;
        ServiceClient& auctions;
        const People& people;
        SignInAPI& sign_in;
        WritePath& writes;
        std::string public_url = {};  // of the dashboard, without a slash at its end
    };

    AccountsAPI(RouteGate& gate, Parts parts);

  private:
    using Numbers = std::vector<AccountNumber>;
    Task<Response> list_accounts(JSONRequest request);
    Task<Response> read_one_account(JSONRequest request);
    Task<Response> create_accounts(JSONRequest request);
    Task<Response> change_account(JSONRequest request);
    Task<Response> merge_account(JSONRequest request);
    // The postal address, and the first e-mail address of a guest.
    Task<Response> set_address(JSONRequest request);
    Task<Response> give_email(JSONRequest request);
    // The name and these two for several guests. Each entry is accepted or refused by itself.
    Task<Response> change_contacts(JSONRequest request);
    Task<Response> delete_account(JSONRequest request);
    Task<Response> remove_card(const JSONRequest& request);
    Task<Response> read_audit_log(JSONRequest request);

    // A page of the auction service's list. `query` has the parameters that follow `after`.
    Task<nlohmann::json> read_page(JSONRequest request, AccountNumber after, std::string query);
    // Everything about those of these accounts that exist.
    Task<nlohmann::json> find_accounts(JSONRequest request, Numbers wanted);
    // For a caller who does not work at the desk.
    Task<Response> list_known_names(JSONRequest request, CallerAccount caller, Numbers wanted);
    // For a screen that the whole room sees. The caller's own name is no exception.
    Task<Response> list_public_names(JSONRequest request, CallerAccount caller, Numbers wanted);
    Task<Response> change_own_sign_in(JSONRequest request);
    // Stores the name, unless it is "", and answers with the account.
    Task<Response> change_name(JSONRequest request, CallerAccount caller, nlohmann::json account,
                               std::string name);
    Task<Response> change_contact(JSONRequest request, AccountNumber number, nlohmann::json entry);
    // Sends the request's body to this path of the accounts service.
    Task<Response> send_body(const JSONRequest& request, std::string path) const;

    const Parts parts_;
};

}  // namespace gavel::gateway
