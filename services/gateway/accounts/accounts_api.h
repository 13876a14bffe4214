#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/operator_link.h"
#include "services/gateway/accounts/setup_sessions.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// The public API of accounts (docs/accounts.md). It makes the secrets of clients, and joins
// what two services know: the auction service has rights and credentials, and checks every change;
// the accounts service reads and changes people. While the accounts service is down, accounts have
// no names, and everything else works. Loop thread only; borrows all parts.
class AccountsAPI {
  public:
    struct Parts {
        Host& host;
        ServiceClient& auctions;
        ServiceClient* accounts;  // null: accounts have no names, and there is no audit log
        WritePath& writes;
        const AccountLookup& lookup;
        const OperatorLink& operator_link;
        AccessMode access = AccessMode::open;
        std::string public_url = {};              // of the dashboard, without a slash at its end
        SetupSessions* setup_sessions = nullptr;  // null: no link is a setup link
    };

    explicit AccountsAPI(Parts parts) : parts_(std::move(parts)) {}

    void describe_caller(const JSONRequest& request, const Responder& respond);
    void sign_in(const JSONRequest& request, const Responder& respond);
    // The browser goes to the OpenID Connect provider, and returns to the second route.
    void begin_with_provider(const JSONRequest& request, const Responder& respond);
    void return_from_provider(const JSONRequest& request, const Responder& respond);
    // For a provider that returns by POST. Browsers send no cookie with a form of another site, but
    // they do with the GET to which this route redirects.
    void take_form_of_provider(const JSONRequest& request, const Responder& respond);
    // Leads to the page that asks. It changes nothing, since scanners of mails open every link.
    void offer_to_unsubscribe(const JSONRequest& request, const Responder& respond);
    // Ends the messages to an e-mail address. Mail programs send this request, too (RFC 8058).
    void unsubscribe(const JSONRequest& request, const Responder& respond);

    AfterCheck list_accounts(const JSONRequest& request);
    AfterCheck read_one_account(const JSONRequest& request);
    void create_accounts(const JSONRequest& request, const Responder& respond);
    AfterCheck change_account(const JSONRequest& request);
    void merge_account(const JSONRequest& request, const Responder& respond);
    // The postal address, and the first e-mail address of a guest.
    AfterCheck set_address(const JSONRequest& request);
    AfterCheck give_email(const JSONRequest& request);
    AfterCheck delete_account(const JSONRequest& request);

    void read_audit_log(const JSONRequest& request, const Responder& respond);
    // Adds a browser for Web Push to the caller's account, or removes all.
    AfterCheck change_push(const JSONRequest& request);
    // The state of the mail server, the test mail, and the key for Web Push.
    void ask_about_mails(const JSONRequest& request, const Responder& respond);

    using UseObject = std::function<void(const nlohmann::json&)>;
    // What a reader may know of people.
    enum class Sight : std::uint8_t {
        public_names,  // of those who have bid or sold, unless the house hides names
        names,
        contacts,  // names and addresses
    };
    // Passes `names` and `emails` on, both by the numbers of the accounts; they are empty if that
    // is impossible.
    void find_people(const JSONRequest& request, const std::vector<AccountNumber>& accounts,
                     Sight sight, UseObject then);

  private:
    // Adds their names, and perhaps addresses, to objects that have a `number`.
    void add_names(const JSONRequest& request, nlohmann::json accounts, Sight sight,
                   UseObject then);
    // Stores a name that was read by read_account_name(); with `keeps_name` only as the first one.
    void set_name(const JSONRequest& request, AccountNumber account, const std::string& name,
                  bool keeps_name, std::function<void(Response)> then);
    // `with_business` adds `has_open_business`: the house must be able to reach this person.
    void read_account(const JSONRequest& request, AccountNumber account, bool with_business,
                      const Responder& respond, UseAnswer then);
    // Answers with the caller's account, or null, and the ways to sign in.
    void describe(const JSONRequest& request, const nlohmann::json& account,
                  const Responder& respond);
    // A person who signs in.
    struct Guest {
        std::string cookie;     // its secret
        std::string name = {};  // "": keeps the present one
        // What the accounts service knows about a person without an account; "": nothing.
        std::string identity = {};
        bool keeps_name = false;  // `name` is only for an account without one
        bool has_setup_link = false;
    };
    // Sends a link to the `email` of the request. It signs in to this account, unless the address
    // has one.
    void mail_link(const JSONRequest& request, std::optional<AccountNumber> account,
                   const Responder& respond);
    // Asks the accounts service whose identity this proof proves, and signs the person in.
    void prove(const JSONRequest& request, const nlohmann::json& proof, const Guest& guest,
               const Responder& respond);
    void redeem(const JSONRequest& request, const std::string& link_secret, const Guest& guest,
                const Responder& respond);
    // Stores what is known about the guest, and answers with the account and the cookie.
    void welcome(const JSONRequest& request, const nlohmann::json& account, const Guest& guest,
                 const Responder& respond);
    AfterCheck change_own_sign_in(const JSONRequest& request, AccountNumber account);
    // Stores the name, unless it is "", and answers with the account.
    void change_name(const JSONRequest& request, const CallerAccount& caller,
                     nlohmann::json account, const std::string& name, const Responder& respond);
    // Answers with everything about these accounts. `found`: those up to `after`, by number.
    void find_accounts(const JSONRequest& request, const std::vector<AccountNumber>& accounts,
                       const nlohmann::json& found, AccountNumber after, const Responder& respond);
    void answer_with_names(const JSONRequest& request, const nlohmann::json& page,
                           const Responder& respond);
    // For a caller who does not work at the desk.
    void answer_with_known_names(const JSONRequest& request, const CallerAccount& caller,
                                 const std::vector<AccountNumber>& wanted,
                                 const Responder& respond);
    // For a screen that the whole room sees. The caller's own name is no exception.
    void answer_with_public_names(const JSONRequest& request, const CallerAccount& caller,
                                  const std::vector<AccountNumber>& wanted,
                                  const Responder& respond);
    ServiceClient& accounts_service() const;

    const Parts parts_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
