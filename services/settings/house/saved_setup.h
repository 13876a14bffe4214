#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/settings/settings.h"

namespace gavel {

// The private file setup.json in DATA_DIR: this machine's settings from the page, those of the
// house that have not moved to the log yet (README.md), and this machine's notices for the page. It
// is replaced as a whole, so a kill leaves either the old file or the new one.
//
// In a single process, a change that needs a restart is first saved as `trial`. If the start
// succeeds, `trial` replaces `values`. Otherwise it is dropped, and `failure` says why.
struct SavedSetup {
    SettingValues values;
    bool is_chosen = false;  // `values` come from a trial, and replace those of the house
    std::optional<SettingValues> trial;
    int trial_starts = 0;
    std::string failure;

    std::string url;                 // the dashboard's, at the last start
    std::string former_url;          // printed codes may have it; "": the notice was dismissed
    std::set<std::string> to_enter;  // the settings that a restored house had
    // Unix time of the newest snapshot that `gavel restore --off-site` has seen; 0: none.
    std::int64_t passed_over_s = 0;

    bool operator==(const SavedSetup&) const = default;

    // Empty without the file. Throws ConfigError if it cannot be read.
    static SavedSetup read(const std::string& data_dir);
    // Reads, changes, and writes the file if the change has an effect. Throws std::runtime_error.
    // Any thread. It waits for the disk, so a process that serves uses
    // HouseSettings::update_file().
    static void update(const std::string& data_dir, const std::function<void(SavedSetup&)>& change);
    // Only logs a failure, for callers that a full disk must not stop.
    static void try_update(const std::string& data_dir,
                           const std::function<void(SavedSetup&)>& change);
};

// For Backup::setting_names.
std::vector<std::string> names_for_backup(const Environment& environment, AccessMode access);

}  // namespace gavel
