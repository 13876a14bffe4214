#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/http/routing/route_policy.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"

namespace gavel::gateway {

// Collects the gateway's rows for the audit log (docs/operators/security.md), and sends them to
// the accounts service once a second. While that service is down, rows wait here up to a limit; no
// request waits for them. Loop thread only; borrows the scheduler and the client.
class AuditQueue {
    struct Pending;

  public:
    // Records one request if its response belongs in the audit log. Call it once. It does nothing
    // after the queue was destroyed.
    struct Recorder {
        void operator()(const Response& answer) const;
        std::shared_ptr<Pending> pending;  // null: the request is not audited
    };

    // Null: there is no audit log.
    AuditQueue(Scheduler& scheduler, ServiceClient* accounts)
        : scheduler_(scheduler), accounts_(accounts) {}

    Recorder recorder(const JSONRequest& request, const Audit& audit);

    // Sends the waiting rows now. Returns true if the service has all rows.
    bool flush();

    void append_to(MetricsPage& page) const;

  private:
    struct Row {
        std::optional<AccountNumber> account;  // nothing: no valid credential
        std::string address;
        std::string action;
        std::string target;
        int status = 0;
        std::string change = {};  // a JSON object, or ""
        // These decide how many places the row may use.
        bool is_of_house = false;
        bool is_for_other = false;
        auto operator<=>(const Row&) const = default;
    };
    struct Requests {
        std::uint64_t count = 0;
        std::uint64_t place = 0;  // of the first one, among all that this queue has had
    };
    using Rows = std::map<Row, Requests>;

    void record(Pending& pending, const Response& answer);
    void note_address(const Row& row);
    void add(Row row);
    Task<> send_later(std::int64_t delay_ms);
    Task<> send();
    // Moves the oldest waiting rows to `taken`, and returns the body of a request with them.
    std::string take_oldest(Rows& taken);

    Scheduler& scheduler_;
    ServiceClient* const accounts_;
    Rows waiting_;
    std::uint64_t added_ = 0;
    std::size_t sent_rows_ = 0;  // they keep their places until the service has them
    bool is_sending_ = false;    // or will do so soon
    std::uint64_t lost_ = 0;     // requests that were not recorded
    // By the account's number modulo limits::max_known_addresses.
    std::vector<std::pair<AccountNumber, std::string>> last_addresses_;
    Lifetime lifetime_;  // for the recorders
    Tasks tasks_;
};

}  // namespace gavel::gateway
