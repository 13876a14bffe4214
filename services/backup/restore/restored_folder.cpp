#include "services/backup/restore/restored_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <stdexcept>

#include "common/programs/programs.h"
#include "services/backup/backup_folder.h"
#include "services/settings/house/saved_setup.h"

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
    give_files_to_owner(data_dir);
}

void give_files_to_owner(const std::string& data_dir) {
    struct stat folder {};
    if (::geteuid() != 0 || ::stat(data_dir.c_str(), &folder) != 0 || folder.st_uid == 0) return;
    const ProgramResult result =
        run_program({"chown", "--recursive", "--reference=" + data_dir, "--", data_dir + '/'});
    if (result.has_succeeded) return;
    throw std::runtime_error("the restored files still belong to root: " + result.output);
}

}  // namespace gavel
