#pragma once

#include <string>

namespace gavel {

struct Backup;

// Completes a restore for the server that will start in this folder. Accounts stay on. The Setup
// page will ask for the secrets and for this machine's settings, and offer to extend running lots
// by the time since the backup. It ends with give_files_to_owner(). Throws std::runtime_error.
void prepare_restored_folder(const std::string& data_dir, const Backup& backup);

// If root runs the restore, hands the files to the folder's owner. Throws std::runtime_error.
void give_files_to_owner(const std::string& data_dir);

}  // namespace gavel
