#pragma once

#include <string>

namespace gavel {

struct DataFiles;

// Only their owner can read the files of a backup, so the server cannot continue one that root has
// written. Therefore, if root backs up into a folder of the server's user, this process becomes
// that user permanently. It stays root if that user could not make the backup, as in a folder that
// already has files of root. Throws std::system_error.
void become_user_for_backup(const std::string& folder, const DataFiles& files);

}  // namespace gavel
