#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace gavel {

// The longest start of the text that has at most `max_bytes`, and ends between two characters.
std::string utf8_prefix(std::string_view text, std::size_t max_bytes);

// The first `count` code points of the text, or all of a shorter text. Borrows the text.
std::string_view first_characters(std::string_view text, std::size_t count);

}  // namespace gavel
