#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <stop_token>
#include <string>

#include "common/host/host.h"
#include "common/runtime/retention_clock.h"
#include "common/runtime/task.h"
#include "services/backup/schedule/backup_place.h"
#include "services/backup/schedule/backup_record.h"
#include "services/backup/schedule/house_progress.h"
#include "services/settings/off_site_settings.h"

namespace gavel {
namespace off_site {
class Repository;
}

// The part of BackupSchedule that works on the off-site repository: copies, clean-ups and trial
// restores. Loop thread only; borrows the host.
class OffSiteSchedule {
  public:
    OffSiteSchedule(Host& host, std::string data_dir);
    ~OffSiteSchedule() { stop(); }
    OffSiteSchedule(const OffSiteSchedule&) = delete;
    OffSiteSchedule& operator=(const OffSiteSchedule&) = delete;

    // Call both every second. They cancel the work that this process may no longer do.
    void follow_settings(const OffSiteSettings& settings, bool is_responsible);
    void follow_house(const HouseProgress& house);
    // Cancels all work without reporting a failure.
    void stop();

    // This process is the one that writes to the repository.
    bool is_active() const { return repository_ != nullptr; }
    bool is_failing() const { return !failure().cause.empty(); }
    bool is_copying() const { return work_ == Work::copy || work_ == Work::copy_and_check; }
    bool can_copy() const { return is_active() && work_ == Work::none; }
    bool needs_copy(std::int64_t interval_s) const;
    // Makes the next copy due, and also a clean-up or trial restore that has failed.
    void request();

    // Call when the backup for the next copy begins.
    void begin_run();
    // Copies the backup in `folder`. With "", it first makes one in DATA_DIR. The result is the CPU
    // time in microseconds. REQUIRES: can_copy()
    Task<std::int64_t> copy(std::string folder);
    // Begins a clean-up or a trial restore, if one is due.
    void maintain();

    // The member `off_site` of GET /api/setup, without `is_forked`. `pause` is the caller's own
    // reason for one, or null.
    nlohmann::json describe(const char* pause, std::int64_t interval_s) const;

  private:
    enum class Work : std::uint8_t { none, copy, copy_and_check, clean_up };
    struct Result;
    struct CopyJob;
    using Job = std::function<void(Result&, const std::stop_token& cancelled)>;

    void activate(const std::string& subject);
    Task<Result> submit(Executor& thread, Job job);
    Executor& writer();
    void finish_copy(const Result& result);
    Task<> clean_up();
    Task<> try_restore();
    void finish_chore(OffSiteRecord::Chore& chore, const char* name, const Result& result);
    void report(const char* name, const Diagnosis& before, const Diagnosis& now);
    const Diagnosis& failure() const;
    void save();
    std::string own_folder() const { return off_site_backup_folder(data_dir_); }
    std::string record_path() const { return data_dir_ + "/off-site.json"; }
    std::int64_t now_s() const { return host_.wall_clock_us() / 1'000'000; }

    Host& host_;
    const std::string data_dir_;

    OffSiteSettings settings_;
    bool is_responsible_ = false;
    HouseProgress house_;
    std::int64_t restored_s_ = 0;  // when this process first saw the last wait; 0: it saw none
    std::shared_ptr<off_site::Repository> repository_;  // only writer_ calls it
    OffSiteRecord record_;
    RetentionClock retention_clock_;

    bool has_own_folder_;
    std::int64_t own_folder_needed_us_;  // on the steady clock
    std::string copied_folder_;          // of the last copy

    bool is_requested_ = false;
    Work work_ = Work::none;  // of writer_
    bool is_trying_restore_ = false;
    std::stop_source stop_;
    // Null until they are needed. A trial restore takes no lock, so copies continue beside it.
    std::unique_ptr<Executor> writer_;
    std::unique_ptr<Executor> reader_;
    Tasks tasks_;
};

}  // namespace gavel
