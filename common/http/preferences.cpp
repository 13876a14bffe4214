#include "common/http/preferences.h"

#include <algorithm>

#include "common/base/text.h"

namespace gavel {
namespace {

// Removes the text up to the first `separator` outside quotes from `rest`, and returns it.
std::string_view take_until(char separator, std::string_view& rest) {
    std::size_t end = 0;
    for (bool is_quoted = false; end < rest.size() && (is_quoted || rest[end] != separator);
         ++end) {
        if (rest[end] == '"') is_quoted = !is_quoted;
        if (is_quoted && rest[end] == '\\') ++end;
    }
    const std::string_view taken = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    return without_outer_blanks(taken);
}

bool is_preference(std::string_view text, std::string_view name, std::string_view value) {
    if (!equal_ignoring_case(take_until('=', text), name)) return false;
    std::string_view word = take_until(';', text);
    if (word.size() >= 2 && word.front() == '"' && word.back() == '"') {
        word = word.substr(1, word.size() - 2);
    }
    return equal_ignoring_case(word, value);
}

}  // namespace

bool prefers(const Headers& request_headers, std::string_view name, std::string_view value) {
    const auto first = request_headers.find("Prefer");
    if (!first) return false;
    // Many bids have this one spelling.
    if (first->size() == name.size() + 1 + value.size() && first->starts_with(name) &&
        (*first)[name.size()] == '=' && first->ends_with(value)) {
        return true;
    }
    for (const auto& [header, list] : request_headers) {
        if (!equal_ignoring_case(header, "Prefer")) continue;
        for (std::string_view rest = list; !rest.empty();) {
            if (is_preference(take_until(',', rest), name, value)) return true;
        }
    }
    return false;
}

}  // namespace gavel
