#pragma once

#include "services/settings/environment.h"
#include "services/settings/settings.h"

namespace gavel {

// Throws ConfigError for a setting that says where the log is, or who votes on it, if a server with
// these settings would ignore it and keep a log of its own. Commands only call a server, so they
// need no such check.
void refuse_ignored_settings(const Environment& environment, const Settings& settings);

}  // namespace gavel
