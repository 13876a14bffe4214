#pragma once

#include <string>

namespace gavel {

// `gavel allow-backups`: lets the package's service write to a folder, and restarts it. Returns a
// sentence on what to do next. Throws std::runtime_error.
std::string allow_backups(const std::string& folder);

}  // namespace gavel
