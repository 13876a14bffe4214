#include "tests/simulation/planted_mutant.h"

#include "services/auction/book/invariants/invariants.h"

// Replaces the server's definition. An assertion would end the process before the simulator has
// reported the planted bug.
bool gavel::auction::checks_book_invariants() {
    return planted_mutant.empty();
}
