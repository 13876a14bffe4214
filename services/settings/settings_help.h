#pragma once

#include <string>

namespace gavel {

// Describes all settings, for `gavel --help`.
std::string settings_help();

}  // namespace gavel
