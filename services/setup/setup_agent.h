#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/runtime/task.h"
#include "services/backup/diagnosis.h"
#include "services/backup/schedule/backup_download.h"
#include "services/backup/schedule/backup_schedule.h"
#include "services/setup/setup_report.h"

namespace gavel {

class AuctionNode;

// One process's part in the page Setup. A gateway's SetupService calls it, on the port of a node,
// of the accounts service or of the backup service, which consists of nothing else.
//
//     GET /setup/report     a SetupReport
//     POST /setup/test      tests settings from this process, as POST /api/setup/test describes
//     POST /setup/backup    makes the next scheduled backup now
//     GET /setup/backup     a new backup as an archive
//
// Loop thread only; borrows all parts.
class SetupAgent : public JSONRequestHandler {
  public:
    struct Parts {
        Host& host;
        const Settings& settings;  // of the start
        HouseSettings& house;
        AuctionNode* node;  // null if this process has none
        ServiceClient& auctions;
    };

    explicit SetupAgent(const Parts& parts);
    ~SetupAgent() override;
    SetupAgent(const SetupAgent&) = delete;
    SetupAgent& operator=(const SetupAgent&) = delete;

    SetupReport report();
    // Mails about problems reach somebody. Nothing if the auction service cannot tell.
    Task<std::optional<bool>> has_operator_address() const;
    // The member `outage` of GET /api/setup; null also if the auction service cannot tell.
    Task<nlohmann::json> last_outage() const;
    // Cancels running tests and backups.
    void shut_down();
    void append_to(MetricsPage& page) const;

  private:
    using Test = std::function<Diagnosis(const std::stop_token& cancelled)>;

    bool uses(SetupPart part) const;
    Response send_report(const JSONRequest& request);
    Task<Response> test(const JSONRequest& request);
    Response back_up_now(const JSONRequest& request);
    void download(const JSONRequest& request, const Responder& respond);

    Task<Response> test_repository(OffSiteSettings tried);
    Test test_of_folder(const std::string& folder) const;
    // Runs `work` on the thread. Throws HTTPError 503 while another test is running.
    Task<Response> run_test(Test work);

    const Parts parts_;
    bool is_testing_ = false;
    std::stop_source stop_test_;
    std::unique_ptr<BackupDownload> downloads_;  // null unless this process makes backups
    std::unique_ptr<BackupSchedule> backups_;    // likewise
    std::unique_ptr<Executor> thread_;           // null before the first test; joined first
};

}  // namespace gavel
