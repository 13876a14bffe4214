// Any text as a file of settings. It is read or refused with a message, and its line ends and a
// byte order mark change nothing.

#include "services/settings/settings_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "services/settings/settings.h"
#include "tests/fuzz/require.h"

namespace {

std::optional<std::map<std::string, std::string>> values_in(const std::string& text) {
    try {
        return gavel::parse_settings_file(text, "file", [](const auto&) { return false; }).values;
    } catch (const gavel::ConfigError&) {
        return std::nullopt;
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string text(reinterpret_cast<const char*>(data), size);
    const auto values = values_in(text);
    if (!values) return 0;
    std::replace(text.begin(), text.end(), '\n', '\r');
    if (!text.starts_with("\xef\xbb\xbf")) text.insert(0, "\xef\xbb\xbf");
    gavel::fuzz::require(values_in(text) == values, "line ends and the mark change nothing");
    return 0;
}
