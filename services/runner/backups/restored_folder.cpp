#include "services/runner/backups/restored_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <stdexcept>

#include "services/backup/backup_folder.h"
#include "services/runner/house/outage_watch.h"
#include "services/runner/house/saved_setup.h"
#include "services/runner/programs.h"

namespace gavel {

void prepare_restored_folder(const std::string& data_dir, const Backup& backup) {
    SavedSetup::update(data_dir, [&backup](SavedSetup& saved) {
        for (const std::string& name : backup.setting_names) {
            if (name == "ACCESS") {
                saved.values[name] = "accounts";  // the only value that the Setup page can set
            } else if (is_page_setting(name)) {
                saved.to_enter.insert(name);
            }
        }
    });
    std::tm time{};
    if (::strptime(backup.time.c_str(), "%Y-%m-%dT%H:%M:%SZ", &time) != nullptr) {
        OutageWatch::begin_outage(data_dir, ::timegm(&time));
    }
    struct stat folder {};
    if (::geteuid() != 0 || ::stat(data_dir.c_str(), &folder) != 0 || folder.st_uid == 0) return;
    const ProgramResult result =
        run_program({"chown", "--recursive", "--reference=" + data_dir, "--", data_dir + '/'});
    if (result.has_succeeded) return;
    throw std::runtime_error("the restored files still belong to root: " + result.output);
}

}  // namespace gavel
