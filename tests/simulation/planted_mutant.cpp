#include "tests/simulation/planted_mutant.h"

#include "common/base/mutant.h"

namespace gavel {

std::string_view planted_mutant;

bool mutated(std::string_view bug) {
    return bug == planted_mutant;
}

}  // namespace gavel
