#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/lifetime.h"
#include "services/runner/backups/backup_download.h"
#include "services/runner/backups/backup_schedule.h"
#include "services/runner/settings.h"
#include "services/runner/setup/outage_watch.h"

namespace gavel {

// The work behind the page Setup (docs/setup.md): it shows, tests and saves the settings of this
// process, and owns its backups. It has no port. Only the gateway of this process calls it, after
// checking the caller (gateway/setup_api.h). Loop thread only; borrows all parts.
class SetupService : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        const Environment& environment;  // from which the settings were read
        const Settings& settings;
        ServiceClient& accounts;
        std::function<const auction::AuctionBook*()> book;  // see BackupSchedule
        std::function<std::string()> log_id;                // "" until the log is open
        std::function<bool()> has_other_machines;
        // Finishes the pending requests, and starts the process again.
        std::function<void()> restart;
    };

    explicit SetupService(Parts parts);
    ~SetupService() override { shut_down(); }
    SetupService(const SetupService&) = delete;
    SetupService& operator=(const SetupService&) = delete;

    // Cancels running tests and backups.
    void shut_down();
    void append_to(MetricsPage& page) const;

  private:
    using Test = std::function<Diagnosis(const std::stop_token& cancelled)>;

    // Runs the part of the start that needs the book. Returns false while the book is not
    // available.
    bool finish_start();
    void wait_for_book();

    Response describe(const JSONRequest& request);
    nlohmann::json describe_address(const std::string& former_url) const;
    void change(const JSONRequest& request, const Responder& respond);
    void save(const Environment& changed, const Responder& respond);
    void test(const JSONRequest& request, const Responder& respond);
    Response back_up_now(const JSONRequest& request);
    void download(const JSONRequest& request, const Responder& respond);
    Response list_problems(const JSONRequest& request);
    Response dismiss(const JSONRequest& request);

    // The code of the reason why the page cannot change settings; null if it can.
    const char* read_only_because() const;
    void require_changeable() const;
    Test test_of_folder(const std::string& folder) const;
    // Runs `work` on the thread, and then calls `then` on the loop. Throws HTTPError 503 while
    // another test is running.
    void run_test(Test work, std::function<void(const Diagnosis&)> then);

    const Parts parts_;
    const std::int64_t started_us_;
    bool is_testing_ = false;
    bool is_restarting_ = false;
    std::stop_source stop_test_;
    std::unique_ptr<OutageWatch> outages_;       // null before finish_start()
    std::unique_ptr<BackupDownload> downloads_;  // null unless Settings::has_all_data()
    std::unique_ptr<BackupSchedule> backups_;    // also null without BACKUP_DIR
    Lifetime lifetime_;
    std::unique_ptr<Executor> thread_;  // null before the first test; joined first
};

}  // namespace gavel
