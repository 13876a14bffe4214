#pragma once

#include "services/gateway/accounts/people.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes of mails and of Web Push. The notifier has the outbox, and the accounts service sends
// the messages. Loop thread only; borrows all parts.
class MailsAPI : public PublicHandler {
  public:
    struct Parts {
        Relay& relay;
        const People& people;
    };

    MailsAPI(RouteGate& gate, Parts parts);

  private:
    Task<Response> ask_notifier(const JSONRequest& request);
    // The outbox, whatever the method of the request is.
    Task<Response> show_outbox(const JSONRequest& request);
    // The invitations and bills of a sale that the notifier has not sent.
    Task<Response> read_unsent_mails(JSONRequest request);
    // The state of the mail server, the test mail, and the key for Web Push.
    Task<Response> ask_accounts_service(const JSONRequest& request);
    // Adds a browser for Web Push to the caller's account, or removes all.
    Task<Response> change_push(JSONRequest request);

    const Parts parts_;
};

}  // namespace gavel::gateway
