#pragma once

#include <string_view>
#include <utility>
#include <vector>

namespace gavel {

// Files in the executable, by relative path (scripts/cmake/embed.cmake).
using EmbeddedFiles = std::vector<std::pair<std::string_view, std::string_view>>;

}  // namespace gavel
