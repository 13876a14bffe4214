#pragma once

#include <string_view>

namespace gavel {

// The name of the one known bug that is switched on, or nothing.
inline std::string_view planted_mutant;

// The switch of a bug in a simulator, or in a patch of tests/simulation/mutants.
inline bool mutated(std::string_view bug) {
    return bug == planted_mutant;
}

}  // namespace gavel
