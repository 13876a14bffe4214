#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/http/json_request_handler.h"
#include "common/mail/mailer.h"
#include "common/runtime/lifetime.h"
#include "services/accounts/delivery/push_handler.h"
#include "services/accounts/mails/mails.h"
#include "services/accounts/records/directory.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel::accounts {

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
    struct Draft;

    // `since_us` is the Unix time from which notices are mailed.
    void open_outbox(std::int64_t since_us);
    Mailer& mailer() const;
    void deliver_mail(const JSONRequest& request, const Responder& respond);
    void deliver_push(const JSONRequest& request, const Responder& respond);
    void deliver(const JSONRequest& request, const Responder& respond, bool is_push);
    void read_lots(const std::shared_ptr<Draft>& draft);
    void read_sales(const std::shared_ptr<Draft>& draft);
    void read_costs(const std::shared_ptr<Draft>& draft);
    void read_invoices(const std::shared_ptr<Draft>& draft);
    void read_gift_receipts(const std::shared_ptr<Draft>& draft);
    void read_card_payment(const std::shared_ptr<Draft>& draft);
    void read_event(const std::shared_ptr<Draft>& draft);
    void read_parcel(const std::shared_ptr<Draft>& draft, AccountNumber buyer);
    void read_invitation(const std::shared_ptr<Draft>& draft);
    void read_debts(const std::shared_ptr<Draft>& draft, const std::string& after);
    void send(const std::shared_ptr<Draft>& draft);
    void remind(const JSONRequest& request, const Responder& respond);
    void take_older_messages(const JSONRequest& request, const Responder& respond);
    // Answers like remind(), but queues nothing.
    void list_reachable(const JSONRequest& request, const Responder& respond);
    void find_reachable(const std::vector<AccountNumber>& accounts, const Responder& respond,
                        std::function<void(const std::vector<AccountNumber>&)> then);
    // The log queues the mails once for each idempotency key; `key` can be "".
    void queue_reminders(const std::vector<AccountNumber>& accounts, const std::string& key,
                         const Responder& respond);
    Response describe_server(const JSONRequest& request);
    void send_test(const JSONRequest& request, const Responder& respond);
    void report_backup(const JSONRequest& request, const Responder& respond);

    const Parts parts_;
    bool has_outbox_ = false;
    Lifetime lifetime_;
};

}  // namespace gavel::accounts
