#include "common/texts/html.h"

#include <doctest/doctest.h>

#include <string>

namespace gavel {
namespace {

std::string anchor_to(const std::string& url, const std::string& shown) {
    return R"(<a href=")" + url + R"(" rel="noopener noreferrer">)" + shown + "</a>";
}

TEST_CASE("a description has paragraphs and line breaks, and markup in it stays text") {
    CHECK(paragraphs_html("\n One  <b>\r\ntwo\r\n \r\n\r\nthree & 'four'\n", Links::as_anchors) ==
          "<p>One &lt;b&gt;<br>two</p><p>three &amp; &#39;four&#39;</p>");
    CHECK(paragraphs_html(" \n\n", Links::as_anchors).empty());
}

TEST_CASE("only a word with one of three schemes is a link, without the punctuation around it") {
    const auto html = [](const char* text) { return paragraphs_html(text, Links::as_anchors); };
    CHECK(html("(https://x.example/a?b&c).") ==
          "<p>(" + anchor_to("https://x.example/a?b&amp;c", "https://x.example/a?b&amp;c") +
              ").</p>");
    CHECK(html("http://x.example/Gala_(event),") ==
          "<p>" + anchor_to("http://x.example/Gala_(event)", "http://x.example/Gala_(event)") +
              ",</p>");
    CHECK(html("mailto:a@x.example") ==
          "<p>" + anchor_to("mailto:a@x.example", "a@x.example") + "</p>");
    for (const char* text : {"javascript:alert(1)", "https://", "xhttps://x.example", "((("}) {
        CHECK(html(text) == std::string("<p>") + text + "</p>");
    }
    CHECK(paragraphs_html("https://x.example", Links::as_text) == "<p>https://x.example</p>");
}

TEST_CASE("a dark accent stays as it is, a light one is darkened, and other text is refused") {
    CHECK(readable_accent("#5a1020") == "#5a1020");
    CHECK(readable_accent("#FFFFFF") == "#6b6b6b");
    for (const char* text : {"", "#fff", "red;}*{", "#12345g"})
        CHECK(readable_accent(text).empty());
}

}  // namespace
}  // namespace gavel
