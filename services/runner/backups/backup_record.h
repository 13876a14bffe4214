#pragma once

#include <cstdint>
#include <string>

#include "services/runner/setup/connection_tests.h"

namespace gavel {

// What the server knows about its scheduled backups into one folder. The file backups.json in
// DATA_DIR keeps it across restarts. All times are Unix times, and 0 means never.
struct BackupRecord {
    std::string folder;
    std::string mount_point = {};  // of its drive, at the last good backup
    // The state of the house when that backup began.
    struct House {
        std::uint64_t index = 0;  // of the log's last entry
        std::uint64_t closed_sales = 0;
    };
    House saved = {};
    std::int64_t good_s = 0;
    std::int64_t verified_s = 0;
    std::int64_t mailed_s = 0;  // about a failure
    // These two are not in the file, so a restart tries again at once.
    std::int64_t failed_s = 0;
    Diagnosis failure = {};  // of the last attempt

    // The schedule (docs/backup.md). A time in the future counts as long ago, since the clock may
    // have been wrong.
    bool needs_backup(const House& house, std::int64_t now_s, std::int64_t interval_s) const;
    bool needs_verification(std::int64_t now_s) const;
    bool needs_mail(std::int64_t now_s) const;

    std::string to_text() const;
    // A new record if the text is damaged or about another folder.
    static BackupRecord from_text(const std::string& text, const std::string& folder);
};

}  // namespace gavel
