#pragma once

#include <string>

namespace gavel {

struct Backup;

// Completes a restore for the server that will start in this folder. Accounts stay on, and the page
// asks for the other settings and offers the time since the backup to running lots. If root
// restores, the files go to the owner of the folder. Throws std::runtime_error.
void prepare_restored_folder(const std::string& data_dir, const Backup& backup);

}  // namespace gavel
