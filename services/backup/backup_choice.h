#pragma once

#include <string>

#include "services/backup/backup_folder.h"

namespace gavel {

// The backup that a restore takes from a folder. A folder that Gavel writes contains one backup. A
// copy of it may also contain earlier ones, and only a part of the last one if it was interrupted.
struct BackupChoice {
    // The newest backup whose files all have their full length; otherwise the newest one.
    Backup backup;
    bool has_all_files = false;
    bool is_among_several = false;  // so the folder was copied over an older copy
    std::string defects;            // of the copy, in words; "" if none was found

    // Throws std::runtime_error with the defects, unless `has_all_files`.
    void require_all_files(const BackupFolder& folder) const;
};

// Compares only the lengths of files. A file with the right length and the wrong content is not the
// result of an interruption, so check_backup() refuses it. Never chooses a subfolder, which may be
// months old. Throws BackupDamaged if the folder has no list, or backup.json was altered, and
// another std::runtime_error if a file cannot be read.
BackupChoice choose_backup(const BackupFolder& folder);

}  // namespace gavel
