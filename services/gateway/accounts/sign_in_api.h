#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/operator_link.h"
#include "services/gateway/accounts/people.h"
#include "services/gateway/accounts/setup_sessions.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes by which a person signs in (docs/api/accounts.md), or follows another link of a mail.
// The accounts service checks a passkey, a code, a mailed link or the provider's answer; the
// auction service exchanges a link for a cookie. Loop thread only; borrows all parts.
class SignInAPI : public PublicHandler {
  public:
    struct Parts {
        Host& host;
        const People& people;
        WritePath& writes;
        const AccountLookup& lookup;
        const OperatorLink& operator_link;
        SetupSessions& setup_sessions;
        AccessMode access = AccessMode::open;
        std::string public_url = {};  // of the dashboard, without a slash at its end
    };

    SignInAPI(RouteGate& gate, Parts parts);

    // Sends a link to the `email` of the request. It signs in to this account, unless the address
    // has one.
    Task<Response> mail_link(JSONRequest request, std::optional<CallerAccount> caller);

  private:
    // The caller's account, or null, and the ways to sign in.
    Task<Response> describe_caller(JSONRequest request);
    Task<Response> sign_in(const JSONRequest& request);
    // The browser goes to the OpenID Connect provider, and returns to the second route.
    Task<Response> begin_with_provider(JSONRequest request);
    Task<Response> return_from_provider(JSONRequest request);
    // For a provider that returns by POST. Browsers send no cookie with a form of another site, but
    // they do with the GET to which this route redirects.
    Task<Response> take_form_of_provider(const JSONRequest& request);
    // Leads to the page that asks. It changes nothing, since scanners of mails open every link.
    Task<Response> offer_to_unsubscribe(const JSONRequest& request);
    // Ends the messages to an e-mail address. Mail programs send this request, too (RFC 8058).
    Task<Response> unsubscribe(const JSONRequest& request);

    // A person who signs in.
    struct Guest {
        std::string cookie;       // its secret
        std::string name = {};    // "": keeps the present one
        bool keeps_name = false;  // `name` is only for an account without one
        bool has_setup_link = false;
    };

    // Asks the accounts service whose identity this proof proves, and signs the person in.
    Task<Response> prove(JSONRequest request, nlohmann::json proof, Guest guest);
    Task<Response> redeem(JSONRequest request, std::string link_secret, Guest guest);
    // Stores what is known about the guest, and answers with the account and the cookie.
    Task<Response> welcome(JSONRequest request, nlohmann::json account, Guest guest);
    Task<Response> store_name(JSONRequest request, AccountNumber account, Guest guest);

    const Parts parts_;
};

}  // namespace gavel::gateway
