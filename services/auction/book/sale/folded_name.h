#pragma once

#include <string>
#include <string_view>

namespace gavel::auction {

// The name without case and full-width forms: "Özil" and "özil" give the same text, as do "Weiß"
// and "WEISS". Unlike comparable_name() it has its own table, so all nodes agree on it for ever.
// Bytes that are not UTF-8 stay.
std::string folded_name(std::string_view name);

// Two paddles are the same if their keys are equal. The key ignores case and leading zeros.
std::string paddle_key(std::string_view paddle);

}  // namespace gavel::auction
