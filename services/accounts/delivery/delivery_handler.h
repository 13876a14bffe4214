#pragma once

#include <string>
#include <vector>

#include "common/http/json_request_handler.h"
#include "common/mail/mailer.h"
#include "common/runtime/task.h"
#include "services/accounts/delivery/push_handler.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel::accounts {

class Draft;

// The transports of the notifier's outbox, mail and Web Push, and the operators' routes about mails
// (README.md). The outbox knows only account numbers. Address, language and the state of each lot
// are read when a mail is sent, so a mail says nothing that is no longer true. Loop thread only;
// borrows all parts.
class DeliveryHandler : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        Directory& directory;
        const Sealer& links;
        PushHandler& pushes;
        Mailer& mailer;
        std::string public_url = {};
    };
    explicit DeliveryHandler(Parts parts);

    // With a mail server: creates the outbox for mails in the log, unless it is there.
    void start();
    // False while there is a mail server, but the log has no outbox yet.
    bool is_ready() const { return !parts_.mailer.has_server() || has_outbox_; }

  private:
    // Tries until it succeeds.
    Task<> open_outbox();
    // Throws HTTPError 404 without a mail server.
    Mailer& mailer() const;
    Task<Response> send(Mail mail);

    Task<Response> deliver_mail(const JSONRequest& request);
    Task<Response> deliver_push(const JSONRequest& request);
    Task<Response> deliver(JSONRequest request, bool is_push);
    // For `served`, see PushHandler::send().
    Task<Response> push(const Draft& draft, const House& house, const std::string& served);
    Mail compose(const Draft& draft, const House& house) const;

    Task<Response> remind(const JSONRequest& request);
    // Answers like remind(), but queues nothing.
    Task<Response> list_reachable(JSONRequest request);
    Task<std::vector<AccountNumber>> find_reachable(std::vector<AccountNumber> accounts);
    // The log queues the mails once for each idempotency key; `key` can be "".
    Task<Response> queue_reminders(std::vector<AccountNumber> accounts, std::string key);

    Response describe_server(const JSONRequest& request);
    Task<Response> send_test(JSONRequest request);

    const Parts parts_;
    bool has_outbox_ = false;
    Tasks tasks_;
};

}  // namespace gavel::accounts
