#include "services/backup/restore/recovery_sheet.h"

#include <array>
#include <iostream>
#include <stdexcept>

#include "services/backup/off_site/restic.h"
#include "services/backup/restore/terminal.h"
#include "services/settings/house/saved_setup.h"

namespace gavel {
namespace {

struct SheetLine {
    const char* name;
    std::string OffSiteSettings::*value;
    bool is_for_s3;
};
constexpr std::array sheet_lines{
    SheetLine{"BACKUP_REPOSITORY", &OffSiteSettings::repository, false},
    SheetLine{"BACKUP_PASSWORD", &OffSiteSettings::password, false},
    SheetLine{"BACKUP_ACCESS_KEY_ID", &OffSiteSettings::access_key_id, true},
    SheetLine{"BACKUP_SECRET_ACCESS_KEY", &OffSiteSettings::secret_access_key, true},
    SheetLine{"BACKUP_REGION", &OffSiteSettings::region, true},
};

// The answer may be the value, or the whole line NAME=VALUE.
std::string ask_for_sheet_line(const std::string& name) {
    std::string answer = page_setting(name).is_secret ? terminal::ask_secret(name + " (not shown):")
                                                      : terminal::ask(name + ':');
    if (answer.starts_with(name + '=')) answer.erase(0, name.size() + 1);
    if (name == "BACKUP_REPOSITORY" && answer.starts_with("https://")) answer.insert(0, "s3:");
    return answer;
}

}  // namespace

OffSiteSettings with_recovery_sheet(OffSiteSettings settings) {
    if (terminal::is_attended()) {
        const bool asks_for_all = settings.repository.empty();
        if (asks_for_all) std::cerr << "Enter the lines of the recovery sheet.\n";
        for (const SheetLine& line : sheet_lines) {
            if (line.is_for_s3 && !settings.repository.starts_with("s3:")) continue;
            const bool is_wanted = asks_for_all || page_setting(line.name).is_secret;
            std::string& value = settings.*line.value;
            if (is_wanted && value.empty()) value = ask_for_sheet_line(line.name);
        }
    }
    if (settings.repository.empty()) {
        throw std::runtime_error(
            "BACKUP_REPOSITORY is not set; set the lines of the recovery sheet as variables, or "
            "enter them in a terminal (docs/operators/restore.md)");
    }
    settings.repository = off_site::with_absolute_path(settings.repository);
    return settings;
}

void save_recovery_sheet(const OffSiteSettings& settings, const std::string& data_dir) {
    SavedSetup::update(data_dir, [&settings](SavedSetup& saved) {
        for (const SheetLine& line : sheet_lines) saved.values[line.name] = settings.*line.value;
        saved.is_chosen = true;
    });
}

}  // namespace gavel
