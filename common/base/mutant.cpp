#include "common/base/mutant.h"

namespace gavel {

// These are weak symbols, so that the simulators can link their own definitions
// (tests/simulation/planted_mutant.cpp).
[[gnu::weak]] bool mutated(std::string_view /*bug*/) {
    return false;
}

[[gnu::weak]] bool checks_book_invariants() {
#ifdef GAVEL_RAFT_CHECKS
    return true;
#else
    return false;
#endif
}

}  // namespace gavel
