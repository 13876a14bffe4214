#include "services/backup/restore/restore_command.h"

#include <unistd.h>

#include <cstdlib>
#include <ostream>
#include <stdexcept>

#include "common/programs/programs.h"
#include "common/storage/exclusive_database.h"
#include "services/backup/restore/restore_source.h"
#include "services/backup/restore/restored_folder.h"
#include "services/backup/stored_log.h"
#include "services/backup/volumes/volume.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

std::string restore_data_folder(const RestoreSource& source, const RestoreTarget& target) {
    std::string report = source.restore_to(target);
    if (target.has_log) source.save_settings(target.data_dir);
    prepare_restored_folder(target.data_dir, source.choice().backup);
    return report;
}

// A command with its own DATA_DIR or other settings, such as a trial, leaves the service alone.
bool is_for_installed_service(const Environment& environment, const Settings& settings) {
    return ::geteuid() == 0 && std::getenv("SETTINGS_FILE") == nullptr &&
           environment.source_of("DATA_DIR") == Environment::Source::file &&
           environment.source_of("AUCTION_LOG") != Environment::Source::environment &&
           settings.has_all_data() && settings.raft.join_url.empty() &&
           is_service_installed("gavel.service") &&
           (settings.auction_database.empty() || !has_gavel_tables(settings.auction_database));
}

// Returns the id of its log; "" if the service has none.
std::string require_unused_house(const RestoreTarget& target) {
    if (!database_exists(target.node.log_path)) return "";
    if (const auto id = id_of_unused_log(target.node.log_path)) return *id;
    throw std::runtime_error(
        "the house in " + target.data_dir +
        " has lots, sales or accounts, so nothing was changed. To replace it, first move it away "
        "(docs/operators/restore.md, \"Restoring the installed service\")");
}

// REQUIRES: the service is stopped
void set_unused_house_aside(const RestoreTarget& target, const std::string& backup_dir,
                            std::ostream& out) {
    const std::string log_id = require_unused_house(target);  // it has served during the download
    // Scheduled backups would refuse a folder with the backup of another house.
    const auto backup = backup_dir.empty() ? std::nullopt : BackupFolder(backup_dir).read();
    if (backup && backup->log_id == log_id) set_entries_aside(backup_dir, is_part_of_backup);
    const std::string aside = set_entries_aside(target.data_dir, [](const std::string& name) {
        return is_volume_data(name) && name != RestoreSource::fetched_name;
    });
    if (!aside.empty()) out << "the service's previous files are in " << aside << '\n';
}

// Installing the package starts the service, which creates an empty house. It keeps running until
// the backup has arrived, so a mistyped password changes nothing.
void restore_installed_service(const RestoreOptions& options, const Settings& settings,
                               std::ostream& out) {
    const RestoreTarget target = settings.restore_target();
    require_unused_house(target);
    const RestoreSource source(options, settings.off_site, target.data_dir);
    require_program({"systemctl", "stop", "gavel"});
    try {
        set_unused_house_aside(target, settings.backup_dir, out);
        out << restore_data_folder(source, target) << '\n' << std::flush;
    } catch (const std::exception&) {
        give_files_to_owner(target.data_dir);
        run_program({"systemctl", "start", "gavel"});
        throw;
    }
    require_program({"systemctl", "start", "gavel"});
}

}  // namespace

bool run_restore_command(const RestoreOptions& options, std::ostream& out) {
    const Environment environment;
    const Settings settings = Settings::read(environment);
    if (options.lists) {
        out << list_snapshots(options, settings.off_site) << '\n';
        return false;
    }
    if (options.is_off_site && is_for_installed_service(environment, settings)) {
        restore_installed_service(options, settings, out);
        return true;
    }
    const RestoreTarget target = settings.restore_target();
    if (options.is_off_site && target.has_log && target.database.empty()) {
        refuse_existing_database(target.node.log_path);  // before the questions and the download
    }
    const RestoreSource source(options, settings.off_site, target.data_dir);
    out << restore_data_folder(source, target) << '\n';
    return false;
}

}  // namespace gavel
