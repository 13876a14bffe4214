// Any text as a description. Its HTML has no markup but paragraphs, line breaks and links, and each
// link has an allowed scheme.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/texts/html.h"
#include "tests/fuzz/require.h"

namespace {

bool is_allowed_tag(std::string_view tag) {
    constexpr std::string_view start = R"(a href=")";
    constexpr std::string_view end = R"(" rel="noopener noreferrer")";
    if (!tag.starts_with(start)) return tag == "p" || tag == "/p" || tag == "br" || tag == "/a";
    if (!tag.ends_with(end) || tag.size() < start.size() + end.size()) return false;
    const std::string_view url = tag.substr(start.size(), tag.size() - start.size() - end.size());
    return gavel::is_link(url) && url.find_first_of("\"<") == std::string_view::npos;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(reinterpret_cast<const char*>(data), size);
    const std::string html = gavel::paragraphs_html(text, gavel::Links::as_anchors);
    for (auto at = html.find('<'); at != std::string::npos; at = html.find('<', at + 1)) {
        const auto end = html.find('>', at);
        gavel::fuzz::require(
            end != std::string::npos && is_allowed_tag(html.substr(at + 1, end - at - 1)),
            "text does not become markup");
    }
    gavel::fuzz::require(
        gavel::paragraphs_html(text, gavel::Links::as_text).find("<a") == std::string::npos,
        "a text without links has none");
    return 0;
}
