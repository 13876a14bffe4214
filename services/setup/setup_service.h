#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "services/gateway/health/status.h"
#include "services/settings/settings.h"

namespace gavel {

class AuctionNode;
class HouseSettings;
class MetricsPage;
class SetupAgent;
struct SetupReports;

// The work behind the page Setup (docs/organisers/setup.md). It saves changes, shows what the
// responsible processes really use, and passes tests and backups to their SetupAgent. It has no
// port. Only the gateway of this process calls it, after checking the caller
// (gateway/house/setup_api.h). Loop thread only; borrows all parts.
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
    ~SetupService() override { request_tasks().clear(); }

    // As of the last reports, for which the gateway's watch on health asks regularly.
    void append_to(MetricsPage& page) const;

  private:
    // Runs the part of the start that needs the book. Returns false while the book is not
    // available.
    bool finish_start();
    Task<> wait_for_book();

    Task<SetupReports> ask_processes();
    std::string own_name() const;
    void note_off_site(const SetupReports& reports);
    ServiceClient& agent_for(const SetupReports& reports, SetupPart part);
    // The parts whose responsible process has not answered.
    std::vector<SetupPart> unknown_parts(const SetupReports& reports) const;
    void require_known(const SetupReports& reports, SetupPart part) const;

    Task<Response> read();
    Task<Response> list_problems();
    nlohmann::json describe(const SetupReports& reports);
    nlohmann::json describe_address(const std::string& former_url) const;
    void advance_start(const SetupReports& reports);

    Task<Response> change(JSONRequest request);
    // Throws HTTPError unless this process can back up into the folder.
    Task<> require_backup_folder(std::string folder);
    Task<Response> save(nlohmann::json change, SetupReports reports);
    Task<> save_for_trial(SettingValues values);
    Task<> save_on_machine(SettingValues values);
    Task<Response> dismiss(JSONRequest request);
    Task<Response> test(const JSONRequest& request);
    Task<Response> back_up_now(JSONRequest request);
    Task<Response> pass_to_backups(const JSONRequest& request);
    // REQUIRES: `part` is one of the constants in setup_part, which outlive the task
    Task<Response> pass_to(SetupPart part, JSONRequest request);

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
    Tasks tasks_;
};

}  // namespace gavel
