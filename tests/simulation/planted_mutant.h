#pragma once

#include <string_view>

namespace gavel {

// The name of the known bug for which mutated() is true (common/base/mutant.h).
extern std::string_view planted_mutant;

}  // namespace gavel
