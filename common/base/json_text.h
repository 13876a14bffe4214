#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace gavel {

// Appends a quoted JSON string (RFC 8259, section 7). The text must be UTF-8.
void append_json_string(std::string& out, std::string_view text);

void append_digits(std::string& out, std::uint64_t value);

// Appends the decimal digits of an integer.
template <std::integral Number>
void append_number(std::string& out, Number value) {
    const auto bits = static_cast<std::uint64_t>(value);
    if constexpr (std::signed_integral<Number>) {
        if (value < 0) return append_digits(out += '-', 0 - bits);
    }
    append_digits(out, bits);
}

// Appends a time in microseconds as seconds, like a Python float: at least one decimal and no
// trailing zeros. 0 becomes "0".
void append_json_seconds(std::string& out, std::int64_t time_us);

// Appends value / 10^decimals exactly, with at least one decimal and no trailing zeros: 605000
// with 4 decimals is "60.5". REQUIRES: 1 <= decimals <= 20.
void append_decimal(std::string& out, std::uint64_t value, std::size_t decimals);

}  // namespace gavel
