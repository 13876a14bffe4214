#include "common/texts/html.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>

#include "common/base/crypto.h"
#include "common/http/headers.h"

namespace gavel {
namespace {

constexpr std::array<std::string_view, 3> link_beginnings = {"https://", "http://", "mailto:"};
constexpr std::string_view blanks = " \t\r";

// Removes and returns the text before the first of these characters, and drops that character.
std::string_view take_until(std::string_view& text, std::string_view ends) {
    const std::string_view part = text.substr(0, text.find_first_of(ends));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
    return part;
}

std::string word_html(std::string_view word) {
    const std::size_t begin = std::min(word.find_first_not_of("(<\""), word.size());
    std::string_view link = word.substr(begin);
    // A closing parenthesis at the end is part of the link only if the link contains an opening
    // one.
    const std::string_view after =
        link.find('(') == std::string_view::npos ? ".,;:!?>\")" : ".,;:!?>\"";
    link = link.substr(0, link.find_last_not_of(after) + 1);
    if (!is_link(link)) return escaped(word);
    const std::string_view shown = link.starts_with("mailto:") ? link.substr(7) : link;
    return escaped(word.substr(0, begin)) + R"(<a href=")" + escaped(link) +
           R"(" rel="noopener noreferrer">)" + escaped(shown) + "</a>" +
           escaped(word.substr(begin + link.size()));
}

// Returns the words of the line as HTML, separated by single spaces.
std::string line_html(std::string_view line, Links links) {
    std::string html;
    while (!line.empty()) {
        const std::string_view word = take_until(line, blanks);
        if (word.empty()) continue;
        if (!html.empty()) html += ' ';
        html += links == Links::as_anchors ? word_html(word) : escaped(word);
    }
    return html;
}

double luminance_of(std::string_view channels) {
    const auto light = [channels](std::size_t i) {
        const double part = static_cast<unsigned char>(channels[i]) / 255.0;
        return part <= 0.04045 ? part / 12.92 : std::pow((part + 0.055) / 1.055, 2.4);
    };
    return 0.2126 * light(0) + 0.7152 * light(1) + 0.0722 * light(2);
}

}  // namespace

std::string escaped(std::string_view text) {
    std::string html;
    html.reserve(text.size());
    for (const char c : text) {
        switch (c) {
            case '&': html += "&amp;"; break;
            case '<': html += "&lt;"; break;
            case '>': html += "&gt;"; break;
            case '"': html += "&quot;"; break;
            case '\'': html += "&#39;"; break;
            default: html += c;
        }
    }
    return html;
}

bool is_link(std::string_view text) {
    const auto begins_with = [text](std::string_view scheme) {
        return text.starts_with(scheme) && text.size() > scheme.size();
    };
    return std::any_of(link_beginnings.begin(), link_beginnings.end(), begins_with) &&
           std::none_of(text.begin(), text.end(), [](unsigned char c) { return c <= ' '; });
}

std::string paragraphs_html(std::string_view text, Links links) {
    std::string html;
    bool is_in_paragraph = false;
    while (!text.empty()) {
        const std::string line = line_html(take_until(text, "\n"), links);
        if (!line.empty()) html.append(is_in_paragraph ? "<br>" : "<p>").append(line);
        if (line.empty() && is_in_paragraph) html += "</p>";
        is_in_paragraph = !line.empty();
    }
    return is_in_paragraph ? html + "</p>" : html;
}

std::string readable_accent(std::string_view colour) {
    constexpr double brightest = 0.15;
    if (colour.size() != 7 || !colour.starts_with('#')) return "";
    std::string digits(colour.substr(1));
    std::transform(digits.begin(), digits.end(), digits.begin(), to_lower);
    const auto given = from_hex(digits);
    if (!given) return "";
    std::string channels = *given;
    for (int percent = 99; luminance_of(channels) > brightest; --percent) {
        std::transform(given->begin(), given->end(), channels.begin(),
                       [percent](unsigned char c) { return static_cast<char>(c * percent / 100); });
    }
    return '#' + to_hex(channels);
}

}  // namespace gavel
