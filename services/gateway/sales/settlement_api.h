#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/gateway/accounts/people.h"
#include "services/gateway/requests/account_lookup.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The lots after the end of their auctions, by winner: `GET /api/settlement`, as JSON or as a file
// for spreadsheets, `GET /api/settlement/me`, and reminders of payments. The auction service has
// the lots, the accounts service has the names and sends the reminders. Loop thread only; borrows
// everything.
class SettlementAPI : public PublicHandler {
  public:
    SettlementAPI(RouteGate& gate, Scheduler& loop, ServiceClient& auctions, const People& people,
                  const AccountLookup& lookup);

  private:
    Task<Response> list(JSONRequest request);
    Task<Response> list_own(JSONRequest request);
    Task<Response> remind(JSONRequest request);

    struct Table;
    struct Debts;

    // `query` has the parameters, each with its "&".
    Task<nlohmann::json> read_page(JSONRequest request, std::string query);
    // The same with the names and addresses of its winners.
    Task<nlohmann::json> read_named_page(JSONRequest request, std::string query);
    Task<Response> list_as_table(JSONRequest request);
    Task<Debts> collect_debts(JSONRequest request);

    Scheduler& loop_;
    ServiceClient& auctions_;
    const People& people_;
    const AccountLookup& lookup_;
};

}  // namespace gavel::gateway
