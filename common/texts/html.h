#pragma once

#include <cstdint>
#include <string>
#include <string_view>

// Writes users' texts and colours into HTML, for pages and mails. Pure.

namespace gavel {

// For text, and for attributes in double quotes. It also suits XML.
std::string escaped(std::string_view text);

// True for a URL that consists of https://, http:// or mailto: and at least one more character, and
// contains neither spaces nor control characters.
bool is_link(std::string_view text);

enum class Links : std::uint8_t { as_text, as_anchors };

// An empty line ends a <p>, and another line break becomes <br>. A link is a word that is_link(),
// without a bracket before it and the punctuation after it. Everything else stays text. The page
// has the same rules in parts/paragraphs.js; public_page.test.mjs compares the two.
std::string paragraphs_html(std::string_view text, Links links);

// Darkens a colour like #1a2b3c, keeping its hue, until it has a contrast of 4.5 (WCAG 2.2, 1.4.3)
// both behind white text and as text on the page's light backgrounds. Returns "" for any other
// input. The page has the same rule in readableAccent(); first_visit.test.mjs
// compares the two.
std::string readable_accent(std::string_view colour);

}  // namespace gavel
