#include "services/contract/names.h"

#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace gavel {
namespace {

bool is_ascii(std::string_view text) {
    return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

constexpr char lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

constexpr auto are_blanks = [](char a, char b) { return a == ' ' && b == ' '; };

// RFC 8266, section 2.1, rule 2: each blank of Unicode becomes a space.
utf8proc_int32_t with_plain_blank(utf8proc_int32_t code_point, void*) {
    const auto category = utf8proc_category(code_point);
    const bool is_blank = category == UTF8PROC_CATEGORY_ZS || category == UTF8PROC_CATEGORY_ZL ||
                          category == UTF8PROC_CATEGORY_ZP;
    return is_blank ? ' ' : code_point;
}

// "" if the text is not UTF-8.
std::string mapped(std::string_view text, int options) {
    utf8proc_uint8_t* bytes = nullptr;
    const utf8proc_ssize_t size =
        utf8proc_map_custom(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                            static_cast<utf8proc_ssize_t>(text.size()), &bytes,
                            static_cast<utf8proc_option_t>(options | UTF8PROC_STABLE |
                                                           UTF8PROC_COMPOSE | UTF8PROC_IGNORE),
                            with_plain_blank, nullptr);
    const std::unique_ptr<utf8proc_uint8_t, decltype(&std::free)> owner(bytes, &std::free);
    if (size <= 0) return {};
    return {reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(size)};
}

}  // namespace

std::string normalize_name(std::string name) {
    if (!is_ascii(name)) name = mapped(name, UTF8PROC_STRIPCC);
    if (std::adjacent_find(name.begin(), name.end(), are_blanks) != name.end()) {
        name.erase(std::unique(name.begin(), name.end(), are_blanks), name.end());
    }
    if (name.starts_with(' ')) name.erase(0, 1);
    if (name.ends_with(' ')) name.pop_back();
    return name;
}

std::string comparable_name(std::string_view name) {
    if (!is_ascii(name)) return mapped(name, UTF8PROC_COMPAT | UTF8PROC_CASEFOLD);
    std::string comparable(name);
    std::transform(name.begin(), name.end(), comparable.begin(), lower);
    return comparable;
}

std::string searchable_text(std::string_view text) {
    if (is_ascii(text)) return comparable_name(text);
    return mapped(text,
                  UTF8PROC_COMPAT | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK | UTF8PROC_STRIPCC);
}

bool is_same_name(std::string_view a, std::string_view b) {
    if (!is_ascii(a) || !is_ascii(b)) return comparable_name(a) == comparable_name(b);
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](char x, char y) { return lower(x) == lower(y); });
}

}  // namespace gavel
