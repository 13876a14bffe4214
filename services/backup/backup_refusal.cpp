#include "services/backup/backup_refusal.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "services/backup/diagnosis.h"

namespace gavel {

void require_room_for_backup(const std::string& folder, std::uintmax_t bytes) {
    std::error_code unknown;
    const std::filesystem::space_info disk = std::filesystem::space(folder, unknown);
    if (unknown || disk.capacity == 0) return;  // some network drives report no size
    const std::uintmax_t kept_free = std::min(limits::backup_room_bytes, disk.capacity / 4);
    if (disk.available >= bytes + kept_free) return;
    throw BackupRefused(BackupRefused::Reason::no_room,
                        "the disk is full, or this backup would nearly fill it; free some space "
                        "for " +
                            folder + ", or back up to another disk");
}

}  // namespace gavel
