#include "tests/simulation/planted_mutant.h"

namespace gavel {

std::string_view planted_mutant;

namespace auction {

// Replaces the server's definition (services/auction/book/invariants/invariants.h). An assertion
// would end the process before the simulator has reported the planted bug.
bool checks_book_invariants() {
    return planted_mutant.empty();
}

}  // namespace auction
}  // namespace gavel
