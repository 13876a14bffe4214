#pragma once

#include <string>

namespace gavel {

// `gavel allow-backups`: lets the package's service write to a folder, and restarts it. Returns a
// sentence on what to do next. Throws std::runtime_error.
std::string allow_backups(const std::string& folder);

// `gavel allow-backups --upgrade`: converts the drop-ins of release 0.5, with which the service
// kept using a drive after `umount`. The caller reloads systemd and restarts the service. Returns a
// line for each folder whose drive cannot be found. Throws std::runtime_error.
std::string upgrade_allowed_backups();

}  // namespace gavel
