#include "services/backup/later_state.h"

#include <doctest/doctest.h>

namespace gavel {
namespace {

TEST_CASE("only more entries of the same house are a later state") {
    const LogProgress own{"house", 10};
    CHECK(is_ahead_of({"house", 11}, own));
    CHECK_FALSE(is_ahead_of({"house", 10}, own));
    CHECK_FALSE(is_ahead_of({"house", 9}, own));
    CHECK_FALSE(is_ahead_of({"other", 11}, own));
}

TEST_CASE("a restore overrules all that was written before it, but nothing after it") {
    const LogProgress restored{"house", 10, {{8, "new"}}};
    CHECK_FALSE(is_ahead_of({"house", 99}, restored));
    CHECK_FALSE(is_ahead_of({"house", 99, {{8, "earlier"}}}, restored));
    CHECK_FALSE(is_ahead_of({"house", 99, {{50, "earlier"}}}, restored));
    CHECK(is_ahead_of({"house", 11, {{8, "new"}}}, restored));
}

TEST_CASE("of a copy with a further generation, only the entries before that one count") {
    const LogProgress own{"house", 10};
    CHECK_FALSE(is_ahead_of({"house", 99, {{5, "next"}}}, own));
    CHECK_FALSE(is_ahead_of({"house", 99, {{11, "next"}}}, own));
    CHECK(is_ahead_of({"house", 99, {{12, "next"}}}, own));
}

}  // namespace
}  // namespace gavel
