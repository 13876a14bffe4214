#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <utility>

#include "services/backup/off_site/off_site_error.h"
#include "services/backup/off_site/restic.h"
#include "services/backup/off_site/snapshots.h"
#include "services/settings/off_site_settings.h"

namespace gavel::off_site {

// Deletes a folder with a fetched backup at the end of its scope. Give it the same path each time,
// so that the next use also deletes what a killed process has left.
class ScratchFolder {
  public:
    explicit ScratchFolder(std::string path) : path_(std::move(path)) {}
    ~ScratchFolder();
    ScratchFolder(const ScratchFolder&) = delete;
    ScratchFolder& operator=(const ScratchFolder&) = delete;

    const std::string& path() const { return path_; }

  private:
    const std::string path_;
};

// The restic repository with the off-site copy. Keep the object from one copy to the next, because
// it remembers the last snapshot. One thread at a time.
//
// The operations block, and end within three seconds of their cancellation. They throw Error, or
// another std::runtime_error if a file of this machine cannot be used.
class Repository {
  public:
    struct Copy {
        std::string folder;        // with a complete backup
        Generations generations;   // of the house's log
        std::int64_t began_s = 0;  // Unix time of the last restore; 0: unknown
        // Pass false once a copy has succeeded, so that a lost repository is reported.
        bool may_create = true;
    };

    // Touches nothing yet. Its own files are in `data_dir`/off-site; "" is enough for list() and
    // fetch().
    Repository(OffSiteSettings settings, const std::string& data_dir);

    // Checks that the house with this log can use the repository. With `may_write`, it also creates
    // a missing repository, and tries a write.
    void test(const std::string& log_id, bool may_write, const std::stop_token& cancelled);

    // Adds a snapshot. The folder must not change meanwhile. It starts restic once. Only
    // the first copy, and one after a failure, also list the snapshots, and refuse the repository
    // of another house.
    Snapshot copy(const Copy& wanted, const std::stop_token& cancelled);

    // Forgets the expired snapshots of this house, and deletes all unused data. No copy is possible
    // meanwhile. Each copy makes the next one a little slower until then.
    void clean_up(const std::string& log_id, std::int64_t now_s, const std::stop_token& cancelled);

    // These three take no lock, and write nothing to the repository.
    // The snapshots of all houses, the oldest first. It leaves out only damaged ones.
    Snapshots list(const std::stop_token& cancelled);
    // Replaces `folder` by the snapshot's backup, and checks the hashes of its files. The cause of
    // an error is `damaged` only if a file is missing or has the wrong content.
    void fetch(const Snapshot& snapshot, const std::string& folder,
               const std::stop_token& cancelled);
    // Fetches the newest snapshot of this house into a scratch folder, and runs `gavel backup
    // --verify` on it.
    void verify(const std::string& log_id, const std::stop_token& cancelled);
    // That scratch folder. It stays if the process is killed.
    static std::string trial_folder(const std::string& data_dir);

    // Why the last listing lacks some snapshots; "" if it has all.
    const std::string& unlisted() const { return unlisted_; }

    const OffSiteSettings& settings() const { return restic_.settings(); }
    // The CPU time of all runs of restic so far, including those that failed.
    std::int64_t cpu_us() const { return restic_.cpu_us(); }

  private:
    void read_snapshots(const Restic::Call& call, const std::stop_token& cancelled);
    void open(const Restic::Call& listing, bool may_create, const std::stop_token& cancelled);
    void refuse_other_house(const std::string& log_id) const;
    std::string upload(Restic::Call call, const Snapshot& snapshot,
                       const std::stop_token& cancelled);

    std::string data_dir_;
    Restic restic_;
    Snapshots known_;
    std::string unlisted_;
    bool is_open_ = false;  // the last copy has succeeded, so the next one needs no listing
};

}  // namespace gavel::off_site
