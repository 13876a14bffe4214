#pragma once

#include <optional>
#include <string>

#include "services/backup/backup.h"
#include "services/backup/backup_archive.h"
#include "services/backup/backup_choice.h"
#include "services/backup/off_site/repository.h"
#include "services/backup/restore/restore_options.h"

// All functions throw std::runtime_error with a sentence that says what to do.

namespace gavel {

// The backup that a command restores: a folder, an archive, or a snapshot of the off-site copy.
class RestoreSource {
  public:
    // Asks all questions, and unpacks or fetches the backup below the folder `parent`.
    RestoreSource(const RestoreOptions& options, const OffSiteSettings& settings,
                  const std::string& parent);

    const BackupChoice& choice() const { return choice_; }
    // restore_backup() with this backup.
    std::string restore_to(RestoreTarget target) const;
    // If the backup is from the off-site copy, lets the server in this folder continue that copy.
    void save_settings(const std::string& data_dir) const;

    // The subfolder of `parent` for a snapshot.
    static constexpr const char* fetched_name = "fetched-backup";

  private:
    const std::string& folder() const { return fetched_ ? fetched_->path() : opened_->folder(); }

    const bool waits_;
    OffSiteSettings sheet_;
    std::int64_t newest_s_ = 0;  // the time of the newest snapshot in the repository
    std::optional<OpenedBackup> opened_;
    std::optional<off_site::ScratchFolder> fetched_;
    BackupChoice choice_;
    std::string warnings_;  // lines to append to the report
};

// The output of `gavel restore --off-site --list`.
std::string list_snapshots(const RestoreOptions& options, const OffSiteSettings& settings);

}  // namespace gavel
