#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "services/gateway/health/status.h"
#include "services/settings/settings.h"

namespace gavel {

class AuctionNode;
class HouseSettings;
class MetricsPage;
class SetupAgent;
struct SetupReports;

// The work behind the page Setup (docs/setup.md). It saves changes, shows what the responsible
// processes really use, and passes tests and backups to their SetupAgent. It has no port. Only the
// gateway of this process calls it, after checking the caller (gateway/setup_api.h). Loop thread
// only; borrows all parts.
class SetupService : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        const Settings& settings;  // of the start
        HouseSettings& house;
        SetupAgent& agent;
        AuctionNode* node;  // null if this process has none
        // The other processes that have an agent, each with its name as `address`.
        gateway::ClusterStatus::Nodes others;
        // Finishes the pending requests, and starts the process again.
        std::function<void()> restart;
    };

    explicit SetupService(Parts parts);

    // As of the last reports, for which the gateway's watch on health asks regularly.
    void append_to(MetricsPage& page) const;

  private:
    // Runs the part of the start that needs the book. Returns false while the book is not
    // available.
    bool finish_start();
    void wait_for_book();

    // `then` may throw HTTPError. The second function first reads the house's newest settings.
    using UseReports = std::function<void(const SetupReports&)>;
    void ask_processes(const Responder& respond, const UseReports& then);
    void with_reports(const Responder& respond, const UseReports& then);
    std::string own_name() const;
    void note_off_site(const SetupReports& reports);
    ServiceClient& agent_for(const SetupReports& reports, SetupPart part);
    // The parts whose responsible process has not answered.
    std::vector<SetupPart> unknown_parts(const SetupReports& reports) const;
    void require_known(const SetupReports& reports, SetupPart part) const;

    void read(const JSONRequest& request, const Responder& respond);
    void list_problems(const JSONRequest& request, const Responder& respond);
    nlohmann::json describe(const SetupReports& reports);
    nlohmann::json describe_address(const std::string& former_url) const;
    void advance_start(const SetupReports& reports);

    void change(const JSONRequest& request, const Responder& respond);
    void save(const nlohmann::json& change, const SetupReports& reports, const Responder& respond);
    void save_for_trial(const SettingValues& values);
    void save_on_machine(const SettingValues& values);
    void dismiss(const JSONRequest& request, const Responder& respond);
    void test(const JSONRequest& request, const Responder& respond);
    void back_up_now(const JSONRequest& request, const Responder& respond);
    void pass_to_backups(const JSONRequest& request, const Responder& respond);
    void pass_to(SetupPart part, const JSONRequest& request, const Responder& respond);

    // This process is the whole installation.
    bool is_single() const;
    // The setting is read-only because it is not.
    bool is_fixed(const std::string& name) const;
    // The code of the reason why the page cannot change any setting; null if it can.
    const char* read_only_because() const;
    // Throws HTTPError unless the change is possible and valid.
    Environment checked_change(const nlohmann::json& change, const SetupReports& reports) const;

    const Parts parts_;
    InProcessServiceClient own_agent_;
    std::vector<std::string> asked_;  // the names of the processes in the last round of probe_
    gateway::SharedProbe probe_;
    std::int64_t started_us_;                       // of the process, or of the settings in force
    std::optional<SettingValues> shown_values_;     // those settings; nothing before the first read
    bool has_saved_ = false;                        // since started_us_
    std::optional<std::int64_t> uncopied_since_s_;  // nothing: the off-site copy lacks no change
    bool has_finished_start_ = false;
    bool is_restarting_ = false;
    Lifetime lifetime_;
};

}  // namespace gavel
