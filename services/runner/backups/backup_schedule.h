#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "services/runner/backups/backup_record.h"

namespace gavel {

class HouseSettings;

// Makes the backups into HouseSettings::backup_folder(), and reports their failures. Loop thread
// only; borrows all parts.
class BackupSchedule {
  public:
    struct Parts {
        Host& host;
        const HouseSettings& house;
        ServiceClient& auctions;
        ServiceClient& accounts;
    };

    explicit BackupSchedule(Parts parts);
    ~BackupSchedule() { stop(); }
    BackupSchedule(const BackupSchedule&) = delete;
    BackupSchedule& operator=(const BackupSchedule&) = delete;

    // Makes a backup within a second, or after the one that is running.
    void request() { is_requested_ = true; }
    // Ends a running backup without reporting a failure, and begins no other.
    void stop() { stop_.request_stop(); }

    // The member `backup` of GET /api/setup; null without a folder.
    nlohmann::json describe();
    bool is_failing() const { return record_.failed_s != 0; }

  private:
    void follow_folder();
    void check();
    void decide(const BackupRecord::House& house);
    void begin(const BackupRecord::House& house);
    void finish(BackupRecord record);
    void mail_operators(const std::vector<std::uint64_t>& operators);
    void save();
    std::int64_t now_s() const { return parts_.host.wall_clock_us() / 1'000'000; }

    const Parts parts_;
    const std::string record_path_;
    const std::string data_mount_point_;
    BackupRecord record_;
    bool is_requested_ = false;
    bool is_asking_ = false;  // for the state of the house
    bool is_running_ = false;
    std::stop_source stop_;
    Lifetime lifetime_;
    const std::unique_ptr<Executor> thread_;  // last: joined before the rest is destroyed
};

}  // namespace gavel
