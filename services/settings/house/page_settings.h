#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <vector>

// The settings that the page Setup may change, and where each of them lives.

namespace gavel {

using SettingValues = std::map<std::string, std::string>;  // by name

// Settings that make sense only together, such as a mail server and its login, form a part. All
// values of a part come from one place: the house, or the machine's setup.json.
using SetupPart = std::string_view;
namespace setup_part {
inline constexpr SetupPart access = "access";
inline constexpr SetupPart address = "address";
inline constexpr SetupPart mail = "mail";
inline constexpr SetupPart cards = "cards";
inline constexpr SetupPart backup = "backup";
inline constexpr SetupPart off_site = "off_site";
inline constexpr SetupPart machine = "machine";  // never moves to the house

inline constexpr std::array of_house{access, address, mail, cards, backup, off_site};
inline constexpr std::array all{access, address, mail, cards, backup, off_site, machine};
}  // namespace setup_part

// What a row of setting_table.cpp says about the page.
struct PageRule {
    SetupPart part = {};     // "": the page cannot change the setting
    bool is_secret = false;  // no response, log or backup has its value
    bool needs_restart = false;
};

struct PageSetting : PageRule {
    const char* name = "";
};
// The rows that have a part. Do not use it before main() begins.
extern const std::vector<PageSetting> page_settings;

// For a name that is not in the list, such as one of a later release, the part is "".
const PageSetting& page_setting(const std::string& name);
bool is_page_setting(const std::string& name);

// In these functions, the value "" says that the setting was unset.
SettingValues only_part(SettingValues values, SetupPart part);
SettingValues without_part(SettingValues values, SetupPart part);
SettingValues without_unset(SettingValues values);
SettingValues needing_restart(SettingValues values);
// Each part of which `changes` has a setting replaces that part of `values` as a whole.
SettingValues with_parts(SettingValues values, const SettingValues& changes);

// True if BACKUP_REPOSITORY is set to anything but a plain s3:https:// address. Other kinds can run
// programs or write files, so they are taken neither from the API nor from the log, which may come
// from a stranger's backup.
bool has_machine_repository(const SettingValues& values);

}  // namespace gavel
