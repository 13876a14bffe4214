#include "services/contract/search.h"

#include <doctest/doctest.h>
#include <unicode/translit.h>

#include <memory>
#include <random>
#include <string>
#include <vector>

#include "services/contract/names.h"

namespace gavel {
namespace {

bool finds(const char* typed, const char* text) {
    return SearchWords(typed).are_in(search_index(text));
}

TEST_CASE("search: a name is found in the spellings in which people type it") {
    for (const char* typed : {"soren", "bjork", "soeren bjork", "BJØRK Søren", "bjoerk"}) {
        CAPTURE(typed);
        CHECK(finds(typed, "Søren Bjørk"));
    }
    CHECK((finds("mueller", "Jörg Müller") && finds("jorg muller", "Jörg Müller")));
    CHECK((finds("Müller", "Joerg Mueller") && finds("mueller", "Mu\u0308ller")));
    CHECK((finds("children’s", "Children's") && finds("childrens", "Children’s")));
    CHECK((finds("lukasz", "Łukasz") && finds("aagaard", "Ågård") && finds("ohart", "O´Hart")));
    CHECK((finds("12-inch", "12–inch") && finds("\"red\"", "“Red”")));
    CHECK((!finds("sue", "Susan") && !finds("joe", "Joanna") && !finds("soren x", "Søren")));
}

TEST_CASE("search: the replaced letters are those of ICU's transliterators") {
    const auto by_icu = [](const char* id, const char* text) {
        UErrorCode status = U_ZERO_ERROR;
        const std::unique_ptr<icu::Transliterator> rules(
            icu::Transliterator::createInstance(id, UTRANS_FORWARD, status));
        REQUIRE(rules != nullptr);
        icu::UnicodeString letters = icu::UnicodeString::fromUTF8(text);
        rules->transliterate(letters);
        std::string result;
        return letters.toUTF8String(result);
    };
    const char* const european =
        "àáâãåæçèéêëìíîïðñòóôõøùúûýþÿßāăąćčďđēėęěğģħīįıķĺļľłńņňŋőœŕřśşšţťŧūůűųźżžșț";
    CHECK(search_spellings(european).front() == by_icu("Latin-ASCII", european));
    CHECK(search_spellings("äöü").back() == by_icu("de-ASCII", "äöü"));
}

TEST_CASE("search: each part of a text without case and accents still finds it") {
    const std::vector<std::string> pieces{"a", "E", " ", "ü", "Ø", "’",
                                          "'", "ß", "æ", "´", "–", "ﬁ"};
    for (unsigned seed = 1; seed <= 2'000; ++seed) {
        std::minstd_rand random(seed);
        const auto some = [&](std::size_t most) {
            std::string text;
            for (auto left = random() % most; left > 0; --left)
                text += pieces[random() % pieces.size()];
            return text;
        };
        const std::string text = some(12);
        const std::string typed = some(4);
        if (searchable_text(text).find(searchable_text(typed)) == std::string::npos) continue;
        CAPTURE(text);
        CAPTURE(typed);
        REQUIRE(finds(typed.c_str(), text.c_str()));
    }
}

}  // namespace
}  // namespace gavel
