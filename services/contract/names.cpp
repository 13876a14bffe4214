#include "services/contract/names.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <unordered_map>
#include <utility>
#include <vector>

#include "services/contract/limits.h"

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
utf8proc_int32_t with_plain_blank(utf8proc_int32_t code_point) {
    const auto category = utf8proc_category(code_point);
    const bool is_blank = category == UTF8PROC_CATEGORY_ZS || category == UTF8PROC_CATEGORY_ZL ||
                          category == UTF8PROC_CATEGORY_ZP;
    return is_blank ? ' ' : code_point;
}

using CodePoints = std::vector<utf8proc_int32_t>;

// Below the Hangul letters, only marks are reordered or combine with an earlier character.
bool stands_alone(utf8proc_int32_t point) {
    constexpr utf8proc_int32_t first_hangul_letter = 0x1100;
    const auto category = utf8proc_category(point);
    return point < first_hangul_letter && category != UTF8PROC_CATEGORY_MN &&
           category != UTF8PROC_CATEGORY_MC;
}

struct Decomposed {
    CodePoints points;  // empty if the text is not UTF-8
    bool may_combine = false;
};

// One ligature can stand for 18 letters, so those of a repeated character are copied.
Decomposed decomposed(std::string_view text, utf8proc_option_t options) {
    struct Earlier {
        utf8proc_int32_t point = -1;
        utf8proc_ssize_t begin = 0;
        utf8proc_ssize_t size = 0;
    };
    std::array<Earlier, 16> by_last_bits;
    CodePoints points(text.size() + 1);
    bool may_combine = false;
    utf8proc_ssize_t count = 0;
    while (!text.empty()) {
        utf8proc_int32_t point = 0;
        const auto bytes = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()),
                                            std::ssize(text), &point);
        if (bytes <= 0) return {};
        Earlier& earlier = by_last_bits[static_cast<std::size_t>(point) % by_last_bits.size()];
        auto* const end = points.data() + count;
        const auto room = std::ssize(points) - count;
        const auto needed =
            earlier.point == point
                ? earlier.size
                : utf8proc_decompose_char(with_plain_blank(point), end, room, options, nullptr);
        if (needed < 0) return {};
        if (needed > room) {
            points.resize(2 * static_cast<std::size_t>(count + needed));
            continue;
        }
        if (earlier.point == point) {
            std::copy_n(points.data() + earlier.begin, needed, end);
        } else {
            earlier = {point, count, needed};
            may_combine = may_combine || !std::all_of(end, end + needed, stands_alone);
        }
        count += needed;
        text.remove_prefix(static_cast<std::size_t>(bytes));
    }
    points.resize(static_cast<std::size_t>(count));
    return {std::move(points), may_combine};
}

// The Canonical Ordering Algorithm (Unicode, section 3.11): a stable sort of each run of combining
// marks by their class.
void order_marks(CodePoints& points) {
    using Mark = std::pair<int, utf8proc_int32_t>;  // its class and its code point
    const auto by_class = [](const Mark& a, const Mark& b) { return a.first < b.first; };
    std::vector<Mark> run;
    for (auto at = points.begin();; ++at) {
        const int mark_class = at == points.end() ? 0 : utf8proc_get_property(*at)->combining_class;
        if (mark_class != 0) {
            run.emplace_back(mark_class, *at);
            continue;
        }
        if (!std::is_sorted(run.begin(), run.end(), by_class)) {
            std::stable_sort(run.begin(), run.end(), by_class);
            std::transform(run.begin(), run.end(), at - std::ssize(run),
                           [](const Mark& mark) { return mark.second; });
        }
        if (at == points.end()) return;
        run.clear();
    }
}

utf8proc_option_t options_of(int flags) {
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are flags
    return static_cast<utf8proc_option_t>(flags);
}

// Has the steps and the result of utf8proc_map_custom(), which orders marks in quadratic time: it
// needs 3 s for 64 kB of them. "" if the text is not UTF-8.
std::string mapped(std::string_view text, int further_options) {
    const auto options =
        options_of(further_options | UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_IGNORE);
    auto [points, may_combine] = decomposed(text, options);
    if (may_combine) order_marks(points);
    const auto last_steps = may_combine ? options : options_of(further_options);
    points.push_back(0);  // utf8proc_reencode() writes the UTF-8 in place, and a NUL after it
    const auto size = utf8proc_reencode(points.data(), std::ssize(points) - 1, last_steps);
    if (size <= 0) return {};
    return {reinterpret_cast<const char*>(points.data()), static_cast<std::size_t>(size)};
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

std::string normalize_input(std::string line) {
    if (line.size() > limits::max_raw_line_bytes) return line;
    return normalize_name(std::move(line));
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

std::size_t spelling_hash(std::string_view name) {
    const std::hash<std::string_view> hash_of;
    if (is_ascii(name)) return hash_of(comparable_name(name));
    thread_local std::unordered_map<std::size_t, std::size_t> cached;  // by the hash of the name
    if (cached.size() >= limits::cached_spellings) cached.clear();
    const auto [entry, is_new] = cached.try_emplace(hash_of(name));
    if (is_new) entry->second = hash_of(comparable_name(name));
    return entry->second;
}

}  // namespace gavel
