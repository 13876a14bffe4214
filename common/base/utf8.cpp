#include "common/base/utf8.h"

#include <unicode/utf8.h>

namespace gavel {

// U8_SET_CP_START() would cut invalid UTF-8 at another place. The book stores the result, so it
// must never change.
std::string utf8_prefix(std::string_view text, std::size_t max_bytes) {
    if (text.size() <= max_bytes) return std::string(text);
    while (max_bytes > 0 && U8_IS_TRAIL(text[max_bytes])) --max_bytes;
    return std::string(text.substr(0, max_bytes));
}

std::string_view first_characters(std::string_view text, std::size_t count) {
    std::size_t end = 0;
    for (; count > 0 && end < text.size(); --count) U8_FWD_1(text, end, text.size());
    return text.substr(0, end);
}

}  // namespace gavel
