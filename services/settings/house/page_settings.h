#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>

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

struct PageSetting {
    const char* name;
    SetupPart part;
    bool is_secret = false;  // no response, log or backup has its value
    bool needs_restart = false;
};
inline constexpr std::array page_settings{
    PageSetting{.name = "PUBLIC_URL", .part = setup_part::address, .needs_restart = true},
    PageSetting{.name = "ACCESS", .part = setup_part::access, .needs_restart = true},
    PageSetting{
        .name = "FRONTEND_BIND_ADDRESS", .part = setup_part::machine, .needs_restart = true},
    PageSetting{.name = "MAIL_URL", .part = setup_part::mail, .is_secret = true},
    PageSetting{.name = "MAIL_OAUTH_URL", .part = setup_part::mail},
    PageSetting{.name = "MAIL_OAUTH_CLIENT_ID", .part = setup_part::mail},
    PageSetting{.name = "MAIL_OAUTH_CLIENT_SECRET", .part = setup_part::mail, .is_secret = true},
    PageSetting{.name = "MAIL_OAUTH_REFRESH_TOKEN", .part = setup_part::mail, .is_secret = true},
    PageSetting{.name = "MAIL_OAUTH_SCOPE", .part = setup_part::mail},
    PageSetting{.name = "STRIPE_SECRET_KEY", .part = setup_part::cards, .is_secret = true},
    PageSetting{.name = "STRIPE_WEBHOOK_SECRET", .part = setup_part::cards, .is_secret = true},
    PageSetting{.name = "BACKUP_DIR", .part = setup_part::machine},
    PageSetting{.name = "BACKUP_INTERVAL_SECONDS", .part = setup_part::backup},
    PageSetting{.name = "BACKUP_REPOSITORY", .part = setup_part::off_site},
    PageSetting{.name = "BACKUP_PASSWORD", .part = setup_part::off_site, .is_secret = true},
    PageSetting{.name = "BACKUP_ACCESS_KEY_ID", .part = setup_part::off_site, .is_secret = true},
    PageSetting{
        .name = "BACKUP_SECRET_ACCESS_KEY", .part = setup_part::off_site, .is_secret = true},
    PageSetting{.name = "BACKUP_REGION", .part = setup_part::off_site},
};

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
