#include "common/base/json_text.h"

#include <algorithm>
#include <array>
#include <cstring>

namespace gavel {
namespace {

constexpr std::size_t max_digits = 20;  // of 64 bits

// Writes the digits so that they end at `end`, and returns their start. Unlike std::to_chars(), it
// need not count them first.
char* write_digits_before(char* end, std::uint64_t value) {
    static constexpr auto pairs = [] {
        std::array<std::array<char, 2>, 100> of_number{};
        for (std::size_t i = 0; i < of_number.size(); ++i) {
            of_number[i] = {static_cast<char>('0' + i / 10), static_cast<char>('0' + i % 10)};
        }
        return of_number;
    }();
    for (; value >= 100; value /= 100) std::memcpy(end -= 2, &pairs[value % 100], 2);
    std::memcpy(end - 2, &pairs[value], 2);
    return end - (value < 10 ? 1 : 2);
}

}  // namespace

void append_digits(std::string& out, std::uint64_t value) {
    std::array<char, max_digits> text;
    char* const end = text.data() + text.size();
    const char* const begin = write_digits_before(end, value);
    out.append(begin, static_cast<std::size_t>(end - begin));
}

void append_json_string(std::string& out, std::string_view text) {
    static constexpr char digits[] = "0123456789abcdef";
    out += '"';
    std::size_t plain = 0;  // start of the characters that need no escape
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto c = static_cast<unsigned char>(text[i]);
        if (c >= 0x20 && c != '"' && c != '\\') continue;
        out.append(text, plain, i - plain);
        plain = i + 1;
        switch (c) {
            case '"': out += "\\\""; break;
            case '\\': out += "\\\\"; break;
            case '\n': out += "\\n"; break;
            case '\r': out += "\\r"; break;
            case '\t': out += "\\t"; break;
            default:
                out += "\\u00";
                out += digits[c >> 4];
                out += digits[c & 15];
        }
    }
    out.append(text, plain);
    out += '"';
}

void append_json_seconds(std::string& out, std::int64_t time_us) {
    if (time_us == 0) {
        out += '0';
        return;
    }
    if (time_us < 0) out += '-';
    const auto magnitude =
        time_us < 0 ? 0 - static_cast<std::uint64_t>(time_us) : static_cast<std::uint64_t>(time_us);
    append_decimal(out, magnitude, 6);
}

void append_decimal(std::string& out, std::uint64_t value, std::size_t decimals) {
    // The digits end in the middle, and the decimals then move right to make room for the point.
    std::array<char, 2 * (max_digits + 1)> text;
    text.fill('0');
    char* end = text.data() + max_digits + 1;
    char* const point = end - decimals;
    const char* const begin = std::min(write_digits_before(end, value), point - 1);
    std::memmove(point + 1, point, max_digits);
    *point = '.';
    ++end;
    while (end > point + 2 && end[-1] == '0') --end;
    out.append(begin, static_cast<std::size_t>(end - begin));
}

}  // namespace gavel
