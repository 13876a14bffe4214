#include "services/backup/volumes/restore_volumes.h"

#include <filesystem>
#include <list>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "consensus/raft/driver/node_identity.h"
#include "services/backup/backup.h"
#include "services/backup/backup_choice.h"
#include "services/backup/backup_folder.h"
#include "services/backup/restore/restore_source.h"
#include "services/backup/restore/restored_folder.h"
#include "services/backup/volumes/volume.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

struct StoringService {
    std::string name;
    std::string database;
    RestoreTarget target = {};          // what it takes from a backup
    raft::NodeId node = raft::no_node;  // in RAFT_PEERS
};

// Those with the log come first. The last two take nothing from a backup, but what they have stored
// describes the log that is replaced.
std::vector<StoringService> storing_services(const raft::NodeSettings& nodes) {
    const RestoreTarget log{.data_dir = "", .has_log = true, .node = nodes};
    std::vector<StoringService> services;
    for (const auto& [id, url] : nodes.peers) {
        services.push_back({"raft_node_" + std::to_string(id), "raft.db", log, id});
    }
    if (services.empty()) services.push_back({"auction_service", "auction.db", log});
    services.push_back({"accounts_service", "accounts.db"});
    services.back().target.has_accounts = true;
    services.push_back({"history_service", "history.db"});
    services.back().target.has_history = true;
    services.push_back({"notifier_service", "notices.db"});
    services.push_back({"backup_service", ""});
    return services;
}

// One run of the command. Borrows the options.
class VolumeRestoreRun {
  public:
    VolumeRestoreRun(const VolumeRestore& options, const Settings& settings)
        : options_(options), backup_dir_(settings.backup_dir), off_site_(settings.off_site) {
        for (const StoringService& service : storing_services(settings.raft)) {
            if (!options.only.empty() && options.only != service.name) continue;
            parts_.emplace_back(service, options.root);
        }
        if (!backup_dir_.empty()) {
            make_folder(backup_dir_);
            backup_lock_.emplace(lock_backup(backup_dir_));
        }
    }

    std::string run() {
        refuse_present_data();
        std::string report = write_drafts();
        const auto note = [&report](const char* what, const std::string& aside) {
            if (!aside.empty()) report += std::string("\nthe previous ") + what + " is in " + aside;
        };
        for (const Part& part : parts_) part.volume.block("a restore");
        for (const Part& part : parts_) {
            note("data", part.volume.install());
            if (part.service.target.has_log) {
                prepare_restored_folder(part.volume.folder(), choice_.backup);
            }
        }
        if (has_other_backup()) note("backup", set_entries_aside(backup_dir_, is_part_of_backup));
        for (const Part& part : parts_) part.volume.unblock();
        // This comes last, because a restore that is interrupted needs its backup again.
        if (has_incomplete_copy()) {
            note("backup", set_entries_aside(backup_dir_, is_part_of_backup));
        }
        return report;
    }

  private:
    struct Part {
        Part(StoringService storing, const std::string& root)
            : service(std::move(storing)), volume(root + '/' + service.name, service.database) {}

        std::string draft_database() const { return volume.draft() + '/' + service.database; }

        StoringService service;
        Volume volume;
    };

    void refuse_present_data() const {
        for (const Part& part : parts_) {
            if (options_.replaces || !part.volume.has_data()) continue;
            throw std::runtime_error(part.volume.folder() +
                                     " contains data, which may be newer than the backup, so "
                                     "nothing was changed; add --replace to set that data aside");
        }
    }

    // Checks the backup, and returns the sentence that describes it.
    std::string write_drafts() {
        RestoreOptions wanted = options_.source;
        if (wanted.backup.empty()) wanted.backup = backup_dir_;
        // The backup is unpacked or fetched in a draft, so that the next run removes it after an
        // interruption.
        const std::string last_draft = parts_.back().volume.draft();
        const RestoreSource source(wanted, off_site_, last_draft);
        choice_ = source.choice();
        if (options_.only.empty()) source.save_settings(last_draft);  // for the backup service
        std::string report;
        for (const Part& part : parts_) {
            const RestoreTarget& target = part.service.target;
            if (&part == &parts_.front()) {
                report = write_draft(part, source);
            } else if (target.has_log) {
                copy_first_node(part);
            } else if (target.has_accounts || target.has_history) {
                write_draft(part, source);
            }
        }
        return report;
    }

    std::string write_draft(const Part& part, const RestoreSource& source) const {
        RestoreTarget target = part.service.target;
        target.data_dir = part.volume.draft();
        target.node.log_path = part.draft_database();
        target.name = options_.only.empty() ? "all services" : options_.only;
        return source.restore_to(std::move(target));
    }

    // Raft requires that entries with the same index and term are equal. A restore of its own would
    // end this node's log with another generation, and name other disks as the members.
    void copy_first_node(const Part& part) const {
        for (const auto& file :
             std::filesystem::directory_iterator(parts_.front().volume.draft())) {
            copy_durably(file.path(), part.volume.draft() / file.path().filename());
        }
        raft::SqliteRaftStorage storage({.path = part.draft_database()});
        raft::assign_to_founder(storage, part.service.node);
    }

    // Scheduled backups refuse a folder with entries that the restored log lacks, and cannot
    // continue a damaged one.
    bool has_other_backup() const {
        if (backup_dir_.empty() || !options_.only.empty()) return false;
        if (options_.source.backup.empty()) return options_.source.is_off_site;
        std::error_code missing;
        return !std::filesystem::equivalent(options_.source.backup, backup_dir_, missing);
    }

    // Nor can they continue an incomplete copy that was restored from their own folder.
    bool has_incomplete_copy() const {
        return !backup_dir_.empty() && options_.only.empty() && !has_other_backup() &&
               !choice_.defects.empty();
    }

    const VolumeRestore& options_;
    const std::string backup_dir_;
    const OffSiteSettings off_site_;
    std::list<Part> parts_;
    std::optional<FileLock> backup_lock_;
    BackupChoice choice_;
};

}  // namespace

std::string restore_volumes(const VolumeRestore& options) {
    const Environment environment;
    Settings settings = Settings::read(environment);
    if (options.source.lists) return list_snapshots(options.source, settings.off_site);
    if (environment.find("AUCTION_SERVICE_URL") && settings.auction_urls.size() == 1) {
        settings.raft.peers.clear();
    } else if (settings.raft.peers.empty()) {
        throw ConfigError("set SERVICE=raft_node, RAFT_NODE_ID and RAFT_PEERS as for any node");
    }
    if (options.source.backup.empty() && !options.source.is_off_site &&
        settings.backup_dir.empty()) {
        throw ConfigError("name the backup, or set BACKUP_DIR");
    }
    return VolumeRestoreRun(options, settings).run();
}

}  // namespace gavel
