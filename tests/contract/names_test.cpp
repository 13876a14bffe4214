#include "services/contract/names.h"

#include <doctest/doctest.h>
#include <utf8proc.h>

#include <array>
#include <cstdlib>
#include <random>
#include <sstream>
#include <string>

#include "services/contract/limits.h"

namespace gavel {
namespace {

TEST_CASE("a name has no outer blanks, no invisible characters, and one form of each letter") {
    const std::pair<std::string, std::string> rows[] = {
        {"Ann", "Ann"},
        {"  Ann   Lee ", "Ann Lee"},
        {"Ann\tLee\n", "Ann Lee"},
        {"Ann\u00a0\u3000Lee", "Ann Lee"},  // blanks that are no ASCII
        {"\u200bAnn\u200d\u00ad\u202e", "Ann"},
        {"A\u0007nn", "Ann"},
        {"Zoe\u0308", "Zo\u00eb"},
        {"\uff21nn", "\uff21nn"},  // only a comparison ignores the width
        {"M\u00fcller", "M\u00fcller"},
        {"", ""},
        {"  ", ""},
        {"\u200b \u2060", ""},
        {"Ann\xff", ""},
        {"\xc3", ""},
    };
    for (const auto& row : rows) {
        CAPTURE(row.first);
        CHECK(normalize_name(row.first) == row.second);
        CHECK(normalize_name(row.second) == row.second);
    }
}

TEST_CASE("names are compared without case and width") {
    struct Row {
        std::string a;
        std::string b;
        bool is_equal;
    };
    const Row rows[] = {
        {"Ann", "ann", true},
        {"ANN LEE", "ann lee", true},
        {"Ann", "Anna", false},
        {"", "", true},
        {"M\u00dcLLER", "m\u00fcller", true},
        {"Stra\u00dfe", "STRASSE", true},
        {"\uff21nn", "ann", true},
        {"\u212aim", "Kim", true},  // the sign of kelvin
        {"\uff0342", "#42", true},
        {"\u0410nn", "Ann", false},  // a Cyrillic letter
    };
    for (const auto& row : rows) {
        CAPTURE(row.a);
        CAPTURE(row.b);
        CHECK((comparable_name(row.a) == comparable_name(row.b)) == row.is_equal);
        CHECK(is_same_name(row.a, row.b) == row.is_equal);
    }
}

std::string utf8_of(char32_t point) {
    std::array<utf8proc_uint8_t, 4> bytes{};
    const auto size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(point), bytes.data());
    return {bytes.begin(), bytes.begin() + size};
}

// The call with which releases up to 0.5 have computed the names that they stored.
std::string mapped_by_library(const std::string& text, int options) {
    const auto plain_blank = [](utf8proc_int32_t point, void*) -> utf8proc_int32_t {
        return *utf8proc_category_string(point) == 'Z' ? ' ' : point;
    };
    options |= UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_IGNORE;
    utf8proc_uint8_t* bytes = nullptr;
    const auto size = utf8proc_map_custom(
        reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &bytes,
        // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are flags
        static_cast<utf8proc_option_t>(options), plain_blank, nullptr);
    std::string result = size > 0 ? std::string(bytes, bytes + size) : "";
    std::free(bytes);
    return result;
}

void require_results_of_library(const std::string& text) {
    std::istringstream words(mapped_by_library(text, UTF8PROC_STRIPCC));
    std::string name;
    for (std::string word; words >> word;) name += (name.empty() ? "" : " ") + word;
    REQUIRE(normalize_name(text) == name);
    const int folded = UTF8PROC_COMPAT | UTF8PROC_CASEFOLD;
    REQUIRE(comparable_name(text) == mapped_by_library(text, folded));
    REQUIRE(searchable_text(text) ==
            mapped_by_library(text, folded | UTF8PROC_STRIPMARK | UTF8PROC_STRIPCC));
}

TEST_CASE("random texts are normalised exactly as the library does it") {
    // Characters that compose, expand, become marks or vanish between marks.
    const std::u32string awkward =
        std::u32string(
            U"aAsu <\t\r\n\x7f\x85\u00a0\u00ad\u00df\u0130\u034f\u03b1\u09c7\u09be\u0f73\u1100"
            U"\u1161\u11a7\u11a8\u1e69\u1f82\u200d\u2028\u212b\uac00\ufdfa\uff76\uff9e\U0001d160") +
        U'\0';
    for (unsigned seed = 1; seed <= 5'000; ++seed) {
        CAPTURE(seed);
        std::minstd_rand random(seed);
        const auto below = [&random](std::size_t n) { return static_cast<char32_t>(random() % n); };
        const auto percent_of_marks = below(101);
        std::string text;
        for (auto left = below(seed % 10 == 0 ? 200 : 12); left > 0; --left) {
            text += utf8_of(below(100) < percent_of_marks ? 0x300 + below(0x70)
                            : below(3) == 0               ? below(0x20000)
                                                          : awkward[below(awkward.size())]);
        }
        if (below(20) == 0) text.erase(below(text.size() + 1), 1);  // mostly not UTF-8 then
        require_results_of_library(text);
    }
}

TEST_CASE("a run of marks as long as a request is ordered by their classes") {
    std::string mixed, below, above;
    while (mixed.size() < limits::max_body_bytes) {
        mixed += "\u0301\u0316";
        above += "\u0301";
        below += "\u0316";
    }
    CHECK((normalize_name("x" + mixed) == "x" + below + above));
}

TEST_CASE("the hash of a spelling is that of the comparable name, also from the cache") {
    for (const char* name : {"Ann", "Zoë", "ZOË", "Zoé", "Zoë", "ﬁn"}) {
        CHECK(spelling_hash(name) == std::hash<std::string>()(comparable_name(name)));
    }
}

TEST_CASE("an input that is far too long for a line is not normalised") {
    const std::string longest = std::string(limits::max_raw_line_bytes - 3, ' ') + "Ann";
    CHECK(normalize_input(longest) == "Ann");
    CHECK(normalize_input(' ' + longest) == ' ' + longest);
}

}  // namespace
}  // namespace gavel
