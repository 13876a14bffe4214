#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

#include "services/settings/off_site_settings.h"

namespace gavel::off_site {

// Makes a repository on this machine independent of the working directory. Others stay unchanged.
std::string with_absolute_path(const std::string& repository);

// Runs the program restic on one repository, at the priority of the calling thread. One thread at a
// time.
class Restic {
  public:
    struct Call {
        std::vector<std::string> arguments;
        std::string folder = {};  // the working directory
        bool reads_new_password = false;
        bool is_awaited = false;           // by a browser, so a silent storage is given up sooner
        bool needs_all_snapshots = false;  // a listing may skip only damaged ones
    };
    struct Output {
        std::string text;
        std::string unread = {};  // restic's complaint, if it has skipped a file or a snapshot
    };

    // `work_folder` takes the cache and temporary files. "" is enough for calls that only read.
    Restic(OffSiteSettings settings, std::string work_folder);

    // Blocks. Tries again after it has removed stale locks, or spoiled files of the cache. It does
    // not repeat a backup that has made a snapshot. Throws Error.
    Output run(const Call& call, const std::stop_token& cancelled);

    // Deletes the files of the cache that have the wrong content, as after a power cut. restic 0.14
    // would use them for ever, and report them as damage of the repository. True if there were any.
    bool repair_cache(const std::stop_token& cancelled) const;

    const OffSiteSettings& settings() const { return settings_; }
    // The CPU time of all runs so far.
    std::int64_t cpu_us() const { return cpu_us_; }

  private:
    std::string cache_folder() const { return work_folder_ + "/cache"; }
    Output run_unlocking(const Call& call, const std::stop_token& cancelled);
    Output run_once(const Call& call, const std::stop_token& cancelled);

    OffSiteSettings settings_;
    std::string work_folder_;
    std::int64_t cpu_us_ = 0;
};

}  // namespace gavel::off_site
