#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/accounts_api.h"
#include "services/gateway/requests/account_lookup.h"

namespace gavel::gateway {

// The lots after the end of their auctions, by winner: `GET /api/settlement`, as JSON or as a file
// for spreadsheets, `GET /api/settlement/me`, and reminders of payments. The auction service has
// the lots, the accounts service has the names and sends the reminders. Loop thread only; borrows
// everything.
class SettlementAPI {
  public:
    SettlementAPI(Scheduler& loop, ServiceClient& auctions, AccountsAPI& accounts,
                  ServiceClient* mails = nullptr)
        : loop_(loop), auctions_(auctions), accounts_(accounts), mails_(mails) {}

    AfterCheck list(const JSONRequest& request);
    AfterCheck list_own(const JSONRequest& request);
    AfterCheck remind(const JSONRequest& request);

  private:
    struct Table;
    struct Debts;

    // Passes a page with the names of its winners to `then`.
    void read_page(const JSONRequest& request, const std::string& query, const Responder& respond,
                   UseAnswer then);
    // Adds the lots after `after` to the table, page by page, and answers with it.
    void answer_with_table(const JSONRequest& request, const std::shared_ptr<Table>& table,
                           const std::string& after, const Responder& respond);
    // Adds the lots after `after` to the debts, page by page, and then sends the reminders.
    void collect(const JSONRequest& request, const std::shared_ptr<Debts>& debts,
                 const std::string& after, const Responder& respond);
    void send_reminders(const JSONRequest& request, const std::shared_ptr<Debts>& debts,
                        const Responder& respond);

    Scheduler& loop_;
    ServiceClient& auctions_;
    AccountsAPI& accounts_;
    ServiceClient* const mails_;  // the accounts service; null: there is none
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
