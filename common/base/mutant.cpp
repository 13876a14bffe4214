#include "common/base/mutant.h"

namespace gavel {

// Weak: the simulators replace it (tests/simulation/planted_mutant.cpp).
[[gnu::weak]] bool mutated(std::string_view /*bug*/) {
    return false;
}

}  // namespace gavel
