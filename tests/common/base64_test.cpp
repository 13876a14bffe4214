#include <doctest/doctest.h>

#include <random>
#include <string>
#include <string_view>

#include "common/base/crypto.h"

namespace gavel {
namespace {

TEST_CASE("base64 is read back, and no second spelling of the same bytes is accepted") {
    constexpr std::string_view replacements = "AB/+=== \t\n\r-_\x80";
    std::mt19937 random(1);
    for (int round = 0; round < 20'000; ++round) {
        std::string bytes(random() % 10, '\0');
        for (char& byte : bytes) byte = static_cast<char>(random() % 2 == 0 ? 0 : random());
        std::string text = base64(bytes);
        REQUIRE(from_base64(text) == bytes);

        for (auto changes = random() % 5; changes > 0 && !text.empty(); --changes) {
            text[random() % text.size()] = replacements[random() % replacements.size()];
        }
        CAPTURE(text);
        if (const auto read = from_base64(text)) REQUIRE(base64(*read) == text);
    }
    for (const auto* text : {"    QUJD", "QUJD    ", "QQ==QUJD", "QR==", "Q===", "====", "QUJ"}) {
        CAPTURE(text);
        CHECK(!from_base64(text));
    }
}

}  // namespace
}  // namespace gavel
