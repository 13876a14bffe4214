#pragma once

#include <string_view>

namespace gavel {

// The name of the one known bug that is switched on, or nothing.
extern std::string_view planted_mutant;

inline bool mutated(std::string_view bug) {
    return bug == planted_mutant;
}

}  // namespace gavel
