#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/lifetime.h"
#include "services/runner/backups/backup_record.h"
#include "services/runner/settings.h"

namespace gavel {
namespace auction {
class AuctionBook;
}

// Makes the backups into BACKUP_DIR, and reports their failures. Loop thread only; borrows all
// parts.
class BackupSchedule {
  public:
    struct Parts {
        Host& host;
        const Settings& settings;
        ServiceClient& accounts;
        // Null while the services cannot answer a backup.
        std::function<const auction::AuctionBook*()> book;
    };

    explicit BackupSchedule(Parts parts);
    ~BackupSchedule() { stop(); }
    BackupSchedule(const BackupSchedule&) = delete;
    BackupSchedule& operator=(const BackupSchedule&) = delete;

    // Makes a backup within a second, or after the one that is running.
    void request() { is_requested_ = true; }
    // Ends a running backup without reporting a failure, and begins no other.
    void stop() { stop_.request_stop(); }

    // The member `backup` of GET /api/setup.
    nlohmann::json describe() const;
    bool is_failing() const { return record_.failed_s != 0; }

  private:
    void check();
    void begin(const BackupRecord::House& house);
    void finish(BackupRecord record);
    void mail_operators(const auction::AuctionBook& book);
    void save();
    std::int64_t now_s() const { return parts_.host.wall_clock_us() / 1'000'000; }

    const Parts parts_;
    const std::string record_path_;
    const std::string data_mount_point_;
    BackupRecord record_;
    bool is_requested_ = false;
    bool is_running_ = false;
    std::stop_source stop_;
    Lifetime lifetime_;
    const std::unique_ptr<Executor> thread_;  // last: joined before the rest is destroyed
};

}  // namespace gavel
