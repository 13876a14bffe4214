#pragma once

#include <string>

#include "services/settings/house/page_settings.h"

// A process needs ACCESS and PUBLIC_URL before it can read the log. So the file house.json in
// SECRETS_DIR has a copy of the house's values. Several processes may share the file.

namespace gavel {

class Host;

// A missing or damaged file counts as empty. The process then restarts once it has read the log.
SettingValues read_start_copy(const std::string& secrets_dir);
// Throws std::runtime_error.
void write_start_copy(Host& host, const std::string& secrets_dir, const SettingValues& values);

}  // namespace gavel
