#include "common/http/preferences.h"

#include <doctest/doctest.h>

namespace gavel {
namespace {

TEST_CASE("a preference is found in every spelling of RFC 7240") {
    for (const char* header :
         {"return=minimal", "Return=Minimal", "return = minimal", "return=\"minimal\"",
          "return=minimal; foo=\"a,b\"", "return=minimal;", "wait=10, return=minimal ; foo",
          R"(foo="a\"", return=minimal)"}) {
        CAPTURE(header);
        CHECK(prefers({{"Prefer", header}}, "return", "minimal"));
    }
    CHECK(prefers({{"Prefer", "wait=10"}, {"prefer", "return=minimal"}}, "return", "minimal"));
}

TEST_CASE("another value, a parameter and a quoted text are not the preference") {
    for (const char* header :
         {"", "return", "return=", "return=representation", "return=minimally", "return;minimal",
          "foo; return=minimal", "foo=\"a,return=minimal,b\"", "return=\"minimal", "foo=\"\\"}) {
        CAPTURE(header);
        CHECK(!prefers({{"Prefer", header}}, "return", "minimal"));
    }
    CHECK(!prefers({{"Accept", "return=minimal"}}, "return", "minimal"));
}

}  // namespace
}  // namespace gavel
