#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "common/runtime/unreadable_json.h"
#include "services/gateway/backend/bid_failures.h"
#include "services/gateway/health/health_events.h"
#include "services/gateway/health/status.h"
#include "services/gateway/health/verdict.h"

namespace gavel::gateway {

// Collects the facts for the verdict on health, and keeps the last verdict.
//
// A round has two steps of at most a second each. The first asks every process whether it runs. The
// second asks about cards and mail, but only where the first has shown that an answer is possible,
// so that an outage does not fill the logs with failed probes. All callers share a round, and its
// result for limits::probe_keep_ms. Loop thread only; borrows all parts.
class HealthWatch {
  public:
    struct Parts {
        Host& host;
        ClusterStatus& cluster;
        GatewayStatus& status;
        ServiceClient& auctions;
        ServiceClient* accounts = nullptr;
        ServiceClient* notifier = nullptr;
        ServiceClient* setup = nullptr;
        std::vector<ClusterStatus::Node> coordinators;
        std::function<bool()> is_gateway_ready;
        // The id of the auction service's node in this process. Empty or 0: there is none.
        std::function<std::uint64_t()> own_node = {};
        BidFailures* bids = nullptr;
    };
    enum class Reader : std::uint8_t { anybody, staff, manager };

    explicit HealthWatch(Parts parts);

    // Also runs rounds while nobody asks, for the metric, the events and the mails about problems.
    void keep_watching() {
        tasks_.add(keep_running(&parts_.host.loop(), [this] { return watch(); }));
    }
    // A current verdict.
    Task<Verdict> read();
    // The body of GET /api/cluster. REQUIRES: the caller has not suspended since it awaited read()
    nlohmann::json describe(Reader reader) const;
    void append_to(MetricsPage& page) const;

  private:
    using Answers = std::vector<SharedProbe::Answer>;

    Task<> watch();
    Task<> report_to_accounts(std::vector<HealthProblem> problems) const;
    Task<> run_round();
    void note_services(std::vector<HealthFacts::Service> services);
    std::vector<SharedProbe::Target> coordinators_and_setup() const;
    void note_coordinators_and_setup(const Answers& answers);
    std::vector<SharedProbe::Target> providers() const;
    void note_providers(const Answers& answers);
    void decide();

    const Parts parts_;
    SharedProbe processes_probe_;
    SharedProbe providers_probe_;
    HealthFacts facts_;
    std::optional<bool> backup_service_answers_;  // nothing: none is configured
    std::optional<Verdict> verdict_;              // nothing until the first round has ended
    HealthEvents events_;
    std::int64_t fresh_until_us_ = 0;
    std::vector<Completion<Verdict>> waiting_;  // empty between rounds
    Tasks tasks_;
};

}  // namespace gavel::gateway
