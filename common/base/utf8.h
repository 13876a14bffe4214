#pragma once

#include <cstddef>
#include <string>

namespace gavel {

// The longest start of the text that has at most `max_bytes`, and ends between two characters.
inline std::string utf8_prefix(std::string text, std::size_t max_bytes) {
    if (text.size() <= max_bytes) return text;
    const auto continues = [](char byte) {
        return (static_cast<unsigned char>(byte) >> 6) == 0b10;
    };
    while (max_bytes > 0 && continues(text[max_bytes])) --max_bytes;
    text.resize(max_bytes);
    return text;
}

}  // namespace gavel
