#include "common/base/utf8.h"

#include <doctest/doctest.h>

namespace gavel {
namespace {

TEST_CASE("utf8_prefix() ends between two characters") {
    CHECK(utf8_prefix("aé😀", 0) == "");
    CHECK(utf8_prefix("aé😀", 2) == "a");
    CHECK(utf8_prefix("aé😀", 3) == "aé");
    CHECK(utf8_prefix("aé😀", 6) == "aé");
    CHECK(utf8_prefix("aé😀", 7) == "aé😀");
}

TEST_CASE("utf8_prefix() drops a whole run of continuation bytes, as stored invoices have it") {
    CHECK(utf8_prefix("ab\x80\x80\x80\x80\x80\x80", 7) == "a");
    CHECK(utf8_prefix("\x80\x80\x80", 2) == "");
}

TEST_CASE("first_characters() counts code points, and stays within a truncated one") {
    CHECK(first_characters("é😀a", 0) == "");
    CHECK(first_characters("é😀a", 2) == "é😀");
    CHECK(first_characters("é😀a", 4) == "é😀a");
    CHECK(first_characters(std::string_view("😀", 2), 1) == "\xf0\x9f");
}

}  // namespace
}  // namespace gavel
