#pragma once

#include <string>

#include "services/settings/off_site_settings.h"

// The recovery sheet has a line for each setting of the off-site copy. Both functions throw
// std::runtime_error.

namespace gavel {

// In a terminal, asks for the lines that these settings lack.
OffSiteSettings with_recovery_sheet(OffSiteSettings settings);

// Saves the lines for the server that will start in this folder. They replace those of the house.
void save_recovery_sheet(const OffSiteSettings& settings, const std::string& data_dir);

}  // namespace gavel
