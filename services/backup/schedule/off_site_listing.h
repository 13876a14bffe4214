#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/backup/schedule/house_progress.h"
#include "services/settings/off_site_settings.h"

namespace gavel {

// Lists the off-site repository, and tells the house what other servers have copied there. Only a
// listing shows that the house was restored elsewhere, or that a restore has left out a newer copy
// (docs/operators/restore.md). It writes nothing to the repository, so it also runs while the house
// waits.
//
// Loop thread only; borrows the host and the client.
class OffSiteListing {
  public:
    OffSiteListing(Host& host, ServiceClient& auctions, std::string data_dir);
    ~OffSiteListing() { stop(); }
    OffSiteListing(const OffSiteListing&) = delete;
    OffSiteListing& operator=(const OffSiteListing&) = delete;

    // Call it every second while this process is responsible for the repository, and else stop().
    // `interval_s` is the time between two copies.
    void follow(const OffSiteSettings& settings, const HouseProgress& house,
                std::int64_t interval_s);
    void stop();
    // Repeats a listing that has failed, because the next copy waits for it.
    void retry() { is_requested_ = has_failed_; }

    // The house may still believe that it has a repository, so follow() has work without one.
    bool may_be_awaited() const { return may_be_awaited_; }
    // A copy must wait, because the house does not know yet whether another server has replaced it.
    bool precedes_copy(const HouseProgress& house) const;
    // Why the repository shows two servers of this house, as a sentence; "" if it does not.
    const std::string& conflict() const { return conflict_; }

  private:
    struct Found;

    Task<> report_absence();
    Task<> ask_house(OffSiteSettings settings, HouseProgress house, bool is_due);
    Task<> list(OffSiteSettings settings, HouseProgress house, std::uint64_t ticket,
                bool is_in_use);
    Task<> report(Found found, std::uint64_t ticket);
    std::int64_t steady_s() const { return host_.loop().now_us() / 1'000'000; }

    Host& host_;
    ServiceClient& auctions_;
    const std::string data_dir_;

    // A change of one of these three needs a new listing before the next copy.
    OffSiteSettings settings_;
    std::string log_part_;
    bool was_waiting_ = false;

    bool has_tried_ = false;  // since that change
    bool has_failed_ = false;
    std::int64_t tried_s_ = 0;          // on the steady clock
    std::uint64_t reported_index_ = 0;  // the log has the last result from this entry on
    std::string conflict_;
    bool is_requested_ = false;
    bool may_be_awaited_ = true;
    bool is_busy_ = false;
    std::stop_source stop_;
    std::unique_ptr<Executor> thread_;  // null until it is needed
    Tasks tasks_;
};

}  // namespace gavel
