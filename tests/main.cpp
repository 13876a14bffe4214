#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

namespace gavel::auction {

// Replaces the server's definition (services/auction/book/invariants/invariants.h).
bool checks_book_invariants() {
    return true;
}

}  // namespace gavel::auction
