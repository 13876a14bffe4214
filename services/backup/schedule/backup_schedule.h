#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/backup/schedule/backup_pace.h"
#include "services/backup/schedule/backup_record.h"
#include "services/backup/schedule/off_site_listing.h"
#include "services/backup/schedule/off_site_schedule.h"

namespace gavel {

class HouseSettings;

// Makes the backups into BACKUP_DIR or the default folder, and their off-site copies, and keeps
// their state for the verdict on health. Loop thread only; borrows all parts.
class BackupSchedule {
  public:
    struct Parts {
        Host& host;
        const HouseSettings& house;
        ServiceClient& auctions;
        // This process is the one that makes the off-site copies at present.
        std::function<bool()> is_responsible;
        // See auction::needs_backups(). Null in a process without a node, which must ask.
        std::function<bool()> needs_backups;
    };

    explicit BackupSchedule(Parts parts);
    ~BackupSchedule() { stop(); }
    BackupSchedule(const BackupSchedule&) = delete;
    BackupSchedule& operator=(const BackupSchedule&) = delete;

    // Where this process keeps its scheduled backups; "": nowhere.
    std::string folder() const;
    // There is such a folder, or an off-site repository.
    bool makes_backups() const;
    // Makes a backup within a second, or after the one that is running.
    void request();
    // Ends a running backup without reporting a failure, and begins no other.
    void stop();

    // The member `backup` of GET /api/setup; null without a folder.
    nlohmann::json describe();
    // Its member `off_site`; null without a repository.
    nlohmann::json describe_off_site();
    bool is_failing() const { return record_.failed_s != 0 || off_site_.is_failing(); }

  private:
    struct Run;

    bool has_chosen_folder() const;
    void follow_settings();
    Task<> watch();
    Task<> check();
    // Nothing if neither a backup nor a copy is due.
    std::optional<Run> plan_run(HouseProgress house);
    Task<> carry_out(Run run);
    void finish_backup(const Run& run);
    std::int64_t interval_s() const;
    void save();
    std::int64_t now_s() const { return parts_.host.wall_clock_us() / 1'000'000; }

    const Parts parts_;
    const std::string record_path_;
    const std::string data_mount_point_;
    const std::string default_folder_;
    std::int64_t needed_since_s_ = 0;  // when this process learned that the house needs backups
    std::uint64_t saved_people_version_ = 0;
    BackupRecord record_;
    BackupPace pace_;
    OffSiteSchedule off_site_;
    OffSiteListing listing_;
    const char* pause_ = nullptr;  // why this class holds up the off-site copy
    bool is_requested_ = false;
    bool is_asking_ = false;  // for the state of the house
    bool is_running_ = false;
    std::stop_source stop_;
    const std::unique_ptr<Executor> thread_;
    Tasks tasks_;
};

}  // namespace gavel
