#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/backup/diagnosis.h"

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
    // These four are not in the file, so a restart tries again at once.
    std::int64_t failed_s = 0;
    Diagnosis failure = {};      // of the last attempt
    std::uint64_t failures = 0;  // in a row
    // The last good backup was a quick one of a changing house, so it may have an old audit log.
    bool needs_follow_up = false;

    // An empty diagnosis is a success.
    void note_attempt(const Diagnosis& found, std::int64_t now_s);

    // The schedule (docs/operators/backup.md). For `is_busy`, see BackupPace.
    bool needs_backup(const House& house, std::int64_t now_s, std::int64_t interval_s) const;
    bool needs_verification(std::int64_t now_s, bool is_busy = false) const;
    // Either of the two is due.
    bool needs_run(const House& house, std::int64_t now_s, std::int64_t interval_s,
                   bool is_busy) const;

    std::string to_text() const;
    // A new record if the text is damaged or about another folder.
    static BackupRecord from_text(const std::string& text, const std::string& folder);
};

// The same for the copies of one generation of the log into one repository, in off-site.json.
struct OffSiteRecord {
    struct Chore {
        std::int64_t done_s = 0;
        std::int64_t failed_s = 0;  // not in the file
        Diagnosis failure = {};     // likewise
    };

    BackupRecord copies = {};         // its `folder` identifies the repository and the generation
    std::int64_t first_s = 0;         // when this record was begun
    std::uint64_t new_snapshots = 0;  // since the last clean-up
    Chore clean_up = {};
    Chore trial = {};  // the trial restore

    // The remaining members are not in the file.
    std::int64_t active_s = 0;        // since when this process copies
    std::int64_t copied_until_s = 0;  // the repository has all changes before this time
    std::uint64_t last_index = 0;     // of the log
    // The copy that began last, and until when the house stayed as it was then.
    std::int64_t began_s = 0;
    BackupRecord::House began_with = {};
    std::int64_t unchanged_until_s = 0;

    void note_house(const BackupRecord::House& house, std::int64_t now_s);
    void begin_copy(const BackupRecord::House& house, std::int64_t now_s);
    // After a success.
    void finish_copy();
    // The age of the oldest change that is not copied; 0 if there is none.
    std::int64_t uncopied_seconds(std::int64_t now_s) const;
    // The copy is a problem of the verdict. A failed run alone is none, since the next one may
    // succeed.
    bool needs_attention(std::int64_t now_s, std::int64_t interval_s) const;

    // The daily check of the folder in DATA_DIR.
    bool needs_check(std::int64_t now_s, bool is_busy) const;
    bool needs_clean_up(std::int64_t now_s, bool is_busy) const;
    bool needs_trial(std::int64_t now_s, bool is_busy) const;

    std::string to_text() const;
    // A new record if the text is damaged or has another subject.
    static OffSiteRecord from_text(const std::string& text, const std::string& subject,
                                   std::int64_t now_s);
};

// For GET /api/setup: null for the time 0, and for a success.
nlohmann::json backup_time_json(std::int64_t time_s);
nlohmann::json backup_failure_json(const Diagnosis& failure);

}  // namespace gavel
