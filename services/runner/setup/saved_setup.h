#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/runner/settings.h"

namespace gavel {

// A setting that the page Setup may change.
struct PageSetting {
    const char* name;
    bool is_secret;  // no response has its value
};
inline constexpr std::array page_settings{
    PageSetting{"PUBLIC_URL", false},
    PageSetting{"ACCESS", false},
    PageSetting{"FRONTEND_BIND_ADDRESS", false},
    PageSetting{"MAIL_URL", true},
    PageSetting{"MAIL_OAUTH_URL", false},
    PageSetting{"MAIL_OAUTH_CLIENT_ID", false},
    PageSetting{"MAIL_OAUTH_CLIENT_SECRET", true},
    PageSetting{"MAIL_OAUTH_REFRESH_TOKEN", true},
    PageSetting{"MAIL_OAUTH_SCOPE", false},
    PageSetting{"STRIPE_SECRET_KEY", true},
    PageSetting{"STRIPE_WEBHOOK_SECRET", true},
    PageSetting{"BACKUP_DIR", false},
    PageSetting{"BACKUP_INTERVAL_SECONDS", false},
};
bool is_page_setting(const std::string& name);

// The private file setup.json in DATA_DIR: the settings from the page, and what the page has to
// tell the operator. It is replaced as a whole, so a kill leaves either the old file or the new
// one.
//
// A change is first saved as `trial`, and the process restarts. If the start succeeds, `trial`
// replaces `values`. Otherwise it is dropped, and `failure` says why.
struct SavedSetup {
    SettingValues values;
    std::optional<SettingValues> trial;
    int trial_starts = 0;
    std::string failure;

    std::string url;                 // the dashboard's, at the last start
    std::string former_url;          // printed codes may have it; "": the notice was dismissed
    std::set<std::string> to_enter;  // the settings that a restored house had
    std::int64_t outage_from_s = 0;  // Unix time; 0: there is no notice
    std::int64_t outage_until_s = 0;

    bool operator==(const SavedSetup&) const = default;

    // Empty without the file. Throws ConfigError if it cannot be read.
    static SavedSetup read(const std::string& data_dir);
    // Reads, changes, and writes the file if the change has an effect. Throws std::runtime_error.
    static void update(const std::string& data_dir, const std::function<void(SavedSetup&)>& change);
    // Only logs a failure, for callers that a full disk must not stop.
    static void try_update(const std::string& data_dir,
                           const std::function<void(SavedSetup&)>& change);
};

// For Backup::setting_names.
std::vector<std::string> names_for_backup(const Environment& environment);

}  // namespace gavel
