#pragma once

#include <string>

namespace gavel {

struct Backup;

// Completes a restore for the server that will start in this folder. Accounts stay on. The Setup
// page will ask for the secrets and for this machine's settings, and offer to extend running lots
// by the time since the backup. If root runs the restore, the files are handed to the folder's
// owner. Throws std::runtime_error.
void prepare_restored_folder(const std::string& data_dir, const Backup& backup);

}  // namespace gavel
